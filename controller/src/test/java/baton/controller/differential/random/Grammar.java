package baton.controller.differential.random;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The rules in bin/comparison/grammar. docs/engineer/differential.md describes their syntax. */
final class Grammar {
  /** What {@link Generator} replaces. */
  static final Pattern SYMBOL =
      Pattern.compile(
          "<(?:(?<choice>[^<> ]*\\|[^<> ]*)|\\+(?<fact>[a-z-]+)"
              + "|(?<sticky>=)?(?<rule>[a-z-]+)(?:\\*(?<min>\\d+)-(?<max>\\d+))?)>");

  private static final Set<String> BUILT_IN =
      Set.of("new", "job", "same", "previous", "owner", "choose");
  private static final Set<String> START_RULES = Set.of("site", "opening", "step", "closing");
  private static final Pattern RULE = Pattern.compile("[a-z-]+:");
  private static final Pattern ALTERNATIVE =
      Pattern.compile(
          " +(?<weight>[1-9]\\d{0,3})(?: +\\[(?<needs>[^]]+)])?(?: +@(?<areas>[a-z-]+(?:,[a-z-]+)*))?(?: +(?<text>.*))?");

  /**
   * @param needs facts that must hold, or with {@code !} must not
   * @param place the file and line
   */
  record Alternative(
      int weight, List<String> needs, List<String> areas, String text, String place) {
    boolean isAllowedBy(Set<String> facts) {
      return needs.stream()
          .allMatch(need ->
              need.startsWith("!") ? !facts.contains(need.substring(1)) : facts.contains(need));
    }
  }

  private final Map<String, List<Alternative>> rules = new HashMap<>();
  private final Map<String, String> definitions = new TreeMap<>();
  private final Map<String, String> firstUses = new TreeMap<>();
  private final Set<String> facts = new HashSet<>(Set.of("jobs"));
  private final Map<String, String> firstNeeds = new TreeMap<>();

  private Grammar() {
    Session.RELEASES.forEach(release -> facts.addAll(factsOf(release)));
  }

  /**
   * @throws IllegalArgumentException naming the file and line of a mistake
   */
  static Grammar read(Path folder) throws IOException {
    Grammar grammar = new Grammar();
    try (Stream<Path> files = Files.list(folder)) {
      for (Path file :
          files
              .filter(f -> f.getFileName().toString().matches("[^.].*\\.grammar"))
              .sorted()
              .toList()) {
        grammar.add(file);
      }
    }
    grammar.firstUses.forEach((rule, place) -> {
      if (!grammar.rules.containsKey(rule) && !BUILT_IN.contains(rule)) {
        throw new IllegalArgumentException(place + ": no rule named " + rule);
      }
    });
    grammar.firstNeeds.forEach((fact, place) -> {
      if (!grammar.facts.contains(fact)) {
        throw new IllegalArgumentException(place + ": no line sets the fact " + fact);
      }
    });
    grammar.definitions.forEach((rule, place) -> {
      if (!grammar.firstUses.containsKey(rule) && !START_RULES.contains(rule)) {
        throw new IllegalArgumentException(place + ": no line uses the rule " + rule);
      }
    });
    return grammar;
  }

  /**
   * An area with a folder has a grammar of its own, which other runs never use.
   *
   * @throws IllegalArgumentException if there is no such area
   */
  static Grammar forArea(Path folder, Optional<String> area) throws IOException {
    List<String> separate;
    try (Stream<Path> files = Files.list(folder)) {
      separate = files.filter(Files::isDirectory).map(f -> f.getFileName().toString()).toList();
    }
    if (area.filter(separate::contains).isPresent()) {
      return read(folder.resolve(area.get()));
    }
    Grammar grammar = read(folder);
    if (!area.map(grammar.areas()::contains).orElse(true)) {
      List<String> all =
          Stream.concat(grammar.areas().stream(), separate.stream()).sorted().toList();
      throw new IllegalArgumentException("--only takes one of " + String.join(", ", all));
    }
    return grammar;
  }

  /** The fact that holds in a session that favours this area. */
  static String favouring(String area) {
    return "favours-" + area;
  }

  /** The release itself, and {@code RELEASE+} for it and each earlier one. */
  static List<String> factsOf(String release) {
    List<String> reached = Session.RELEASES.subList(0, Session.RELEASES.indexOf(release) + 1);
    return Stream.concat(Stream.of(release), reached.stream().map(first -> first + "+")).toList();
  }

  List<Alternative> alternatives(String rule) {
    return rules.get(rule);
  }

  List<String> areas() {
    return rules.values().stream()
        .flatMap(List::stream)
        .flatMap(alternative -> alternative.areas().stream())
        .distinct()
        .sorted()
        .toList();
  }

  private void add(Path file) throws IOException {
    String rule = "";
    int number = 0;
    for (String line :
        Session.readLines(file).stream()
            .map(text -> text.replace('\t', ' ').stripTrailing())
            .toList()) {
      String place = file.getFileName() + ":" + ++number;
      Matcher alternative = ALTERNATIVE.matcher(line);
      if (RULE.matcher(line).matches()) {
        rule = line.replace(":", "");
        definitions.putIfAbsent(rule, place);
      } else if (alternative.matches() && !rule.isEmpty()) {
        add(rule, alternative, place);
      } else if (!line.matches(" *(#.*)?")) {
        throw new IllegalArgumentException(place + ": expected 'RULE:' or '  WEIGHT TEXT'");
      }
    }
  }

  private void add(String rule, Matcher line, String place) {
    String text = Objects.requireNonNullElse(line.group("text"), "");
    int weight = Integer.parseInt(line.group("weight"));
    rules
        .computeIfAbsent(rule, name -> new ArrayList<>())
        .add(new Alternative(weight, words(line, "needs"), words(line, "areas"), text, place));
    if (text.matches("\\[.*|@.*")) {
      throw new IllegalArgumentException(place + ": expected '  WEIGHT [FACTS] @AREAS TEXT'");
    }
    if (text.replaceAll("'[^']*'", "").contains(" #")) {
      throw new IllegalArgumentException(place + ": a comment needs its own line");
    }
    if (SYMBOL.matcher(text).replaceAll("").contains("<")) {
      throw new IllegalArgumentException(place + ": a '<' begins no symbol");
    }
    if (!Step.jobsIn(text).isEmpty()) {
      // The player would skip the step, as if that job had been refused.
      throw new IllegalArgumentException(place + ": a lower-case word in braces names a job");
    }
    if (words(line, "needs").stream().filter(Session.RELEASES::contains).count() > 1) {
      throw new IllegalArgumentException(place + ": two releases never hold at once; use !RELEASE");
    }
    words(line, "needs").forEach(need -> firstNeeds.putIfAbsent(need.replace("!", ""), place));
    words(line, "areas").forEach(area -> facts.add(favouring(area)));
    Matcher symbol = SYMBOL.matcher(text);
    while (symbol.find()) {
      if (symbol.group("rule") != null) {
        firstUses.putIfAbsent(symbol.group("rule"), place);
      }
      if (symbol.group("fact") != null) {
        facts.add(symbol.group("fact"));
      }
      if (symbol.group("min") != null
          && Integer.parseInt(symbol.group("min")) > Integer.parseInt(symbol.group("max"))) {
        throw new IllegalArgumentException(place + ": the range is reversed in " + symbol.group());
      }
    }
  }

  private static List<String> words(Matcher line, String group) {
    return line.group(group) == null
        ? List.of()
        : List.of(line.group(group).strip().split("[ ,]+", -1));
  }
}

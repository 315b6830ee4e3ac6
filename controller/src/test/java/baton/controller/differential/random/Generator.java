package baton.controller.differential.random;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.regex.Matcher;
import java.util.stream.Stream;

/**
 * Expands the grammar into one site and any number of sessions for it. The result depends only on
 * the grammar and the constructor's arguments, never on what a controller answers.
 *
 * <p>Each session favours two areas, so that related options meet more often than by chance.
 */
final class Generator {
  private static final int FAVOURED_WEIGHT = 12;
  private static final int STICKY_PERCENT = 75;
  private static final int LETTERS = 26;
  private static final int MAX_DEPTH = 100;

  private final Grammar grammar;
  private final SplittableRandom random;
  private final Optional<String> onlyArea;
  private final List<String> site;
  private final Set<String> siteFacts;

  private final Set<String> facts = new HashSet<>();
  private final Map<String, String> stickyValues = new HashMap<>();
  private final List<Step> submissions = new ArrayList<>();
  private final Deque<Grammar.Alternative> expanding = new ArrayDeque<>();
  private List<String> favoured;
  private int currentJob;
  private int nextJob;

  Generator(Grammar grammar, long seed, String release, Optional<String> onlyArea) {
    this.grammar = grammar;
    this.random = new SplittableRandom(seed);
    this.onlyArea = onlyArea;
    this.favoured = onlyArea.stream().toList();
    facts.addAll(Grammar.factsOf(release));
    Session parsed = Session.parse(lines("site"));
    if (!parsed.steps().isEmpty()) {
      throw new IllegalArgumentException("the rule site gives a command: " + parsed.last().text());
    }
    this.site = parsed.site();
    this.siteFacts = Set.copyOf(facts);
  }

  /** Makes a session of at least {@code length} steps, followed by the closing queries. */
  Session next(int length) {
    facts.retainAll(siteFacts);
    stickyValues.clear();
    submissions.clear();
    nextJob = 0;
    favoured =
        onlyArea
            .map(List::of)
            .orElseGet(() -> List.of(pick(grammar.areas()), pick(grammar.areas())));
    favoured.forEach(area -> facts.add(Grammar.favouring(area)));
    List<Step> steps = new ArrayList<>(steps("opening"));
    while (steps.size() < length) {
      steps.addAll(steps("step"));
    }
    steps.addAll(steps("closing"));
    return new Session(site, List.copyOf(steps));
  }

  private List<Step> steps(String rule) {
    Session parsed = Session.parse(lines(rule));
    if (!parsed.site().isEmpty()) {
      throw new IllegalArgumentException(
          "the rule " + rule + " gives a site's line: " + parsed.site().get(0));
    }
    List<Step> steps = parsed.steps();
    steps.stream().filter(step -> step.label().isPresent()).forEach(submissions::add);
    if (!submissions.isEmpty()) {
      facts.add("jobs");
    }
    return steps;
  }

  private List<String> lines(String rule) {
    return Stream.of(expandRule(rule).split(";;", -1))
        .map(line -> line.strip().replaceAll(" +", " "))
        .filter(line -> !line.isEmpty())
        .toList();
  }

  private String expand(Grammar.Alternative line) {
    expanding.push(line);
    if (expanding.size() > MAX_DEPTH) {
      throw mistake("the rule expands itself without end");
    }
    Matcher symbol = Grammar.SYMBOL.matcher(line.text());
    StringBuilder result = new StringBuilder();
    while (symbol.find()) {
      symbol.appendReplacement(result, Matcher.quoteReplacement(expandSymbol(symbol)));
    }
    expanding.pop();
    return symbol.appendTail(result).toString();
  }

  private IllegalArgumentException mistake(String message) {
    return new IllegalArgumentException(expanding.element().place() + ": " + message);
  }

  private String expandSymbol(Matcher symbol) {
    if (symbol.group("choice") != null) {
      return pick(List.of(symbol.group("choice").split("\\|", -1)));
    }
    if (symbol.group("fact") != null) {
      facts.add(symbol.group("fact"));
      return "";
    }
    String rule = symbol.group("rule");
    if (symbol.group("min") != null) {
      int min = Integer.parseInt(symbol.group("min"));
      return repeat(rule, random.nextInt(min, Integer.parseInt(symbol.group("max")) + 1));
    }
    String value = expandRule(rule);
    if (symbol.group("sticky") != null && random.nextInt(100) < STICKY_PERCENT) {
      return stickyValues.computeIfAbsent(rule, first -> value);
    }
    return value;
  }

  /** Drops a repeated key: slurm.conf does not allow one. */
  private String repeat(String rule, int times) {
    Map<String, String> byKey = new LinkedHashMap<>();
    for (int i = 0; i < times; i++) {
      String text = expandRule(rule);
      byKey.putIfAbsent(text.split("=", 2)[0], text);
    }
    return String.join(" ", byKey.values());
  }

  private String expandRule(String rule) {
    return switch (rule) {
      case "new" -> {
        currentJob = nextJob++;
        yield label(currentJob) + " =";
      }
      case "job" -> "{" + label(anyJob()) + "}";
      case "owner" -> chooseJob().user();
      case "choose" -> {
        chooseJob();
        yield "";
      }
      case "same" -> "{" + label(currentJob) + "}";
      case "previous" -> "{" + label(currentJob - 1) + "}";
      default -> chooseLine(rule).map(this::expand).orElse("");
    };
  }

  /** Often the same job again: faults hide in sequences such as hold, update, release. */
  private Step chooseJob() {
    if (currentJob >= submissions.size() || random.nextBoolean()) {
      currentJob = anyJob();
    }
    return submissions.get(currentJob);
  }

  private int anyJob() {
    if (submissions.isEmpty()) {
      throw mistake("a line with <job>, <choose> or <owner> lacks [jobs]");
    }
    return random.nextInt(submissions.size());
  }

  private Optional<Grammar.Alternative> chooseLine(String rule) {
    Optional<Grammar.Alternative> chosen = Optional.empty();
    int total = 0;
    for (Grammar.Alternative alternative : grammar.alternatives(rule)) {
      if (alternative.isAllowedBy(facts)) {
        boolean isFavoured = !Collections.disjoint(alternative.areas(), favoured);
        int weight = alternative.weight() * (isFavoured ? FAVOURED_WEIGHT : 1);
        total += weight;
        chosen = random.nextInt(total) < weight ? Optional.of(alternative) : chosen;
      }
    }
    return chosen;
  }

  private String pick(List<String> values) {
    return values.get(random.nextInt(values.size()));
  }

  private static String label(int index) {
    return Character.toString('a' + index % LETTERS).repeat(1 + index / LETTERS);
  }
}

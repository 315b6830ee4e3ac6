package baton.controller.conf.text;

import baton.protocol.conf.ConfLine;
import baton.protocol.conf.ConfProblem.Severity;
import baton.protocol.conf.ConfProblems;
import baton.protocol.conf.ConfReader;
import baton.protocol.conf.ConfText;
import baton.protocol.conf.KeyValue;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * What the statements of slurm.conf set, by key: of a key that stands several times the last value
 * counts, except for those that gather (SlurmctldHost and others of type list). Lines that begin
 * with NodeName, PartitionName, DownNodes, NodeSet or FrontendName are entries of their own, with
 * the DEFAULT lines before them.
 */
public final class ConfTable implements ConfReader.Sink {
  private static final int MAX_ENTRIES = 200_000;
  private static final List<String> NOT_FOR_DEFAULT_NODE =
      List.of("NodeHostname", "NodeAddr", "BcastAddr");

  private final ConfProblems problems;
  private final Map<String, ConfAssignment> settings = new HashMap<>();
  private final Map<String, List<ConfAssignment>> lists = new HashMap<>();
  private final Map<ConfSection, List<ConfEntry>> entries = new EnumMap<>(ConfSection.class);
  private final Map<ConfSection, Map<String, ConfAssignment>> defaults =
      new EnumMap<>(ConfSection.class);
  private final Map<String, PlacedSetting> unknown = new LinkedHashMap<>();
  private int entryCount;

  public ConfTable(ConfProblems problems) {
    this.problems = problems;
  }

  @Override
  public String clusterName() {
    ConfAssignment name = settings.get("clustername");
    return name == null ? null : name.value();
  }

  /** The last setting of a key, or null. */
  public ConfAssignment setting(String key) {
    return settings.get(key.toLowerCase(Locale.ROOT));
  }

  /** All settings of a key of type list, in order. */
  public List<ConfAssignment> list(String key) {
    return lists.getOrDefault(key.toLowerCase(Locale.ROOT), List.of());
  }

  public List<ConfEntry> entries(ConfSection section) {
    return entries.getOrDefault(section, List.of());
  }

  /** The values of a section's DEFAULT lines so far, by lower-case key. */
  public Map<String, ConfAssignment> defaults(ConfSection section) {
    return Map.copyOf(defaults.getOrDefault(section, Map.of()));
  }

  /** Every key that was set, lower case. */
  Map<String, ConfAssignment> settings() {
    return settings;
  }

  /** Keys that no release knows, each where it stands first. */
  public List<PlacedSetting> unknown() {
    return List.copyOf(unknown.values());
  }

  @Override
  public void take(ConfLine line) {
    KeyValue first = KeyValue.scan(line.text(), 0);
    if (first == null) {
      problems.error(
          line, "not a Key=Value statement: " + quoted(line.text()) + lookalike(line.text()));
      return;
    }
    ConfSection section = ConfSection.openedBy(first.key());
    if (section == ConfSection.TOP) {
      takeTop(line, first);
    } else {
      takeEntry(line, section, first);
    }
  }

  private void takeTop(ConfLine line, KeyValue pair) {
    String rest = line.text().substring(pair.end());
    Optional<ConfKey> key = known(line, ConfSection.TOP, pair);
    boolean lineOfKeys = key.isEmpty() || key.get().name().equals(PowerActionLine.KEY);
    if (!rest.isBlank() && !lineOfKeys) {
      problems.error(
          line,
          "unexpected text after "
              + pair.key()
              + "="
              + pair.value()
              + ": "
              + quoted(rest)
              + "; put one key on each line"
              + lookalike(line.text()));
      return;
    }
    if (key.isEmpty() || !valid(line, key.get(), pair)) {
      return;
    }
    String value = lineOfKeys ? PowerActionLine.value(line, pair, problems) : pair.value();
    ConfAssignment setting = new ConfAssignment(key.get().name(), value, line);
    if (key.get().type() == ConfKey.Type.LIST) {
      lists.computeIfAbsent(pair.lowerKey(), k -> new ArrayList<>()).add(setting);
    } else if (settings.containsKey(pair.lowerKey())) {
      ConfLine before = settings.get(pair.lowerKey()).line();
      problems.warning(
          line,
          key.get().name()
              + " was set before ("
              + before.file()
              + ":"
              + before.number()
              + "); the last value counts");
    }
    settings.put(pair.lowerKey(), setting);
  }

  private void takeEntry(ConfLine line, ConfSection section, KeyValue first) {
    if (++entryCount > MAX_ENTRIES) {
      problems.error(line, "more than " + MAX_ENTRIES + " lines of nodes and partitions");
      return;
    }
    known(line, section, first);
    if (ConfText.lookalike(first.value()).isPresent()) {
      problems.error(
          line, first.key() + "=" + first.value() + " names none" + lookalike(first.value()));
      return;
    }
    Map<String, ConfAssignment> own = new HashMap<>();
    if (!pairs(line, section, first.end(), own)) {
      return;
    }
    boolean takesDefaults = section != ConfSection.DOWN_NODES && section != ConfSection.NODE_SET;
    if (takesDefaults && first.value().equalsIgnoreCase("DEFAULT")) {
      for (String key : NOT_FOR_DEFAULT_NODE) {
        if (section == ConfSection.NODE && own.containsKey(key.toLowerCase(Locale.ROOT))) {
          problems.error(line, key + " is not allowed with NodeName=DEFAULT");
        }
      }
      Map<String, ConfAssignment> merged = new HashMap<>(defaults.getOrDefault(section, Map.of()));
      merged.putAll(own);
      defaults.put(section, merged);
      return;
    }
    entries
        .computeIfAbsent(section, s -> new ArrayList<>())
        .add(
            new ConfEntry(
                section, first.value(), own, defaults.getOrDefault(section, Map.of()), line));
  }

  private boolean pairs(
      ConfLine line, ConfSection section, int start, Map<String, ConfAssignment> own) {
    int position = start;
    String text = line.text();
    boolean valid = true;
    while (KeyValue.skipSpace(text, position) < text.length()) {
      KeyValue pair = KeyValue.scan(text, position);
      if (pair == null) {
        problems.error(
            line, "not a Key=Value: " + quoted(text.substring(position)) + lookalike(text));
        return false;
      }
      position = pair.end();
      Optional<ConfKey> key = known(line, section, pair);
      if (key.isEmpty()) {
        continue;
      }
      if (!valid(line, key.get(), pair)) {
        valid = false;
      } else if (own.put(pair.lowerKey(), new ConfAssignment(key.get().name(), pair.value(), line))
          != null) {
        problems.warning(line, pair.key() + " appears twice on the line; the last value counts");
      }
    }
    return valid;
  }

  private Optional<ConfKey> known(ConfLine line, ConfSection section, KeyValue pair) {
    Optional<ConfKey> key = ConfKeys.get().find(section, pair.key());
    String where = section == ConfSection.TOP ? "" : " on " + section.firstKey() + " lines";
    if (key.isEmpty()) {
      unknown.putIfAbsent(
          section + " " + pair.lowerKey(),
          new PlacedSetting(section, pair.key(), pair.value(), line.file(), line.number()));
      problems.key(
          Severity.WARNING,
          line,
          section,
          pair.key(),
          "unknown key "
              + pair.key()
              + where
              + ": Baton ignores it, but slurmctld and slurmd do not start with it");
    } else if (key.get().status() == ConfKey.Status.NOT_YET) {
      String note = key.get().note().isEmpty() ? "" : " (" + key.get().note() + ")";
      problems.key(
          Severity.NOTE,
          line,
          section,
          pair.key(),
          key.get().name() + where + " is not honoured by Baton yet" + note);
    }
    return key;
  }

  private boolean valid(ConfLine line, ConfKey key, KeyValue pair) {
    if (key.type() == ConfKey.Type.STRING || key.type() == ConfKey.Type.LIST) {
      return true;
    }
    ConfNumber.Parsed parsed = ConfNumber.parse(key.type(), key.name(), pair.value());
    if (parsed.fault() != null) {
      problems.error(line, parsed.fault() + lookalike(pair.value()));
    }
    return parsed.fault() == null;
  }

  /** Names the cause that nobody sees, if there is one. */
  private static String lookalike(String text) {
    return ConfText.lookalike(text).map(what -> "; there is " + what).orElse("");
  }

  private static String quoted(String text) {
    String shown = text.strip();
    return "\"" + (shown.length() > 60 ? shown.substring(0, 60) + "..." : shown) + "\"";
  }
}

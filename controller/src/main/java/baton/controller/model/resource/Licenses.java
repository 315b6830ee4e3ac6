package baton.controller.model.resource;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Licences and how many of each, as slurm.conf and jobs write them: {@code matlab:2,fluent@server}.
 * Immutable.
 *
 * <p>Source of the format: 22.05-26.05 src/slurmctld/licenses.c.
 *
 * @param counts by name, in the order in which they were written
 * @param anyOne true where one of them will do: {@code a|b}
 */
public record Licenses(Map<String, Long> counts, boolean anyOne) {
  public static final Licenses NONE = new Licenses(Map.of(), false);

  private static final Pattern ITEM = Pattern.compile("([^\\s:=]+)(?:[:=]([0-9]{1,9}))?");

  public Licenses {
    counts = Collections.unmodifiableMap(new LinkedHashMap<>(counts));
  }

  /** Reads such a text; empty if it is none. Those that are named twice add up. */
  public static Optional<Licenses> parse(String text) {
    if (text == null || text.isEmpty()) {
      return Optional.of(NONE);
    }
    boolean anyOne = text.indexOf('|') >= 0;
    Map<String, Long> counts = new LinkedHashMap<>();
    for (String item : text.split(anyOne ? "\\|" : "[,;]", -1)) {
      if (item.isEmpty()) {
        continue;
      }
      Matcher parts = ITEM.matcher(item);
      if (!parts.matches() || (anyOne && item.matches(".*[,;].*"))) {
        return Optional.empty();
      }
      counts.merge(
          parts.group(1), parts.group(2) == null ? 1 : Long.parseLong(parts.group(2)), Long::sum);
    }
    return Optional.of(new Licenses(counts, anyOne));
  }

  public boolean isNone() {
    return counts.isEmpty();
  }

  /** How many of one; 0 of those that are not named. */
  public long of(String name) {
    return counts.getOrDefault(name, 0L);
  }

  /** Those with a count above 0. */
  public Licenses withoutZeros() {
    Map<String, Long> some = new LinkedHashMap<>(counts);
    some.values().removeIf(count -> count == 0);
    return some.isEmpty() ? NONE : new Licenses(some, anyOne);
  }

  /** One of them alone. */
  public Licenses only(String name) {
    return new Licenses(Map.of(name, of(name)), false);
  }

  /** The text that reads as these; null for none. */
  public String text() {
    return counts.isEmpty()
        ? null
        : counts.entrySet().stream()
            .map(one -> one.getKey() + ":" + one.getValue())
            .collect(Collectors.joining(anyOne ? "|" : ";"));
  }
}

package baton.controller.rules.setting;

import baton.controller.model.ClusterConfig;
import baton.controller.model.Parameter;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/**
 * A key of slurm.conf, or one option of a key, with its type, default and range. Thread-safe.
 *
 * <p>Commands in stored logs were applied with these parsers. To parse a setting differently that
 * {@code apply} reads, declare a second one and choose by a {@code FormatRule}.
 *
 * @param <T> the type of its value, which must be immutable
 */
public final class Setting<T> {
  private final String key;
  private final String name;
  private final Function<List<String>, T> parser;

  /** Saves parsing while the configuration stays. It never changes a result. */
  private volatile Parsed<T> last;

  private record Parsed<T>(List<Parameter> parameters, String schedulerParameters, T value) {}

  private Setting(String key, String name, Function<List<String>, T> parser) {
    this.key = key;
    this.name = name;
    this.parser = parser;
  }

  /** The key of slurm.conf that it is, or belongs to. */
  public String key() {
    return key;
  }

  /** The key or option, as slurm.conf spells it. */
  public String name() {
    return name;
  }

  /** Its value in that configuration. */
  @SuppressWarnings("ReferenceEquality") // comparing contents would cost as much as parsing
  public T in(ClusterConfig config) {
    Parsed<T> known = last;
    if (known == null
        || known.parameters() != config.parameters()
        || !Objects.equals(known.schedulerParameters(), config.schedulerParameters())) {
      known =
          new Parsed<>(
              config.parameters(), config.schedulerParameters(), parser.apply(values(config)));
      last = known;
    }
    return known.value();
  }

  private List<String> values(ClusterConfig config) {
    if (key.equals(SchedulerParameters.KEY) && config.schedulerParameters() != null) {
      return List.of(config.schedulerParameters());
    }
    return config.parameters().stream()
        .filter(parameter -> parameter.name().equalsIgnoreCase(key))
        .map(parameter -> Objects.requireNonNullElse(parameter.value(), ""))
        .toList();
  }

  /** The same setting with a converted value. */
  <R> Setting<R> map(Function<T, R> conversion) {
    return new Setting<>(key, name, parser.andThen(conversion));
  }

  /** A key's text; empty if it is not set. */
  static Setting<String> text(String key) {
    return new Setting<>(key, key, lines -> lines.isEmpty() ? "" : lines.get(0));
  }

  /** A key's text, with a default. */
  static Setting<String> text(String key, String otherwise) {
    return text(key).map(text -> text.isEmpty() ? otherwise : text);
  }

  /** A key that may stand on several lines. */
  static Setting<List<String>> lines(String key) {
    return new Setting<>(
        key, key, lines -> lines.stream().filter(line -> !line.isEmpty()).toList());
  }

  /** A key's comma-separated items, empty ones included. */
  static Setting<List<String>> items(String key) {
    return text(key).map(text -> Arrays.stream(text.split(",", -1)).map(String::trim).toList());
  }

  /** A key that is true for any of these words, in any case. */
  static Setting<Boolean> bool(String key, String... words) {
    return text(key).map(text -> Arrays.stream(words).anyMatch(text.trim()::equalsIgnoreCase));
  }

  /** A key's number from 0 to {@code max}. Any other text gives the default. */
  static Setting<Long> number(String key, long otherwise, long max) {
    return text(key)
        .map(text ->
            text.matches("[0-9]{1,18}") && Long.parseLong(text) <= max
                ? Long.parseLong(text)
                : otherwise);
  }

  /** An option that is one of the key's items, in any case. */
  static Setting<Boolean> optionFlag(String key, String option) {
    return items(key).named(option).map(items -> items.stream().anyMatch(option::equalsIgnoreCase));
  }

  /** An option that slurmctld also finds inside a longer word, as "defer" in "defer_batch". */
  static Setting<Boolean> optionSubstring(String key, String option) {
    return text(key).named(option).map(text -> text.toLowerCase(Locale.ROOT).contains(option));
  }

  /** The first {@code option=NUMBER} of a key; empty if there is none, or it is no number. */
  static Setting<Optional<Double>> optionDecimal(String key, String option) {
    return optionText(key, option).map(given -> given.flatMap(Setting::parse));
  }

  /** The first {@code option=TEXT} of a key, in lower case. */
  static Setting<Optional<String>> optionText(String key, String option) {
    String prefix = option + "=";
    return items(key)
        .named(option)
        .map(items ->
            items.stream()
                .map(item -> item.toLowerCase(Locale.ROOT))
                .filter(item -> item.startsWith(prefix))
                .findFirst()
                .map(item -> item.substring(prefix.length())));
  }

  /** An option's whole number. One outside the range gives the default. */
  static Setting<Long> optionNumber(String key, String option, long otherwise, long min, long max) {
    return optionDecimal(key, option)
        .map(given ->
            given
                .filter(number -> number >= min && number <= max)
                .map(Double::longValue)
                .orElse(otherwise));
  }

  /** The same without a range. */
  static Setting<Long> optionNumber(String key, String option, long otherwise) {
    return optionDecimal(key, option).map(given -> given.map(Double::longValue).orElse(otherwise));
  }

  Setting<T> named(String option) {
    return new Setting<>(key, option, parser);
  }

  private static Optional<Double> parse(String number) {
    try {
      return Optional.of(Double.parseDouble(number));
    } catch (NumberFormatException notANumber) {
      return Optional.empty();
    }
  }
}

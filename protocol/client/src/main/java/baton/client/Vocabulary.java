package baton.client;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** The words that Slurm's commands print for the numbers that a controller sends. */
final class Vocabulary {
  private static final Map<String, String> ERRORS = table("errors.tsv");
  private static final Map<String, String> REASONS = table("reasons.tsv");

  private Vocabulary() {}

  static Optional<String> errorText(String name) {
    return Optional.ofNullable(ERRORS.get(name));
  }

  /** Like squeue, it gives the number of a reason that it does not know. */
  static String reason(long number) {
    return REASONS.getOrDefault(Long.toString(number), Long.toString(number));
  }

  private static Map<String, String> table(String resource) {
    try (InputStream in = Vocabulary.class.getResourceAsStream(resource)) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .filter(line -> !line.startsWith("#"))
          .map(line -> line.split("\t", 2))
          .collect(Collectors.toUnmodifiableMap(row -> row[0], row -> row[1]));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read " + resource, e);
    }
  }
}

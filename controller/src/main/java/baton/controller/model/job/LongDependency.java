package baton.controller.model.job;

import baton.protocol.type.JobId;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The dependency of a job that waits for all of many others, as {@link DependencyExpression#text}
 * writes it. When one of them ends, only the conditions about that one are read: reading all would
 * cost the square of their number.
 */
public record LongDependency(String text) {
  /** Some forty conditions. */
  private static final int LEAST_LENGTH = 1000;

  /** With these, a condition depends on more than the job that it names. */
  private static final List<String> ENTANGLED = List.of("?", "+", "singleton", "expand", "corr");

  /** Empty for a dependency that is to be read whole, and for null. */
  public static Optional<LongDependency> of(String text) {
    return text != null
            && text.length() >= LEAST_LENGTH
            && text.endsWith(")")
            && ENTANGLED.stream().noneMatch(text::contains)
        ? Optional.of(new LongDependency(text))
        : Optional.empty();
  }

  /**
   * Replaces the conditions from the first to the last that names a job or array.
   *
   * @param change gives what is left of some conditions; null for nothing
   */
  public LongDependency with(JobId other, UnaryOperator<String> change) {
    int first = find(other, 0);
    if (first < 0) {
      return this;
    }
    int last = first;
    for (int next = first; next >= 0; next = find(other, next + 1)) {
      last = next;
    }
    int from = text.lastIndexOf(',', first) + 1;
    int to = endOfCondition(last);
    return new LongDependency(
        Stream.of(
                text.substring(0, Math.max(0, from - 1)),
                change.apply(text.substring(from, to)),
                text.substring(Math.min(text.length(), to + 1)))
            .filter(part -> part != null && !part.isEmpty())
            .collect(Collectors.joining(",")));
  }

  public boolean hasFailed() {
    return text.contains("(failed)");
  }

  /**
   * The jobs that this one waits for and the other does not; empty if the two differ in too much to
   * tell that quickly.
   */
  public Optional<Set<JobId>> notIn(LongDependency other) {
    int same = Arrays.mismatch(text.toCharArray(), other.text.toCharArray());
    if (same < 0) {
      return Optional.of(Set.of());
    }
    int from = text.lastIndexOf(',', same - 1) + 1;
    int to = endOfCondition(from + Math.max(0, text.length() - other.text.length()));
    if (to - from > LEAST_LENGTH || !other.text.endsWith(text.substring(to))) {
      return Optional.empty();
    }
    return Optional.ofNullable(DependencyExpression.parse(text.substring(from, to)))
        .map(part ->
            part.waitsFor().stream()
                .filter(id -> other.find(id, 0) < 0)
                .collect(Collectors.toSet()));
  }

  private int endOfCondition(int within) {
    int comma = text.indexOf(',', within);
    return comma < 0 ? text.length() : comma;
  }

  /** Where a job is next named; -1 if it is not. */
  private int find(JobId job, int from) {
    String name = ":" + job.value();
    int at = text.indexOf(name, from);
    while (at >= 0 && Character.isDigit(text.charAt(at + name.length()))) {
      at = text.indexOf(name, at + 1);
    }
    return at;
  }
}

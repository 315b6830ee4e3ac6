package baton.importer.map;

import baton.controller.model.job.DependencyExpression;
import baton.controller.model.job.DependencyTerm;
import baton.protocol.message.DependencyItem;
import baton.protocol.state.SavedJobDetails;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * What a job waits for. slurmctld keeps it in words and, beside them, as items; it judges by the
 * items and shows the words.
 */
final class DependencyItems {
  private static final int ANY = 1;
  private static final long FULFILLED = 1;
  private static final long FAILED = 2;
  private static final long SECONDS_OF_MINUTE = 60;

  private DependencyItems() {}

  /**
   * The words; null if it waits for nothing.
   *
   * @throws Unmappable if they make no sense
   */
  static String words(SavedJobDetails saved) {
    if (DependencyExpression.parse(saved.dependency()) != null) {
      return Conversion.TEXT.read(saved.dependency());
    }
    String words = ofItems(saved.dependencies());
    if (words == null || DependencyExpression.parse(words) == null) {
      throw new Unmappable("has an invalid dependency: " + saved.dependency());
    }
    return words;
  }

  /**
   * slurmctld lets a user's numbers overflow, and then saves words that it would refuse: a delay of
   * 0 minutes, an id that no job can have. Null if the items tell nothing either.
   */
  private static String ofItems(List<DependencyItem> items) {
    List<DependencyTerm> terms = new ArrayList<>();
    boolean any = false;
    for (DependencyItem item : items == null ? List.<DependencyItem>of() : items) {
      DependencyTerm.Kind kind =
          Arrays.stream(DependencyTerm.Kind.values())
              .filter(one -> number(one) == item.dependencyType())
              .findFirst()
              .orElse(null);
      if (kind == null) {
        return null;
      }
      any |= (item.dependencyFlags() & ANY) != 0;
      if (item.dependencyState() != FULFILLED) {
        terms.add(
            new DependencyTerm(
                kind,
                Math.min(item.jobId().value(), NoVal.NO_VAL - 1),
                item.arrayTaskId(),
                (item.dependencySeconds() + SECONDS_OF_MINUTE - 1) / SECONDS_OF_MINUTE,
                item.dependencyState() == FAILED));
      }
    }
    return new DependencyExpression(terms, any).text();
  }

  static void update(String now, SavedJobDetails.Builder saved) {
    DependencyExpression expression = DependencyExpression.parse(now);
    saved.dependency(now).dependencies(items(expression));
  }

  private static List<DependencyItem> items(DependencyExpression expression) {
    return expression.terms().stream().map(term -> item(term, expression.any())).toList();
  }

  private static DependencyItem item(DependencyTerm term, boolean any) {
    return DependencyItem.builder()
        .dependencyType(number(term.kind()))
        .dependencyFlags(any ? ANY : 0)
        .dependencyState(term.failed() ? FAILED : 0)
        .dependencySeconds(term.minutes() * SECONDS_OF_MINUTE)
        .jobId(JobId.of(term.jobId()))
        .arrayTaskId(term.arrayTask())
        .parsedArrayTaskId(term.arrayTask())
        .build();
  }

  /** As all releases number them (22.05-26.05 src/slurmctld/slurmctld.h). */
  private static int number(DependencyTerm.Kind kind) {
    return switch (kind) {
      case AFTER -> 1;
      case AFTER_ANY -> 2;
      case AFTER_NOT_OK -> 3;
      case AFTER_OK -> 4;
      case SINGLETON -> 5;
      case EXPAND -> 6;
      case AFTER_CORRESPONDING -> 7;
      case AFTER_BURST_BUFFER -> 8;
    };
  }
}

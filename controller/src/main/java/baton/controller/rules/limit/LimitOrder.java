package baton.controller.rules.limit;

import baton.controller.model.JobReason;
import java.util.Arrays;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;

/**
 * Which limit slurmctld names if a job exceeds several.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/acct_policy.c.
 */
final class LimitOrder {

  static final LimitOrder AT_SUBMISSION =
      new LimitOrder(
          "QOS_MAX_*_PER_ACCT",
          "QOS_MAX_*_PER_USER",
          "QOS_GRP_*",
          "QOS_GRP_SUB_JOB",
          "QOS_MAX_*_MINS_PER_JOB",
          "QOS_GRP_*_MIN",
          "QOS_GRP_*_RUN_MIN",
          "QOS_MAX_*_RUN_MINS_PER_ACCT",
          "QOS_MAX_*_RUN_MINS_PER_USER",
          "QOS_MAX_WALL_PER_JOB",
          "QOS_GRP_WALL",
          "QOS_MAX_*_PER_JOB",
          "QOS_MAX_*_PER_NODE",
          "QOS_MAX_SUB_JOB_PER_ACCT",
          "QOS_MAX_SUB_JOB",
          "QOS_MIN_*",
          "ASSOC_GRP_*",
          "ASSOC_GRP_SUB_JOB",
          "ASSOC_GRP_*_MIN",
          "ASSOC_GRP_*_RUN_MIN",
          "ASSOC_GRP_WALL",
          "ASSOC_MAX_*_PER_JOB",
          "ASSOC_MAX_*_PER_NODE",
          "ASSOC_MAX_SUB_JOB",
          "ASSOC_MAX_*_MINS_PER_JOB",
          "ASSOC_MAX_WALL_PER_JOB");

  static final LimitOrder BEFORE_SELECTION =
      new LimitOrder(
          "QOS_GRP_JOB",
          "QOS_GRP_WALL",
          "QOS_MAX_JOB_PER_ACCT",
          "QOS_MAX_JOB_PER_USER",
          "QOS_MAX_WALL_PER_JOB",
          "ASSOC_GRP_JOB",
          "ASSOC_GRP_WALL",
          "ASSOC_MAX_JOBS",
          "ASSOC_MAX_WALL_PER_JOB");

  private final Map<JobReason, Integer> places = new EnumMap<>(JobReason.class);

  /** Takes patterns of {@link LimitReasons}. */
  private LimitOrder(String... patterns) {
    for (String pattern : patterns) {
      int place = places.size();
      LimitReasons.of(pattern).byWord().values().forEach(reason -> places.put(reason, place));
    }
  }

  /** The earliest of these, skipping nulls; null if all are. */
  JobReason first(JobReason... reasons) {
    return Arrays.stream(reasons)
        .filter(Objects::nonNull)
        .min(Comparator.comparingInt(reason -> places.getOrDefault(reason, places.size())))
        .orElse(null);
  }
}

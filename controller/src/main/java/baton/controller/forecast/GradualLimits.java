package baton.controller.forecast;

import baton.controller.model.Accounting;
import baton.controller.model.Allocation;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.PartitionName;
import baton.controller.model.accounting.TresAmounts;
import baton.controller.rules.AccountingSettings;
import baton.controller.rules.limit.ExceededLimit.Measure;
import baton.controller.rules.limit.ExceededLimits;
import baton.controller.rules.limit.StartLimits;
import baton.controller.rules.share.UsagePeriod;
import baton.controller.scheduler.queue.JobQueue;
import baton.controller.scheduler.select.NodePool;
import baton.controller.scheduler.select.NodeSelector;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Limits that lift bit by bit while no job ends: GrpTRESRunMins as running jobs use up their time,
 * GrpTRESMins and GrpWall as usage decays. That happens at moments that no {@link Agenda} has.
 */
final class GradualLimits {
  /** Well within the minute that a forecast promises. Shorter intervals are not searched. */
  private static final Duration PRECISION = Duration.ofSeconds(15);

  private GradualLimits() {}

  static boolean countRunningJobs(ClusterState state) {
    Accounting accounting = state.accounting();
    return AccountingSettings.enforcesLimits(state.config())
        && (accounting.qos().values().stream()
                .anyMatch(one ->
                    isSet(one.groupTresRunMinutes())
                        || isSet(one.maxTresRunMinutesPerAccount())
                        || isSet(one.maxTresRunMinutesPerUser()))
            || accounting.associations().values().stream()
                .anyMatch(one -> isSet(one.groupTresRunMinutes())));
  }

  /** Decay is followed only for a job that it concerns, as each step recomputes all priorities. */
  static boolean awaitsDecay(ClusterState state, Job job, Instant now) {
    return state.config().priority().halfLifeSeconds() != 0 && isSpent(state, job, now);
  }

  static boolean awaitsDecayOrReset(ClusterState state, Job job, Instant now) {
    return UsagePeriod.repeats(state) ? isSpent(state, job, now) : awaitsDecay(state, job, now);
  }

  private static boolean isSpent(ClusterState state, Job job, Instant now) {
    return exceeded(state, job, now, (one, partition) -> Optional.empty())
        .anyMatch(Measure::isSpent);
  }

  /** What each limit measures that holds the job in one of its partitions. */
  static Stream<Measure> exceeded(
      ClusterState state, Job job, Instant now, StartLimits.Prospect prospect) {
    ExceededLimits limits = new ExceededLimits(state, now, prospect);
    return JobQueue.byTier(state, job).stream()
        .flatMap(partition -> limits.of(job, partition, null).stream())
        .map(limit -> limit.rule().measure());
  }

  /** What one job would get of each idle partition. It is searched for once, and on demand. */
  static StartLimits.Prospect onIdleNodes(ClusterState state, Instant now) {
    Map<PartitionName, Optional<Allocation>> known = new HashMap<>();
    return (job, partition) ->
        known.computeIfAbsent(
            partition.name(),
            any ->
                Optional.ofNullable(
                    NodeSelector.find(new NodePool(state, now).idle(), job, partition)));
  }

  private static boolean isSet(TresAmounts limits) {
    return limits != null && !limits.isEmpty();
  }

  /**
   * The first moment before {@code end} at which a job starts; {@link Instant#MAX} for none. That
   * takes one question if there is none, and else one for each halving of the interval.
   */
  static Instant firstStart(Instant now, Instant end, Predicate<Instant> startsAt) {
    Instant early = now;
    Instant late = end.minusSeconds(1);
    if (isPrecise(early, late) || !startsAt.test(late)) {
      return Instant.MAX;
    }
    while (!isPrecise(early, late)) {
      Instant middle = early.plusSeconds(Duration.between(early, late).toSeconds() / 2);
      if (startsAt.test(middle)) {
        late = middle;
      } else {
        early = middle;
      }
    }
    return late;
  }

  private static boolean isPrecise(Instant early, Instant late) {
    return !late.isAfter(early.plus(PRECISION));
  }
}

package baton.controller.apply.job;

import baton.controller.apply.change.AccountingRule;
import baton.controller.apply.change.Change;
import baton.controller.command.JobStart;
import baton.controller.model.Allocation;
import baton.controller.model.Job;
import baton.controller.model.Partition;
import baton.controller.rules.AccountingSettings;
import baton.controller.rules.limit.StartLimits;
import baton.controller.rules.node.PoweredNodes;
import baton.controller.rules.partition.JobsPartition;
import baton.protocol.type.JobId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Checks limits again for starts that lost a race. Plans and allocations that start at once are
 * decided side by side, each from a snapshot, so they do not count for each other. A start says how
 * many of the others' starts it knew. If that is still their number, its check stands, and running
 * jobs need not be counted on the writer's thread. Lives within one command.
 */
final class LimitRecheck {
  private final Change change;
  private final long rivalStarts;
  private final PoweredNodes powered;
  private final Map<JobId, Allocation> places = new HashMap<>();

  /** Null until a start needs it. */
  private StartLimits limits;

  private LimitRecheck(Change change, long rivalStarts) {
    this.change = change;
    this.powered = new PoweredNodes(change.state());
    this.rivalStarts = rivalStarts;
  }

  static LimitRecheck ofPlan(Change change) {
    return new LimitRecheck(change, change.facts().startedAtOnce());
  }

  static LimitRecheck ofSubmission(Change change) {
    return new LimitRecheck(change, change.facts().started());
  }

  /** Whether these jobs may start together. If so, they count against later starts. */
  boolean admit(List<JobStart> starts) {
    List<Allocation> allocations = starts.stream().map(JobStart::allocation).toList();
    boolean admitted = powered.admits(allocations) && keepToLimits(starts);
    if (admitted) {
      allocations.forEach(powered::add);
    }
    return admitted;
  }

  private boolean keepToLimits(List<JobStart> starts) {
    if (!change.follows(AccountingRule.CONCURRENT_ALLOCATIONS_KEEP_TO_LIMITS)
        || !AccountingSettings.enforcesLimits(change.config())
        || starts.get(0).knownRivalStarts() == rivalStarts) {
      return true;
    }
    if (limits == null) {
      limits =
          new StartLimits(
              change.state(), change.now(), (job, where) -> Optional.of(places.get(job.id())));
    }
    starts.forEach(start -> places.put(start.jobId(), start.allocation()));
    return limits.ofTogether(starts.stream().map(this::resolve).toList()) == null;
  }

  private StartLimits.Start resolve(JobStart start) {
    Job job = Alternatives.withQos(change, change.job(start.jobId()), start);
    Partition partition =
        JobsPartition.of(change.state(), job, change.partition(start.partition()));
    return new StartLimits.Start(job, partition, start.allocation());
  }
}

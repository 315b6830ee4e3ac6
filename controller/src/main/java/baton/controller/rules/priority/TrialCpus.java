package baton.controller.rules.priority;

import baton.controller.model.ClusterState;
import baton.controller.model.Format;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.Partition;
import baton.controller.model.flag.SelectTypeParameter;
import baton.controller.model.resource.Counts;
import baton.controller.model.resource.Tres;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.SelectPlugin;
import baton.controller.rules.attempt.NodeTrial;
import baton.controller.rules.fit.PartitionMemory;
import baton.controller.rules.fit.RequiredNodes;
import baton.controller.rules.job.EligibleTime;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.limit.StartLimits;
import baton.controller.rules.node.NodeCapacity;
import baton.controller.rules.partition.JobsPartition;
import baton.controller.rules.partition.PartitionAdmission;
import baton.controller.rules.reservation.ReservedNodes;
import baton.controller.rules.setting.SchedulerParameters;
import baton.controller.rules.tres.ConfiguredTres;
import baton.protocol.type.Behaviour;
import baton.protocol.type.Release;
import java.time.Instant;
import java.util.List;

/**
 * The CPUs by which a pending job's size is ranked. Once slurmctld has found a place for a job, it
 * counts the whole cores or nodes there. Ranked as one CPU, a job for whole nodes would starve. A
 * selection for each job would cost too much, so this estimates them from the partition.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/plugins/select/cons_tres/job_test.c.
 */
public final class TrialCpus {

  private TrialCpus() {}

  /** The job's stored count, unless it now waits for a reason that a selection gives. */
  public static long of(ClusterState state, Job job, Instant now) {
    if (state.config().priority().weightJobSize() == 0
        || !state.facts().format().atLeast(Format.V5)
        || !isSelectedFor(state, job, now)) {
      return job.trialCpus();
    }
    return state
        .partitions()
        .get(job.partition())
        .filter(partition -> !partition.members().isEmpty())
        .map(
            partition ->
                estimate(state, PartitionMemory.in(state, partition, job.request()), partition))
        .map(Counts::kept)
        .orElse(job.trialCpus());
  }

  /** Both sched/backfill and sched/builtin find a place on busy nodes, to estimate the start. */
  private static boolean isSelectedFor(ClusterState state, Job job, Instant now) {
    // select/linear counts CPUs in every trial, even in that at submission
    boolean followsTrials = job.restartCount() == 0 && SelectPlugin.isLinear(state.config());
    if (followsTrials && job.trialNodes() != 0) {
      return JobLifecycle.isPending(job);
    }
    boolean awaitsNodes = findsLaterPlace(state, job, now) || isDeniedAfterSelection(state, job);
    return JobLifecycle.isPending(job)
        && (awaitsNodes
            ? !(followsTrials && NodeTrial.staysUntried(state, job))
                && !lacksUnreservedNodes(state, job, now)
            : StartLimits.followsSelection(job.reason()));
  }

  /**
   * sched/builtin makes one trial, on the whole cluster's unreserved nodes. It looks beyond a
   * reservation only if that postpones the job.
   */
  private static boolean lacksUnreservedNodes(ClusterState state, Job job, Instant now) {
    Partition partition = state.partitions().get(job.partition()).orElse(null);
    if (partition == null
        || state.reservations().isEmpty()
        || job.request().reservation() != null
        || !SchedulerParameters.isBuiltin(state.config())
        || SelectPlugin.isLinear(state.config())) {
      return false;
    }
    List<NodeName> needed = RequiredNodes.needed(state, job.request());
    if (ReservedNodes.postponement(state, job, partition, needed, now).isPresent()) {
      return false;
    }
    int closed = ReservedNodes.forTimeLimit(state, job, partition, now, now).closedCount();
    return state.nodes().size() - closed < Math.max(1, job.request().minNodes());
  }

  private static boolean findsLaterPlace(ClusterState state, Job job, Instant now) {
    if (job.reason() == JobReason.NODE_NOT_AVAILABLE) {
      return isTriedOnlyForNow(state, job, now)
          ? isTriedAfterPostponement(state, job, now)
          : isTriedBehindReservations(state, job);
    }
    return (job.reason() == JobReason.RESOURCES || job.reason() == JobReason.PRIORITY)
        && !isTriedOnlyForNow(state, job, now);
  }

  /**
   * A reservation that postpones a job moves even its only trial. That trial waits for no running
   * job, so it succeeds only in releases that try the free nodes first for a later start.
   */
  private static boolean isTriedAfterPostponement(ClusterState state, Job job, Instant now) {
    Partition partition = state.partitions().get(job.partition()).orElse(null);
    Release release = EmulatedRelease.of(state.config());
    if (partition == null
        || state.reservations().isEmpty()
        || !Behaviour.BACKFILL_PREFERS_FREE_NODES.in(release)) {
      return false;
    }
    Instant horizon =
        Behaviour.NO_TRIALS_BEHIND_LONG_RESERVATIONS.in(release)
            ? now.plus(SchedulerParameters.BF_WINDOW.in(state.config()))
            : Instant.MAX;
    List<NodeName> needed = RequiredNodes.needed(state, job.request());
    return ReservedNodes.postponement(state, job, partition, needed, now)
            .filter(end -> !end.isAfter(horizon))
            .isPresent()
        && new NodeTrial(state, job, partition, now).hasNodesAfterReservations();
  }

  /** Backfill looks for no later place if a job is too young, or ranks too low, to keep one. */
  private static boolean isTriedOnlyForNow(ClusterState state, Job job, Instant now) {
    return SchedulerParameters.hasBackfill(state.config())
        && !SelectPlugin.isLinear(state.config())
        && !(EligibleTime.isOldEnoughForSlot(state.config(), job, now)
            && StartLimits.reachesThreshold(state, job));
  }

  /**
   * Backfill checks a partition's groups and accounts only once it has found a place, but its QOS
   * before. sched/builtin checks none of them for its estimates.
   */
  private static boolean isDeniedAfterSelection(ClusterState state, Job job) {
    boolean ignoresQos = SchedulerParameters.isBuiltin(state.config());
    if (job.reason() != JobReason.PARTITION_CONFIG
        && job.reason() != JobReason.ACCOUNT_NOT_ALLOWED
        && !(ignoresQos && job.reason() == JobReason.QOS_NOT_ALLOWED)) {
      return false;
    }
    PartitionAdmission admission = new PartitionAdmission(state);
    PartitionAdmission.Denial denial =
        admission.denial(
            PartitionAdmission.Candidate.of(state, job),
            JobsPartition.of(state, job, state.partitions().get(job.partition()).orElse(null)));
    return denial != null
        && admission.isFoundLate(denial)
        && (ignoresQos || denial.reason() != JobReason.QOS_NOT_ALLOWED);
  }

  /** sched/builtin has no bf_window, and also tries nodes outside the job's partition. */
  private static boolean isTriedBehindReservations(ClusterState state, Job job) {
    return !state.reservations().isEmpty()
        && (job.expectedNodes() != null
            || SchedulerParameters.isBuiltin(state.config())
            || !Behaviour.NO_TRIALS_BEHIND_LONG_RESERVATIONS.in(
                EmulatedRelease.of(state.config())));
  }

  /** The CPUs that a trial would count in a partition that has nodes. */
  public static long estimate(ClusterState state, JobRequest request, Partition partition) {
    long nodes = Math.max(1, request.minNodes());
    if (NodeCapacity.areWholeNodes(state.config(), request, partition)) {
      Tres all = ConfiguredTres.ofPartition(state, partition.name());
      long allNodes = Math.max(1, all.nodes());
      long allCpus = Math.max(allNodes, all.cpus());
      // Average nodes, rounded only at the end, so that all nodes count as all CPUs.
      long forCpus = roundUp(request.minCpus() * allNodes, allCpus) / allCpus;
      return Math.max(nodes, forCpus) * allCpus / allNodes;
    }
    long unit =
        state
            .nodes()
            .get(partition.members().get(0))
            .map(node -> unit(state.config().selectTypeParameters(), node.definition()))
            .orElse(1L);
    // The first node takes all tasks that the others can spare.
    long least = Math.max(1, request.minCpusPerNode());
    long first = Math.max(least, request.minCpus() - (nodes - 1) * least);
    if (request.tasksPerCore() == 1) {
      long perTask = NodeCapacity.cpusPerTask(request);
      long tasks = (first + (nodes - 1) * least) / perTask;
      return tasks * roundUp(perTask, unit);
    }
    return roundUp(first, unit) + (nodes - 1) * roundUp(least, unit);
  }

  /** The CPUs that a node gives out together. */
  private static long unit(int selectParameters, NodeDefinition node) {
    if (!SelectTypeParameter.allocatesCores(selectParameters)) {
      return 1;
    }
    long cores = SelectTypeParameter.CR_SOCKET.isIn(selectParameters) ? node.coresPerSocket() : 1;
    return Math.max(1, cores * NodeCapacity.cpusOfCore(node));
  }

  private static long roundUp(long count, long unit) {
    return (count + unit - 1) / unit * unit;
  }
}

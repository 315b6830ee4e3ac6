package baton.controller.apply.job;

import baton.controller.apply.accounting.StoredCounts;
import baton.controller.apply.array.ArraySplit;
import baton.controller.apply.change.AccountingRule;
import baton.controller.apply.change.Change;
import baton.controller.apply.change.FitRule;
import baton.controller.apply.change.HetJobRule;
import baton.controller.apply.change.JobRule;
import baton.controller.apply.change.Reply;
import baton.controller.apply.change.Transitions;
import baton.controller.apply.health.FeatureReboots;
import baton.controller.apply.health.NodePowerUp;
import baton.controller.apply.health.NodeReasons;
import baton.controller.apply.health.PowerDownOnIdle;
import baton.controller.apply.notice.ControllerScripts;
import baton.controller.apply.notice.MailOfV1;
import baton.controller.apply.reservation.nodes.ReplacedNodes;
import baton.controller.command.ApplyPlan;
import baton.controller.command.JobStart;
import baton.controller.command.JobWait;
import baton.controller.model.Allocation;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobState;
import baton.controller.model.Node;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeName;
import baton.controller.model.Partition;
import baton.controller.model.flag.JobFlag;
import baton.controller.model.resource.Licenses;
import baton.controller.rules.fit.BatchFeatures;
import baton.controller.rules.fit.PartitionMemory;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobArrays;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.license.FreeLicenses;
import baton.controller.rules.node.NodeLifecycle;
import baton.controller.rules.partition.PartitionAdmission;
import baton.controller.rules.placement.ExclusiveBlocks;
import baton.controller.rules.reservation.ReservedNodes;
import baton.controller.rules.topology.TaskRanks;
import baton.controller.rules.tres.JobTres;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Applies a plan: what the state has outrun is left out, and the scheduler will look again. */
public final class JobStarts {
  private JobStarts() {}

  public static Reply applyPlan(Change change, ApplyPlan command) {
    Set<JobId> waiting = new HashSet<>();
    for (JobWait wait : command.waits()) {
      if (isCurrent(change.job(wait.jobId()), wait.version())) {
        waiting.add(wait.jobId());
      }
    }
    ReplacedNodes.replace(change, command.replacements());
    Map<JobId, ArraySplit> splits = new LinkedHashMap<>();
    Map<JobId, List<JobStart>> components = componentsByLeader(change, command.starts());
    LimitRecheck limits = LimitRecheck.ofPlan(change);
    change.each(
        "starting job",
        command.starts(),
        JobStart::jobId,
        start -> start(change, start, components, splits, limits));
    // if this throws, nothing of the plan may stand: the tasks would be in the record as well
    splits.values().forEach(ArraySplit::finish);
    ProposedPreemptions.apply(change, command.preemptions(), limits);
    change.each(
        "setting the pending reason of job",
        command.waits(),
        JobWait::jobId,
        wait -> {
          Job job = change.job(wait.jobId());
          // An array whose tasks were started by this very plan is what the plan knew.
          if (waiting.contains(wait.jobId()) && isCurrent(job, job.version())) {
            JobWaits.store(change, job, wait);
          }
        });
    return change.accepted();
  }

  private static Map<JobId, List<JobStart>> componentsByLeader(
      Change change, List<JobStart> starts) {
    Map<JobId, List<JobStart>> components = new HashMap<>();
    for (JobStart start : starts) {
      Job job = change.job(start.jobId());
      if (job != null && HetGroups.isComponent(job)) {
        components.computeIfAbsent(job.hetJobId(), leader -> new ArrayList<>()).add(start);
      }
    }
    return components;
  }

  private static void start(
      Change change,
      JobStart start,
      Map<JobId, List<JobStart>> components,
      Map<JobId, ArraySplit> splits,
      LimitRecheck limits) {
    Job job = change.job(start.jobId());
    if (job != null && HetGroups.isComponent(job)) {
      if (HetGroups.isLeader(job)) {
        startTogether(change, components.get(job.id()), job, limits);
      }
      return;
    }
    if (!isCurrent(job, start.version())
        || !fits(change, job, start)
        || !limits.admit(List.of(start))) {
      return;
    }
    if (start.arrayTaskId() == NoVal.NO_VAL) {
      start(change, job, start);
    } else if (JobArrays.isUnsplit(job)) {
      ArraySplit split = splits.computeIfAbsent(job.id(), id -> new ArraySplit(change, job));
      if (split.has(start.arrayTaskId())) {
        split.take(start.arrayTaskId(), task -> start(change, task, start));
        split.useRoom(start.allocation());
        split.changeRest(rest -> StoredCounts.taskStarted(change, rest, start.allocation()));
      }
    }
  }

  /** Starts a job that was submitted just now, if what was found for it is still free. */
  public static boolean startSubmitted(Change change, Job job, JobStart found) {
    // other submissions may have taken the id that it was found for
    JobStart start = found.toBuilder().jobId(job.id()).build();
    if (!fits(change, job, start) || !LimitRecheck.ofSubmission(change).admit(List.of(start))) {
      return false;
    }
    start(change, job, start);
    Job started = change.job(job.id());
    if (started.priority() != job.priority()
        && change.follows(AccountingRule.IMMEDIATE_STARTS_KEEP_THEIR_PRIORITY)) {
      change.put(started.toBuilder().priority(job.priority()));
    }
    if (change.follows(AccountingRule.CONCURRENT_ALLOCATIONS_KEEP_TO_LIMITS)) {
      change.put(change.facts().toBuilder().startedAtOnce(change.facts().startedAtOnce() + 1));
    }
    return true;
  }

  /** The components of a heterogeneous job have no node in common: each can be judged alone. */
  private static void startTogether(
      Change change, List<JobStart> planned, Job leader, LimitRecheck limits) {
    List<JobStart> starts = new ArrayList<>(planned);
    Set<NodeName> nodes = new HashSet<>();
    boolean fit = true;
    for (JobStart start : starts) {
      Job job = change.job(start.jobId());
      fit &= isCurrent(job, start.version()) && fits(change, job, start);
      for (NodeAllocation share : start.allocation().nodes()) {
        fit &= nodes.add(share.node());
      }
    }
    if (!fit || starts.size() != 1 + HetGroups.components(change.state(), leader).size()) {
      return;
    }
    Map<JobId, Licenses> licenses = grantTogether(change, starts);
    if (licenses != null && limits.admit(starts)) {
      if (change.follows(JobRule.SCRIPTS_KNOW_ALL_OF_A_JOB)) {
        // the leader's scripts are told the nodes of all
        starts.sort(Comparator.comparing(start -> start.jobId().equals(leader.id())));
      }
      for (JobStart start : starts) {
        start(change, change.job(start.jobId()), start, licenses.get(start.jobId()));
      }
    }
  }

  /**
   * Each component's licenses; null if there are too few. The order must be the plan's, because a
   * reservation keeps licenses only from the components that run into it.
   */
  private static Map<JobId, Licenses> grantTogether(Change change, List<JobStart> starts) {
    Map<JobId, Licenses> all = new HashMap<>();
    if (!change.follows(HetJobRule.COMPONENTS_GET_LICENSES_TOGETHER)) {
      return all;
    }
    FreeLicenses free = FreeLicenses.of(change.state(), change.now());
    for (JobStart start : starts) {
      Job job = Alternatives.asPlanned(change, change.job(start.jobId()), start);
      Licenses granted = free.grant(job, endOf(change, job, start));
      if (granted == null) {
        return null;
      }
      free.take(granted);
      all.put(job.id(), granted);
    }
    return all;
  }

  private static Instant endOf(Change change, Job job, JobStart start) {
    Partition partition = change.partition(start.partition());
    return RunLimit.endAfter(
        change.now(), RunLimit.minutes(change, job, partition, start.allocation()));
  }

  static boolean isCurrent(Job job, long version) {
    return job != null
        && job.version() == version
        && JobLifecycle.isPending(job)
        && !JobLifecycle.isCompleting(job);
  }

  static boolean fits(Change change, Job waiting, JobStart start) {
    Job job = Alternatives.asPlanned(change, waiting, start);
    Partition partition = change.partition(start.partition());
    if (partition == null || start.allocation().nodes().isEmpty()) {
      return false;
    }
    if (change.follows(JobRule.STARTS_ARE_ADMITTED_AGAIN) && !isAdmitted(change, job, start)) {
      return false;
    }
    Instant now = change.now();
    Instant end = endOf(change, job, start);
    if (!ReservedNodes.of(change.state(), job, partition, now, now, end)
        .allows(start.allocation().nodes())) {
      return false;
    }
    if (FreeLicenses.grant(change.state(), job, now, end) == null) {
      return false;
    }
    if (change.follows(FitRule.TOPOLOGIES_BIND_JOBS)
        && !ExclusiveBlocks.allow(change.state(), job.request(), partition, start.allocation())) {
      return false;
    }
    for (NodeAllocation share : start.allocation().nodes()) {
      Node node = change.node(share.node());
      if (node == null || !NodeLifecycle.isAvailable(change.state(), node)) {
        return false;
      }
      if (!OversubscriptionGuard.allows(change, job, start, share)) {
        return false;
      }
    }
    return FeatureReboots.allow(change, job, start);
  }

  /** The partition may have changed since the plan began. */
  private static boolean isAdmitted(Change change, Job job, JobStart start) {
    ClusterState state = change.state();
    return new PartitionAdmission(state).admits(job, change.partition(start.partition()))
        && start.allocation().nodes().stream()
            .allMatch(share -> state.has(start.partition(), share.node()));
  }

  private static void start(Change change, Job waiting, JobStart start) {
    start(change, waiting, start, null);
  }

  /**
   * @param granted its licenses; null to choose them now
   */
  private static void start(Change change, Job waiting, JobStart start, Licenses granted) {
    Job job = Alternatives.asPlanned(change, waiting, start);
    Instant now = change.now();
    Allocation allocation = start.allocation();
    Partition partition = change.partition(start.partition());
    List<NodeName> nodes = allocation.nodes().stream().map(NodeAllocation::node).toList();
    boolean hasProlog = ControllerScripts.hasProlog(change);
    FeatureReboots.begin(change, job, start);
    boolean boots = NodePowerUp.wake(change, job.id(), nodes);
    boolean waits = hasProlog || boots;
    long startFlags =
        (waits ? JobFlag.CONFIGURING.bit() : 0) | (boots ? JobFlag.POWER_UP_NODE.bit() : 0);
    long limitMinutes = RunLimit.minutes(change, job, partition, allocation);
    Instant end = RunLimit.endAfter(now, limitMinutes);
    Licenses held = granted != null ? granted : FreeLicenses.grant(change.state(), job, now, end);
    Job there = withoutResult(change, Alternatives.inPartition(change, job, start.partition()));
    Job.Builder running =
        Transitions.bring(change, there.toBuilder(), JobState.RUNNING)
            .request(PartitionMemory.in(change.state(), partition, there.request()))
            .preferred(start.preferred())
            .runsIn(Alternatives.reservationOf(change, job, partition))
            .reason(JobReason.NONE)
            .stateDescription(null)
            .endTime(end)
            .expectedStart(null)
            .expectedNodes(null)
            .clearedRooms(List.of())
            .eligibleTime(
                job.eligibleTime() == null || JobWaits.wasThrottled(change, job)
                    ? now
                    : job.eligibleTime())
            .lastScheduleTime(now)
            .timeLimitMinutes(limitMinutes)
            .heldLicenses(held.text())
            .allocation(List.of(TaskRanks.assign(change.before(), partition, allocation)))
            .batchHost(batchHost(change, job, nodes))
            .clientSeen(job.request().batch() ? null : now)
            .endTold(null)
            .restartInDoubt(false)
            .hasStepManager(false);
    running.stateFlags((running.stateFlags() & ~JobFlag.RESERVATION_DELETED.bit()) | startFlags);
    StoredCounts.started(change, running);
    change.put(JobTres.priced(change.state(), running));
    GangOrder.jobStarted(change, change.job(job.id()));
    NodeReasons.busy(change, nodes);
    PowerDownOnIdle.jobStarted(change, partition, nodes);
    ReplacedNodes.replace(change, start.replacements());
    Job started = change.job(job.id());
    MailOfV1.began(change, started);
    if (hasProlog) {
      ControllerScripts.oweProlog(change, started);
    } else if (!waits) {
      JobLaunch.launch(change, started);
    }
  }

  /** A requeued job shows how its last run ended until the next one starts. */
  private static Job withoutResult(Change change, Job job) {
    return job.restartCount() > 0 && change.follows(JobRule.RUNS_BEGIN_WITHOUT_A_RESULT)
        ? job.toBuilder().exitCode(0).failedNode(null).build()
        : job;
  }

  /** The first node, or the first with the features that its script wants, if there is one. */
  private static NodeName batchHost(Change change, Job job, List<NodeName> nodes) {
    String wanted = job.request().batchFeatures();
    if (wanted == null || !change.follows(JobRule.SCRIPTS_RUN_BY_FEATURES)) {
      return nodes.get(0);
    }
    return BatchFeatures.host(
        job.request(), nodes, node -> NodeLifecycle.activeFeatures(change.node(node)));
  }
}

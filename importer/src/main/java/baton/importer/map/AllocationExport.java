package baton.importer.map;

import baton.controller.model.Allocation;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeName;
import baton.controller.model.NodeResources;
import baton.controller.model.flag.JobFlag;
import baton.controller.model.flag.RequestFlag;
import baton.controller.model.flag.ShowFlag;
import baton.controller.query.JobHoldings;
import baton.controller.query.JobView;
import baton.controller.query.Requester;
import baton.controller.rules.AccountingSettings;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.job.LaunchLifecycle;
import baton.controller.rules.tres.JobTres;
import baton.protocol.message.JobInfo;
import baton.protocol.message.JobResources;
import baton.protocol.state.SavedJob;
import baton.protocol.state.SavedJobDetails;
import baton.protocol.type.Behaviour;
import baton.protocol.type.Gid;
import baton.protocol.type.NoVal;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * What slurmctld derives of a job and saves with it: what the job holds in its own form, how large
 * it is, when it must end. Written anew for a job that holds something else than was saved, or
 * stands elsewhere.
 */
final class AllocationExport {
  private static final long DERIVED_FLAGS =
      RequestFlag.PARTITION_ASSIGNED.bit()
          | RequestFlag.DEPENDENT.bit()
          | RequestFlag.WAS_RUNNING.bit();

  private final ClusterState state;
  private final Requester requester;
  private final SavedTresIds tres;
  private final SavedGres gres;

  AllocationExport(ClusterState state, Release release, SavedTresIds tres) {
    this.state = state;
    this.requester =
        new Requester(Uid.of(0), Gid.of(0), true, release, ShowFlag.ALL.bit(), state.facts().now());
    this.tres = tres;
    this.gres = new SavedGres(state.config());
  }

  /**
   * True if a saved record tells of the same run of a job. That of a waiting job has its expected
   * start, which may have come true.
   */
  static boolean isSameRun(Job now, SavedJob was) {
    Instant start = Conversion.TIME.read(was.startTime());
    return start != null
        && (JobLifecycle.isPending(now) || !JobFacts.isPending(was))
        && start.equals(now.startTime())
        && was.restartCount() == now.restartCount();
  }

  private List<Allocation> heldBefore(SavedJob was) {
    try {
      return Allocations.of(was, state.order(), gres);
    } catch (Unmappable e) {
      return List.of(); // it was not taken, and is written anew
    }
  }

  /** slurmctld ends a job whose record gives a node another number of cores than that has now. */
  private boolean isOnResizedNode(Job job) {
    boolean holds = JobLifecycle.isActive(job);
    return holds
        && job.allocation().stream()
            .flatMap(held -> held.nodes().stream())
            .anyMatch(share -> coreCount(state, share) != coresAtStart(share));
  }

  /** How many cores the node of a share has now; those of then for one that is gone. */
  static int coreCount(ClusterState state, NodeAllocation share) {
    return state
        .nodes()
        .get(share.node())
        .map(node -> NodeResources.coreCount(node.definition()))
        .orElseGet(() -> coresAtStart(share));
  }

  private static int coresAtStart(NodeAllocation share) {
    return NodeResources.heldBy(share).cores().size();
  }

  /**
   * slurmctld shows this instead of a pending job's range, so it is 0 unless it says more. Its main
   * scheduler also skips a job whose reservation has fewer nodes, which no estimate may cause.
   */
  private long trialNodes(Job job) {
    if (job.request().reservation() != null) {
      return 0;
    }
    if (job.lastRunNodes() > 0
        && !Behaviour.REQUEUED_JOBS_SHOW_THEIR_RANGE.in(requester.release())) {
      return job.lastRunNodes();
    }
    return job.trialNodes() > job.request().minNodes() ? job.trialNodes() : 0;
  }

  /**
   * Writes what it holds, where that changed.
   *
   * @param own true for a job that was not saved: all of it is written
   */
  void hold(Job now, SavedJob was, SavedJob.Builder saved, boolean own) {
    List<Allocation> before = own ? List.of() : heldBefore(was);
    if (!own && now.allocation().equals(before) && !isOnResizedNode(now)) {
      boolean isOutdated =
          now.trialNodes() != was.totalNodes()
              || !Objects.equals(
                  now.request().reservation(), Conversion.TEXT.read(was.reservation()));
      if (isOutdated && JobLifecycle.isPending(now) && before.isEmpty()) {
        saved.totalNodes(trialNodes(now));
      }
      if (before.isEmpty()
          && !Objects.equals(now.lastRunTres(), SavedTresIds.count(was.tresAllocated()))) {
        saved.tresAllocated(allocatedTres(now)); // it has run in between
      }
      return;
    }
    JobResources held = JobHoldings.of(state, now, requester.release());
    boolean none = held.nodeCount() == NoVal.NO_VAL;
    saved
        .resources(held)
        .nodes(none ? held.nodeList() : withScriptFirst(now, held.nodeList()))
        .nodeBitmap(held.nodeBitmap())
        .totalCpus(none ? held.cpuCount() : JobTres.held(state, now).tres().cpus())
        .totalNodes(none ? trialNodes(now) : held.nodeCount())
        .tresAllocated(allocatedTres(now));
    if (differsInDevicesAlone(now.allocation(), before)) {
      // its nodes have changed places, and nothing else in the record shows it
      saved
          .gresAllocated(GresExport.allocated(now, StepExport.counted(state, now)))
          .gresRequested(GresExport.requested(now));
    }
  }

  private String allocatedTres(Job job) {
    return JobTres.allocated(state, job).map(tres::held).orElse(null);
  }

  private static boolean differsInDevicesAlone(List<Allocation> one, List<Allocation> other) {
    return !one.equals(other) && withoutDevices(one).equals(withoutDevices(other));
  }

  private static List<NodeAllocation> withoutDevices(List<Allocation> held) {
    return held.stream()
        .flatMap(one -> one.nodes().stream())
        .map(share -> share.toBuilder().gres(List.of()).build())
        .toList();
  }

  /**
   * Writes how large it is, after {@link #hold}.
   *
   * @param saved has all facts of the job by now
   */
  void count(Job now, SavedJob was, SavedJob.Builder saved, boolean own) {
    boolean moved =
        own
            || !saved.resources().equals(was.resources())
            || !Objects.equals(saved.tresAllocated(), was.tresAllocated());
    boolean elsewhere = moved || saved.jobState() != was.jobState();
    boolean resized = own || !sizes(saved.details()).equals(sizes(was.details()));
    boolean asksOthers =
        !SavedGres.asksTheSame(saved.build(), was)
            || !Objects.equals(saved.licenses(), was.licenses());
    if (resized) {
      saved.details(Translation.inForce(saved.details()));
    }
    boolean recounted =
        resized
            || asksOthers
            || (now.requestedTres() != null
                && !now.requestedTres().equals(SavedTresIds.count(was.tresRequested())));
    if (recounted) {
      saved.tresRequested(
          tres.of(JobTres.requested(state, now), asksOthers ? null : was.tresRequested()));
    }
    if (elsewhere || recounted) {
      JobInfo view = JobView.of(state, now, requester);
      if (moved) {

        saved
            .tresAllocatedFormatted(view.tresAllocated())
            .gresUsed(now.allocation().isEmpty() ? null : view.gresTotal());
      }
      if (elsewhere) {
        saved
            .bitFlags(
                (saved.bitFlags() & ~DERIVED_FLAGS & ~outdatedFlags(now))
                    | (view.bitFlags() & DERIVED_FLAGS)
                    | (isCountedNoMore(now) ? RequestFlag.ACCRUE_OVER.bit() : 0))
            .cpuCount(now.allocation().isEmpty() ? 0 : view.numCpus())
            .nodeCount(
                JobLifecycle.isPending(now) || JobLifecycle.isCompleted(now) ? 0 : view.numNodes())
            .billableTres(view.billableTres());
      }
      if (recounted) {
        saved.tresRequestedFormatted(view.tresRequested());
      }
    }
  }

  /**
   * Adds what is counted since it was saved, after {@link #count}. slurmctld would not: it keeps
   * limits by the saved amounts, and tells them to slurmdbd.
   */
  void countAdded(Job now, SavedJob.Builder saved) {
    if (!tres.hasGrown()) {
      return;
    }
    String asked = tres.withAdded(saved.tresRequested(), JobTres.asked(state, now).others());
    if (!Objects.equals(asked, saved.tresRequested())) {
      saved
          .tresRequested(asked)
          .tresRequestedFormatted(JobView.of(state, now, requester).tresRequested());
    }
    if (now.allocation().isEmpty()) {
      return;
    }
    String held = tres.withAdded(saved.tresAllocated(), JobTres.held(state, now).others());
    if (!Objects.equals(held, saved.tresAllocated())) {
      saved
          .tresAllocated(held)
          .tresAllocatedFormatted(JobView.of(state, now, requester).tresAllocated());
    }
  }

  /** Writes when it must end, and how long it stood still, after {@link #hold}. */
  void end(Job now, SavedJob was, SavedJob.Builder saved) {
    boolean elsewhere =
        !saved.resources().equals(was.resources())
            || saved.jobState() != was.jobState()
            || saved.endTime() != was.endTime();
    if (elsewhere) {
      saved.expectedEndTime(expectedEnd(now, saved.endTime()));
    }
    if (now.startTime() == null || awaitsBoot(now)) {
      if (saved.startTime() != was.startTime() || now.restartCount() != was.restartCount()) {
        // slurmctld would subtract it after the next start, and take a negative time for a huge one
        saved.totalSuspendTime(0);
      }
      return;
    }
    boolean isPaused = saved.suspendTime() != was.suspendTime();
    if (JobLifecycle.isActive(now) && (isPaused || isLaunchedSince(now, was))) {
      // slurmctld charges limits on minutes for all the time that it does not count as suspended
      long start = Conversion.TIME.write(LaunchLifecycle.unhinderedStart(state, now));
      // it adds a current suspension when that ends
      long until = JobLifecycle.isSuspended(now) ? Math.min(start, saved.suspendTime()) : start;
      saved.totalSuspendTime(Math.max(0, until - saved.startTime()));
    } else if (isPaused) {
      saved.totalSuspendTime(
          JobFacts.pausedSeconds(
              saved.startTime(), saved.suspendTime(), now.beforeSuspendSeconds()));
    }
  }

  /** The boot will reset the job's start time. */
  private static boolean awaitsBoot(Job job) {
    return JobLifecycle.isActive(job) && JobFlag.POWER_UP_NODE.isIn(job.stateFlags());
  }

  private boolean isLaunchedSince(Job now, SavedJob was) {
    long waited = LaunchLifecycle.waitForLaunch(state, now).toSeconds();
    return !isSameRun(now, was) || waited > JobFacts.launchTime(was) - was.startTime();
  }

  /** Where limits count, slurmctld counts the jobs that age, and takes off those that start. */
  private boolean isCountedNoMore(Job now) {
    return AccountingSettings.enforcesLimits(state.config())
        && !JobLifecycle.isPending(now)
        && now.accrueTime() != null;
  }

  /** slurmctld clears this at a requeue. It would otherwise count the next wait for ever. */
  private static long outdatedFlags(Job now) {
    boolean waits = JobLifecycle.isPending(now) && !JobLifecycle.isCompleting(now);
    return waits ? RequestFlag.ACCRUE_OVER.bit() : 0;
  }

  /** What it asks for, as far as that is counted. */
  private static List<Long> sizes(SavedJobDetails asked) {
    return List.of(
        asked.originalMinCpus(),
        asked.taskCount(),
        (long) asked.originalCpusPerTask(),
        asked.originalMinMemoryPerNode(),
        asked.minNodes());
  }

  /** Up to 25.11 slurmctld takes the first of these for the node that runs the script. */
  private static String withScriptFirst(Job now, String list) {
    List<NodeName> nodes = new ArrayList<>(Conversion.nodes(list));
    if (!now.request().batch() || !nodes.remove(now.batchHost())) {
      return list;
    }
    nodes.add(0, now.batchHost());
    return Conversion.ranged(nodes);
  }

  /** NO_VAL marks a run whose usage has been charged, so that slurmctld does not repeat that. */
  private static long expectedEnd(Job now, long end) {
    if (now.allocation().isEmpty()) {
      return 0;
    }
    if (JobLifecycle.isFinished(now) || JobLifecycle.isCompleting(now)) {
      return NoVal.NO_VAL;
    }
    return JobLifecycle.isPending(now) ? 0 : end;
  }
}

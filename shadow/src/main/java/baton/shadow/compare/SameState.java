package baton.shadow.compare;

import baton.controller.apply.StateMachine;
import baton.controller.command.JobStart;
import baton.controller.command.JobWait;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.Node;
import baton.controller.model.collection.SortedTable;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.node.NodeLifecycle;
import baton.controller.scheduler.Budget;
import baton.controller.scheduler.Plan;
import baton.controller.scheduler.Scheduler;
import baton.controller.scheduler.queue.CompleteWait;
import baton.protocol.type.JobId;
import baton.shadow.compare.estimate.SchedulerLatency;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/**
 * What Baton decides with slurmctld's own cluster at the same moment, while in a {@link Replay}
 * other jobs may run than there: may each job start that slurmctld has started, on nodes of the
 * same kind, and does each wait that it lets wait? For one thread.
 */
public final class SameState {
  /** slurmctld looks at its queue again, saves, and may have been about to start it. */
  private static final int CYCLES = 3;

  /** More than are read between two periodic saves. */
  private static final int MOST_RECENT = 64;

  private static final String WAITS = "waits: ";
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  /** So long after a job's end its nodes may still be cleaning up. */
  private static final Duration CLEANING = Duration.ofSeconds(30);

  /** No nodes are kept for a job that waits for one of these. */
  private static final Set<JobReason> WAITS_APART =
      EnumSet.of(JobReason.DEPENDENCY, JobReason.BEGIN_TIME, JobReason.PARTITION_DOWN);

  private final Map<Task, Instant> startable = new HashMap<>();
  private final List<Difference> differences = new ArrayList<>();
  private final Owners owners = new Owners();

  /** The last state with freshly saved jobs, and those since, by when they were read. */
  private final NavigableMap<Instant, ClusterState> recent = new TreeMap<>();

  private Instant restarted = Instant.EPOCH;

  /**
   * The record of an array waits on while its tasks start, so each task is timed by itself. The
   * time starts again when an explanation ends, such as when the job ahead is cancelled.
   */
  private record Task(JobId job, long index, boolean isByDesign) {}

  /** slurmctld has read its configuration then. It may have been down before, and let jobs wait. */
  public void restartedAt(Instant when) {
    restarted = when;
  }

  /**
   * Looks at the next saved state.
   *
   * @param jobsAreFresh whether slurmctld has just saved its jobs. Its backfill starts jobs without
   *     saving them, so an older file does not show that a job still waits.
   * @param budget bounds the look at jobs that wait
   */
  public void look(ClusterState saved, Instant now, boolean jobsAreFresh, Budget budget) {
    ClusterState real = Replay.withGres(saved);
    differences.clear();
    owners.learn(real.jobs().values());
    if (jobsAreFresh && !recent.isEmpty()) {
      for (Job job : real.jobs().values()) {
        if (hasStarted(job)
            && !isReconfiguredSince(job.startTime(), now)
            && budget.allowsAnother()) {
          compareStart(job, real);
        }
      }
      recent.clear();
    }
    lookAtThoseThatWait(real, now, jobsAreFresh, budget);
    recent.put(now, real);
    if (recent.size() > MOST_RECENT) {
      recent.pollFirstEntry();
    }
  }

  /** A reconfiguration drops what scontrol had set, perhaps before any state had it. */
  private boolean isReconfiguredSince(Instant start, Instant now) {
    return !restarted.isBefore(start) && !restarted.isAfter(now);
  }

  /** A start may be saved minutes late, so the nodes and limits of its own time count too. */
  private void compareStart(Job job, ClusterState real) {
    Instant start = job.startTime();
    ClusterState before =
        Objects.requireNonNullElse(recent.floorEntry(start), recent.firstEntry()).getValue();
    String reason = refusal(job, real, real);
    if (reason == null) {
      if (hadFreeChoice(job, before, real)) {
        comparePlaces(job, real);
      }
    } else if (refusal(job, real, before) != null
        && recent.tailMap(start).values().stream()
            .allMatch(one -> refusal(job, real, one) != null)) {
      differences.add(difference(job, "start." + reason, WAITS + reason, "started"));
    }
  }

  /** Jobs of the last state that Baton would not have started, or would have. */
  List<Difference> differences() {
    return differences;
  }

  private boolean hasStarted(Job job) {
    ClusterState before = recent.firstEntry().getValue();
    return !job.allocation().isEmpty()
        && !JobLifecycle.isPending(job)
        && !HetGroups.isFollower(job)
        && job.startTime() != null
        && !job.startTime().isBefore(recent.firstKey().truncatedTo(ChronoUnit.SECONDS))
        && !before.jobs().get(job.id()).filter(old -> !JobLifecycle.isPending(old)).isPresent();
  }

  /**
   * Why Baton would not have let a job start beside those that ran before it; null if it would.
   *
   * @param cluster whose nodes, accounts and reservations count: they may have changed since
   */
  private String refusal(Job job, ClusterState real, ClusterState cluster) {
    Plan plan =
        Scheduler.plan(beforeStart(job, real, cluster), job.startTime(), Budget.unlimited());
    return plan.starts().isEmpty()
        ? plan.waits().stream()
            .map(JobWait::reason)
            .map(Object::toString)
            .findFirst()
            .orElse("NONE")
        : null;
  }

  /** The cluster with that job waiting, beside those that ran before it and still do. */
  private ClusterState beforeStart(Job job, ClusterState real, ClusterState cluster) {
    TreeMap<JobId, Job> jobs = new TreeMap<>();
    for (Job other : real.jobs().values()) {
      if (ranBefore(other, job)) {
        jobs.put(other.id(), other);
      }
    }
    for (Job component : HetGroups.of(real, job)) {
      // it may have been extended since it started
      Job asked =
          cluster
              .jobs()
              .get(component.id())
              .filter(JobLifecycle::isPending)
              .map(then -> withTimeLimitOf(then, component))
              .orElse(component);
      jobs.put(asked.id(), Replay.asBeforeItsStart(owners.named(asked)));
    }
    return with(cluster, jobs);
  }

  private static Job withTimeLimitOf(Job earlier, Job job) {
    JobRequest request =
        job.request().toBuilder().timeLimitMinutes(earlier.request().timeLimitMinutes()).build();
    return job.toBuilder().request(request).timeLimitMinutes(earlier.timeLimitMinutes()).build();
  }

  private static boolean ranBefore(Job other, Job job) {
    return JobLifecycle.isRunning(other)
        && other.startTime() != null
        && other.startTime().isBefore(job.startTime());
  }

  /**
   * Whether it is certain what was free when a job started. It is not when another job started or
   * ended about then, when nodes changed, or when slurmctld kept nodes for a job that waited.
   */
  private boolean hadFreeChoice(Job job, ClusterState before, ClusterState real) {
    Instant quietFrom = job.startTime().minus(CLEANING);
    for (Job other : real.jobs().values()) {
      boolean isKnown =
          other.id().equals(job.id())
              || ranBefore(other, job)
              || other.submitTime().isAfter(job.startTime())
              || (JobLifecycle.isPending(other)
                  && (other.priority() == 0 || WAITS_APART.contains(other.reason())))
              || (JobLifecycle.isFinished(other)
                  && other.completingNodes().isEmpty()
                  && other.endTime() != null
                  && other.endTime().isBefore(quietFrom));
      // a requeue gives a job a new time of submission
      if (!isKnown || (other.restartCount() > 0 && !other.submitTime().isBefore(quietFrom))) {
        return false;
      }
    }
    for (Job then : before.jobs().values()) {
      boolean hasMoved =
          real.jobs()
              .get(then.id())
              .filter(
                  now -> JobLifecycle.isPending(now) || !now.allocation().equals(then.allocation()))
              .isPresent();
      if (JobLifecycle.isRunning(then) && hasMoved) {
        return false;
      }
    }
    return real.reservations().equals(before.reservations())
        && real.partitions().equals(before.partitions())
        && real.nodes().values().stream().allMatch(node -> isSteady(node, before));
  }

  /** Whether it could be had in the state before as it can now. */
  private static boolean isSteady(Node node, ClusterState before) {
    Node old = before.nodes().get(node.name()).orElse(null);
    return old != null
        && old.flags() == node.flags()
        && old.weight() == node.weight()
        && NodeLifecycle.isDown(old) == NodeLifecycle.isDown(node);
  }

  private void comparePlaces(Job job, ClusterState real) {
    ClusterState free = beforeStart(job, real, real);
    Plan plan = Scheduler.plan(free, job.startTime(), Budget.unlimited());
    ClusterState started = StateMachine.apply(free, plan.toCommand(job.startTime())).next();
    Job own = started.jobs().require(job.id());
    if (!own.allocation().isEmpty() && job.resizeTime() == null) {
      Placement ours = Placement.of(real, own);
      Placement theirs = Placement.of(real, job);
      ours.differenceTo(theirs)
          .ifPresent(what ->
              differences.add(difference(job, "place." + what, ours.text(), theirs.text())));
    }
  }

  private static ClusterState with(ClusterState cluster, Map<JobId, Job> jobs) {
    return cluster.toBuilder()
        .jobs(SortedTable.copyOf(jobs))
        .effects(SortedTable.empty())
        .steps(SortedTable.empty())
        .build();
  }

  /** Jobs that Baton would start in this state, and in each before it for some time. */
  private void lookAtThoseThatWait(
      ClusterState real, Instant now, boolean jobsAreFresh, Budget budget) {
    List<JobStart> starts =
        CompleteWait.holdsScheduler(real, now) ? List.of() : Scheduler.starts(real, now, budget);
    Map<JobId, String> kinds =
        starts.isEmpty() ? Map.of() : new EarlierStarts(real, now, starts).kinds(budget);
    Set<Task> tasks = new HashSet<>();
    for (JobStart start : starts) {
      tasks.add(
          new Task(
              start.jobId(),
              start.arrayTaskId(),
              EarlierStarts.isByDesign(kinds.get(start.jobId()))));
    }
    startable.keySet().retainAll(tasks);
    Duration patience = SchedulerLatency.of(real.config()).multipliedBy(CYCLES).plus(PATIENCE);
    Set<JobId> told = new HashSet<>();
    for (Task task : tasks) {
      Instant since = startable.computeIfAbsent(task, any -> now);
      if (jobsAreFresh
          && !since.plus(patience).isAfter(now)
          && !restarted.plus(patience).isAfter(now)
          && told.add(task.job())) {
        Job job = real.jobs().require(task.job());
        differences.add(
            difference(job, "wait." + kinds.get(job.id()), "starts", WAITS + job.reason()));
      }
    }
  }

  private static Difference difference(Job job, String field, String ours, String theirs) {
    return new Difference("Decision", ArrayTasks.name(job), field, ours, theirs, false, null);
  }
}

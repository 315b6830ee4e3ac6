package baton.controller.check;

import baton.controller.model.ClusterState;
import baton.controller.model.EffectKind;
import baton.controller.model.Job;
import baton.controller.model.JobState;
import baton.controller.model.NodeAllocation;
import baton.controller.model.flag.JobFlag;
import baton.controller.rules.preemption.PreemptMode;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * Checks each command's preemptions, suspensions and shared cores against the configured tiers. It
 * calls none of the production rules. An entry is too coarse: it may also cancel the preemptor.
 */
final class PreemptionAudit {
  private record Run(long job, int restartCount) {
    static Run of(Job job) {
      return new Run(job.id().value(), job.restartCount());
    }
  }

  private final Tiers tiers;
  private final BiConsumer<String, String> found;
  private final Set<String> suspendAsked = new HashSet<>();
  private final Set<Run> preempted = new HashSet<>();
  private final Map<Run, Instant> graceEnds = new HashMap<>();

  /** Pairs of jobs that were rightly given the same cores, in both orders. */
  private final Set<List<Long>> sharing = new HashSet<>();

  private int borrowings;

  PreemptionAudit(Tiers tiers, BiConsumer<String, String> found) {
    this.tiers = tiers;
    this.found = found;
  }

  void suspendAsked(String token) {
    suspendAsked.add(token);
  }

  int preemptions() {
    return preempted.size();
  }

  int borrowings() {
    return borrowings;
  }

  boolean isPreempted(long id, int restartCount) {
    return preempted.contains(new Run(id, restartCount));
  }

  boolean mayShare(NodeBook.Use one, NodeBook.Use other) {
    return sharing.contains(List.of(one.job, other.job));
  }

  @SuppressWarnings("ReferenceEquality") // an unchanged job is the same object
  void check(ClusterState before, ClusterState after) {
    for (Job job : after.jobs().values()) {
      Job old = before.jobs().get(job.id()).orElse(null);
      if (old == job) {
        continue;
      }
      List<Job> rivals =
          after.jobs().values().stream().filter(other -> overlap(job, other)).toList();
      if (isActive(job)) {
        rivals.forEach(rival -> checkOverlap(before, job, rival));
        if (!tiers.hasGang() && !isActive(old)) {
          checkRows(job, rivals);
        }
        if (job.preemptTime() != null && !graceEnds.containsKey(Run.of(job))) {
          beginGrace(after, old, job);
        }
      } else if (isActive(old) && endsByPreemption(after, job)) {
        checkVictim(after, old, job);
      }
      if (job.state() == JobState.SUSPENDED && (old == null || old.state() != job.state())) {
        checkSuspension(job, rivals);
      }
    }
  }

  private void checkOverlap(ClusterState before, Job job, Job rival) {
    boolean takeTurns = tiers.hasGang() && !isComponent(job) && !isComponent(rival);
    if (takeTurns && usesCores(job) && usesCores(rival)) {
      found.accept("I3", "jobs " + job.id() + " and " + rival.id() + " run on the same cores");
    }
    Job earlier = before.jobs().get(rival.id()).filter(PreemptionAudit::isActive).orElse(null);
    if (before.jobs().get(job.id()).filter(PreemptionAudit::isActive).isPresent()) {
      return;
    }
    boolean isAllowed =
        earlier != null
            ? mayStartOn(job, earlier)
            : isActive(rival) && (mayStartOn(job, rival) || mayStartOn(rival, job));
    boolean startTogether = earlier == null && isActive(rival);
    boolean isLent = borrows(job, rival) || (startTogether && borrows(rival, job));
    borrowings += isLent ? 1 : 0;
    if (!isAllowed && !isLent && !oversubscribe(job, rival)) {
      found.accept("I3", "cores of job " + rival.id() + " are given to job " + job.id() + " too");
    }
    sharing.add(List.of(job.id().value(), rival.id().value()));
    sharing.add(List.of(rival.id().value(), job.id().value()));
  }

  private boolean mayStartOn(Job job, Job holder) {
    if (holder.state() == JobState.SUSPENDED && suspendAsked.contains(holder.request().name())) {
      return true;
    }
    return tiers.hasGang()
        && !isComponent(job)
        && !isComponent(holder)
        && outranks(job, holder)
        && tiers.of(holder).mode() != PreemptMode.OFF;
  }

  /** OverSubscribe=FORCE also lets a job start beside one that is completing. */
  private boolean oversubscribe(Job job, Job other) {
    // the clusters emulate 22.05, in which PreemptMode=OFF also keeps a partition's own jobs out
    return job.partition().equals(other.partition())
        && !(tiers.hasGang() && (isComponent(job) || isComponent(other)))
        && tiers.of(job).rows() > 1
        && (tiers.hasGang() || tiers.of(job).mode() != PreemptMode.OFF);
  }

  /** Without gang scheduling, a job runs beside a lower tier if both partitions oversubscribe. */
  private boolean borrows(Job job, Job holder) {
    return !tiers.hasGang()
        && tiers.of(job).rows() > 0
        && tiers.of(holder).rows() > 0
        && outranks(job, holder)
        && tiers.of(holder).mode() != PreemptMode.OFF;
  }

  /** Without gang scheduling, no start may give a core more jobs than its partition has rows. */
  private void checkRows(Job job, List<Job> rivals) {
    List<NodeAllocation> others =
        rivals.stream()
            .filter(one -> one.state() == JobState.RUNNING)
            .filter(one -> one.partition().equals(job.partition()))
            .flatMap(one -> held(one).stream())
            .toList();
    for (NodeAllocation own : held(job)) {
      for (int core : own.cores().indices().toArray()) {
        long holders =
            others.stream()
                .filter(one -> one.node().equals(own.node()) && one.cores().get(core))
                .count();
        if (holders >= Math.max(1, tiers.of(job).rows())) {
          found.accept("I3", "core " + core + " of " + own.node() + " has no row for " + job.id());
        }
      }
    }
  }

  private void checkSuspension(Job job, List<Job> rivals) {
    boolean yields =
        tiers.hasGang()
            && rivals.stream()
                .anyMatch(rival -> rival.state() == JobState.RUNNING && !outranks(job, rival));
    if (!yields && !suspendAsked.contains(job.request().name())) {
      found.accept("suspend", "job " + job.id() + " is suspended, and no job needs its cores");
    }
  }

  private void beginGrace(ClusterState state, Job old, Job victim) {
    if (state.jobs().values().stream().noneMatch(job -> waitsFor(job, victim))) {
      found.accept("preempt", "job " + victim.id() + " is preempted, and no higher job waits");
    }
    Instant end = victim.preemptTime().plusSeconds(tiers.of(victim).graceSeconds());
    graceEnds.put(Run.of(old), end.isBefore(old.endTime()) ? end : old.endTime());
  }

  private void checkVictim(ClusterState state, Job old, Job victim) {
    Run run = Run.of(old);
    preempted.add(run);
    List<Job> components = components(state, old);
    PreemptMode mode = modeOf(components);
    boolean requeues =
        mode == PreemptMode.REQUEUE
            && components.stream()
                .allMatch(one -> one.request().batch() && one.request().requeue());
    if ((mode != PreemptMode.CANCEL && mode != PreemptMode.REQUEUE)
        || tiers.of(old).mode() == PreemptMode.OFF
        || victim.state() != (requeues ? JobState.PENDING : JobState.PREEMPTED)) {
      found.accept("preempt", "job " + old.id() + " of mode " + mode + " is " + victim.state());
    }
    if (tiers.hasGang() && state.jobs().values().stream().anyMatch(job -> displaces(job, old))) {
      return;
    }
    if (victim.preemptTime() == null) {
      found.accept("preempt", "job " + old.id() + " is preempted, and no higher job has its cores");
      return;
    }
    if (!graceEnds.containsKey(run)) {
      beginGrace(state, old, victim);
    }
    if (victim.preemptTime().isBefore(graceEnds.get(run))) {
      found.accept("preempt", "job " + old.id() + " is killed in its grace time");
    }
  }

  /** Gang scheduling leaves components alone, so a manual resume runs one beside another job. */
  static boolean isComponent(Job job) {
    return job.hetJobId() != null && job.hetJobId().value() != 0;
  }

  /** The leader comes first. An ordinary job is its own only component. */
  private static List<Job> components(ClusterState state, Job job) {
    return !isComponent(job)
        ? List.of(job)
        : state.jobs().values().stream()
            .filter(one -> job.hetJobId().equals(one.hetJobId()))
            .toList();
  }

  /** As in slurmctld: any component's SUSPEND, else any one's REQUEUE, else the leader's mode. */
  private PreemptMode modeOf(List<Job> components) {
    List<PreemptMode> modes = components.stream().map(one -> tiers.of(one).mode()).toList();
    if (modes.contains(PreemptMode.SUSPEND)) {
      return PreemptMode.SUSPEND;
    }
    return modes.contains(PreemptMode.REQUEUE) ? PreemptMode.REQUEUE : modes.get(0);
  }

  private boolean waitsFor(Job job, Job victim) {
    return job.state() == JobState.PENDING
        && job.priority() != 0
        && victim.preemptTime().equals(job.preemptorTime())
        && outranks(job, victim);
  }

  private boolean displaces(Job job, Job victim) {
    return job.state() == JobState.RUNNING && overlap(job, victim) && outranks(job, victim);
  }

  private boolean outranks(Job job, Job other) {
    return tiers.of(job).level() > tiers.of(other).level();
  }

  private static boolean endsByPreemption(ClusterState state, Job job) {
    return job.state() == JobState.PREEMPTED
        || state.effects().values().stream()
            .anyMatch(
                kill -> kill.kind() == EffectKind.KILL_PREEMPTED && kill.jobId().equals(job.id()));
  }

  /** A job that waits for its nodes has no processes, and takes no turns yet. */
  private static boolean usesCores(Job job) {
    return job.state() == JobState.RUNNING && !JobFlag.CONFIGURING.isIn(job.stateFlags());
  }

  static boolean isActive(Job job) {
    return job != null && (job.state() == JobState.RUNNING || job.state() == JobState.SUSPENDED);
  }

  private static boolean overlap(Job job, Job other) {
    if (job.id().equals(other.id())) {
      return false;
    }
    for (NodeAllocation own : held(job)) {
      for (NodeAllocation theirs : held(other)) {
        if (own.node().equals(theirs.node())
            && own.cores().toBitSet().intersects(theirs.cores().toBitSet())) {
          return true;
        }
      }
    }
    return false;
  }

  private static List<NodeAllocation> held(Job job) {
    if (job.allocation().isEmpty()) {
      return List.of();
    }
    List<NodeAllocation> all = job.allocation().get(0).nodes();
    return isActive(job)
        ? all
        : all.stream().filter(share -> job.completingNodes().contains(share.node())).toList();
  }
}

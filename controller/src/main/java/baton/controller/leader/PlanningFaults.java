package baton.controller.leader;

import baton.controller.fault.Quarantine;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.Node;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeName;
import baton.controller.model.Reservation;
import baton.controller.model.collection.SortedTable;
import baton.controller.model.flag.NodeFlag;
import baton.controller.rules.job.JobLifecycle;
import baton.protocol.type.JobId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Records with which planning throws for jobs that they are not about: a node, a reservation, a job
 * that runs. Plans are made without them for a while. What they hold is given to nobody: nodes of a
 * reservation, or of a job, that is left out take no other job.
 *
 * <p>Which record it is, is found by planning without half of them, and so on. For the scheduler's
 * thread alone.
 */
final class PlanningFaults {
  private static final String TASK = "planning with";

  /** More than this are not looked for at a time. */
  private static final int MOST_AT_A_TIME = 8;

  /** Tells whether planning throws with such a state. */
  interface Trial {
    Throwable fault(ClusterState seen);
  }

  /**
   * A record that may be left out.
   *
   * @param name as the log has it
   * @param record what it was then
   * @param current the record as a later state has it; null if it is gone
   * @param without a state without it
   * @param held nodes that are for nobody else while it is left out
   */
  private record Suspect(
      String name,
      Object record,
      Function<ClusterState, Object> current,
      Function<ClusterState, ClusterState> without,
      List<NodeName> held) {}

  private final Quarantine quarantine;
  private final Map<String, Suspect> leftOut = new HashMap<>();

  PlanningFaults(Quarantine quarantine) {
    this.quarantine = quarantine;
  }

  /** The state without those that are to be left out now. */
  ClusterState without(ClusterState state) {
    ClusterState seen = state;
    for (Iterator<Suspect> each = leftOut.values().iterator(); each.hasNext(); ) {
      Suspect one = each.next();
      Object record = one.current().apply(state);
      if (record == null) {
        quarantine.over(TASK, one.name());
      }
      if (record == null || !quarantine.holds(TASK, one.name(), record)) {
        each.remove();
      } else {
        seen = closed(one.without().apply(seen), one.held());
      }
    }
    return seen;
  }

  boolean areLeftOut() {
    return !leftOut.isEmpty();
  }

  /** Another leads. */
  void clear() {
    leftOut.keySet().forEach(name -> quarantine.over(TASK, name));
    leftOut.clear();
  }

  /** Leaves a waiting job out: a bug keeps it from being started. */
  void leaveOut(Job job, Throwable why) {
    leaveOut(waiting(job), why);
  }

  private void leaveOut(Suspect one, Throwable why) {
    leftOut.put(one.name(), one);
    quarantine.failed(TASK, one.name(), one.record(), why);
  }

  /**
   * Looks for the records that make planning throw, and leaves them out from now on.
   *
   * @param state with which it threw
   * @return whether there are any: if not, it is for the jobs themselves
   */
  boolean find(ClusterState state, Trial trial) {
    boolean found = false;
    ClusterState seen = state;
    for (int i = 0; i < MOST_AT_A_TIME; i++) {
      Throwable why = trial.fault(seen);
      Suspect one = why == null ? null : find(seen, trial, suspects(seen));
      if (one == null) {
        return found;
      }
      leaveOut(one, why);
      seen = one.without().apply(seen);
      found = true;
    }
    return found;
  }

  /**
   * A state in which a plain job waits alone: if planning throws with that, too, it is not about
   * the job for which it threw.
   */
  static ClusterState withPlainJob(ClusterState state, Job like) {
    Map<JobId, Job> jobs = new TreeMap<>();
    for (Job job : state.jobs().values()) {
      if (!isWaiting(job)) {
        jobs.put(job.id(), job);
      }
    }
    JobRequest request =
        JobRequest.builder()
            .userId(like.request().userId())
            .groupId(like.request().groupId())
            .partitions(like.request().partitions())
            .batch(true)
            .build();
    jobs.put(
        like.id(),
        Job.builder()
            .id(like.id())
            .state(JobState.PENDING)
            .partition(like.partition())
            .priority(1)
            .submitTime(like.submitTime())
            .associationId(like.associationId())
            .qosId(like.qosId())
            .request(request)
            .build());
    return state.toBuilder().jobs(SortedTable.copyOf(jobs)).build();
  }

  private static boolean isWaiting(Job job) {
    return JobLifecycle.isPending(job) && job.allocation().isEmpty();
  }

  /** Kind by kind: those first that there are fewer of. */
  private static List<List<Suspect>> suspects(ClusterState state) {
    List<Suspect> reservations = new ArrayList<>();
    state.reservations().values().forEach(one -> reservations.add(reservation(one)));
    List<Suspect> running = new ArrayList<>();
    List<Suspect> waiting = new ArrayList<>();
    for (Job job : state.jobs().values()) {
      if (isWaiting(job)) {
        waiting.add(waiting(job));
      } else {
        running.add(running(job));
      }
    }
    List<Suspect> nodes = new ArrayList<>();
    state.nodes().values().forEach(one -> nodes.add(node(one)));
    return List.of(reservations, running, nodes, waiting);
  }

  private static Suspect find(ClusterState state, Trial trial, List<List<Suspect>> kinds) {
    for (List<Suspect> kind : kinds) {
      if (!kind.isEmpty() && trial.fault(without(state, kind)) == null) {
        return find(state, trial, kind, 0, kind.size());
      }
    }
    return null;
  }

  /** All is well without the first {@code enough}, and not without the first {@code tooFew}. */
  private static Suspect find(
      ClusterState state, Trial trial, List<Suspect> kind, int tooFew, int enough) {
    if (enough - tooFew == 1) {
      return kind.get(tooFew);
    }
    int half = (tooFew + enough) / 2;
    return trial.fault(without(state, kind.subList(0, half))) == null
        ? find(state, trial, kind, tooFew, half)
        : find(state, trial, kind, half, enough);
  }

  private static ClusterState without(ClusterState state, Collection<Suspect> all) {
    ClusterState seen = state;
    for (Suspect one : all) {
      seen = one.without().apply(seen);
    }
    return seen;
  }

  private static Suspect waiting(Job job) {
    return new Suspect(
        "job " + job.id(),
        job,
        state -> state.jobs().get(job.id()).orElse(null),
        state -> state.without(job.id()),
        List.of());
  }

  private static Suspect running(Job job) {
    List<NodeName> nodes =
        job.allocation().stream()
            .flatMap(held -> held.nodes().stream())
            .map(NodeAllocation::node)
            .toList();
    return new Suspect(
        "job " + job.id(),
        job,
        state -> state.jobs().get(job.id()).orElse(null),
        state -> state.without(job.id()),
        nodes);
  }

  private static Suspect reservation(Reservation one) {
    return new Suspect(
        "reservation " + one.name(),
        one,
        state -> state.reservations().get(one.name()).orElse(null),
        state -> state.without(one.name()),
        one.nodes());
  }

  private static Suspect node(Node node) {
    return new Suspect(
        "node " + node.name(),
        node,
        state -> state.nodes().get(node.name()).orElse(null),
        state -> state.without(node.name()),
        List.of());
  }

  private static ClusterState closed(ClusterState state, List<NodeName> nodes) {
    ClusterState seen = state;
    for (NodeName name : nodes) {
      Node node = state.nodes().get(name).orElse(null);
      if (node != null) {
        seen = seen.with(node.toBuilder().flags(node.flags() | NodeFlag.DRAIN.bit()).build());
      }
    }
    return seen;
  }
}

package baton.controller.scheduler.queue;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.PartitionName;
import baton.controller.model.accounting.QosId;
import baton.controller.rules.PreemptType;
import baton.controller.rules.job.ExpeditedRequeue;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.preemption.PreemptionPolicy;
import baton.controller.scheduler.queue.JobQueue.Entry;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Moves each pending job behind those that may preempt it. Otherwise it would take the room that
 * they have cleared, and be preempted in turn. The relation is no total order, so sorting cannot do
 * this.
 */
final class PreemptorsFirst {
  /** Each pass orders one more link of a chain of QOS. */
  private static final int MAX_PASSES = 8;

  private final ClusterState snapshot;
  private final PreemptionPolicy policy;
  private final List<Entry> queue;
  private final Predicate<Job> overtakes;

  /** The preemptors seen so far, each group with rising priority. */
  private final Map<Group, List<Preemptor>> preemptors = new HashMap<>();

  /**
   * Preemptors that differ only in their priority.
   *
   * @param partition null if the QOS alone decides
   */
  private record Group(QosId qos, PartitionName partition, boolean components) {}

  private record Preemptor(int position, Entry turn, long priority) {}

  private PreemptorsFirst(
      ClusterState snapshot, PreemptionPolicy policy, List<Entry> queue, Predicate<Job> overtakes) {
    this.snapshot = snapshot;
    this.policy = policy;
    this.queue = queue;
    this.overtakes = overtakes;
  }

  /** Only the preemptors that {@code overtakes} accepts move ahead. */
  static List<Entry> order(
      ClusterState snapshot, List<Entry> sorted, Instant now, Predicate<Job> overtakes) {
    PreemptionPolicy policy = PreemptionPolicy.of(snapshot);
    // tiers order the queue already, except for the expedited and reserved jobs at its front
    if (!policy.isEnabled()
        || sorted.isEmpty()
        || (policy.type() == PreemptType.PARTITION_PRIO
            && sorted.get(0).job().request().reservation() == null
            && !ExpeditedRequeue.isUnderWay(sorted.get(0).job()))) {
      return sorted;
    }
    List<Entry> queue = sorted;
    for (int pass = 0; pass < MAX_PASSES; pass++) {
      Optional<List<Entry>> next =
          new PreemptorsFirst(snapshot, policy, queue, overtakes).reordered(now);
      if (next.isEmpty()) {
        break;
      }
      queue = next.get();
    }
    return queue;
  }

  /** Walks the queue from its end. Empty if no job has to move. */
  private Optional<List<Entry>> reordered(Instant now) {
    Map<Integer, Deque<Entry>> behind = new HashMap<>();
    BitSet moved = new BitSet();
    for (int i = queue.size() - 1; i >= 0; i--) {
      Entry entry = queue.get(i);
      if (entry.partition() == null
          || Eligibility.reason(snapshot.config(), entry.job(), now) != null) {
        continue;
      }
      int last = lastPreemptorOf(entry);
      if (last >= 0) {
        behind.computeIfAbsent(last, _ -> new ArrayDeque<>()).addFirst(entry);
        moved.set(i);
      } else if (overtakes.test(entry.job())
          && policy.isPreemptor(entry.job(), entry.partition())) {
        note(entry, i);
      }
    }
    if (moved.isEmpty()) {
      return Optional.empty();
    }
    List<Entry> result = new ArrayList<>(queue.size());
    for (int i = moved.nextClearBit(0); i < queue.size(); i = moved.nextClearBit(i + 1)) {
      result.add(queue.get(i));
      if (behind.containsKey(i)) {
        result.addAll(behind.get(i));
      }
    }
    return Optional.of(result);
  }

  private void note(Entry entry, int position) {
    long priority = policy.comparedPriority(entry.job(), entry.partition());
    boolean byQos = policy.type() == PreemptType.QOS;
    Group group =
        new Group(
            byQos ? entry.job().qosId() : QosId.NONE,
            byQos && priority == 0 ? null : entry.name(),
            HetGroups.isComponent(entry.job()));
    List<Preemptor> known = preemptors.computeIfAbsent(group, _ -> new ArrayList<>());
    if (known.isEmpty() || priority > known.getLast().priority()) {
      known.add(new Preemptor(position, entry, priority));
    }
  }

  /** A position, or -1. A higher job priority never preempts less, which allows bisection. */
  private int lastPreemptorOf(Entry entry) {
    Job victim = asStarted(entry);
    int last = -1;
    for (List<Preemptor> rising : preemptors.values()) {
      int low = 0;
      int high = rising.size() - 1;
      if (!outranks(rising.get(high), victim) || isElsewhere(rising.get(high), entry)) {
        continue;
      }
      while (low < high) {
        int middle = (low + high) / 2;
        if (outranks(rising.get(middle), victim)) {
          high = middle;
        } else {
          low = middle + 1;
        }
      }
      last = Math.max(last, rising.get(high).position());
    }
    return last;
  }

  /** The job as it would run after this turn. A component's turn has the rank of its whole job. */
  private Job asStarted(Entry entry) {
    Job job = entry.job();
    long priority = entry.priority();
    if (HetGroups.isComponent(job)) {
      long compared = policy.comparedPriority(job, entry.partition());
      priority = compared == 0 ? job.priority() : compared;
    }
    return entry.name().equals(job.partition()) && priority == job.priority()
        ? job
        : job.toBuilder().partition(entry.name()).priority(priority).build();
  }

  /**
   * True if a job cannot take what a group of preemptors clears. Their priority must then not
   * change the order of its partitions. A component may start in other partitions than that of its
   * turn.
   */
  private boolean isElsewhere(Preemptor preemptor, Entry entry) {
    return preemptor.priority() != 0
        && !HetGroups.isComponent(entry.job())
        && !HetGroups.isComponent(preemptor.turn().job())
        && !(entry.job().request().licenses() != null
            && PreemptionPolicy.reclaimsLicenses(snapshot.config()))
        && !snapshot.overlap(preemptor.turn().name(), entry.name());
  }

  private boolean outranks(Preemptor preemptor, Job victim) {
    Entry turn = preemptor.turn();
    return policy.outranks(turn.job(), preemptor.priority(), turn.partition(), victim);
  }
}

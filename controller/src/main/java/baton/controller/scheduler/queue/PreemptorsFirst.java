package baton.controller.scheduler.queue;

import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.rules.PreemptType;
import baton.controller.rules.job.ExpeditedRequeue;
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

  private final PreemptionPolicy policy;
  private final List<Entry> queue;
  private final Predicate<Job> overtakes;

  /** Positions of the preemptors seen so far, by QOS or partition, with rising job priority. */
  private final Map<Object, List<Integer>> preemptors = new HashMap<>();

  private PreemptorsFirst(PreemptionPolicy policy, List<Entry> queue, Predicate<Job> overtakes) {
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
          new PreemptorsFirst(policy, queue, overtakes).reordered(snapshot.config(), now);
      if (next.isEmpty()) {
        break;
      }
      queue = next.get();
    }
    return queue;
  }

  /** Walks the queue from its end. Empty if no job has to move. */
  private Optional<List<Entry>> reordered(ClusterConfig config, Instant now) {
    Map<Integer, Deque<Entry>> behind = new HashMap<>();
    BitSet moved = new BitSet();
    for (int i = queue.size() - 1; i >= 0; i--) {
      Entry entry = queue.get(i);
      if (entry.partition() == null || Eligibility.reason(config, entry.job(), now) != null) {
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
    Object rank = policy.type() == PreemptType.QOS ? entry.job().qosId() : entry.name();
    List<Integer> known = preemptors.computeIfAbsent(rank, _ -> new ArrayList<>());
    if (known.isEmpty() || entry.job().priority() > queue.get(known.getLast()).job().priority()) {
      known.add(position);
    }
  }

  /** A position, or -1. A higher job priority never preempts less, which allows bisection. */
  private int lastPreemptorOf(Entry entry) {
    Job job = entry.job();
    Job victim =
        entry.name().equals(job.partition())
            ? job
            : job.toBuilder().partition(entry.name()).build();
    int last = -1;
    for (List<Integer> positions : preemptors.values()) {
      int low = 0;
      int high = positions.size() - 1;
      if (!outranks(positions.get(high), victim)) {
        continue;
      }
      while (low < high) {
        int middle = (low + high) / 2;
        if (outranks(positions.get(middle), victim)) {
          high = middle;
        } else {
          low = middle + 1;
        }
      }
      last = Math.max(last, positions.get(high));
    }
    return last;
  }

  private boolean outranks(int position, Job victim) {
    Entry entry = queue.get(position);
    return policy.outranks(entry.job(), entry.partition(), victim);
  }
}

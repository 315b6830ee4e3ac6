package baton.controller.web.events;

import baton.controller.apply.change.Delta;
import baton.controller.fault.Quarantine;
import baton.controller.model.ClusterState;
import baton.controller.model.Holding;
import baton.controller.model.Job;
import baton.controller.model.NodeName;
import baton.controller.rules.job.JobArrays;
import baton.controller.rules.job.JobLifecycle;
import baton.protocol.type.JobId;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** What one batch of deltas means to watchers. Costs as much as the batch has changed. */
final class StateDifference {
  /** A watcher gets through this many in the turn before the log is trimmed. */
  private static final int ALWAYS_MADE = 10_000;

  private final ClusterState before;
  private final ClusterState after;

  /** The records that the batch wrote; true for those that it wrote more than once. */
  private final Map<JobId, Boolean> jobs = new TreeMap<>();

  private final Map<NodeName, Boolean> nodes = new TreeMap<>();
  private final Map<JobId, List<Job>> finalRecords = new HashMap<>();
  private final Map<JobId, BitSet> endedTasks = new HashMap<>();
  private final List<Update> updates = new ArrayList<>();
  private final List<ShownJob> forgotten = new ArrayList<>();
  private final long mostBytes;
  private long bytes;
  private boolean settingsChanged;

  /**
   * @param mostBytes the room of the log that is to hold the updates
   */
  StateDifference(
      ClusterState before,
      ClusterState after,
      List<Delta> deltas,
      long mostBytes,
      Quarantine quarantine) {
    this.mostBytes = mostBytes;
    this.before = before;
    this.after = after;
    deltas.forEach(this::note);
    quarantine.each("making events of job", jobs.keySet(), id -> id, this::compareJob);
    quarantine.each("making events of node", nodes.keySet(), name -> name, this::compareNode);
  }

  /**
   * Whether the log would drop the batch before any watcher had got through it. {@link #updates} is
   * incomplete then: more of them would only fill the heap.
   */
  boolean isTooLarge() {
    return bytes > mostBytes && updates.size() > ALWAYS_MADE;
  }

  List<Update> updates() {
    return updates;
  }

  /** The final states that the cluster no longer holds. They can never change again. */
  List<ShownJob> forgotten() {
    return forgotten;
  }

  /** Whether the configuration, a partition or a reservation has changed. */
  boolean settingsChanged() {
    return settingsChanged;
  }

  private void note(Delta delta) {
    delta.jobs().forEach(id -> jobs.merge(id, false, (first, again) -> true));
    delta.touchedNodes().forEach(name -> nodes.merge(name, false, (first, again) -> true));
    for (Job job : delta.finalRecords()) {
      finalRecords.computeIfAbsent(job.id(), id -> new ArrayList<>()).add(job);
      if (JobArrays.isTask(job)) {
        endedTasks
            .computeIfAbsent(job.arrayJobId(), id -> new BitSet())
            .set((int) job.arrayTaskId());
      }
    }
    settingsChanged |=
        delta.config() || !delta.partitions().isEmpty() || !delta.reservations().isEmpty();
  }

  private void compareJob(JobId id) {
    Job first = before.jobs().get(id).orElse(null);
    List<Job> records = new ArrayList<>(finalRecords.getOrDefault(id, List.of()));
    after.jobs().get(id).ifPresent(records::add);
    if (records.isEmpty()) {
      return;
    }
    Job last = records.getLast();
    if (JobArrays.isHead(last)) {
      compareTasks(first, last);
    }
    if (!isTooLarge()) {
      compareRecords(first, records, jobs.get(id));
    }
    if (!after.jobs().contains(id) && JobLifecycle.isCompleted(last)) {
      forgotten.add(ShownJob.of(last));
    }
  }

  private void compareRecords(Job first, List<Job> records, boolean repeated) {
    Job last = records.getLast();
    int known = updates.size();
    Job previous = first;
    for (Job record : records) {
      if (previous == null || !JobEvents.lookAlike(previous, record)) {
        JobEvent was = previous == null ? null : JobEvents.of(previous);
        add(new Update.OfJob(was, ShownJob.of(record), true, repeated));
      }
      previous = record;
    }
    if (repeated && updates.size() == known) {
      add(new Update.OfJob(null, ShownJob.of(last), false, true));
    }
    if (first != null && first.state() != last.state()) {
      // A job that ends keeps its nodes while they clean up, so the deltas do not name them.
      Holding.heldBy(last).forEach(held -> nodes.merge(held.node(), repeated, (one, two) -> true));
    }
  }

  /** Cancelling a task that has no record only takes it out of its array's record. */
  private void compareTasks(Job first, Job last) {
    BitSet lost = first == null ? submittedTasks(last) : pendingTasks(first);
    lost.andNot(pendingTasks(last));
    lost.andNot(endedTasks.getOrDefault(last.id(), new BitSet()));
    for (int task = lost.nextSetBit(0); task >= 0; task = lost.nextSetBit(task + 1)) {
      lost.set(task, after.arrays().task(last.id(), task).isEmpty());
    }
    if (!lost.isEmpty()) {
      ShownJob cancelled =
          ShownJob.of(JobEvents.ofCancelledTasks(last, lost, after.facts().now()), last.request());
      add(new Update.OfJob(null, cancelled, true, false));
      forgotten.add(cancelled);
    }
  }

  private void add(Update update) {
    updates.add(update);
    bytes += update.weight();
  }

  private static BitSet pendingTasks(Job array) {
    return JobArrays.isUnsplit(array) ? array.arrayPendingTasks().toBitSet() : new BitSet();
  }

  private static BitSet submittedTasks(Job array) {
    String asked = array.request().arrayIndexes();
    BitSet tasks = asked == null ? null : JobArrays.tasks(asked, Integer.MAX_VALUE);
    return tasks == null ? new BitSet() : tasks;
  }

  private void compareNode(NodeName name) {
    NodeEvent was = NodeEvents.of(before, name).orElse(null);
    NodeEvent is = NodeEvents.of(after, name).orElse(null);
    if (was != null || is != null) {
      Update update =
          new Update.OfNode(was, is == null ? NodeEvents.removed(name) : is, nodes.get(name));
      if (update.isChanged() || update.isRepeated()) {
        add(update);
      }
    }
  }
}

package baton.controller.apply.array;

import baton.controller.apply.change.AccountingRule;
import baton.controller.apply.change.ArrayRule;
import baton.controller.apply.change.Change;
import baton.controller.apply.change.JobIds;
import baton.controller.model.Allocation;
import baton.controller.model.Job;
import baton.controller.model.JobSubsets;
import baton.controller.rules.EmulatedRelease;
import baton.protocol.type.Behaviour;
import baton.protocol.type.BitString;
import baton.protocol.type.JobId;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;

/**
 * Takes tasks out of the record that stands for them. As slurmctld has it: a task taken out gets a
 * new id and the record's place in the list of jobs; the record keeps the array's id; and the last
 * task left is that record itself. Lives within one command; {@link #finish} ends it.
 */
public final class ArraySplit {
  private final Change change;
  private final int size;
  private final BitSet pending;
  private Job head;
  private int left;
  private boolean taken;

  /**
   * @param head a record that stands for at least one task
   */
  public ArraySplit(Change change, Job head) {
    this.change = change;
    this.head = head;
    this.size = head.arrayPendingTasks().size();
    this.pending = head.arrayPendingTasks().toBitSet();
    this.left = pending.cardinality();
  }

  /** True if the record stands for this task. */
  public boolean has(long task) {
    return task < size && pending.get((int) task);
  }

  /**
   * As {@link #take}; if {@code work} throws, the task stays in the array's record. The caller
   * gives the change up as well.
   */
  public void take(long task, Consumer<Job> work) {
    Job before = head;
    try {
      work.accept(take(task));
    } catch (RuntimeException bug) {
      pending.set((int) task);
      left = pending.cardinality();
      taken = false;
      head = before;
      throw bug;
    }
  }

  /** The record of a task, for the caller to change and to put; a task is taken once. */
  public Job take(long task) {
    pending.clear((int) task);
    left--;
    if (left == 0) {
      taken = true;
      return head.toBuilder().arrayTaskId(task).arrayPendingTasks(null).build();
    }
    JobId id = JobIds.ofTask(change);
    Job split =
        head.toBuilder()
            .id(id)
            .version(0)
            .sluid(change.newSluid(id, head.submitTime()))
            .databaseIndex(
                change.follows(AccountingRule.SLURMDBD_IS_TOLD) ? 0 : head.databaseIndex())
            .arrayTaskId(task)
            .arrayPendingTasks(null)
            .clearedRooms(List.of())
            .arrayForgottenTasks(0)
            .arrayLowestExit(0)
            .arrayHighestExit(0)
            .listedAs(JobSubsets.place(head))
            .build();
    head = head.toBuilder().listedAs(id).build();
    return split;
  }

  /** Forgets the cleared room in which a task has started, or else the oldest. */
  public void useRoom(Allocation started) {
    if (!head.clearedRooms().isEmpty()) {
      List<Allocation> rooms = new ArrayList<>(head.clearedRooms());
      rooms.remove(Math.max(0, rooms.indexOf(started)));
      head = head.toBuilder().clearedRooms(rooms).build();
    }
  }

  /** Changes the record of the tasks that are left. */
  public void changeRest(Consumer<Job.Builder> edit) {
    Job.Builder rest = head.toBuilder();
    edit.accept(rest);
    head = rest.build();
  }

  /** Puts what is left of the record. */
  public void finish() {
    if (taken) {
      return;
    }
    Job.Builder rest = head.toBuilder();
    boolean lastStays =
        change.follows(ArrayRule.LAST_TASKS_STAY_IN_ARRAYS)
            && Behaviour.LAST_TASKS_STAY_IN_ARRAYS.in(EmulatedRelease.of(change.config()));
    if (left == 1 && !lastStays) {
      change.put(rest.arrayTaskId(pending.nextSetBit(0)).arrayPendingTasks(null));
    } else {
      change.put(rest.arrayPendingTasks(BitString.of(size, pending)));
    }
  }

  /** Gives each of these tasks a record of its own. */
  public static void split(Change change, Job head, BitSet tasks) {
    split(change, head, tasks.stream().toArray());
  }

  /** The same for a few tasks of a large array, which need no bitmap. */
  public static void split(Change change, Job head, int[] tasks) {
    ArraySplit split = new ArraySplit(change, head);
    for (int task : tasks) {
      change.put(split.take(task).toBuilder());
    }
    split.finish();
  }
}

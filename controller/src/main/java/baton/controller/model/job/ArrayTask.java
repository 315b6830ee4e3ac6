package baton.controller.model.job;

import baton.protocol.type.JobId;

/**
 * A task of an array, by the array's job id and its number in the array.
 *
 * @param array id of the array
 * @param task from 0
 */
public record ArrayTask(JobId array, long task) implements Comparable<ArrayTask> {
  @Override
  public int compareTo(ArrayTask other) {
    int order = array.compareTo(other.array);
    return order == 0 ? Long.compare(task, other.task) : order;
  }
}

package baton.controller.web.jobs;

import baton.controller.model.Job;
import baton.controller.rules.job.ArrayLead;
import baton.controller.rules.job.JobArrays;
import baton.controller.rules.job.JobWords;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Records of one array that share a row.
 *
 * @param id names no task that the row does not count, as actions go by it
 * @param lead the record that the row's other values describe
 * @param tasks how many are in each state
 */
record ArrayRow(String id, Job lead, Map<String, Long> tasks) {

  /**
   * @param isWhole whether these are all the records that the array has
   */
  static ArrayRow of(List<Job> records, boolean isWhole) {
    Job lead = Collections.min(records, ArrayLead.ORDER);
    Map<String, Long> tasks = new TreeMap<>();
    records.forEach(
        job -> tasks.merge(JobWords.state(job), (long) JobArrays.jobCount(job), Long::sum));
    return new ArrayRow(
        isWhole ? lead.arrayJobId().toString() : JobWords.id(lead.arrayJobId(), numbers(records)),
        lead,
        tasks);
  }

  private static BitSet numbers(List<Job> records) {
    BitSet numbers = new BitSet();
    for (Job job : records) {
      if (JobArrays.isUnsplit(job)) {
        numbers.or(job.arrayPendingTasks().toBitSet());
      } else if (JobArrays.isTask(job)) {
        numbers.set((int) job.arrayTaskId());
      }
    }
    return numbers;
  }
}

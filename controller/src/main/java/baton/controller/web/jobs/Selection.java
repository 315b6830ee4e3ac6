package baton.controller.web.jobs;

import baton.controller.model.Job;
import baton.controller.model.JobState;
import baton.controller.rules.job.JobArrays;
import baton.controller.rules.job.JobWords;
import baton.protocol.type.JobId;
import baton.protocol.type.Uid;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** The rows that a filter leaves, on all pages. Immutable, so viewers can share it. */
final class Selection {
  private static final long ROW_BYTES = 16;
  private static final long ARRAY_BYTES = 200;

  private final List<Job> rows = new ArrayList<>();
  private final Map<String, Long> states = new TreeMap<>();
  private final Map<JobId, Map<String, Long>> arrays = new HashMap<>();

  /** The uid of each row: finding one viewer's rows must not visit every job. */
  private final long[] owners;

  /**
   * An array is grouped after filtering, so its counts hold only tasks that the viewer may see.
   *
   * @param jobs in the order of the rows
   */
  Selection(List<Job> jobs, Predicate<Job> visible, JobFilter filter) {
    Map<JobId, Job> leads = new HashMap<>();
    for (Job job : jobs) {
      if (filter.admits(job) && visible.test(job)) {
        add(job, filter, leads);
      }
    }
    rows.removeIf(
        row ->
            JobArrays.isPart(row)
                && !leads.getOrDefault(row.arrayJobId(), row).id().equals(row.id()));
    owners = rows.stream().mapToLong(job -> job.request().userId().value()).toArray();
  }

  /**
   * @param leads the task that stands for each array: the first that has not succeeded, if any
   */
  private void add(Job job, JobFilter filter, Map<JobId, Job> leads) {
    String state = JobWords.state(job);
    long count = JobArrays.jobCount(job);
    states.merge(state, count, Long::sum);
    if (!filter.admitsState(state)) {
      return;
    }
    if (!JobArrays.isPart(job) || filter.array().isPresent()) {
      rows.add(job);
      return;
    }
    Map<String, Long> tasks = arrays.computeIfAbsent(job.arrayJobId(), any -> new TreeMap<>());
    Job lead = leads.get(job.arrayJobId());
    if (lead == null || (lead.state() == JobState.COMPLETE && job.state() != JobState.COMPLETE)) {
      leads.put(job.arrayJobId(), job);
      rows.add(job);
    }
    tasks.merge(state, count, Long::sum);
  }

  /** About how many bytes of memory it takes. */
  long weight() {
    return ROW_BYTES * rows.size() + ARRAY_BYTES * arrays.size();
  }

  int size() {
    return rows.size();
  }

  Map<String, Long> states() {
    return states;
  }

  /** The counts of the array that a row stands for; null for a single job. */
  Map<String, Long> tasksOf(Job row) {
    return JobArrays.isPart(row) ? arrays.get(row.arrayJobId()) : null;
  }

  List<Job> page(int offset, int limit) {
    return rows.subList(Math.min(offset, size()), (int) Math.min((long) offset + limit, size()));
  }

  /** A page of the list in which one user's rows come before all others. */
  List<Job> page(int offset, int limit, Uid first) {
    return IntStream.concat(
            IntStream.range(0, size()).filter(row -> owners[row] == first.value()),
            IntStream.range(0, size()).filter(row -> owners[row] != first.value()))
        .skip(offset)
        .limit(limit)
        .mapToObj(rows::get)
        .toList();
  }
}

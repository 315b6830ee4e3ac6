package baton.controller.web.jobs;

import baton.controller.model.Job;
import baton.controller.rules.job.JobArrays;
import baton.controller.rules.job.JobWords;
import baton.protocol.type.JobId;
import baton.protocol.type.Uid;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** The rows that a filter leaves, on all pages. Immutable, so viewers can share it. */
final class Selection {
  private static final long ROW_BYTES = 16;
  private static final long ARRAY_BYTES = 300;

  private final List<Job> rows;
  private final Map<String, Long> states = new TreeMap<>();
  private final Map<JobId, ArrayRow> arrays = new HashMap<>();

  /** The uid of each row: finding one viewer's rows must not visit every job. */
  private final long[] owners;

  /**
   * An array is grouped after filtering, so its counts hold only tasks that the viewer may see.
   *
   * @param jobs in the order of the rows
   */
  Selection(List<Job> jobs, Predicate<Job> visible, JobFilter filter) {
    List<Job> selected = new ArrayList<>();
    Map<JobId, List<Job>> grouped = new HashMap<>();
    Set<JobId> narrowed = new HashSet<>();
    for (Job job : jobs) {
      boolean isSelected = filter.admits(job) && visible.test(job);
      if (isSelected) {
        String state = JobWords.state(job);
        states.merge(state, (long) JobArrays.jobCount(job), Long::sum);
        isSelected = filter.admitsState(state);
      }
      boolean sharesRow = JobArrays.isPart(job) && filter.array().isEmpty();
      if (isSelected) {
        selected.add(job);
        if (sharesRow) {
          grouped.computeIfAbsent(job.arrayJobId(), any -> new ArrayList<>()).add(job);
        }
      } else if (sharesRow) {
        narrowed.add(job.arrayJobId());
      }
    }
    grouped.forEach((id, records) -> arrays.put(id, ArrayRow.of(records, !narrowed.contains(id))));
    rows = selected.stream().filter(this::hasRow).toList();
    owners = rows.stream().mapToLong(job -> job.request().userId().value()).toArray();
  }

  private boolean hasRow(Job job) {
    return arrayOf(job).map(array -> array.lead().id().equals(job.id())).orElse(true);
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

  /** The array that a row stands for; empty for a single job. */
  Optional<ArrayRow> arrayOf(Job row) {
    return Optional.ofNullable(JobArrays.isPart(row) ? arrays.get(row.arrayJobId()) : null);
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

package baton.controller.query.tally;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;

/** Jobs, counted in groups. There are usually far fewer groups than jobs. */
public record JobTotals(List<Row> rows) {
  public static final JobTotals NONE = new JobTotals(List.of());

  /** One group's count. */
  public record Row(JobGroup group, JobSum sum) {}

  public JobSum sum() {
    return sum(any -> true);
  }

  public JobSum sum(Predicate<JobGroup> wanted) {
    JobSum sum = JobSum.NONE;
    for (Row row : rows) {
      sum = wanted.test(row.group()) ? sum.plus(row.sum()) : sum;
    }
    return sum;
  }

  public JobTotals where(Predicate<JobGroup> wanted) {
    return new JobTotals(rows.stream().filter(row -> wanted.test(row.group())).toList());
  }

  /** Splits the jobs by a key. */
  public <K> Map<K, JobTotals> by(Function<JobGroup, K> key) {
    return byEach(group -> List.of(key.apply(group)));
  }

  /** Splits the jobs, and counts each under all of its keys. */
  public <K> Map<K, JobTotals> byEach(Function<JobGroup, List<K>> keys) {
    Map<K, List<Row>> parts = new LinkedHashMap<>();
    for (Row row : rows) {
      for (K key : keys.apply(row.group())) {
        parts.computeIfAbsent(key, any -> new ArrayList<>()).add(row);
      }
    }
    Map<K, JobTotals> totals = new LinkedHashMap<>();
    parts.forEach((key, part) -> totals.put(key, new JobTotals(List.copyOf(part))));
    return totals;
  }
}

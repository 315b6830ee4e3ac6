package baton.controller.model.accounting;

/** The number of a job completion record; grows by one with each. */
public record JobCompId(long value) implements Comparable<JobCompId> {
  public static JobCompId of(long value) {
    return new JobCompId(value);
  }

  public JobCompId next() {
    return new JobCompId(value + 1);
  }

  @Override
  public int compareTo(JobCompId other) {
    return Long.compare(value, other.value);
  }

  @Override
  public String toString() {
    return Long.toString(value);
  }
}

package baton.controller.web.cluster;

/**
 * How much there is of a resource. What is neither allocated nor free is reserved, used in shares,
 * or on nodes that take no new jobs.
 */
public record Capacity(long total, long allocated, long free) {
  static final Capacity NONE = new Capacity(0, 0, 0);

  static Capacity of(long total, long allocated, boolean takesJobs) {
    return new Capacity(total, allocated, takesJobs ? Math.max(0, total - allocated) : 0);
  }

  Capacity reserving(long amount) {
    return new Capacity(total, allocated, Math.max(0, free - amount));
  }

  Capacity plus(Capacity other) {
    return new Capacity(total + other.total, allocated + other.allocated, free + other.free);
  }
}

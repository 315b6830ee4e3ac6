package baton.controller.model.flag;

/** What a QOS does beside its limits, numbered as on the wire (slurmdb.h). */
public enum QosFlag implements LongWireFlag {
  /** Its jobs may have fewer nodes than MinNodes of their partition. */
  PARTITION_MIN_NODES(1),

  /** Its jobs may have more nodes than MaxNodes of their partition. */
  PARTITION_MAX_NODES(1L << 1),

  /** Its jobs may run for longer than MaxTime of their partition. */
  PARTITION_TIME_LIMIT(1L << 2),

  /** UsageThreshold counts. */
  ENFORCE_USAGE_THRESHOLD(1L << 3),

  /** No nodes are kept free for its jobs. */
  NO_RESERVE(1L << 4),

  /** It is for jobs of reservations alone. */
  REQUIRES_RESERVATION(1L << 5),

  /** What its jobs cannot have is refused when it is submitted, and does not wait. */
  DENY_ON_LIMIT(1L << 6),

  /** Its limits come before those of the partition's QOS. */
  OVER_PARTITION_QOS(1L << 7),

  /** What its jobs used counts until usage is reset. */
  NO_DECAY(1L << 8),

  /** UsageFactor counts when it is asked whether a job may start. */
  USAGE_FACTOR_SAFE(1L << 9),

  /** Its limits are hundredths of what the cluster has, or the partition whose QOS it is. */
  RELATIVE(1L << 10);

  private final long bit;

  QosFlag(long bit) {
    this.bit = bit;
  }

  @Override
  public long bit() {
    return bit;
  }
}

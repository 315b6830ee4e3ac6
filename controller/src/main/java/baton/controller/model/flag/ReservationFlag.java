package baton.controller.model.flag;

/**
 * Flags of a reservation, numbered as on the wire (slurm.h, 22.05 to 26.05). In a change the bit
 * above most of them clears it.
 */
public enum ReservationFlag implements LongWireFlag {
  MAINTENANCE(1L),
  DAILY(1L << 2),
  WEEKLY(1L << 4),
  IGNORE_JOBS(1L << 6),
  ANY_NODES(1L << 8),
  STATIC(1L << 10),
  PARTITION_NODES(1L << 12),
  OVERLAP(1L << 14),
  NAMED_NODES(1L << 15),

  /** The first cores of each node or none; up to 23.02. */
  FIRST_CORES(1L << 16),
  FLOATING(1L << 17),
  REPLACE(1L << 18),
  ALL_NODES(1L << 19),
  PURGE_WHEN_IDLE(1L << 20),
  WEEKDAY(1L << 21),
  WEEKEND(1L << 23),
  FLEXIBLE(1L << 25),
  LONGER(1L << 27),
  SHORTER(1L << 28),
  NO_HOLD_JOBS(1L << 29),
  REPLACE_DOWN(1L << 30),
  KEEP_WHEN_IDLE(1L << 31),
  MAGNETIC(1L << 32),
  SKIP(1L << 34),
  HOURLY(1L << 35),

  /** It has generic resources; from 23.11. */
  GRES(1L << 37),

  /** TRES is meant for each node; from 23.11. */
  PER_NODE(1L << 38),

  /** Its users may delete it; from 24.05. */
  USER_DELETE(1L << 39),

  /** It may be created after its start; from 25.05. */
  FORCE_START(1L << 42);

  /** Any of those that have nodes replaced which others use, or which are down. */
  public static final long REPLACING = REPLACE.bit() | REPLACE_DOWN.bit();

  /** Flags that let a reservation have the nodes of another. */
  public static final long OVERLAPPING = MAINTENANCE.bit() | OVERLAP.bit();

  /** Any of those that make it come again. */
  public static final long REPEATING =
      HOURLY.bit() | DAILY.bit() | WEEKDAY.bit() | WEEKEND.bit() | WEEKLY.bit();

  private final long bit;

  ReservationFlag(long bit) {
    this.bit = bit;
  }

  @Override
  public long bit() {
    return bit;
  }
}

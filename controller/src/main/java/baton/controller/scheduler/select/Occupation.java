package baton.controller.scheduler.select;

import baton.controller.model.Holding;
import baton.controller.model.PartitionName;
import baton.controller.model.resource.Resources;
import baton.controller.model.resource.SharedCores;
import baton.protocol.type.BitString;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * What a job has of a node for a while: one that runs, or one that the plan gave a place.
 *
 * @param holding who, and what
 * @param taken what others cannot have meanwhile
 * @param shares whether it lets others use its cores
 * @param from when that begins
 * @param until when it ends, by the time limit
 */
record Occupation(
    Holding holding, Resources taken, boolean shares, Instant from, Instant until, Kind kind) {

  enum Kind {
    /** The job runs, or this plan starts it. */
    RUN,

    /** A preemptor waits for its victims, so jobs that are placed after it start before it. */
    CLAIM,

    /** Backfill keeps the whole node for a pending job. */
    SLOT
  }

  Occupation(Holding holding, Resources taken, boolean shares, Instant from, Instant until) {
    this(holding, taken, shares, from, until, Kind.RUN);
  }

  boolean isSlot() {
    return kind == Kind.SLOT;
  }

  boolean isClaim() {
    return kind == Kind.CLAIM;
  }

  /** What remains of it when the jobs that run on its cores have ended; null for nothing. */
  Occupation after(List<Occupation> others) {
    Instant alone = from;
    for (Occupation other : others) {
      if (other.kind == Kind.RUN
          && other.until.isAfter(alone)
          && other.taken.cores().intersects(taken.cores())) {
        alone = other.until;
      }
    }
    return alone.isBefore(until)
        ? new Occupation(holding, taken, shares, alone, until, kind)
        : null;
  }

  /** Its cores that fewer than {@code rows} of the others hold during its time. */
  BitString coresWithFreeRow(List<Occupation> others, int rows) {
    List<BitString> held =
        others.stream()
            .filter(other -> other.concerns(from, from, until))
            .map(other -> other.taken.cores())
            .toList();
    return taken.cores().andNot(SharedCores.full(held, rows));
  }

  /**
   * How many rows of cores it takes beyond the others, without gang scheduling. A preemptor's claim
   * lies on cores that its victims still hold.
   *
   * @param hasResumedJob whether a job on the node has taken back cores that others may hold
   */
  int rowsAddedTo(List<Occupation> others, int rows, boolean hasResumedJob) {
    BitString cores = shares ? coresWithFreeRow(others, rows) : taken.cores();
    // comparing all running jobs would cost the square of their number on every node
    if (!isSlot() && (hasResumedJob || !from.equals(Instant.MIN))) {
      for (Occupation other : others) {
        if (!(shares && other.shares) && other.concerns(from, from, until)) {
          cores = cores.andNot(other.taken.cores());
        }
      }
    }
    return (shares ? 1 : rows) * cores.cardinality();
  }

  /**
   * The same for a sharing job and the rows of one partition, to which neither it nor the others
   * lend cores. A job of another partition then closes all rows.
   */
  int rowsTakenFrom(PartitionName taker, List<Occupation> others, int rows) {
    BitString open = taken.cores();
    List<BitString> inRows = new ArrayList<>();
    for (Occupation other : others) {
      if (!other.concerns(from, from, until)) {
        continue;
      }
      if (other.shares && other.holding.partition().equals(taker)) {
        inRows.add(other.taken.cores());
      } else {
        open = open.andNot(other.taken.cores());
      }
    }
    if (holding.partition().equals(taker)) {
      return open.andNot(SharedCores.full(inRows, rows)).cardinality();
    }
    int left = rows * open.cardinality();
    for (BitString cores : inRows) {
      left -= cores.and(open).cardinality();
    }
    return Math.max(0, left);
  }

  /** True if it is there at a moment, or at any time of a span. */
  boolean concerns(Instant moment, Instant start, Instant end) {
    return (until.isAfter(start) && from.isBefore(end))
        || (until.isAfter(moment) && !from.isAfter(moment));
  }
}

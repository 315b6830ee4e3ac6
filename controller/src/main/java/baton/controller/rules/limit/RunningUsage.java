package baton.controller.rules.limit;

import baton.controller.model.TresKind;
import java.util.BitSet;

/** What running jobs of one account, user or QOS have. Counts up within one planning. */
public final class RunningUsage {
  private static final long SECONDS_A_MINUTE = 60;

  private final Amounts tres = Amounts.none();
  private final Amounts seconds = Amounts.none();
  private final BitSet nodes = new BitSet();
  private long jobs;

  /** Null while nothing is booked, as it always is without {@code safe}. */
  private Amounts booked;

  RunningUsage copy() {
    RunningUsage copy = new RunningUsage();
    copy.add(tres, seconds, nodes);
    if (booked != null) {
      copy.book(booked);
    }
    copy.jobs = jobs;
    return copy;
  }

  /**
   * A job more.
   *
   * @param itsNodes by their places in the cluster's order
   */
  void add(Amounts held, Amounts secondsLeft, BitSet itsNodes) {
    jobs++;
    tres.add(held);
    seconds.add(secondsLeft);
    seconds.bound();
    nodes.or(itsNodes);
  }

  /** Books a job's seconds left, and those that it has run since usage was counted last. */
  void book(Amounts itsSeconds) {
    if (booked == null) {
      booked = Amounts.none();
    }
    booked.add(itsSeconds);
    booked.bound();
  }

  public long jobs() {
    return jobs;
  }

  /** All that they have; a node counts once, however many of them are there. */
  Amounts tres() {
    return tres.withNodes(nodes.cardinality());
  }

  int nodeCount() {
    return nodes.cardinality();
  }

  /** Of so many nodes those where none of them is. */
  BitSet otherNodes(int count) {
    BitSet others = new BitSet(count);
    others.set(0, count);
    others.andNot(nodes);
    return others;
  }

  /** On how many nodes they would be with one that gets these. */
  long nodesWith(BitSet more) {
    BitSet all = (BitSet) nodes.clone();
    all.or(more);
    return all.cardinality();
  }

  /** What they may use yet until their time is up. */
  Amounts minutes() {
    return seconds.dividedBy(SECONDS_A_MINUTE);
  }

  /** Under {@code safe}, what they may still add to past usage. Otherwise 0. */
  long bookedMinutes(long id) {
    return booked == null ? 0 : booked.of(id) / SECONDS_A_MINUTE;
  }

  /** What they have of one resource. */
  public long amount(TresKind kind) {
    return tres().of(kind.id());
  }

  /** What they may use yet of one resource, in seconds. */
  public long seconds(TresKind kind) {
    return seconds.of(kind.id());
  }
}

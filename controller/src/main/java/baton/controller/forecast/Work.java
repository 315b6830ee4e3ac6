package baton.controller.forecast;

import baton.controller.model.ClusterState;
import baton.controller.scheduler.Plan;
import java.util.function.BooleanSupplier;

/**
 * The bound on one answer. It is a count, so every controller gives the same answer for the same
 * state. The weights make a unit about a microsecond. Where they are far off, or the machine is
 * busy, the caller's time limit ends the work first.
 */
final class Work {
  private static final long PER_CYCLE = 100;
  private static final long PER_JOB = 2;
  private static final long PER_NODE = 2;
  private static final long PER_TURN = 1;
  private static final long PER_BACKFILL_TURN = 5;
  private static final long PER_SEARCH = 20;
  private static final long NODES_PER_SEARCH_UNIT = 20;
  private static final long PER_RECORD = 30;
  private static final long PER_SUMMED_ASSOCIATION = 1;
  private static final long PER_RANKED_ASSOCIATION = 5;
  private static final long PER_RESERVATION = 5;

  /** The first tenth of the work is done however long it takes. */
  private static final long UNTIMED_PART = 10;

  private final Work whole;
  private final BooleanSupplier inTime;
  private long left;

  /**
   * Work on associations and reservations. It ends the untimed part, but is not taken from {@link
   * #left}: a site with many of them sees as far as its time allows.
   */
  private long unbilled;

  Work(long units, BooleanSupplier inTime) {
    this.whole = null;
    this.left = units;
    // small answers stay the same on a controller that has just started, or stalls
    this.inTime = () -> units - left + unbilled < units / UNTIMED_PART || inTime.getAsBoolean();
  }

  private Work(Work whole, long units) {
    this.inTime = whole.inTime;
    this.whole = whole;
    this.left = units;
  }

  /**
   * For one rehearsal: a third of what is left, or enough for one cycle if that is left. What the
   * share spends, this spends too.
   */
  Work share(ClusterState state) {
    return new Work(this, Math.min(left, Math.max(left / 3, ofCycle(state) * 3 / 2)));
  }

  boolean isSpent() {
    return left <= 0 || !inTime.getAsBoolean();
  }

  /** Pays for the start of a cycle, which sorts the queue; false if that is too much. */
  boolean beginCycle(ClusterState state) {
    long units = ofCycle(state);
    boolean affordable = units <= left && inTime.getAsBoolean();
    if (affordable) {
      spend(units);
      walked(PER_SUMMED_ASSOCIATION * state.accounting().associations().size());
      walked(PER_RESERVATION * state.reservations().size());
    }
    return affordable;
  }

  private static long ofCycle(ClusterState state) {
    return PER_CYCLE + PER_JOB * state.jobs().size() + PER_NODE * state.nodes().size();
  }

  /** False for a plan that starts too many jobs to be applied. */
  boolean affords(Plan part) {
    return PER_RECORD * part.starts().size() <= Math.max(0, left);
  }

  void planned(Plan part, ClusterState state) {
    long search = PER_SEARCH + state.nodes().size() / NODES_PER_SEARCH_UNIT;
    spend(PER_TURN * part.examined() + search * part.tried());
  }

  /** Pays for turns at backfill. Each reads the timetable, even if it searches for no nodes. */
  void backfilled(int turns) {
    spend(PER_BACKFILL_TURN * turns);
  }

  /** Pays for records that a command has changed. */
  void changed(int records) {
    spend(PER_RECORD * (1L + records));
  }

  /** Pays for jobs that were read. */
  void lookedUp(int jobs) {
    spend(PER_JOB * jobs);
  }

  /** Notes that all usage has decayed, and all fair shares were computed anew. */
  void ranked(ClusterState state) {
    walked(PER_RANKED_ASSOCIATION * state.accounting().associations().size());
  }

  private void walked(long units) {
    if (whole != null) {
      whole.walked(units);
    } else {
      unbilled += units;
    }
  }

  private void spend(long units) {
    left -= units;
    if (whole != null) {
      whole.spend(units);
    }
  }
}

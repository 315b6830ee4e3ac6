package baton.controller.apply.change;

import baton.controller.model.Format;

/** Rules of reservations. */
public enum ReservationRule implements FormatRule {
  /** A reservation keeps the flag that lets its users delete it. */
  RESERVATIONS_CAN_BE_THEIR_USERS(Format.V2),

  /** Reservations may ask for cores and generic resources, which were always refused. */
  PARTS_ARE_RESERVED(Format.V2),

  /** A reservation gets the flag PART_NODES only with a partition, and all of its nodes. */
  PART_NODES_ARE_OF_A_PARTITION(Format.V5),

  /**
   * Features that no node has, or of which one is to be chosen, are no features of reservations.
   */
  RESERVED_FEATURES_ARE_CHECKED(Format.V5),

  /** A job is not eligible, and does not age, before its reservation has begun and has nodes. */
  RESERVATIONS_MAKE_ELIGIBLE(Format.V5),

  /** A job is refused that could never run on the nodes of its reservation. */
  RESERVATIONS_LIMIT_PROSPECTS(Format.V5),

  /** Reservations may have nodes replaced and draw jobs in, which was always refused. */
  RESERVATIONS_ADAPT(Format.V5),

  /** ResvProlog and ResvEpilog run; they were ignored. */
  RESERVATIONS_RUN_SCRIPTS(Format.V5),

  /** {@code Nodes+=} and {@code Nodes-=} change a reservation; they were refused as wrong names. */
  RESERVED_NODES_ARE_ADDED_AND_REMOVED(Format.V5),

  /** QOS and AllowedPartitions of a reservation are checked and hold; they were mere texts. */
  RESERVATIONS_ARE_FOR_QOS_AND_PARTITIONS(Format.V5),

  /**
   * What slurmctld refuses of a reservation is refused: several ways to repeat, an overlap at a
   * later time, more licences than others leave, no nodes, names that cannot be taken out.
   */
  RESERVATIONS_ARE_CHECKED_IN_FULL(Format.V5),

  /** A change of a reservation may be refused if it locks out a job that waits or runs there. */
  RESERVATIONS_STAY_OPEN_TO_THEIR_JOBS(Format.V5),

  /** A job that names several reservations ends only with the last of them. */
  JOBS_END_WITH_THEIR_LAST_RESERVATION(Format.V5),

  /** Neither an import nor a repetition leaves a reservation without start or end. */
  RESERVATIONS_HAVE_TIMES(Format.V5),

  /** PURGE_COMP skips the rest of one time of a repeating reservation; all later ones were cut. */
  PURGED_RESERVATIONS_KEEP_THEIR_LENGTH(Format.V5),

  /** Counted nodes may be those of reservations that allow overlap; no reserved node was taken. */
  COUNTED_NODES_MAY_OVERLAP(Format.V5),

  /** NodeCnt goes by Weight, fit and topology as the release does; it took the first nodes. */
  COUNTED_NODES_FOLLOW_THE_RELEASE(Format.V5),

  /** Before 24.05, a larger NodeCnt does not give a reservation the default partition. */
  GROWTH_MAY_LEAVE_NO_PARTITION(Format.V5),

  /** An empty {@code Features=} clears the features; it was ignored. */
  RESERVED_FEATURES_ARE_CLEARED(Format.V5),

  /** Once moved, extended or shortened, Duration=UNLIMITED lasts 136 years; it was 8,166. */
  MOVED_DURATIONS_HAVE_32_BITS(Format.V5),

  /** Duration+= and Duration-= also work on a reservation that was given an EndTime. */
  LENGTHS_FOLLOW_FROM_ENDS(Format.V5),

  /** A reservation of a partition's nodes stays while that has none; it was deleted. */
  EMPTY_PARTITIONS_KEEP_RESERVATIONS(Format.V5),

  /**
   * A PART_NODES reservation that was given another partition moves when that partition's nodes are
   * set, or a node is updated. It moved at any update of any partition.
   */
  PART_NODES_FOLLOW_NODE_CHANGES(Format.V5),

  /** A reservation that has ended, and stays only for its running jobs, takes no new ones. */
  ENDED_RESERVATIONS_TAKE_NO_JOBS(Format.V5),

  /** Its nodes stop showing as reserved at its end; they did until its last job had left. */
  MARKS_END_WITH_THE_RESERVATION(Format.V5),

  /** FORCE_START allows a start in the past; the flag was dropped. */
  STARTS_MAY_BE_FORCED(Format.V5),

  /** A new one is refused for empty Users, Groups, Nodes or PartitionName; they were ignored. */
  EMPTY_NAMES_ARE_REFUSED(Format.V5),

  /** A new one with Duration=0 has no end; it ended at its start. */
  ZERO_DURATIONS_ARE_ENDLESS(Format.V5),

  /** A run that outlasts its only reservation, as with FLEX, stays recorded under it. */
  RECORDS_KEEP_AN_ENDED_RESERVATION(Format.V5),

  /** A job that names several reservations notes the one that it starts in. */
  RUNS_KNOW_THEIR_RESERVATION(Format.V5);

  private final Format since;

  ReservationRule(Format since) {
    this.since = since;
  }

  @Override
  public Format since() {
    return since;
  }
}

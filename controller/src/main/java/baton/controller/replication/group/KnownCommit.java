package baton.controller.replication.group;

import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;

/**
 * The group's commit position when this member started, as the others reported it. A data directory
 * restored from an older copy lacks acknowledged entries and later votes. This member could then
 * help elect a candidate that also lacks those entries.
 *
 * <p>So a member neither votes for a candidate whose log ends before that, nor stands for election
 * itself. That holds up no election that may succeed: whoever may lead has all committed entries.
 *
 * @param term a term that has begun; 0 when nobody told one
 * @param index up to where the log is committed; -1 when nobody told it
 * @param acknowledged up to where this member had acknowledged the log to the leader; -1 when it
 *     does not know
 * @param led whether a leader told it, which knows all that is committed
 */
public record KnownCommit(long term, long index, long acknowledged, boolean led) {
  public static final KnownCommit NOTHING = new KnownCommit(0, -1, -1, false);

  /** Returns what both tell. */
  public KnownCommit and(KnownCommit other) {
    return new KnownCommit(
        Math.max(term, other.term),
        Math.max(index, other.index),
        Math.max(acknowledged, other.acknowledged),
        led || other.led);
  }

  /** Whether a member has entries as committed that the group, which goes on, has not. */
  public boolean isBehind(long committed) {
    return led && index < committed;
  }

  /** Returns why a candidate must not have this member's vote; nothing when it may. */
  public Optional<String> objection(RequestVoteRequestProto request) {
    long last = request.hasCandidateLastEntry() ? request.getCandidateLastEntry().getIndex() : -1;
    if (last < index) {
      return Optional.of(
          "its log ends at " + last + ", and the group had committed up to " + index);
    }
    return !request.getPreVote() && request.getCandidateTerm() <= term
        ? Optional.of(
            "term " + request.getCandidateTerm() + " began before this controller started")
        : Optional.empty();
  }
}

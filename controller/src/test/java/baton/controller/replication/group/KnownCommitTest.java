package baton.controller.replication.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.concurrent.TimeoutException;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.junit.jupiter.api.Test;

/** Who may lead a group that has committed something, and what people are told of failures. */
final class KnownCommitTest {
  private final KnownCommit known = new KnownCommit(7, 40, -1, false);

  private static RequestVoteRequestProto candidate(long term, long last, boolean preVote) {
    return RequestVoteRequestProto.newBuilder()
        .setCandidateTerm(term)
        .setCandidateLastEntry(TermIndexProto.newBuilder().setTerm(5).setIndex(last))
        .setPreVote(preVote)
        .build();
  }

  @Test
  void whoLacksACommittedEntryMayNotLead() {
    assertTrue(known.objection(candidate(8, 39, false)).isPresent());
    assertTrue(known.objection(candidate(8, 39, true)).isPresent());
    assertFalse(known.objection(candidate(8, 40, false)).isPresent());
    RequestVoteRequestProto empty =
        RequestVoteRequestProto.newBuilder().setCandidateTerm(8).build();
    assertTrue(known.objection(empty).isPresent());
    assertFalse(KnownCommit.NOTHING.objection(empty).isPresent());
  }

  /** The vote of that term may have been lost with the directory. */
  @Test
  void nobodyIsElectedInATermThatHadBegun() {
    assertTrue(known.objection(candidate(7, 50, false)).isPresent());
    assertFalse(known.objection(candidate(7, 50, true)).isPresent());
  }

  @Test
  void whatSeveralTellIsAllTrue() {
    assertEquals(
        new KnownCommit(9, 40, 3, true),
        known.and(KnownCommit.NOTHING).and(new KnownCommit(9, 12, 3, true)));
  }

  @Test
  void aReasonIsNeverNull() {
    assertEquals("the request timed out", FailureText.of(new TimeoutException()));
    assertEquals("no route", FailureText.of(new IOException(new IOException("no route"))));
    assertEquals("unknown cause (IOException)", FailureText.of(new IOException()));
  }
}

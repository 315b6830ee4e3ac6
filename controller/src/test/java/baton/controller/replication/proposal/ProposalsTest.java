package baton.controller.replication.proposal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.replication.SimulatedProposals;
import baton.controller.replication.SimulatedProposals.LeaderNow;
import baton.controller.replication.SimulatedProposals.Taken;
import baton.controller.replication.SimulatedProposals.Threads;
import baton.controller.replication.proposal.CommitOutcome.Refusal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** What is sent to a leader that does not answer. */
final class ProposalsTest {
  private record Planned(long nanos, Runnable work) {}

  private final PriorityQueue<Planned> planned =
      new PriorityQueue<>(Comparator.comparingLong(Planned::nanos));
  private long now;

  private final Threads threads =
      new Threads() {
        @Override
        public long nanoTime() {
          return now;
        }

        @Override
        public void after(Duration wait, Runnable work) {
          planned.add(new Planned(now + wait.toNanos(), work));
        }

        @Override
        public void answer(Runnable work) {
          work.run();
        }
      };

  /** A leader does not know for ever that it has an entry, and would carry it out twice. */
  @Test
  void anEntryIsNotSentAgainForAsLongAsItsClientWaits() {
    List<Long> sent = new ArrayList<>();
    SimulatedProposals<Long> proposals =
        new SimulatedProposals<>(
            1, () -> new LeaderNow("x", 3, false), (entry, told) -> sent.add(now), threads);
    CompletableFuture<CommitOutcome<Long>> answer =
        proposals.propose(new byte[1], Duration.ofMinutes(5)).toCompletableFuture();
    pass(Duration.ofMinutes(4));
    assertTrue(sent.size() > 50, sent.size() + " times");
    Duration last = Duration.ofNanos(sent.getLast());
    assertTrue(last.compareTo(Proposals.SENT_AGAIN_FOR) <= 0, "after " + last);
    assertFalse(answer.isDone(), "the log may bring it still");
    pass(Duration.ofMinutes(2));
    assertEquals(CommitOutcome.refused(Refusal.UNDETERMINED), answer.join());
  }

  @Test
  void aLeaderThatIsSlowToLogItsOwnEntryDoesNotSendItAgain() {
    List<Long> sent = new ArrayList<>();
    SimulatedProposals<Long> proposals =
        new SimulatedProposals<>(
            1, () -> new LeaderNow("x", 3, true), (entry, told) -> sent.add(now), threads);
    CompletableFuture<CommitOutcome<Long>> answer =
        proposals.propose(new byte[1], Duration.ofMinutes(5)).toCompletableFuture();
    pass(Duration.ofMinutes(4));
    assertEquals(List.of(0L), sent);
    assertFalse(answer.isDone());
  }

  @Test
  void aFullDiskRefusesACommandOnlyWhenNoCopyCanStillBeLogged() {
    List<Consumer<Taken>> copies = new ArrayList<>();
    SimulatedProposals<Long> proposals =
        new SimulatedProposals<>(
            1, () -> new LeaderNow("x", 3, false), (entry, told) -> copies.add(told), threads);
    CompletableFuture<CommitOutcome<Long>> answer =
        proposals.propose(new byte[1], Duration.ofMinutes(5)).toCompletableFuture();
    pass(Duration.ofMillis(700));
    assertEquals(2, copies.size());
    copies.get(1).accept(Taken.NO_SPACE);
    assertFalse(answer.isDone(), "the first may come when there is room again");
    copies.get(0).accept(Taken.NO_SPACE);
    assertEquals(CommitOutcome.refused(Refusal.NO_SPACE), answer.getNow(null));
  }

  private void pass(Duration time) {
    long end = now + time.toNanos();
    while (!planned.isEmpty() && planned.peek().nanos() <= end) {
      Planned next = planned.poll();
      now = next.nanos();
      next.work().run();
    }
    now = end;
  }
}

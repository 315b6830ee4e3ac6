package baton.controller.rpc.handler;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.change.Reply;
import baton.controller.command.Command;
import baton.controller.command.SignalJob;
import baton.protocol.type.JobId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** A request for thousands of jobs leaves room in the log for others. */
final class ManyCommandsTest {
  private static final int MANY = 12_000;

  private final Queue<CompletableFuture<Reply>> open = new ArrayDeque<>();
  private final List<Long> submitted = new ArrayList<>();
  private final ManyCommands commands = new ManyCommands(this::take);

  private CompletionStage<Reply> take(Command command) {
    submitted.add(((SignalJob) command).jobId().value());
    CompletableFuture<Reply> reply = new CompletableFuture<>();
    open.add(reply);
    return reply;
  }

  private static Command signal(long id) {
    return SignalJob.builder().jobId(JobId.of(id)).build();
  }

  private static List<Long> ids(long first, long count) {
    return LongStream.range(first, first + count).boxed().toList();
  }

  /** What a job's number comes to. */
  private static Reply reply(long id) {
    return new Reply.JobAccepted(JobId.of(id), null);
  }

  @Test
  void fewAreUnderWayHoweverManyThereAre() {
    CompletableFuture<List<Reply>> done =
        commands.submit(ids(1, MANY), ManyCommandsTest::signal).toCompletableFuture();
    for (int i = 0; i < MANY; i++) {
      assertEquals(Math.min(ManyCommands.UNDER_WAY, MANY - i), open.size());
      assertFalse(done.isDone());
      open.remove().complete(reply(submitted.get(i)));
    }
    assertEquals(ids(1, MANY), submitted);
    assertEquals(ids(1, MANY).stream().map(ManyCommandsTest::reply).toList(), done.join());
  }

  @Test
  void whoComesLaterHasTurnsAsWell() {
    var _ = commands.submit(ids(1, MANY), ManyCommandsTest::signal);
    CompletionStage<List<Reply>> few = commands.submit(ids(MANY + 1, 2), ManyCommandsTest::signal);
    for (int i = 0; i < ManyCommands.UNDER_WAY + 4; i++) {
      open.remove().complete(Reply.ACCEPTED);
    }
    assertTrue(few.toCompletableFuture().isDone());
  }

  /** As while the disk is full. */
  @Test
  void allMayBeAnsweredAtOnce() {
    ManyCommands refusing =
        new ManyCommands(command -> CompletableFuture.completedStage(Reply.ACCEPTED));
    CompletionStage<List<Reply>> done =
        refusing.submit(ids(1, 10 * MANY), ManyCommandsTest::signal);
    assertEquals(10 * MANY, done.toCompletableFuture().join().size());
  }

  @Test
  void whatFailsEndsItsRequestAlone() {
    CompletionStage<List<Reply>> failing = commands.submit(ids(1, MANY), ManyCommandsTest::signal);
    CompletionStage<List<Reply>> other =
        commands.submit(ids(MANY + 1, MANY), ManyCommandsTest::signal);
    open.remove().completeExceptionally(new IllegalStateException("no leader"));
    assertTrue(failing.toCompletableFuture().isCompletedExceptionally());
    while (!open.isEmpty()) {
      open.remove().complete(Reply.ACCEPTED);
    }
    assertEquals(MANY, other.toCompletableFuture().join().size());
    assertEquals(ManyCommands.UNDER_WAY + MANY, submitted.size(), "the rest was never begun");
  }

  @Test
  void nobodyIsDoneAtOnce() {
    assertTrue(
        commands.submit(List.<Long>of(), ManyCommandsTest::signal).toCompletableFuture().isDone());
  }
}

package baton.controller.rpc.job;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.apply.change.Reply;
import baton.controller.command.SubmitJob;
import baton.controller.model.ClusterState;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

final class AllocationAttemptsTest {
  private static final int CPUS = 8;
  private static final int REQUESTS = CPUS + 2;

  private final Fixture cluster = Fixture.withNodes(2);
  private final AtomicReference<ClusterState> committed = new AtomicReference<>(cluster.state());
  private final BlockingQueue<Proposal> proposals = new LinkedBlockingQueue<>();

  private record Proposal(SubmitJob command, CompletableFuture<Reply> reply) {}

  /**
   * One of each round got the place that all had found, and after three rounds all were refused.
   */
  @Test
  @Timeout(60)
  void immediateRequestsThatComeTogetherAreRefusedOnlyWhenAllIsTaken() throws InterruptedException {
    AllocationAttempts attempts =
        new AllocationAttempts(committed::get, this::propose, cluster::now);
    SubmitJob asked =
        SubmitJob.builder()
            .time(cluster.now())
            .caller(Fixture.ALICE)
            .immediate(true)
            .request(Fixture.batch().batch(false).script(null).build())
            .build();
    List<CompletableFuture<Reply>> replies =
        Stream.generate(() -> attempts.submit(asked).toCompletableFuture())
            .limit(REQUESTS)
            .toList();

    while (!replies.stream().allMatch(CompletableFuture::isDone)) {
      commitAllThatCome();
    }

    assertEquals(
        CPUS, replies.stream().filter(one -> one.join() instanceof Reply.JobStarted).count());
    assertEquals(REQUESTS, cluster.state().jobs().size());
  }

  private CompletionStage<Reply> propose(SubmitJob command) {
    Proposal proposal = new Proposal(command, new CompletableFuture<>());
    proposals.add(proposal);
    return proposal.reply();
  }

  /** As one entry of the log: nobody sees the state between its commands. */
  private void commitAllThatCome() throws InterruptedException {
    List<Runnable> answers = new ArrayList<>();
    Proposal next;
    while ((next = proposals.poll(50, TimeUnit.MILLISECONDS)) != null) {
      Reply reply = cluster.apply(next.command()).reply();
      CompletableFuture<Reply> waiting = next.reply();
      answers.add(() -> waiting.complete(reply));
    }
    committed.set(cluster.state());
    answers.forEach(Runnable::run);
  }
}

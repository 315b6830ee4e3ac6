package baton.controller.rpc.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.model.NodeName;
import baton.protocol.type.JobId;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class GatheredReportsTest {
  private final List<String> commands = new ArrayList<>();
  private final List<CompletableFuture<String>> outcomes = new ArrayList<>();
  private final GatheredReports<String> reports =
      new GatheredReports<>((job, nodes) -> {
        commands.add(job + " " + nodes);
        outcomes.add(new CompletableFuture<>());
        return outcomes.getLast();
      });

  private CompletableFuture<String> report(long job, String node) {
    return reports.add(JobId.of(job), NodeName.of(node)).toCompletableFuture();
  }

  @Test
  void reportsShareTheNextCommandOfTheirJobAndAreAnsweredByIt() {
    List<CompletableFuture<String>> answers =
        List.of(report(1, "a"), report(1, "b"), report(2, "b"), report(1, "c"));
    outcomes.get(0).complete("first");
    assertEquals(List.of("1 [a]", "2 [b]", "1 [b, c]"), commands);
    assertFalse(answers.get(1).isDone());

    outcomes.get(2).complete("second");
    assertEquals(
        List.of("first", "second", "open", "second"),
        answers.stream().map(one -> one.getNow("open")).toList());
  }

  @Test
  void aCommandThatFailsHoldsUpNoLaterReport() {
    CompletableFuture<String> failed = report(1, "a");
    outcomes.get(0).completeExceptionally(new IllegalStateException("a bug"));
    CompletableFuture<String> again = report(1, "a");
    outcomes.get(1).complete("done");

    assertTrue(failed.isCompletedExceptionally());
    assertEquals("done", again.getNow("open"));
  }
}

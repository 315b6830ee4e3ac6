package baton.controller.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.clock.WakeSignal;
import baton.controller.command.Command;
import baton.controller.command.NodeResponse;
import baton.controller.command.NodesResponded;
import baton.controller.dispatch.HandTime;
import baton.controller.dispatch.LocalLog;
import baton.controller.model.NodeName;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What an agent tells the log, and hears of it. */
final class SubmitterTest {
  private final HandTime time = new HandTime();
  private final LocalLog log = new LocalLog(time);
  private final Submitter submitter = new Submitter(log, new WakeSignal());

  private Command command(List<Integer> nodes) {
    return NodesResponded.builder()
        .time(time.now())
        .nodes(
            nodes.stream()
                .map(node -> NodeResponse.builder().node(NodeName.of("n" + node)).build())
                .toList())
        .build();
  }

  @Test
  void ofSeveralThingsOnlyThatFailsForWhichThereIsABug() {
    log.fail(command -> command.toString().contains("n13"));
    List<Integer> carriedOut = new ArrayList<>();
    List<Integer> failed = new ArrayList<>();
    List<Integer> all = IntStream.range(10, 30).boxed().toList();
    submitter.submitAll(
        all,
        node -> NodeName.of("n" + node),
        this::command,
        (part, committed) -> {
          assertTrue(committed);
          carriedOut.addAll(part);
        },
        (one, why) -> failed.add(one));
    while (submitter.takeUp() > 0) {
      // until all is told
    }
    assertEquals(List.of(13), failed);
    assertEquals(all.size() - 1, carriedOut.size());
    assertTrue(log.commands().size() < 8, "it is found by halves: " + log.commands().size());
  }

  @Test
  void whatThrowsKeepsNothingElseFromBeingTakenUp() {
    List<String> done = new ArrayList<>();
    submitter.post(() -> {
      throw new IllegalStateException("a bug");
    });
    submitter.post(() -> done.add("the next"));
    assertThrows(IllegalStateException.class, submitter::takeUp);
    assertEquals(List.of("the next"), done);
    assertEquals(0, submitter.takeUp());
  }
}

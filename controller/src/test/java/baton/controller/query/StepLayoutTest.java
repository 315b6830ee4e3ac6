package baton.controller.query;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.model.HeldGres;
import baton.controller.model.NodeName;
import baton.controller.model.Step;
import baton.controller.model.StepRequest;
import baton.controller.model.StepShare;
import baton.protocol.message.StepLayout;
import baton.protocol.type.Ints;
import baton.protocol.type.Longs;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** slurmd binds each task to as many CPUs as the layout says, if it says any. */
class StepLayoutTest {
  private static StepShare share(String node, long gpus, long... tasks) {
    return StepShare.builder()
        .node(NodeName.of(node))
        .taskIds(Longs.of(tasks))
        .gres(List.of(HeldGres.builder().name("gpu").count(gpus).build()))
        .build();
  }

  private static Step.Builder step() {
    return Step.builder()
        .shares(List.of(share("n1", 2, 0, 1), share("n2", 1, 2), share("n3", 2, 3)));
  }

  /** A step has no number of its own where a node of the job has fewer CPUs than a task wants. */
  @ParameterizedTest
  @ValueSource(ints = {0, 4})
  void srunsOwnNumberCounts(int cpusPerTask) {
    StepLayout layout = StepAnswers.layout(step().cpusPerTask(cpusPerTask).build());
    assertEquals(Ints.EMPTY, layout.cpusPerTaskValues());
    assertEquals(Longs.EMPTY, layout.cpusPerTaskRepetitions());
  }

  @Test
  void tasksShareTheCpusOfTheGpusOnTheirNode() {
    StepRequest request =
        StepRequest.builder().tresPerStep("gres/gpu:5").cpusPerTres("gres/gpu:8").build();
    StepLayout layout = StepAnswers.layout(step().request(request).build());
    assertEquals(Ints.of(8, 16), layout.cpusPerTaskValues());
    assertEquals(Longs.of(2, 1), layout.cpusPerTaskRepetitions());
  }
}

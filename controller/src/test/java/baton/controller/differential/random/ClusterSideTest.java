package baton.controller.differential.random;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import org.junit.jupiter.api.Test;

final class ClusterSideTest {
  @Test
  void aNamedSubmissionMustPrintItsJobId() throws IOException {
    Step step = new Step("a = alice sbatch programs/stay");
    assertEquals("700001", ClusterSide.submittedJobId(step, "Submitted batch job 700001\n"));
    assertEquals("700001", ClusterSide.submittedJobId(step, "700001;cluster\n"));
    assertThrows(IOException.class, () -> ClusterSide.submittedJobId(step, ""));
  }
}

package baton.controller.differential.random;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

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

  @Test
  void aRedirectedTimeoutIsNotARefusal() {
    UserShell.Output timeout =
        new UserShell.Output("salloc: error: Socket timed out on send/recv operation\n", "", 1);
    assertTrue(ClusterSide.gotNoAnswer(new Step("a = bob salloc --no-shell 2>&1"), timeout));
    assertFalse(ClusterSide.gotNoAnswer(new Step("root cat slurm-{a}.out"), timeout));
  }
}

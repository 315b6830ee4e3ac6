package baton.controller.differential.random;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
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
  void onlyARestartOfTheOldestControllerLosesSpecializedCores() {
    List<String> site = List.of("conf NodeName=n1 CoresPerSocket=4 CoreSpecCount=1");
    List<String> restart = List.of("event wait 2", "event restart controller");
    assertTrue(ClusterSide.hasLostSpecializedCores("22.05", site, restart));
    assertFalse(ClusterSide.hasLostSpecializedCores("24.11", site, restart));
    assertFalse(ClusterSide.hasLostSpecializedCores("22.05", site, List.of("event restart n1")));
    assertFalse(ClusterSide.hasLostSpecializedCores("22.05", List.of("conf NodeName=n1"), restart));
  }

  @Test
  void aRedirectedTimeoutIsNotARefusal() {
    UserShell.Output timeout =
        new UserShell.Output("salloc: error: Socket timed out on send/recv operation\n", "", 1);
    assertTrue(ClusterSide.gotNoAnswer(new Step("a = bob salloc --no-shell 2>&1"), timeout));
    assertFalse(ClusterSide.gotNoAnswer(new Step("root cat slurm-{a}.out"), timeout));
  }
}

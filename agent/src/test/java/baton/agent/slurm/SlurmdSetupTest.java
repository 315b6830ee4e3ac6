package baton.agent.slurm;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.model.machine.MachineName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SlurmdSetupTest {
  private static final String OWN = "/etc/systemd/system/slurmd.service.d/baton-agent.conf";
  private static final String UNIT =
      """
      # /usr/lib/systemd/system/slurmd.service
      [Service]
      Type=notify
      ExecStart=/usr/sbin/slurmd --systemd $SLURMD_OPTIONS
      """;

  @Test
  void theDropInKeepsTheUnitsOptions() {
    String dropIn = SlurmdSetup.dropIn(UNIT, OWN, "10.99.0.1:7002");
    assertTrue(
        dropIn.endsWith("slurmd --systemd $SLURMD_OPTIONS --conf-server 10.99.0.1:7002\n"), dropIn);
    assertEquals(
        dropIn, SlurmdSetup.dropIn(UNIT + "\n# " + OWN + "\n" + dropIn, OWN, "10.99.0.1:7002"));
  }

  @Test
  void newGpusNeedARestartAndOtherNodesDoNot() {
    MachineName own = MachineName.of("n1");
    String conf = "NodeName=n1 CPUs=2\n";
    String before = SlurmdSetup.readAtStart(conf, own);
    assertEquals(before, SlurmdSetup.readAtStart(conf + "NodeName=n10 CPUs=2\n", own));
    assertNotEquals(before, SlurmdSetup.readAtStart(conf + "GresTypes=gpu\n", own));
    assertNotEquals(before, SlurmdSetup.readAtStart("NodeName=n1 CPUs=2 Gres=gpu:1\n", own));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"SlurmdPort=7003", "KillWait=2 slurmdspooldir = /x", "NodeName=DEFAULT Port=7003"})
  void aNewPortOrSpoolDirectoryNeedsARestart(String line) {
    assertEquals(line, SlurmdSetup.readAtStart(line + "\n# " + line, MachineName.of("n1")));
  }
}

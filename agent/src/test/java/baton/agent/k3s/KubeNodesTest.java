package baton.agent.k3s;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.agent.Machinery;
import baton.agent.group.Roster;
import baton.controller.model.machine.MachineName;
import baton.controller.model.machine.MachineOrders;
import baton.controller.model.machine.MachineRole;
import baton.controller.snapshot.Digests;
import baton.protocol.type.Bytes;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

final class KubeNodesTest {
  private static final String INSTALL = Digests.sha256Hex(new byte[] {1}).substring(0, 16);
  private static final List<String> DELETE =
      List.of("delete node n1 --wait=false --ignore-not-found");

  private final KubeNodes nodes = new KubeNodes();
  private MachineRole role = MachineRole.K3S_AGENT;
  private List<String> jobNodes = List.of();
  private Duration now = Duration.ZERO;

  /** Takes kubectl's line, with - for what is not set and = for the machine's own installation. */
  private List<String> commands(String line) {
    MachineOrders orders =
        MachineOrders.builder()
            .machines(List.of(Machinery.machine(1, role).sealing(Bytes.of((byte) 1)).build()))
            .members(1)
            .jobNodes(jobNodes)
            .build();
    KubeNode node = KubeNode.parse(line.replace(" -", " <none>").replace("=", INSTALL));
    return nodes.commands(node, Roster.of(MachineName.of("n1")).with(orders), now.toNanos());
  }

  @Test
  void aCordonThatFailedIsRepeated() {
    jobNodes = List.of("n1");
    assertTrue(commands("n1 - True - 1 = true").contains("cordon n1"));
    assertEquals(List.of(), commands("n1 true True - 1 = true"));
  }

  @Test
  void anAdministratorsCordonOutlastsAJob() {
    jobNodes = List.of("n1");
    assertEquals(
        List.of("label node n1 baton-job=cordoned-before --overwrite"),
        commands("n1 true True - - = true"));
    jobNodes = List.of();
    assertFalse(commands("n1 true True - cordoned-before = true").contains("uncordon n1"));
    assertTrue(commands("n1 true True - 1 = true").contains("uncordon n1"));
  }

  @Test
  void theNodeOfAReinstalledOrRemovedMachineIsDeleted() {
    assertEquals(List.of(), commands("n1 - Unknown - - = true"), "it is only off");
    assertEquals(DELETE, commands("n1 - Unknown - - old true"));
    role = MachineRole.NODE;
    assertEquals(DELETE, commands("n1 - Unknown - - = true"));
    assertEquals(List.of(), commands("foreign - Unknown - - - -"));
  }

  @Test
  void aMachineThatRejoinedWithItsDiskKeepsItsNode() {
    assertEquals(List.of(), commands("n1 - True - - old true"));
    now = Duration.ofMinutes(3);
    assertEquals(
        List.of("label node n1 baton-install=" + INSTALL + " --overwrite"),
        commands("n1 - True - - old true"));
  }

  @Test
  void taintsFollowChangesOfRoles() {
    String tainted = "n1 - True " + K3sConf.TAINT_KEY + " - = ";
    assertEquals("taint node n1 " + K3sConf.TAINT_KEY + "-", commands(tainted + "false").get(0));
    assertEquals(List.of(), commands(tainted + "true"), "an administrator's");
    role = MachineRole.K3S_SERVER;
    assertEquals(
        "taint node n1 " + K3sConf.TAINT_KEY + ":NoSchedule",
        commands("n1 - True - - = true").get(0));
  }
}

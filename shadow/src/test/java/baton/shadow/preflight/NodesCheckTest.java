package baton.shadow.preflight;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.model.flag.NodeFlag;
import baton.protocol.message.NodeInfo;
import baton.protocol.message.NodeInfoResponse;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What slurmctld tells of its nodes, and what that means for a takeover. */
final class NodesCheckTest {
  private static final long NOW = 1_800_000_000;
  private static final long DOWN = 1;
  private static final long IDLE = 2;

  @TempDir Path directory;

  private static NodeInfo.Builder node(String name) {
    return NodeInfo.builder()
        .nodeName(name)
        .version("24.11.5")
        .nodeState(IDLE)
        .slurmdStartTime(NOW - 100);
  }

  private List<Finding> look(NodeInfo.Builder... nodes) throws Exception {
    NodeInfoResponse told =
        NodeInfoResponse.builder()
            .lastUpdate(NOW)
            .nodes(Arrays.stream(nodes).map(NodeInfo.Builder::build).toList())
            .build();
    return new NodesCheck(WrittenConf.in(directory), Optional.of(told)).look();
  }

  private void says(Verdict verdict, String found, NodeInfo.Builder... nodes) throws Exception {
    List<Finding> findings = look(nodes);
    assertTrue(
        findings.stream().anyMatch(one -> one.verdict() == verdict && one.found().equals(found)),
        findings::toString);
  }

  @Test
  void nodesOfOneReleaseAreOneFinding() throws Exception {
    List<Finding> findings = look(node("n1"), node("n2"));
    assertEquals(Verdict.GO, Verdict.of(findings), findings::toString);
    says(Verdict.GO, "node addresses checked: 2, all resolved", node("n1"));
    says(Verdict.GO, "slurmd 24.11.5 on n[1-2]", node("n1"), node("n2"));
  }

  @Test
  void whatWouldLoseJobsIsNoGo() throws Exception {
    says(Verdict.NO_GO, "slurmd 20.11.9 on n2", node("n1"), node("n2").version("20.11.9"));
    says(Verdict.NO_GO, "not in slurm.conf: n9", node("n1"), node("n9"));
  }

  @Test
  void whatIsSilentOrOfAnotherTimeIsTold() throws Exception {
    says(
        Verdict.WARN,
        "down or not answering: n[1-2]",
        node("n1").nodeState(DOWN),
        node("n2").nodeState(IDLE | NodeFlag.NO_RESPOND.bit()));
    says(
        Verdict.WARN,
        "slurmd start time is in the future: n1",
        node("n1").slurmdStartTime(NOW + 60));
  }
}

package baton.controller.rules.gres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.model.ClusterConfig;
import baton.controller.model.GresLine;
import baton.controller.model.Node;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeGres;
import baton.controller.model.NodeName;
import baton.controller.model.NodeRegistration;
import baton.controller.model.Parameter;
import baton.controller.model.flag.NodeFlag;
import baton.protocol.type.Release;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What slurm.conf promises of a node, as far as the node bears it out. */
class GresInventoryTest {
  private static final NodeName N1 = NodeName.of("n1");

  private static ClusterConfig config(Release release) {
    return ClusterConfig.builder()
        .release(release.toString())
        .parameters(List.of(Parameter.builder().name("GresTypes").value("gpu,shard,tape").build()))
        .build();
  }

  private static Node node(String gres, GresLine... found) {
    NodeDefinition defined =
        NodeDefinition.builder().name(N1).sockets(2).coresPerSocket(4).cpus(8).gres(gres).build();
    Node.Builder node = Node.builder().name(N1).definition(defined);
    return found.length == 0
        ? node.build()
        : node.registration(
                List.of(NodeRegistration.builder().node(N1).gres(List.of(found)).build()))
            .build();
  }

  /** {@code NAME TYPE COUNT CORES}, with a dash for none. */
  private static GresLine line(String text) {
    List<String> words = Arrays.stream(text.split(" ")).map(w -> w.equals("-") ? null : w).toList();
    boolean counted = words.get(0).equals("tape");
    long type = words.get(1) == null ? 0 : GresFlag.HAS_TYPE.bit();
    return GresLine.builder()
        .name(words.get(0))
        .type(words.get(1))
        .count(Long.parseLong(words.get(2)))
        .cores(words.get(3))
        .flags(type | (counted ? 0 : GresFlag.HAS_FILE.bit()))
        .build();
  }

  private static GresInventory.Taken taken(Release release, Node node) {
    return GresInventory.of(config(release), node, GresInUse.NOTHING);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      nullValues = "-",
      value = {
        "gpu:2; gpu - 2 -; gpu:2; -",
        "gpu:a100:1,gpu:v100:1; gpu a100 1 0-3/gpu v100 1 4-7; gpu:a100:1(S:0),gpu:v100:1(S:1); -",
        "gpu:4; gpu - 2 -; gpu:4; gres/gpu count reported lower than configured (2 < 4)",
        "gpu:1; gpu - 2 -; gpu:1; -",
        "tape:2K; tape - 2048 -; tape:2K; -",
        "tape:no_consume:7; tape - 7 -; tape:no_consume:7; -",
        "gpu:2,shard:8; gpu - 2 -/shard - 4 -/shard - 4 -; gpu:2,shard:8; -",
        "tape:3; gpu - 2 -; tape:3; gres/tape count reported lower than configured (0 < 3)",
      })
  void registration(String configured, String found, String shown, String fault) {
    GresLine[] lines =
        Arrays.stream(found.split("/")).map(GresInventoryTest::line).toArray(GresLine[]::new);
    Node node = node(configured, lines);
    GresInventory.Taken taken = taken(Release.V24_11, node);
    assertEquals(shown, GresText.ofNode(taken.gres(), node.definition(), Release.V24_11));
    assertEquals(fault, taken.fault());
  }

  @Test
  void coresBesideDevicesAreWholeSocketsFrom2411On() {
    Node node = node("gpu:1", line("gpu - 1 0-1"));
    assertNull(taken(Release.V22_05, node).fault());
    assertEquals(
        "gres/gpu GRES core specification 0-1 for node n1 doesn't match socket boundaries."
            + " (Socket 0 is cores 0-3)",
        taken(Release.V24_11, node).fault());
  }

  @Test
  void untilANodeHasToldOfItsDevicesNobodyGetsAny() {
    Node silent = node("gpu:2");
    Node promised = silent.toBuilder().gres(taken(Release.V24_11, silent).gres()).build();
    assertEquals(2, promised.gres().get(0).count());
    assertFalse(GresInventory.isTold(promised));
    Node told = node("gpu:2", line("gpu - 2 -"));
    assertTrue(
        GresInventory.isTold(told.toBuilder().gres(taken(Release.V24_11, told).gres()).build()));
    assertTrue(GresInventory.isTold(node(null)));
  }

  @Test
  void linesOfGresConfThatDisagreeWithSlurmConfAreNotBelieved() {
    assertEquals(List.of("a 0 null", "b 1-2 null"), groupsWhileOff(line("gpu b 2 0-3")), "too few");
    assertEquals(List.of("a 0 null", "b 1-2 null"), groupsWhileOff(line("gpu b 3 0-3")), "no a");
  }

  @Test
  void devicesAreNumberedInTheOrderOfTheTypesInSlurmConf() {
    assertEquals(
        List.of("a 0 4-7", "b 1 0-3", "b 2 4-7"),
        groupsWhileOff(line("gpu b 1 0-3"), line("gpu a 1 4-7"), line("gpu b 1 4-7")));
  }

  private static List<String> groupsWhileOff(GresLine... lines) {
    Node node = node("gpu:a:1,gpu:b:2");
    Node off =
        node.toBuilder()
            .flags(NodeFlag.POWERED_DOWN.bit())
            .definition(node.definition().toBuilder().gresLines(List.of(lines)).build())
            .build();
    return GresInventory.expected(config(Release.V24_11), off, GresInUse.NOTHING)
        .gres()
        .get(0)
        .groups()
        .stream()
        .map(group ->
            group.type()
                + " "
                + group.devices().ranges()
                + " "
                + (group.cores() == null ? null : group.cores().ranges()))
        .toList();
  }

  /** Else no job with GPUs would ever have it started. */
  @Test
  void aNodeOfACloudIsBelievedToHaveWhatSlurmConfSays() {
    Node there = node("gpu:a100:2,gpu:v100:1,shard:6,tape:3");
    Node cloud = there.toBuilder().flags(NodeFlag.CLOUD.bit()).build();
    List<NodeGres> gres = taken(Release.V22_05, cloud).gres();
    assertEquals(List.of(3L, 3L, 0L), gres.stream().map(NodeGres::deviceCount).toList());
    assertTrue(GresInventory.isTold(cloud.toBuilder().gres(gres).build()));
    assertFalse(GresInventory.isTold(there.toBuilder().gres(gres).build()));
    NodeDefinition known =
        there.definition().toBuilder()
            .gresLines(List.of(line("gpu a100 2 0-3"), line("gpu v100 1 4-7")))
            .build();
    NodeGres gpus =
        taken(Release.V22_05, cloud.toBuilder().definition(known).build()).gres().get(0);
    assertEquals("0-3", gpus.groups().get(0).cores().ranges());
  }
}

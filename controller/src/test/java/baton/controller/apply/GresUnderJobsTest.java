package baton.controller.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.change.Reply;
import baton.controller.command.UpdateNodes;
import baton.controller.model.GresLine;
import baton.controller.model.Node;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.flag.NodeFlag;
import baton.controller.rules.gres.GresFlag;
import baton.controller.rules.gres.GresText;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.node.NodeLifecycle;
import baton.protocol.type.JobId;
import baton.protocol.type.Release;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a node offers may change while jobs hold some of it, but no device gets two owners. */
class GresUnderJobsTest {
  private static final NodeName N1 = NodeName.of("n1");

  private final Fixture cluster = Fixture.withNodes(1);

  private void configure(String release, String gres) {
    NodeDefinition node =
        NodeDefinition.builder()
            .name(N1)
            .cpus(8)
            .coresPerSocket(8)
            .realMemoryMiB(4000)
            .gres(gres)
            .build();
    cluster.configure(config ->
        config
            .release(release)
            .nodes(List.of(node))
            .parameters(Fixture.parameters("GresTypes=gpu,shard,tmp")));
  }

  private void register(GresLine.Builder... lines) {
    register(1, lines);
  }

  private void register(int sockets, GresLine.Builder... lines) {
    List<GresLine> found = List.of(lines).stream().map(GresLine.Builder::build).toList();
    cluster.register(
        N1,
        told ->
            told.cpus(8)
                .sockets(sockets)
                .coresPerSocket(8 / sockets)
                .realMemoryMiB(4000)
                .gres(found));
  }

  private static GresLine.Builder tmp(long count) {
    return GresLine.builder().name("tmp").count(count);
  }

  private static GresLine.Builder files(String name, long count) {
    return GresLine.builder().name(name).count(count).flags(GresFlag.HAS_FILE.bit());
  }

  private void update(String gres) {
    UpdateNodes update =
        UpdateNodes.builder()
            .time(cluster.now())
            .caller(Fixture.ROOT)
            .nodes(List.of(N1))
            .gres(gres)
            .build();
    assertEquals(Reply.ACCEPTED, cluster.apply(update).reply());
  }

  @Test
  void aNewTypeFreesNothingThatIsHeld() {
    configure("24.11", "tmp:100");
    register(tmp(100));
    started("tmp:60");
    configure("24.11", "tmp:ssd:100");
    register(tmp(100).type("ssd"));
    assertFalse(isInvalid());
    assertFalse(runs(submit("tmp:100")));
  }

  private JobId submit(String gres) {
    return cluster.accepted(
        Fixture.batch().memoryMiB(100).tresPerNode(gres == null ? null : "gres/" + gres));
  }

  private boolean runs(JobId id) {
    cluster.schedule();
    return JobLifecycle.isRunning(cluster.job(id));
  }

  private JobId started(String gres) {
    JobId id = submit(gres);
    assertTrue(runs(id), gres);
    return id;
  }

  private Node node() {
    return cluster.state().nodes().require(N1);
  }

  private boolean isInvalid() {
    return NodeLifecycle.has(node(), NodeFlag.INVALID_REGISTRATION);
  }

  private String devices(JobId id) {
    return GresText.byNode(
            cluster.job(id).allocation().getFirst(), List.of(node().gres()), Release.NEWEST)
        .getFirst();
  }

  @ParameterizedTest
  @CsvSource({"23.02, true", "23.11, false"})
  void slurmConfChangesAHeldCount(String release, boolean drains) {
    configure(release, "tmp:100");
    register(tmp(100));
    cluster.accepted(
        Fixture.batch().memoryMiB(100).tresPerNode(drains ? "gres:tmp:60" : "gres/tmp:60"));
    cluster.schedule();
    configure(release, "tmp:200");
    register(tmp(200));
    assertEquals(drains, isInvalid());
    assertEquals(drains ? 100 : 200, node().gres().getFirst().count());
  }

  @Test
  void whatIsNotConsumedIsNeverInUse() {
    configure("23.02", "tmp:no_consume:100");
    register(tmp(100));
    assertTrue(runs(cluster.accepted(Fixture.batch().tresPerNode("gres:tmp:60"))));
    configure("23.02", "tmp:no_consume:200");
    register(tmp(200));
    assertFalse(isInvalid());
  }

  /** Three too few must not read as Slurm's number for no_consume. */
  @ParameterizedTest
  @CsvSource({"53, 1", "30, 23", "80, 10"})
  void aCountBelowWhatJobsHoldKeepsOutOnlyThoseWhoWantMore(int first, int second) {
    configure("24.11", "tmp:100");
    register(tmp(100));
    JobId large = started("tmp:" + first);
    started("tmp:" + second);
    update("tmp:50");
    started(null);
    JobId waiting = submit("tmp:1");
    assertEquals(List.of(), cluster.schedule().starts());
    cluster.end(large, 0);
    assertTrue(runs(waiting));
  }

  @Test
  void withdrawnGpusGoToNoNewJob() {
    configure("24.11", "gpu:4");
    register(files("gpu", 4));
    JobId holder = started("gpu:3");
    JobId next = submit("gpu:1");
    update("gpu:0");
    assertFalse(runs(next));
    register(files("gpu", 4));
    assertFalse(isInvalid());
    started(null);
    assertTrue(runs(holder));
    assertEquals("gpu:3(IDX:0-2)", devices(holder));
  }

  @Test
  void heldGpusReturnOnlyWithTheirOldNumbers() {
    configure("24.11", "gpu:2");
    register(files("gpu", 2));
    started("gpu:1");
    update("gpu:0");
    register(files("gpu", 3));
    update("gpu:3");
    assertEquals(List.of(), node().gres());
    update("gpu:0");
    register(files("gpu", 2));
    update("gpu:2");
    assertEquals("gpu:1(IDX:1)", devices(started("gpu:1")));
  }

  @Test
  void slurmConfDoesNotChangeHeldDevices() {
    configure("24.11", "gpu:2");
    register(files("gpu", 2));
    started("gpu:1");
    configure("24.11", "gpu:3");
    register(files("gpu", 3));
    assertTrue(isInvalid());
  }

  @Test
  void heldSharesStayWhileTheirGpusDo() {
    configure("24.11", "gpu:2,shard:8");
    register(files("gpu", 2), files("shard", 4), files("shard", 4));
    started("shard:1");
    update("gpu:2");
    assertEquals("gpu:1(IDX:1)", devices(started("gpu:1")));
  }

  @Test
  void heldSharesKeepTheirLayoutForAHandback() {
    configure("26.05", "gpu:2,shard:8");
    register(files("gpu", 2), files("shard", 4), files("shard", 4));
    started("shard:1");
    update("gpu:0");
    assertEquals(2, node().gres().getLast().groups().size());
  }

  @Test
  void anUntypedShareGetsTheTypeOfItsDevice() {
    configure("24.11", "gpu:a100:1,gpu:v100:1,shard:a100:4,shard:v100:4");
    register(
        files("gpu", 1).type("a100"),
        files("gpu", 1).type("v100"),
        files("shard", 4).type("a100"),
        files("shard", 4).type("v100"));
    assertEquals("shard:a100:3(3/4,0/4),shard:v100:0(0/4,0/4)", devices(started("shard:3")));
    assertEquals("shard:a100:0(0/4,0/4),shard:v100:2(0/4,2/4)", devices(started("shard:2")));
    assertFalse(runs(submit("shard:3")));
  }

  @ParameterizedTest
  @CsvSource({"1, true", "2, false"})
  void coresOfDevicesMatchTheSocketsThatTheNodeReports(int sockets, boolean drains) {
    configure("24.11", "gpu:2");
    register(sockets, files("gpu", 1).cores("0-3"), files("gpu", 1).cores("4-7"));
    assertEquals(drains, isInvalid());
  }
}

package baton.controller.apply.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Deadlines;
import baton.controller.apply.Fixture;
import baton.controller.apply.change.Reply;
import baton.controller.command.TimePassed;
import baton.controller.model.Format;
import baton.controller.model.JobState;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.NodeRegistration;
import baton.controller.model.NodeState;
import baton.controller.model.Parameter;
import baton.controller.model.flag.NodeFlag;
import baton.controller.rules.node.NodeLifecycle;
import baton.protocol.error.SlurmError;
import baton.protocol.type.JobId;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** A node registers: is it what slurm.conf says, and is it well? */
final class RegistrationTest {
  private static final NodeName N1 = NodeName.of("n1");

  /** As {@link NodeState#DOWN} has it. */
  private static final long DOWN = 1;

  private final Fixture cluster = Fixture.withNodes(1);

  private Node node() {
    return cluster.state().nodes().require(N1);
  }

  private void set(long state) {
    cluster.setNode(N1, state);
  }

  private void parameter(String name, String value) {
    cluster.configure(
        config -> config.parameters(List.of(Parameter.builder().name(name).value(value).build())));
  }

  /** Two sockets of two cores with two threads each. */
  private void defineThreads() {
    cluster.configure(config ->
        config.nodes(
            config.build().nodes().stream()
                .map(one -> one.toBuilder().sockets(2).coresPerSocket(2).threadsPerCore(2))
                .map(one -> one.tmpDiskMiB(10).build())
                .toList()));
  }

  private static UnaryOperator<NodeRegistration.Builder> threads(
      int sockets, int coresPerSocket, int threadsPerCore) {
    return told ->
        told.sockets(sockets)
            .coresPerSocket(coresPerSocket)
            .threadsPerCore(threadsPerCore)
            .tmpDiskMiB(10);
  }

  @Test
  void whoIsNotInSlurmConfIsRefused() {
    assertEquals(Reply.rejected(SlurmError.ENOENT), cluster.register(NodeName.of("other")).reply());
  }

  @Test
  void allThatANodeLacksIsNamedAndItIsDrained() {
    defineThreads();
    cluster.register(
        N1, told -> threads(2, 2, 1).apply(told).cpus(3).realMemoryMiB(900).tmpDiskMiB(9));
    assertEquals(
        "Low socket*core*thread count, Low CPUs,"
            + " Low RealMemory (reported:900 < 100.00% of configured:1000), Low TmpDisk",
        node().reason());
    assertEquals(NodeFlag.DRAIN.bit() | NodeFlag.INVALID_REGISTRATION.bit(), node().flags());
    assertEquals(NodeState.IDLE, node().baseState());
    cluster.register(N1, threads(2, 2, 2));
    assertEquals(NodeFlag.DRAIN.bit(), node().flags(), "that is for an administrator to take away");
  }

  @ParameterizedTest
  @CsvSource({"V4, NODE_FAIL", "V5, RUNNING"})
  void aJobOutlivesTheSilenceOfAnInvalidNode(Format format, JobState expected) {
    Fixture site = Fixture.withNodes(1, format);
    site.configure(config -> config.slurmdTimeoutSeconds(300));
    JobId id = site.accepted(Fixture.batch().requeue(false));
    site.schedule();
    site.register(N1, told -> told.realMemoryMiB(900));
    site.pass(100);
    site.apply(Fixture.silent(site.now(), site.now(), N1));
    site.pass(600);
    Node invalid = site.state().nodes().require(N1);
    assertFalse(Deadlines.isDue(site.state().config(), invalid, site.now()));
    site.apply(TimePassed.builder().time(site.now()).build());
    assertEquals(expected, site.job(id).state());
  }

  @Test
  void coresMayBeOtherwiseArrangedThanTheyAreDefined() {
    defineThreads();
    cluster.register(N1, threads(1, 4, 2));
    assertEquals(0, node().flags());
  }

  @Test
  void howMuchMemoryMayBeMissingIsForTheSiteToSay() {
    parameter("SlurmctldParameters", "node_reg_mem_percent=90");
    cluster.register(N1, told -> told.realMemoryMiB(900));
    assertEquals(0, node().flags());
    cluster.register(N1, told -> told.realMemoryMiB(899));
    assertTrue(NodeLifecycle.has(node(), NodeFlag.DRAIN));
  }

  @ParameterizedTest
  @CsvSource({"config_overrides", "config_override"})
  void withConfigOverridesANodeIsWhatSlurmConfSays(String option) {
    parameter("SlurmdParameters", option);
    cluster.register(N1, told -> told.cpus(1).realMemoryMiB(1));
    assertEquals(0, node().flags());
  }

  @ParameterizedTest
  @CsvSource({
    "ESLURMD_PROLOG_FAILED, Prolog error",
    "ESLURMD_SETUP_ENVIRONMENT_ERROR, Job env setup error"
  })
  void aNodeThatCouldNotStartAJobIsDrained(SlurmError status, String reason) {
    cluster.register(N1, told -> told.status(status.number()));
    assertTrue(NodeLifecycle.has(node(), NodeFlag.DRAIN));
    assertEquals(reason, node().reason());
  }

  static LongStream downOrFailing() {
    return LongStream.of(DOWN, NodeFlag.FAIL.bit());
  }

  @ParameterizedTest
  @MethodSource("downOrFailing")
  void whatIsOutOfServiceIsNotDrainedToo(long state) {
    set(state);
    cluster.register(N1, told -> told.cpus(1));
    assertEquals(
        (state & NodeFlag.FAIL.bit()) | NodeFlag.INVALID_REGISTRATION.bit(), node().flags());
    assertEquals(state == DOWN, NodeLifecycle.isDown(node()));
  }

  @Test
  void aNodeThatWasDefinedForLaterIsThere() {
    set(NodeState.FUTURE.value());
    assertEquals(NodeState.FUTURE, node().baseState());
    cluster.register(N1);
    assertEquals(NodeState.IDLE, node().baseState());
  }
}

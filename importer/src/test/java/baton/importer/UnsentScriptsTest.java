package baton.importer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.model.Format;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.job.LaunchState;
import baton.protocol.type.JobId;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Batch jobs that a crashed slurmctld has saved while one of their nodes booted. */
final class UnsentScriptsTest {
  private final Fixture cluster = Fixture.withNodes(2);

  @BeforeEach
  void powerIsSaved() {
    cluster.configure(config ->
        config.parameters(
            Fixture.parameters(
                "SuspendProgram=/suspend", "ResumeProgram=/resume", "SuspendTime=60")));
  }

  @ParameterizedTest
  @ValueSource(strings = {"n1", "n2"})
  void aScriptMayRunIfTheLastNodeHasComeUpSince(String booting) {
    JobId leader = startWhileOff(booting);
    setFlags(booting, 0);
    assertEquals(LaunchState.SENDING, afterDeath(leader));
  }

  @ParameterizedTest
  @ValueSource(strings = {"n1", "n2"})
  void aScriptIsUnsentWhileANodeBoots(String booting) {
    assertEquals(LaunchState.NONE, afterDeath(startWhileOff(booting)));
  }

  @Test
  void aScriptIsUnsentWhileAnotherComponentsNodeBoots() {
    setFlags("n1", NodeFlag.POWERED_DOWN.bit());
    JobId leader = startWhileOff("n2");
    setFlags("n1", 0);
    assertEquals(LaunchState.NONE, afterDeath(leader));
  }

  /** The batch host is n1. */
  @ParameterizedTest
  @CsvSource({
    "n2, POWERING_UP, 0, SENDING",
    "n2, POWERING_UP, 1, NONE",
    "n2, POWERED_DOWN, 0, NONE",
    "n1, POWERING_UP, 0, NONE"
  })
  void aScriptMayRunWhileItsOtherNodesBoot(
      String node, NodeFlag flag, int waitAllNodes, LaunchState expected) {
    setFlags(node, NodeFlag.POWERED_DOWN.bit());
    JobId job = cluster.accepted(Fixture.batch().minNodes(2).waitAllNodes(waitAllNodes));
    cluster.schedule();
    assertEquals(NodeName.of("n1"), cluster.job(job).batchHost());
    setFlags(node, flag.bit());
    assertEquals(expected, afterDeath(job));
  }

  /**
   * Looking on the guessed host alone would end a script on the other one. The old format has no
   * such wait, and would launch the script unseen.
   */
  @ParameterizedTest
  @CsvSource({"true, V5, NONE", "false, V5, SENDING", "true, V4, SENDING"})
  void aScriptWhoseHostIsGuessedWaitsForAllNodes(
      boolean died, Format format, LaunchState expected) {
    setFlags("n2", NodeFlag.POWERED_DOWN.bit());
    JobId id = cluster.accepted(Fixture.batch().minNodes(2));
    cluster.schedule();
    setFlags("n2", 0);
    Job saved = cluster.job(id);
    JobRequest asked = saved.request().toBuilder().batchFeatures("big").build();
    cluster.show(state -> state.with(saved.toBuilder().request(asked).build()));
    cluster.show(state -> state.with(state.facts().toBuilder().format(format).build()));
    Job job = UnsentScripts.afterDeath(cluster.state(), died).jobs().require(id);
    assertEquals(expected, job.launchState());
    assertEquals(expected == LaunchState.NONE, job.mayBeUnsent());
  }

  /** The leader is on n1. */
  private JobId startWhileOff(String node) {
    setFlags(node, NodeFlag.POWERED_DOWN.bit());
    JobId leader =
        cluster.acceptedTogether(
            Fixture.batch().requiredNodes("n1"), Fixture.batch().requiredNodes("n2"));
    assertEquals(2, cluster.schedule().starts().size());
    return leader;
  }

  private void setFlags(String name, long flags) {
    Node node = cluster.state().nodes().require(NodeName.of(name));
    cluster.show(state -> state.with(node.toBuilder().flags(flags).build()));
  }

  private LaunchState afterDeath(JobId leader) {
    return UnsentScripts.afterDeath(cluster.state(), true).jobs().require(leader).launchState();
  }
}

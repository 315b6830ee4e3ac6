package baton.controller.dispatch.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.clock.TimeSource;
import baton.controller.command.UpdateNodes;
import baton.controller.dispatch.names.LookupCache;
import baton.controller.journal.JobText;
import baton.controller.model.Effect;
import baton.controller.model.EffectKind;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.Parameter;
import baton.controller.model.flag.JobFlag;
import baton.controller.model.flag.NodeFlag;
import baton.controller.query.AllocationAnswers;
import baton.protocol.message.Address;
import baton.protocol.message.BatchJobLaunch;
import baton.protocol.message.Identity;
import baton.protocol.message.PrologLaunch;
import baton.protocol.type.JobId;
import baton.protocol.type.Release;
import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Programs up to 23.02 are told with a job where its cloud and dynamic nodes are. */
class NodeAliasesTest {
  private static final String CLOUD = "n1:[10.0.0.1]:host1";
  private static final String DYNAMIC = "n2:[10.0.0.2]:host2";
  private static final String BOTH = CLOUD + "," + DYNAMIC;
  private static final Identity ALICE = Identity.builder().build();

  private final Fixture cluster = Fixture.withNodes(3);

  /** n1 is a cloud node, n2 a dynamic one, n3 neither. */
  private void given(String release, String option) {
    Parameter parameter = Parameter.builder().name("SlurmctldParameters").value(option).build();
    cluster.configure(config -> config.release(release).parameters(List.of(parameter)));
    mark("n1", NodeFlag.CLOUD.bit());
    mark("n2", NodeFlag.DYNAMIC_NORM.bit());
    cluster.apply(
        UpdateNodes.builder()
            .time(cluster.now())
            .caller(Fixture.ROOT)
            .nodes(List.of(NodeName.of("n1"), NodeName.of("n2")))
            .nodeAddresses("10.0.0.1,10.0.0.2")
            .nodeHostNames("host[1-2]")
            .build());
  }

  private void mark(String name, long flag) {
    Node node = cluster.state().nodes().require(NodeName.of(name));
    Node marked = node.toBuilder().flags(node.flags() | flag).build();
    cluster.show(state -> state.toBuilder().nodes(state.nodes().with(node.name(), marked)).build());
  }

  private Job running(int nodes) {
    JobId id = cluster.accepted(Fixture.batch().minNodes(nodes).minCpus(nodes));
    cluster.schedule();
    return cluster.job(id);
  }

  private BatchJobLaunch launch(Job job, Release release) {
    byte[] environment = JobText.ofEnvironment(List.of("A=b"));
    return (BatchJobLaunch)
        NodeMessages.batchLaunch(cluster.state(), job, ALICE, release, new byte[0], environment)
            .body();
  }

  private String told(Job job, Release release) {
    return AllocationAnswers.described(cluster.state(), job, release).aliasList();
  }

  @ParameterizedTest
  @CsvSource({
    "22.05, none, V22_05, '" + BOTH + "'",
    "23.02, none, V23_02, '" + BOTH + "'",
    "23.02, cloud_dns, V23_02,",
    "24.05, none, V23_02, '" + BOTH + "'",
    "23.11, cloud_dns, V22_05, " + DYNAMIC,
    "23.11, none, V23_11,"
  })
  void allMessagesOfAJobHaveTheList(String standIn, String option, Release to, String list) {
    given(standIn, option);
    Job job = running(3);
    assertEquals(list, told(job, to));
    assertEquals(list, AllocationAnswers.granted(cluster.state(), job, to, null).aliasList());
    assertEquals(list, launch(job, to).aliasList());
    assertEquals(list, launch(job, to).credential().body().aliasList());
    PrologLaunch prolog =
        (PrologLaunch) NodeMessages.prologLaunch(cluster.state(), job, ALICE, to).body();
    assertEquals(list, prolog.aliasList());
    assertEquals(list, prolog.credential().body().aliasList());
  }

  private List<Address> ofProlog(Job job, Executor lookUps) {
    NodeTargets targets = targets(lookUps);
    Effect owed = Effect.builder().kind(EffectKind.LAUNCH_PROLOG).build();
    PrologLaunch prolog =
        (PrologLaunch)
            NodeOrders.message(
                    cluster.state(), owed, job, request -> ALICE, targets, Release.V23_11, false)
                .body();
    return prolog.credential().body().nodeAddresses();
  }

  private static NodeTargets targets(Executor lookUps) {
    return new NodeTargets(new LookupCache<>(InetAddress::getByName, TimeSource.system(), lookUps));
  }

  @Test
  void laterPrologsHaveAddressesUnlessANodeBoots() {
    given("23.11", "none");
    Job job = running(2);
    assertEquals(2, ofProlog(job, Runnable::run).size());
    mark("n1", NodeFlag.POWERING_UP.bit());
    assertEquals(List.of(), ofProlog(job, Runnable::run));
  }

  @Test
  void aNameServiceThatHangsHoldsUpNeitherPrologNorStep() {
    given("23.11", "none");
    Job job = running(2);
    assertEquals(List.of(), ofProlog(job, never -> {}));
    assertEquals(
        List.of(), targets(never -> {}).ofJob(cluster.state(), job, Release.V23_11).join());
  }

  @Test
  void otherJobsHaveNone() {
    assertNull(told(running(3), Release.V22_05));
    assertNull(told(running(3).toBuilder().allocation(List.of()).build(), Release.V22_05));
  }

  @ParameterizedTest
  @CsvSource({
    "22.05, none, 3, n1, V22_05, TBD",
    "22.05, none, 3, n2, V22_05, TBD",
    "22.05, none, 3, n3, V22_05, '" + BOTH + "'",
    "22.05, cloud_dns, 3, n1, V22_05, TBD",
    "22.05, cloud_dns, 1, n1, V22_05,",
    "24.11, none, 3, n1, V24_11, TBD",
    "24.11, none, 3, n2, V24_11,"
  })
  void whileANodeBoots(
      String standIn, String option, int nodes, String booting, Release to, String list) {
    given(standIn, option);
    Job job = running(nodes).toBuilder().stateFlags(JobFlag.CONFIGURING.bit()).build();
    mark(booting, NodeFlag.POWERING_UP.bit());
    assertEquals(list, told(job, to));
  }

  @Test
  void whoNeedsAddressesIsNeverPutOff() {
    given("22.05", "none");
    Job job = running(3);
    mark("n1", NodeFlag.POWERING_UP.bit());
    assertEquals(BOTH, told(job, Release.V22_05));
    Job configuring = job.toBuilder().stateFlags(JobFlag.CONFIGURING.bit()).build();
    assertEquals(BOTH, launch(configuring, Release.V22_05).credential().body().aliasList());
  }

  @Test
  void eachComponentHasItsOwn() {
    given("22.05", "none");
    JobRequest.Builder whole = Fixture.batch().minCpus(4);
    cluster.submitTogether(whole, whole);
    cluster.schedule();
    List<String> variables = launch(cluster.job(JobId.of(1)), Release.V22_05).environment();
    assertTrue(variables.contains("SLURM_NODE_ALIASES_HET_GROUP_0=" + CLOUD), variables::toString);
    assertTrue(variables.contains("SLURM_NODE_ALIASES_HET_GROUP_1=" + DYNAMIC));
  }
}

package baton.controller.apply.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.command.BatchLaunchAnswered;
import baton.controller.command.PrologCompleted;
import baton.controller.model.Effect;
import baton.controller.model.EffectKind;
import baton.controller.model.Job;
import baton.controller.model.NodeName;
import baton.controller.model.RunningStep;
import baton.controller.model.flag.PrologFlag;
import baton.protocol.type.JobId;
import baton.protocol.type.StepId;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** slurmd restarts between the order for a prolog and the script. The batch host is n1. */
final class ForgottenPrologsTest {
  private static final NodeName N1 = NodeName.of("n1");
  private static final NodeName N2 = NodeName.of("n2");
  private static final int DEFERRED = PrologFlag.ALLOC.bit() | PrologFlag.DEFER_BATCH.bit();

  private final Fixture cluster = Fixture.withNodes(2);

  private JobId ordered(int prologFlags) {
    cluster.configure(config -> config.hasProlog(true).prologFlags(prologFlags));
    restart(N1);
    restart(N2);
    JobId id = cluster.accepted(Fixture.batch().minNodes(2).minCpus(2));
    cluster.schedule();
    cluster.takePrologOrder(id);
    return id;
  }

  private void report(JobId id, NodeName node) {
    cluster.apply(PrologCompleted.builder().time(cluster.now()).jobId(id).node(node).build());
  }

  private void restart(NodeName node, RunningStep... alive) {
    cluster.pass(1);
    register(node, cluster.now(), alive);
  }

  private void register(NodeName node, Instant start, RunningStep... alive) {
    cluster.register(
        node,
        said -> said.slurmdStartTime(start).madeAt(cluster.now()).runningSteps(List.of(alive)));
  }

  private List<Effect> owed(JobId id, EffectKind kind) {
    return cluster.state().effectsOf(id).stream().filter(one -> one.kind() == kind).toList();
  }

  private List<NodeName> owedOrders(JobId id) {
    return owed(id, EffectKind.LAUNCH_PROLOG).stream()
        .flatMap(order -> order.nodes().stream())
        .toList();
  }

  @Test
  void aNewSlurmdOfTheBatchHostGetsOneOrder() {
    JobId id = ordered(DEFERRED);
    report(id, N1);
    restart(N1);
    restart(N1);
    assertEquals(List.of(N1), owedOrders(id));
    cluster.takePrologOrder(id);
    register(N1, cluster.now());
    assertEquals(List.of(), owedOrders(id));
  }

  @Test
  void aLaunchThatIsBeingRetriedKeepsItsCredential() {
    JobId id = ordered(PrologFlag.ALLOC.bit());
    report(id, N1);
    report(id, N2);
    cluster.sendLaunch(id);
    Job before = cluster.job(id);
    restart(N1);
    restart(N2);
    assertEquals(List.of(N1), owedOrders(id));
    assertEquals(before.launchTime(), cluster.job(id).launchTime());
  }

  @Test
  void noPrologRunsBesideTheRepeatedOne() {
    JobId id = ordered(DEFERRED);
    report(id, N1);
    restart(N1);
    cluster.takePrologOrder(id);
    restart(N1);
    assertEquals(List.of(), owedOrders(id));
  }

  @Test
  void noOrderFollowsAnAcceptedScript() {
    JobId id = ordered(PrologFlag.ALLOC.bit());
    report(id, N1);
    cluster.sendLaunch(id);
    Effect launch = owed(id, EffectKind.LAUNCH_BATCH).get(0);
    cluster.apply(BatchLaunchAnswered.builder().time(cluster.now()).effectId(launch.id()).build());
    restart(N1);
    assertEquals(List.of(), owedOrders(id));
  }

  @Test
  void noOrderStartsASecondExternalStep() {
    JobId id = ordered(DEFERRED | PrologFlag.CONTAIN.bit());
    report(id, N1);
    restart(N1);
    assertEquals(List.of(), owedOrders(id));
  }

  @Test
  void noPrologRunsUnderAStep() {
    JobId id = ordered(DEFERRED);
    report(id, N1);
    restart(N1, RunningStep.builder().jobId(id).stepId(StepId.EXTERN.value()).build());
    assertEquals(List.of(), owedOrders(id));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void noPrologRunsBesideOneThatIsNotReported(boolean deferred) {
    JobId id = ordered(deferred ? DEFERRED : PrologFlag.ALLOC.bit());
    restart(N1);
    assertEquals(List.of(), owedOrders(id));
  }
}

package baton.controller.forecast;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.command.JobChanges;
import baton.controller.command.RebootNodes;
import baton.controller.command.TimePassed;
import baton.controller.explain.Explainer;
import baton.controller.explain.Outlook;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeName;
import baton.controller.model.NodeState;
import baton.controller.model.Parameter;
import baton.controller.model.flag.NodeFlag;
import baton.controller.rules.job.JobLifecycle;
import baton.protocol.type.JobId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A job waits for n1, which is to reboot or power down when its job ends in ten minutes. */
class InstantReturnsTest {
  private static final NodeName N1 = NodeName.of("n1");
  private static final long TEN_MINUTES = 600;

  private final Fixture cluster = Fixture.withNodes(2);
  private JobId running;
  private JobId waiting;

  @BeforeEach
  void bothNodesAreBusy() {
    running = queued(wholeNode().requiredNodes("n1"));
    queued(wholeNode().timeLimitMinutes(2_880));
    waiting = queued(wholeNode().requiredNodes("n1"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aNodeReturnsFromItsReboot(boolean asap) {
    cluster.apply(reboot().soon(asap).build());
    assertComesBack(waiting, TEN_MINUTES);
    endRunningJob();
    assertComesBack(waiting, 0);
    assertTrue(startsAfterTheBoot());
  }

  @Test
  void aJobIsNotToldToWaitForAnotherNode() {
    cluster.update(waiting, JobChanges.builder().priority(0));
    cluster.apply(reboot().soon(true).build());
    assertComesBack(queued(wholeNode()), TEN_MINUTES);
  }

  @Test
  void aDrainOutlastsAReboot() {
    cluster.setNode(N1, NodeFlag.DRAIN.bit());
    cluster.apply(reboot().build());
    assertStaysOut();
  }

  @Test
  void unlessTheNodeIsToResume() {
    cluster.setNode(N1, NodeFlag.DRAIN.bit());
    cluster.apply(reboot().nextState(NodeFlag.RESUME.bit()).build());
    assertComesBack(waiting, TEN_MINUTES);
    endRunningJob();
    assertTrue(startsAfterTheBoot());
  }

  @Test
  void aNodeMayBeToldToStayDown() {
    cluster.apply(reboot().nextState(NodeState.DOWN.value()).build());
    assertStaysOut();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aNodeThatIsToPowerDownIsWokenAgain(boolean asap) {
    List<Parameter> parameters =
        Fixture.parameters("SuspendProgram=/sbin/off", "ResumeProgram=/sbin/on", "SuspendTime=100");
    cluster.configure(config -> config.parameters(parameters));
    cluster.setNode(N1, NodeFlag.POWER_DOWN.bit() | (asap ? NodeFlag.POWER_DRAIN.bit() : 0));
    assertComesBack(waiting, TEN_MINUTES);
    endRunningJob();
    pass(60);
    cluster.schedule();
    assertTrue(JobLifecycle.isRunning(cluster.job(waiting)));
  }

  private void assertComesBack(JobId id, long seconds) {
    assertEquals(
        List.of(Outlook.YES, Forecast.at(Certainty.OPEN, cluster.now().plusSeconds(seconds))),
        List.of(outlook(id), forecast(id)));
  }

  private void assertStaysOut() {
    assertEquals(Outlook.WHEN_OTHERS_ACT, outlook(waiting));
    assertEquals(Forecast.UNKNOWN, forecast(waiting));
    endRunningJob();
    assertEquals(Outlook.WHEN_OTHERS_ACT, outlook(waiting));
    assertFalse(startsAfterTheBoot());
  }

  private void endRunningJob() {
    cluster.end(running, 0);
    pass(1);
  }

  private boolean startsAfterTheBoot() {
    pass(30);
    cluster.register(N1, said -> said.bootTime(cluster.now()));
    cluster.schedule();
    return JobLifecycle.isRunning(cluster.job(waiting));
  }

  private void pass(long seconds) {
    cluster.pass(seconds);
    cluster.apply(TimePassed.builder().time(cluster.now()).build());
  }

  private RebootNodes.Builder reboot() {
    return RebootNodes.builder().time(cluster.now()).caller(Fixture.ROOT).nodes(List.of(N1));
  }

  private static JobRequest.Builder wholeNode() {
    return Fixture.batch().minCpus(4).timeLimitMinutes(10);
  }

  private JobId queued(JobRequest.Builder request) {
    JobId id = cluster.accepted(request);
    cluster.schedule();
    return id;
  }

  private Outlook outlook(JobId id) {
    return Explainer.outlook(cluster.state(), cluster.job(id), cluster.now());
  }

  private Forecast forecast(JobId id) {
    Prospects prospects =
        Forecaster.of(
                cluster.state(),
                cluster.job(id),
                OptionalLong.empty(),
                cluster.now(),
                ZoneOffset.UTC,
                Explainer::waitingHelps,
                () -> true)
            .withoutSuggestions();
    assertEquals(List.of(), prospects.failures());
    return prospects.forecast();
  }
}

package baton.controller.forecast;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.command.TimePassed;
import baton.controller.explain.Explainer;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.Parameter;
import baton.controller.model.flag.JobFlag;
import baton.protocol.type.JobId;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Forecasts on a cluster that powers idle nodes down. */
class InstantPowerTest {
  private final Fixture cluster = Fixture.withNodes(2);

  @BeforeEach
  void savesPower() {
    List<Parameter> parameters =
        Fixture.parameters(
            "SuspendProgram=/sbin/suspend",
            "ResumeProgram=/sbin/resume",
            "SuspendTime=100",
            "SuspendTimeout=10",
            "ResumeTimeout=60");
    cluster.configure(config -> config.parameters(parameters));
  }

  @Test
  void aBootDoesNotEndTheForecast() {
    powerDown();
    JobId first = queued(wholeNode());
    assertTrue(JobFlag.POWER_UP_NODE.isIn(cluster.job(first).stateFlags()));
    assertStart(Certainty.OPEN, 600, queued(after(first)));
  }

  @Test
  void theEndOfABootFreesAJobThatWaitsForTheStart() {
    cluster.configure(config -> config.release("25.05"));
    powerDown();
    JobId first = queued(wholeNode());
    JobId second = queued(wholeNode().dependency("after:" + first.value()));
    assertEquals(JobReason.DEPENDENCY, cluster.job(second).reason());
    assertStart(Certainty.OPEN, 0, second);
  }

  @Test
  void norDoesABootThatIsStillToCome() {
    powerDown();
    JobId first = queued(wholeNode().beginTime(cluster.now().plusSeconds(3600)));
    assertStart(Certainty.OPEN, 4200, queued(after(first)));
  }

  @Test
  void aJobThatBootsKeepsItsNodeUntilItsLimit() {
    powerDown();
    queued(wholeNode());
    queued(wholeNode());
    assertStart(Certainty.OPEN, 600, queued(wholeNode()));
  }

  @Test
  void nodesThatWillBePoweredDownAreWokenForALaterJob() {
    JobId later = queued(wholeNode().beginTime(cluster.now().plusSeconds(3600)));
    assertStart(Certainty.IF_LIMITS_ARE_USED, 3600, later);
  }

  @Test
  void aNodeThatPowersDownIsNotPromisedForTheNextCycle() {
    pass(101);
    assertStart(Certainty.OPEN, 0, queued(wholeNode()));
  }

  private void powerDown() {
    pass(101);
    pass(11);
  }

  private void pass(long seconds) {
    cluster.pass(seconds);
    cluster.apply(TimePassed.builder().time(cluster.now()).build());
  }

  private static JobRequest.Builder wholeNode() {
    return Fixture.batch().minCpus(4).timeLimitMinutes(10);
  }

  private static JobRequest.Builder after(JobId first) {
    return wholeNode().dependency("afterok:" + first.value());
  }

  private JobId queued(JobRequest.Builder request) {
    JobId id = cluster.accepted(request);
    cluster.schedule();
    return id;
  }

  private void assertStart(Certainty certainty, long seconds, JobId id) {
    Instant now = cluster.now();
    Prospects prospects =
        Forecaster.of(
                cluster.state(),
                cluster.job(id),
                OptionalLong.empty(),
                now,
                ZoneOffset.UTC,
                Explainer::waitingHelps,
                () -> true)
            .withoutSuggestions();
    assertEquals(List.of(), prospects.failures());
    assertEquals(Forecast.at(certainty, now.plusSeconds(seconds)), prospects.forecast());
  }
}

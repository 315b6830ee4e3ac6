package baton.controller.explain;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.command.ReservationChanges;
import baton.controller.forecast.Forecaster;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.flag.PrivateDataFlag;
import baton.controller.model.flag.ReservationFlag;
import baton.controller.query.Requester;
import baton.controller.rules.EmulatedRelease;
import baton.protocol.type.JobId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Reservations that never end for good. Each begins in one hour and lasts for four. */
class ReservationGapsTest {
  private final Fixture cluster = Fixture.withNodes(2);

  @ParameterizedTest
  @CsvSource({
    "DAILY, n[1-2], 1, 19, YES",
    "DAILY, n[1-2], 1, 21, WHEN_OTHERS_ACT",
    "DAILY, n1, 2, 21, WHEN_OTHERS_ACT",
    "WEEKDAY, n1, 2, 67, YES",
    "WEEKDAY, n1, 2, 69, WHEN_OTHERS_ACT",
    "WEEKLY, n1, 2, 163, YES",
    "WEEKLY, n1, 2, 165, WHEN_OTHERS_ACT",
    "FLOATING, n1, 2, 2, WHEN_OTHERS_ACT",
    "MAINTENANCE, n[1-2], 1, 999, YES"
  })
  void waitingHelpsOnlyIfTheJobFitsIntoAGap(
      ReservationFlag flag, String reserved, int nodes, long hours, Outlook expected) {
    reserve(flag, reserved);
    JobId id = cluster.accepted(job(hours).minNodes(nodes).maxNodes(nodes));
    cluster.schedule();

    assertEquals(expected == Outlook.YES, startsInTheForecast(id));
    assertEquals(expected, explain(id).waitingHelps());
  }

  @Test
  void waitingHelpsIfOtherNodesDoOrTheJobMayBeShortened() {
    reserve(ReservationFlag.DAILY, "n1");
    cluster.accepted(job(1).requiredNodes("n2").minCpus(4));
    JobId elsewhere = cluster.accepted(job(48));
    JobId shortened = cluster.accepted(job(48).timeMinMinutes(600).requiredNodes("n1"));
    cluster.schedule();

    assertEquals(Outlook.YES, explain(elsewhere).waitingHelps());
    assertEquals(Outlook.YES, explain(shortened).waitingHelps());
  }

  @Test
  void theGapIsNamedUnlessReservationsArePrivate() {
    reserve(ReservationFlag.DAILY, "n1");
    JobId id = cluster.accepted(job(48).requiredNodes("n1"));

    Condition condition = explain(id).conditions().get(0);
    assertEquals(List.of("course leaves its nodes free for at most 20 h"), condition.details());
    assertTrue(condition.remedy().contains("TimeLimit="), condition.remedy());

    cluster.configure(config -> config.privateData(PrivateDataFlag.RESERVATIONS.bit()));
    assertEquals(List.of(), explain(id).conditions().get(0).details());
  }

  /** It holds for 16 hours a day, of which 6 are left. */
  @ParameterizedTest
  @CsvSource({"alice, 10, YES", "alice, 17, WHEN_OTHERS_ACT", "root, 10, WHEN_OTHERS_ACT"})
  void aJobNeedsNoGapIfTheNextTimeDrawsItIn(String users, long hours, Outlook expected) {
    cluster.configure(config -> config.release("25.11"));
    long flags = ReservationFlag.DAILY.bit() | ReservationFlag.MAGNETIC.bit();
    reserve(
        course("n[1-2]").flags(flags).users(users).start(cluster.now()).durationMinutes(16 * 60));
    cluster.pass(10 * 3600);
    JobId id = cluster.accepted(job(hours).userName("alice"));
    cluster.schedule();

    assertEquals(JobState.PENDING, cluster.job(id).state());
    assertEquals(expected, explain(id).waitingHelps());
    assertEquals(expected == Outlook.YES, startsInTheForecast(id));
  }

  private void reserve(ReservationFlag flag, String nodes) {
    reserve(course(nodes).flags(flag.bit()));
  }

  private ReservationChanges.Builder course(String nodes) {
    return ReservationChanges.builder()
        .name("course")
        .nodes(nodes)
        .users("root")
        .start(cluster.now().plusSeconds(3600))
        .durationMinutes(240);
  }

  private void reserve(ReservationChanges.Builder changes) {
    cluster.createReservation(changes.build());
    assertEquals(1, cluster.state().reservations().size());
  }

  private boolean startsInTheForecast(JobId id) {
    Forecaster forecaster =
        Forecaster.of(
            cluster.state(),
            cluster.job(id),
            OptionalLong.empty(),
            cluster.now(),
            ZoneOffset.UTC,
            Explainer::waitingHelps,
            () -> true);
    return forecaster.withoutSuggestions().forecast().start() != null;
  }

  private Explanation explain(JobId id) {
    Requester owner =
        new Requester(
            Fixture.ALICE.uid(),
            Fixture.ALICE.gid(),
            false,
            EmulatedRelease.of(cluster.state().config()),
            0,
            cluster.now());
    return Explainer.of(cluster.state(), owner, null, cluster.job(id));
  }

  private static JobRequest.Builder job(long hours) {
    return Fixture.batch().timeLimitMinutes(hours * 60);
  }
}

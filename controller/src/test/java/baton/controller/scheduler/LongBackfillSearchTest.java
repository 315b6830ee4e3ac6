package baton.controller.scheduler;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.command.ReservationChanges;
import baton.controller.model.FeatureHelpers;
import baton.controller.model.JobRequest;
import baton.controller.model.flag.ReservationFlag;
import baton.controller.scheduler.select.NodePool;
import baton.protocol.type.JobId;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Jobs for which hundreds of job ends look promising, and are not. The odd nodes become free first,
 * so no two free nodes are neighbours until n2 is free.
 */
final class LongBackfillSearchTest {
  private static final int NODES = 600;
  private static final long N2_IS_FREE_MINUTES = 702;
  private static final long JOB_MINUTES = 60;
  private static final int MOST_SELECTIONS = 70;

  private final Fixture cluster = Fixture.withNodes(NODES);

  @BeforeEach
  void fillTheNodes() {
    cluster.configure(config -> config.schedulerType("sched/backfill"));
    for (int node = 1; node <= NODES; node++) {
      long minutes = node % 2 == 1 ? node : N2_IS_FREE_MINUTES - 2 + node;
      cluster.accepted(wholeNodes(1).requiredNodes("n" + node).timeLimitMinutes(minutes));
    }
    assertEquals(NODES, cluster.schedule().starts().size());
  }

  /** A run of three nodes is free with n2, one of five with n4, and so on. */
  @ParameterizedTest
  @ValueSource(ints = {3, 5, 41, 301, 599})
  void fewSelectionsFindTheEarliestSlot(int nodes) {
    JobId id = cluster.accepted(wholeNodes(nodes).contiguous(true));
    Plan plan = cluster.schedule();
    assertEquals(N2_IS_FREE_MINUTES + nodes - 3, minutesUntil(id));
    assertTrue(plan.tried() <= MOST_SELECTIONS, plan.tried() + " selections");
  }

  @Test
  void theSameHoldsForAHeterogeneousJob() {
    JobId id = heterogeneousJob(JOB_MINUTES);
    Plan plan = cluster.schedule();
    assertEquals(N2_IS_FREE_MINUTES, minutesUntil(id));
    assertTrue(plan.tried() <= 3 * MOST_SELECTIONS, plan.tried() + " selections");
  }

  @ParameterizedTest
  @CsvSource({"0, 60", "1, 60", "9, 60", "0, 2000", "9, 2000"})
  void aJobFindsTheGapBeforeAReservation(int spareMinutes, int reservedMinutes) {
    reserveAllNodes(N2_IS_FREE_MINUTES + JOB_MINUTES + spareMinutes, reservedMinutes);
    JobId id = cluster.accepted(wholeNodes(3).contiguous(true));
    Plan plan = cluster.schedule();
    assertNotNull(cluster.job(id).expectedStart());
    assertEquals(N2_IS_FREE_MINUTES, minutesUntil(id));
    assertTrue(plan.tried() <= MOST_SELECTIONS, plan.tried() + " selections");
  }

  /** With changeable features, the nodes must have time to reboot after the job. */
  @Test
  void thatGapEndsEarlierByTheBootTime() {
    FeatureHelpers helpers = FeatureHelpers.builder().bootTimeSeconds(20 * 60).build();
    cluster.configure(config -> config.featureHelpers(helpers));
    reserveAllNodes(N2_IS_FREE_MINUTES + JOB_MINUTES + 20, 60);
    JobId id = cluster.accepted(wholeNodes(3).contiguous(true));
    cluster.schedule();
    assertEquals(N2_IS_FREE_MINUTES, minutesUntil(id));
  }

  @Test
  void aJobFindsTheGapAtTheEndOfItsOwnReservation() {
    reserveAllNodes("2001", 0, (int) N2_IS_FREE_MINUTES + 1);
    JobId id = cluster.accepted(wholeNodes(3).contiguous(true).reservation("maintenance"));
    cluster.schedule();
    assertNotNull(cluster.job(id).expectedStart());
    assertEquals(N2_IS_FREE_MINUTES, minutesUntil(id));
  }

  @Test
  void aJobBehindDoesNotTakeTheNodesOfThatGap() {
    reserveAllNodes(N2_IS_FREE_MINUTES + JOB_MINUTES, 2000);
    cluster.accepted(wholeNodes(3).contiguous(true));
    cluster.accepted(wholeNodes(1).timeLimitMinutes(N2_IS_FREE_MINUTES + JOB_MINUTES / 2));
    cluster.pass(60);
    cluster.end(JobId.of(1), 0);
    assertEquals(List.of(), cluster.schedule().starts());
  }

  @Test
  void aHeterogeneousJobFindsTheGapForItsLongestComponent() {
    reserveAllNodes(N2_IS_FREE_MINUTES + 2 * JOB_MINUTES, 60);
    JobId id = heterogeneousJob(2 * JOB_MINUTES);
    cluster.schedule();
    assertEquals(N2_IS_FREE_MINUTES, minutesUntil(id));
  }

  /** The job in front takes all nodes as soon as the last one is free. */
  @Test
  void aJobKeepsANarrowGapThatAnEarlierPlanHasFound() {
    cluster.accepted(wholeNodes(NODES));
    long allAreFree = N2_IS_FREE_MINUTES - 2 + NODES;
    JobId id =
        cluster.accepted(
            wholeNodes(3).contiguous(true).timeLimitMinutes(allAreFree - N2_IS_FREE_MINUTES - 1));
    NodePool exhaustive = NodePool.exhaustive(cluster.state(), cluster.now());
    Plan exact =
        new SchedulingCycle(cluster.state(), cluster.now(), exhaustive).goOn(Budget.unlimited());
    cluster.apply(exact.toCommand(cluster.now()));
    assertEquals(N2_IS_FREE_MINUTES, minutesUntil(id));

    cluster.schedule();
    assertEquals(N2_IS_FREE_MINUTES, minutesUntil(id));
  }

  private JobId heterogeneousJob(long secondMinutes) {
    JobRequest.Builder second = wholeNodes(1).batch(false).script(null);
    return cluster.acceptedTogether(
        wholeNodes(3).contiguous(true), second.timeLimitMinutes(secondMinutes));
  }

  private void reserveAllNodes(long afterMinutes, int minutes) {
    reserveAllNodes("root", afterMinutes, minutes);
  }

  private void reserveAllNodes(String users, long afterMinutes, int minutes) {
    ReservationChanges maintenance =
        ReservationChanges.builder()
            .name("maintenance")
            .users(users)
            .nodes("n[1-" + NODES + "]")
            .start(cluster.now().plus(Duration.ofMinutes(afterMinutes)))
            .durationMinutes(minutes)
            .flags(ReservationFlag.MAINTENANCE.bit() | ReservationFlag.IGNORE_JOBS.bit())
            .build();
    cluster.createReservation(maintenance);
    assertEquals(1, cluster.state().reservations().size());
  }

  private static JobRequest.Builder wholeNodes(int count) {
    return Fixture.batch()
        .minNodes(count)
        .maxNodes(count)
        .minCpusPerNode(4)
        .minCpus(4L * count)
        .timeLimitMinutes(JOB_MINUTES);
  }

  private long minutesUntil(JobId id) {
    return Duration.between(cluster.now(), cluster.job(id).expectedStart()).toMinutes();
  }
}

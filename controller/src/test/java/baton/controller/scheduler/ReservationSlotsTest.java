package baton.controller.scheduler;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import baton.controller.apply.Fixture;
import baton.controller.command.ReservationChanges;
import baton.controller.model.JobRequest;
import baton.controller.model.flag.ReservationFlag;
import baton.controller.model.flag.ShareMode;
import baton.protocol.type.JobId;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The backfill slots of jobs that name reservations, on three busy nodes. */
final class ReservationSlotsTest {
  private final Fixture cluster = Fixture.withNodes(3);

  @BeforeEach
  void occupyNodes() {
    cluster.configure(config -> config.schedulerType("sched/backfill"));
    cluster.accepted(job().requiredNodes("n1").timeLimitMinutes(300));
    cluster.accepted(job().requiredNodes("n2").timeLimitMinutes(200));
    cluster.accepted(job().requiredNodes("n3").timeLimitMinutes(100));
    cluster.schedule();
  }

  @Test
  void aJobWaitsForTheNodeOfItsReservation() {
    reserve("one", "n1", 600, 0);
    assertEquals(Duration.ofHours(5), waitIn("one"));
  }

  @Test
  void aFlexibleReservationBoundsNeitherNodesNorTime() {
    reserve("one", "n1", 50, ReservationFlag.FLEXIBLE.bit());
    assertEquals(Duration.ofMinutes(100), waitIn("one"));
  }

  @Test
  void aJobGetsNoSlotAfterItsReservation() {
    reserve("one", "n1", 250, 0);
    assertNull(waitIn("one"));
  }

  @Test
  void theLongestOfSeveralReservationsBoundsTheSearch() {
    reserve("one", "n2", 600, 0);
    reserve("two", "n1", 50, 0);
    assertEquals(Duration.ofMinutes(200), waitIn("two,one"));
  }

  /** How long a new job is expected to wait; null if it has no slot. */
  private Duration waitIn(String reservations) {
    JobId id = cluster.accepted(job().reservation(reservations).timeLimitMinutes(10));
    cluster.schedule();
    Instant start = cluster.job(id).expectedStart();
    return start == null ? null : Duration.between(cluster.now(), start);
  }

  private static JobRequest.Builder job() {
    return Fixture.batch().userName("alice").shareMode(ShareMode.ALONE);
  }

  private void reserve(String name, String node, long minutes, long flags) {
    ReservationChanges changes =
        ReservationChanges.builder()
            .name(name)
            .users("alice")
            .nodes(node)
            .start(cluster.now())
            .durationMinutes(minutes)
            .flags(flags | ReservationFlag.IGNORE_JOBS.bit())
            .build();
    cluster.createReservation(changes);
  }
}

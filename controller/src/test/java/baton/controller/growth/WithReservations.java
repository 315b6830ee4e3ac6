package baton.controller.growth;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.apply.reservation.ReservationTimes;
import baton.controller.command.DeleteReservation;
import baton.controller.command.ReservationChanges;
import baton.controller.command.TimePassed;
import baton.controller.command.UpdateReservation;
import baton.controller.model.ClusterState;
import baton.controller.model.JobRequest;
import baton.controller.model.flag.ReservationFlag;
import baton.controller.scheduler.Budget;
import baton.controller.scheduler.Scheduler;
import java.util.List;

/** What becomes of a reservation among many nodes, or many jobs that are not for it. */
final class WithReservations {
  private static final String NAME = "course";

  private WithReservations() {}

  static List<Event> events() {
    return List.of(
        Event.ofOne(
            "a second passes for a reservation that goes when nobody uses it",
            size -> {
              Fixture cluster = reserved(size);
              cluster.apply(TimePassed.builder().time(cluster.now()).build());
              ClusterState state = cluster.state();
              return () -> ReservationTimes.isDue(state, cluster.now());
            }),
        Event.ofAll(
            "nodes are counted out beside a large reservation",
            size -> {
              Fixture cluster = Events.cluster(size);
              cluster.apply(counted(cluster, "large", size / 2));
              if (cluster.state().reservations().isEmpty()) {
                throw new IllegalStateException("nothing is reserved");
              }
              return Events.command(cluster, counted(cluster, NAME, size / 4));
            }),
        Event.ofAll(
            "a plan is made for jobs that maintenance keeps waiting",
            WithReservations::beforeMaintenance),
        Event.ofAll("a plan is made for jobs in a busy reservation", WithReservations::inBusyOne),
        Event.ofAll("a plan fills a reservation", size -> filling(size, inReservation())),
        Event.ofAll(
            "a plan fills the nodes beside a reservation", size -> filling(size, Fixture.batch())),
        Event.ofOne(
            "a reservation is deleted",
            size -> {
              Fixture cluster = reserved(size);
              return Events.command(
                  cluster,
                  DeleteReservation.builder()
                      .time(cluster.now())
                      .caller(Fixture.ROOT)
                      .name(NAME)
                      .build());
            }));
  }

  /** The reservation lists its nodes, and each job has another time limit. */
  private static Runnable beforeMaintenance(int size) {
    Fixture cluster = withFewSlots(size);
    cluster.createReservation(maintenance(cluster));
    for (int i = 0; i < size; i++) {
      cluster.accepted(Fixture.batch().timeLimitMinutes(10 + i));
    }
    assertEquals(List.of(), cluster.schedule().starts());
    return () -> Scheduler.plan(cluster.state(), cluster.now(), Budget.unlimited());
  }

  /** All nodes, in five minutes. */
  static ReservationChanges maintenance(Fixture cluster) {
    return ReservationChanges.builder()
        .name(NAME)
        .users("root")
        .nodes("n[1-" + cluster.state().nodes().size() + "]")
        .start(cluster.now().plusSeconds(300))
        .durationMinutes(60)
        .flags(ReservationFlag.MAINTENANCE.bit())
        .build();
  }

  /** Half of the nodes are idle, and of no use to these jobs. */
  private static Runnable inBusyOne(int size) {
    Fixture cluster = withFewSlots(size);
    int half = size / 2;
    cluster.apply(counted(cluster, NAME, half));
    cluster.accepted(inReservation().minNodes(half).minCpus(4L * half).timeLimitMinutes(5));
    assertEquals(1, cluster.schedule().starts().size());
    for (int i = 0; i < size; i++) {
      cluster.accepted(inReservation().timeLimitMinutes(10 + i));
    }
    return () -> Scheduler.plan(cluster.state(), cluster.now(), Budget.unlimited());
  }

  /** Half of the nodes are reserved, and the jobs need either half. */
  private static Runnable filling(int size, JobRequest.Builder request) {
    Fixture cluster = Events.cluster(size);
    cluster.apply(counted(cluster, NAME, size / 2));
    cluster.accepted(request.minCpus(2).timeLimitMinutes(5).arrayIndexes("1-" + size));
    return () ->
        assertEquals(
            size, Scheduler.starts(cluster.state(), cluster.now(), Budget.unlimited()).size());
  }

  private static JobRequest.Builder inReservation() {
    return Fixture.batch().userName("alice").reservation(NAME);
  }

  /** Each slot costs a pass over the nodes, so clusters of all sizes must get as many. */
  private static Fixture withFewSlots(int nodes) {
    Fixture cluster = Events.cluster(nodes);
    cluster.configure(
        config -> config.schedulerType("sched/backfill").schedulerParameters("bf_max_job_test=10"));
    return cluster;
  }

  private static Fixture reserved(int jobs) {
    Fixture cluster = Events.cluster(1);
    for (int i = 0; i < jobs; i++) {
      cluster.accepted(Fixture.batch().name("other" + i).priorityAsked(0));
    }
    cluster.createReservation(
        ReservationChanges.builder()
            .name(NAME)
            .users("alice")
            .nodes("n1")
            .start(cluster.now())
            .durationMinutes(60)
            .flags(ReservationFlag.PURGE_WHEN_IDLE.bit())
            .purgeAfterSeconds(60)
            .build());
    return cluster;
  }

  private static UpdateReservation counted(Fixture cluster, String name, int nodes) {
    return Fixture.creation(
        cluster.now(),
        ReservationChanges.builder()
            .name(name)
            .users("alice")
            .nodeCount(nodes)
            .start(cluster.now())
            .durationMinutes(60)
            .build());
  }
}

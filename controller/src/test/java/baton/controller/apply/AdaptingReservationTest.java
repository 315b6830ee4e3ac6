package baton.controller.apply;

import static baton.controller.apply.Fixture.ROOT;
import static baton.controller.apply.Fixture.batch;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;

import baton.controller.apply.change.Reply;
import baton.controller.command.RequeueJob;
import baton.controller.command.ReservationChanges;
import baton.controller.command.SubmitJob;
import baton.controller.model.Format;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.NodeName;
import baton.controller.model.NodeState;
import baton.controller.model.Partition;
import baton.controller.model.ReservationName;
import baton.controller.model.flag.RequestFlag;
import baton.controller.model.flag.ReservationFlag;
import baton.controller.rpc.job.StartNow;
import baton.controller.rules.reservation.Reservations;
import baton.controller.scheduler.ImmediateStart;
import baton.controller.scheduler.reservation.PartSearch;
import baton.protocol.error.SlurmError;
import baton.protocol.type.JobId;
import baton.protocol.type.Longs;
import baton.protocol.type.Uid;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Reservations that get other nodes for those in use or down, and those that draw jobs in. */
class AdaptingReservationTest {
  private static final long DRAIN = 0x200;

  private final Fixture cluster = Fixture.withNodes(4);

  private ReservationChanges.Builder wish(long flags) {
    return ReservationChanges.builder()
        .name("hers")
        .users("alice")
        .start(cluster.now())
        .durationMinutes(60)
        .flags(flags);
  }

  private Reply submit(ReservationChanges.Builder changes, boolean create) {
    return cluster.reserve(changes.build(), create);
  }

  private void made(ReservationChanges.Builder changes) {
    Reply reply = submit(changes, true);
    assertEquals(Reply.ReservationMade.class, reply.getClass(), reply.toString());
  }

  private String nodes() {
    return Reservations.find(cluster.state().reservations(), "hers").orElseThrow().nodes().stream()
        .map(NodeName::value)
        .collect(Collectors.joining(","));
  }

  private JobRequest.Builder whole(String reservation) {
    return batch().userName("alice").reservation(reservation).timeLimitMinutes(10L).minCpus(4);
  }

  private String place(JobId id) {
    Job job = cluster.job(id);
    return job.batchHost() == null ? "-" : job.batchHost().value();
  }

  @Test
  void aNodeIsReplacedAsSoonAsAJobHasIt() {
    made(wish(ReservationFlag.REPLACE.bit()).nodeCount(2));
    assertEquals("n1,n2", nodes());
    JobId id = cluster.accepted(whole("hers"));
    cluster.schedule();
    assertEquals("n1", place(id));
    assertEquals("n2,n3", nodes());
  }

  /** Its jobs go first, and each leaves it as many free nodes as it had. */
  @Test
  void jobsStartOneAfterTheOtherInASmallOne() {
    made(wish(ReservationFlag.REPLACE.bit()).nodeCount(1));
    JobId outside = cluster.accepted(whole(null));
    List<JobId> inside = List.of(cluster.accepted(whole("hers")), cluster.accepted(whole("hers")));
    JobId last = cluster.accepted(whole("hers"));
    cluster.schedule();
    assertEquals("n1 n2 n3", place(inside.get(0)) + " " + place(inside.get(1)) + " " + place(last));
    assertEquals("n4", nodes());
    assertEquals("-", place(outside));
  }

  @Test
  void whereNoOtherIsFreeTheNodeStays() {
    made(wish(ReservationFlag.REPLACE.bit()).nodeCount(1));
    for (int i = 0; i < 3; i++) {
      cluster.accepted(whole(null));
    }
    cluster.schedule();
    JobId id = cluster.accepted(whole("hers"));
    cluster.schedule();
    assertEquals("n1", place(id));
    assertEquals("n1", nodes());
    cluster.end(JobId.of(1), 0);
    cluster.schedule();
    assertEquals("n2", nodes());
  }

  @Test
  void anAllocationLeavesItAnotherNodeAtOnce() {
    made(wish(ReservationFlag.REPLACE.bit()).nodeCount(1));
    JobId id = cluster.accepted(whole("hers").batch(false).script(null));
    ImmediateStart.Decision answer =
        ImmediateStart.of(cluster.state(), cluster.job(id), cluster.now());
    assertEquals(List.of(NodeName.of("n2")), answer.start().replacements().get(0).coming());
  }

  @ParameterizedTest
  @CsvSource({
    // what it has          22.05            24.11
    "0,                     n2,              n2",
    "1073741824,            n2,              n2", // REPLACE_DOWN
    "1024,                  n1,              n1", // STATIC_ALLOC
    "1,                     n2,              n1" // MAINT
  })
  void aNodeThatIsDownIsReplaced(long flags, String before, String since) {
    for (String release : List.of("22.05", "24.11")) {
      Fixture fresh = Fixture.withNodes(2);
      fresh.configure(config -> config.release(release));
      fresh.createReservation(wish(flags).start(fresh.now()).nodeCount(1).build());
      fresh.setNode(NodeName.of("n1"), DRAIN);
      fresh.schedule();
      assertEquals(
          release.equals("22.05") ? before : since,
          fresh.state().reservations().values().iterator().next().nodes().get(0).value());
    }
  }

  @Test
  void aFloatingStartCannotBeMoved() {
    made(wish(ReservationFlag.FLOATING.bit()).nodes("n1").start(cluster.now().plusSeconds(600)));
    ReservationChanges.Builder later =
        ReservationChanges.builder().name("hers").start(cluster.now().plusSeconds(900));
    assertEquals("ESLURM_RSV_ALREADY_STARTED", said(submit(later, false)));
  }

  @Test
  void nodesThatWereNamedStay() {
    made(wish(0).nodes("n1"));
    cluster.setNode(NodeName.of("n1"), NodeState.DOWN.value());
    cluster.schedule();
    assertEquals("n1", nodes());
  }

  private static String said(Reply reply) {
    Reply.Rejected refused = (Reply.Rejected) reply;
    return refused.error() + (refused.text() == null ? "" : ": " + refused.text());
  }

  @ParameterizedTest
  @CsvSource({"22.05, false", "24.11, true"})
  void whoNamesNodesWantsThese(String release, boolean says) {
    cluster.configure(config -> config.release(release));
    String counted =
        "REPLACE or REPLACE_DOWN flags should be used with the NodeCnt reservation option; ";
    assertEquals(
        "ESLURM_INVALID_NODE_NAME" + (says ? ": " + counted + "do not specify Nodes" : ""),
        said(submit(wish(ReservationFlag.REPLACE.bit()).nodes("n1"), true)));
    made(wish(ReservationFlag.REPLACE.bit()).nodeCount(1));
    assertEquals(
        SlurmError.ESLURM_NOT_SUPPORTED,
        ((Reply.Rejected) submit(ReservationChanges.builder().name("hers").nodes("n1"), false))
            .error());
    Reply fixed =
        submit(
            ReservationChanges.builder().name("hers").flags(ReservationFlag.STATIC.bit()), false);
    assertEquals(!says, fixed.equals(Reply.ACCEPTED));
  }

  @Test
  void earlierFormatsRefuseThem() {
    Fixture old = Fixture.withNodes(1, Format.V4);
    Reply reply = old.createReservation(wish(ReservationFlag.MAGNETIC.bit()).nodes("n1").build());
    assertEquals(SlurmError.ESLURM_NOT_SUPPORTED, ((Reply.Rejected) reply).error());
  }

  @ParameterizedTest
  @CsvSource({
    "25.11, 60, false, n4",
    "25.11, 61, false, n1",
    "25.11, 61, true, n4",
    "25.05, 61, false, n4"
  })
  void newerReleasesAttractOnlyJobsThatEndInTime(
      String release, long minutes, boolean flex, String node) {
    cluster.configure(config -> config.release(release));
    made(
        wish(ReservationFlag.MAGNETIC.bit() | (flex ? ReservationFlag.FLEXIBLE.bit() : 0))
            .nodes("n4"));
    JobId job = cluster.accepted(whole(null).timeLimitMinutes(minutes));
    cluster.schedule();
    assertEquals(node, place(job));
  }

  private SlurmError immediateError(JobRequest.Builder request) {
    SubmitJob asked =
        SubmitJob.builder()
            .time(cluster.now())
            .caller(ROOT)
            .immediate(true)
            .request(request.batch(false).script(null).build())
            .build();
    Reply reply = cluster.apply(StartNow.with(cluster.state(), asked)).reply();
    return assertInstanceOf(Reply.JobFailed.class, reply).error();
  }

  @ParameterizedTest
  @CsvSource({"n[1-4], ESLURM_NODE_NOT_AVAIL", "n4, ESLURM_NODES_BUSY"})
  void anImmediateAllocationIsRefusedInsteadOfQueued(String nodes, SlurmError error) {
    made(wish(ReservationFlag.MAGNETIC.bit()).nodes(nodes));
    assertEquals(error, immediateError(whole(null)));
  }

  @Test
  void reservedCoresMakeAnExclusivePartitionBusy() {
    ReservationChanges.Builder cores = wish(0).nodes("n1").coreCount(2);
    made(
        cores.parts(
            PartSearch.of(cluster.state(), cores.build(), Longs.of(2, 0), cluster.now()).parts()));
    Partition main = cluster.state().config().partitions().get(0);
    cluster.configure(config -> config.partitions(List.of(main.toBuilder().maxShare(0).build())));
    assertEquals(SlurmError.ESLURM_NODES_BUSY, immediateError(whole(null).minNodes(4)));
    assertEquals(
        SlurmError.ESLURM_NODE_NOT_AVAIL, immediateError(whole(null).minNodes(4).shareMode(0)));

    cluster.configure(config -> config.release("24.11"));
    JobId waiting = cluster.accepted(whole(null).minNodes(4));
    cluster.schedule();
    assertEquals(JobReason.RESOURCES, cluster.job(waiting).reason());
  }

  @Test
  void itDrawsInWhoMayUseItAndNamesNone() {
    made(wish(ReservationFlag.MAGNETIC.bit()).nodes("n4"));
    JobId hers = cluster.accepted(whole(null));
    Reply other =
        cluster
            .apply(
                SubmitJob.builder()
                    .time(cluster.now())
                    .caller(ROOT)
                    .request(whole(null).userName("bob").userId(Uid.of(2002)).build())
                    .build())
            .reply();
    JobId his = ((Reply.JobAccepted) other).jobId();
    JobId wide = cluster.accepted(whole(null).minNodes(2).minCpus(8));
    cluster.schedule();
    assertEquals("n4 n1 n2", place(hers) + " " + place(his) + " " + place(wide));
    assertEquals("hers", cluster.job(hers).request().reservation());
    assertNull(cluster.job(his).request().reservation());
    assertNull(cluster.job(wide).request().reservation());
  }

  @Test
  void whoIsQueuedAgainIsInNone() {
    made(wish(ReservationFlag.MAGNETIC.bit()).nodes("n4"));
    JobId id = cluster.accepted(whole(null));
    cluster.schedule();
    cluster.sendLaunch(id);
    cluster.apply(RequeueJob.builder().time(cluster.now()).caller(ROOT).jobId(id).build());
    cluster.end(id, 0);
    Job again = cluster.job(id);
    assertEquals(JobState.PENDING, again.state());
    assertNull(again.request().reservation());
    assertEquals(0, again.request().bitFlags() & RequestFlag.MAGNETIC.bit());
  }

  /** The tasks of an array go where there is room, in it and outside. */
  @Test
  void anArrayIsDrawnInAsFarAsItFits() {
    made(wish(ReservationFlag.MAGNETIC.bit()).nodes("n4"));
    cluster.accepted(whole(null).arrayIndexes("0-2"));
    cluster.schedule();
    List<String> reservations =
        cluster.state().jobs().values().stream()
            .filter(job -> job.state() == JobState.RUNNING)
            .map(job -> place(job.id()) + "=" + job.request().reservation())
            .sorted()
            .toList();
    assertEquals(List.of("n1=null", "n2=null", "n4=hers"), reservations);
  }

  @Test
  void oneThatHasNotBegunDrawsNobodyIn() {
    Instant later = cluster.now().plusSeconds(7200);
    made(wish(ReservationFlag.MAGNETIC.bit()).nodes("n1").start(later));
    JobId id = cluster.accepted(whole(null));
    cluster.schedule();
    assertNull(cluster.job(id).request().reservation());
    assertEquals("n2", place(id));
  }

  @Test
  void itStopsWhenToldTo() {
    made(wish(ReservationFlag.MAGNETIC.bit()).nodes("n4"));
    long never = ReservationFlag.MAGNETIC.bit() << 1;
    assertEquals(
        Reply.ACCEPTED, submit(ReservationChanges.builder().name("hers").flags(never), false));
    JobId id = cluster.accepted(whole(null));
    cluster.schedule();
    assertEquals("n1", place(id));
  }

  @ParameterizedTest
  @CsvSource({"24.11, n1", "26.05, n2"})
  void aNodeThatLeftThePartitionIsReplaced(String release, String expected) {
    Fixture site = Fixture.withNodes(2);
    site.configure(config -> config.release(release));
    ReservationChanges counted =
        ReservationChanges.builder()
            .name("r")
            .nodeCount(1)
            .users("root")
            .start(site.now())
            .durationMinutes(60)
            .build();
    site.createReservation(counted);
    Partition rest =
        site.state().config().partitions().get(0).toBuilder()
            .members(List.of(NodeName.of("n2")))
            .build();
    site.configure(config -> config.partitions(List.of(rest)));
    site.schedule();
    assertEquals(
        List.of(NodeName.of(expected)),
        site.state().reservations().get(ReservationName.of("r")).orElseThrow().nodes());
  }
}

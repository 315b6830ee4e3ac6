package baton.controller.web.events;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.command.Configure;
import baton.controller.command.JobChanges;
import baton.controller.command.RequeueJob;
import baton.controller.command.SignalJob;
import baton.controller.command.TimePassed;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeName;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.flag.PartitionFlag;
import baton.controller.model.flag.PrivateDataFlag;
import baton.controller.rules.job.JobSelector;
import baton.controller.web.ApiError;
import baton.controller.web.Viewer;
import baton.controller.web.events.WatchedCluster.Client;
import baton.protocol.type.JobId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EventHubTest {
  private static final long ALICE = 2001;
  private static final long BOB = 2002;
  private static final long EXIT_3 = 3 << 8;

  @TempDir private Path directory;
  private final Fixture cluster = Fixture.withNodes(2);
  private final List<WatchedCluster> controllers = new ArrayList<>();
  private WatchedCluster first;

  @BeforeEach
  void start() {
    first = controller(Room.MOST);
  }

  @AfterEach
  void stop() {
    controllers.forEach(WatchedCluster::close);
  }

  private WatchedCluster controller(Room room) {
    controllers.add(new WatchedCluster(cluster, directory, room));
    return controllers.getLast();
  }

  private JobId submit() {
    return cluster.accepted(Fixture.batch());
  }

  private JobId run(long waitStatus) {
    JobId id = submit();
    cluster.schedule();
    cluster.end(id, waitStatus);
    return id;
  }

  private void cancel(JobId id, String tasks) {
    cluster.apply(
        SignalJob.builder()
            .time(cluster.now())
            .caller(Fixture.ALICE)
            .jobId(id)
            .arrayTasks(tasks)
            .build());
  }

  private void forgetEndedJobs() {
    cluster.pass(400);
    cluster.apply(TimePassed.builder().time(cluster.now()).build());
    cluster.apply(TimePassed.builder().time(cluster.now()).build());
  }

  private static int refusal(WatchedCluster controller, long uid, String query) {
    return assertThrows(ApiError.class, () -> controller.watch(uid, query)).status();
  }

  @Test
  void aJobThatASignalEndedDidNotFailToLaunch() {
    JobId id = submit();
    cluster.schedule();
    cluster.end(id, 9);
    first.tick();
    assertEquals("RaisedSignal", first.watch(ALICE, "").all("job", JobEvent.class).get(0).reason());
  }

  @Test
  void changesFollowTheSnapshot() {
    JobId id = submit();
    Client client = first.watch(ALICE, "");
    cluster.schedule();
    first.tick();
    cluster.sendLaunch(id);
    first.tick();
    cluster.end(id, EXIT_3);
    cluster.setNode(NodeName.of("n2"), NodeFlag.DRAIN.bit());
    first.tick();

    assertEquals(List.of("1 PENDING", "1 RUNNING", "1 FAILED!"), client.jobs());
    JobEvent last = client.all("job", JobEvent.class).get(2);
    assertEquals(List.of(3, 0, "n1"), List.of(last.exitCode(), last.signal(), last.nodes()));
    assertEquals(
        List.of("n1 IDLE[]", "n2 IDLE[]", "n1 MIXED[]", "n1 IDLE[]", "n2 IDLE[DRAIN]"),
        client.all("node", NodeEvent.class).stream()
            .map(node -> node.name() + " " + node.state() + node.flags())
            .toList());
  }

  @Test
  void watchersOfIdsGetTheirShareOfAllEventsInOrder() {
    List<String> ids = new ArrayList<>();
    for (int job = 0; job < 120; job++) {
      ids.add(Long.toString(submit().value()));
    }
    Client all = first.watch(ALICE, "kind=job");
    Client many = first.watch(ALICE, "id=" + String.join(",", ids));
    Client few = first.watch(ALICE, "id=120,3");
    first.tick();
    cancel(JobId.of(120), null);
    first.tick();
    ids.subList(0, 119).forEach(id -> cancel(JobId.of(Long.parseLong(id)), null));
    first.tick();

    assertEquals(all.jobs().subList(120, 240), many.jobs().subList(120, many.jobs().size()));
    assertEquals(
        List.of("120 CANCELLED!", "3 CANCELLED!"), few.jobs().subList(2, few.jobs().size()));
  }

  @Test
  void aJobThatComesAndGoesWithinOneBatchShowsItsEnd() {
    Client client = first.watch(ALICE, "kind=job");
    run(0);
    forgetEndedJobs();
    first.tick();

    assertTrue(cluster.state().jobs().isEmpty());
    assertEquals(List.of("1 COMPLETED!"), client.jobs());
  }

  @Test
  void aRequeueInTheSameBatchDoesNotHideTheEnd() {
    Client client = first.watch(ALICE, "kind=job");
    JobId id = run(EXIT_3);
    cluster.apply(RequeueJob.builder().time(cluster.now()).caller(Fixture.ALICE).jobId(id).build());
    first.tick();

    assertEquals(List.of("1 FAILED!", "1 PENDING"), client.jobs());
    assertEquals(1, client.all("job", JobEvent.class).get(1).restarts());
  }

  @Test
  void tasksThatAreCancelledWithoutARecordEndToo() {
    JobId array = cluster.accepted(Fixture.batch().arrayIndexes("0-9"));
    Client task = first.watch(ALICE, "id=1_3");
    Client other = first.watch(ALICE, "id=1_8");
    cancel(array, "2-4");
    first.tick();

    assertEquals(
        List.of("1_[0-9] PENDING", "1_[2-4] CANCELLED!", "1_[0-1,5-9] PENDING"), task.jobs());
    assertEquals(List.of("1_[0-9] PENDING", "1_[0-1,5-9] PENDING"), other.jobs());
    assertEquals(List.of("1_[2-4] CANCELLED!"), first.watch(ALICE, "id=1_3").jobs());
  }

  @Test
  void tasksThatRunAndAreForgottenInOneBatchAreNotTakenForCancelled() {
    Client client = first.watch(ALICE, "kind=job");
    cluster.accepted(Fixture.batch().arrayIndexes("0-2"));
    cluster.schedule();
    List.copyOf(cluster.state().jobs().keys()).forEach(id -> cluster.end(id, 0));
    forgetEndedJobs();
    first.tick();

    assertEquals(
        List.of("1_0 COMPLETED!", "1_1 COMPLETED!", "1_2 COMPLETED!"),
        client.jobs().stream().sorted().toList());
  }

  @Test
  void theLeadersIdSelectsAllComponents() {
    JobRequest.Builder component = Fixture.batch();
    cluster.submitTogether(component, component);

    assertEquals(List.of("1+0 PENDING", "1+1 PENDING"), first.watch(ALICE, "id=1").jobs());
    assertEquals(List.of("1+1 PENDING"), first.watch(ALICE, "id=1+1").jobs());
  }

  @Test
  void aClientResumesInsideAnotherControllersBatch() {
    JobId id = submit();
    WatchedCluster second = controller(Room.MOST);
    Client before = first.watch(ALICE, "kind=job");
    Client steady = second.watch(ALICE, "kind=job");
    cluster.update(id, JobChanges.builder().name("other"));
    first.tick();
    cluster.update(id, JobChanges.builder().name("job"));
    Client after = second.watch(ALICE, "kind=job&after=" + before.position());

    assertEquals("other", before.all("job", JobEvent.class).get(1).name());
    assertEquals(
        List.of("job"), after.all("job", JobEvent.class).stream().map(JobEvent::name).toList());
    assertEquals(1, steady.jobs().size());
  }

  @Test
  void aStreamCountsFromItsRequestUntilItsConnectionCloses() {
    assertEquals(404, refusal(first, ALICE, "id=9"));
    Client leaving = first.watch(ALICE, "kind=job");
    for (int i = 1; i < 1_500; i++) {
      first.hub.open(first.call(BOB, "kind=job")).toCompletableFuture().join();
    }

    assertEquals(503, refusal(first, ALICE, "kind=job"));
    leaving.whenClosed.run();
    submit();
    first.tick();
    assertEquals(List.of("1 PENDING"), first.watch(ALICE, "kind=job").jobs());
  }

  @Test
  void aSlowReaderLosesNothingOrIsToldSo() {
    WatchedCluster small = controller(new Room(20_000, Room.MOST.endedBytes()));
    Client patient = first.watch(ALICE, "kind=job");
    Client lost = small.watch(ALICE, "kind=job");
    patient.reads = false;
    lost.reads = false;
    for (int i = 0; i < 400; i++) {
      submit();
    }
    first.tick();
    small.tick();
    small.tick();
    assertEquals(List.of(), patient.jobs());
    patient.reads = true;
    first.tick();

    assertEquals(400, patient.jobs().stream().distinct().count());
    assertEquals(400, patient.jobs().size());
    assertTrue(lost.closed);
    assertEquals(410, refusal(small, ALICE, "after=" + lost.position()));
  }

  @Test
  void finalStatesOutlastMinJobAgeAndARestart() throws IOException {
    run(EXIT_3);
    forgetEndedJobs();
    first.tick();
    Files.writeString(
        directory.resolve("ended-jobs.jsonl"), "\n{\"history\":", StandardOpenOption.APPEND);
    cluster.apply(
        Configure.builder()
            .time(cluster.now())
            .config(cluster.state().config())
            .start(true)
            .build());
    WatchedCluster restarted = controller(Room.MOST);

    assertEquals(List.of("1 FAILED!"), restarted.watch(ALICE, "id=1").jobs());
    assertEquals(List.of("1 FAILED!"), restarted.watch(ALICE, "ended=true").jobs());
    assertEquals(List.of(), restarted.watch(ALICE, "").jobs());
    JobSelector id = JobSelector.parse("1").orElseThrow();
    assertEquals(3, restarted.hub.finalStates(restarted.call(ALICE, ""), id).get(0).exitCode());

    cluster.pass(25 * 3600);
    forgetEndedJobs();
    assertEquals(404, refusal(restarted, ALICE, "id=1"));
  }

  @Test
  void aRestoreVoidsPositionsAndFinalStates() {
    run(0);
    forgetEndedJobs();
    String position = first.watch(ALICE, "id=1").position();
    cluster.show(state -> state.with(state.facts().toBuilder().restoredAt(cluster.now()).build()));
    WatchedCluster restored = controller(Room.MOST);

    assertEquals(404, refusal(restored, ALICE, "id=1"));
    assertEquals(410, refusal(restored, ALICE, "after=" + position));
  }

  @Test
  void finalStatesAreBoundedInMemory() {
    ShownJob one = ShownJob.of(cluster.job(run(0)));
    ShownJob two = ShownJob.of(cluster.job(run(0)));
    EndedJobs ended = new EndedJobs(one.weight());
    ended.add(one);
    ended.add(two);

    assertEquals(List.of(two), List.copyOf(ended.all()));
  }

  @Test
  void aSmallHeapKeepsFewerFinalStatesAndChanges() {
    WatchedCluster small = controller(Room.inHeap(16 * 3 * 1_000));
    String position = small.watch(ALICE, "").position();
    for (int job = 0; job < 10; job++) {
      run(0);
    }
    forgetEndedJobs();
    small.tick();

    assertEquals(
        List.of("8 COMPLETED!", "9 COMPLETED!", "10 COMPLETED!"),
        small.watch(ALICE, "ended=true").jobs());
    assertEquals(410, refusal(small, ALICE, "after=" + position));
    assertEquals(Room.MOST, Room.inHeap(1536L << 20));
    assertEquals(Room.MOST, Room.inHeap(Long.MAX_VALUE));
  }

  @Test
  void privateDataHoldsAlsoForOpenStreamsAndForgottenJobs() {
    Client bob = first.watch(BOB, "kind=job");
    Client told = first.watch(BOB, "mode=notify");
    cluster.configure(
        config -> config.privateData(PrivateDataFlag.JOBS.bit() | PrivateDataFlag.NODES.bit()));
    for (int i = 0; i < 5; i++) {
      first.tick();
    }
    int changes = told.all("changed", Map.class).size();
    Client root = first.watch(0, "kind=job");
    run(0);
    forgetEndedJobs();
    for (int i = 0; i < 5; i++) {
      first.tick();
    }

    assertEquals(List.of("1 COMPLETED!"), root.jobs());
    assertEquals(List.of(), bob.jobs());
    assertEquals(changes, told.all("changed", Map.class).size());
    assertEquals(List.of(), first.watch(BOB, "").all("node", NodeEvent.class));
    assertEquals(404, refusal(first, BOB, "id=1"));
    assertEquals(1, first.watch(ALICE, "id=1").jobs().size());
  }

  @Test
  void filtersSelectAndShowWhatLeaves() {
    cluster.accepted(Fixture.batch().name("a\nb,\"c"));
    submit();
    Client pending = first.watch(ALICE, "state=pending&kind=job&name=job");
    cluster.schedule();
    first.tick();
    cluster.end(JobId.of(2), 0);

    assertEquals(List.of("1 RUNNING"), first.watch(ALICE, "name=a%0Ab,%22c").jobs());
    assertEquals(List.of("2 PENDING", "2 RUNNING"), pending.jobs());
    assertEquals(2, first.watch(BOB, "user=2001&partition=main").jobs().size());
    assertEquals(List.of(), first.watch(BOB, "user=2002").jobs());
    assertEquals(List.of(), first.watch(BOB, "partition=other").jobs());
    assertEquals(
        List.of("9"), first.watch(BOB, "id=1,9").all("synced", Synced.class).get(0).unknown());
    for (String wrong : List.of("id=x", "id=", "state=fine", "kind=step", "after=1")) {
      assertEquals(400, refusal(first, ALICE, wrong), wrong);
    }
  }

  @Test
  void theViewersOwnJobsAreFoundThoughNoNameServiceKnewTheirOwner() {
    submit();

    assertEquals(List.of("1 PENDING"), first.watch(ALICE, "mine=true").jobs());
    assertEquals(List.of(), first.watch(BOB, "mine=true").jobs());
    assertEquals(401, refusal(first, Viewer.ANONYMOUS.uid().value(), "mine=true"));
  }

  /** It has n2, and main keeps n1. */
  private PartitionName addHiddenPartition() {
    Partition main = cluster.state().config().partitions().get(0);
    Partition spare =
        main.toBuilder()
            .name(PartitionName.of("spare"))
            .flags(PartitionFlag.HIDDEN.bit())
            .nodes("n2")
            .members(main.members().subList(1, 2))
            .build();
    Partition rest = main.toBuilder().nodes("n1").members(main.members().subList(0, 1)).build();
    cluster.configure(config -> config.partitions(List.of(rest, spare)));
    return spare.name();
  }

  @Test
  void aHiddenPartitionHidesNoJobFromWhoNamesItOrFollowsHisOwn() {
    JobId id = cluster.accepted(Fixture.batch().partitions(List.of(addHiddenPartition())));
    Client unnamed = first.watch(ALICE, "");
    Client named = first.watch(BOB, "partition=spare");
    Client own = first.watch(ALICE, "mine=true");
    cluster.schedule();
    cluster.end(id, 0);
    first.tick();

    assertEquals(List.of(), unnamed.jobs());
    assertEquals(List.of("1 PENDING", "1 COMPLETED!"), named.jobs());
    assertEquals(named.jobs(), own.jobs());

    cluster.configure(config -> config.privateData(PrivateDataFlag.JOBS.bit()));
    assertEquals(List.of(), first.watch(BOB, "partition=spare").jobs());
    assertEquals(List.of(), first.watch(BOB, "mine=true&user=" + ALICE).jobs());
  }

  @Test
  void aJobWithAChoiceOfPartitionsStaysInSightWhenItStartsInAHiddenOne() {
    List<PartitionName> both = List.of(PartitionName.of("main"), addHiddenPartition());
    cluster.accepted(Fixture.batch().minCpus(4).name("other"));
    cluster.schedule();
    JobId id = cluster.accepted(Fixture.batch().name("either").partitions(both));
    Client client = first.watch(ALICE, "name=either");
    cluster.schedule();
    first.tick();
    cluster.end(id, 0);
    first.tick();

    assertEquals(List.of("2 PENDING", "2 RUNNING", "2 COMPLETED!"), client.jobs());
    assertEquals("spare", client.all("job", JobEvent.class).get(2).partition());
  }

  @Test
  void notifyingSaysAtMostOnceASecondThatSomethingChanged() {
    Client client = first.watch(ALICE, "mode=notify");
    for (int quarter = 0; quarter < 8; quarter++) {
      submit();
      first.tick();
    }

    assertEquals(3, client.all("changed", Map.class).size());
    assertEquals(List.of(), client.jobs());
  }

  @Test
  void aQuietStreamGetsBookmarks() {
    Client client = first.watch(ALICE, "name=none");
    String start = client.position();
    submit();
    for (int quarter = 0; quarter < 20; quarter++) {
      first.tick();
    }

    assertEquals(1, client.all("bookmark", Map.class).size());
    assertFalse(start.equals(client.position()));
  }

  @Test
  void streamsOfOneUserAreBounded() {
    List<Client> open = new ArrayList<>();
    for (int i = 0; i < Watchers.MOST_PER_USER; i++) {
      open.add(first.watch(ALICE, ""));
    }

    assertEquals(429, refusal(first, ALICE, ""));
    assertNotNull(first.watch(BOB, ""));
    open.get(0).close();
    assertFalse(first.watch(ALICE, "").closed);
  }

  @Test
  void streamsEndWithTheQuorum() {
    Client client = first.watch(ALICE, "");
    first.hasQuorum = false;
    for (int quarter = 0; quarter < 4; quarter++) {
      first.tick();
    }

    assertTrue(client.closed);
    assertEquals(1, client.all("end", Map.class).size());
  }
}

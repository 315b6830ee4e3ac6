package baton.controller.forecast;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.command.JobChanges;
import baton.controller.command.UpdateJob;
import baton.controller.explain.Explainer;
import baton.controller.explain.ForecastWords;
import baton.controller.model.JobRequest;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.query.Requester;
import baton.controller.query.Visibility;
import baton.protocol.type.Gid;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import java.time.ZoneOffset;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the simulation's random clusters do not reach: see {@code ForecastSimulationTest}. */
class ForecasterTest {
  private static final long PLENTY = 1_000_000;

  private final Fixture cluster = Fixture.withNodes(2);

  ForecasterTest() {
    Partition main = cluster.state().config().partitions().get(0);
    cluster.configure(config ->
        config
            .schedulerType("sched/backfill")
            .partitions(
                List.of(
                    main.toBuilder().nodes("n1").members(main.members().subList(0, 1)).build(),
                    main.toBuilder().name(PartitionName.of("it's")).flags(0).build())));
  }

  private static JobRequest.Builder wholeNode(long minutes) {
    return Fixture.batch().minCpus(4).timeLimitMinutes(minutes);
  }

  private JobId queued(JobRequest.Builder request) {
    JobId id = cluster.accepted(request);
    cluster.schedule();
    return id;
  }

  private Prospects ask(JobId id, OptionalLong task, long units, Predicate<Partition> visible) {
    Prospects prospects =
        new Forecaster(
                cluster.state(),
                cluster.job(id),
                task,
                cluster.now(),
                ZoneOffset.UTC,
                new Work(units, () -> true),
                Explainer::waitingHelps)
            .prospects(visible);
    assertEquals(List.of(), prospects.failures());
    return prospects;
  }

  private Prospects ask(JobId id) {
    return ask(id, OptionalLong.empty(), PLENTY, partition -> true);
  }

  private static List<String> commands(Prospects prospects) {
    return prospects.suggestions().stream().map(Suggestion::command).toList();
  }

  @Test
  void aJobWithRoomStartsInTheNextCycle() {
    Prospects prospects = ask(cluster.accepted(wholeNode(10)));
    assertEquals(Forecast.at(Certainty.NEXT_CYCLE, cluster.now()), prospects.forecast());
    assertEquals(List.of(), commands(prospects));
  }

  @Test
  void aJobWithoutALimitIsNamedAndGivesNoTime() {
    JobId endless = queued(wholeNode(NoVal.INFINITE));
    assertEquals(
        new Forecast(Certainty.DEPENDS_ON_UNLIMITED_JOB, null, endless, null),
        ask(queued(wholeNode(10))).forecast());
  }

  @ParameterizedTest
  @CsvSource({"true, 10", "false, 60"})
  void onlyAScriptTakesItsOtherComponentsWithIt(boolean hasScript, long minutes) {
    List<PartitionName> both = List.of(PartitionName.of("it's"));
    JobRequest.Builder leader = hasScript ? wholeNode(10) : wholeNode(10).batch(false).script(null);
    cluster.submitTogether(
        leader.partitions(both), wholeNode(60).batch(false).script(null).partitions(both));
    cluster.schedule();
    JobId wide = queued(wholeNode(10).partitions(both).minNodes(2).minCpus(8));
    assertEquals(
        Forecast.at(Certainty.IF_LIMITS_ARE_USED, cluster.now().plusSeconds(minutes * 60)),
        ask(wide).forecast());
  }

  /** On the node that the other jobs of these tests cannot use. */
  private void runEndlessBystander() {
    queued(wholeNode(NoVal.INFINITE).partitions(List.of(PartitionName.of("it's"))));
  }

  @Test
  void ofUnlimitedJobsThatStartedTogetherNoneIsBlamed() {
    queued(wholeNode(NoVal.INFINITE));
    runEndlessBystander();
    assertEquals(
        new Forecast(Certainty.DEPENDS_ON_UNLIMITED_JOB, null, null, null),
        ask(queued(wholeNode(10))).forecast());
  }

  @Test
  void anUnlimitedJobThatOnlyEndsMeanwhileIsNotBlamed() {
    queued(wholeNode(NoVal.INFINITE));
    cluster.pass(60);
    runEndlessBystander();
    queued(wholeNode(10));
    assertEquals(
        new Forecast(Certainty.DEPENDS_ON_UNLIMITED_JOB, null, null, null),
        ask(queued(wholeNode(10))).forecast());
  }

  @Test
  void ofSeveralUnlimitedJobsTheOneWhoseEndStartsTheJobIsNamed() {
    JobId first = queued(wholeNode(NoVal.INFINITE));
    JobId next = queued(wholeNode(NoVal.INFINITE));
    assertEquals(first, ask(next).forecast().unlimitedJob());
    assertEquals(next, ask(queued(wholeNode(10))).forecast().unlimitedJob());
  }

  @Test
  void anUnlimitedArrayIsNotNamedByItsLastTask() {
    JobId array = queued(wholeNode(NoVal.INFINITE).minCpus(2).arrayIndexes("1-2"));
    cluster.end(array, 0); // task 2, which has the array's id
    Forecast forecast = ask(queued(wholeNode(10))).forecast();
    Requester root = new Requester(Uid.ROOT, Gid.of(0), true, Release.NEWEST, 0, cluster.now());
    Visibility all = new Visibility(cluster.state(), root);
    assertEquals(
        "It must wait for a task of array 1, which has no time limit.",
        ForecastWords.of(forecast, cluster.state(), all, cluster.now()).text());
  }

  @Test
  void aPartitionIsSuggestedOnlyToWhoSeesIt() {
    queued(wholeNode(60));
    JobId waits = queued(wholeNode(10));
    assertEquals(
        List.of("scontrol update JobId=" + waits.value() + " 'Partition=it'\\''s'"),
        commands(ask(waits)));
    assertEquals(List.of(), commands(ask(waits, OptionalLong.empty(), PLENTY, one -> false)));
  }

  @Test
  void onlyTheOwnersHoldIsReleased() {
    JobId own = queued(wholeNode(10).priorityAsked(0));
    assertEquals(Forecast.UNKNOWN, ask(own).forecast());
    assertEquals(List.of("scontrol release " + own.value()), commands(ask(own)));
    JobId other = cluster.accepted(wholeNode(10));
    cluster.apply(
        UpdateJob.builder()
            .time(cluster.now())
            .caller(Fixture.ROOT)
            .jobId(other)
            .changes(JobChanges.builder().priority(0).build())
            .build());
    assertEquals(List.of(), commands(ask(other)));
  }

  @Test
  void aTaskWaitsForThoseBeforeItAndRunningOnesAreNotChanged() {
    JobId array = queued(wholeNode(10).arrayIndexes("1-4"));
    Prospects last = ask(array, OptionalLong.of(4), PLENTY, one -> true);
    assertEquals(cluster.now().plusSeconds(600), ask(array).forecast().start());
    assertEquals(cluster.now().plusSeconds(1800), last.forecast().start());
    assertTrue(commands(ask(array)).get(0).contains("'JobId=" + array.value() + "_[2-4]' "));
    assertTrue(commands(last).get(0).contains(" JobId=" + array.value() + "_4 "));
  }

  @Test
  void aHopelessJobGetsAWayOutBeyondTheBound() {
    Partition main = cluster.state().config().partitions().get(0);
    cluster.configure(
        config -> config.partitions(List.of(main.toBuilder().maxTimeMinutes(40).build())));
    JobId last = null;
    for (int i = 0; i < 30; i++) {
      last = queued(wholeNode(10));
    }
    JobId tooLong = queued(wholeNode(60));
    Prospects prospects = ask(tooLong, OptionalLong.empty(), 5_000, one -> true);
    assertEquals(Certainty.BEYOND_BOUND, prospects.forecast().certainty());
    assertEquals(
        List.of("scontrol update JobId=" + tooLong.value() + " TimeLimit=00:40:00"),
        commands(prospects));
    assertEquals(List.of(), commands(ask(last, OptionalLong.empty(), 5_000, one -> true)));
  }

  @Test
  void aCycleOverALongQueueEndsAtTheBoundAndNoChangeIsTried() {
    cluster.configure(config -> config.maxJobCount(Integer.MAX_VALUE));
    queued(wholeNode(60).minCpus(3));
    for (int i = 0; i < Rehearsal.MOST_WAITING_IN_ONE_GO; i++) {
      cluster.accepted(wholeNode(10));
    }
    JobId small = cluster.accepted(wholeNode(5).minCpus(1));
    Prospects cut = ask(small, OptionalLong.empty(), 240_000, one -> true);
    assertEquals(new Forecast(Certainty.BEYOND_BOUND, null, null, cluster.now()), cut.forecast());
    assertEquals(List.of(), commands(cut));
    assertEquals(Certainty.NEXT_CYCLE, ask(small).forecast().certainty());
  }

  @Test
  void theTimeLimitEndsAllButTheFirstOfTheWork() {
    Work late = new Work(PLENTY, () -> false);
    Work share = late.share(cluster.state());
    assertTrue(share.beginCycle(cluster.state()));
    share.changed(5_000);
    assertTrue(late.isSpent());
    assertFalse(share.beginCycle(cluster.state()));
  }

  @Test
  void theBoundIsTold() {
    JobId last = queued(wholeNode(10));
    for (int i = 0; i < 30; i++) {
      last = queued(wholeNode(10));
    }
    JobId dependent = queued(wholeNode(10).dependency("afterok:" + last.value()));
    Prospects beyond = ask(dependent, OptionalLong.empty(), 5_000, one -> true);
    assertEquals(Certainty.BEYOND_BOUND, beyond.forecast().certainty());
    assertTrue(beyond.forecast().hitBound());
    Forecast planned = ask(last, OptionalLong.empty(), 5_000, one -> true).forecast();
    assertEquals(Certainty.BACKFILL_PLAN, planned.certainty());
    assertTrue(planned.hitBound());
    // a few seconds for each of 31 jobs add up to more than a minute
    assertEquals(
        Forecast.at(Certainty.OPEN, cluster.now().plusSeconds(31 * 600)),
        ask(dependent).forecast());
  }
}

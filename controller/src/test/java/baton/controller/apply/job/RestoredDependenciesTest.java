package baton.controller.apply.job;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.command.EpilogCompleted;
import baton.controller.command.JobChanges;
import baton.controller.command.RestoreCluster;
import baton.controller.command.SignalJob;
import baton.controller.command.TimePassed;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.NodeName;
import baton.controller.model.RunningStep;
import baton.controller.model.flag.RequestFlag;
import baton.controller.rules.job.LostOutcomes;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** No job starts or is cancelled for an outcome that a restore has lost. */
final class RestoredDependenciesTest {
  private static final NodeName N1 = NodeName.of("n1");
  private static final long BATCH_STEP = 0xfffffffbL;
  private static final int SIGKILL = 9;

  private final Fixture cluster = Fixture.withNodes(1);

  @ParameterizedTest
  @ValueSource(strings = {"afterok", "afternotok", "aftercorr"})
  void aJobThatHasEndedSinceDecidesNothingEvenWhenItIsForgotten(String kind) {
    JobId first = running(Fixture.batch());
    JobId second = after(kind + ":" + first);
    restore();
    lose(first);
    release(second);
    assertUndecided(second);
    runTimersAfter(3600);
    assertTrue(cluster.state().jobs().get(first).isEmpty());
    assertUndecided(second);
    cluster.update(second, JobChanges.builder().dependency(""));
    assertEquals(1, cluster.schedule().starts().size());
  }

  @ParameterizedTest
  @ValueSource(strings = {"afterok", "afternotok"})
  void theSameForAJobThatIsReleasedFirst(String kind) {
    JobId first = running(Fixture.batch().timeLimitMinutes(1));
    JobId second = after(kind + ":" + first);
    restore();
    release(second);
    runTimersAfter(200);
    assertEquals(JobState.TIMEOUT, cluster.job(first).state());
    cleanUp(first);
    assertUndecided(second);
  }

  @ParameterizedTest
  @ValueSource(strings = {"afterok", "afternotok", "aftercorr"})
  void theSameForADependencyThatIsGivenLater(String kind) {
    JobId first = running(Fixture.batch());
    restore();
    lose(first);
    assertUndecided(after(kind + ":" + first));
    JobId updated = after(null);
    cluster.update(updated, JobChanges.builder().dependency(kind + ":" + first));
    assertUndecided(updated);
  }

  @ParameterizedTest
  @CsvSource({"afterok, false", "afternotok, false", "afterok, true", "afternotok, true"})
  void aHeldJobMayHaveRunBeforeItEndsHere(String kind, boolean byDeadline) {
    JobId first = cluster.accepted(Fixture.batch().deadline(cluster.now().plusSeconds(100)));
    JobId second = after(kind + ":" + first);
    restore();
    release(second);
    if (byDeadline) {
      runTimersAfter(200);
      assertEquals(JobState.DEADLINE, cluster.job(first).state());
    } else {
      cancel(first, null);
    }
    assertUndecided(second);
  }

  @ParameterizedTest
  @ValueSource(strings = {"afterok:%s", "afternotok:%s", "afterok:%s_0", "afternotok:%s_0"})
  void aCancelledTaskDecidesNothingAfterTheOthersHaveSucceeded(String dependency) {
    JobId array = cluster.accepted(Fixture.batch().arrayIndexes("0-1"));
    JobId second = after(dependency.formatted(array));
    restore();
    cancel(array, "0");
    release(array);
    release(second);
    assertEquals(1, cluster.schedule().starts().size());
    cluster.end(array, 0);
    assertUndecided(second);
  }

  @Test
  void tasksWhoseCounterpartsSucceedStart() {
    JobId array = cluster.accepted(Fixture.batch().arrayIndexes("0-1"));
    JobId second = cluster.accepted(dependent("aftercorr:" + array).arrayIndexes("0-1"));
    restore();
    cancel(array, "0");
    release(array);
    release(second);
    cluster.schedule();
    cluster.end(array, 0);
    assertEquals(1, cluster.schedule().starts().size());
    assertEquals(JobState.RUNNING, cluster.job(task(second, 1)).state());
    assertUndecided(task(second, 0));
  }

  @Test
  void aLongDependencyIsUndecidedToo() {
    JobId first = running(Fixture.batch());
    String others =
        Stream.generate(() -> ":" + cluster.accepted(Fixture.batch())).limit(60).collect(joining());
    JobId second = after("afterok:" + first + others);
    restore();
    release(second);
    lose(first);
    assertUndecided(second);
  }

  @Test
  void aTrueFailureOfTheLastAlternativeDoesNotCancelTheJob() {
    JobId first = running(Fixture.batch());
    JobId other = cluster.accepted(Fixture.batch());
    JobId second = after("afterok:" + first + "?afterok:" + other);
    restore();
    release(second);
    lose(first);
    release(other);
    cancel(other, null);
    assertUndecided(second);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aReportedFailureCounts(boolean shownBefore) {
    JobId first = running(Fixture.batch());
    JobId onSuccess = after("afterok:" + first);
    JobId onFailure = after("afternotok:" + first);
    restore();
    release(onSuccess);
    release(onFailure);
    if (shownBefore) {
      show(first);
    }
    cluster.end(first, 1 << 8);
    assertEquals(JobState.CANCELLED, cluster.job(onSuccess).state());
    assertNull(cluster.job(onFailure).request().dependency());
  }

  @Test
  void theFailureOfANewArrayCounts() {
    restore();
    JobId array = cluster.accepted(Fixture.batch().arrayIndexes("0-1"));
    JobId second = after("afternotok:" + array);
    cancel(array, null);
    assertNull(cluster.job(second).request().dependency());
  }

  @Test
  void theFailureOfANewArrayCountsEvenIfItsIdIsInDoubt() {
    restore();
    JobId array = cluster.accepted(Fixture.batch().arrayIndexes("0"));
    JobId second = after("afternotok:" + array);
    // as after a wrap of ids, or a takeover from a dead slurmctld
    cluster.show(
        state -> state.with(state.facts().toBuilder().lastIdInDoubt(second.value()).build()));
    cancel(array, null);
    assertNull(cluster.job(second).request().dependency());
  }

  @Test
  void theFailureOfAnArrayThatEndedBeforeTheBackupCounts() {
    JobId array = cluster.accepted(Fixture.batch().arrayIndexes("0-1"));
    cancel(array, null);
    restore();
    assertNull(cluster.job(after("afternotok:" + array)).request().dependency());
  }

  @ParameterizedTest
  @ValueSource(strings = {"afterok:%s", "afternotok:%s"})
  void aHandbackLearnsOfAnOpenConditionOnAnArrayWithACancelledTask(String dependency) {
    JobId array = cluster.accepted(Fixture.batch().arrayIndexes("0-2"));
    JobId second = after(dependency.formatted(array));
    restore();
    assertTrue(awaitsLostOutcome(second));
    cancel(array, "0");
    release(array);
    assertTrue(awaitsLostOutcome(second));
  }

  @ParameterizedTest
  @CsvSource({"afterok, 0", "afternotok, 0", "afterok, 0-2", "afternotok, 0-2"})
  void aCancelledTaskDecidesNothing(String kind, String tasks) {
    JobId array = cluster.accepted(Fixture.batch().arrayIndexes("0-2"));
    JobId second = after(kind + ":" + array + "_0");
    restore();
    cancel(array, tasks);
    release(second);
    assertUndecided(second);
  }

  @Test
  void aHandbackLearnsOfAnyTaskThatNoNodeHasReported() {
    JobId array = cluster.accepted(Fixture.batch().arrayIndexes("0-1"));
    cluster.schedule();
    JobId second = after("afterok:" + array);
    cluster.sendLaunch(array);
    cluster.sendLaunch(task(array, 0));
    RunningStep last = RunningStep.builder().jobId(array).stepId(BATCH_STEP).build();
    RunningStep first = last.toBuilder().jobId(task(array, 0)).build();
    cluster.register(N1, first, last);
    restore();
    cluster.register(N1, last);
    assertTrue(awaitsLostOutcome(second));
    cluster.register(N1, first, last);
    assertFalse(awaitsLostOutcome(second));
  }

  @Test
  void aReleasedArrayHasLostNoOutcome() {
    JobId array = cluster.accepted(Fixture.batch().arrayIndexes("0-2"));
    JobId second = after("afterok:" + array);
    restore();
    release(array);
    cluster.schedule();
    assertFalse(awaitsLostOutcome(second));
  }

  private boolean awaitsLostOutcome(JobId id) {
    return LostOutcomes.awaitedBy(cluster.state()).contains(cluster.job(id));
  }

  @Test
  void anyEndIsStillAnEnd() {
    JobId first = running(Fixture.batch());
    JobId second = after("afterany:" + first);
    restore();
    lose(first);
    assertNull(cluster.job(second).request().dependency());
  }

  private void assertUndecided(JobId id) {
    cluster.schedule();
    assertEquals(JobState.PENDING, cluster.job(id).state());
    assertEquals(JobReason.DEPENDENCY_NEVER_SATISFIED, cluster.job(id).reason());
    assertFalse(RequestFlag.KILL_INVALID_DEPENDENCY.isIn(cluster.job(id).request().bitFlags()));
    assertTrue(RequestFlag.KEEP_INVALID_DEPENDENCY.isIn(cluster.job(id).request().bitFlags()));
  }

  private static JobRequest.Builder dependent(String dependency) {
    return Fixture.batch()
        .dependency(dependency)
        .bitFlags(RequestFlag.KILL_INVALID_DEPENDENCY.bit());
  }

  private JobId after(String dependency) {
    return cluster.accepted(dependent(dependency));
  }

  private JobId task(JobId array, long task) {
    return cluster.state().arrays().task(array, task).orElseThrow();
  }

  private JobId running(JobRequest.Builder request) {
    JobId id = cluster.accepted(request);
    cluster.schedule();
    show(id);
    return id;
  }

  private void show(JobId id) {
    cluster.register(N1, RunningStep.builder().jobId(id).stepId(BATCH_STEP).build());
  }

  private void restore() {
    cluster.apply(RestoreCluster.builder().time(cluster.now()).idsSkipped(1000).build());
  }

  private void lose(JobId id) {
    for (int i = 0; i < 2; i++) {
      cluster.pass(100);
      cluster.register(N1);
    }
    assertEquals(JobState.NODE_FAIL, cluster.job(id).state());
    cleanUp(id);
  }

  private void cleanUp(JobId id) {
    cluster.apply(EpilogCompleted.builder().time(cluster.now()).jobId(id).node(N1).build());
  }

  private void release(JobId id) {
    cluster.update(Fixture.ROOT, id, JobChanges.builder().priority(NoVal.INFINITE));
  }

  private void cancel(JobId id, String tasks) {
    cluster.apply(
        SignalJob.builder()
            .time(cluster.now())
            .caller(Fixture.ROOT)
            .jobId(id)
            .arrayTasks(tasks)
            .signal(SIGKILL)
            .build());
  }

  private void runTimersAfter(long seconds) {
    cluster.pass(seconds);
    cluster.apply(TimePassed.builder().time(cluster.now()).build());
  }
}

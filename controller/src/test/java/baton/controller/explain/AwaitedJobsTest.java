package baton.controller.explain;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.apply.update.ArrayCommands;
import baton.controller.command.RestoreCluster;
import baton.controller.command.SignalJob;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.flag.RequestFlag;
import baton.controller.query.Requester;
import baton.controller.rules.limit.LimitedCluster;
import baton.protocol.type.Gid;
import baton.protocol.type.JobId;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import org.junit.jupiter.api.Test;

/** What a job inherits from those it waits for, without the help of a forecast. */
class AwaitedJobsTest {
  private final LimitedCluster limited = new LimitedCluster();
  private final Fixture cluster = limited.cluster;

  @Test
  void aSingletonNeedsWhatAnEarlierNamesakeNeeds() {
    cluster.accepted(tooLong().name("restart"));
    cluster.accepted(job().name("other"));
    JobId stuck = cluster.accepted(job().name("restart").dependency("singleton"));
    JobId free = cluster.accepted(job().name("other").dependency("singleton"));
    assertEquals(Outlook.WHEN_OTHERS_ACT, outlook(stuck));
    assertEquals(Outlook.YES, outlook(free));
  }

  @Test
  void oneStuckJobAmongManyIsEnough() {
    StringBuilder all = new StringBuilder("afterok:" + cluster.accepted(tooLong()));
    for (int i = 0; i < 25; i++) {
      all.append(':').append(cluster.accepted(job()));
    }
    assertEquals(Outlook.WHEN_OTHERS_ACT, outlook(after(all.toString())));
  }

  @Test
  void ofAlternativesTheBestDecides() {
    String first = "afterok:" + cluster.accepted(tooLong());
    JobId stuck = after(first + "?afterok:" + cluster.accepted(tooLong()));
    JobId free = after(first + "?afterok:" + cluster.accepted(job()));
    assertEquals(Outlook.WHEN_OTHERS_ACT, outlook(stuck));
    assertEquals(Outlook.YES, outlook(free));
  }

  @Test
  void aDeadlineEndsTheAwaitedJobButNotWithSuccess() {
    JobId ending = cluster.accepted(tooLong().deadline(cluster.now().plusSeconds(86_400)));
    assertEquals(Outlook.YES, outlook(after("afterany:" + ending)));
    assertEquals(Outlook.WHEN_OTHERS_ACT, outlook(after("afterok:" + ending)));
  }

  @Test
  void aftercorrLooksAtTheTaskOfTheSameNumber() {
    JobId array = cluster.accepted(tooLong().arrayIndexes("1-3%1"));
    cluster.schedule();
    JobId running = cluster.state().arrays().task(array, 1).orElseThrow();
    assertEquals(JobState.RUNNING, cluster.job(running).state());
    JobId free = cluster.accepted(job().arrayIndexes("1-3").dependency("aftercorr:" + array));
    JobId stuck = cluster.accepted(job().arrayIndexes("2-3").dependency("aftercorr:" + array));
    assertEquals(Outlook.YES, outlook(cluster.state().arrays().task(free, 1).orElseThrow()));
    assertEquals(Outlook.WHEN_OTHERS_ACT, outlook(stuck));
  }

  @Test
  void oneFailedTaskHoldsAJobThatNeedsTheWholeArrayToSucceed() {
    JobId array = cluster.accepted(job().arrayIndexes("1-4%2"));
    JobId gather = after("afterok:" + array);
    JobId next = after("afterok:" + gather);
    JobId cleanUp = after("afterany:" + array);
    long kills = RequestFlag.KILL_INVALID_DEPENDENCY.bit();
    JobId killed = cluster.accepted(job().dependency("afterok:" + array).bitFlags(kills));
    JobId killedInTurn = cluster.accepted(job().dependency("afterok:" + killed).bitFlags(kills));
    JobId afterKilled = after("afterany:" + killed + ":" + killedInTurn);
    cluster.schedule();
    cluster.end(cluster.state().arrays().task(array, 1).orElseThrow(), 0);
    assertEquals(Outlook.YES, outlook(gather));

    cluster.end(cluster.state().arrays().task(array, 2).orElseThrow(), 7 << 8);
    assertEquals(Outlook.WHEN_OTHERS_ACT, outlook(gather));
    assertEquals(Outlook.WHEN_OTHERS_ACT, outlook(next));
    assertEquals(Outlook.YES, outlook(cleanUp));
    assertEquals(Outlook.YES, outlook(afterKilled));
  }

  @Test
  void aFailedTaskCountsAfterItsRecordIsGone() {
    JobId array = cluster.accepted(job().arrayIndexes("1-4"));
    JobId gather = after("afterok:" + array);
    Job head = ArrayCommands.remember(cluster.job(array).toBuilder(), 7 << 8).build();
    cluster.show(state -> state.with(head));
    assertEquals(Outlook.NEVER, outlook(gather));
  }

  @Test
  void aSuggestedChangeIsJudgedWithoutTheAwaitedJobs() {
    JobId id = after("afterok:" + cluster.accepted(tooLong()));
    assertEquals(Outlook.WHEN_OTHERS_ACT, outlook(id));
    assertTrue(Explainer.waitingHelps(cluster.state(), cluster.job(id), cluster.now()));
  }

  @Test
  void aDependencyThatCannotFailCancelsNoJob() {
    JobId hopeless = cluster.accepted(tooLong());
    long kills = RequestFlag.KILL_INVALID_DEPENDENCY.bit();
    JobId second = cluster.accepted(job().dependency("afterany:" + hopeless).bitFlags(kills));
    assertEquals(Outlook.WHEN_OTHERS_ACT, outlook(after("afterany:" + second)));
  }

  @Test
  void aCleanUpJobStartsBehindAnyNumberOfCancelledJobs() {
    JobId array = withFailedTask(job().arrayIndexes("1-2"));
    StringBuilder all = new StringBuilder("afterany");
    for (int i = 0; i < 150; i++) {
      all.append(':').append(cancelledUnlessOk(array));
    }
    assertEquals(Outlook.YES, outlook(after(all.toString())));
  }

  @Test
  void aFailedTaskCancelsNoJobWhileTheOtherTasksAreStuck() {
    JobId array = withFailedTask(tooLong().arrayIndexes("1-3%1"));
    assertEquals(Outlook.WHEN_OTHERS_ACT, outlook(after("afterany:" + cancelledUnlessOk(array))));
  }

  @Test
  void aMissedDeadlineCancelsTheNextJob() {
    JobId late = cluster.accepted(tooLong().deadline(cluster.now().plusSeconds(86_400)));
    assertEquals(Outlook.YES, outlook(after("afterany:" + cancelledUnlessOk(late))));
  }

  @Test
  void aLongHealthyPipelineDoesNotExcuseAHeldJob() {
    JobId last = cluster.accepted(job());
    for (int i = 0; i < 150; i++) {
      last = cancelledUnlessOk(last);
    }
    long kills = RequestFlag.KILL_INVALID_DEPENDENCY.bit();
    JobId held =
        cluster.accepted(job().dependency("afterok:" + last).bitFlags(kills).priorityAsked(0));
    assertEquals(Outlook.WHEN_OTHERS_ACT, outlook(after("afterany:" + held)));
  }

  @Test
  void anOutcomeThatARestoreHasLostIsNamed() {
    JobId first = cluster.accepted(job());
    JobId second = after("afternotok:" + first);
    cluster.apply(RestoreCluster.builder().time(cluster.now()).build());
    cluster.apply(
        SignalJob.builder().time(cluster.now()).caller(Fixture.ROOT).jobId(first).build());
    Requester root = new Requester(Uid.ROOT, Gid.of(0), true, Release.NEWEST, 0, cluster.now());
    assertEquals(
        "The job needs job "
            + first
            + " to fail, but a restore from a backup has lost that outcome.",
        Explainer.of(cluster.state(), root, null, cluster.job(second))
            .conditions()
            .getFirst()
            .text());
  }

  private JobId withFailedTask(JobRequest.Builder request) {
    JobId array = cluster.accepted(request);
    cluster.schedule();
    cluster.end(cluster.state().arrays().task(array, 1).orElseThrow(), 7 << 8);
    return array;
  }

  private JobId cancelledUnlessOk(JobId awaited) {
    long kills = RequestFlag.KILL_INVALID_DEPENDENCY.bit();
    return cluster.accepted(job().dependency("afterok:" + awaited).bitFlags(kills));
  }

  private JobId after(String dependency) {
    return cluster.accepted(job().dependency(dependency));
  }

  private Outlook outlook(JobId id) {
    limited.partition(one -> one.maxTimeMinutes(60));
    return Explainer.outlook(cluster.state(), cluster.job(id), cluster.now());
  }

  private static JobRequest.Builder tooLong() {
    return job().timeLimitMinutes(600);
  }

  private static JobRequest.Builder job() {
    return Fixture.batch().timeLimitMinutes(10).memoryPerCpu(true);
  }
}

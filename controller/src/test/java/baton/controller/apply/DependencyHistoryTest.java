package baton.controller.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import baton.controller.command.EpilogCompleted;
import baton.controller.command.JobChanges;
import baton.controller.command.RequeueJob;
import baton.controller.command.SignalJob;
import baton.controller.command.SubmitJob;
import baton.controller.command.UpdateJob;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeName;
import baton.controller.model.job.DependencyExpression;
import baton.controller.rules.job.Dependencies;
import baton.controller.rules.job.JobArrays;
import baton.controller.rules.job.JobLifecycle;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Test;

/**
 * slurmctld judges every dependency at each cycle, and Baton only when something happens. Whatever
 * users do, a fresh look must find nothing new.
 */
final class DependencyHistoryTest {
  private static final int SIGKILL = 9;
  private static final int COMMANDS = 60;
  private static final List<String> KINDS =
      List.of("after", "afterok", "afternotok", "afterany", "aftercorr");

  private final Fixture cluster = Fixture.withNodes(1);
  private final Random random = new Random();

  @RepeatedTest(200)
  void noDependencyIsOutOfDate(RepetitionInfo repetition) {
    random.setSeed(repetition.getCurrentRepetition());
    cluster.accepted(Fixture.batch());
    for (int i = 0; i < COMMANDS; i++) {
      act(pick(List.copyOf(cluster.state().jobs().values())));
      Dependencies.Known known = Dependencies.Known.of(cluster.state());
      for (Job job : cluster.state().pendingJobs()) {
        if (job.request().dependency() != null) {
          assertEquals(
              Dependencies.judge(known, job, cluster.now()).remaining(),
              job.request().dependency(),
              "job " + job.id() + " after command " + i);
          assertNoTaskWaitsForAnEndedJob(known, job);
        }
      }
    }
  }

  /** A waiting array is one record, but aftercorr is decided for each task. */
  private static void assertNoTaskWaitsForAnEndedJob(Dependencies.Known known, Job job) {
    DependencyExpression open = DependencyExpression.of(job.request().dependency());
    if (!JobArrays.isUnsplit(job) || open.isHopeless()) {
      return;
    }
    List<JobId> arrays = Dependencies.corresponding(open);
    job.arrayPendingTasks().toBitSet().stream()
        .forEach(task -> assertFalse(Dependencies.standsAlone(known, arrays, task), open.text()));
    for (JobId array : arrays) {
      assertFalse(
          known.jobs().values().stream()
              .filter(other -> other.id().equals(array) || other.arrayJobId().equals(array))
              .allMatch(JobLifecycle::isCompleted),
          open.text());
    }
  }

  @Test
  void failedTaskOfAnEndedArrayFailsOnlyItsCounterpart() {
    JobId first = cluster.accepted(Fixture.batch().arrayIndexes("0-2"));
    for (int task = 0; task < 3; task++) {
      cluster.schedule();
      JobId id = cluster.state().arrays().task(first, task).orElseThrow();
      cluster.end(id, task == 1 ? 256 : 0);
      finish(cluster.job(id));
    }
    cluster.accepted(Fixture.batch().arrayIndexes("0-4").dependency("aftercorr:" + first));

    Map<Long, Dependencies.Status> tasks = new TreeMap<>();
    for (Job job : cluster.state().pendingJobs()) {
      tasks.put(job.arrayTaskId(), Dependencies.standing(job));
    }
    assertEquals("{0=MET, 1=NEVER, 2=MET, 3=NEVER, 4=NEVER}", tasks.toString());
  }

  private void act(Job job) {
    String task =
        JobArrays.isHead(job) && random.nextBoolean() ? pick(List.of("0", "1", "2")) : null;
    switch (random.nextInt(10)) {
      case 0, 1 -> submit(job.id() + (task == null ? "" : "_" + task));
      case 2 ->
          cluster.apply(
              SignalJob.builder()
                  .time(cluster.now())
                  .caller(Fixture.ALICE)
                  .jobId(job.id())
                  .arrayTasks(task)
                  .signal(SIGKILL)
                  .build());
      case 3 ->
          cluster.apply(
              RequeueJob.builder()
                  .time(cluster.now())
                  .caller(Fixture.ALICE)
                  .jobId(job.id())
                  .arrayTasks(task)
                  .build());
      case 4 -> update(job, task, JobChanges.builder().name(pick(List.of("a", "b"))));
      case 5 -> update(job, task, JobChanges.builder().priority(pick(List.of(0L, NoVal.INFINITE))));
      case 6 -> {
        cluster.pass(150); // a requeued job may start again
        cluster.schedule();
      }
      case 7 -> {
        JobId other = pick(List.copyOf(cluster.state().jobs().keys()));
        update(job, task, JobChanges.builder().dependency(pick(KINDS) + ":" + other));
      }
      default -> finish(job);
    }
  }

  private void submit(String other) {
    String condition = pick(KINDS) + ":" + other;
    JobRequest request =
        Fixture.batch()
            .name(pick(List.of("a", "b")))
            .arrayIndexes(random.nextBoolean() ? "0-2" : null)
            .dependency(pick(Arrays.asList(null, "singleton", condition, condition)))
            .build();
    cluster.apply(
        SubmitJob.builder().time(cluster.now()).caller(Fixture.ALICE).request(request).build());
  }

  private void update(Job job, String task, JobChanges.Builder changes) {
    cluster.apply(
        UpdateJob.builder()
            .time(cluster.now())
            .caller(Fixture.ALICE)
            .jobId(job.id())
            .arrayTasks(task)
            .changes(changes.build())
            .build());
  }

  private void finish(Job job) {
    if (JobLifecycle.isRunning(job)) {
      cluster.end(job.id(), pick(List.of(0L, 256L)));
    }
    for (NodeName node : job.completingNodes()) {
      cluster.apply(
          EpilogCompleted.builder().time(cluster.now()).jobId(job.id()).node(node).build());
    }
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}

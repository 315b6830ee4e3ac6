package baton.controller.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.command.EpilogCompleted;
import baton.controller.command.JobChanges;
import baton.controller.command.RequeueJob;
import baton.controller.command.SignalJob;
import baton.controller.command.SubmitJob;
import baton.controller.command.UpdateJob;
import baton.controller.lifecycle.job.Dependencies;
import baton.controller.lifecycle.job.JobArrays;
import baton.controller.lifecycle.job.JobLifecycle;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeName;
import baton.protocol.type.NoVal;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;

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
        }
      }
    }
  }

  private void act(Job job) {
    String task =
        JobArrays.isHead(job) && random.nextBoolean() ? pick(List.of("0", "1", "2")) : null;
    switch (random.nextInt(9)) {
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

package baton.controller.scheduler;

import baton.controller.apply.Fixture;
import baton.controller.command.JobChanges;
import baton.controller.command.RequeueJob;
import baton.controller.command.SignalJob;
import baton.controller.command.UpdateJob;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.job.SignalNumbers;
import baton.controller.rules.job.JobArrays;
import java.time.Instant;
import java.util.List;
import java.util.Random;

/**
 * Gives the jobs of a {@link RandomCluster} arrays and dependencies. A job's comment keeps the
 * dependency that it was submitted with.
 */
public final class RandomWorkflows {
  private static final int MOST_TASKS = 5;
  private static final long EXIT_1 = 1 << 8;
  private static final List<String> KINDS =
      List.of("after", "afterany", "afterok", "afterok", "afternotok", "aftercorr", "singleton");

  private final Random random;
  private final Fixture fixture;

  public RandomWorkflows(RandomCluster cluster, Random random) {
    this.random = random;
    this.fixture = cluster.fixture();
    cluster.addOptions(this::link);
  }

  private JobRequest.Builder link(JobRequest.Builder request) {
    if (random.nextInt(4) == 0) {
      request.arrayIndexes(
          random.nextInt(2) + "-" + (1 + random.nextInt(MOST_TASKS - 1)) + "%" + random.nextInt(3));
    }
    if (!fixture.state().jobs().isEmpty() && random.nextInt(3) == 0) {
      String dependency = term();
      if (random.nextInt(4) == 0) {
        dependency += (random.nextBoolean() ? "," : "?") + term();
      }
      request.dependency(dependency).comment(dependency);
    }
    return request.name("job" + random.nextInt(3));
  }

  private String term() {
    String kind = KINDS.get(random.nextInt(KINDS.size()));
    List<Job> jobs = List.copyOf(fixture.state().jobs().values());
    Job other = jobs.get(random.nextInt(jobs.size()));
    if (kind.equals("singleton")) {
      return kind;
    }
    if (!JobArrays.isPart(other)) {
      return kind + ":" + other.id();
    }
    boolean isWhole = kind.equals("aftercorr") || random.nextInt(3) > 0;
    return kind + ":" + other.arrayJobId() + (isWhole ? "" : "_1");
  }

  /** Some jobs and tasks fail, or are cancelled, requeued or changed. */
  public void liveOn() {
    for (Job job : List.copyOf(fixture.state().jobs().values())) {
      if (random.nextInt(6) == 0) {
        disturb(fixture.job(job.id()));
      }
    }
  }

  private void disturb(Job job) {
    Instant now = fixture.now();
    String tasks =
        JobArrays.isHead(job) && random.nextInt(3) > 0 ? "" + random.nextInt(MOST_TASKS) : null;
    UpdateJob.Builder update = UpdateJob.builder().time(now).caller(Fixture.ROOT).jobId(job.id());
    switch (random.nextInt(5)) {
      case 0 ->
          fixture.apply(
              SignalJob.builder()
                  .time(now)
                  .caller(Fixture.ROOT)
                  .jobId(job.id())
                  .arrayTasks(tasks)
                  .signal(SignalNumbers.SIGKILL)
                  .build());
      case 1 ->
          fixture.apply(
              RequeueJob.builder()
                  .time(now)
                  .caller(Fixture.ROOT)
                  .jobId(job.id())
                  .arrayTasks(tasks)
                  .build());
      case 2 ->
          fixture.apply(
              update
                  .changes(JobChanges.builder().arrayThrottle(random.nextInt(3)).build())
                  .build());
      case 3 ->
          fixture.apply(
              update
                  .arrayTasks(tasks)
                  .changes(JobChanges.builder().mailUser("alice").build())
                  .build());
      default -> {
        if (job.state() == JobState.RUNNING) {
          fixture.end(job.id(), EXIT_1);
        }
      }
    }
  }
}

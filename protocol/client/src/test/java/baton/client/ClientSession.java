package baton.client;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The client's side of bin/e2e/client, on a real cluster. {@code ClientSession FILE} submits a job
 * for each line of options in the file, and prints the id or the refusal. It then checks the other
 * calls. {@code ClientSession} alone submits one job, and prints its owner.
 */
final class ClientSession {
  private static final Duration PATIENCE = Duration.ofMinutes(3);

  private ClientSession() {}

  public static void main(String[] words) throws Exception {
    try (Slurm slurm = Slurm.connect()) {
      if (words.length == 0) {
        System.out.println(
            slurm.job(slurm.submit(BatchJob.command("true").hold().build())).orElseThrow().uid());
        return;
      }
      for (String options : Files.readAllLines(Path.of(words[0]))) {
        try {
          System.out.println(
              slurm.submit(
                  BatchJob.script("#!/bin/sh\n#SBATCH " + options + "\n. ./body\n").build()));
        } catch (RefusedException refused) {
          System.out.println(refused.getMessage());
        }
      }
      cluster(slurm);
      changes(slurm);
      ends(slurm);
    }
  }

  private static void cluster(Slurm slurm) throws Exception {
    List<Node> nodes = slurm.nodes();
    expect(List.of("n1", "n2"), nodes.stream().map(Node::name).sorted().toList());
    expect(List.of(4, 4), nodes.stream().map(Node::cpus).toList());
    expect(
        List.of("maintenance"),
        nodes.stream().filter(Node::isDrain).flatMap(node -> node.reason().stream()).toList());
    Partition main =
        slurm.partitions().stream().filter(Partition::isDefault).findFirst().orElseThrow();
    expect(List.of("n1", "n2"), main.nodes());
    expect(Optional.of(Duration.ofDays(2)), main.maxTime());
    expect(Optional.empty(), slurm.job(JobId.of(99_999)));
    try {
      slurm.cancel(JobId.of(99_999));
      throw new AssertionError("a job that does not exist was cancelled");
    } catch (RefusedException refused) {
      expect("Invalid job id specified", refused.getMessage());
    }
  }

  private static void changes(Slurm slurm) throws Exception {
    JobId id =
        slurm.submit(BatchJob.command("sleep 600").hold().timeLimit(Duration.ofHours(1)).build());
    expect(Optional.of("JobHeldUser"), slurm.job(id).orElseThrow().reason());
    slurm.update(id, JobUpdate.builder().name("größer").timeLimit(Duration.ofMinutes(30)).build());
    Job changed = slurm.job(id).orElseThrow();
    expect("größer", changed.name());
    expect(Optional.of(Duration.ofMinutes(30)), changed.timeLimit());
    expect(true, slurm.jobsOfUser(changed.uid()).stream().anyMatch(job -> job.id().equals(id)));
    expect(true, slurm.jobs().stream().anyMatch(job -> job.id().equals(id)));
    JobId next = slurm.submit(BatchJob.command("true").dependency("afterany:" + id).build());
    slurm.update(next, JobUpdate.HOLD);
    expect(0L, slurm.job(next).orElseThrow().priority());
    slurm.update(id, JobUpdate.RELEASE);
    Deadline deadline = Deadline.after(PATIENCE);
    while (slurm.job(id).orElseThrow().state() == JobState.PENDING) {
      expect(true, deadline.pause(Duration.ofMillis(200)));
    }
    expect(List.of("n1"), slurm.job(id).orElseThrow().nodes());
    slurm.cancel(id);
    expect(JobState.CANCELLED, slurm.await(id, PATIENCE).state());
    slurm.cancel(id);
  }

  private static void ends(Slurm slurm) throws Exception {
    JobId array =
        slurm.submit(
            BatchJob.script("#!/bin/sh\n[ $SLURM_ARRAY_TASK_ID != \"$1\" ] || exit 3\n")
                .arguments("5")
                .array("4-6,9")
                .hold()
                .build());
    expect(List.of(4, 5, 6, 9), slurm.job(array).orElseThrow().pendingTasks());
    expect(array.withTask(6), slurm.job(array.withTask(6)).orElseThrow().id());
    expect(Optional.empty(), slurm.job(array.withTask(7)));
    slurm.update(array, JobUpdate.RELEASE);
    Job failed = slurm.await(array, PATIENCE);
    expect(array.withTask(5), failed.id());
    expect(OptionalInt.of(3), failed.exitCode());
    expect(JobState.COMPLETED, slurm.await(array.withTask(9), PATIENCE).state());
    expect(
        OptionalInt.of(9),
        slurm.await(slurm.submit(BatchJob.command("kill -9 $$").build()), PATIENCE).signal());
  }

  private static void expect(Object expected, Object found) {
    if (!expected.equals(found)) {
      throw new AssertionError("expected " + expected + ", but found " + found);
    }
  }
}

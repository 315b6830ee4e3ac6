package baton.controller.growth;

import baton.controller.apply.Fixture;
import baton.controller.command.Command;
import baton.controller.command.JobChanges;
import baton.controller.command.RequeueJob;
import baton.controller.command.SignalJob;
import baton.controller.command.UpdateJob;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import java.util.List;
import java.util.function.Function;

/** What one request asks of the tasks of an array, each of which has a record of its own. */
final class OfAllTasks {
  private static final int SIGKILL = 9;
  private static final int MAIL_AT_END = 0x2;
  private static final int TASKS_OF_A_NODE = 4;
  private static final JobId ARRAY = JobId.of(1);

  private OfAllTasks() {}

  static List<Event> events() {
    return List.of(
        event("running tasks are cancelled", OfAllTasks::kill),
        event(
            "running tasks go back to the queue",
            cluster ->
                RequeueJob.builder()
                    .time(cluster.now())
                    .caller(Fixture.ALICE)
                    .jobId(ARRAY)
                    .build()),
        event("waiting tasks are held", cluster -> priority(requeued(cluster), 0)),
        event(
            "held tasks are released",
            cluster -> {
              requeued(cluster).apply(priority(cluster, 0));
              return priority(cluster, NoVal.INFINITE);
            }),
        ofOneTask(
            "one task of many is cancelled",
            cluster -> kill(cluster).toBuilder().arrayTasks("7").build()),
        ofOneTask(
            "one task of many is held",
            cluster -> priority(requeued(cluster), 0).toBuilder().arrayTasks("7").build()),
        Event.ofOne(
            "a task ends of an array that others wait for",
            size -> {
              Fixture cluster = running(size);
              for (String kind : List.of("after", "afterany", "afterok", "aftercorr")) {
                cluster.accepted(Fixture.batch().dependency(kind + ":" + ARRAY));
              }
              return Events.command(cluster, AmongManyJobs.end(cluster, ARRAY));
            }));
  }

  private static Event event(String name, Function<Fixture, Command> request) {
    return Event.ofAll(name, size -> scene(size, request));
  }

  private static Event ofOneTask(String name, Function<Fixture, Command> request) {
    return Event.ofOne(name, size -> scene(size, request));
  }

  private static Runnable scene(int size, Function<Fixture, Command> request) {
    Fixture cluster = running(size);
    Command command = request.apply(cluster);
    return Events.command(cluster, command);
  }

  private static Fixture running(int tasks) {
    Fixture cluster = Events.cluster((tasks + TASKS_OF_A_NODE - 1) / TASKS_OF_A_NODE);
    cluster.accepted(
        Fixture.batch().arrayIndexes("0-" + (tasks - 1)).minCpus(1).mailType(MAIL_AT_END));
    while (cluster.state().jobs().size() < tasks) {
      cluster.schedule(); // a plan starts some of them
    }
    return cluster;
  }

  private static SignalJob kill(Fixture cluster) {
    return SignalJob.builder()
        .time(cluster.now())
        .caller(Fixture.ALICE)
        .jobId(ARRAY)
        .signal(SIGKILL)
        .build();
  }

  /** Tasks that have run keep their records. */
  private static Fixture requeued(Fixture cluster) {
    cluster.apply(
        RequeueJob.builder().time(cluster.now()).caller(Fixture.ALICE).jobId(ARRAY).build());
    return cluster;
  }

  private static UpdateJob priority(Fixture cluster, long priority) {
    return UpdateJob.builder()
        .time(cluster.now())
        .caller(Fixture.ROOT)
        .jobId(ARRAY)
        .changes(JobChanges.builder().priority(priority).build())
        .build();
  }
}

package baton.controller.growth;

import baton.controller.apply.Fixture;
import baton.controller.command.EpilogCompleted;
import baton.controller.command.SignalJob;
import baton.controller.model.NodeName;
import baton.protocol.type.JobId;
import java.util.List;

/**
 * What happens to a job on all nodes. Its record lists the nodes that still clean up, so each
 * node's report copies that list once: it may cost that, and no more.
 */
final class OfAWideJob {
  private static final int SIGKILL = 9;
  private static final JobId JOB = JobId.of(1);

  private OfAWideJob() {}

  static List<Event> events() {
    return List.of(
        Event.ofAll(
            "a job on all nodes is cancelled",
            size -> {
              Fixture cluster = running(size);
              return Events.command(cluster, kill(cluster));
            }),
        Event.ofAll(
            "one node of a job on all nodes has cleaned up",
            size -> {
              Fixture cluster = running(size);
              cluster.apply(kill(cluster));
              return Events.command(
                  cluster,
                  EpilogCompleted.builder()
                      .time(cluster.now())
                      .jobId(JOB)
                      .node(NodeName.of("n" + size / 2))
                      .build());
            }));
  }

  private static Fixture running(int size) {
    Fixture cluster = Events.cluster(size);
    cluster.accepted(Fixture.batch().minNodes(size).minCpus(size));
    cluster.schedule();
    if (cluster.state().index().holdings().size() != size) {
      throw new IllegalStateException("the job does not hold all nodes");
    }
    return cluster;
  }

  private static SignalJob kill(Fixture cluster) {
    return SignalJob.builder()
        .time(cluster.now())
        .caller(Fixture.ALICE)
        .jobId(JOB)
        .signal(SIGKILL)
        .build();
  }
}

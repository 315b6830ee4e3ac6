package baton.controller.growth;

import baton.controller.apply.Fixture;
import baton.controller.apply.TestSites;
import baton.controller.command.SuspendJob;
import baton.controller.command.TimePassed;
import baton.protocol.type.JobId;
import java.util.List;

/** Events in a cluster where two jobs take turns on every node. */
final class UnderGangScheduling {
  private UnderGangScheduling() {}

  static List<Event> events() {
    return List.of(
        Event.ofOne(
            "a job leaves its time slice to another",
            size -> {
              Fixture cluster = cluster(size);
              JobId first = cluster.state().jobs().keys().iterator().next();
              return Events.command(
                  cluster,
                  SuspendJob.builder()
                      .time(cluster.now())
                      .caller(Fixture.ROOT)
                      .jobId(first)
                      .build());
            }),
        Event.ofAll(
            "a time slice ends",
            size -> {
              Fixture cluster = cluster(size);
              cluster.pass(30);
              return Events.command(
                  cluster, TimePassed.builder().time(cluster.now()).namesJobs(true).build());
            }));
  }

  private static Fixture cluster(int jobs) {
    int nodes = jobs / 2;
    Fixture cluster = Events.cluster(nodes);
    cluster.configure(TestSites::gangWithTwoRows);
    for (int i = 0; i < jobs; i++) {
      cluster.accepted(Fixture.batch().minCpus(4).taskCount(4));
    }
    cluster.schedule();
    if (cluster.state().index().subsets().gangSuspended().size() != nodes) {
      throw new IllegalStateException("not every node has a waiting job");
    }
    return cluster;
  }
}

package baton.controller.growth;

import baton.controller.apply.Fixture;
import baton.controller.command.ApplyPlan;
import baton.controller.command.JobStart;
import baton.controller.command.SuspendJob;
import baton.controller.command.TimePassed;
import baton.controller.model.Job;
import baton.controller.model.Partition;
import baton.controller.model.flag.OverSubscribeFlag;
import baton.controller.model.flag.PreemptFlag;
import baton.protocol.type.JobId;
import java.util.ArrayList;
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
    Partition shared =
        cluster.state().config().partitions().get(0).toBuilder()
            .maxShare(OverSubscribeFlag.FORCE.bit() | 2)
            .build();
    cluster.configure(
        config -> config.partitions(List.of(shared)).preemptMode(PreemptFlag.GANG.bit()));
    for (int i = 0; i < nodes; i++) {
      cluster.accepted(Fixture.batch().minCpus(4).taskCount(4));
    }
    // the second row copies the first, which saves a selection among all nodes for each job
    List<JobStart> second = new ArrayList<>();
    for (JobStart first : cluster.schedule().starts()) {
      Job job = cluster.job(cluster.accepted(Fixture.batch().minCpus(4).taskCount(4)));
      second.add(first.toBuilder().jobId(job.id()).version(job.version()).build());
    }
    cluster.apply(ApplyPlan.builder().time(cluster.now()).starts(second).build());
    if (cluster.state().index().subsets().gangSuspended().size() != nodes) {
      throw new IllegalStateException("not every node has a waiting job");
    }
    return cluster;
  }
}

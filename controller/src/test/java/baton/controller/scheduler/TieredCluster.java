package baton.controller.scheduler;

import baton.controller.apply.Fixture;
import baton.controller.command.EpilogCompleted;
import baton.controller.command.TimePassed;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.NodeName;
import baton.controller.model.Parameter;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.rules.preemption.PreemptMode;
import baton.protocol.type.JobId;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Nodes of four cores, on which the jobs of partition high cancel those of partition low. */
final class TieredCluster {
  final Fixture cluster;

  /**
   * @param lines more lines of slurm.conf
   */
  TieredCluster(int nodes, String... lines) {
    cluster = Fixture.withNodes(nodes);
    List<Parameter> parameters =
        Fixture.parameters(
            Stream.concat(Stream.of(lines), Stream.of("PreemptType=preempt/partition_prio")));
    Partition.Builder all = Partition.builder().members(cluster.state().order().names());
    List<Partition> partitions =
        List.of(
            all.name(PartitionName.of("low")).priorityTier(1).build(),
            all.name(PartitionName.of("high")).priorityTier(2).build());
    cluster.configure(config ->
        config
            .release("26.05")
            .schedulerType("sched/backfill")
            .preemptMode(PreemptMode.CANCEL.bit())
            .parameters(parameters)
            .partitions(partitions));
  }

  void change(String partition, UnaryOperator<Partition.Builder> how) {
    List<Partition> partitions =
        cluster.state().config().partitions().stream()
            .map(one ->
                one.name().value().equals(partition) ? how.apply(one.toBuilder()).build() : one)
            .toList();
    cluster.configure(config -> config.partitions(partitions));
  }

  /** A job of an hour, on as few nodes as possible. */
  static JobRequest.Builder job(String partition, int cpus) {
    return Fixture.batch()
        .partitions(List.of(PartitionName.of(partition)))
        .minCpus(cpus)
        .taskCount(cpus)
        .minNodes((cpus + 3) / 4)
        .maxNodes((cpus + 3) / 4)
        .timeLimitMinutes(60);
  }

  JobId planned(JobRequest.Builder request) {
    JobId id = cluster.accepted(request);
    cluster.schedule();
    return id;
  }

  void submitTogether(JobRequest.Builder... components) {
    cluster.submitTogether(components);
  }

  /** Lets a minute pass, which allows another wave of victims. Ended jobs clean up. */
  void passMinute() {
    passMinute(cluster);
  }

  static void passMinute(Fixture cluster) {
    cluster.pass(60);
    cluster.apply(TimePassed.builder().time(cluster.now()).build());
    for (Job job : cluster.state().jobs().values()) {
      for (NodeName node : job.completingNodes()) {
        cluster.apply(
            EpilogCompleted.builder().time(cluster.now()).jobId(job.id()).node(node).build());
        cluster.apply(
            Scheduler.quickPlan(cluster.state(), cluster.now(), Budget.unlimited())
                .toCommand(cluster.now()));
        cluster.schedule();
      }
    }
    cluster.schedule();
  }

  List<JobId> victims() {
    return cluster.state().jobs().values().stream()
        .filter(job -> job.preemptTime() != null || job.state() == JobState.PREEMPTED)
        .map(Job::id)
        .toList();
  }
}

package baton.controller.web.metrics;

import baton.controller.model.Job;
import baton.controller.model.JobState;
import baton.controller.model.NodeState;
import baton.controller.model.Partition;
import baton.controller.model.flag.PartitionStateFlag;
import baton.controller.query.tally.JobGroup;
import baton.controller.query.tally.NodeFigures;
import baton.controller.rules.job.JobWords;
import java.util.List;

/** The names that JonTK/slurm-exporter serves and its dashboards query. */
final class JontkFamily {
  private static final List<Gauge<Census>> CLUSTER =
      List.of(
          new Gauge<>("cluster_nodes_total", all -> all.nodes().size()),
          new Gauge<>("cluster_cpus_total", all -> cpus(all.nodes())),
          new Gauge<>("cluster_jobs_total", all -> all.jobs().sum().records()));
  private static final List<Gauge<List<NodeFigures>>> PARTITION =
      List.of(
          new Gauge<>("partition_nodes_total", List::size),
          new Gauge<>("partition_cpus_total", JontkFamily::cpus));
  private static final List<Gauge<NodeFigures>> NODE =
      List.of(
          new Gauge<>("node_cpus_total", node -> node.info().cpus()),
          new Gauge<>("node_cpus_allocated", node -> node.info().allocatedCpus()),
          new Gauge<>(
              "node_memory_total_bytes", node -> node.info().realMemory() * Census.BYTES_PER_MIB),
          new Gauge<>(
              "node_memory_allocated_bytes",
              node -> node.info().allocatedMemory() * Census.BYTES_PER_MIB));

  private JontkFamily() {}

  static String text(Census census) {
    Exposition out = new Exposition("slurm_");
    out.gauges(CLUSTER, Labels.of("cluster", census.state().config().clusterName()), census);
    census
        .byPartition(census.nodes())
        .forEach((name, nodes) -> out.gauges(PARTITION, Labels.of("partition", name), nodes));
    for (Partition partition : census.state().partitions().values()) {
      Labels labels = Labels.of("partition", partition.name().value());
      out.gauge(
          "partition_info",
          labels.and("state", PartitionStateFlag.stateName(partition.stateUp())),
          1);
    }
    census.nodes().forEach(node -> node(out, node));
    census.listedJobs().forEach(job -> job(out, job));
    return out.text();
  }

  /** A node is listed under its first partition only, so that sums over nodes are right. */
  private static void node(Exposition out, NodeFigures node) {
    Labels labels =
        Labels.of("node", node.name())
            .and("partition", node.partitions().stream().findFirst().orElse(""));
    out.gauges(NODE, labels, node);
    Labels state = labels.and("state", node.base().name());
    out.gauge("node_state", state, node.base() == NodeState.DOWN ? 0 : 1);
    out.gauge("node_info", state.and("reason", BoundedNames.shortened(node.info().reason())), 1);
  }

  private static void job(Exposition out, Job job) {
    JobGroup group = JobGroup.of(job);
    Labels labels =
        Labels.of("job_id", Long.toString(job.id().value()))
            .and("job_name", BoundedNames.shortened(job.request().name()))
            .and("user", group.user())
            .and("partition", BoundedNames.shortened(group.shownPartitions()))
            .and("state", JobWords.state(job.state()));
    out.gauge("job_state", labels, job.state() == JobState.RUNNING ? 1 : 0);
    out.gauge("job_info", labels.and("account", BoundedNames.shortened(group.account())), 1);
  }

  private static long cpus(List<NodeFigures> nodes) {
    return Census.sum(nodes, node -> node.info().cpus());
  }
}

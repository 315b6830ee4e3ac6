package baton.controller.web.metrics;

import baton.controller.model.JobState;
import baton.controller.model.flag.NodeFlag;
import baton.controller.query.tally.JobSum;
import baton.controller.query.tally.JobTotals;
import baton.controller.query.tally.NodeFigures;
import baton.protocol.message.ReservationInfo;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The names of the exporter in oracle-quickstart/oci-hpc that its dashboard queries. */
final class OciFamily {
  private static final List<Gauge<List<NodeFigures>>> CLUSTER =
      List.of(
          new Gauge<>("cpus_total", nodes -> Census.sum(nodes, node -> node.info().cpus())),
          new Gauge<>(
              "effective_cpus_total",
              nodes -> Census.sum(nodes, node -> node.info().effectiveCpus())),
          new Gauge<>("gpus_total", nodes -> Census.sum(nodes, NodeFigures::gpus)));
  private static final List<Gauge<JobSum>> PARTITION =
      List.of(
          new Gauge<>("partition_jobs_cpus_total", JobSum::cpus),
          new Gauge<>("partition_jobs_gpus_total", JobSum::gpus),
          new Gauge<>("partition_jobs_nodes_total", JobSum::nodes));
  private static final List<Gauge<JobSum>> USER =
      List.of(
          new Gauge<>("alloc_cpus_user_count", JobSum::cpus),
          new Gauge<>("alloc_gpus_user_count", JobSum::gpus),
          new Gauge<>("alloc_nodes_user_count", JobSum::nodes));
  private static final List<Gauge<ReservationInfo>> RESERVATION =
      List.of(
          new Gauge<>("active_reservations_nodes_total", ReservationInfo::nodeCount),
          new Gauge<>("active_reservations_cores_total", ReservationInfo::coreCount));

  /** Where slurmrestd's word is not the flag's name. */
  private static final Map<NodeFlag, String> FLAG_WORDS =
      Map.of(NodeFlag.NO_RESPOND, "NOT_RESPONDING", NodeFlag.INVALID_REGISTRATION, "INVALID_REG");

  private OciFamily() {}

  static String text(Census census) {
    Exposition out = new Exposition("slurm_");
    List<NodeFigures> nodes = census.nodes();
    out.gauges(CLUSTER, Labels.of("cluster_name", census.state().config().clusterName()), nodes);
    states(nodes)
        .forEach((word, count) -> out.gauge("node_state_count", Labels.of("state", word), count));
    census
        .jobsByPartition()
        .forEach(
            (name, jobs) -> out.gauges(PARTITION, Labels.of("partition", name), running(jobs)));
    census
        .jobsByUser()
        .forEach((name, jobs) -> out.gauges(USER, Labels.of("user", name), running(jobs)));
    for (ReservationInfo one : census.reservations()) {
      if (census.now().getEpochSecond() < one.endTime()) {
        out.gauges(RESERVATION, Labels.of("reservation", one.name()), one);
      }
    }
    return out.text();
  }

  /** A node counts under its base state and under each of its flags. */
  private static Map<String, Long> states(List<NodeFigures> nodes) {
    Map<String, Long> counts = new TreeMap<>();
    nodes.forEach(node -> counts.merge(node.base().name(), 1L, Long::sum));
    for (NodeFlag flag : NodeFlag.values()) {
      long count = Census.count(nodes, node -> node.has(flag));
      if (count > 0) {
        counts.put(FLAG_WORDS.getOrDefault(flag, flag.name()), count);
      }
    }
    return counts;
  }

  private static JobSum running(JobTotals jobs) {
    return jobs.sum(group -> group.state() == JobState.RUNNING);
  }
}

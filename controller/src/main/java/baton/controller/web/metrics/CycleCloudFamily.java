package baton.controller.web.metrics;

import baton.controller.model.flag.JobFlag;
import baton.controller.model.flag.NodeFlag;
import baton.controller.query.tally.JobTotals;
import baton.controller.query.tally.NodeFigures;
import baton.controller.query.tally.NodeStanding;
import baton.protocol.message.SchedulingStatistics;
import baton.protocol.type.HostList;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The names of the exporter in Azure/cyclecloud-slurm, except those about Azure. */
final class CycleCloudFamily {
  private static final List<Gauge<SchedulingStatistics>> SDIAG =
      List.of(
          new Gauge<>("sdiag_server_thread_count", SchedulingStatistics::serverThreadCount),
          new Gauge<>("sdiag_agent_queue_size", SchedulingStatistics::agentQueueSize),
          new Gauge<>("sdiag_dbd_agent_queue_size", SchedulingStatistics::slurmdbdQueueSize),
          new Gauge<>(
              "sdiag_main_mean_depth_cycle",
              all -> Diagnostics.mean(all.scheduleCycleDepth(), all.scheduleCycleCount())));

  /** Here the name is the value of the label {@code type}. */
  private static final List<Gauge<SchedulingStatistics>> CYCLE_TIMES =
      List.of(
          new Gauge<>("last", SchedulingStatistics::scheduleCycleLast),
          new Gauge<>("max", SchedulingStatistics::scheduleCycleMax),
          new Gauge<>(
              "mean", all -> Diagnostics.mean(all.scheduleCycleSum(), all.scheduleCycleCount())));

  /** A flag for which sinfo adds a sign to the state gives the state its name. The first wins. */
  private static final List<Map.Entry<NodeFlag, String>> SIGNS =
      List.of(
          Map.entry(NodeFlag.MAINTENANCE, "maintenance_reservation"),
          Map.entry(NodeFlag.REBOOT_ISSUED, "reboot_issued"),
          Map.entry(NodeFlag.REBOOT_REQUESTED, "pending_reboot"),
          Map.entry(NodeFlag.POWERING_UP, "powering_up"),
          Map.entry(NodeFlag.POWERING_DOWN, "powering_down"),
          Map.entry(NodeFlag.POWERED_DOWN, "powered_off"),
          Map.entry(NodeFlag.POWER_DOWN, "pending_power_down"),
          Map.entry(NodeFlag.NO_RESPOND, "not_responding"));

  private CycleCloudFamily() {}

  static String text(Census census, Diagnostics diagnostics, EndedJobs ended) {
    Exposition out = new Exposition("");
    SchedulingStatistics scheduling = diagnostics.scheduling();
    out.gauges(SDIAG, Labels.NONE, scheduling);
    for (Gauge<SchedulingStatistics> time : CYCLE_TIMES) {
      out.gauge(
          "sdiag_main_cycle_time_us",
          Labels.of("type", time.name()),
          time.value().applyAsLong(scheduling));
    }
    census
        .byPartition(census.nodes())
        .forEach((name, nodes) -> nodes(out, Labels.of("partition", name), nodes));
    census.jobsByPartition().forEach((name, jobs) -> jobs(out, Labels.of("partition", name), jobs));
    ended
        .count(census)
        .forEach(
            (labels, count) -> out.counter("sacct_terminal_jobs_total", labels, (double) count));
    return out.text();
  }

  private static void nodes(Exposition out, Labels partition, List<NodeFigures> nodes) {
    Map<Labels, List<String>> lines = new LinkedHashMap<>();
    for (NodeFigures node : nodes) {
      Labels labels =
          partition
              .and("state", state(node))
              .and("reason", BoundedNames.shortened(node.info().reason()));
      lines.computeIfAbsent(labels, any -> new ArrayList<>()).add(node.name());
    }
    lines.forEach(
        (labels, names) -> {
          String list = BoundedNames.shortened(HostList.of(names).ranged());
          out.gauge("sinfo_partition_nodes_state", labels.and("node_list", list), names.size());
        });
  }

  private static String state(NodeFigures node) {
    if (node.standing() != NodeStanding.MAINT) {
      for (Map.Entry<NodeFlag, String> sign : SIGNS) {
        if (node.has(sign.getKey())) {
          return sign.getValue();
        }
      }
    }
    return node.standing().word();
  }

  /** Those that squeue lists. */
  private static void jobs(Exposition out, Labels partition, JobTotals jobs) {
    jobs.where(group -> !group.isFinished() || JobFlag.COMPLETING.isIn(group.flags()))
        .by(group -> group.shownState().toLowerCase(Locale.ROOT))
        .forEach(
            (state, own) ->
                out.gauge(
                    "squeue_partition_jobs_state",
                    partition.and("state", state),
                    own.sum().records()));
  }
}

package baton.controller.web.metrics;

import baton.controller.model.flag.JobFlag;
import baton.controller.query.tally.JobTotals;
import baton.controller.query.tally.NodeFigures;
import baton.protocol.message.SchedulingStatistics;
import baton.protocol.type.HostList;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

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

  /** Where sinfo appends one of these to a state, it gives the state its name. */
  private static final Map<String, String> SUFFIXES =
      Map.of(
          "$", "maintenance_reservation",
          "^", "reboot_issued",
          "@", "pending_reboot",
          "#", "powering_up",
          "%", "powering_down",
          "~", "powered_off",
          "!", "pending_power_down",
          "*", "not_responding",
          "-", "planned_backfill");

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
    census
        .jobsByPartitionList()
        .forEach((name, jobs) -> jobs(out, Labels.of("partition", name), jobs));
    ended
        .count(census)
        .forEach(
            (labels, count) -> out.counter("sacct_terminal_jobs_total", labels, (double) count));
    return out.text();
  }

  private static void nodes(Exposition out, Labels partition, List<NodeFigures> nodes) {
    Map<Labels, List<String>> lines = new LinkedHashMap<>();
    for (NodeFigures node : nodes) {
      String reason = Objects.requireNonNullElse(node.info().reason(), "none");
      Labels labels =
          partition.and("state", state(node)).and("reason", BoundedNames.shortened(reason));
      lines.computeIfAbsent(labels, any -> new ArrayList<>()).add(node.name());
    }
    lines.forEach((labels, names) -> {
      String list = BoundedNames.shortened(HostList.of(names).ranged());
      out.gauge("sinfo_partition_nodes_state", labels.and("node_list", list), names.size());
    });
  }

  private static String state(NodeFigures node) {
    return SUFFIXES.getOrDefault(node.suffix(), node.standing().word() + node.suffix());
  }

  /** Those that squeue lists. */
  private static void jobs(Exposition out, Labels partition, JobTotals jobs) {
    jobs.where(group -> !group.isFinished() || JobFlag.COMPLETING.isIn(group.flags()))
        .by(group -> group.shownState().toLowerCase(Locale.ROOT))
        .forEach((state, own) ->
            out.gauge(
                "squeue_partition_jobs_state", partition.and("state", state), own.sum().records()));
  }
}

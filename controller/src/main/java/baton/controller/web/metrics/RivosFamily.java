package baton.controller.web.metrics;

import baton.controller.model.Association;
import baton.controller.model.accounting.TresAmounts;
import baton.controller.query.tally.JobGroup;
import baton.controller.query.tally.JobSum;
import baton.controller.query.tally.JobTotals;
import baton.controller.query.tally.NodeFigures;
import baton.protocol.message.LicenseInfo;
import baton.protocol.message.SchedulingStatistics;
import baton.protocol.type.NoVal;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;

/**
 * The names of rivosinc/prometheus-slurm-exporter that public dashboards query. They expect a
 * release after 1.7, which reads {@code squeue -r} and the compact states of {@code sinfo}.
 */
final class RivosFamily {
  private static final double LOAD_SCALE = 100;
  private static final long CPU_TRES = 1;
  private static final long MEMORY_TRES = 2;

  private RivosFamily() {}

  static String text(Census census, Diagnostics diagnostics) {
    Exposition out = new Exposition("slurm_");
    nodes(out, census);
    jobs(out, census);
    limits(out, census);
    for (LicenseInfo license : census.licenses()) {
      VpensoReports.licenses(out, "lic_", Labels.of("name", license.name()), license);
    }
    SchedulingStatistics scheduling = diagnostics.scheduling();
    out.gauge("backfill_cycle_count", scheduling.backfillCycleCount());
    out.gauge("backfill_last_depth", scheduling.backfillLastDepth());
    out.gauge("daemon_thread_count", scheduling.serverThreadCount());
    out.gauge("dbd_agent_queue_size", scheduling.slurmdbdQueueSize());
    for (Diagnostics.Requests one : diagnostics.byType()) {
      out.gauge("rpc_msg_type_count", Labels.of("type", one.name()), one.count());
      out.gauge("rpc_msg_type_avg_time", Labels.of("type", one.name()), one.meanMicros());
    }
    for (Diagnostics.Requests one : diagnostics.byUser()) {
      out.gauge("rpc_user_count", Labels.of("user", one.name()), one.count());
      out.gauge("rpc_user_total_time", Labels.of("user", one.name()), one.micros());
    }
    return out.text();
  }

  private static void nodes(Exposition out, Census census) {
    NodeFigures.Usage cpus = NodeFigures.Usage.sum(census.nodes(), NodeFigures::allCpus);
    out.gauge("cpus_total", cpus.total());
    out.gauge("cpus_idle", cpus.idle());
    byState(Labels.NONE, census.nodes())
        .forEach((labels, nodes) -> {
          out.gauge("node_count_per_state", labels, nodes.size());
          out.gauge("cpus_per_state", labels, Census.sum(nodes, node -> node.allCpus().total()));
        });
    census
        .byPartition(census.nodes())
        .forEach((name, nodes) -> partition(out, Labels.of("partition", name), nodes));
  }

  private static void partition(Exposition out, Labels partition, List<NodeFigures> nodes) {
    NodeFigures.Usage cpus = NodeFigures.Usage.sum(nodes, NodeFigures::allCpus);
    out.gauge("partition_total_cpus", partition, cpus.total());
    out.gauge("partition_idle_cpus", partition, cpus.idle());
    long load =
        Census.sum(
            nodes, node -> node.info().cpuLoad() == NoVal.NO_VAL ? 0 : node.info().cpuLoad());
    out.gauge("partition_cpu_load", partition, load / LOAD_SCALE);
    byState(partition, nodes)
        .forEach((labels, own) -> {
          out.gauge("partition_node_count", labels, own.size());
          long used = Census.sum(own, node -> node.info().allocatedCpus());
          out.gauge("partition_alloc_cpus", labels, used);
        });
  }

  private static Map<Labels, List<NodeFigures>> byState(Labels labels, List<NodeFigures> nodes) {
    Map<Labels, List<NodeFigures>> parts = new LinkedHashMap<>();
    nodes.stream()
        .collect(
            Collectors.groupingBy(
                node -> node.standing().compact() + node.suffix(),
                TreeMap::new,
                Collectors.toList()))
        .forEach((state, own) -> parts.put(labels.and("state", state), own));
    return parts;
  }

  private static void jobs(Exposition out, Census census) {
    eachState(
        "username",
        census.jobsByUser(),
        (labels, sum) -> {
          out.gauge("user_state_total", labels, sum.tasks());
          out.gaugeUnlessZero("user_cpu_alloc", labels, sum.cpus());
          out.gaugeUnlessZero("user_mem_alloc", labels, bytes(sum.memoryMiB()));
        });
    eachState(
        "account",
        census.jobsByAccount(),
        (labels, sum) -> {
          out.gauge("account_job_state_total", labels, sum.tasks());
          out.gaugeUnlessZero("account_job_state_cpu_alloc", labels, sum.cpus());
          out.gaugeUnlessZero("account_job_state_mem_alloc", labels, bytes(sum.memoryMiB()));
        });
    eachState(
        "partition",
        census.jobsByPartitionList(),
        (labels, sum) -> out.gauge("partition_job_state_total", labels, sum.tasks()));
    census
        .pendingByReason()
        .forEach((reason, jobs) ->
            out.gauge("pending_reason_total", Labels.of("reason", reason), jobs.sum().tasks()));
  }

  private static void eachState(
      String label, Map<String, JobTotals> parts, BiConsumer<Labels, JobSum> write) {
    parts.forEach((name, jobs) ->
        jobs.by(JobGroup::shownState)
            .forEach((state, own) ->
                write.accept(Labels.of(label, name).and("state", state), own.sum())));
  }

  private static void limits(Exposition out, Census census) {
    for (Association one : census.state().accounting().associations().values()) {
      if (one.user() != null && !one.user().isEmpty()) {
        continue;
      }
      Labels labels = Labels.of("account", one.account());
      TresAmounts limits = Objects.requireNonNullElse(one.groupTres(), TresAmounts.NONE);
      if (limits.of(CPU_TRES, -1) >= 0) {
        out.gauge("account_cpu_limit", labels, limits.of(CPU_TRES, -1));
      }
      if (limits.of(MEMORY_TRES, -1) >= 0) {
        out.gauge("account_mem_limit", labels, bytes(limits.of(MEMORY_TRES, -1)));
      }
      if (one.groupSubmitJobs() < NoVal.NO_VAL) {
        out.gauge("account_job_limit", labels, one.groupSubmitJobs());
      }
    }
  }

  private static long bytes(long mebibytes) {
    return mebibytes * Census.BYTES_PER_MIB;
  }
}

package baton.controller.web.metrics;

import baton.controller.model.JobReason;
import baton.controller.query.tally.JobGroup;
import baton.controller.query.tally.JobSum;
import baton.controller.query.tally.JobTotals;
import baton.controller.query.tally.NodeFigures;
import baton.controller.query.tally.NodeStanding;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.jobcomp.ReasonText;
import baton.protocol.message.AssociationShares;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/**
 * The names of vpenso/prometheus-slurm-exporter, and those that its successors added. The exporters
 * parse Slurm's commands, so states are the words of {@code sinfo} and {@code squeue -r}.
 */
final class VpensoFamily {
  /** Each counts the nodes whose state starts with it. */
  private static final List<String> NODE_STATES =
      List.of("alloc", "comp", "down", "drain", "err", "fail", "idle", "maint", "mix", "resv");

  private static final List<String> JOB_STATES =
      List.of(
          "cancelled",
          "completed",
          "completing",
          "configuring",
          "failed",
          "node_fail",
          "pending",
          "preempted",
          "running",
          "suspended",
          "timeout");

  private final Census census;
  private final Exposition out;

  /** True for SckyzO/slurm_exporter, which splits the same names by partition and user. */
  private final boolean split;

  private VpensoFamily(Census census, Exposition out, boolean split) {
    this.census = census;
    this.out = out;
    this.split = split;
  }

  static String text(
      Census census, Diagnostics diagnostics, List<AssociationShares> shares, boolean split) {
    Exposition out = new Exposition("slurm_");
    VpensoFamily family = new VpensoFamily(census, out, split);
    family.resources();
    family.nodes();
    family.queue();
    family.owners("user", census.jobsByUser());
    family.owners("account", census.jobsByAccount());
    VpensoReports.scheduler(out, diagnostics);
    VpensoReports.shares(out, shares);
    VpensoReports.licenses(out, census);
    VpensoReports.reservations(out, census);
    String release = EmulatedRelease.of(census.state().config()).toString();
    out.gauge("info", Labels.of("type", "general").and("version", release), 1);
    return out.text();
  }

  static boolean isIn(NodeFigures node, String state) {
    return state.equals("resv")
        ? node.standing() == NodeStanding.RESERVED
        : node.standing().word().startsWith(state);
  }

  private void resources() {
    List<NodeFigures> nodes = census.nodes();
    out.gauge("nodes_total", nodes.size());
    usage("cpus", "alloc", Labels.NONE, NodeFigures.Usage.sum(nodes, NodeFigures::allCpus));
    NodeFigures.Usage gpus = NodeFigures.Usage.sum(nodes, this::clusterGpus);
    usage("gpus", "alloc", Labels.NONE, gpus);
    out.gauge(
        "gpus_utilization", Labels.NONE, gpus.allocated() / (double) Math.max(1, gpus.total()));
    Map<String, JobTotals> jobs = census.jobsByPartition();
    census
        .byPartition(nodes)
        .forEach((name, own) -> {
          Labels labels = Labels.of("partition", name);
          NodeFigures.Usage cpus = NodeFigures.Usage.sum(own, NodeFigures::allCpus);
          usage("partition_cpus", "allocated", labels, cpus);
          NodeFigures.Usage devices = NodeFigures.Usage.sum(own, NodeFigures::gpuUsage);
          usage("partition_gpus", "allocated", labels, devices);
          out.gauge("partition_jobs_pending", labels, in(jobs.get(name), "PENDING").tasks());
          out.gauge("partition_jobs_running", labels, in(jobs.get(name), "RUNNING").tasks());
        });
  }

  /**
   * vpenso's exporter calls every GPU idle that is not in use. SckyzO's calls all GPUs of a node
   * "other", even those in use, unless the node is idle, mixed or allocated.
   */
  private NodeFigures.Usage clusterGpus(NodeFigures node) {
    NodeFigures.Usage gpus = node.gpuUsage();
    if (!split) {
      return new NodeFigures.Usage(gpus.allocated(), gpus.total() - gpus.allocated(), 0);
    }
    return switch (node.standing()) {
      case IDLE, MIXED, ALLOCATED -> gpus;
      default -> new NodeFigures.Usage(0, 0, gpus.total());
    };
  }

  private void usage(String name, String allocated, Labels labels, NodeFigures.Usage usage) {
    out.gauge(name + "_" + allocated, labels, usage.allocated());
    out.gauge(name + "_idle", labels, usage.idle());
    out.gauge(name + "_other", labels, usage.unavailable());
    out.gauge(name + "_total", labels, usage.total());
  }

  private void nodes() {
    if (!split) {
      nodeStates(Labels.NONE, census.nodes());
      census.nodes().forEach(node -> node(Labels.NONE, node));
      return;
    }
    census
        .byPartition(census.nodes())
        .forEach((name, nodes) -> {
          Labels partition = Labels.of("partition", name);
          nodes.forEach(node -> node(partition, node));
          nodes.stream()
              .collect(Collectors.groupingBy(VpensoFamily::features))
              .forEach((set, own) -> nodeStates(partition.and("active_feature_set", set), own));
        });
  }

  private static String features(NodeFigures node) {
    String features = Objects.requireNonNullElse(node.info().activeFeatures(), "null");
    return Arrays.stream(features.split(",", -1)).sorted().collect(Collectors.joining(","));
  }

  private void nodeStates(Labels labels, List<NodeFigures> nodes) {
    for (String state : NODE_STATES) {
      out.gauge("nodes_" + state, labels, Census.count(nodes, node -> isIn(node, state)));
    }
  }

  private void node(Labels partition, NodeFigures node) {
    Labels labels =
        partition.and("node", node.name()).and("status", node.standing().word() + node.suffix());
    usage("node_cpu", "alloc", labels, node.allCpus());
    out.gauge("node_mem_alloc", labels, node.info().allocatedMemory());
    out.gauge("node_mem_total", labels, node.info().realMemory());
    out.gauge("node_status", labels, 1);
  }

  private void queue() {
    Map<String, JobTotals> byState = census.jobs().by(JobGroup::shownState);
    for (String state : JOB_STATES) {
      JobTotals jobs = byState.getOrDefault(state.toUpperCase(Locale.ROOT), JobTotals.NONE);
      out.gauge("jobs_" + state, queuedJobs(jobs.sum()));
      if (!split || jobs.rows().isEmpty()) {
        queued(state, Labels.NONE, jobs.sum());
      } else {
        jobs.byEach(this::queueLabels).forEach((labels, part) -> queued(state, labels, part.sum()));
      }
    }
    JobSum dependent = census.jobs().sum(group -> group.reason() == JobReason.DEPENDENCY);
    out.gauge("queue_pending_dependency", queuedJobs(dependent));
    out.gauge("jobs_cores_pending", queuedCpus(in(census.jobs(), "PENDING")));
    out.gauge("jobs_cores_running", queuedCpus(in(census.jobs(), "RUNNING")));
  }

  private void queued(String state, Labels labels, JobSum sum) {
    out.gauge("queue_" + state, labels, queuedJobs(sum));
    if (state.equals("pending") || state.equals("running")) {
      out.gauge("cores_" + state, labels, queuedCpus(sum));
    }
  }

  /** For the queue alone, SckyzO's exporter runs squeue without -r: a pending array is one line. */
  private long queuedJobs(JobSum sum) {
    return split ? sum.records() : sum.tasks();
  }

  private long queuedCpus(JobSum sum) {
    return split ? sum.recordCpus() : sum.cpus();
  }

  private List<Labels> queueLabels(JobGroup group) {
    Labels user = Labels.of("user", census.userLabel(group.user()));
    String reason = group.isPending() ? ReasonText.of(group.reason()) : null;
    return group.partitions().stream()
        .map(partition -> user.and("partition", partition).and("reason", reason))
        .toList();
  }

  private void owners(String kind, Map<String, JobTotals> parts) {
    parts.forEach((name, jobs) -> {
      Labels labels = Labels.of(kind, name);
      JobSum running = in(jobs, "RUNNING");
      out.gaugeUnlessZero(kind + "_jobs_pending", labels, in(jobs, "PENDING").tasks());
      out.gaugeUnlessZero(kind + "_jobs_running", labels, running.tasks());
      out.gaugeUnlessZero(kind + "_jobs_suspended", labels, in(jobs, "SUSPENDED").tasks());
      out.gaugeUnlessZero(kind + "_cpus_running", labels, running.cpus());
      out.gaugeUnlessZero(kind + "_gpus_running", labels, running.gpus());
    });
  }

  private static JobSum in(JobTotals jobs, String state) {
    return jobs.sum(group -> group.shownState().equals(state));
  }
}

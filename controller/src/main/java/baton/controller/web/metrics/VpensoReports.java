package baton.controller.web.metrics;

import baton.controller.model.NodeState;
import baton.controller.model.flag.NodeFlag;
import baton.controller.query.tally.NodeFigures;
import baton.protocol.message.AssociationShares;
import baton.protocol.message.LicenseInfo;
import baton.protocol.message.ReservationInfo;
import baton.protocol.message.SchedulingStatistics;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** What the vpenso family takes from {@code sdiag}, {@code sshare} and {@code scontrol show}. */
final class VpensoReports {
  private static final int SECONDS_PER_MINUTE = 60;
  private static final int MOST_ASSOCIATIONS = 10_000;

  private VpensoReports() {}

  static void scheduler(Exposition out, Diagnostics diagnostics) {
    SchedulingStatistics all = diagnostics.scheduling();
    long passes = all.scheduleCycleCount();
    long backfills = all.backfillCycleCount();
    long minutes = (all.requestTime() - all.requestTimeStart()) / SECONDS_PER_MINUTE;
    BiConsumer<String, Long> gauge = (name, value) -> out.gauge("scheduler_" + name, value);
    gauge.accept("threads", all.serverThreadCount());
    gauge.accept("queue_size", all.agentQueueSize());
    gauge.accept("dbd_queue_size", all.slurmdbdQueueSize());
    gauge.accept("last_cycle", all.scheduleCycleLast());
    gauge.accept("mean_cycle", Diagnostics.mean(all.scheduleCycleSum(), passes));
    gauge.accept("cycle_per_minute", Diagnostics.mean(passes, minutes));
    gauge.accept("backfill_last_cycle", all.backfillCycleLast());
    gauge.accept("backfill_mean_cycle", Diagnostics.mean(all.backfillCycleSum(), backfills));
    gauge.accept("backfill_depth_mean", Diagnostics.mean(all.backfillDepthSum(), backfills));
    gauge.accept("backfilled_jobs_since_start_total", all.backfilledJobs());
    gauge.accept("backfilled_jobs_since_cycle_total", all.backfilledJobsLast());
    gauge.accept("backfilled_heterogeneous_total", all.backfilledHetJobs());
    gauge.accept("jobs_submitted", all.jobsSubmitted());
    gauge.accept("jobs_started", all.jobsStarted());
    gauge.accept("jobs_completed", all.jobsCompleted());
    gauge.accept("jobs_canceled", all.jobsCanceled());
    gauge.accept("jobs_failed", all.jobsFailed());
    requests(out, "rpc_stats", "operation", diagnostics.byType());
    requests(out, "user_rpc_stats", "user", diagnostics.byUser());
  }

  private static void requests(
      Exposition out, String name, String label, List<Diagnostics.Requests> all) {
    for (Diagnostics.Requests one : all) {
      Labels labels = Labels.of(label, one.name());
      out.gauge(name, labels, one.count());
      out.gauge(name + "_avg_time", labels, one.meanMicros());
      out.gauge(name + "_total_time", labels, one.micros());
    }
  }

  /** A user with an association for each partition is shown with the first. */
  static void shares(Exposition out, List<AssociationShares> shares) {
    Set<Labels> seen = new HashSet<>();
    for (AssociationShares one : shares) {
      boolean isUser = one.user() != 0;
      String name = isUser ? "user_fairshare" : "account_fairshare";
      Labels labels =
          isUser
              ? Labels.of("account", one.parent()).and("user", one.name())
              : Labels.of("account", one.name());
      if (seen.size() < MOST_ASSOCIATIONS && seen.add(labels)) {
        out.gauge(name, labels, ratio(one.fairShareFactor()));
        out.gauge(name + "_norm_shares", labels, ratio(one.sharesNormalized()));
        out.gauge(name + "_norm_usage", labels, ratio(one.usageNormalized()));
        out.gauge(name + "_raw_usage_cpu_seconds", labels, one.usageRaw());
      }
    }
  }

  /** Where sshare leaves the column empty, the exporters say 0. */
  private static double ratio(double value) {
    return value >= 0 && value <= 1 ? value : 0;
  }

  static void licenses(Exposition out, Census census) {
    for (LicenseInfo license : census.licenses()) {
      licenses(out, "license_", Labels.of("license", license.name()), license);
    }
  }

  static void licenses(Exposition out, String prefix, Labels labels, LicenseInfo license) {
    out.gauge(prefix + "total", labels, license.total());
    out.gauge(prefix + "used", labels, license.inUse());
    out.gauge(prefix + "free", labels, Math.max(0, license.total() - license.inUse()));
    out.gauge(prefix + "reserved", labels, license.reserved());
  }

  static void reservations(Exposition out, Census census) {
    long now = census.now().getEpochSecond();
    for (ReservationInfo one : census.reservations()) {
      Labels labels = Labels.of("reservation_name", one.name());
      boolean isActive = one.startTime() <= now && now < one.endTime();
      Labels details =
          labels
              .and("state", isActive ? "ACTIVE" : "INACTIVE")
              .and("users", BoundedNames.shortened(one.users()))
              .and("nodes", BoundedNames.shortened(one.nodeList()))
              .and("partition", one.partition());
      out.gauge("reservation_info", details, 1);
      out.gauge("reservation_start_time_seconds", labels, one.startTime());
      out.gauge("reservation_end_time_seconds", labels, one.endTime());
      out.gauge("reservation_node_count", labels, one.nodeCount());
      out.gauge("reservation_core_count", labels, one.coreCount());
    }
    census.nodes().stream()
        .filter(node -> node.info().reservationName() != null)
        .collect(Collectors.groupingBy(node -> node.info().reservationName()))
        .forEach((name, nodes) -> reservedNodes(out, Labels.of("reservation", name), nodes));
  }

  private static void reservedNodes(Exposition out, Labels labels, List<NodeFigures> nodes) {
    BiConsumer<String, Predicate<NodeFigures>> count =
        (name, is) -> out.gauge("reservation_nodes_" + name, labels, Census.count(nodes, is));
    count.accept("alloc", node -> node.base() == NodeState.ALLOCATED);
    count.accept("mix", node -> node.base() == NodeState.MIXED);
    count.accept("idle", node -> node.base() == NodeState.IDLE);
    count.accept("down", node -> node.base() == NodeState.DOWN);
    count.accept("drain", node -> node.has(NodeFlag.DRAIN));
    count.accept("healthy", NodeFigures::takesJobs);
  }
}

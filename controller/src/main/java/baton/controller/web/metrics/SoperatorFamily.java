package baton.controller.web.metrics;

import baton.controller.model.Job;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeState;
import baton.controller.model.flag.NodeFlag;
import baton.controller.query.tally.JobGroup;
import baton.controller.query.tally.NodeFigures;
import baton.controller.rules.job.JobArrays;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.job.JobWords;
import baton.controller.rules.jobcomp.ReasonText;
import baton.protocol.message.NodeInfo;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The names of nebius/soperator that its dashboards query: a series for each node and job. */
final class SoperatorFamily {
  private static final int MOST_JOB_NODES = 50_000;
  private static final int MOST_TASK_CHARACTERS = 64;

  private static final Map<String, NodeFlag> FLAGS_IF_SET =
      new TreeMap<>(
          Map.ofEntries(
              Map.entry("state_is_completing", NodeFlag.COMPLETING),
              Map.entry("state_is_fail", NodeFlag.FAIL),
              Map.entry("state_is_planned", NodeFlag.PLANNED),
              Map.entry("state_is_not_responding", NodeFlag.NO_RESPOND),
              Map.entry("state_is_invalid", NodeFlag.INVALID_REGISTRATION),
              Map.entry("state_is_cloud", NodeFlag.CLOUD),
              Map.entry("state_is_power_down", NodeFlag.POWER_DOWN),
              Map.entry("state_is_power_drain", NodeFlag.POWER_DRAIN),
              Map.entry("state_is_powered_down", NodeFlag.POWERED_DOWN),
              Map.entry("state_is_powering_down", NodeFlag.POWERING_DOWN),
              Map.entry("state_is_powering_up", NodeFlag.POWERING_UP),
              Map.entry("state_is_power_up", NodeFlag.POWER_UP)));

  private static final List<NodeFlag> POWER_SAVING =
      List.of(
          NodeFlag.POWER_DOWN,
          NodeFlag.POWER_DRAIN,
          NodeFlag.POWERING_DOWN,
          NodeFlag.POWERED_DOWN,
          NodeFlag.POWER_UP,
          NodeFlag.POWERING_UP);

  private SoperatorFamily() {}

  static String text(Census census, Diagnostics diagnostics, NodeHistory history) {
    Exposition out = new Exposition("slurm_");
    census.nodes().forEach(node -> node(out, node));
    history.observe(census.nodes(), census.now());
    history.write(out);
    jobs(out, census);
    out.gauge("controller_server_thread_count", diagnostics.scheduling().serverThreadCount());
    for (Diagnostics.Requests one : diagnostics.byType()) {
      requests(out, "controller_rpc", Labels.of("message_type", one.name()), one);
    }
    for (Diagnostics.Requests one : diagnostics.byUser()) {
      Labels labels = Labels.of("user", one.name()).and("user_id", Long.toString(one.id()));
      requests(out, "controller_rpc_user", labels, one);
    }
    return out.text();
  }

  private static void requests(
      Exposition out, String name, Labels labels, Diagnostics.Requests requests) {
    out.counter(name + "_calls_total", labels, (double) requests.count());
    double seconds = requests.micros() / Diagnostics.MICROS_PER_SECOND;
    out.counter(name + "_duration_seconds_total", labels, seconds);
  }

  private static void node(Exposition out, NodeFigures node) {
    NodeInfo info = node.info();
    Labels name = Labels.of("node_name", node.name());
    Labels labels =
        stateLabels(node)
            .and("instance_id", info.instanceId())
            .and("is_unavailable", isUnavailable(node) ? "true" : null)
            .and("reservation_name", info.reservationName())
            .and("address", info.nodeAddress())
            .and("reason", BoundedNames.shortened(info.reason()))
            .and("comment", BoundedNames.shortened(info.comment()));
    for (Map.Entry<String, NodeFlag> flag : FLAGS_IF_SET.entrySet()) {
      labels = node.has(flag.getValue()) ? labels.and(flag.getKey(), true) : labels;
    }
    out.gauge("node_info", labels, 1);
    out.gauge("node_cpus_total", name, info.cpus());
    out.gauge("node_cpus_allocated", name, info.allocatedCpus());
    long unit = Census.BYTES_PER_MIB;
    out.gauge("node_memory_total_bytes", name, info.realMemory() * unit);
    out.gauge("node_memory_allocated_bytes", name, info.allocatedMemory() * unit);
  }

  static Labels stateLabels(NodeFigures node) {
    return Labels.of("node_name", node.name())
        .and("state_base", node.base().name())
        .and("state_is_drain", node.has(NodeFlag.DRAIN))
        .and("state_is_maintenance", node.has(NodeFlag.MAINTENANCE))
        .and("state_is_reserved", node.has(NodeFlag.RESERVED));
  }

  /** A node that power saving switches has not failed, and is not unavailable. */
  static boolean isSwitched(NodeFigures node) {
    return POWER_SAVING.stream().anyMatch(node::has);
  }

  static boolean isUnavailable(NodeFigures node) {
    if (isSwitched(node)) {
      return false;
    }
    return node.base() == NodeState.DOWN
        || node.base() == NodeState.UNKNOWN
        || (node.base() == NodeState.IDLE && node.has(NodeFlag.DRAIN))
        || node.has(NodeFlag.NO_RESPOND)
        || node.has(NodeFlag.FAIL)
        || node.has(NodeFlag.INVALID_REGISTRATION);
  }

  private static void jobs(Exposition out, Census census) {
    int jobNodes = 0;
    for (Job job : census.listedJobs()) {
      Labels id = Labels.of("job_id", Long.toString(job.id().value()));
      out.gauge("job_info", described(id, job), 1);
      if (job.allocation().isEmpty() || job.startTime() == null || JobLifecycle.isPending(job)) {
        continue;
      }
      boolean isActive = JobLifecycle.isActive(job);
      Instant end = isActive || job.endTime() == null ? census.now() : job.endTime();
      out.gauge("job_duration_seconds", id, Duration.between(job.startTime(), end).toSeconds());
      for (NodeAllocation share : job.allocation().get(0).nodes()) {
        if (jobNodes++ < MOST_JOB_NODES) {
          out.gauge("node_job", id.and("node_name", share.node().value()), 1);
        }
      }
    }
  }

  private static Labels described(Labels id, Job job) {
    JobGroup group = JobGroup.of(job);
    String tasks = tasks(job);
    return id.and("job_state", JobWords.state(job.state()))
        .and("job_state_reason", ReasonText.shownFor(job))
        .and("slurm_partition", BoundedNames.shortened(group.shownPartitions()))
        .and("job_name", BoundedNames.shortened(job.request().name()))
        .and("user_name", group.user())
        .and("user_id", Long.toString(group.uid().value()))
        .and("array_job_id", tasks == null ? null : Long.toString(job.arrayJobId().value()))
        .and("array_task_id", tasks)
        .and("submit_time", seconds(job.submitTime()))
        .and("start_time", group.isPending() ? null : seconds(job.startTime()))
        .and("end_time", group.isPending() ? null : seconds(job.endTime()))
        .and("finished_time", group.isFinished() ? seconds(job.endTime()) : null);
  }

  /** Null unless the job is part of an array. */
  private static String tasks(Job job) {
    if (JobArrays.isUnsplit(job)) {
      return JobArrays.text(job.arrayPendingTasks().toBitSet(), MOST_TASK_CHARACTERS);
    }
    return JobArrays.isTask(job) ? Long.toString(job.arrayTaskId()) : null;
  }

  private static String seconds(Instant time) {
    return time == null ? null : Long.toString(time.getEpochSecond());
  }
}

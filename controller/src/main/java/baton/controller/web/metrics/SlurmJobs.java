package baton.controller.web.metrics;

import baton.controller.model.JobReason;
import baton.controller.model.JobState;
import baton.controller.model.flag.JobFlag;
import baton.controller.query.tally.JobGroup;
import baton.controller.query.tally.JobSum;
import baton.controller.query.tally.JobTotals;
import baton.controller.query.tally.OccupiedNodes;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;

/**
 * slurmctld's metrics of jobs. It counts an array's tasks only while they wait, and memory in MiB.
 *
 * <p>Source of the behaviour: 26.05 src/slurmctld/statistics.c.
 */
final class SlurmJobs {
  private static final Map<String, Predicate<JobGroup>> COUNTED =
      new TreeMap<>(
          Map.ofEntries(
              in("bootfail", JobState.BOOT_FAIL),
              in("cancelled", JobState.CANCELLED),
              in("completed", JobState.COMPLETE),
              in("deadline", JobState.DEADLINE),
              in("failed", JobState.FAILED),
              in("node_failed", JobState.NODE_FAIL),
              in("outofmemory", JobState.OUT_OF_MEMORY),
              in("preempted", JobState.PREEMPTED),
              in("running", JobState.RUNNING),
              in("suspended", JobState.SUSPENDED),
              in("timeout", JobState.TIMEOUT),
              with("completing", JobFlag.COMPLETING),
              with("configuring", JobFlag.CONFIGURING),
              with("expediting", JobFlag.EXPEDITING),
              with("powerup_node", JobFlag.POWER_UP_NODE),
              with("requeued", JobFlag.REQUEUE),
              with("resizing", JobFlag.RESIZING),
              with("revoked", JobFlag.REVOKED),
              with("signaling", JobFlag.SIGNALING),
              Map.entry("finished", JobGroup::isFinished),
              Map.entry("started", group -> !group.isPending())));

  private SlurmJobs() {}

  static String ofCluster(Census census) {
    Exposition out = new Exposition("slurm_");
    out.gauge("jobs", census.jobs().sum().tasks());
    out.gauge("jobs_nodes_alloc", census.occupiedNodes().all());
    counts(out, "jobs_", Labels.NONE, census.jobs());
    return out.text();
  }

  static String ofOwners(Census census) {
    Exposition out = new Exposition("slurm_");
    OccupiedNodes nodes = census.occupiedNodes();
    Map<String, Integer> ofUsers = relabelled(nodes.byUser(), census::userLabel);
    owners(out, "user_jobs", "username", census.jobsByUser(), ofUsers);
    Map<String, Integer> ofAccounts = relabelled(nodes.byAccount(), census::accountLabel);
    owners(out, "account_jobs", "account", census.jobsByAccount(), ofAccounts);
    return out.text();
  }

  static void ofPartition(Exposition out, Labels labels, JobTotals jobs) {
    String name = "partition_jobs";
    JobSum unfinished =
        jobs.sum(group -> !group.isFinished() || JobFlag.COMPLETING.isIn(group.flags()));
    out.gauge(name, labels, unfinished.records());
    counts(out, name + "_", labels, jobs);
    JobTotals free = jobs.where(group -> !group.isHeld());
    out.gauge(name + "_max_job_nodes", labels, most(jobs, JobGroup::maxNodes));
    out.gauge(name + "_max_job_nodes_nohold", labels, most(free, JobGroup::maxNodes));
    out.gauge(name + "_min_job_nodes", labels, most(jobs, JobGroup::minNodes));
    out.gauge(name + "_min_job_nodes_nohold", labels, most(free, JobGroup::minNodes));
    JobSum tooLarge = jobs.sum(group -> group.reason() == JobReason.PARTITION_NODE_LIMIT);
    out.gauge(name + "_wait_part_node_limit", labels, tooLarge.records());
  }

  private static void owners(
      Exposition out,
      String name,
      String label,
      Map<String, JobTotals> parts,
      Map<String, Integer> nodes) {
    parts.forEach((owner, jobs) -> {
      Labels labels = Labels.of(label, owner);
      out.gauge(name, labels, jobs.sum().records());
      out.gauge(name + "_nodes_alloc", labels, nodes.getOrDefault(owner, 0));
      counts(out, name + "_", labels, jobs);
    });
  }

  private static void counts(Exposition out, String prefix, Labels labels, JobTotals jobs) {
    COUNTED.forEach((name, is) -> out.gauge(prefix + name, labels, jobs.sum(is).records()));
    out.gauge(prefix + "pending", labels, jobs.sum(JobGroup::isPending).tasks());
    out.gauge(prefix + "hold", labels, jobs.sum(JobGroup::isHeld).tasks());
    JobSum active = jobs.sum(JobGroup::isActive);
    out.gauge(prefix + "cpus_alloc", labels, active.cpus());
    out.gauge(prefix + "gpus_alloc", labels, active.gpus());
    out.gauge(prefix + "memory_alloc", labels, active.memoryMiB());
    // Baton has no federations and no burst buffers.
    out.gauge(prefix + "fed_requeued", labels, 0);
    out.gauge(prefix + "stageout", labels, 0);
  }

  private static Map<String, Integer> relabelled(
      Map<String, Integer> counts, UnaryOperator<String> label) {
    Map<String, Integer> byLabel = new HashMap<>();
    counts.forEach((name, count) -> byLabel.merge(label.apply(name), count, Integer::sum));
    return byLabel;
  }

  private static long most(JobTotals jobs, ToLongFunction<JobGroup> value) {
    return jobs.rows().stream().map(JobTotals.Row::group).mapToLong(value).max().orElse(0);
  }

  private static Map.Entry<String, Predicate<JobGroup>> in(String name, JobState state) {
    return Map.entry(name, group -> group.state() == state);
  }

  private static Map.Entry<String, Predicate<JobGroup>> with(String name, JobFlag flag) {
    return Map.entry(name, group -> flag.isIn(group.flags()));
  }
}

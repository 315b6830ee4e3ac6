package baton.controller.web.metrics;

import baton.controller.model.JobState;
import baton.controller.query.tally.JobSum;
import baton.controller.query.tally.JobTotals;
import baton.controller.query.tally.NodeFigures;
import baton.controller.query.tally.NodeStanding;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The cluster's figures in Baton's names. */
final class BatonFamily {
  private static final List<JobState> UNFINISHED =
      List.of(JobState.PENDING, JobState.RUNNING, JobState.SUSPENDED);

  /** What a reader may see. {@code owners} are the names of users and accounts. */
  record Shown(boolean nodes, boolean partitions, boolean jobs, boolean owners) {
    static final Shown ALL = new Shown(true, true, true, true);
    static final Shown NOTHING = new Shown(false, false, false, false);
  }

  private BatonFamily() {}

  static String text(Census census, Shown shown) {
    Exposition out = new Exposition("baton_");
    if (shown.nodes()) {
      nodes(out, "cluster", Labels.NONE, census.nodes());
    }
    if (shown.nodes() && shown.partitions()) {
      census
          .byPartition(census.nodes())
          .forEach((name, nodes) -> nodes(out, "partition", Labels.of("partition", name), nodes));
    }
    if (shown.jobs()) {
      jobs(out, "cluster", Labels.NONE, census.jobs());
      census
          .pendingByReason()
          .forEach((reason, jobs) ->
              out.gauge("cluster_pending_jobs", Labels.of("reason", reason), jobs.sum().tasks()));
    }
    if (shown.jobs() && shown.partitions()) {
      jobsBy(out, "partition", census.jobsByPartition());
    }
    if (shown.owners()) {
      jobsBy(out, "account", census.jobsByAccount());
      jobsBy(out, "user", census.jobsByUser());
    }
    return out.text();
  }

  private static void nodes(Exposition out, String scope, Labels labels, List<NodeFigures> nodes) {
    Map<NodeStanding, Integer> counts = new EnumMap<>(NodeStanding.class);
    nodes.forEach(node -> counts.merge(node.standing(), 1, Integer::sum));
    for (NodeStanding one : NodeStanding.values()) {
      if (one != NodeStanding.FUTURE) {
        out.gauge(scope + "_nodes", labels.and("state", one.word()), counts.getOrDefault(one, 0));
      }
    }
    usage(out, scope + "_cpus", labels, NodeFigures.Usage.sum(nodes, NodeFigures::cpus), 1);
    NodeFigures.Usage gpus = NodeFigures.Usage.sum(nodes, NodeFigures::gpuUsageWithShares);
    usage(out, scope + "_gpus", labels, gpus, 1);
    NodeFigures.Usage memory = NodeFigures.Usage.sum(nodes, NodeFigures::memory);
    usage(out, scope + "_memory_bytes", labels, memory, Census.BYTES_PER_MIB);
  }

  private static void usage(
      Exposition out, String name, Labels labels, NodeFigures.Usage usage, long unit) {
    out.gauge(name, labels.and("state", "allocated"), usage.allocated() * unit);
    out.gauge(name, labels.and("state", "idle"), usage.idle() * unit);
    out.gauge(name, labels.and("state", "unavailable"), usage.unavailable() * unit);
  }

  private static void jobsBy(Exposition out, String scope, Map<String, JobTotals> parts) {
    parts.forEach((name, jobs) -> jobs(out, scope, Labels.of(scope, name), jobs));
  }

  private static void jobs(Exposition out, String scope, Labels labels, JobTotals jobs) {
    for (JobState state : UNFINISHED) {
      JobSum sum = jobs.sum(group -> group.state() == state);
      Labels all = labels.and("state", state.name().toLowerCase(Locale.ROOT));
      out.gauge(scope + "_jobs", all, sum.tasks());
      out.gauge(scope + "_job_cpus", all, sum.cpus());
      out.gauge(scope + "_job_gpus", all, sum.gpus());
      out.gauge(scope + "_job_memory_bytes", all, sum.memoryMiB() * Census.BYTES_PER_MIB);
    }
  }
}

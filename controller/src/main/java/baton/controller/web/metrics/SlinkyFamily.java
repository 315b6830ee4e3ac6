package baton.controller.web.metrics;

import baton.controller.model.JobState;
import baton.controller.model.NodeState;
import baton.controller.query.tally.JobGroup;
import baton.controller.query.tally.JobSum;
import baton.controller.query.tally.JobTotals;
import baton.controller.query.tally.NodeFigures;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The names of SlinkyProject/slurm-exporter that its dashboard queries. All are gauges. */
final class SlinkyFamily {
  private SlinkyFamily() {}

  static String text(Census census) {
    Exposition out = new Exposition("slurm_");
    List<NodeFigures> nodes = census.nodes();
    out.gauge("nodes_total", nodes.size());
    for (NodeState base : List.of(NodeState.ALLOCATED, NodeState.IDLE, NodeState.MIXED)) {
      String name = "nodes_" + base.name().toLowerCase(Locale.ROOT) + "_total";
      out.gauge(name, Census.count(nodes, node -> node.base() == base));
    }
    out.gauge("jobs_total", census.jobs().sum().records());
    Map<String, JobTotals> byPartition = census.jobsByPartition();
    census
        .byPartition(nodes)
        .forEach((name, own) -> {
          Labels labels = Labels.of("partition", name);
          NodeFigures.Usage cpus = NodeFigures.Usage.sum(own, NodeFigures::allCpus);
          out.gauge("partition_nodes_total", labels, own.size());
          out.gauge("partition_nodes_cpus_total", labels, cpus.total());
          out.gauge("partition_nodes_cpus_alloc_total", labels, cpus.allocated());
          JobTotals jobs = byPartition.get(name);
          JobSum pending = jobs.sum(JobGroup::isPending);
          JobSum running = jobs.sum(group -> group.state() == JobState.RUNNING);
          out.gauge("partition_jobs_total", labels, jobs.sum().records());
          out.gauge("partition_jobs_pending_total", labels, pending.records());
          out.gauge("partition_jobs_running_total", labels, running.records());
        });
    return out.text();
  }
}

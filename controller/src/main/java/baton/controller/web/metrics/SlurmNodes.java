package baton.controller.web.metrics;

import baton.controller.model.NodeState;
import baton.controller.model.flag.NodeFlag;
import baton.controller.query.tally.JobGroup;
import baton.controller.query.tally.JobTotals;
import baton.controller.query.tally.NodeFigures;
import baton.protocol.type.NoVal;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * slurmctld's metrics of nodes and partitions. Memory is in MiB, even where the name says bytes.
 *
 * <p>Source of the behaviour: 26.05 src/slurmctld/statistics.c.
 */
final class SlurmNodes {
  /**
   * A count of nodes, and its names for the cluster and for a partition.
   *
   * @param ofCluster null if only partitions have it
   */
  private record Count(String ofCluster, String ofPartition, Predicate<NodeFigures> test) {
    Count(String name, Predicate<NodeFigures> test) {
      this(name, name, test);
    }
  }

  private static final List<Count> COUNTS =
      List.of(
          new Count("alloc", in(NodeState.ALLOCATED)),
          new Count("down", in(NodeState.DOWN)),
          new Count("future", in(NodeState.FUTURE)),
          new Count("idle", in(NodeState.IDLE)),
          new Count("mixed", in(NodeState.MIXED)),
          new Count("unknown", in(NodeState.UNKNOWN)),
          new Count("blocked", with(NodeFlag.BLOCKED)),
          new Count("cloud", with(NodeFlag.CLOUD)),
          new Count("completing", "cg", with(NodeFlag.COMPLETING)),
          new Count("drain", with(NodeFlag.DRAIN).and(node -> !runsJobs(node))),
          new Count("drained", with(NodeFlag.DRAIN).and(node -> !runsJobs(node))),
          new Count("draining", with(NodeFlag.DRAIN).and(SlurmNodes::runsJobs)),
          new Count("dyn_future", with(NodeFlag.DYNAMIC_FUTURE)),
          new Count("dyn_normal", with(NodeFlag.DYNAMIC_NORM)),
          new Count("external", with(NodeFlag.EXTERNAL)),
          new Count("fail", with(NodeFlag.FAIL)),
          new Count("invalid_reg", with(NodeFlag.INVALID_REGISTRATION)),
          new Count("maint", with(NodeFlag.MAINTENANCE)),
          new Count("noresp", "no_resp", with(NodeFlag.NO_RESPOND)),
          new Count("planned", with(NodeFlag.PLANNED)),
          new Count("power_down", with(NodeFlag.POWER_DOWN)),
          new Count("power_up", with(NodeFlag.POWER_UP)),
          new Count("powered_down", with(NodeFlag.POWERED_DOWN)),
          new Count(null, "powering_down", with(NodeFlag.POWERING_DOWN)),
          new Count("powering_up", with(NodeFlag.POWERING_UP)),
          new Count("reboot_issued", with(NodeFlag.REBOOT_ISSUED)),
          new Count("reboot_req", "reboot_requested", with(NodeFlag.REBOOT_REQUESTED)),
          new Count("resv", with(NodeFlag.RESERVED)));

  private SlurmNodes() {}

  static String ofNodes(Census census) {
    Exposition out = new Exposition("slurm_");
    List<NodeFigures> nodes = census.definedNodes();
    for (NodeFigures node : nodes) {
      Labels labels = Labels.of("node", node.name());
      out.gauge("node_cpus", labels, node.info().cpus());
      out.gauge("node_cpus_alloc", labels, node.info().allocatedCpus());
      out.gauge("node_cpus_effective", labels, node.info().effectiveCpus());
      out.gauge("node_cpus_idle", labels, freeCpus(node));
      out.gauge("node_gpus", labels, node.gpus());
      out.gauge("node_gpus_alloc", labels, node.allocatedGpus());
      out.gauge("node_memory_alloc_bytes", labels, node.info().allocatedMemory());
      out.gauge("node_memory_effective_bytes", labels, effectiveMemory(node));
      out.gauge("node_memory_free_bytes", labels, freeMemory(node));
      out.gauge("node_memory_bytes", labels, node.info().realMemory());
    }
    out.gauge("nodes", nodes.size());
    for (Count count : COUNTS) {
      if (count.ofCluster() != null) {
        out.gauge("nodes_" + count.ofCluster(), Census.count(nodes, count.test()));
      }
    }
    return out.text();
  }

  static String ofPartitions(Census census) {
    Exposition out = new Exposition("slurm_");
    out.gauge("partitions", census.state().partitions().size());
    Map<String, JobTotals> jobs = census.jobs().by(JobGroup::partition);
    census
        .byPartition(census.definedNodes())
        .forEach((name, nodes) -> {
          Labels labels = Labels.of("partition", name);
          SlurmJobs.ofPartition(out, labels, jobs.getOrDefault(name, JobTotals.NONE));
          partition(out, labels, nodes);
        });
    return out.text();
  }

  private static void partition(Exposition out, Labels labels, List<NodeFigures> nodes) {
    BiConsumer<String, ToLongFunction<NodeFigures>> sum =
        (name, value) -> out.gauge("partition_" + name, labels, Census.sum(nodes, value));
    sum.accept("nodes", node -> 1);
    sum.accept("cpus", node -> node.info().cpus());
    sum.accept("gpus", NodeFigures::gpus);
    sum.accept("nodes_cpus_alloc", node -> node.info().allocatedCpus());
    sum.accept("nodes_cpus_efctv", node -> node.info().effectiveCpus());
    sum.accept("nodes_cpus_idle", SlurmNodes::freeCpus);
    sum.accept("nodes_mem_alloc", node -> node.info().allocatedMemory());
    sum.accept("nodes_mem_avail", SlurmNodes::effectiveMemory);
    sum.accept("nodes_mem_free", SlurmNodes::freeMemory);
    sum.accept("nodes_mem_tot", node -> node.info().realMemory());
    for (Count count : COUNTS) {
      sum.accept("nodes_" + count.ofPartition(), node -> count.test().test(node) ? 1 : 0);
    }
  }

  private static long freeCpus(NodeFigures node) {
    return Math.max(0, node.info().effectiveCpus() - node.info().allocatedCpus());
  }

  private static long effectiveMemory(NodeFigures node) {
    return node.info().realMemory() - node.info().memorySpecLimit();
  }

  private static long freeMemory(NodeFigures node) {
    return node.info().freeMemory() == NoVal.NO_VAL64 ? 0 : node.info().freeMemory();
  }

  private static boolean runsJobs(NodeFigures node) {
    return node.base() == NodeState.ALLOCATED || node.base() == NodeState.MIXED;
  }

  private static Predicate<NodeFigures> in(NodeState base) {
    return node -> node.base() == base;
  }

  private static Predicate<NodeFigures> with(NodeFlag flag) {
    return node -> node.has(flag);
  }
}

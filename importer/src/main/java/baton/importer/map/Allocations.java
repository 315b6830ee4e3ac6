package baton.importer.map;

import baton.controller.model.Allocation;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeName;
import baton.controller.model.NodeOrder;
import baton.controller.model.NodeResources;
import baton.controller.model.flag.MemoryFlag;
import baton.controller.model.flag.ShareMode.NodeRequirement;
import baton.controller.model.resource.Resources;
import baton.importer.state.SavedAllocation;
import baton.protocol.message.JobResources;
import baton.protocol.state.SavedJob;
import baton.protocol.type.NoVal;
import java.util.ArrayList;
import java.util.List;

/**
 * What a job holds, down to the core. slurmctld keeps the cores of all its nodes in one string of
 * bits, and how many each node has run-length coded beside it.
 */
final class Allocations {
  private Allocations() {}

  /**
   * What it holds, or held; none for a job that never started.
   *
   * @param order the cluster's nodes as slurmctld counts them
   * @param gres reads what it holds of generic resources
   * @throws Unmappable if the record contradicts itself
   */
  static List<Allocation> of(SavedJob saved, NodeOrder order, SavedGres gres) {
    JobResources held = saved.resources();
    if (held.nodeCount() == NoVal.NO_VAL
        || held.nodeCount() == 0
        || SavedAllocation.isAbsent(saved)) {
      return List.of();
    }
    List<NodeName> names = NodeTable.nodes(held.nodeList(), order);
    int[] coreCounts = coreCounts(held, names.size());
    boolean whole =
        names.size() == held.nodeCount()
            && held.cpus().size() == names.size()
            && (held.memoryAllocated().isEmpty() || held.memoryAllocated().size() == names.size());
    if (!whole) {
      throw new Unmappable("holds resources of " + held.nodeCount() + " nodes, but names others");
    }
    List<NodeAllocation> shares = new ArrayList<>();
    int first = 0;
    for (int i = 0; i < names.size(); i++) {
      boolean counted = !held.memoryAllocated().isEmpty();
      int cpus = held.cpus().get(i);
      Resources share =
          new Resources(
              held.coreBitmap().part(first, coreCounts[i]),
              cpus,
              counted ? held.memoryAllocated().get(i) : 0);
      shares.add(
          NodeResources.share(names.get(i), share)
              .taskCount(Math.max(1, cpus / cpusOfTask(saved)))
              .gres(gres.ofJob(saved.gresAllocated(), i))
              .rank(i < held.nodeRanks().size() ? held.nodeRanks().get(i) : NoVal.NO_VAL)
              .build());
      first += coreCounts[i];
    }
    return List.of(
        Allocation.builder()
            .nodes(shares)
            .wholeNode(SharingFacts.wholeNode(held.wholeNode(), saved.details()))
            .memoryPerCpu((saved.details().originalMinMemoryPerNode() & MemoryFlag.PER_CPU) != 0)
            .startProtocolVersion(saved.startProtocolVersion())
            // FORCE:1 also calls the nodes of an exclusive job open
            .oversubscribed(
                held.nodeRequirement() == NodeRequirement.AVAILABLE
                    && saved.details().shareResources() != 0)
            .build());
  }

  /** The OverSubscribe at a job's start, as far as its resources show it; NO_VAL16 otherwise. */
  static int startMaxShare(SavedJob saved) {
    long requirement = saved.resources().nodeRequirement();
    return requirement == NodeRequirement.RESERVED
        ? 0
        : requirement == NodeRequirement.ONE_ROW ? 1 : NoVal.NO_VAL16;
  }

  private static int cpusOfTask(SavedJob saved) {
    int cpus = saved.details().originalCpusPerTask();
    return cpus == 0 || cpus == NoVal.NO_VAL16 ? 1 : cpus;
  }

  /** How many cores each node has, or had when the job was given them. */
  static int[] coreCounts(JobResources held, int nodes) {
    int[] counts = new int[nodes];
    int node = 0;
    long all = 0;
    for (int run = 0; run < held.socketCoreRepetitions().size(); run++) {
      int cores = held.socketsPerNode().get(run) * held.coresPerSocket().get(run);
      for (long i = 0; i < held.socketCoreRepetitions().get(run) && node < nodes; i++) {
        counts[node++] = cores;
        all += cores;
      }
    }
    if (node < nodes || all != held.coreBitmap().size()) {
      throw new Unmappable(
          "holds cores among " + held.coreBitmap().size() + ", but its nodes have " + all);
    }
    return counts;
  }
}

package baton.controller.rules.node;

import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.Format;
import baton.controller.model.Holding;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.flag.PartitionFlag;
import baton.controller.model.flag.ShareMode;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.setting.Settings;
import baton.protocol.type.Behaviour;
import baton.protocol.type.Uid;
import java.util.HashSet;
import java.util.Set;

/**
 * Which jobs keep their nodes for one user or one MCS label. Nothing is stored: the answer follows
 * from the jobs on a node and the current configuration. Immutable.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/{node_mgr,node_scheduler}.c.
 */
public final class NodeExclusivity {
  private final Set<PartitionName> userPartitions = new HashSet<>();
  private final ClusterConfig config;
  private final boolean wholeNodesKeepTenants;

  /** All that decides from which jobs a request is separated. */
  public record Tenant(Uid user, String label, boolean ownsNode) {}

  public NodeExclusivity(ClusterState state) {
    this.config = state.config();
    this.wholeNodesKeepTenants =
        state.facts().format().atLeast(Format.V5)
            && Behaviour.WHOLE_NODES_ARE_BITS.in(EmulatedRelease.of(config));
    for (Partition partition : state.partitions().values()) {
      if (PartitionFlag.EXCLUSIVE_USER.isIn(partition.flags())) {
        userPartitions.add(partition.name());
      }
    }
  }

  /** True if the job makes its user the node's owner. */
  public boolean ownsNode(Holding job) {
    return keptFor(job) == ShareMode.FOR_USER || userPartitions.contains(job.partition());
  }

  /** Older releases forget a job's wish for one user or label once it gets whole nodes. */
  private int keptFor(Holding job) {
    return job.tenancy() != 0 && wholeNodesKeepTenants ? job.tenancy() : job.wholeNode();
  }

  /** The same for a job that has yet to start. */
  public static boolean ownsNode(JobRequest request, Partition partition) {
    return request.shareMode() == ShareMode.FOR_USER
        || PartitionFlag.EXCLUSIVE_USER.isIn(partition.flags());
  }

  /** The label that the job gives its node; null for none. */
  public String nodeLabel(Holding job) {
    return nodeLabel(job.mcsLabel(), keptFor(job));
  }

  private String nodeLabel(String label, int shareMode) {
    if (label == null || Settings.MCS_NOSELECT.in(config)) {
      return null;
    }
    return shareMode == ShareMode.FOR_LABEL || Settings.MCS_SELECT.in(config) ? label : null;
  }

  public Tenant tenantOf(JobRequest request, Partition partition) {
    return new Tenant(
        request.userId(),
        nodeLabel(request.mcsLabel(), request.shareMode()),
        ownsNode(request, partition));
  }

  /**
   * True if the request may not preempt a running job for its nodes. slurmctld closes the nodes of
   * other users and labels before it looks for victims, and reopens only those of unshared jobs.
   */
  public boolean shields(Job running, JobRequest request, Partition partition) {
    Holding first = Holding.of(running, running.allocation().get(0).nodes().get(0));
    return !isUnshared(running) && separates(first, request, partition);
  }

  /** True if a job has started, and has its nodes or cores for itself. */
  public static boolean isUnshared(Job job) {
    return job.allocation().stream()
        .anyMatch(held ->
            (held.wholeNode() == 1 || job.request().shareMode() == ShareMode.APART)
                && !held.oversubscribed());
  }

  /** True if the request may not run on one node with the other job. */
  public boolean separates(Holding other, JobRequest request, Partition partition) {
    String there = nodeLabel(other);
    String own = nodeLabel(request.mcsLabel(), request.shareMode());
    return (there == null ? own != null && !other.suspended() : !there.equals(own))
        || separatesUsers(other, request, partition);
  }

  /** The same without regard to MCS labels. */
  public boolean separatesUsers(Holding other, JobRequest request, Partition partition) {
    return (ownsNode(other) || ownsNode(request, partition))
        && !other.userId().equals(request.userId());
  }
}

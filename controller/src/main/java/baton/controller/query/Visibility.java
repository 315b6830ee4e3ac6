package baton.controller.query;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.NodeName;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.flag.JobFlag;
import baton.controller.model.flag.PartitionFlag;
import baton.controller.model.flag.PrivateDataFlag;
import baton.controller.rules.access.McsPrivacy;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.partition.PartitionLimits;
import java.util.HashSet;
import java.util.Set;

/**
 * What an asker may see: partitions that are hidden or not for his groups, what is only in them,
 * and the jobs of others under PrivateData. Made for one answer.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/{partition_mgr,job_mgr,node_mgr}.c.
 */
public final class Visibility {

  private final ClusterState state;
  private final Requester requester;
  private final Set<PartitionName> hidden = new HashSet<>();
  private boolean anyGroups;
  private boolean anyShown;

  /** Null until a node is asked about: most answers are about jobs. */
  private Set<NodeName> hiddenNodes;

  public Visibility(ClusterState state, Requester requester) {
    this.state = state;
    this.requester = requester;
    if (requester.operator() || requester.all()) {
      return;
    }
    for (Partition partition : state.partitions().values()) {
      anyGroups |= partition.allowGroups() != null;
      if (isHidden(partition)) {
        hidden.add(partition.name());
      } else {
        anyShown = true;
      }
    }
  }

  private boolean isHidden(Partition partition) {
    boolean forHim = PartitionLimits.isFor(partition, requester.uid(), requester.gid());
    return PartitionFlag.HIDDEN.isIn(partition.flags()) || !forHim;
  }

  /** True if all nodes are withheld from everybody but operators. */
  public boolean nodesDenied() {
    return !requester.operator() && PrivateDataFlag.NODES.isIn(state.config().privateData());
  }

  /** True if all partitions are withheld from everybody but operators. */
  public boolean partitionsDenied() {
    return !requester.operator() && PrivateDataFlag.PARTITIONS.isIn(state.config().privateData());
  }

  public boolean shows(Partition partition) {
    return !hidden.contains(partition.name());
  }

  /** True if the asker's own groups or jobs decide which jobs he may see. */
  public boolean jobsArePersonal() {
    return !requester.operator()
        && (!hidden.isEmpty()
            || anyGroups
            || PrivateDataFlag.JOBS.isIn(state.config().privateData()));
  }

  /** A node is hidden if it is in partitions and all of them are. */
  public boolean shows(NodeName node) {
    if (hiddenNodes == null) {
      hiddenNodes = new HashSet<>();
      hidden.forEach(name -> hiddenNodes.addAll(state.partitions().require(name).members()));
      for (Partition partition : state.partitions().values()) {
        if (!hiddenNodes.isEmpty() && shows(partition)) {
          partition.members().forEach(hiddenNodes::remove);
        }
      }
    }
    return !hiddenNodes.contains(node);
  }

  public boolean shows(Job job) {
    return requester.operator() || (inShownPartition(job) && showsOwner(job));
  }

  /**
   * Who names a job or its partition reaches hidden partitions, as with {@code squeue -j} and
   * {@code -p}.
   */
  public boolean shows(Job job, boolean named) {
    return named ? showsOwner(job) : shows(job);
  }

  /** Only the partition where a job runs decides about its steps. */
  public boolean showsSteps(Job job) {
    return !hidden.contains(job.partition()) && showsOwner(job);
  }

  /** As for a job that is asked for by its id: its partition does not matter. */
  public boolean showsOwner(Job job) {
    if (requester.operator()) {
      return true;
    }
    boolean revoked = JobFlag.REVOKED.isIn(job.stateFlags()) && !requester.all();
    if (McsPrivacy.applies(state.config())) {
      return !revoked
          && McsPrivacy.shows(state, job.request(), requester.uid(), requester.groups());
    }
    boolean another = !job.request().userId().equals(requester.uid());
    boolean isPrivate = another && PrivateDataFlag.JOBS.isIn(state.config().privateData());
    return !revoked && !(isPrivate && !leads(job));
  }

  private boolean leads(Job job) {
    String account = job.request().account();
    return account != null && state.accounting().coordinates(requester.uid(), account);
  }

  private boolean inShownPartition(Job job) {
    // only an ended job can outlive its partition
    if (JobLifecycle.isFinished(job)
        && job.request().partitions().size() == 1
        && state.partitions().get(job.partition()).isEmpty()) {
      return requester.all();
    }
    if (hidden.isEmpty()) {
      return true;
    }
    if (job.request().partitions().size() > 1) {
      // slurmctld lists such a job if the asker sees any partition, even one that the job lacks
      return anyShown;
    }
    return !hidden.contains(job.partition());
  }
}

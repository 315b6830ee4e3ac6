package baton.controller.apply.job;

import baton.controller.apply.accounting.StoredCounts;
import baton.controller.apply.change.Change;
import baton.controller.apply.change.Transitions;
import baton.controller.apply.notice.ControllerScripts;
import baton.controller.apply.step.Steps;
import baton.controller.model.Allocation;
import baton.controller.model.Job;
import baton.controller.model.JobState;
import baton.controller.model.Node;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeName;
import baton.controller.model.NodeResources;
import baton.controller.model.job.LaunchState;
import baton.controller.model.resource.Resources;
import baton.controller.rules.job.ExternalStep;
import baton.controller.rules.job.JobLifecycle;
import baton.protocol.error.SlurmError;
import baton.protocol.type.BitString;
import baton.protocol.type.JobId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * A job gives all that it holds to the one that it expands ({@code --dependency=expand}), when its
 * owner updates it to no nodes, and ends by that.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/job_mgr.c, src/plugins/select.
 */
final class JobMerge {

  private JobMerge() {}

  /**
   * Moves what a job holds.
   *
   * @param from the job that is to end
   * @param next the same, to be changed
   * @return why not; null if it is done
   */
  static SlurmError intoExpanded(Change change, Job from, Job.Builder next) {
    JobId target = from.expands();
    Job to = change.job(target);
    // slurmctld would give nodes to a job that has ended, too, and lose them.
    boolean gone = to == null || !JobLifecycle.isActive(to);
    if (gone || target.equals(from.id())) {
      return SlurmError.ESLURM_INVALID_JOB_ID;
    }
    if (JobLifecycle.isSuspended(from) || JobLifecycle.isSuspended(to)) {
      return SlurmError.ESLURM_JOB_SUSPENDED;
    }
    if (hasSteps(change, from)) {
      return SlurmError.ESLURMD_STEP_EXISTS;
    }
    Allocation gift = from.allocation().get(0);
    Steps.endAll(change, from);
    JobEnd.settleLaunch(change, from);
    JobEnd.fence(change, from, gift.nodes().stream().map(NodeAllocation::node).toList());
    next.state(JobState.COMPLETE)
        .stateFlags(from.stateFlags() & ~Transitions.OF_A_RUN)
        .launchState(LaunchState.ENDED)
        .prologNodes(List.of())
        .resizeTime(change.now())
        .givenAway(true);
    // The nodes are free before they are taken: nothing is ever held twice.
    change.put(next);
    ControllerScripts.oweEpilog(change, change.job(from.id()));
    Job.Builder grown =
        to.toBuilder()
            .resizeTime(change.now())
            .allocation(List.of(together(change, to.allocation().get(0), gift)));
    change.put(StoredCounts.resized(change, grown));
    return null;
  }

  /** The batch script and the extern step have no record, but are steps to slurmctld. */
  private static boolean hasSteps(Change change, Job job) {
    boolean script = job.request().batch() && job.launchState() != LaunchState.ENDED;
    boolean extern = ExternalStep.isMade(change.config());
    return script
        || extern
        || change.stepsOf(job.id()).stream().anyMatch(step -> step.state() != JobState.PENDING);
  }

  private static Allocation together(Change change, Allocation own, Allocation gift) {
    List<NodeAllocation> shares = new ArrayList<>(own.nodes());
    for (NodeAllocation given : gift.nodes()) {
      int place = 0;
      while (place < shares.size() && !shares.get(place).node().equals(given.node())) {
        place++;
      }
      if (place < shares.size()) {
        shares.set(place, together(change, shares.get(place), given));
      } else {
        shares.add(given);
      }
    }
    shares.sort(Comparator.comparingInt(share -> change.order().indexOf(share.node())));
    return own.toBuilder().nodes(shares).build();
  }

  /** Two shares of one node; CPUs of cores that both had are counted once. */
  private static NodeAllocation together(Change change, NodeAllocation own, NodeAllocation given) {
    Resources one = NodeResources.heldBy(own);
    Resources other = NodeResources.heldBy(given);
    Resources both = one.plus(other);
    int apart = one.cores().cardinality() + other.cores().cardinality();
    int cpus = apart == 0 ? both.cpus() : both.cpus() * both.cores().cardinality() / apart;
    Resources held =
        new Resources(onNode(change, own.node(), both.cores()), cpus, both.memoryMiB());
    return NodeResources.share(own.node(), held).taskCount(own.taskCount()).build();
  }

  /** Among the cores that the node has now. */
  private static BitString onNode(Change change, NodeName name, BitString cores) {
    Node node = change.node(name);
    int known = node == null ? 0 : NodeResources.coreCount(node.definition());
    return cores.part(0, Math.max(known, cores.toBitSet().length()));
  }
}

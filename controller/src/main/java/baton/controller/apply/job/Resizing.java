package baton.controller.apply.job;

import baton.controller.apply.accounting.StepEnds;
import baton.controller.apply.accounting.StoredCounts;
import baton.controller.apply.change.Change;
import baton.controller.apply.change.HetJobRule;
import baton.controller.apply.change.JobUpdateRule;
import baton.controller.apply.change.NodeRule;
import baton.controller.apply.change.StepRule;
import baton.controller.apply.step.Steps;
import baton.controller.model.Allocation;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeName;
import baton.controller.rules.job.Expansion;
import baton.controller.rules.job.ExternalStep;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.setting.SchedulerParameters;
import baton.controller.rules.tres.JobTres;
import baton.protocol.error.SlurmError;
import baton.protocol.type.HostList;
import baton.protocol.type.HostListException;
import baton.protocol.type.NoVal;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Taking nodes from a running job: because its owner gives them back (scontrol update NumNodes or
 * ReqNodeList), or because they failed and the job said --no-kill. What of it runs there is ended.
 */
public final class Resizing {
  private Resizing() {}

  /** Keeps the named nodes alone; they must all be the job's, and the batch host among them. */
  public static SlurmError toNodes(Change change, Job job, String named, Job.Builder next) {
    if (!mayShrink(change)) {
      return SlurmError.ESLURM_NOT_SUPPORTED;
    }
    Set<NodeName> kept = new HashSet<>();
    try {
      HostList.parse(named).unique().forEach(name -> kept.add(NodeName.of(name)));
    } catch (HostListException notAList) {
      return SlurmError.ESLURM_INVALID_NODE_NAME;
    }
    List<NodeName> has = nodes(job);
    boolean batchHostGoes = job.request().batch() && !kept.contains(job.batchHost());
    boolean expands = Expansion.expands(job);
    if (kept.isEmpty() || !new HashSet<>(has).containsAll(kept) || batchHostGoes || expands) {
      return SlurmError.ESLURM_INVALID_NODE_NAME;
    }
    List<NodeName> gone = has.stream().filter(name -> !kept.contains(name)).toList();
    if (gone.isEmpty() && change.follows(JobUpdateRule.FULL_NODE_LISTS_ARE_RESIZES)) {
      JobTres.priced(change.state(), next.resizeTime(change.now()));
    }
    giveBack(change, job, gone, false, next);
    return null;
  }

  /** Keeps so many nodes: the batch host, and the first of the others. */
  public static SlurmError toCount(Change change, Job job, long count, Job.Builder next) {
    List<NodeName> has = nodes(job);
    boolean expands = Expansion.expands(job);
    if (count == NoVal.INFINITE || (count == has.size() && !expands)) {
      return null;
    }
    if (count > has.size()) {
      boolean permitted = SchedulerParameters.PERMIT_JOB_EXPANSION.in(change.config());
      return permitted ? SlurmError.ESLURM_INVALID_NODE_COUNT : SlurmError.ESLURM_NOT_SUPPORTED;
    }
    if (count == 0 && expands) {
      return JobMerge.intoExpanded(change, job, next);
    }
    if (count == 0 || expands) {
      return SlurmError.ESLURM_INVALID_NODE_COUNT;
    }
    if (!mayShrink(change)) {
      return SlurmError.ESLURM_NOT_SUPPORTED;
    }
    List<NodeName> others = new ArrayList<>(has);
    others.remove(job.batchHost());
    int more = (int) count - (has.size() - others.size());
    giveBack(change, job, others.subList(more, others.size()), false, next);
    return null;
  }

  /** Nodes failed under a job that goes on without them. */
  public static void lost(Change change, Job job, List<NodeName> nodes) {
    Job.Builder next = job.toBuilder();
    if (!change.follows(NodeRule.SPARED_NODES_ARE_NOT_BLAMED)) {
      next.failedNode(nodes.getLast());
    }
    giveBack(change, job, nodes, true, next);
    change.put(next);
  }

  /** True if the job can go on when a node of it is gone. */
  public static boolean survives(Change change, Job job, NodeName node) {
    boolean hasScript =
        change.follows(HetJobRule.NO_KILL_SPARES_COMPONENTS)
            ? HetGroups.hasScript(job)
            : job.request().batch();
    return canSpareANode(job) && !(hasScript && node.equals(job.batchHost()));
  }

  /**
   * True if this component goes on when a node failure ends another one. Its size before the
   * command counts, because it may have lost a node in the same failure.
   */
  public static boolean survivesOtherComponents(Change change, Job component) {
    Job before = change.jobBefore(component.id());
    return change.follows(HetJobRule.NO_KILL_SPARES_COMPONENTS)
        && JobLifecycle.isActive(component)
        && canSpareANode(before != null && JobLifecycle.isActive(before) ? before : component)
        && HetGroups.withOthers(change.state(), component).stream()
            .noneMatch(JobLifecycle::isConfiguring);
  }

  private static boolean canSpareANode(Job job) {
    return !job.request().killOnNodeFail() && job.allocation().get(0).nodes().size() > 1;
  }

  private static void giveBack(
      Change change, Job job, List<NodeName> gone, boolean failed, Job.Builder next) {
    if (gone.isEmpty()) {
      return;
    }
    Set<NodeName> leaving = new HashSet<>(gone);
    Allocation allocation = job.allocation().get(0);
    List<NodeAllocation> left =
        allocation.nodes().stream().filter(share -> !leaving.contains(share.node())).toList();
    next.resizeTime(change.now())
        .allocation(List.of(allocation.toBuilder().nodes(left).build()))
        .prologNodes(job.prologNodes().stream().filter(name -> !leaving.contains(name)).toList());
    StoredCounts.resized(change, next);
    if (leaving.contains(job.batchHost())) {
      next.batchHost(left.get(0).node());
    }
    if (change.follows(StepRule.STEPS_GET_OVER_LOST_NODES)) {
      Steps.nodesLost(change, job, leaving, failed);
      if (job.reason() == JobReason.PROLOG && next.prologNodes().isEmpty()) {
        next.reason(JobReason.NONE);
      }
      Job counted = change.job(job.id()); // steps may have ended
      next.derivedExitCode(counted.derivedExitCode()).consumedJoules(counted.consumedJoules());
      if (ExternalStep.isMade(change.config())) {
        next.externExited(StepEnds.externWithout(job, leaving));
      }
    } else {
      gone.forEach(node -> Steps.nodesLost(change, job, Set.of(node), failed));
    }
    if (!failed && change.follows(NodeRule.RETURNED_NODES_BECOME_IDLE)) {
      gone.forEach(node -> JobEnd.touchIdle(change, node));
    }
    JobEnd.fence(change, job, gone);
  }

  private static boolean mayShrink(Change change) {
    return !SchedulerParameters.DISABLE_JOB_SHRINK.in(change.config());
  }

  private static List<NodeName> nodes(Job job) {
    return job.allocation().get(0).nodes().stream().map(NodeAllocation::node).toList();
  }
}

package baton.controller.dispatch.node;

import baton.controller.model.ClusterState;
import baton.controller.model.Holding;
import baton.controller.model.Job;
import baton.controller.model.NodeName;
import baton.controller.model.NodeRegistration;
import baton.controller.model.RunningStep;
import baton.controller.rules.job.HetGroups;
import baton.protocol.type.StepId;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Steps that a job's earlier runs have left on the nodes of this one. Their slurmstepds still try
 * to report their ends. Each run numbers its steps from 0, so such a report would end a new step.
 * For the dispatcher's thread alone.
 */
final class EarlierSteps {
  private final List<JobGoneCheck> checks = new ArrayList<>();

  /** Takes the nodes' last registrations, so a job without such steps costs no message. */
  EarlierSteps(ClusterState state, Job launched, Consumer<NodeName> askNode) {
    for (Job job : HetGroups.withOthers(state, launched)) {
      for (Holding held : Holding.heldBy(job)) {
        Set<RunningStep> left = leftOn(state, job, held.node());
        if (!left.isEmpty()) {
          checks.add(JobGoneCheck.ofSteps(left, held.node(), askNode));
        }
      }
    }
  }

  private static Set<RunningStep> leftOn(ClusterState state, Job job, NodeName node) {
    NodeRegistration last = JobGoneCheck.lastWord(state, node);
    // The submit time is that of the requeue. The batch host has just registered in any case.
    if (last == null
        || (!node.equals(job.batchHost())
            && last.madeAt() != null
            && last.madeAt().isBefore(job.submitTime()))) {
      return Set.of();
    }
    return last.runningSteps().stream()
        .filter(step -> step.jobId().equals(job.id()) && step.stepId() < StepId.INTERACTIVE.value())
        .filter(step ->
            state.stepsOf(job.id()).stream().noneMatch(own -> own.stepId() == step.stepId()))
        .collect(Collectors.toSet());
  }

  /** True once their nodes have registered without them; asks those that have not. */
  boolean areGone(ClusterState state, long now) {
    checks.removeIf(check -> check.isTold(state, now));
    return checks.isEmpty();
  }
}

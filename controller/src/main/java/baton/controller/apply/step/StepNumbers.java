package baton.controller.apply.step;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.StepRule;
import baton.controller.model.Job;
import baton.controller.model.StepRequest;
import baton.controller.model.resource.Counts;
import baton.controller.rules.job.HetGroups;
import baton.protocol.type.NoVal;

/** The numbers of a job's steps: one count for all components of a heterogeneous job. */
final class StepNumbers {
  private StepNumbers() {}

  /**
   * The number of a step that is made: the one that srun asks for, or the next.
   *
   * @param nextNode where the search for nodes goes on for the next step
   */
  static long take(Change change, Job job, StepRequest request, int nextNode) {
    boolean asked = request.stepId() != NoVal.NO_VAL;
    Job leader = asked ? job : counting(change, job);
    long number = asked ? request.stepId() : leader.nextStepId();
    if (asked && request.hetComponent() != NoVal.NO_VAL) {
      return number;
    }
    boolean counts = leader.id().equals(job.id());
    long next = Math.max(job.nextStepId(), number) + (counts ? 1 : 0);
    change.put(job.toBuilder().nextStepId(Counts.kept(next)).nextStepNode(nextNode));
    if (!counts) {
      change.put(leader.toBuilder().nextStepId(Counts.kept(number + 1)));
    }
    return number;
  }

  /** The job whose count is taken: each component had its own before, and numbers came twice. */
  private static Job counting(Change change, Job job) {
    boolean follows =
        HetGroups.isComponent(job)
            && !HetGroups.isLeader(job)
            && change.follows(StepRule.HET_STEPS_ARE_COUNTED_ONCE);
    Job leader = follows ? change.job(job.hetJobId()) : null;
    return leader == null ? job : leader;
  }
}

package baton.controller.scheduler;

import baton.controller.command.ApplyPlan;
import baton.controller.command.JobStart;
import baton.controller.command.JobWait;
import baton.controller.command.NodeReplacement;
import baton.controller.command.Preemption;
import baton.controller.fault.Failure;
import baton.controller.model.ClusterState;
import baton.protocol.type.JobId;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Set;

/**
 * What the scheduler decided for one snapshot, or a part of it.
 *
 * @param replacements nodes that reservations get before anything starts
 * @param starts jobs that can start now, in the order in which they were chosen
 * @param preemptions jobs to preempt, so that a later plan can start others
 * @param waits why others wait, where that differs from what the snapshot says
 * @param examined how many waiting jobs were looked at
 * @param tried how often nodes were looked through for a job
 * @param backfilled how many of the starts passed a job that waits
 * @param complete false when the budget ran out before all was said
 * @param sequel how it goes on
 * @param failures jobs that the code threw for: nothing is said of them
 */
public record Plan(
    List<NodeReplacement> replacements,
    List<JobStart> starts,
    List<Preemption> preemptions,
    List<JobWait> waits,
    int examined,
    int tried,
    boolean complete,
    int backfilled,
    Sequel sequel,
    List<Failure> failures) {

  /** What comes after a part of a plan. Not for sharing between threads. */
  public interface Sequel {
    /** The next part of a plan that is not complete. */
    Plan goOn(Budget budget);

    /** The remaining jobs get their pending reasons, but no turn at backfill. */
    void endBackfill();

    /**
     * Jobs that came in since, and can start beside all that was planned, on what nobody wanted.
     *
     * @param current the state that has them
     */
    Plan add(ClusterState current, Collection<JobId> arrived);

    /** The jobs so far that wait for nodes, and come first for them. */
    Set<JobId> jobsInFront();

    /** When time alone may let a pending job preempt; {@link Instant#MAX} for never. */
    Instant nextPreemption();
  }

  public Plan {
    replacements = List.copyOf(replacements);
    starts = List.copyOf(starts);
    preemptions = List.copyOf(preemptions);
    waits = List.copyOf(waits);
    failures = List.copyOf(failures);
  }

  /** True when there is nothing to tell the state. */
  public boolean isEmpty() {
    return replacements.isEmpty() && starts.isEmpty() && preemptions.isEmpty() && waits.isEmpty();
  }

  /** The command that puts the plan before the state. */
  public ApplyPlan toCommand(Instant now) {
    return ApplyPlan.builder()
        .time(now)
        .replacements(replacements)
        .starts(starts)
        .preemptions(preemptions)
        .waits(waits)
        .build();
  }
}

package baton.controller.apply.job;

import baton.controller.apply.change.Change;
import baton.controller.command.JobStart;
import baton.controller.command.Preemption;
import baton.controller.command.Victim;
import baton.controller.model.Allocation;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.NodeAllocation;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobArrays;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.placement.ExclusiveBlocks;
import baton.controller.rules.preemption.PreemptionPolicy;
import baton.protocol.type.JobId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks a plan's preemptions against the current state. A preemption is carried out whole, or left
 * to the next plan: killing only some victims would start nobody.
 */
public final class ProposedPreemptions {
  /** Each selection for an array tries all its rooms. */
  private static final int MAX_ROOMS = 16;

  private ProposedPreemptions() {}

  static void apply(Change change, List<Preemption> proposals, LimitRecheck limits) {
    change.each(
        "preempting for job",
        proposals.stream().filter(proposal -> !proposal.starts().isEmpty()).toList(),
        proposal -> proposal.starts().get(0).jobId(),
        proposal -> apply(change, proposal, limits));
  }

  private static void apply(Change change, Preemption proposal, LimitRecheck limits) {
    if (!proposal.starts().stream().allMatch(start -> isStillWaiting(change, start))
        || !carryOut(change, proposal, limits)) {
      return;
    }
    for (JobStart start : proposal.starts()) {
      Job job = change.job(start.jobId());
      change.put(
          job.toBuilder()
              .clearedRooms(roomsWith(job, start.allocation()))
              .preemptorTime(proposal.victims().isEmpty() ? job.preemptorTime() : change.now()));
    }
  }

  /** Preempts for an allocation with --immediate that was just submitted. It claims no room. */
  public static void forSubmitted(Change change, Job job, Preemption found) {
    if (found.starts().size() != 1 || change.partition(found.starts().get(0).partition()) == null) {
      return;
    }
    // other submissions may have taken the id that it was found for
    JobStart start = found.starts().get(0).toBuilder().jobId(job.id()).build();
    carryOut(change, found.toBuilder().starts(List.of(start)).build(), LimitRecheck.ofPlan(change));
  }

  /** False, and without effect, if the proposal is outdated. */
  private static boolean carryOut(Change change, Preemption proposal, LimitRecheck limits) {
    List<JobStart> starts = proposal.starts();
    Map<JobId, Job> preemptorOf = new LinkedHashMap<>();
    for (Victim victim : proposal.victims()) {
      Job preemptor = preemptor(change, starts, victim);
      if (preemptor == null) {
        return false;
      }
      preemptorOf.put(victim.jobId(), preemptor);
    }
    Change cleared = new Change(afterDepartures(change, proposal), change.now());
    if (!starts.stream()
            .allMatch(start -> JobStarts.fits(cleared, change.job(start.jobId()), start))
        || !limits.admit(starts)) {
      return false;
    }
    preemptorOf.forEach((id, preemptor) -> Preempting.withGrace(change, change.job(id), preemptor));
    return true;
  }

  /** The newest rooms, at most one for each task. */
  private static List<Allocation> roomsWith(Job job, Allocation room) {
    int tasks = JobArrays.isUnsplit(job) ? job.arrayPendingTasks().cardinality() : 1;
    List<Allocation> rooms = new ArrayList<>(job.clearedRooms());
    rooms.add(room);
    return rooms.subList(Math.max(0, rooms.size() - Math.min(tasks, MAX_ROOMS)), rooms.size());
  }

  /** This command may have changed an array's record already, for other tasks. */
  private static boolean isStillWaiting(Change change, JobStart start) {
    Job job = change.job(start.jobId());
    return JobStarts.isCurrent(change.jobBefore(start.jobId()), start.version())
        && JobLifecycle.isPending(job)
        && change.partition(start.partition()) != null
        && !PreemptionPolicy.of(change.state()).nextWave(job).isAfter(change.now());
  }

  /** The job or component that may end this very run; null for none. */
  private static Job preemptor(Change change, List<JobStart> starts, Victim run) {
    PreemptionPolicy policy = PreemptionPolicy.of(change.state());
    Job victim = change.job(run.jobId());
    if (victim == null
        || victim.restartCount() != run.restartCount()
        || !policy.endsForRoom(victim)) {
      return null;
    }
    for (JobStart start : starts) {
      Job drawn = Alternatives.inReservation(change.job(start.jobId()), start.reservation());
      Job job = Alternatives.withQos(change, drawn, start);
      if (policy.mayPreempt(job, change.partition(start.partition()), victim, change.now())) {
        return job;
      }
    }
    return null;
  }

  /** The state without the victims, and without other jobs in the way that are leaving anyway. */
  private static ClusterState afterDepartures(Change change, Preemption proposal) {
    Set<JobId> gone = new LinkedHashSet<>(proposal.licenseHolders());
    for (JobStart start : proposal.starts()) {
      ExclusiveBlocks.neighbours(change.state(), start.allocation())
          .forEach(holding -> gone.add(holding.jobId()));
      for (NodeAllocation share : start.allocation().nodes()) {
        change.holdingsOn(share.node()).forEach(holding -> gone.add(holding.jobId()));
      }
    }
    PreemptionPolicy policy = PreemptionPolicy.of(change.state());
    gone.removeIf(id -> change.job(id) == null || !policy.isLeaving(change.job(id), change.now()));
    for (Victim victim : proposal.victims()) {
      HetGroups.withOthers(change.state(), change.job(victim.jobId()))
          .forEach(job -> gone.add(job.id()));
    }
    ClusterState state = change.state();
    for (JobId id : gone) {
      state = state.without(id);
    }
    return state;
  }
}

package baton.controller.apply;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.ClusterRule;
import baton.controller.apply.change.Reply;
import baton.controller.apply.job.Preempting;
import baton.controller.apply.job.Requeueing;
import baton.controller.apply.machine.MachineRules;
import baton.controller.command.AdoptFormat;
import baton.controller.command.ChangeOwnership;
import baton.controller.command.Command;
import baton.controller.command.Configure;
import baton.controller.command.HoldMove;
import baton.controller.command.ImportState;
import baton.controller.model.Job;
import baton.controller.model.Ownership;
import baton.controller.model.job.LaunchState;
import baton.controller.rules.job.DeferredLaunch;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobLifecycle;
import baton.protocol.error.SlurmError;
import java.util.List;
import java.util.Optional;

/** Who runs the cluster: slurmctld or these controllers, never both. */
final class OwnershipChanges {
  private OwnershipChanges() {}

  /** True for what is carried out whoever runs the cluster. */
  static boolean isForAll(Command command) {
    return command instanceof ImportState
        || command instanceof ChangeOwnership
        || command instanceof HoldMove
        || command instanceof AdoptFormat
        || command instanceof Configure
        || MachineRules.isOne(command);
  }

  /**
   * Controllers that run a cluster with jobs must hand it back before they stand by. That forgets
   * the jobs, which are slurmctld's, and voids an import: a part that is still under way is refused
   * when it comes. What is being handed back can be taken back.
   */
  static Reply change(Change change, ChangeOwnership command) {
    Optional<String> other = MigrationLock.obstacle(change, command.move());
    if (other.isPresent()) {
      return new Reply.Rejected(SlurmError.ESLURM_DISABLED, other.get());
    }
    Ownership now = change.facts().ownership();
    Ownership next = command.ownership();
    boolean legal =
        switch (next) {
          case ACTIVE, HANDED_BACK -> now.runs() || now == Ownership.HANDED_BACK;
          case CLOSING -> now.runs();
          case STANDBY -> !now.runs() || change.jobs().isEmpty();
          case IMPORTING -> false;
        };
    if (!legal) {
      return new Reply.Rejected(
          SlurmError.ESLURM_DISABLED, "the cluster is " + now + " and cannot become " + next);
    }
    if (next == Ownership.HANDED_BACK
        && change.follows(ClusterRule.HELD_SCRIPTS_ARE_QUEUED_AGAIN)) {
      requeueHeldScripts(change);
    }
    if (next == Ownership.HANDED_BACK && now.runs()) {
      Preempting.beforeHandback(change);
    }
    if (next == Ownership.STANDBY) {
      change.clear();
      change.put(change.facts().toBuilder().savedFiles(List.of()).broughtContents(List.of()));
      change.putReservations(List.of());
      change.putTriggers(List.of());
    }
    change.put(change.facts().toBuilder().ownership(next).importedParts(0));
    return Reply.ACCEPTED;
  }

  /**
   * slurmctld would never send a script that waits for prologs. As a job that is queued again it
   * has its epilogs run and its record closed. The script never ran, so --no-requeue does not
   * matter. A heterogeneous job only waits again, as the export has it.
   */
  private static void requeueHeldScripts(Change change) {
    if (DeferredLaunch.isOn(change.config())) {
      List<Job> held =
          change.jobs().values().stream()
              .filter(JobLifecycle::isActive)
              .filter(job -> job.launchState() == LaunchState.OWED)
              .filter(job -> !HetGroups.isComponent(job))
              .toList();
      held.forEach(job -> Requeueing.afterFailedProlog(change, job));
    }
  }
}

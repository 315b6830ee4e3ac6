package baton.controller.apply;

import baton.controller.apply.accounting.AccountingLists;
import baton.controller.apply.accounting.DbdQueue;
import baton.controller.apply.accounting.DbdRecords;
import baton.controller.apply.accounting.JobCompEvents;
import baton.controller.apply.accounting.JobCompQueue;
import baton.controller.apply.accounting.UsageCount;
import baton.controller.apply.accrue.AgeAccrual;
import baton.controller.apply.array.StagedTasks;
import baton.controller.apply.change.Change;
import baton.controller.apply.change.ClusterRule;
import baton.controller.apply.change.HetJobRule;
import baton.controller.apply.change.Outcome;
import baton.controller.apply.change.Reply;
import baton.controller.apply.gang.GangScheduling;
import baton.controller.apply.job.Completion;
import baton.controller.apply.job.CronJobs;
import baton.controller.apply.job.Dependents;
import baton.controller.apply.job.JobStarts;
import baton.controller.apply.job.LaunchResults;
import baton.controller.apply.job.RestoredJobs;
import baton.controller.apply.machine.MachineRules;
import baton.controller.apply.machine.Membership;
import baton.controller.apply.node.EffectResponses;
import baton.controller.apply.node.FutureNodes;
import baton.controller.apply.node.NodeHealth;
import baton.controller.apply.node.NodeUpdates;
import baton.controller.apply.node.Reboots;
import baton.controller.apply.node.RestoredNodes;
import baton.controller.apply.node.ScriptResults;
import baton.controller.apply.node.SuspendExclusionUpdates;
import baton.controller.apply.node.WaitingClients;
import baton.controller.apply.notice.ClientNotices;
import baton.controller.apply.notice.Mail;
import baton.controller.apply.notice.TriggerSetting;
import baton.controller.apply.notice.Triggers;
import baton.controller.apply.reservation.ReservationTimes;
import baton.controller.apply.reservation.ReservationUpdates;
import baton.controller.apply.size.CommandSize;
import baton.controller.apply.step.StepCreation;
import baton.controller.apply.step.Steps;
import baton.controller.apply.submission.Crontabs;
import baton.controller.apply.submission.HetJobs;
import baton.controller.apply.update.ArrayCommands;
import baton.controller.apply.update.TopOfQueue;
import baton.controller.command.AccountingChanged;
import baton.controller.command.AdoptFormat;
import baton.controller.command.ApplyPlan;
import baton.controller.command.BatchLaunchAnswered;
import baton.controller.command.BatchScriptCompleted;
import baton.controller.command.ChangeKeys;
import baton.controller.command.ChangeOwnership;
import baton.controller.command.ChangeRoles;
import baton.controller.command.ClaimFutureNode;
import baton.controller.command.ClearTriggers;
import baton.controller.command.ClientsGone;
import baton.controller.command.ClientsSeen;
import baton.controller.command.ClientsTold;
import baton.controller.command.Command;
import baton.controller.command.Configure;
import baton.controller.command.CreateNodes;
import baton.controller.command.CreateStep;
import baton.controller.command.CronStarts;
import baton.controller.command.DbdAnswered;
import baton.controller.command.DeleteNodes;
import baton.controller.command.DeletePartition;
import baton.controller.command.DeleteReservation;
import baton.controller.command.EffectAnswered;
import baton.controller.command.EpilogCompleted;
import baton.controller.command.ForgetUsage;
import baton.controller.command.HoldMove;
import baton.controller.command.ImportState;
import baton.controller.command.InviteMachine;
import baton.controller.command.JobAllocationCompleted;
import baton.controller.command.JobCompDelivered;
import baton.controller.command.JoinMachine;
import baton.controller.command.KillRepeated;
import baton.controller.command.LaunchDoubted;
import baton.controller.command.LaunchLost;
import baton.controller.command.LaunchesSending;
import baton.controller.command.NodeRegistered;
import baton.controller.command.NodesResponded;
import baton.controller.command.NodesSilent;
import baton.controller.command.NotifyJob;
import baton.controller.command.PrologCompleted;
import baton.controller.command.RebootNodes;
import baton.controller.command.RelayStepRecord;
import baton.controller.command.RemoveMachine;
import baton.controller.command.RepeatReservations;
import baton.controller.command.RequeueJob;
import baton.controller.command.ResetUsage;
import baton.controller.command.RestoreCluster;
import baton.controller.command.ScriptEnded;
import baton.controller.command.SetMachines;
import baton.controller.command.SetSuspendExclusions;
import baton.controller.command.SetTriggers;
import baton.controller.command.SignalJob;
import baton.controller.command.StepCompleted;
import baton.controller.command.SubmitHetJob;
import baton.controller.command.SubmitJob;
import baton.controller.command.SuspendJob;
import baton.controller.command.TellDbdAnew;
import baton.controller.command.TimePassed;
import baton.controller.command.TopJobs;
import baton.controller.command.UpdateCrontab;
import baton.controller.command.UpdateJob;
import baton.controller.command.UpdateMachine;
import baton.controller.command.UpdateNodes;
import baton.controller.command.UpdatePartition;
import baton.controller.command.UpdateReservation;
import baton.controller.command.UpdateStep;
import baton.controller.model.ClusterState;
import baton.controller.model.Ownership;
import baton.protocol.error.SlurmError;
import baton.protocol.type.JobId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;

/**
 * How the state changes: {@link #apply} is the only way. Pure: the same state and command give the
 * same outcome on every replica. A refusal is a {@link Reply.Rejected}. An exception is a bug, the
 * same one on every replica: the state is as it was, and who asked is told so by {@link #failed}.
 */
public final class StateMachine {
  private static final Map<Class<? extends Command>, BiFunction<Change, Command, Reply>> RULES =
      new HashMap<>();

  static {
    on(Configure.class, Configuration::configure);
    on(AdoptFormat.class, Configuration::adopt);
    on(AccountingChanged.class, AccountingLists::changed);
    on(DbdAnswered.class, DbdQueue::answered);
    on(RelayStepRecord.class, DbdQueue::relay);
    on(JobCompDelivered.class, JobCompQueue::delivered);
    on(TellDbdAnew.class, DbdRecords::tellAnew);
    on(ResetUsage.class, UsageCount::reset);
    on(ForgetUsage.class, UsageCount::forget);
    on(ImportState.class, Importing::take);
    on(ChangeOwnership.class, OwnershipChanges::change);
    on(HoldMove.class, MigrationLock::hold);
    on(
        RestoreCluster.class,
        (change, command) -> {
          Reply reply = RestoredJobs.restored(change, command);
          RestoredNodes.restored(change);
          return reply;
        });
    on(SubmitJob.class, Submissions::job);
    on(SubmitHetJob.class, Submissions::hetJob);
    on(UpdateCrontab.class, Submissions::crontab);
    on(CronStarts.class, Crontabs::starts);
    on(SignalJob.class, ArrayCommands::signal);
    on(UpdateJob.class, ArrayCommands::update);
    on(RequeueJob.class, ArrayCommands::requeue);
    on(ScriptEnded.class, ScriptResults::ended);
    on(SuspendJob.class, ArrayCommands::suspend);
    on(TopJobs.class, TopOfQueue::move);
    on(ApplyPlan.class, JobStarts::applyPlan);
    on(LaunchesSending.class, LaunchResults::sending);
    on(LaunchDoubted.class, LaunchResults::doubted);
    on(KillRepeated.class, LaunchResults::killRepeated);
    on(LaunchLost.class, LaunchResults::lost);
    on(BatchLaunchAnswered.class, LaunchResults::launchAnswered);
    on(PrologCompleted.class, LaunchResults::prologCompleted);
    on(BatchScriptCompleted.class, Completion::batchScriptCompleted);
    on(CreateStep.class, StepCreation::create);
    on(UpdateStep.class, Steps::update);
    on(StepCompleted.class, Steps::completed);
    on(EpilogCompleted.class, Completion::epilogCompleted);
    on(JobAllocationCompleted.class, Completion::allocationCompleted);
    on(EffectAnswered.class, EffectResponses::effectAnswered);
    on(NotifyJob.class, WaitingClients::notify);
    on(ClientsTold.class, WaitingClients::told);
    on(ClientsGone.class, WaitingClients::gone);
    on(ClientsSeen.class, WaitingClients::seen);
    on(NodeRegistered.class, NodeCreation::register);
    on(NodesResponded.class, NodeHealth::responded);
    on(NodesSilent.class, NodeHealth::silent);
    on(UpdateNodes.class, NodeUpdates::update);
    on(CreateNodes.class, NodeCreation::create);
    on(ClaimFutureNode.class, FutureNodes::claim);
    on(DeleteNodes.class, DeletedNodes::delete);
    on(RebootNodes.class, Reboots::request);
    on(SetSuspendExclusions.class, SuspendExclusionUpdates::update);
    on(UpdatePartition.class, Partitions::update);
    on(DeletePartition.class, PartitionDeletion::delete);
    on(UpdateReservation.class, ReservationUpdates::update);
    on(DeleteReservation.class, ReservationTimes::delete);
    on(RepeatReservations.class, ReservationTimes::repeat);
    on(SetTriggers.class, TriggerSetting::set);
    on(ClearTriggers.class, TriggerSetting::clear);
    on(TimePassed.class, Deadlines::timePassed);
    on(SetMachines.class, MachineRules::set);
    on(InviteMachine.class, Membership::invite);
    on(JoinMachine.class, Membership::join);
    on(UpdateMachine.class, Membership::update);
    on(ChangeRoles.class, Membership::changeRoles);
    on(RemoveMachine.class, Membership::remove);
    on(ChangeKeys.class, MachineRules::changeKeys);
  }

  private StateMachine() {}

  /**
   * Applies a command. Whatever exception it throws, nothing has changed.
   *
   * @throws IllegalStateException if the state breaks an invariant
   */
  public static Outcome apply(ClusterState state, Command command) {
    BiFunction<Change, Command, Reply> family = RULES.get(command.getClass());
    if (family == null) {
      throw new IllegalStateException("no rule for " + command.getClass().getSimpleName());
    }
    Change change = new Change(state, command.time());
    if (!state.facts().ownership().runs() && !OwnershipChanges.isForAll(command)) {
      return change.outcome(Reply.rejected(SlurmError.ESLURM_IN_STANDBY_MODE));
    }
    if (change.follows(ClusterRule.RECORDS_HAVE_NAMES) && UnnamedRecordCheck.isIn(command)) {
      return change.outcome(Reply.rejected(SlurmError.EINVAL));
    }
    Reply excess =
        change.follows(ClusterRule.COMMANDS_ARE_BOUNDED)
            ? CommandSize.refusal(state, command)
            : null;
    if (excess != null) {
      return change.outcome(excess);
    }
    Reply reply = family.apply(change, command);
    if (reply instanceof Reply.Rejected
        || reply instanceof Reply.CrontabRejected
        || reply instanceof Reply.Outrun) {
      return new Change(state, command.time()).outcome(reply);
    }
    if (isIncomplete(change)) {
      // who they wait for may come with the next part
      return change.outcome(reply);
    }
    GangScheduling.update(change);
    StagedTasks.update(change, head -> Dependents.update(change, head));
    Dependents.update(change);
    Set<JobId> followed = new HashSet<>();
    while (HetJobs.update(change, followed)
        && change.follows(HetJobRule.COMPONENTS_FOLLOW_IN_ANY_STATE)) {
      Dependents.update(change); // others may wait for the components that have just ended
    }
    CronJobs.update(change);
    AgeAccrual.update(change);
    Mail.update(change);
    ClientNotices.update(change);
    Triggers.notice(change);
    JobCompEvents.update(change);
    DbdRecords.update(change);
    UsageCount.update(change);
    return change.outcome(reply);
  }

  /** Whether jobs are being taken over, and not all of them are there. */
  private static boolean isIncomplete(Change change) {
    Ownership owner = change.facts().ownership();
    return owner == Ownership.IMPORTING
        || (owner == Ownership.STANDBY && change.follows(ClusterRule.IMPORTS_AHEAD_ARE_INCOMPLETE));
  }

  /**
   * What a command comes to that could not be applied because of a bug. The number that the log
   * explains it by is the count of commands, which is the same on every replica.
   */
  public static Outcome failed(ClusterState state) {
    long number = state.facts().commandsApplied() + 1;
    return new Change(state, state.facts().now())
        .outcome(
            new Reply.Rejected(
                SlurmError.ESLURM_INTERNAL,
                "internal error " + number + ", which the controller's log explains"));
  }

  private static <C extends Command> void on(Class<C> type, BiFunction<Change, C, Reply> rule) {
    RULES.put(type, (change, command) -> rule.apply(change, type.cast(command)));
  }
}

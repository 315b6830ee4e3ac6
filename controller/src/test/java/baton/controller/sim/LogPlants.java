package baton.controller.sim;

import baton.controller.apply.StateMachine;
import baton.controller.apply.change.Reply;
import baton.controller.command.Command;
import baton.controller.command.LaunchesSending;
import baton.controller.command.SubmitJob;
import baton.controller.journal.ClusterLog;
import baton.controller.model.ClusterState;
import baton.controller.model.Effect;
import baton.controller.model.EffectId;
import baton.controller.model.Job;
import baton.controller.model.job.LaunchState;
import baton.controller.model.machine.ControllerProcess;
import baton.controller.replication.proposal.CommitOutcome;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Bugs between the log and those who use it. */
final class LogPlants {
  private LogPlants() {}

  /** What a leader would answer is answered before it is in the log of anybody. */
  static final class AcknowledgedBeforeCommit implements Plant {
    @Override
    public CompletionStage<CommitOutcome<Reply>> propose(ControllerLife life, Command command) {
      CompletionStage<CommitOutcome<Reply>> sound = life.propose(command);
      if (!(command instanceof SubmitJob) || !life.isLeader()) {
        return sound;
      }
      Reply reply = StateMachine.apply(life.state(), command).reply();
      return CompletableFuture.completedStage(
          new CommitOutcome.Committed<>(life.published().position(), reply));
    }
  }

  /** Who believes to lead acts, without proof that he still does. */
  static final class LeadNotProven implements Plant {
    @Override
    public ClusterLog log(ControllerLife life) {
      return new WrappedLog(life) {
        @Override
        public boolean mayAct(Runnable then) {
          return isLeader();
        }
      };
    }
  }

  /** Whoever has sent a launch is taken for ended, though it may live, and send on. */
  static final class SenderTakenForEnded implements Plant {
    @Override
    public ClusterLog log(ControllerLife life) {
      return new WrappedLog(life) {
        @Override
        public CompletionStage<Boolean> hasEnded(ControllerProcess process) {
          return CompletableFuture.completedStage(true);
        }
      };
    }
  }

  /** Who has led once goes on to send what its state owes, and takes its marks for committed. */
  static final class DeposedLeaderLaunches implements Plant {
    @Override
    public ClusterLog log(ControllerLife life) {
      return new Stubborn(life);
    }
  }

  /** A log that believes that this controller leads for good. */
  private static final class Stubborn extends WrappedLog {
    private final ControllerLife life;
    private boolean hasLed;
    private ClusterState marked;

    Stubborn(ControllerLife life) {
      super(life);
      this.life = life;
    }

    @Override
    public CompletionStage<CommitOutcome<Reply>> submit(Command command) {
      if (life.isLeader() || !(command instanceof LaunchesSending sending)) {
        return life.submit(command);
      }
      marked = mark(life.state(), sending);
      return CompletableFuture.completedStage(
          new CommitOutcome.Committed<>(life.published().position(), Reply.ACCEPTED));
    }

    private static ClusterState mark(ClusterState state, LaunchesSending sending) {
      ClusterState next = StateMachine.apply(state, sending).next();
      for (EffectId id : sending.effects()) {
        Effect effect = next.effects().get(id).orElse(null);
        Job job = effect == null ? null : next.jobs().get(effect.jobId()).orElse(null);
        if (job == null || job.launchState() != LaunchState.SENDING) {
          return state;
        }
      }
      return next;
    }

    @Override
    public ClusterState state() {
      return marked != null && !life.isLeader() ? marked : life.state();
    }

    @Override
    public boolean isLeader() {
      hasLed |= life.isLeader();
      return hasLed;
    }

    @Override
    public boolean mayAct(Runnable then) {
      return isLeader();
    }
  }
}

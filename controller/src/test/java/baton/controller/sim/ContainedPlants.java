package baton.controller.sim;

import baton.controller.apply.StateMachine;
import baton.controller.apply.change.Delta;
import baton.controller.apply.change.Outcome;
import baton.controller.apply.change.Reply;
import baton.controller.clock.TimeSource;
import baton.controller.command.ApplyPlan;
import baton.controller.command.BatchLaunchAnswered;
import baton.controller.command.BatchScriptCompleted;
import baton.controller.command.Command;
import baton.controller.command.EffectAnswered;
import baton.controller.command.LaunchesSending;
import baton.controller.command.TimePassed;
import baton.controller.dispatch.node.NodeChannel;
import baton.controller.journal.ClusterLog;
import baton.controller.journal.CommandCodec;
import baton.controller.journal.ReplicatedCluster;
import baton.controller.leader.SchedulerWorker.Planner;
import baton.controller.model.ClusterState;
import baton.controller.model.Effect;
import baton.controller.model.EffectId;
import baton.controller.model.Format;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.replication.state.Applied;
import baton.controller.replication.state.ReplicatedState;
import baton.controller.rules.job.JobLifecycle;
import baton.protocol.error.SlurmError;
import baton.protocol.message.BatchJobLaunch;
import baton.protocol.message.KillJob;
import baton.protocol.net.client.NodeTarget;
import baton.protocol.net.client.SendOutcome;
import baton.protocol.net.frame.Message;
import baton.protocol.type.JobId;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Bugs that are about one job or one node, which all others must not notice. Once they are mended,
 * those that they were about come to their end as well: nothing of them is lost, or done twice.
 */
enum ContainedPlants {
  /** What a job asks for makes its turn throw while a plan is made. */
  JOB_CANNOT_BE_PLANNED(UnplannedJob::new),
  /** No plan can be made with a certain job in the queue. */
  PLANS_THROW_WITH_A_JOB(PlansThrowWithJob::new),
  /** No plan can be made with a certain node. */
  PLANS_THROW_WITH_A_NODE(PlansThrowWithNode::new),
  /** What is sent to nodes about a certain job makes the code throw. */
  MESSAGES_THROW_FOR_A_JOB(MessagesThrow::new),
  /** What is sent to slurmdbd about a certain job makes the code throw. */
  RECORDS_THROW_FOR_A_JOB(RecordsThrow::new),
  /** Commands that have to do with a certain job cannot be carried out. */
  COMMANDS_FAIL_FOR_A_JOB(CommandsFail::new),
  /** Nobody can tell whether time brings something to a certain job. */
  CLOCK_THROWS_FOR_A_JOB(ClockThrows::new),
  /** A node has nothing by which it could be asked how it is. */
  WATCH_THROWS_FOR_A_NODE(WatchThrows::new),
  /** A certain job makes the rule throw that is carried out as time passes. */
  TIME_FAILS_FOR_A_JOB(TimeFails::new),
  /** Snapshots have no room for what rules have made of a certain node. */
  SNAPSHOTS_HAVE_NO_ROOM_FOR_A_NODE(NoRoomInSnapshots::new);

  static final JobId POISONED = JobId.of(2);
  private static final NodeName POISONED_NODE = NodeName.of(ClusterShape.nodeName(0));

  @SuppressWarnings("ImmutableEnumChecker") // constructors without state
  private final Supplier<Plant> maker;

  ContainedPlants(Supplier<Plant> maker) {
    this.maker = maker;
  }

  Plant make() {
    return maker.get();
  }

  /** As it is named on a command line. */
  static Optional<ContainedPlants> named(String word) {
    return Arrays.stream(values())
        .filter(plant -> plant.name().toLowerCase(Locale.ROOT).replace('_', '-').equals(word))
        .findFirst();
  }

  private static IllegalStateException bug() {
    return new IllegalStateException("planted");
  }

  /** A bug that is there until it is mended. */
  private abstract static class Contained implements Plant {
    private boolean mended;
    private int named;

    boolean isThere() {
      return !mended;
    }

    @Override
    public void mend() {
      mended = true;
    }

    /** Whether something may throw now. */
    boolean isTolerated() {
      return isThere();
    }

    @Override
    public int named() {
      return named;
    }

    @Override
    public void reported(String what, Throwable cause) {
      named++;
      if (!isTolerated()) {
        Plant.super.reported(what, cause);
      }
    }
  }

  /** Agents see a job that asks for nodes in a way that no list of nodes is written. */
  private static final class UnplannedJob extends Contained {
    @Override
    public ClusterLog log(ControllerLife life) {
      return new WrappedLog(life) {
        @Override
        public ClusterState state() {
          ClusterState sound = log.state();
          Job job = sound.jobs().get(POISONED).orElse(null);
          if (!isThere() || job == null || !JobLifecycle.isPending(job)) {
            return sound;
          }
          JobRequest odd = job.request().toBuilder().excludedNodes("n[1").build();
          return sound.with(job.toBuilder().request(odd).build());
        }
      };
    }

    @Override
    public boolean holdsUp(Job job) {
      return isThere() && job.id().equals(POISONED);
    }
  }

  private static final class PlansThrowWithJob extends Contained {
    @Override
    public Planner planner(Planner sound) {
      return (snapshot, now, budget) -> {
        if (isThere()
            && snapshot.jobs().get(POISONED).filter(JobLifecycle::isPending).isPresent()) {
          throw bug();
        }
        return sound.plan(snapshot, now, budget);
      };
    }

    @Override
    public boolean holdsUp(Job job) {
      return isThere() && job.id().equals(POISONED);
    }
  }

  private static final class PlansThrowWithNode extends Contained {
    private boolean hasOthers;

    @Override
    public Planner planner(Planner sound) {
      return (snapshot, now, budget) -> {
        hasOthers |= snapshot.nodes().size() > 1;
        if (isThere() && snapshot.nodes().contains(POISONED_NODE)) {
          throw bug();
        }
        return sound.plan(snapshot, now, budget);
      };
    }

    /** Who needs more nodes than the others waits for this one. */
    @Override
    public boolean holdsUp(Job job) {
      return isThere() && (!hasOthers || job.request().minNodes() > 1);
    }
  }

  private static final class MessagesThrow extends Contained {
    @Override
    public NodeChannel channel(NodeChannel sound, ControllerLife from) {
      return new NodeChannel() {
        @Override
        public void send(
            NodeTarget node, Message message, BiConsumer<NodeTarget, SendOutcome> told) {
          if (isThere() && isAbout(message)) {
            throw bug();
          }
          sound.send(node, message, told);
        }

        @Override
        public void sendToAll(
            List<NodeTarget> nodes, Message message, BiConsumer<NodeTarget, SendOutcome> each) {
          nodes.forEach(node -> send(node, message, each));
        }
      };
    }

    private static boolean isAbout(Message message) {
      return message.body() instanceof BatchJobLaunch launch
          ? launch.jobId().equals(POISONED)
          : message.body() instanceof KillJob kill && kill.stepId().jobId().equals(POISONED);
    }

    @Override
    public boolean holdsUpEffect(Effect effect) {
      return isThere() && effect.jobId().equals(POISONED);
    }

    /** It may have the nodes that others wait for. */
    @Override
    public boolean holdsUp(Job job) {
      return isThere();
    }
  }

  /** Where it ends, and when a script's last warning is due, is not known of a job that runs. */
  private static Job withoutEnd(Job job) {
    JobRequest warned = job.request().toBuilder().warnSignal(10).build();
    return job.toBuilder().request(warned).endTime(null).build();
  }

  private static Optional<Job> running(ClusterState state) {
    return state.jobs().get(POISONED).filter(JobLifecycle::isRunning);
  }

  private static final class ClockThrows extends Contained {
    @Override
    public ClusterLog logOf(String role, ClusterLog log) {
      return role.equals("clock")
          ? new WrappedLog(log) {
            @Override
            public ClusterState state() {
              ClusterState sound = log.state();
              return isThere()
                  ? running(sound).map(job -> sound.with(withoutEnd(job))).orElse(sound)
                  : sound;
            }
          }
          : log;
    }

    @Override
    public boolean holdsUp(Job job) {
      return isThere() && job.id().equals(POISONED);
    }
  }

  private static final class WatchThrows extends Contained {
    @Override
    public ClusterLog logOf(String role, ClusterLog log) {
      return role.equals("node-watch")
          ? new WrappedLog(log) {
            @Override
            public ClusterState state() {
              ClusterState sound = log.state();
              return isThere() ? sound.with(Node.builder().name(NodeName.of("a")).build()) : sound;
            }
          }
          : log;
    }
  }

  /** It is the same for all replicas, whenever they apply: by the time of the command. */
  private abstract static class InCommands extends Contained {
    private static final Duration UNTIL_ALL_ARE_MENDED = Duration.ofMinutes(1);

    private Instant latest = Instant.MIN;
    private Instant mendedFrom = Instant.MAX;

    boolean isThere(Command command) {
      latest = command.time().isAfter(latest) ? command.time() : latest;
      return command.time().isBefore(mendedFrom);
    }

    @Override
    public void mend() {
      if (isThere()) {
        mendedFrom = latest.plus(UNTIL_ALL_ARE_MENDED);
      }
      super.mend();
    }

    @Override
    boolean isTolerated() {
      return true;
    }
  }

  /** The job is named as due, is odd while the command is carried out, and then as it was. */
  private static final class TimeFails extends InCommands {
    @Override
    public ReplicatedState<ClusterState, Reply, Delta> replicated(
        ReplicatedState<ClusterState, Reply, Delta> sound, TimeSource clock) {
      return new ReplicatedCluster(this::apply);
    }

    private Outcome apply(ClusterState state, Command command) {
      Job job = running(state).orElse(null);
      if (!isThere(command) || job == null || !(command instanceof TimePassed passed)) {
        return StateMachine.apply(state, command);
      }
      Job odd = withoutEnd(job);
      List<JobId> due = Stream.concat(Stream.of(POISONED), passed.dueJobs().stream()).toList();
      Outcome outcome =
          StateMachine.apply(state.with(odd), passed.toBuilder().dueJobs(due).build());
      ClusterState next = outcome.next();
      Job after = next.jobs().require(POISONED);
      Job mended = after.equals(odd) ? job : after.toBuilder().request(job.request()).build();
      return new Outcome(
          next.with(mended),
          outcome.reply(),
          outcome.delta(),
          outcome.owed(),
          outcome.passedOver());
    }

    /** Its time limit is one of the things that time brings. */
    @Override
    public boolean holdsUp(Job job) {
      return isThere();
    }
  }

  private static final class NoRoomInSnapshots extends InCommands {
    private static final long MORE_THAN_A_U32 = 1L << 40;

    @Override
    public ReplicatedState<ClusterState, Reply, Delta> replicated(
        ReplicatedState<ClusterState, Reply, Delta> sound, TimeSource clock) {
      return new ReplicatedCluster(this::apply);
    }

    private Outcome apply(ClusterState state, Command command) {
      Outcome outcome = StateMachine.apply(state, command);
      ClusterState next = outcome.next();
      Node node = next.nodes().get(POISONED_NODE).orElse(null);
      // earlier formats have no way out, and the log is kept
      if (!isThere(command) || node == null || !next.facts().format().atLeast(Format.V5)) {
        return outcome;
      }
      return new Outcome(
          next.with(node.toBuilder().cpuLoad(MORE_THAN_A_U32).build()),
          outcome.reply(),
          outcome.delta(),
          outcome.owed(),
          outcome.passedOver());
    }
  }

  private static final class CommandsFail extends InCommands {
    @Override
    public ReplicatedState<ClusterState, Reply, Delta> replicated(
        ReplicatedState<ClusterState, Reply, Delta> sound, TimeSource clock) {
      return new WrappedState(sound) {
        @Override
        public Applied<ClusterState, Reply, Delta> apply(ClusterState state, byte[] bytes) {
          Command command = CommandCodec.decode(bytes);
          return isThere(command) && isAbout(state, command)
              ? Applied.of(
                  state, new Reply.Rejected(SlurmError.ESLURM_INTERNAL, "planted"), Delta.NONE)
              : sound.apply(state, bytes);
        }
      };
    }

    private static boolean isAbout(ClusterState state, Command command) {
      if (command instanceof ApplyPlan plan) {
        return plan.starts().stream().anyMatch(start -> start.jobId().equals(POISONED));
      }
      if (command instanceof LaunchesSending launches) {
        return launches.effects().stream().anyMatch(id -> isAbout(state, id));
      }
      if (command instanceof EffectAnswered answered) {
        return isAbout(state, answered.effectId());
      }
      return command instanceof BatchLaunchAnswered answered
          ? answered.jobId().equals(POISONED)
          : command instanceof BatchScriptCompleted ended && ended.jobId().equals(POISONED);
    }

    private static boolean isAbout(ClusterState state, EffectId id) {
      return state.effects().get(id).filter(one -> one.jobId().equals(POISONED)).isPresent();
    }

    @Override
    public boolean holdsUpEffect(Effect effect) {
      return isThere() && effect.jobId().equals(POISONED);
    }

    /** It may have the nodes that others wait for. */
    @Override
    public boolean holdsUp(Job job) {
      return isThere();
    }
  }
}

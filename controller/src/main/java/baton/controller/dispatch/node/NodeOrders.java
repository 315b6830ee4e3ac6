package baton.controller.dispatch.node;

import baton.controller.dispatch.credential.JobOwners;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.Effect;
import baton.controller.model.EffectKind;
import baton.controller.model.Job;
import baton.controller.model.NodeName;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.job.LaunchState;
import baton.controller.rules.job.DeferredLaunch;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.node.NodeLifecycle;
import baton.protocol.message.Address;
import baton.protocol.message.JobCredential;
import baton.protocol.message.JobCredentialBody;
import baton.protocol.message.MessageType;
import baton.protocol.message.PowerActionRequest;
import baton.protocol.message.PrologLaunch;
import baton.protocol.net.frame.Message;
import baton.protocol.type.Behaviour;
import baton.protocol.type.Release;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** Decides which message a node gets for each kind of effect, and when. */
final class NodeOrders {
  /** A node that is busy with the job answers that they are to be asked again. */
  private static final Set<EffectKind> ASKED_AGAIN =
      EnumSet.of(EffectKind.SIGNAL_JOB, EffectKind.SUSPEND_JOB, EffectKind.RESUME_JOB);

  /** They must not overtake the launch of their job. */
  private static final Set<EffectKind> AFTER_LAUNCH =
      EnumSet.of(
          EffectKind.SIGNAL_JOB,
          EffectKind.SUSPEND_JOB,
          EffectKind.RESUME_JOB,
          EffectKind.NOTIFY_JOB);

  /** They are about one run of a job, and void once it is over. */
  private static final Set<EffectKind> OF_A_RUN =
      EnumSet.of(
          EffectKind.SIGNAL_JOB,
          EffectKind.SUSPEND_JOB,
          EffectKind.RESUME_JOB,
          EffectKind.NOTIFY_JOB,
          EffectKind.LAUNCH_PROLOG,
          EffectKind.KILL_STEP_TIME_LIMIT,
          EffectKind.TERMINATE_STEP);

  private NodeOrders() {}

  /** True for what ends a job on its nodes, and is repeated until its epilog is told. */
  static boolean isKill(Effect effect) {
    return effect.kind().isKill();
  }

  /** True for what a node that is busy with the job wants to be asked again. */
  static boolean isAskedAgain(Effect effect) {
    return ASKED_AGAIN.contains(effect.kind());
  }

  /** How long slurmctld waits for an epilog before it says it again. */
  static Duration killInterval(ClusterConfig config) {
    return Duration.ofSeconds(config.killWaitSeconds() + 2L * config.messageTimeoutSeconds());
  }

  /** True when what is owed has lost its object. */
  static boolean isVoid(Effect effect, Job job) {
    if (isKill(effect)) {
      return job == null || job.allocation().isEmpty();
    }
    return OF_A_RUN.contains(effect.kind())
        && (job == null
            || job.restartCount() != effect.restartCount()
            || !(JobLifecycle.isActive(job) || isBeingPreempted(job)));
  }

  /** Without a grace time, a job gets its own signal together with the kill. */
  private static boolean isBeingPreempted(Job job) {
    return job.preemptTime() != null && JobLifecycle.isCompleting(job);
  }

  /** A late power action could hit the node's next job, and an older slurmd does not know it. */
  static boolean takesPowerAction(ClusterState state, NodeName name) {
    return state
            .nodes()
            .get(name)
            .filter(node -> NodeLifecycle.has(node, NodeFlag.POWERING_DOWN))
            .isPresent()
        && Behaviour.SLURMD_RUNS_POWER_ACTIONS.in(NodeTargets.release(state, name));
  }

  /** slurmd does not answer these, since they may take its node down. */
  static boolean isUnanswered(Message message) {
    return message.type() == MessageType.REQUEST_REBOOT_NODES
        || message.type() == MessageType.REQUEST_RUN_POWER_ACTION;
  }

  /** True for what must not overtake the launch of its job. */
  static boolean isEarly(Effect effect, Job job) {
    return AFTER_LAUNCH.contains(effect.kind())
        && (job.launchState() == LaunchState.OWED || job.launchState() == LaunchState.SENDING);
  }

  /**
   * True for an order that must not follow the launch at once. slurmd accepts a launch before it
   * starts the script, and keeps only a suspension until then. It drops the other orders, and
   * deletes the script if one meets a slurmstepd that does not listen yet.
   */
  static boolean needsStartedScript(Effect effect) {
    return effect.kind() != EffectKind.SUSPEND_JOB;
  }

  /**
   * Whether it is the prolog of a restarted job, and must not go long before its script, which
   * waits for its node's word. slurmd skips the prolog while it remembers the earlier run. If it
   * forgot that run before the script came, it would wait for a prolog, fail, and have the node
   * drained.
   */
  static boolean followsScript(ClusterState state, Effect effect, Job job) {
    return effect.kind() == EffectKind.LAUNCH_PROLOG
        && job.restartCount() > 0
        && job.launchState() == LaunchState.OWED
        && !DeferredLaunch.isOn(state.config())
        && Behaviour.SLURMD_FORGETS_RUNS_LATE.in(NodeTargets.release(state, job.batchHost()));
  }

  /**
   * What pays an effect of this kind.
   *
   * @param release the lowest of those nodes that it goes to
   * @param heard whether all of them have answered it once
   */
  static Message message(
      ClusterState state,
      Effect effect,
      Job job,
      JobOwners owners,
      NodeTargets targets,
      Release release,
      boolean heard) {
    return switch (effect.kind()) {
      case LAUNCH_BATCH,
          RUN_POWER_PROGRAM,
          RUN_PROLOG,
          RUN_EPILOG,
          RUN_TRIGGER,
          RUN_RESERVATION_SCRIPT,
          SEND_MAIL ->
          throw new IllegalStateException(effect.kind() + " is not handled here");
      case LAUNCH_PROLOG ->
          withAddresses(
              NodeMessages.prologLaunch(state, job, owners.bestKnown(job.request()), release),
              targets.ofJob(state, job, release).getNow(List.of()));
      case TERMINATE_JOB, KILL_TIME_LIMIT, KILL_PREEMPTED -> {
        // the notice is given once; after that it is the end of the job that is owed
        EffectKind kind = heard ? EffectKind.TERMINATE_JOB : effect.kind();
        yield NodeMessages.kill(state, effect, job, owners.forKill(job.request()), release, kind);
      }
      case ABORT_JOB -> NodeMessages.abort(state, effect, job);
      case SIGNAL_JOB -> NodeMessages.signal(effect, state.config().maxStepCount());
      case SUSPEND_JOB, RESUME_JOB -> NodeMessages.suspend(effect, job);
      case NOTIFY_JOB -> NodeMessages.notice(effect);
      case RECONFIGURE -> Message.empty(MessageType.REQUEST_RECONFIGURE);
      case POWER_ACTION ->
          new Message(
              MessageType.REQUEST_RUN_POWER_ACTION,
              PowerActionRequest.builder().actionName(effect.text()).build());
      case REBOOT -> NodeMessages.reboot(effect);
      case REGISTER -> Message.empty(MessageType.REQUEST_NODE_REGISTRATION_STATUS);
      case TERMINATE_STEP -> NodeMessages.signal(effect, state.config().maxStepCount());
      case KILL_STEP_TIME_LIMIT -> NodeMessages.stepTimeLimit(state, effect, job);
      case GRANT_ALLOCATION,
          CLIENT_JOB_COMPLETE,
          CLIENT_TIMEOUT,
          CLIENT_NODE_FAIL,
          CLIENT_MESSAGE,
          CLIENT_SUSPEND,
          CLIENT_RESUME,
          CLIENT_STEP_SIGNAL,
          CLIENT_CANCEL_STEP,
          CLIENT_STEP_MISSING ->
          throw new IllegalStateException("client effects are handled elsewhere");
    };
  }

  /**
   * The extern step tells its end from node to node. Without addresses it tells the controller
   * instead, so no prolog waits for them.
   */
  private static Message withAddresses(Message prolog, List<Address> addresses) {
    PrologLaunch launch = (PrologLaunch) prolog.body();
    JobCredentialBody body =
        launch.credential().body().toBuilder().nodeAddresses(addresses).build();
    JobCredential credential = launch.credential().toBuilder().body(body).build();
    return new Message(prolog.type(), launch.toBuilder().credential(credential).build());
  }
}

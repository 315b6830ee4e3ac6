package baton.controller.dispatch.node;

import baton.controller.dispatch.credential.Credentials;
import baton.controller.journal.JobText;
import baton.controller.model.Allocation;
import baton.controller.model.ClusterState;
import baton.controller.model.Effect;
import baton.controller.model.EffectKind;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeName;
import baton.controller.model.flag.KillFlag;
import baton.controller.query.WireGres;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.SelectPlugin;
import baton.controller.rules.accounting.JobQos;
import baton.controller.rules.fit.LinearFit;
import baton.controller.rules.gres.GpuDefaults;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.LaunchLifecycle;
import baton.controller.rules.job.TaskCount;
import baton.controller.rules.node.EndedRun;
import baton.controller.rules.node.Loopback;
import baton.controller.rules.node.NodeAliases;
import baton.controller.rules.reservation.Reservations;
import baton.controller.rules.setting.Settings;
import baton.controller.rules.step.ReportedCpus;
import baton.protocol.message.BatchJobLaunch;
import baton.protocol.message.Identity;
import baton.protocol.message.JobNotify;
import baton.protocol.message.KillJob;
import baton.protocol.message.MessageType;
import baton.protocol.message.PrologLaunch;
import baton.protocol.message.RebootNodesRequest;
import baton.protocol.message.SignalTasks;
import baton.protocol.message.StepId;
import baton.protocol.message.SuspendInternal;
import baton.protocol.net.OwnHost;
import baton.protocol.net.frame.Message;
import baton.protocol.type.Behaviour;
import baton.protocol.type.HostList;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import baton.protocol.type.Release;
import baton.protocol.type.RunLengths;
import baton.protocol.type.WireTimes;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * The messages that pay effects, made from the state and this host's name. Sources:
 * job_scheduler.c, node_scheduler.c and job_mgr.c of slurmctld, 22.05 to 26.05.
 */
final class NodeMessages {
  private static final int SUSPEND = 0;
  private static final int RESUME = 1;

  private NodeMessages() {}

  /** REQUEST_BATCH_JOB_LAUNCH in the release of the batch host. */
  static Message batchLaunch(
      ClusterState state,
      Job job,
      Identity identity,
      Release release,
      byte[] script,
      byte[] environment) {
    JobRequest request = job.request();
    long memory =
        minMemory(LinearFit.withGrantedMemory(state.config(), job, GpuDefaults.of(state, job)));
    Allocation allocation = Credentials.allocation(job);
    RunLengths cpus = new RunLengths();
    for (NodeAllocation share : allocation.nodes()) {
      cpus.add(ReportedCpus.of(state, request, share));
    }
    List<String> variables =
        new ArrayList<>(
            BatchEnvironment.of(state, job, JobText.toEnvironment(environment), release));
    if (HetGroups.isLeader(job)) {
      variables.addAll(HetEnvironment.of(state, HetGroups.of(state, job), release));
    }
    BatchJobLaunch body =
        BatchJobLaunch.builder()
            .jobId(job.id())
            .hetJobId(HetGroups.leaderOf(job))
            .userId(request.userId())
            .groupId(request.groupId())
            .partition(job.partition().value())
            .taskCount(TaskCount.forScript(state, job))
            .minMemoryPerNodeMib(memory)
            .openMode(request.openMode())
            .overcommit(request.overcommit() ? 1 : 0)
            .arrayJobId(job.arrayTaskId() == NoVal.NO_VAL ? JobId.of(0) : job.arrayJobId())
            .arrayTaskId(job.arrayTaskId())
            .container(request.container())
            .cpusPerTask(request.cpusPerTask() == NoVal.NO_VAL16 ? 1 : request.cpusPerTask())
            .restartCount(job.restartCount())
            .coreSpec(0)
            .cpuGroupCount(cpus.size())
            .cpusPerNode(cpus.ints(0))
            .cpuCountRepetitions(cpus.repetitions())
            .cpuBind(request.cpuBind())
            .nodes(Credentials.hosts(job))
            .aliasList(NodeAliases.of(state, job, release))
            .script(JobText.toScript(script))
            .workDirectory(request.workDir())
            .standardError(request.standardError())
            .standardInput(request.standardInput())
            .standardOutput(Credentials.standardOutput(job, release))
            .argumentCount(request.arguments().size())
            .arguments(request.arguments())
            .spankEnvironment(request.spankEnvironment())
            .environmentCount(variables.size())
            .environment(variables)
            .jobMemoryMib(memory)
            .credentialVersion(release.protocolVersion())
            .credential(Credentials.batch(state, job, identity, release))
            .selectPluginId(SelectPlugin.idOf(state.config()))
            .account(request.account())
            .qos(JobQos.name(state, job))
            .reservation(Reservations.nameHolding(state.reservations(), job))
            .profile(request.profile())
            .acctGatherFrequency(request.samplingIntervals())
            .tresPerTask(request.tresPerTask())
            .cpuFrequencyMin(request.cpuFrequencyMin())
            .cpuFrequencyMax(request.cpuFrequencyMax())
            .cpuFrequencyGovernor(request.cpuFrequencyGovernor())
            .oomKillStep(killsStepOnOom(state, request))
            .build();
    return new Message(MessageType.REQUEST_BATCH_JOB_LAUNCH, body);
  }

  /** The node puts it into the script's environment, where it holds for each srun as well. */
  private static boolean killsStepOnOom(ClusterState state, JobRequest request) {
    return request.oomKillStep() == NoVal.NO_VAL16
        ? Settings.OOM_KILL_STEP.in(state.config())
        : request.oomKillStep() != 0;
  }

  /** REQUEST_LAUNCH_PROLOG. */
  static Message prologLaunch(ClusterState state, Job job, Identity identity, Release release) {
    JobRequest request = job.request();
    PrologLaunch body =
        PrologLaunch.builder()
            .jobId(job.id())
            .hetJobId(HetGroups.leaderOf(job))
            .userId(request.userId())
            .groupId(request.groupId())
            .nodes(Credentials.hosts(job))
            .aliasList(NodeAliases.of(state, job, release))
            .standardError(request.standardError())
            .standardOutput(Credentials.standardOutput(job, release))
            .workDirectory(request.workDir())
            .jobGres(WireGres.forScripts(job, release))
            .x11(request.x11())
            .x11AllocHost(request.x11() == 0 ? null : x11Host(state, request.responseHost()))
            .x11AllocPort(request.x11() == 0 ? 0 : request.otherPort())
            .x11MagicCookie(request.x11MagicCookie())
            .x11Target(request.x11Target())
            .x11TargetPort(request.x11TargetPort())
            .spankEnvironment(request.spankEnvironment())
            .credential(Credentials.prolog(state, job, identity, release))
            .userName(identity.userName())
            .build();
    return new Message(MessageType.REQUEST_LAUNCH_PROLOG, body);
  }

  /** A client that came over loopback is on this host, and a node would connect to itself. */
  private static String x11Host(ClusterState state, String client) {
    // an imported job has the short form of the IPv6 address
    boolean isHere = client != null && (Loopback.is(client) || client.equals("::1"));
    if (!isHere || !Behaviour.X11_AVOIDS_LOOPBACK.in(EmulatedRelease.of(state.config()))) {
      return client;
    }
    try {
      return OwnHost.name();
    } catch (IOException unreadable) {
      return client; // still right for a node on this host
    }
  }

  /**
   * REQUEST_TERMINATE_JOB and its kin. The time is that of the effect: what was launched up to then
   * will not start, however late this arrives.
   */
  static Message kill(
      ClusterState state,
      Effect effect,
      Job job,
      Identity identity,
      Release release,
      EffectKind kind) {
    JobRequest request = job.request();
    String cause = effect.text() != null ? effect.text() : job.stateDescription();
    KillJob body =
        KillJob.builder()
            .hasCredential(true)
            .credential(Credentials.kill(state, job, identity, release, effect.madeAt()))
            .details(kind == EffectKind.TERMINATE_JOB ? null : cause)
            .derivedExitCode(job.derivedExitCode())
            .jobGres(WireGres.forScripts(job, release))
            .exitCode(job.exitCode())
            .hetJobId(HetGroups.leaderOf(job))
            .stepId(Credentials.run(job.id(), EndedRun.of(state.facts(), job)))
            .jobState(stateOfRun(job).value() | job.stateFlags())
            .userId(request.userId())
            .groupId(request.groupId())
            .nodes(Credentials.hosts(job))
            .selectPluginId(SelectPlugin.idOf(state.config()))
            .spankEnvironment(request.spankEnvironment())
            .startTime(WireTimes.seconds(job.startTime()))
            .time(WireTimes.seconds(effect.madeAt()))
            .workDirectory(request.workDir())
            .build();
    return new Message(type(kind), body);
  }

  /** slurmd takes the cause that it writes into the job's output from this state. */
  private static JobState stateOfRun(Job job) {
    if (job.state() != JobState.PENDING
        || job.failedNode() == null
        || LaunchLifecycle.hasLostScript(job)) {
      return job.state();
    }
    // Before format 5, a --no-kill job also named a node that it had spared, and no longer has.
    boolean endedByNode =
        HetGroups.isComponent(job)
            || job.allocation().stream()
                .flatMap(allocation -> allocation.nodes().stream())
                .anyMatch(share -> share.node().equals(job.failedNode()));
    return endedByNode ? JobState.NODE_FAIL : JobState.PENDING;
  }

  /**
   * REQUEST_ABORT_JOB for a job that is not here, or not there.
   *
   * @param job as it is now; null if it is forgotten
   */
  static Message abort(ClusterState state, Effect effect, Job job) {
    KillJob.Builder body =
        KillJob.builder()
            .hasCredential(false)
            .nodes(HostList.of(effect.nodes().stream().map(NodeName::value).toList()).ranged())
            .stepId(Credentials.run(effect.jobId(), EndedRun.ofFence(effect)))
            .selectPluginId(SelectPlugin.idOf(state.config()))
            .startTime(WireTimes.seconds(abortedStart(effect, job)))
            .time(WireTimes.seconds(effect.madeAt()));
    if (job != null) {
      // the node runs the epilog, which would clean up after root
      JobRequest request = job.request();
      body.userId(request.userId())
          .groupId(request.groupId())
          .hetJobId(HetGroups.leaderOf(job))
          .spankEnvironment(request.spankEnvironment())
          .workDirectory(request.workDir());
    }
    return new Message(MessageType.REQUEST_ABORT_JOB, body.build());
  }

  /**
   * slurmd lets a revocation stand that is not older than this, and always without it. That of an
   * earlier run would not keep back the launch of the one that is aborted. Where the job is queued
   * again nobody knows any more when that one began: then all that is older than the abort goes, at
   * the price of a second epilog.
   */
  private static Instant abortedStart(Effect effect, Job job) {
    Instant start = job == null ? null : job.startTime();
    return start == null || start.isAfter(effect.madeAt()) ? effect.madeAt() : start;
  }

  /** REQUEST_KILL_TIMELIMIT for a step alone: its node signals it, and kills it after KillWait. */
  static Message stepTimeLimit(ClusterState state, Effect effect, Job job) {
    KillJob body =
        KillJob.builder()
            .hasCredential(false)
            .details(job.stateDescription())
            .stepId(
                StepId.builder()
                    .jobId(job.id())
                    .stepId(effect.stepId())
                    .stepHetComponent(effect.hetComponent())
                    .build())
            .jobState(job.state().value() | job.stateFlags())
            .userId(job.request().userId())
            .groupId(job.request().groupId())
            .nodes(Credentials.hosts(job))
            .selectPluginId(SelectPlugin.idOf(state.config()))
            .startTime(WireTimes.seconds(job.startTime()))
            .time(WireTimes.seconds(effect.madeAt()))
            .build();
    return new Message(MessageType.REQUEST_KILL_TIMELIMIT, body);
  }

  /** REQUEST_SIGNAL_TASKS: for a step, the batch script, the steps, or all of a job. */
  static Message signal(Effect effect, long maxStepCount) {
    int flags = (int) effect.flags() & 0xffff;
    long step = effect.stepId();
    if (step == NoVal.NO_VAL && KillFlag.BATCH_ONLY.isIn(flags)) {
      step = Credentials.BATCH_STEP;
    } else if (step == NoVal.NO_VAL) {
      // a number that no step has: the flags choose
      step = maxStepCount + 1;
      flags =
          (flags & (KillFlag.FULL_JOB.bit() | KillFlag.STEPS_ONLY.bit())) == 0
              ? KillFlag.STEPS_ONLY.bit()
              : flags;
    }
    SignalTasks body =
        SignalTasks.builder()
            .stepId(
                StepId.builder()
                    .jobId(effect.jobId())
                    .stepId(step)
                    .stepHetComponent(effect.hetComponent())
                    .build())
            .flags(flags)
            .signal(effect.signal())
            .build();
    boolean end = effect.kind() == EffectKind.TERMINATE_STEP;
    return new Message(
        end ? MessageType.REQUEST_TERMINATE_TASKS : MessageType.REQUEST_SIGNAL_TASKS, body);
  }

  /** REQUEST_SIGNAL_TASKS with no signal: answered 2017 where the script is not. */
  static Message isScriptThere(JobId jobId) {
    return new Message(
        MessageType.REQUEST_SIGNAL_TASKS,
        SignalTasks.builder().stepId(Credentials.step(jobId, Credentials.BATCH_STEP)).build());
  }

  /** REQUEST_SUSPEND_INT. */
  static Message suspend(Effect effect, Job job) {
    SuspendInternal body =
        SuspendInternal.builder()
            .indefinite(1)
            .coreSpec(job.request().coreSpecialization())
            .jobId(effect.jobId())
            .stepId(Credentials.step(effect.jobId(), NoVal.NO_VAL))
            .operation(effect.kind() == EffectKind.SUSPEND_JOB ? SUSPEND : RESUME)
            .build();
    return new Message(MessageType.REQUEST_SUSPEND_INT, body);
  }

  /** REQUEST_JOB_NOTIFY. */
  static Message notice(Effect effect) {
    JobNotify body =
        JobNotify.builder()
            .stepId(Credentials.step(effect.jobId(), NoVal.NO_VAL))
            .message(effect.text())
            .build();
    return new Message(MessageType.REQUEST_JOB_NOTIFY, body);
  }

  /** REQUEST_REBOOT_NODES. */
  static Message reboot(Effect effect) {
    RebootNodesRequest body =
        RebootNodesRequest.builder()
            // With an empty list, slurmd would drop the arguments of RebootProgram.
            .features("".equals(effect.text()) ? null : effect.text())
            .powerActionName(effect.arguments().stream().findFirst().orElse(null))
            .build();
    return new Message(MessageType.REQUEST_REBOOT_NODES, body);
  }

  private static MessageType type(EffectKind kind) {
    if (kind == EffectKind.KILL_TIME_LIMIT) {
      return MessageType.REQUEST_KILL_TIMELIMIT;
    }
    return kind == EffectKind.KILL_PREEMPTED
        ? MessageType.REQUEST_KILL_PREEMPTED
        : MessageType.REQUEST_TERMINATE_JOB;
  }

  /** As on the wire: the top bit says that it is for each CPU. */
  private static long minMemory(JobRequest request) {
    return request.memoryPerCpu() ? request.memoryMiB() | 1L << 63 : request.memoryMiB();
  }
}

package baton.controller.sim;

import baton.controller.check.Auditor;
import baton.controller.rules.gres.GresFlag;
import baton.controller.sim.Timeline.Actor;
import baton.protocol.buffer.WireWriter;
import baton.protocol.error.SlurmError;
import baton.protocol.message.BatchJobLaunch;
import baton.protocol.message.CompleteBatchScript;
import baton.protocol.message.EpilogComplete;
import baton.protocol.message.KillJob;
import baton.protocol.message.MessageType;
import baton.protocol.message.NodeGres;
import baton.protocol.message.NodeGresConfig;
import baton.protocol.message.NodeRegistrationStatus;
import baton.protocol.message.PingSlurmdResponse;
import baton.protocol.message.ReturnCode;
import baton.protocol.message.SignalTasks;
import baton.protocol.message.StepId;
import baton.protocol.message.SuspendInternal;
import baton.protocol.net.client.Replied;
import baton.protocol.net.frame.Message;
import baton.protocol.slurmd.Revocations;
import baton.protocol.type.Bytes;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import baton.protocol.wire.NodeGresCodec;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * One node: its slurmd and the slurmstepds of its scripts and steps, as
 * docs/engineer/slurmd-behaviour has them. Scripts live on when slurmd dies, and die with the
 * machine.
 */
final class Slurmd {
  private static final long BATCH_STEP = 0xfffffffbL;
  private static final int STARTUP = 1 << 1;
  private static final int LAUNCHED_KEPT = 64;
  private static final long STEPD_RETRY = 15 * Timeline.SECOND;
  private static final long LOOK_AGAIN = 250 * Timeline.MILLI;
  private static final Uid USER = Uid.of(2001);

  /** What surrounds a node. */
  interface Surroundings {
    /** Says something to a controller that listens; told whether it was answered. */
    void report(Actor speaker, MessageType type, Object body, Consumer<Boolean> answered);

    /** A script has ended, which is to be reported now. */
    void ended();

    /** For who reads what happened. */
    void say(Object... parts);

    /** Cancels a job that it was told to end while it started it. */
    void cancel(Actor speaker, JobId jobId);

    /** Asks for a job to be queued again whose launch could not be answered. */
    void giveUp(Actor speaker, JobId jobId);

    /** Tells the controllers that something is wrong with a launch of this job. */
    void duplicate(Actor speaker, JobId jobId);
  }

  private final String name;
  private final Cluster cluster;
  private final NodeSteps steps;
  private final ClusterShape shape;
  private final Timeline timeline;
  private final MachineClock clock;
  private final Chance chance;
  private final Auditor auditor;
  private final Surroundings around;
  private final Revocations revocations;
  private final Map<JobId, Script> scripts = new TreeMap<>();
  private final Map<JobId, Integer> starting = new HashMap<>();

  /** What is being ended here, and whether only aborts have asked for it. */
  private final Map<JobId, Boolean> ending = new HashMap<>();

  private final Set<JobId> launched = new LinkedHashSet<>();
  private Actor process;
  private SuspendOrders suspendOrders;
  private long bootNanos;
  private long startSeconds;
  private boolean on = true;
  private boolean rejecting;
  private boolean switchedOff;

  Slurmd(String name, Cluster cluster, MachineClock clock, Chance chance, Surroundings around) {
    this.name = name;
    this.cluster = cluster;
    this.shape = cluster.shape();
    this.timeline = cluster.timeline();
    this.steps = new NodeSteps(cluster, this, chance.of("steps"));
    this.clock = clock;
    this.chance = chance;
    this.auditor = cluster.auditor();
    this.around = around;
    this.revocations = new Revocations(shape.credentialSeconds() * Timeline.SECOND);
    // it was up before the cluster was looked at
    this.bootNanos = -3600 * Timeline.SECOND;
    start();
  }

  String name() {
    return name;
  }

  /** The process that listens; null while the machine is off. */
  Actor listener() {
    return on ? process : null;
  }

  boolean isIdle() {
    return scripts.isEmpty() && starting.isEmpty() && ending.isEmpty() && steps.ids().isEmpty();
  }

  NodeSteps steps() {
    return steps;
  }

  // --- faults ---

  /** Starts slurmd where it does not run. */
  void start() {
    if (switchedOff || (process != null && !process.isDead())) {
      return;
    }
    on = true;
    process = new Actor(name);
    suspendOrders =
        new SuspendOrders(
            timeline,
            process,
            chance.of("suspend"),
            id -> launched.contains(id) || steps.has(id),
            this::setStopped);
    startSeconds = clock.now().getEpochSecond();
    launched.clear();
    launched.addAll(scripts.keySet());
    registerUntilHeard(process, Timeline.SECOND);
  }

  /** slurmd dies; scripts live on. */
  void crash() {
    timeline.kill(process);
    starting.keySet().forEach(jobId -> auditor.lost(jobId.value()));
    starting.clear();
    ending.clear();
  }

  /** The machine dies, and all that runs on it; it is on again with {@link #boot}. */
  void powerOff() {
    crash();
    on = false;
    scripts.values().forEach(script -> timeline.kill(script.process()));
    scripts.values().forEach(script -> script.shell().kill());
    scripts.clear();
    steps.losePower();
    auditor.nodeDied(name);
  }

  void boot() {
    if (!on) {
      bootNanos = timeline.now();
      start();
    }
  }

  /** A power program turns the machine off. Only {@link #switchOn} brings it back. */
  void switchOff() {
    powerOff();
    switchedOff = true;
  }

  void switchOn() {
    switchedOff = false;
    boot();
  }

  boolean isSwitchedOff() {
    return switchedOff;
  }

  /** RebootProgram. */
  private void reboot() {
    around.say("reboots");
    powerOff();
    timeline.after(chance.between(5, 25) * Timeline.SECOND, new Actor(name + "/boot"), this::boot);
  }

  /** Its munged, key or clock is wrong: no credential is valid, in either direction. */
  void setRejecting(boolean rejecting) {
    this.rejecting = rejecting;
  }

  // --- what slurmd is asked ---

  /** Handles one message; called in its process. */
  void receive(Message message, Consumer<Replied> answer) {
    if (rejecting) {
      code(answer, SlurmError.SLURM_PROTOCOL_AUTHENTICATION_ERROR);
      return;
    }
    switch (message.type()) {
      case REQUEST_BATCH_JOB_LAUNCH ->
          launch(
              (BatchJobLaunch) message.body(),
              reply -> {
                answer.accept(reply);
                return true;
              });
      case REQUEST_TERMINATE_JOB -> terminate((KillJob) message.body(), answer);
      case REQUEST_KILL_TIMELIMIT -> timeOut((KillJob) message.body(), answer);
      case REQUEST_KILL_PREEMPTED -> preempt((KillJob) message.body(), answer);
      case REQUEST_SUSPEND_INT -> {
        code(answer, SlurmError.SLURM_SUCCESS);
        suspendOrders.obey((SuspendInternal) message.body());
      }
      case REQUEST_ABORT_JOB -> abort((KillJob) message.body(), answer);
      case REQUEST_SIGNAL_TASKS -> code(answer, signal((SignalTasks) message.body()));
      case REQUEST_TERMINATE_TASKS -> code(answer, steps.signal((SignalTasks) message.body()));
      case REQUEST_REBOOT_NODES -> {
        code(answer, SlurmError.SLURM_SUCCESS);
        timeline.after(chance.between(1, 3) * Timeline.SECOND, process, this::reboot);
      }
      case REQUEST_PING -> answer.accept(ping());
      case REQUEST_NODE_REGISTRATION_STATUS -> {
        answer.accept(ping());
        register(process, 0, heard -> {});
      }
      default -> throw new IllegalStateException("nobody sends nodes " + message.type());
    }
  }

  private static Replied ping() {
    return new Replied(
        Release.V22_05,
        MessageType.RESPONSE_PING_SLURMD,
        PingSlurmdResponse.builder().build(),
        Optional.empty());
  }

  private static void code(Consumer<Replied> answer, SlurmError error) {
    answer.accept(code(error));
  }

  private static Replied code(SlurmError error) {
    return new Replied(
        Release.V22_05,
        MessageType.RESPONSE_SLURM_RC,
        ReturnCode.builder().returnCode(error.wireNumber()).build(),
        Optional.empty());
  }

  /**
   * Takes a launch, once munge has said who sent it.
   *
   * @param answer writes the answer; false when that cannot be, as who asked is gone
   */
  void launch(BatchJobLaunch launch, Predicate<Replied> answer) {
    if (rejecting) {
      var _ = answer.test(code(SlurmError.SLURM_PROTOCOL_AUTHENTICATION_ERROR));
      return;
    }
    long munge = chance.perMille(50) ? chance.between(0, 2 * Timeline.SECOND) : Timeline.MILLI;
    timeline.after(munge, process, () -> take(launch, answer));
  }

  private void take(BatchJobLaunch launch, Predicate<Replied> answer) {
    JobId jobId = launch.jobId();
    if (launched.contains(jobId)) {
      around.duplicate(process, jobId);
      var _ = answer.test(code(SlurmError.ESLURM_DUPLICATE_JOB_ID));
      return;
    }
    Script script = new Script(launch, new Actor(name + "/" + jobId));
    if (revocations.refuses(jobId, script.credentialTime(), timeline.now())) {
      var _ = answer.test(code(SlurmError.ESLURMD_CREDENTIAL_REVOKED));
      return;
    }
    if (!answer.test(code(SlurmError.SLURM_SUCCESS))) {
      around.say("gives the launch of job", jobId, "up: nobody is told");
      around.giveUp(process, jobId);
      return;
    }
    starting.merge(jobId, 1, Integer::sum);
    long longest = chance.perMille(200) ? 50 : 3;
    long prolog = shape.hasProlog() ? chance.between(0, longest * Timeline.SECOND) : 0;
    timeline.after(prolog + 20 * Timeline.MILLI, process, () -> begin(script));
  }

  private void begin(Script script) {
    JobId jobId = script.jobId();
    started(jobId);
    if (revocations.isRevoked(jobId, script.credentialTime(), timeline.now())) {
      // only if it had begun to start the script; the harder case is the rule here
      timeline.after(Timeline.SECOND, process, () -> around.cancel(process, jobId));
      return;
    }
    script.start(timeline.now(), cluster.steps().shellOf(script.launch(), cluster.hostOf(name)));
    scripts.put(jobId, script);
    launched.add(jobId);
    if (launched.size() > LAUNCHED_KEPT) {
      launched.remove(launched.iterator().next());
    }
    around.say("starts job", jobId, "run", script.restartCount());
    auditor.scriptStarted(
        name, jobId.value(), script.restartCount(), script.cores(), script.memoryMiB());
    awaitExit(script);
  }

  /** Takes srun's launch, and answers whether it was taken. The credential may have expired. */
  void launchTasks(StepLaunch step, Consumer<Boolean> answer) {
    JobId jobId = step.id().jobId();
    long made = step.credentialTime();
    if (rejecting
        || clock.now().getEpochSecond() > made + shape.credentialSeconds()
        || revocations.refuses(jobId, made, timeline.now())) {
      answer.accept(false);
      return;
    }
    boolean isFirst = !scripts.containsKey(jobId) && !steps.has(jobId);
    long prolog = shape.hasProlog() && isFirst ? chance.between(0, 3 * Timeline.SECOND) : 0;
    starting.merge(jobId, 1, Integer::sum);
    timeline.after(
        prolog + 20 * Timeline.MILLI,
        process,
        () -> {
          started(jobId);
          if (!revocations.isRevoked(jobId, made, timeline.now())) {
            steps.start(step);
          }
          answer.accept(true);
        });
  }

  private void started(JobId jobId) {
    starting.computeIfPresent(jobId, (id, count) -> count == 1 ? null : count - 1);
  }

  private void setStopped(JobId jobId, boolean stop) {
    steps.setStopped(jobId, stop);
    Script script = scripts.get(jobId);
    if (script == null || script.isOver() || script.isStopped() == stop) {
      return;
    }
    script.setStopped(stop, timeline.now());
    around.say(stop ? "stops job" : "continues job", jobId, "run", script.restartCount());
    auditor.scriptSwitched(name, jobId.value(), script.restartCount(), stop);
    if (!stop) {
      awaitExit(script);
    }
  }

  private void awaitExit(Script script) {
    awaitExit(script, script.endNanos() - timeline.now());
  }

  private void awaitExit(Script script, long nanos) {
    JobId jobId = script.jobId();
    timeline.after(
        nanos,
        script.process(),
        () -> {
          if (script.isOver() || script.endNanos() > timeline.now()) {
            return;
          }
          if (script.shell().isBusy()) {
            awaitExit(script, Timeline.SECOND);
          } else {
            script.end();
            auditor.scriptEnded(name, jobId.value(), script.restartCount(), script.exitCode());
            around.say("job", jobId, "has ended");
            around.ended();
            complete(script, (long) script.exitCode() << 8);
          }
        });
  }

  /** slurmstepd says so until anybody answers anything; then it is gone. */
  private void complete(Script script, long waitStatus) {
    CompleteBatchScript body =
        CompleteBatchScript.builder()
            .jobId(script.jobId())
            .stepId(StepId.builder().jobId(script.jobId()).stepId(BATCH_STEP).build())
            .jobReturnCode(waitStatus)
            .userId(USER)
            .nodeName(name)
            .build();
    report(
        script.process(),
        MessageType.REQUEST_COMPLETE_BATCH_SCRIPT,
        body,
        heard -> {
          if (heard) {
            scripts.remove(script.jobId(), script);
          } else {
            timeline.after(STEPD_RETRY, script.process(), () -> complete(script, waitStatus));
          }
        });
  }

  private void kill(Script script, int signal) {
    if (!script.isOver()) {
      script.end();
      around.say("kills job", script.jobId(), "run", script.restartCount());
      auditor.scriptKilled(name, script.jobId().value(), script.restartCount());
      if (script.isAborted()) {
        scripts.remove(script.jobId(), script);
        // nobody awaits its epilog
        auditor.cleaned(name, script.jobId().value());
      } else {
        complete(script, signal);
      }
    }
  }

  private void timeOut(KillJob kill, Consumer<Replied> answer) {
    if (kill.stepId().stepId() == NoVal.NO_VAL) {
      terminate(kill, answer);
    } else {
      code(answer, SlurmError.SLURM_SUCCESS);
      steps.timeOut(kill.stepId());
    }
  }

  /** slurmd answers first. If nothing is left to end, it reports that as an epilog. */
  private void preempt(KillJob kill, Consumer<Replied> answer) {
    code(answer, SlurmError.SLURM_SUCCESS);
    terminate(kill, unsent -> {});
    if (!ending.containsKey(kill.stepId().jobId())) {
      cleanedUp(kill.stepId().jobId(), false);
    }
  }

  private void terminate(KillJob kill, Consumer<Replied> answer) {
    JobId jobId = kill.stepId().jobId();
    Boolean aborted = ending.get(jobId);
    if (aborted == null || aborted) {
      revocations.revoke(jobId, kill.time(), kill.startTime(), timeline.now());
    }
    if (aborted != null) {
      // of one that comes while another is obeyed, slurmd reads no more than the job's id
      code(answer, SlurmError.SLURM_SUCCESS);
      return;
    }
    boolean nothing =
        !starting.containsKey(jobId) && !scripts.containsKey(jobId) && !steps.has(jobId);
    if (nothing && !shape.hasEpilog()) {
      launched.remove(jobId);
      suspendOrders.forget(jobId);
      revocations.beginExpiry(jobId, timeline.now());
      auditor.cleaned(name, jobId.value());
      code(answer, SlurmError.ESLURMD_KILL_JOB_ALREADY_COMPLETE);
      return;
    }
    code(answer, SlurmError.SLURM_SUCCESS);
    ending.put(jobId, false);
    end(jobId, false);
  }

  private void abort(KillJob kill, Consumer<Replied> answer) {
    JobId jobId = kill.stepId().jobId();
    revocations.revoke(jobId, kill.time(), kill.startTime(), timeline.now());
    code(answer, SlurmError.SLURM_SUCCESS);
    Script script = scripts.get(jobId);
    if (script != null) {
      script.abort();
    }
    steps.end(jobId, true);
    if (ending.putIfAbsent(jobId, true) == null) {
      end(jobId, true);
    }
  }

  /** Waits for what is starting, ends the script, and waits until it is gone. */
  private void end(JobId jobId, boolean abort) {
    if (starting.containsKey(jobId)) {
      timeline.after(LOOK_AGAIN, process, () -> end(jobId, abort));
      return;
    }
    Script script = scripts.get(jobId);
    if (script != null && !script.isOver()) {
      boolean obeys = chance.perMille(700);
      long last = Math.max(shape.killWaitSeconds(), 5) * Timeline.SECOND;
      boolean atOnce = abort || script.isStopped();
      long after = atOnce || obeys ? chance.between(0, Timeline.SECOND) : last;
      timeline.after(after, script.process(), () -> kill(script, atOnce || !obeys ? 9 : 15));
    }
    steps.end(jobId, abort);
    awaitGone(jobId, abort);
  }

  private void awaitGone(JobId jobId, boolean abort) {
    Script script = scripts.get(jobId);
    boolean gone = script == null || (abort && script.isOver());
    if (!gone || (abort ? steps.hasTasks(jobId) : steps.has(jobId))) {
      timeline.after(LOOK_AGAIN, process, () -> awaitGone(jobId, abort));
      return;
    }
    launched.remove(jobId);
    suspendOrders.forget(jobId);
    boolean first = revocations.beginExpiry(jobId, timeline.now());
    long epilog = shape.hasEpilog() && first ? chance.between(0, 3 * Timeline.SECOND) : 0;
    timeline.after(epilog, process, () -> cleanedUp(jobId, abort));
  }

  private void cleanedUp(JobId jobId, boolean abort) {
    ending.remove(jobId);
    auditor.cleaned(name, jobId.value());
    if (!abort) {
      EpilogComplete body =
          EpilogComplete.builder()
              .jobId(jobId)
              .stepId(StepId.builder().jobId(jobId).build())
              .nodeName(name)
              .build();
      // said once, heard or not
      report(process, MessageType.MESSAGE_EPILOG_COMPLETE, body, heard -> {});
    }
  }

  private SlurmError signal(SignalTasks asked) {
    JobId jobId = asked.stepId().jobId();
    if (starting.containsKey(jobId) && asked.signal() != 0) {
      return SlurmError.ESLURM_TRANSITION_STATE_NO_UPDATE;
    }
    if (asked.stepId().stepId() != BATCH_STEP && steps.signal(asked) == SlurmError.SLURM_SUCCESS) {
      return SlurmError.SLURM_SUCCESS;
    }
    return scripts.containsKey(jobId) ? SlurmError.SLURM_SUCCESS : SlurmError.ESLURM_INVALID_JOB_ID;
  }

  // --- what slurmd says ---

  void report(Actor speaker, MessageType type, Object body, Consumer<Boolean> heard) {
    if (rejecting) {
      timeline.after(Timeline.MILLI, speaker, () -> heard.accept(false));
    } else {
      around.report(speaker, type, body, heard);
    }
  }

  private void registerUntilHeard(Actor life, long again) {
    register(
        life,
        STARTUP,
        heard -> {
          if (!heard) {
            long next = Math.min(again * 2, 128 * Timeline.SECOND);
            timeline.after(again, life, () -> registerUntilHeard(life, next));
          }
        });
  }

  private void register(Actor life, int flags, Consumer<Boolean> heard) {
    List<StepId> listed = new ArrayList<>(steps.ids());
    for (JobId jobId : scripts.keySet()) {
      listed.add(StepId.builder().jobId(jobId).stepId(BATCH_STEP).build());
    }
    Bytes gres = gres();
    NodeRegistrationStatus body =
        NodeRegistrationStatus.builder()
            .gresInfoSize(gres.length())
            .gresInfo(gres)
            .nodeName(name)
            .hostname(name)
            .timestamp(clock.now().getEpochSecond())
            .slurmdStartTime(startSeconds)
            .cpus(shape.cores())
            .boards(1)
            .sockets(1)
            .coresPerSocket(shape.cores())
            .threadsPerCore(1)
            .realMemoryMib(shape.memoryMiB())
            .uptimeSeconds((timeline.now() - bootNanos) / Timeline.SECOND)
            .steps(listed)
            .flags(flags)
            .build();
    report(life, MessageType.MESSAGE_NODE_REGISTRATION_STATUS, body, heard);
  }

  /** What gres.conf says: a file for each GPU. */
  private Bytes gres() {
    NodeGresConfig gpus =
        NodeGresConfig.builder()
            .resourceName("gpu")
            .count(shape.gpus())
            .configFlags(GresFlag.HAS_FILE.bit())
            .build();
    ByteBuf packed = Unpooled.buffer();
    WireWriter out = new WireWriter(packed);
    NodeGresCodec.encode(
        NodeGres.builder().configs(shape.gpus() == 0 ? List.of() : List.of(gpus)).build(),
        out,
        Release.V22_05);
    return Bytes.of(ByteBufUtil.getBytes(packed));
  }
}

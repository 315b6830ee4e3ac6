package baton.protocol.slurmd;

import baton.protocol.error.SlurmError;
import baton.protocol.message.BatchJobLaunch;
import baton.protocol.message.CompleteBatchScript;
import baton.protocol.message.CompleteProlog;
import baton.protocol.message.EpilogComplete;
import baton.protocol.message.KillJob;
import baton.protocol.message.MessageType;
import baton.protocol.message.PingSlurmdResponse;
import baton.protocol.message.PrologLaunch;
import baton.protocol.message.SignalTasks;
import baton.protocol.message.StepId;
import baton.protocol.net.frame.Message;
import baton.protocol.slurmd.Witness.Event;
import baton.protocol.type.JobId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * One node: its slurmd and the slurmstepds of its batch scripts, as docs/engineer/slurmd-behaviour
 * has them, but for prologs and steps. On the thread of the nodes alone.
 */
final class Slurmd {
  private static final long BATCH_STEP = 0xfffffffbL;
  private static final int BATCH_SCRIPT = 1;
  private static final int WHOLE_JOB = 8;
  private static final int SIGKILL = 9;
  private static final int SIGTERM = 15;
  private static final long CREDENTIAL_NANOS = Duration.ofMinutes(2).toNanos();
  private static final Duration REPEATED_AFTER = Duration.ofSeconds(15);

  private final String name;
  private final Nodes nodes;
  private final Revocations revocations = new Revocations(CREDENTIAL_NANOS);

  /** Whose slurmstepd is alive, and those who wait for the word that they may go. */
  private final Map<JobId, Run> runs = new HashMap<>(4);

  private boolean knowsTres;

  Slurmd(String name, Nodes nodes) {
    this.name = name;
    this.nodes = nodes;
  }

  String name() {
    return name;
  }

  /** What it answers; nothing to what slurmd obeys without a word. */
  Optional<Message> answer(MessageType type, Object body) {
    return switch (type) {
      case REQUEST_PING -> {
        nodes.witness().count(Event.PINGS);
        yield Optional.of(pong());
      }
      case REQUEST_NODE_REGISTRATION_STATUS -> {
        register(Duration.ZERO);
        yield Optional.of(pong());
      }
      case REQUEST_HEALTH_CHECK -> code(SlurmError.SLURM_SUCCESS);
      case REQUEST_LAUNCH_PROLOG -> code(prolog((PrologLaunch) body));
      case REQUEST_BATCH_JOB_LAUNCH -> code(launch((BatchJobLaunch) body));
      case REQUEST_TERMINATE_JOB, REQUEST_KILL_TIMELIMIT, REQUEST_KILL_PREEMPTED ->
          code(terminate((KillJob) body));
      case REQUEST_ABORT_JOB -> code(abort((KillJob) body));
      case REQUEST_SIGNAL_TASKS -> code(signal((SignalTasks) body));
      case REQUEST_RECONFIGURE, REQUEST_RECONFIGURE_WITH_CONFIG -> {
        register(Duration.ZERO);
        yield Optional.empty();
      }
      case REQUEST_JOB_NOTIFY, REQUEST_SHUTDOWN -> Optional.empty();
      default -> {
        nodes.witness().count(Event.UNKNOWN_MESSAGES);
        yield code(SlurmError.EINVAL);
      }
    };
  }

  private Message pong() {
    return new Message(
        MessageType.RESPONSE_PING_SLURMD,
        PingSlurmdResponse.builder()
            .cpuLoad(100L * runs.size())
            .freeMemoryMib(nodes.model().memoryMib())
            .nodeName(name)
            .build());
  }

  private static Optional<Message> code(SlurmError error) {
    return Optional.of(Message.returnCode(error));
  }

  /**
   * Introduces itself.
   *
   * @param again when to repeat that, if it is not heard, and so on with twice the time; zero for a
   *     registration that was asked for, which is not repeated
   */
  void register(Duration again) {
    List<StepId> alive = new ArrayList<>(runs.size());
    runs.keySet().forEach(job -> alive.add(batchStep(job)));
    Message message = Registration.of(name, nodes.model(), alive, !knowsTres);
    nodes
        .reports()
        .once(
            message,
            heard -> {
              knowsTres |= heard;
              if (heard) {
                nodes.registered(this);
              } else if (!again.isZero()) {
                Duration next =
                    again.compareTo(Registration.LONGEST_WAIT) < 0 ? again.multipliedBy(2) : again;
                nodes.later(again, () -> register(next));
              }
            });
  }

  private SlurmError prolog(PrologLaunch prolog) {
    JobId job = prolog.credential().body().stepId().jobId();
    CompleteProlog done =
        CompleteProlog.builder().jobId(job).stepId(batchStep(job)).nodeName(name).build();
    nodes
        .reports()
        .untilAnswered(
            new Message(MessageType.REQUEST_COMPLETE_PROLOG, done), REPEATED_AFTER, () -> {});
    return SlurmError.SLURM_SUCCESS;
  }

  private SlurmError launch(BatchJobLaunch launch) {
    Run run = new Run(launch);
    long created = launch.credential().body().creationTime();
    if (runs.containsKey(run.job)) {
      nodes.witness().count(Event.LAUNCHES_REFUSED);
      return SlurmError.ESLURM_DUPLICATE_JOB_ID;
    }
    if (revocations.refuses(run.job, created, System.nanoTime())) {
      nodes.witness().count(Event.LAUNCHES_REFUSED);
      return SlurmError.ESLURMD_CREDENTIAL_REVOKED;
    }
    runs.put(run.job, run);
    nodes.witness().started(run, runs.size());
    run.timer = nodes.timer(run.length, () -> ended(run, 0));
    return SlurmError.SLURM_SUCCESS;
  }

  private void ended(Run run, int status) {
    run.ended = true;
    nodes.witness().ended(run, status);
    CompleteBatchScript body =
        CompleteBatchScript.builder()
            .jobId(run.job)
            .stepId(batchStep(run.job))
            .jobReturnCode(status)
            .userId(run.user)
            .nodeName(name)
            .build();
    nodes
        .reports()
        .untilAnswered(
            new Message(MessageType.REQUEST_COMPLETE_BATCH_SCRIPT, body),
            REPEATED_AFTER,
            () -> gone(run));
  }

  private void gone(Run run) {
    nodes.witness().count(Event.COMPLETIONS);
    if (runs.remove(run.job, run) && run.terminating) {
      epilog(run.job);
    }
  }

  private SlurmError terminate(KillJob kill) {
    JobId job = kill.stepId().jobId();
    revocations.revoke(job, kill.time(), kill.startTime(), System.nanoTime());
    Run run = runs.get(job);
    if (run != null) {
      if (!run.terminating) {
        run.terminating = true;
        kill(run, SIGTERM);
      }
      return SlurmError.SLURM_SUCCESS;
    }
    revocations.beginExpiry(job, System.nanoTime());
    if (!nodes.model().epilog()) {
      return SlurmError.ESLURMD_KILL_JOB_ALREADY_COMPLETE;
    }
    // slurmd runs the epilog once, but reports it for each request: the first report may be lost
    tellEpilog(job);
    return SlurmError.SLURM_SUCCESS;
  }

  private void epilog(JobId job) {
    revocations.beginExpiry(job, System.nanoTime());
    tellEpilog(job);
  }

  /** Said once, heard or not. */
  private void tellEpilog(JobId job) {
    nodes.witness().count(Event.EPILOGS);
    EpilogComplete body =
        EpilogComplete.builder().jobId(job).stepId(batchStep(job)).nodeName(name).build();
    nodes.reports().once(new Message(MessageType.MESSAGE_EPILOG_COMPLETE, body), heard -> {});
  }

  private void kill(Run run, int signal) {
    if (!run.ended && run.timer.cancel(false)) {
      nodes.witness().count(Event.RUNS_KILLED);
      ended(run, signal);
    }
  }

  /** The controller does not know the job: it goes without a word. */
  private SlurmError abort(KillJob kill) {
    JobId job = kill.stepId().jobId();
    revocations.revoke(job, kill.time(), kill.startTime(), System.nanoTime());
    revocations.beginExpiry(job, System.nanoTime());
    Run run = runs.remove(job);
    if (run != null && !run.ended && run.timer.cancel(false)) {
      run.ended = true;
      nodes.witness().count(Event.RUNS_KILLED);
      nodes.witness().ended(run, SIGKILL);
    }
    return SlurmError.SLURM_SUCCESS;
  }

  private SlurmError signal(SignalTasks asked) {
    Run run = runs.get(asked.stepId().jobId());
    if (run == null) {
      return SlurmError.ESLURM_INVALID_JOB_ID;
    }
    boolean meantForScript = (asked.flags() & (BATCH_SCRIPT | WHOLE_JOB)) != 0;
    if (meantForScript && (asked.signal() == SIGKILL || asked.signal() == SIGTERM)) {
      kill(run, asked.signal());
    }
    return SlurmError.SLURM_SUCCESS;
  }

  private static StepId batchStep(JobId job) {
    return StepId.builder().jobId(job).stepId(BATCH_STEP).build();
  }
}

package baton.controller.apply.node;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.ClusterRule;
import baton.controller.apply.change.JobRule;
import baton.controller.apply.change.NodeRule;
import baton.controller.apply.crash.UnsavedLaunches;
import baton.controller.apply.job.FailedLaunch;
import baton.controller.apply.job.Requeueing;
import baton.controller.apply.job.RestoredJobs;
import baton.controller.apply.job.UnsavedWork;
import baton.controller.apply.outage.LostCompletions;
import baton.controller.apply.outage.OverdueJobs;
import baton.controller.apply.step.Steps;
import baton.controller.model.ClusterConfig;
import baton.controller.model.Effect;
import baton.controller.model.EffectKind;
import baton.controller.model.Holding;
import baton.controller.model.Job;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.NodeRegistration;
import baton.controller.model.RunningStep;
import baton.controller.model.job.LaunchState;
import baton.controller.model.job.Sluid;
import baton.controller.model.machine.ConfSource;
import baton.controller.model.resource.Counts;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.job.LaunchLifecycle;
import baton.controller.rules.job.UnseenScript;
import baton.controller.rules.node.EndedRun;
import baton.controller.rules.node.NodeLifecycle;
import baton.protocol.type.JobId;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** What runs on a node, as its registration tells, beside what should. */
final class ReportedWork {
  /** The batch script's step number. */
  private static final long BATCH_STEP = 0xfffffffbL;

  static final int PINGS_TO_REGISTRATION = 20;

  /** How long a node that has just gone on needs until it shows a script that it had taken. */
  private static final int SECONDS_TO_COME = 10;

  /** Longer than a new leader waits before it ends overdue jobs, unless it stalls again. */
  private static final int SECONDS_TO_TIME_OUT = 60;

  private ReportedWork() {}

  /**
   * Compares what runs there with what should; nothing is killed that Slurm would have kept.
   *
   * @param rawBoot as computed from the uptime, before {@link BootTimes} has corrected it
   * @return whether the node is to be asked again, as a script was missed for the first time
   */
  static boolean compare(Change change, Node node, NodeRegistration said, Instant rawBoot) {
    Instant seen = seen(change, said);
    Set<JobId> alive = new HashSet<>();
    Set<JobId> scripts = new HashSet<>();
    Set<JobId> told = new HashSet<>();
    Set<JobId> missed = new HashSet<>();
    checkJobsOn(change, node.name(), job -> UnsavedWork.resumeCleanup(change, job, said));
    change.each(
        "checking a node's report of job",
        said.runningSteps(),
        RunningStep::jobId,
        step -> {
          // before anything can throw: a job that is not among these may be started again
          alive.add(step.jobId());
          if (step.stepId() == BATCH_STEP) {
            scripts.add(step.jobId());
          }
          Job job = change.job(step.jobId());
          if (job != null && holds(change, node.name(), step.jobId())) {
            boolean isScript = step.stepId() == BATCH_STEP;
            runs(
                change,
                isScript ? UnsavedLaunches.withHost(change, job, node.name()) : job,
                step,
                seen);
            if (isScript) {
              LostCompletions.shown(change, change.job(job.id()), seen);
            }
          } else if (told.add(step.jobId())) {
            boolean leftOver = UnsavedWork.isLeftOver(change, node, said, step.jobId());
            if (!leftOver) {
              UnsavedWork.found(change, step.jobId(), job);
            }
            if (leftOver || !RestoredJobs.mayRunUnknown(change, step.jobId(), node.name())) {
              abort(change, node.name(), step.jobId(), EndedRun.listed(said, step));
            }
          }
        });
    InterruptedLaunches.doubt(change, node, said, rawBoot);
    checkJobsOn(
        change,
        node.name(),
        job -> {
          if ((ListedJobs.needsScript(job, node.name()) ? scripts : alive).contains(job.id())) {
            if (ListedJobs.shown(change, job, said, scripts.contains(job.id()))) {
              missed.add(job.id());
            }
          } else if (FailedLaunch.isConfirmed(change, job, said, seen)) {
            FailedLaunch.confirmed(change, job, said);
          } else if (isMissing(job, node.name(), seen, graceSeconds(change, job, node, said))) {
            if (mayComeYet(change, job, said, seen)) {
              if (job.missedTime() == null) {
                change.put(job.toBuilder().missedTime(seen));
              }
              missed.add(job.id());
            } else {
              lose(change, said, job);
            }
          } else if (isInDoubt(change, job, said, seen)) {
            missed.add(job.id());
          } else {
            FailedLaunch.giveUpIfPrologFailed(change, job, said);
          }
        });
    compareSteps(change, node, said);
    DroppedPrologs.check(change, said);
    ForgottenPrologs.repeat(change, node, said, alive);
    return !missed.isEmpty();
  }

  private static void compareSteps(Change change, Node node, NodeRegistration said) {
    Instant known = seen(change, said).minusSeconds(graceSeconds(change.config()));
    boolean rebooted =
        change.follows(NodeRule.REBOOTS_END_STEPS) && UnannouncedReboot.isShownBy(node, said);
    if (rebooted && change.state().machines().settings().source() == ConfSource.GROUP) {
      UnannouncedReboot.recoverJobs(change, said);
    }
    Optional<Instant> boot = rebooted ? Optional.of(said.bootTime()) : Optional.empty();
    Steps.notSeen(change, node.name(), said.runningSteps(), known, boot);
  }

  /**
   * Whether a script that is missing may still start, or its end may still be told: the node may
   * have been stopped since it took the launch, and has just gone on. slurmctld gives such a job
   * up.
   */
  private static boolean mayComeYet(Change change, Job job, NodeRegistration said, Instant seen) {
    // It may have completed during an outage, and its report be lost. It must time out, not rerun.
    boolean isOverdue = !job.unseen() && OverdueJobs.isOverdue(change.state(), job, change.now());
    int seconds = isOverdue ? SECONDS_TO_TIME_OUT : SECONDS_TO_COME;
    return change.follows(JobRule.SCRIPTS_ARE_MISSED_TWICE)
        && (isOverdue || !isNewer(change, said, job))
        && (job.missedTime() == null || seen.isBefore(job.missedTime().plusSeconds(seconds)));
  }

  private static boolean isInDoubt(Change change, Job job, NodeRegistration said, Instant seen) {
    return mayHaveDiedWithSlurmd(change, job, said)
        || FailedLaunch.isOpen(change, job, said.node(), seen);
  }

  /**
   * Whether slurmd has restarted since it accepted a launch whose grace time has not passed. The
   * next routine registration may be half an hour away.
   */
  private static boolean mayHaveDiedWithSlurmd(Change change, Job job, NodeRegistration said) {
    Instant start = SlurmdStarts.likely(change, said);
    return change.follows(JobRule.SCRIPTS_ARE_MISSED_TWICE)
        && isLaunchedOn(job, said.node())
        && start != null
        && !start.isBefore(job.launchAnswerTime());
  }

  /** The node has it: if it is the script, its launch is answered with that. */
  private static void runs(Change change, Job job, RunningStep step, Instant seen) {
    if (step.stepId() == BATCH_STEP
        && LaunchLifecycle.isUnanswered(job)
        && !LaunchLifecycle.isAnEarlierRuns(
            job, change.follows(JobRule.IMPORTED_LAUNCHES_MAY_BE_SENT))
        && job.launchTime() != null
        && (!job.launchTime().isAfter(seen) || isFirstRunOfImport(change, job))) {
      change.put(job.toBuilder().launchState(LaunchState.ACCEPTED).launchAnswerTime(change.now()));
      settleLaunch(change, job.id());
    } else if (step.stepId() == BATCH_STEP && UnsavedLaunches.mayBeLaunched(change, job)) {
      UnsavedWork.launched(change, job);
    } else if (change.facts().restoredAt() != null
        && step.stepId() >= job.nextStepId()
        && step.stepId() < change.config().maxStepCount()) {
      // Two steps with one id share a cgroup, and the first to end kills the other.
      change.put(job.toBuilder().nextStepId(Counts.kept(step.stepId() + 1)));
    }
  }

  /** Its launch time is that of the takeover, which a node's slow clock may not have reached. */
  private static boolean isFirstRunOfImport(Change change, Job job) {
    return change.follows(JobRule.IMPORTED_LAUNCHES_MAY_BE_SENT)
        && LaunchLifecycle.isOwedSinceImport(job)
        && job.restartCount() == 0;
  }

  /** How long what was launched may take until a registration must show it. */
  private static int graceSeconds(ClusterConfig config) {
    return config.batchStartTimeoutSeconds() + Math.min(10, config.messageTimeoutSeconds());
  }

  /**
   * The same for a job's script. One that was not seen yet may still wait for the node's prolog, or
   * for its user's environment. slurmctld does not know that either, but asks a node what runs
   * there with every twentieth ping only.
   */
  private static int graceSeconds(Change change, Job job, Node before, NodeRegistration said) {
    ClusterConfig config = change.config();
    // PrologFlags=RunInJob: the external step is there while it runs the prolog
    boolean inProlog = job.unseen() && UnseenScript.mayBeInProlog(job, before.name());
    boolean seen =
        job.missedTime() != null
            || (!inProlog
                && before.registration().stream()
                    .flatMap(last -> last.runningSteps().stream())
                    .anyMatch(step -> step.jobId().equals(job.id())));
    boolean maySitInProlog =
        change.follows(JobRule.SCRIPTS_MAY_WAIT_FOR_PROLOGS)
            && (config.hasProlog() || config.prologFlags() != 0)
            && !seen
            && !isNewer(change, said, job)
            && !(change.follows(ClusterRule.UNSENT_SCRIPTS_ARE_QUEUED_AGAIN)
                && UnseenScript.isOverdue(config, job, change.now()));
    int usual = graceSeconds(config);
    return maySitInProlog
        ? Math.max(usual, PINGS_TO_REGISTRATION * config.slurmdTimeoutSeconds() / 3)
        : usual;
  }

  /** Whether this slurmd was started since the job's launch was taken. */
  private static boolean isNewer(Change change, NodeRegistration said, Job job) {
    return isAfter(SlurmdStarts.earliest(change, said), job.launchAnswerTime())
        || bootedSinceLaunch(change, said, job);
  }

  /** A slurmctld that died may have heard of an unseen script's end. Only a reboot requeues it. */
  private static void lose(Change change, NodeRegistration said, Job job) {
    Job.Builder lost = job.toBuilder();
    if (bootedSinceLaunch(change, said, job)) {
      // what ran there before is lost, and did not end
      lost.completionDoubtTime(null).unseen(job.unseen() && change.facts().unsavedAt() == null);
    }
    Requeueing.lost(change, lost.build());
  }

  /** slurmctld may have launched the job in the second of a boot that Baton computes as later. */
  private static boolean bootedSinceLaunch(Change change, NodeRegistration said, Job job) {
    Instant boot = said.bootTime();
    boolean lenient = boot != null && change.follows(NodeRule.ONLY_REBOOTS_ADVANCE_BOOT_TIMES);
    return isAfter(lenient ? boot.minus(NodeLifecycle.BOOT_DRIFT) : boot, job.launchAnswerTime());
  }

  static boolean shows(NodeRegistration said, Job job) {
    return said.runningSteps().stream().anyMatch(step -> step.jobId().equals(job.id()));
  }

  /** Checks each job that holds a node. A bug in one job's check spares the others. */
  static void checkJobsOn(Change change, NodeName node, Consumer<Job> check) {
    change.each(
        "checking a node's report of job",
        List.copyOf(change.holdingsOn(node)),
        Holding::jobId,
        holding -> check.accept(change.job(holding.jobId())));
  }

  static boolean isAfter(Instant time, Instant other) {
    return time != null && other != null && time.isAfter(other);
  }

  private static boolean holds(Change change, NodeName node, JobId jobId) {
    return change.holdingsOn(node).stream().anyMatch(held -> held.jobId().equals(jobId));
  }

  private static void settleLaunch(Change change, JobId jobId) {
    for (Effect effect : change.effectsOf(jobId)) {
      if (effect.kind() == EffectKind.LAUNCH_BATCH) {
        change.settle(effect.id());
      }
    }
  }

  /**
   * The moment of which a registration tells. It is made once, and slurmd tries for a while to be
   * heard: scripts that were launched meanwhile are not in it.
   */
  private static Instant seen(Change change, NodeRegistration said) {
    boolean old = said.madeAt() != null && said.madeAt().isBefore(change.now());
    return old ? said.madeAt() : change.now();
  }

  /** A batch script that had been there long enough by {@code seen}, and was not there any more. */
  private static boolean isMissing(Job job, NodeName node, Instant seen, int grace) {
    return isLaunchedOn(job, node) && job.launchAnswerTime().plusSeconds(grace).isBefore(seen);
  }

  static boolean isLaunchedOn(Job job, NodeName node) {
    return job.request().batch()
        && JobLifecycle.isActive(job)
        && !JobLifecycle.isConfiguring(job)
        && job.launchState() == LaunchState.ACCEPTED
        && node.equals(job.batchHost())
        && job.launchAnswerTime() != null;
  }

  private static void abort(Change change, NodeName node, JobId jobId, Sluid run) {
    if (change.state().isFenced(node)
        && change.effectsOf(jobId).stream()
            .anyMatch(
                effect -> effect.kind() == EffectKind.ABORT_JOB && effect.nodes().contains(node))) {
      return;
    }
    String text = change.follows(JobRule.FENCES_NAME_THEIR_RUN) ? EndedRun.textOfFence(run) : null;
    change.owe(
        Effect.builder().kind(EffectKind.ABORT_JOB).jobId(jobId).text(text).nodes(List.of(node)));
  }
}

package baton.controller.apply.job;

import baton.controller.apply.accounting.DerivedTimeLimits;
import baton.controller.apply.accounting.StoredCounts;
import baton.controller.apply.change.AccountingRule;
import baton.controller.apply.change.ArrayRule;
import baton.controller.apply.change.Change;
import baton.controller.apply.change.HetJobRule;
import baton.controller.apply.change.JobRule;
import baton.controller.apply.change.PriorityRule;
import baton.controller.apply.change.RequeueOption;
import baton.controller.apply.change.ReservationRule;
import baton.controller.apply.change.Transitions;
import baton.controller.model.ClusterConfig;
import baton.controller.model.EffectKind;
import baton.controller.model.GangRole;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.flag.JobFlag;
import baton.controller.model.job.LaunchState;
import baton.controller.model.job.Sluid;
import baton.controller.model.resource.Licenses;
import baton.controller.rules.AccountingSettings;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.accounting.JobQos;
import baton.controller.rules.job.Cron;
import baton.controller.rules.job.ExpeditedRequeue;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobArrays;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.job.LateLaunch;
import baton.controller.rules.license.MissingLicenses;
import baton.controller.rules.reservation.MagneticReservations;
import baton.controller.rules.setting.SchedulerParameters;
import baton.controller.rules.setting.Settings;
import baton.protocol.type.Behaviour;
import baton.protocol.type.Longs;
import baton.protocol.type.NoVal;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** What a job becomes that is to run again: as new, but for what counts its runs. */
public final class NextRun {
  /**
   * A requeued job's new credential must be younger than the revocation that its old one left on
   * the nodes; slurmctld waits for the credential's lifetime (120 s, or what AuthInfo's cred_expire
   * says) and a second.
   */
  static final long CREDENTIAL_LIFETIME_SECONDS = 120;

  /** The number is a u16 for slurmd, for clients and in snapshots. */
  private static final int MOST_RESTARTS = 0xffff;

  /**
   * An attempt that was fenced before any sign of its script waits for so many times
   * MessageTimeout: each message that ended it and was given up may come late, and would end the
   * next one.
   */
  private static final long MESSAGES_AFTER_FENCE = 3;

  /** Where none may: slurmd needs 2 s to forget an old revocation. */
  private static final long LEAST_AFTER_FENCE_SECONDS = 4;

  private static final long REVOCATION_SECONDS = 2;

  private NextRun() {}

  /**
   * slurmd refuses a launch from the second in which it revoked the last run, and the job fails.
   */
  public static Instant earliestStart(Change change, Job job) {
    if (job.restartCount() == 0
        || JobLifecycle.isCompleting(job)
        || !change.follows(JobRule.RESTARTS_OUTLAST_REVOCATIONS)) {
      return change.now();
    }
    Instant safe = job.submitTime().plusSeconds(REVOCATION_SECONDS);
    return safe.isAfter(change.now()) ? safe : change.now();
  }

  /** Clears what the last run left, so that the job looks new. */
  static void makeNew(Change change, Job.Builder next) {
    if (change.follows(JobRule.REQUEUES_CHECK_LICENSES)
        && Behaviour.REQUEUES_CHECK_LICENSES.in(EmulatedRelease.of(change.config()))) {
      MissingLicenses.renameOrHold(change.state(), next);
    }
    Job draft = next.build();
    StoredCounts.requeued(change, draft, next);
    JobRequest request = nextRequest(change, draft);
    Instant submitted = submittedAnew(change, draft.submitTime());
    next.request(request)
        .submitTime(submitted)
        .sluid(Sluid.NONE)
        .startTime(null)
        .endTime(null)
        .suspendTime(null)
        .gangRole(GangRole.NONE)
        .gangPlace(0)
        .suspendRepeatTime(null)
        .resizeTime(null)
        .preemptTime(null)
        .preemptorTime(null)
        .clearedRooms(List.of())
        .beforeSuspendSeconds(0)
        .eligibleTime(request.beginTime())
        .accrueTime(change.follows(PriorityRule.REQUEUED_JOBS_ACCRUE) ? request.beginTime() : null)
        .allocation(List.of())
        .billingBits(NoVal.NO_VAL64)
        .trialCpus(0)
        .heldLicenses(null)
        .batchHost(null)
        .completingNodes(List.of())
        .prologNodes(List.of())
        .launchState(LaunchState.NONE)
        .launchTime(null)
        .launchAnswerTime(null)
        .launchDoubtTime(null)
        .nothingLate(false)
        .launchGivenUpTime(null)
        .missedTime(null)
        .unseen(false)
        .mayBeUnsent(false)
        .completionDoubtTime(null)
        .prologOrderTime(null)
        .prologDropped(false)
        .prologFailureTime(null)
        .prologRepeated(false)
        .abandonTime(null)
        .restored(false)
        .timeLimitSignalTime(null)
        .cronDue(Cron.isOf(draft))
        .timeLimitMinutes(request.timeLimitMinutes())
        .nextStepId(0)
        .nextStepNode(0);
    if (change.follows(AccountingRule.SLURMDBD_IS_TOLD)) {
      next.databaseIndex(0)
          .consumedJoules(NoVal.NO_VAL64)
          .externExited(null)
          .externUsage(null)
          .waitedFor(JobReason.NONE)
          .qosId(JobQos.each(change.state(), draft).get(0).qosId());
    }
    if (change.follows(AccountingRule.OPEN_JOBS_FOLLOW_LIMITS)) {
      // it would wait for good under a MaxWall
      DerivedTimeLimits.requeued(change, next);
    }
    renewPriority(change, draft, next);
  }

  /** The request for the next run, with a begin time in the future. */
  private static JobRequest nextRequest(Change change, Job draft) {
    Instant now = change.now();
    JobRequest request = draft.request();
    if (change.follows(ReservationRule.RESERVATIONS_ADAPT)) {
      request = MagneticReservations.left(request);
    }
    if (CronJobs.regainsRequeues(change, draft)) {
      request = request.toBuilder().requeue(true).build();
    }
    if (change.follows(JobRule.REQUEUES_REWRITE_LICENSES)
        && Behaviour.REQUEUES_REWRITE_LICENSES.in(EmulatedRelease.of(change.config()))) {
      String asked = request.licenses();
      request =
          request.toBuilder()
              .licenses(Licenses.parse(asked).map(Licenses::text).orElse(asked))
              .build();
    }
    if (request.beginTime() == null || !request.beginTime().isAfter(now)) {
      boolean neverSeen =
          draft.launchState() == LaunchState.SENDING && !isFencedBlindly(change, draft);
      long delaySeconds =
          neverSeen && !mayHaveHadProlog(change)
              ? afterFenceSeconds(change.config(), draft)
              : requeueDelaySeconds(change, draft) + 1;
      request = request.toBuilder().beginTime(now.plusSeconds(delaySeconds)).build();
    }
    return request;
  }

  private static void renewPriority(Change change, Job draft, Job.Builder next) {
    if (draft.priority() != 0) {
      boolean isFixed =
          draft.prioritySetByAdmin() && change.follows(JobRule.SETTINGS_BY_HAND_SURVIVE_REQUEUES);
      if (!isFixed
          && Behaviour.REQUEUED_JOBS_HAVE_NEW_PRIORITIES.in(EmulatedRelease.of(change.config()))) {
        Priorities.renew(change, next);
      }
      next.reason(JobReason.NONE).stateDescription(null);
    } else if (change.follows(PriorityRule.HOLDS_COST_AGE_UNDER_LIMITS)
        && AccountingSettings.enforcesLimits(change.config())) {
      next.accrueTime(null); // it would take the place of a job that can start
    }
  }

  /** slurmdbd tells the runs of a job apart by this second, however fast one follows the other. */
  private static Instant submittedAnew(Change change, Instant last) {
    Instant now = change.now();
    boolean isAnother =
        change.follows(AccountingRule.SLURMDBD_IS_TOLD)
            ? now.getEpochSecond() > last.getEpochSecond()
            : !now.equals(last);
    return isAnother ? now : last.plusSeconds(1);
  }

  /**
   * Requeues a job for its exit code (RequeueExit, RequeueExitHold, --requeue=expedite) once its
   * nodes have cleaned up; false if none applies.
   */
  static boolean byExitCode(Change change, Job job, Job.Builder next) {
    boolean ended =
        JobLifecycle.isFinished(job) && job.state() != JobState.CANCELLED && job.request().batch();
    boolean expedited =
        ExpeditedRequeue.followsExit(job) && change.follows(JobRule.REQUEUES_MAY_BE_EXPEDITED);
    boolean again = expedited || isListed(change.config().requeueExit(), job);
    boolean held = !again && isListed(change.config().requeueExitHold(), job);
    boolean forbidden =
        !RequeueOption.allows(change, job)
            && change.follows(JobRule.EXIT_CODES_HEED_NO_REQUEUE)
            && Behaviour.NO_REQUEUE_OUTRANKS_EXIT_CODES.in(EmulatedRelease.of(change.config()));
    if (!ended || forbidden || (!again && !held) || isPartOfCancelled(change, job)) {
      return false;
    }
    Transitions.bring(change, next, JobState.PENDING)
        .restartCount(nextCount(change, job))
        .warnSent(false);
    if (held) {
      next.stateFlags(next.build().stateFlags() | JobFlag.SPECIAL_EXIT.bit())
          .reason(JobReason.HELD_BY_USER)
          .priority(0);
    } else if (expedited && !ExpeditedRequeue.isUnderWay(job)) {
      next.stateFlags(next.build().stateFlags() | JobFlag.REQUEUE_HOLD.bit())
          .reason(JobReason.HELD_BY_USER)
          .stateDescription(Requeueing.HELD)
          .priority(0);
    }
    makeNew(change, next);
    return true;
  }

  /** Whether a completing job may start again by itself when its nodes have cleaned up. */
  static boolean mayFollow(Change change, Job job) {
    boolean isAskedFor =
        Cron.isOf(job)
            || ExpeditedRequeue.followsExit(job)
            || isListed(change.config().requeueExit(), job);
    return JobLifecycle.isPending(job)
        || (isAskedFor && job.request().batch() && job.state() != JobState.CANCELLED);
  }

  private static boolean isPartOfCancelled(Change change, Job job) {
    Job head = JobArrays.isTask(job) ? change.job(job.arrayJobId()) : null;
    return head != null
        ? head.state() == JobState.CANCELLED
            && change.follows(ArrayRule.CANCELLED_ARRAYS_ARE_NOT_REQUEUED)
        : HetGroups.isAnyCancelled(change.state(), job)
            && change.follows(HetJobRule.CANCELLED_COMPONENTS_OUTRANK_EXIT_CODES);
  }

  private static boolean isListed(Longs exitCodes, Job job) {
    long exitCode = (job.exitCode() >> 8) & 0xff;
    return exitCodes.stream().anyMatch(listed -> listed == exitCode);
  }

  /** The job as it is when its next start is the next one. */
  static Job.Builder again(Change change, Job job) {
    return counted(change, job).beforeSuspendSeconds(0);
  }

  /** The same where how long it ran before it was suspended is still to be told. */
  static Job.Builder counted(Change change, Job job) {
    return job.toBuilder().restartCount(nextCount(change, job)).warnSent(false);
  }

  /**
   * How often the job has been restarted with its next run. A crontab's job for each minute comes
   * to the last number in 45 days; 0 would say that it never ran before.
   */
  public static int nextCount(Change change, Job job) {
    int next = job.restartCount() + 1;
    return next > MOST_RESTARTS && change.follows(JobRule.RESTARTS_ARE_COUNTED_ANEW) ? 1 : next;
  }

  /**
   * requeue_delay never shortens the wait below what is safe. A late kill of the last run would end
   * the next one, and a node may still remember its launch or prolog.
   */
  private static long requeueDelaySeconds(Change change, Job job) {
    ClusterConfig config = change.config();
    Optional<Integer> wanted = configuredDelaySeconds(change, job);
    if (wanted.isEmpty()) {
      return lifetimeSeconds(change);
    }
    boolean inDoubt =
        job.launchState() == LaunchState.SENDING
            || isFencedBlindly(change, job)
            || mayHaveHadProlog(change);
    return Math.max(
        wanted.get(), inDoubt ? lifetimeSeconds(change) : LateLaunch.latest(config).toSeconds());
  }

  static Optional<Integer> configuredDelaySeconds(Change change, Job job) {
    if (ExpeditedRequeue.isAskedBy(job.request())
        && change.follows(JobRule.REQUEUES_MAY_BE_EXPEDITED)) {
      return Optional.of(0);
    }
    return SchedulerParameters.REQUEUE_DELAY_SECONDS
        .in(change.config())
        .filter(given ->
            change.follows(JobRule.REQUEUE_DELAY_IS_HONOURED)
                && Behaviour.KNOWS_REQUEUE_DELAY.in(EmulatedRelease.of(change.config())));
  }

  static long lifetimeSeconds(Change change) {
    if (change.follows(JobRule.REQUEUED_JOBS_AWAIT_LATE_MESSAGES)) {
      return Math.max(
          LateLaunch.rememberedSeconds(change.config()),
          LateLaunch.latest(change.config()).toSeconds());
    }
    return Settings.CRED_EXPIRE_SECONDS.in(change.config());
  }

  /**
   * A node that was given up answers its fence before the job's prolog is over there, and the next
   * launch would lift the fence.
   */
  static boolean isFencedBlindly(Change change, Job job) {
    return change.effectsOf(job.id()).stream()
        .anyMatch(effect -> effect.kind() == EffectKind.ABORT_JOB);
  }

  /**
   * A node remembers that it has run a job's prolog for as long as the credential lives. Before
   * that it may leave the next run's prolog out, and then wait for it in vain.
   */
  private static boolean mayHaveHadProlog(Change change) {
    return JobLaunch.hasPrologAtAllocation(change)
        && change.follows(JobRule.UNANSWERED_LAUNCHES_ARE_OVER);
  }

  private static long afterFenceSeconds(ClusterConfig config, Job job) {
    return job.nothingLate()
        ? LEAST_AFTER_FENCE_SECONDS
        : Math.max(
            LEAST_AFTER_FENCE_SECONDS, MESSAGES_AFTER_FENCE * config.messageTimeoutSeconds());
  }
}

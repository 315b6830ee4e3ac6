package baton.controller.explain;

import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.job.RunTime;
import baton.controller.rules.preemption.PreemptionPolicy;
import baton.protocol.type.NoVal;
import java.time.Duration;
import java.time.Instant;

/** What there is to say of a job that does not wait. */
final class Outcome {
  private static final int SIGNAL_MASK = 0x7f;
  private static final int STATUS_MASK = 0xff;
  private static final int SIGHUP = 1;

  private Outcome() {}

  static String of(Inquiry inquiry, Job job) {
    String subject = "Job " + Words.id(job);
    Instant now = inquiry.now;
    Duration ran = Duration.ofSeconds(RunTime.seconds(job, now.getEpochSecond()));
    if (JobLifecycle.isFinished(job)) {
      String when = job.endTime() == null ? "" : " " + Words.when(job.endTime(), now);
      String cleanup = JobLifecycle.isCompleting(job) ? " Its nodes are still cleaning up." : "";
      return subject + " ended" + when + ". " + end(job, ran) + cleanup;
    }
    if (JobLifecycle.isSuspended(job)) {
      return subject
          + " is suspended: an administrator, preemption or gang scheduling has paused it.";
    }
    if (JobLifecycle.isConfiguring(job)) {
      return subject + " has its nodes, and waits for them to boot or to be prepared.";
    }
    String since =
        job.startTime() == null ? "" : " has been running for " + Words.span(ran) + " and";
    return subject
        + since
        + " "
        + (hasEnd(inquiry, job) ? comingEnd(inquiry, job) : "has no time limit")
        + ".";
  }

  /** Whether a running job must end at a known time. */
  static boolean hasEnd(Inquiry inquiry, Job job) {
    return job.endTime() != null
        && (job.timeLimitMinutes() != NoVal.INFINITE
            || PreemptionPolicy.isInGraceTime(inquiry.state, job));
  }

  /** What ends such a job, and when. Preemption moves the end time, but not the time limit. */
  static String comingEnd(Inquiry inquiry, Job job) {
    boolean isAhead = job.endTime().isAfter(inquiry.now);
    String what =
        PreemptionPolicy.isInGraceTime(inquiry.state, job)
            ? "was preempted: its grace time " + (isAhead ? "ends" : "ended")
            : (isAhead ? "reaches" : "reached") + " its time limit";
    return what + " " + Words.when(job.endTime(), inquiry.now);
  }

  private static String end(Job job, Duration ran) {
    return switch (job.state()) {
      case COMPLETE -> "It succeeded.";
      case CANCELLED ->
          job.reason() == JobReason.DEPENDENCY_NEVER_SATISFIED
              ? ReasonSentences.of(job.reason()).text()
              : "It was cancelled.";
      case PREEMPTED -> "It was preempted to make room for another job.";
      case TIMEOUT -> timeout(job, ran);
      case NODE_FAIL, BOOT_FAIL -> told(job, JobReason.FAIL_DOWN_NODE);
      case DEADLINE -> told(job, JobReason.DEADLINE);
      case OUT_OF_MEMORY -> told(job, JobReason.OUT_OF_MEMORY);
      default -> failure(job);
    };
  }

  /**
   * The end of a reservation and a spent budget leave the same state and reason as a time limit.
   */
  private static String timeout(Job job, Duration ran) {
    if (job.reason() == JobReason.INACTIVE_LIMIT) {
      return told(job, job.reason());
    }
    boolean wasEarly =
        job.startTime() != null
            && job.endTime() != null
            && ran.toMinutes() < job.timeLimitMinutes();
    return wasEarly
        ? "It was stopped before its time limit. That happens when a job's reservation ends, or"
            + " when its account or QOS allows no more minutes."
        : told(job, JobReason.TIME_LIMIT);
  }

  private static String failure(Job job) {
    if (JobLifecycle.wasSignalled(job) && job.exitCode() == SIGHUP && !job.request().batch()) {
      // srun reports 1 when it gives up
      return "Signal 1 ended it, or srun could not launch its command. See what srun printed.";
    }
    return switch (JobLifecycle.wasSignalled(job) ? JobReason.RAISED_SIGNAL : job.reason()) {
      case NONE, NON_ZERO_EXIT_CODE, RAISED_SIGNAL -> {
        long signal = job.exitCode() & SIGNAL_MASK;
        yield signal != 0
            ? "Signal %d ended it. See its output.".formatted(signal)
            : "It failed with exit code %d. See its output."
                .formatted((job.exitCode() >> Byte.SIZE) & STATUS_MASK);
      }
      case LAUNCH_FAILURE, SYSTEM_FAILURE, SCHEDULING_DEFERRED -> told(job, job.reason());
      default -> "It failed. " + ReasonSentences.of(job.reason()).text();
    };
  }

  private static String told(Job job, JobReason reason) {
    ReasonSentences.Sentence sentence = ReasonSentences.of(reason);
    return sentence.text() + " " + Remedies.addressed(sentence.remedy(), job);
  }
}

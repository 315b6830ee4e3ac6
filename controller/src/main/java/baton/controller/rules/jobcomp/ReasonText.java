package baton.controller.rules.jobcomp;

import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.rules.job.JobLifecycle;
import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Collectors;

/** Slurm's word for why a job waits. Elsewhere clients make it from the number. */
public final class ReasonText {
  private ReasonText() {}

  /** The word for a job in Baton's own views, which never call a signal a failed launch. */
  public static String shownFor(Job job) {
    return of(JobLifecycle.wasSignalled(job) ? JobReason.RAISED_SIGNAL : job.reason());
  }

  public static String of(JobReason reason) {
    return switch (reason) {
      case HELD_BY_ADMIN -> "JobHeldAdmin";
      case HELD_BY_USER -> "JobHeldUser";
      case NODE_NOT_AVAILABLE -> "ReqNodeNotAvail";
      case SCHEDULING_DEFERRED -> "SchedDefer";
      case FAIL_DOWN_PARTITION -> "PartitionDown";
      case FAIL_DOWN_NODE -> "NodeDown";
      case LAUNCH_FAILURE -> "JobLaunchFailure";
      case INVALID_QOS -> "InvalidQOS";
      case QOS_USAGE_THRESHOLD -> "QOSUsageThreshold";
      case QOS_NOT_ALLOWED -> "QOSNotAllowed";
      case MAX_REQUEUE -> "JobHoldMaxRequeue";
      case ARRAY_TASK_LIMIT -> "JobArrayTaskLimit";
      case DEADLINE -> "DeadLine";
      case MAX_MEMORY_PER_LIMIT -> "MaxMemPerLimit";
      default -> reason.limit() == null ? camelCase(reason.name()) : reason.limit();
    };
  }

  private static String camelCase(String name) {
    return Arrays.stream(name.split("_", -1))
        .map(word -> word.charAt(0) + word.substring(1).toLowerCase(Locale.ROOT))
        .collect(Collectors.joining());
  }
}

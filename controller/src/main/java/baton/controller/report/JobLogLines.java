package baton.controller.report;

import baton.controller.apply.change.JobTransition;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.rules.job.JobLifecycle;
import baton.protocol.type.HostList;
import baton.protocol.type.NoVal;
import baton.protocol.type.Uid;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;

/**
 * What became of a job between two states of the cluster, in lines for the log. They begin as those
 * of slurmctld do, so that one search finds a job in both logs.
 */
final class JobLogLines {
  private static final int SIGNAL_BITS = 0x7f;

  private JobLogLines() {}

  /**
   * Tells it in the order of events. Some may lie between the two records: a short job can be
   * submitted, started and ended at once.
   *
   * @param from null for a job that was not there
   */
  static List<String> lines(Job from, Job to) {
    List<String> lines = new ArrayList<>();
    if (from == null && !isTakenFromArray(to)) {
      lines.add(
          "submitted by %s to partition %s"
              .formatted(user(to.request().userId(), to), to.partition()));
    }
    if (from != null && isRequeued(from, to)) {
      lines.add("requeued" + lostScript(from, to) + cause(to));
    }
    if (isStarted(from, to)) {
      lines.add("started on " + place(to));
    }
    if (JobLifecycle.isFinished(to) && (from == null || !JobLifecycle.isFinished(from))) {
      lines.add("ended: " + to.state() + exit(to) + cause(to));
    }
    return lines.stream().map(line -> name(to) + " " + line).toList();
  }

  /** Tasks get records of their own when they start; the array was submitted once. */
  private static boolean isTakenFromArray(Job job) {
    return job.arrayJobId().value() != 0 && !job.arrayJobId().equals(job.id());
  }

  private static boolean isRequeued(Job from, Job to) {
    return to.restartCount() > from.restartCount()
        || new JobTransition(from, to, to.state()).requeues();
  }

  /** A job that was queued again keeps what it held until its nodes have cleaned up. */
  private static boolean isStarted(Job from, Job to) {
    return !JobLifecycle.isPending(to)
        && !to.allocation().isEmpty()
        && (from == null || !Objects.equals(from.startTime(), to.startTime()))
        && (from == null || JobLifecycle.isPending(from) || isRequeued(from, to));
  }

  private static String name(Job job) {
    return job.arrayJobId().value() == 0 || job.arrayTaskId() == NoVal.NO_VAL
        ? "JobId=" + job.id()
        : "JobId=%s_%d(%s)".formatted(job.arrayJobId(), job.arrayTaskId(), job.id());
  }

  private static String user(Uid uid, Job job) {
    boolean isOwner = uid.equals(job.request().userId()) && job.request().userName() != null;
    return isOwner ? job.request().userName() + " (uid " + uid + ")" : "uid " + uid;
  }

  private static String place(Job job) {
    List<String> nodes =
        job.allocation().get(0).nodes().stream().map(held -> held.node().value()).toList();
    return HostList.of(nodes) + " in partition " + job.partition();
  }

  private static String exit(Job job) {
    if (job.allocation().isEmpty()) {
      return ""; // it has never run
    }
    long signal = job.exitCode() & SIGNAL_BITS;
    return signal == 0
        ? ", exit code " + (job.exitCode() >> 8)
        : ", exit code " + (job.exitCode() >> 8) + ", signal " + signal;
  }

  private static String lostScript(Job from, Job to) {
    return to.batchFailures() > from.batchFailures() && from.batchHost() != null
        ? ", its script was lost on " + from.batchHost()
        : "";
  }

  private static String cause(Job job) {
    StringBuilder cause = new StringBuilder();
    long requester = job.requesterUid().value();
    if (requester != NoVal.NO_VAL && requester != NoVal.INFINITE) {
      cause.append(", by ").append(user(job.requesterUid(), job));
    }
    if (job.failedNode() != null) {
      cause.append(", node ").append(job.failedNode()).append(" failed");
    }
    if (job.reason() != JobReason.NONE && job.reason() != JobReason.NON_ZERO_EXIT_CODE) {
      cause.append(", reason: ").append(words(job.reason()));
    }
    return cause.toString();
  }

  private static String words(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }
}

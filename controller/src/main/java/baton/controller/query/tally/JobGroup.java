package baton.controller.query.tally;

import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.PartitionName;
import baton.controller.model.flag.JobFlag;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.job.JobWords;
import baton.protocol.type.NoVal;
import baton.protocol.type.Uid;
import java.util.List;
import java.util.Objects;

/**
 * What the jobs that are counted together have in common.
 *
 * @param user the owner's name, or the id if the name is unknown
 * @param account empty if the jobs have none
 * @param partition where they run, or the first that they wait for; empty if there is none
 * @param partitions all that they wait for; otherwise only {@code partition}
 * @param flags bits of {@link JobFlag}
 * @param reason why they wait; NONE if they do not
 * @param minNodes the fewest nodes that each asks for; 0 unless they wait
 * @param maxNodes the most nodes that each asks for; 0 unless they wait
 */
public record JobGroup(
    Uid uid,
    String user,
    String account,
    String partition,
    List<String> partitions,
    JobState state,
    long flags,
    JobReason reason,
    long minNodes,
    long maxNodes) {

  public static JobGroup of(Job job) {
    JobRequest request = job.request();
    boolean waits = JobLifecycle.isPending(job);
    String partition = job.partition() == null ? "" : job.partition().value();
    long least = waits ? Math.max(1, given(request.minNodes())) : 0;
    return new JobGroup(
        request.userId(),
        JobWords.user(job),
        Objects.requireNonNullElse(request.account(), ""),
        partition,
        waits && request.partitions().size() > 1
            ? request.partitions().stream().map(PartitionName::value).distinct().toList()
            : List.of(partition),
        job.state(),
        job.stateFlags(),
        waits ? job.reason() : JobReason.NONE,
        least,
        waits ? Math.max(least, given(request.maxNodes())) : 0);
  }

  private static long given(long count) {
    return count >= NoVal.NO_VAL ? 0 : count;
  }

  public boolean isPending() {
    return state == JobState.PENDING;
  }

  /** True if the jobs are running or suspended. */
  public boolean isActive() {
    return state == JobState.RUNNING || state == JobState.SUSPENDED;
  }

  public boolean isFinished() {
    return !isPending() && !isActive();
  }

  public boolean isHeld() {
    return reason == JobReason.HELD_BY_ADMIN || reason == JobReason.HELD_BY_USER;
  }

  /** The partitions as {@code squeue} prints them: {@code short,gpu}. */
  public String shownPartitions() {
    return String.join(",", partitions);
  }

  /** The state as {@code squeue} prints it, where some flags hide the base state. */
  public String shownState() {
    return JobWords.state(state, flags);
  }
}

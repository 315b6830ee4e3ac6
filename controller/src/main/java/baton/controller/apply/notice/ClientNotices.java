package baton.controller.apply.notice;

import baton.controller.apply.change.Change;
import baton.controller.model.Effect;
import baton.controller.model.EffectKind;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeName;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobLifecycle;
import java.time.Instant;
import java.util.List;

/**
 * What the sruns and sallocs are owed that wait on a port of theirs, when a job of theirs starts,
 * stops, or ends.
 */
public final class ClientNotices {
  /** How long before a job's end its client is warned: twice PERIODIC_TIMEOUT of slurmctld.h. */
  private static final long WARNED_SECONDS = 60;

  private ClientNotices() {}

  /** What the command's changes mean for those who wait. */
  public static void update(Change change) {
    change.each(
        "notifying the client of job",
        List.copyOf(change.changedJobs()),
        id -> id,
        id -> {
          Job before = change.jobBefore(id);
          Job after = before == null ? null : change.job(id);
          if (after != null && before.state() != after.state()) {
            moved(change, before, after);
          }
        });
  }

  private static void moved(Change change, Job before, Job after) {
    JobRequest request = after.request();
    if (request.responseHost() == null) {
      return;
    }
    if (JobLifecycle.isFinished(after) && !JobLifecycle.isFinished(before)) {
      if (JobLifecycle.isPending(before)) {
        owe(change, after, EffectKind.CLIENT_JOB_COMPLETE, request.responsePort(), null);
      }
      owe(change, after, EffectKind.CLIENT_JOB_COMPLETE, request.otherPort(), null);
    } else if (HetGroups.isComponent(after) && !HetGroups.isLeader(after)) {
      // what is said of a heterogeneous job's leader is said of all components
      return;
    } else if (JobLifecycle.isPending(before) && JobLifecycle.isRunningOrGangSuspended(after)) {
      if (!request.batch()) {
        owe(change, after, EffectKind.GRANT_ALLOCATION, request.responsePort(), null);
      }
    } else if (JobLifecycle.isSuspended(after)) {
      owe(change, after, EffectKind.CLIENT_SUSPEND, request.otherPort(), null);
    } else if (JobLifecycle.isSuspended(before) && JobLifecycle.isRunning(after)) {
      owe(change, after, EffectKind.CLIENT_RESUME, request.otherPort(), null);
    }
  }

  /** A node failed under a running job. */
  public static void nodeFailed(Change change, Job job, NodeName node) {
    if (JobLifecycle.isRunning(job)) {
      owe(
          change,
          job,
          EffectKind.CLIENT_NODE_FAIL,
          job.request().otherPort(),
          Effect.builder().text(node.value()));
    }
  }

  /** True when the client of a running job is to be told of its near end. */
  public static boolean isWarningDue(Job job, Instant now) {
    return JobLifecycle.isRunning(job)
        && job.request().otherPort() != 0
        && job.request().responseHost() != null
        && job.endTime() != null
        && !job.endTime().equals(job.endTold())
        && !job.endTime().minusSeconds(WARNED_SECONDS).isAfter(now);
  }

  public static void warn(Change change, Job job) {
    change.put(job.toBuilder().endTold(job.endTime()));
    owe(
        change,
        job,
        EffectKind.CLIENT_TIMEOUT,
        job.request().otherPort(),
        Effect.builder().end(job.endTime()));
  }

  public static void owe(
      Change change, Job job, EffectKind kind, int port, Effect.Builder details) {
    JobRequest request = job.request();
    if (port == 0 || request.responseHost() == null) {
      return;
    }
    Effect.Builder effect = details == null ? Effect.builder() : details;
    change.owe(
        effect
            .kind(kind)
            .jobId(job.id())
            .restartCount(job.restartCount())
            .host(request.responseHost())
            .port(port)
            .userId(request.userId())
            .protocolVersion(request.submitProtocolVersion()));
  }
}

package baton.controller.apply.update;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.Reply;
import baton.controller.command.UpdateJob;
import baton.controller.command.UpdateVerdict;
import baton.controller.model.ClusterConfig;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.rules.EmulatedRelease;
import baton.protocol.error.SlurmError;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;

/**
 * An update that JobSubmitPlugins have judged, record by record. If another update has reached a
 * record since, nothing changes and the plugins are asked again (ADR 0070). Lives within one
 * command.
 */
public final class ScreenedUpdate {
  /** The reply if a verdict is missing or outdated. */
  public static final Reply OUTDATED = Reply.rejected(SlurmError.EAGAIN);

  private final Change change;
  private final Map<JobId, UpdateVerdict> verdicts = new HashMap<>();
  private boolean outdated;

  ScreenedUpdate(Change change, UpdateJob command) {
    this.change = change;
    for (UpdateVerdict verdict : command.verdicts()) {
      verdict.jobIds().forEach(id -> verdicts.put(id, verdict));
    }
  }

  /** A reply can name only errors that Slurm knows. */
  public static SlurmError errorOf(long code, ClusterConfig config) {
    return SlurmError.of((int) code, EmulatedRelease.of(config)).orElse(SlurmError.SLURM_ERROR);
  }

  boolean isOutdated() {
    return outdated;
  }

  /** Updates one record as its verdict says. */
  Reply update(UpdateJob command, Function<UpdateJob, Reply> update) {
    Job job = change.job(command.jobId());
    if (job == null || !command.screened()) {
      return update.apply(command);
    }
    // A task that has left its array's record meanwhile is still what the plugins saw there.
    UpdateVerdict verdict = verdicts.getOrDefault(job.id(), verdicts.get(job.arrayJobId()));
    if (verdict == null || verdict.screenedUpdates() != job.screenedUpdates()) {
      outdated = true;
      return OUTDATED;
    }
    if (verdict.refusal() != 0) {
      return Reply.rejected(errorOf(verdict.refusal(), change.config()));
    }
    return change.undoneIfRefused(() -> {
      change.put(
          job.toBuilder()
              .request(withPluginFields(job.request(), verdict))
              .screenedUpdates(job.screenedUpdates() + 1));
      return PbsJobs.update(change, command.toBuilder().changes(verdict.changes()).build(), update);
    });
  }

  private static JobRequest withPluginFields(JobRequest request, UpdateVerdict verdict) {
    JobRequest.Builder next = request.toBuilder();
    if (verdict.adminComment() != null) {
      next.adminComment(verdict.adminComment());
    }
    if (verdict.siteFactor() != NoVal.NO_VAL) {
      next.siteFactor(verdict.siteFactor());
    }
    return next.build();
  }
}

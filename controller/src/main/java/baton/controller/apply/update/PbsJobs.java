package baton.controller.apply.update;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.Reply;
import baton.controller.apply.submission.Submitter;
import baton.controller.command.Caller;
import baton.controller.command.JobChanges;
import baton.controller.command.SubmitJob;
import baton.controller.command.UpdateJob;
import baton.controller.model.Job;
import baton.controller.rules.access.Permission;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.job.PbsDependencies;
import baton.controller.rules.setting.JobSubmitType;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The part of job_submit/pbs that needs the job's id or changes other jobs: the id in the comment's
 * output path, and {@code before} dependencies.
 */
public final class PbsJobs {
  private static final Pattern ID_IN_OUTPUT = Pattern.compile("(?s)((?:^|,)stdout=.*?)%j");

  /** How many jobs have yet to name this one in a {@code before} dependency. */
  private static final Pattern AWAITED = Pattern.compile("on: *([0-9]{1,9})");

  private PbsJobs() {}

  /** Adds the plugin's work to {@code plain}, for the jobs that the plugin has seen. */
  public static Submitter around(Submitter plain) {
    return (change, command) ->
        command.screened() && JobSubmitType.PBS.isIn(change.config())
            ? submit(change, command, plain)
            : plain.submit(change, command);
  }

  private static Reply submit(Change change, SubmitJob command, Submitter plain) {
    PbsDependencies asked = PbsDependencies.of(command.request().dependency());
    Reply reply =
        plain.submit(
            change,
            command.toBuilder()
                .request(command.request().toBuilder().dependency(asked.own()).build())
                .build());
    if (reply instanceof Reply.JobAccepted accepted) {
      finish(change, command.caller(), accepted.jobId(), asked);
    } else if (reply instanceof Reply.JobStarted started) {
      finish(change, command.caller(), started.job().id(), asked);
    }
    return reply;
  }

  /** The screened update of one record. */
  static Reply update(Change change, UpdateJob command, Function<UpdateJob, Reply> update) {
    if (!JobSubmitType.PBS.isIn(change.config())) {
      return update.apply(command);
    }
    PbsDependencies asked = PbsDependencies.of(command.changes().dependency());
    JobChanges own = command.changes().toBuilder().dependency(asked.own()).build();
    Reply reply = update.apply(command.toBuilder().changes(own).build());
    if (!(reply instanceof Reply.Rejected)) {
      precede(change, command.caller(), command.jobId(), asked);
    }
    return reply;
  }

  private static void finish(Change change, Caller caller, JobId id, PbsDependencies asked) {
    Job job = change.job(id);
    Matcher path = ID_IN_OUTPUT.matcher(Objects.requireNonNullElse(job.request().comment(), ""));
    if (path.find()) {
      String comment =
          path.replaceFirst(found -> Matcher.quoteReplacement(found.group(1) + id.value()));
      change.put(job.toBuilder().request(job.request().toBuilder().comment(comment).build()));
    }
    precede(change, caller, id, asked);
  }

  private static void precede(Change change, Caller caller, JobId id, PbsDependencies asked) {
    for (PbsDependencies.Successor successor : asked.successors()) {
      Job other = change.job(successor.job());
      if (other != null
          && JobLifecycle.isPending(other)
          && (other.request().userId().equals(caller.uid())
              || change.access(caller).may(Permission.ADMINISTER_JOBS))) {
        makeWait(change, caller, other, successor.type() + ":" + id.value());
      }
    }
  }

  /** Both updates have the caller's rights, so a user does not lift an administrator's hold. */
  private static void makeWait(Change change, Caller caller, Job job, String condition) {
    String before = job.request().dependency();
    JobChanges.Builder changes =
        JobChanges.builder().dependency(before == null ? condition : before + "," + condition);
    Matcher awaited = AWAITED.matcher(Objects.requireNonNullElse(job.request().comment(), ""));
    boolean isLast = false;
    if (awaited.find()) {
      int left = Math.max(0, Integer.parseInt(awaited.group(1)) - 1);
      int width = awaited.group().length() - "on:".length();
      changes.comment(awaited.replaceFirst(String.format(Locale.ROOT, "on:%" + width + "d", left)));
      isLast = left == 0;
    }
    // a verdict that was made of the old comment must not overwrite the count
    change.put(job.toBuilder().screenedUpdates(job.screenedUpdates() + 1));
    UpdateJob.Builder command =
        UpdateJob.builder().time(change.now()).caller(caller).jobId(job.id());
    Reply reply = JobUpdates.update(change, command.changes(changes.build()).build());
    if (isLast && !(reply instanceof Reply.Rejected)) {
      JobChanges release = JobChanges.builder().priority(NoVal.INFINITE).build();
      JobUpdates.update(change, command.changes(release).build());
    }
  }
}

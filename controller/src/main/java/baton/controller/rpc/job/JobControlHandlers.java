package baton.controller.rpc.job;

import baton.controller.command.SuspendJob;
import baton.controller.command.TopJobs;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.rpc.handler.HandlerTable;
import baton.controller.rpc.handler.Replies;
import baton.controller.rpc.handler.RequestAuthorization;
import baton.controller.rpc.handler.RpcContext;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.access.Access;
import baton.controller.rules.access.Permission;
import baton.protocol.error.SlurmError;
import baton.protocol.message.MessageType;
import baton.protocol.message.TopJob;
import baton.protocol.net.server.Answer;
import baton.protocol.net.server.Request;
import baton.protocol.type.Behaviour;
import baton.protocol.type.JobId;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;

/** scontrol suspend, resume and top. Any thread. */
public final class JobControlHandlers {
  private static final int SUSPEND = 0;
  private static final int RESUME = 1;
  private static final Pattern ONE_JOB = Pattern.compile("[1-9][0-9]{0,8}(_[0-9]{1,8})?");

  private final RpcContext context;

  public JobControlHandlers(RpcContext context) {
    this.context = context;
  }

  public void register(HandlerTable.Builder table) {
    table.on(MessageType.REQUEST_SUSPEND, this::suspend);
    table.on(MessageType.REQUEST_TOP_JOB, this::top);
  }

  private CompletionStage<Answer> suspend(Request request) {
    baton.protocol.message.SuspendJob asked = (baton.protocol.message.SuspendJob) request.body();
    ClusterState state = context.snapshots().current();
    String[] parts = Objects.requireNonNullElse(asked.jobIdString(), "").split("\\+", 2);
    Optional<JobTarget> target = JobTarget.ofWhole(state, asked.jobId(), parts[0]);
    if (target.isEmpty()) {
      return Replies.refusedNow(SlurmError.ESLURM_INVALID_JOB_ID);
    }
    SlurmError refusal =
        suspendRefusal(state, context.access(request), target.get().jobId(), parts.length > 1);
    if (refusal != null) {
      return Replies.refusedNow(refusal);
    }
    if (asked.operation() != SUSPEND && asked.operation() != RESUME) {
      return Replies.now(Answer.success());
    }
    SuspendJob command =
        SuspendJob.builder()
            .time(context.now())
            .caller(RequestAuthorization.caller(request, state))
            .jobId(target.get().jobId())
            .arrayTasks(target.get().arrayTasks())
            .alone(target.get().alone())
            .resume(asked.operation() == RESUME)
            .build();
    return context.commands().submit(command).thenApply(Replies::done);
  }

  /**
   * The error for the whole request, before any task is looked up; null for none.
   *
   * @param component whether the request has the form JOB+N, which is refused for any kind of job
   */
  private static SlurmError suspendRefusal(
      ClusterState state, Access caller, JobId id, boolean component) {
    Job job = state.jobs().get(id).orElse(null);
    if (job == null) {
      return component ? SlurmError.ESLURM_INVALID_JOB_ID : null;
    }
    boolean allowed = caller.may(Permission.SUSPEND_JOB, job);
    // Where the permission depends on the job, slurmctld parses the id first.
    boolean idFirst = Behaviour.COORDINATORS_SUSPEND.in(EmulatedRelease.of(state.config()));
    if (component && (allowed || idFirst)) {
      return SlurmError.ESLURM_NOT_WHOLE_HET_JOB;
    }
    return allowed ? null : SlurmError.ESLURM_ACCESS_DENIED;
  }

  private CompletionStage<Answer> top(Request request) {
    TopJob asked = (TopJob) request.body();
    List<String> jobs = new ArrayList<>();
    String text = asked.jobIdString() == null ? "" : asked.jobIdString();
    for (String part : text.split(",", -1)) {
      String job = part.endsWith("_*") ? part.substring(0, part.length() - 2) : part;
      if (!job.isEmpty()) {
        // What is no id stands as an empty one, since who may not ask at all is told that first.
        jobs.add(ONE_JOB.matcher(job).matches() ? job : "");
      }
    }
    TopJobs command =
        TopJobs.builder()
            .time(context.now())
            .caller(RequestAuthorization.caller(request, context.snapshots().current()))
            .jobs(jobs)
            .build();
    return context.commands().submit(command).thenApply(Replies::done);
  }
}

package baton.controller.rpc.job;

import baton.controller.fault.Failures;
import baton.controller.journal.JobText;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobState;
import baton.controller.query.JobAnswers;
import baton.controller.query.JobHoldings;
import baton.controller.query.Requester;
import baton.controller.query.StepAnswers;
import baton.controller.rpc.handler.HandlerTable;
import baton.controller.rpc.handler.Replies;
import baton.controller.rpc.handler.RequestAuthorization;
import baton.controller.rpc.handler.RpcContext;
import baton.controller.rules.access.Permission;
import baton.protocol.error.SlurmError;
import baton.protocol.message.BatchScript;
import baton.protocol.message.JobAllocationInfoRequest;
import baton.protocol.message.JobIdMessage;
import baton.protocol.message.JobStateRequest;
import baton.protocol.message.JobStepInfoRequest;
import baton.protocol.message.JobStepInfoResponse;
import baton.protocol.message.MessageType;
import baton.protocol.message.SrunTimeout;
import baton.protocol.message.StepId;
import baton.protocol.net.server.Answer;
import baton.protocol.net.server.Request;
import baton.protocol.type.WireTimes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Questions about one job: its steps, resources, script, readiness and end. */
public final class JobDetailHandlers {
  private final RpcContext context;

  public JobDetailHandlers(RpcContext context) {
    this.context = context;
  }

  public void register(HandlerTable.Builder table) {
    table.on(MessageType.REQUEST_JOB_STATE, context.afterGroups(this::states));
    table.on(MessageType.REQUEST_JOB_STEP_INFO, context.afterGroups(this::steps));
    table.atOnce(MessageType.REQUEST_JOB_END_TIME, this::end);
    table.on(MessageType.REQUEST_BATCH_SCRIPT, this::script);
    table.atOnce(MessageType.REQUEST_RESOURCE_LAYOUT, this::layout);
  }

  private Answer states(Request request) {
    JobStateRequest asked = (JobStateRequest) request.body();
    ClusterState state = context.snapshots().current();
    return context.answer(
        MessageType.RESPONSE_JOB_STATE,
        failures ->
            JobAnswers.states(state, context.requester(request, state, 0), asked.jobs(), failures));
  }

  private Answer steps(Request request) {
    JobStepInfoRequest asked = (JobStepInfoRequest) request.body();
    ClusterState state = context.snapshots().current();
    if (RequestAuthorization.isCurrent(
        asked.lastUpdate(), state.facts(), state.facts().jobsChanged())) {
      return Answer.returnCode(SlurmError.SLURM_NO_CHANGE_IN_DATA);
    }
    StepId step = asked.stepId();
    Requester requester = context.requester(request, state, asked.showFlags());
    Failures failures = new Failures();
    Optional<JobStepInfoResponse> steps =
        JobTarget.idOf(state, step.jobId(), step.sluid())
            .flatMap(id -> StepAnswers.of(state, requester, id, step.stepId(), failures));
    context.quarantine().failed(failures.all());
    return steps
        .map(all -> Answer.of(MessageType.RESPONSE_JOB_STEP_INFO, all))
        .orElseGet(() -> Answer.returnCode(SlurmError.ESLURM_INVALID_JOB_ID));
  }

  private Answer end(Request request) {
    JobAllocationInfoRequest asked = (JobAllocationInfoRequest) request.body();
    Job job = context.snapshots().current().jobs().get(asked.jobId()).orElse(null);
    if (job == null) {
      return Answer.returnCode(SlurmError.ESLURM_INVALID_JOB_ID);
    }
    Instant end = job.endTime();
    return Answer.of(
        MessageType.SRUN_TIMEOUT,
        SrunTimeout.builder()
            .stepId(StepId.builder().sluid(job.sluid().value()).jobId(job.id()).build())
            .timeout(WireTimes.seconds(end))
            .build());
  }

  private Answer layout(Request request) {
    ClusterState state = context.snapshots().current();
    Job job = named(request, state);
    if (job == null) {
      return Answer.returnCode(SlurmError.ESLURM_INVALID_JOB_ID);
    }
    if (!context.access(request).may(Permission.SEE_LAYOUT, job)) {
      return Answer.returnCode(SlurmError.ESLURM_USER_ID_MISSING);
    }
    if (job.state() != JobState.RUNNING || job.allocation().isEmpty()) {
      return Answer.returnCode(SlurmError.ESLURM_JOB_NOT_RUNNING);
    }
    return Answer.of(
        MessageType.RESPONSE_RESOURCE_LAYOUT, JobHoldings.layout(state, job.allocation().get(0)));
  }

  /** The job of a request whose body is only an id; null if there is none. */
  private static Job named(Request request, ClusterState state) {
    JobIdMessage asked = (JobIdMessage) request.body();
    return JobTarget.idOf(state, asked.jobId(), asked.sluid())
        .flatMap(state.jobs()::get)
        .orElse(null);
  }

  /** The script is read from a file, so that no network thread may wait for it. */
  private CompletionStage<Answer> script(Request request) {
    Job job = named(request, context.snapshots().current());
    if (job == null) {
      return Replies.refusedNow(SlurmError.ESLURM_INVALID_JOB_ID);
    }
    if (!context.access(request).may(Permission.READ_SCRIPT, job)) {
      return Replies.refusedNow(SlurmError.ESLURM_USER_ID_MISSING);
    }
    if (job.request().script() == null) {
      return Replies.refusedNow(SlurmError.ESLURM_JOB_SCRIPT_MISSING);
    }
    return CompletableFuture.supplyAsync(() -> read(job))
        .thenApply(found ->
            found
                .map(text ->
                    Answer.of(
                        MessageType.RESPONSE_BATCH_SCRIPT,
                        BatchScript.builder().script(JobText.toScript(text)).build()))
                .orElseGet(() -> Answer.returnCode(SlurmError.ESLURM_JOB_SCRIPT_MISSING)));
  }

  private Optional<byte[]> read(Job job) {
    try {
      return context.blobs().read(job.request().script());
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }
}

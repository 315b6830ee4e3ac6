package baton.controller.rpc.job;

import baton.controller.model.ClusterState;
import baton.controller.query.JobAnswers;
import baton.controller.query.Requester;
import baton.controller.rpc.handler.BulkReads;
import baton.controller.rpc.handler.HandlerTable;
import baton.controller.rpc.handler.RequestAuthorization;
import baton.controller.rpc.handler.RpcContext;
import baton.protocol.error.SlurmError;
import baton.protocol.message.JobIdMessage;
import baton.protocol.message.JobInfoRequest;
import baton.protocol.message.JobUserIdMessage;
import baton.protocol.message.MessageType;
import baton.protocol.net.frame.EncodedBody;
import baton.protocol.net.server.Answer;
import baton.protocol.net.server.Request;
import java.time.Duration;

/** Questions about jobs. */
public final class JobInfoHandlers {
  private static final long MAX_ANSWER_BYTES = 128L << 20;
  private static final long MAX_JOB_BYTES = 256L << 20;

  private final RpcContext context;
  private final QueuePacing pacing;
  private final JobInfoCache answers;

  public JobInfoHandlers(RpcContext context, QueuePacing pacing) {
    this.context = context;
    this.pacing = pacing;
    this.answers =
        new JobInfoCache(
            () -> context.administration().scheduling().lastPlan(),
            MAX_ANSWER_BYTES,
            MAX_JOB_BYTES,
            context.quarantine());
  }

  public void register(HandlerTable.Builder table, BulkReads reads) {
    table.on(
        MessageType.REQUEST_JOB_INFO,
        context.withGroups(context.inBulk(reads, this::rest, this::all)));
    table.on(MessageType.REQUEST_JOB_INFO_SINGLE, context.afterGroups(this::single));
    table.on(
        MessageType.REQUEST_JOB_USER_INFO, context.withGroups(context.inBulk(reads, this::ofUser)));
  }

  /** Only a request waits that can share its answer. */
  private Duration rest(Request request) {
    JobInfoRequest asked = (JobInfoRequest) request.body();
    Duration rest = pacing.rest();
    if (rest.isZero() || asked.jobIds() != null) {
      return Duration.ZERO;
    }
    ClusterState state = context.snapshots().current();
    Requester requester = context.requester(request, state, asked.showFlags());
    return JobAnswers.arePersonal(state, requester) ? Duration.ZERO : rest;
  }

  private Answer all(Request request, BulkReads.View view) {
    JobInfoRequest asked = (JobInfoRequest) request.body();
    ClusterState state = view.state();
    if (RequestAuthorization.isCurrent(
        asked.lastUpdate(), state.facts(), state.facts().jobsChanged())) {
      return Answer.returnCode(SlurmError.SLURM_NO_CHANGE_IN_DATA);
    }
    Requester requester = context.requester(request, view, asked.showFlags());
    return jobs(
        asked.jobIds() == null
            ? answers.all(state, requester, pacing::made)
            : answers.named(state, requester, asked.jobIds().stream().boxed().toList()));
  }

  private Answer single(Request request) {
    JobIdMessage asked = (JobIdMessage) request.body();
    ClusterState state = context.snapshots().current();
    return JobTarget.idOf(state, asked.jobId(), asked.sluid())
        .flatMap(
            id -> answers.single(state, context.requester(request, state, asked.showFlags()), id))
        .map(JobInfoHandlers::jobs)
        .orElseGet(() -> Answer.returnCode(SlurmError.ESLURM_INVALID_JOB_ID));
  }

  private Answer ofUser(Request request, BulkReads.View view) {
    JobUserIdMessage asked = (JobUserIdMessage) request.body();
    ClusterState state = view.state();
    Requester requester = context.requester(request, view, asked.showFlags());
    return jobs(answers.ofUser(state, requester, asked.userId()));
  }

  private static Answer jobs(EncodedBody jobs) {
    return Answer.of(MessageType.RESPONSE_JOB_INFO, jobs);
  }
}

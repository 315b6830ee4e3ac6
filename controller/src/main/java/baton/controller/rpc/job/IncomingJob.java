package baton.controller.rpc.job;

import baton.controller.command.SubmitJob;
import baton.controller.model.ClusterState;
import baton.controller.model.JobRequest;
import baton.controller.rpc.handler.Identities;
import baton.controller.rpc.handler.RpcContext;
import baton.protocol.message.JobDescription;
import baton.protocol.net.server.Answer;
import baton.protocol.net.server.Request;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** A job that a client describes, with what this host has to look up: whose it is, from where. */
final class IncomingJob {
  private final RpcContext context;
  private final SubmitHosts hosts;

  IncomingJob(RpcContext context, SubmitHosts hosts) {
    this.context = context;
    this.hosts = hosts;
  }

  /**
   * Passes the job's submission to {@code handler}, unless its MCS label is refused.
   *
   * @param submission builds the command for the job in the model's terms
   */
  CompletionStage<Answer> handle(
      Request request,
      JobDescription asked,
      Function<JobRequest, SubmitJob> submission,
      Function<SubmitJob, CompletionStage<Answer>> handler) {
    return context
        .identities()
        .of(asked.userId(), asked.groupId())
        .thenCombine(
            hosts.of(request), (identity, host) -> described(request, asked, identity, host))
        .thenCombine(
            McsLabels.of(context, asked.userId(), asked.groupId()),
            (job, labels) -> {
              JobRequest labelled = labels.labelled(job);
              return labelled == null
                  ? McsLabels.refuse(context.snapshots().current(), submission.apply(job))
                  : handler.apply(submission.apply(labelled));
            })
        .thenCompose(Function.identity());
  }

  /** The job in the model's terms, before its MCS label is chosen. */
  JobRequest described(
      Request request, JobDescription asked, Optional<Identities.Identity> identity, String host) {
    ClusterState state = context.snapshots().current();
    JobRequest.Builder named =
        JobDescriptions.request(
                JobDescriptions.withNodeNames(asked, state),
                state.config(),
                request.release().protocolVersion())
            .toBuilder()
            .submitHost(host);
    identity.ifPresent(known -> known.into(named));
    return named.build();
  }
}

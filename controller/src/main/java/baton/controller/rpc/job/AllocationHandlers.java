package baton.controller.rpc.job;

import baton.controller.apply.change.Reply;
import baton.controller.command.NotifyJob;
import baton.controller.command.SubmitJob;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.flag.JobFlag;
import baton.controller.model.flag.PrivateDataFlag;
import baton.controller.query.AllocationAnswers;
import baton.controller.query.Requester;
import baton.controller.rpc.handler.HandlerTable;
import baton.controller.rpc.handler.Replies;
import baton.controller.rpc.handler.RequestAuthorization;
import baton.controller.rpc.handler.RpcContext;
import baton.controller.rpc.job.SubmissionScreening.Screened;
import baton.controller.rules.access.Access;
import baton.controller.rules.access.McsPrivacy;
import baton.controller.rules.access.Permission;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobLifecycle;
import baton.protocol.error.SlurmError;
import baton.protocol.message.JobAllocationInfoRequest;
import baton.protocol.message.JobDescription;
import baton.protocol.message.JobIdMessage;
import baton.protocol.message.JobNotify;
import baton.protocol.message.MessageType;
import baton.protocol.message.ResourceAllocationList;
import baton.protocol.message.ReturnCode;
import baton.protocol.net.server.Answer;
import baton.protocol.net.server.Request;
import baton.protocol.type.Behaviour;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * What srun and salloc ask of an allocation: to get one, whether it is ready, what it holds. How an
 * allocation starts at once is told in docs/adr/0030.
 */
public final class AllocationHandlers {
  private static final int NODE_READY = 1;
  private static final int JOB_READY = 2;
  private static final int PROLOG_DONE = 4;
  private static final long MESSAGES_TO_CANCEL = 3;

  private final RpcContext context;
  private final SubmissionScreening screening;
  private final IncomingJob incoming;
  private final AllocationAttempts attempts;

  public AllocationHandlers(RpcContext context, SubmitHosts hosts, SubmissionScreening screening) {
    this.context = context;
    this.screening = screening;
    this.incoming = new IncomingJob(context, hosts);
    this.attempts =
        new AllocationAttempts(
            context.snapshots()::current, context.commands()::submit, context::now);
  }

  public void register(HandlerTable.Builder table) {
    table.on(MessageType.REQUEST_RESOURCE_ALLOCATION, this::allocate);
    table.atOnce(MessageType.REQUEST_JOB_READY, this::ready);
    table.on(
        MessageType.REQUEST_JOB_ALLOCATION_INFO,
        context.afterGroups(request -> described(request, false)));
    table.on(
        MessageType.REQUEST_HET_JOB_ALLOC_INFO,
        context.afterGroups(request -> described(request, true)));
    table.on(MessageType.REQUEST_JOB_NOTIFY, this::notifyUser);
  }

  private CompletionStage<Answer> allocate(Request request) {
    ClusterConfig config = context.snapshots().current().config();
    JobDescription owned =
        DescriptionCheck.allocated(request, (JobDescription) request.body(), config);
    return screening.handle(request, owned, screened -> allocate(request, screened));
  }

  private CompletionStage<Answer> allocate(Request request, Screened screened) {
    JobDescription asked = screened.job();
    ClusterState state = context.snapshots().current();
    Reply.Rejected refusal = DescriptionCheck.refusal(asked, state.config());
    if (refusal != null) {
      return Replies.refusedNow(refusal);
    }
    SlurmError error =
        DescriptionCheck.creationRefusal(asked, request.release(), context.access(request), state);
    if (error != null) {
      return Replies.refusedNow(error);
    }
    return incoming.handle(
        request,
        asked,
        job -> submission(request, screened, answered(request, job)),
        command -> submit(request, command));
  }

  /** It has no script, but a client that waits for its nodes. */
  private static JobRequest answered(Request request, JobRequest job) {
    return job.toBuilder()
        .batch(false)
        .script(null)
        .environment(null)
        .responseHost(request.peer().getAddress().getHostAddress())
        .build();
  }

  private SubmitJob submission(Request request, Screened screened, JobRequest job) {
    return screened
        .command(job)
        .time(context.now())
        .caller(RequestAuthorization.caller(request, context.snapshots().current()))
        .immediate(screened.job().immediate() != 0)
        .build();
  }

  private CompletionStage<Answer> submit(Request request, SubmitJob asked) {
    return attempts.submit(asked).thenApply(reply -> answer(request, asked, reply));
  }

  private Answer answer(Request request, SubmitJob asked, Reply reply) {
    ClusterState state = context.snapshots().current();
    if (reply instanceof Reply.JobStarted started) {
      return allocation(state, request, started.job(), null);
    }
    if (reply instanceof Reply.JobAccepted accepted) {
      // it may have started meanwhile: then the grant is on its way to the client's port
      return state
          .jobs()
          .get(accepted.jobId())
          .map(job -> job.toBuilder().allocation(List.of()).build())
          .map(job -> allocation(state, request, job, accepted.note()))
          .orElseGet(() -> Answer.returnCode(SlurmError.ESLURM_INVALID_JOB_ID));
    }
    return Replies.submitted(reply, asked.request(), state);
  }

  private static Answer allocation(ClusterState state, Request request, Job job, SlurmError note) {
    return Answer.of(
        MessageType.RESPONSE_RESOURCE_ALLOCATION,
        AllocationAnswers.granted(state, job, request.release(), note));
  }

  private Answer ready(Request request) {
    JobIdMessage asked = (JobIdMessage) request.body();
    ClusterState state = context.snapshots().current();
    Job job = state.jobs().get(asked.jobId()).orElse(null);
    if (job == null) {
      return Answer.returnCode(SlurmError.ESLURM_INVALID_JOB_ID);
    }
    boolean holds = JobLifecycle.isActive(job);
    int bits = JobLifecycle.isConfiguring(job) ? 0 : PROLOG_DONE;
    boolean up = !JobFlag.POWER_UP_NODE.isIn(job.stateFlags());
    bits |= holds ? JOB_READY | (up ? NODE_READY : 0) : 0;
    MessageType type =
        job.reason() == JobReason.PROLOG || awaitsCancellation(state, job)
            ? MessageType.RESPONSE_PROLOG_EXECUTING
            : MessageType.RESPONSE_JOB_READY;
    return Answer.of(type, ReturnCode.builder().returnCode(bits).build());
  }

  /**
   * True from a failed prolog until its node cancels the allocation, three messages later. Baton
   * commits each, so a client that was told "ready" would often start its command in between. If
   * slurmd ends before it cancels, the client goes on at last, as it does with slurmctld.
   */
  private boolean awaitsCancellation(ClusterState state, Job job) {
    long longestSeconds = MESSAGES_TO_CANCEL * state.config().messageTimeoutSeconds();
    return JobLifecycle.isActive(job)
        && !job.request().batch()
        && job.prologFailureTime() != null
        && context.now().isBefore(job.prologFailureTime().plusSeconds(longestSeconds));
  }

  private Answer described(Request request, boolean asList) {
    JobAllocationInfoRequest asked = (JobAllocationInfoRequest) request.body();
    ClusterState state = context.snapshots().current();
    JobId jobId =
        asList
                && Behaviour.LOOKUPS_NAME_THEIR_TASK.in(request.release())
                && asked.stepId() != NoVal.NO_VAL
            ? state.arrays().task(asked.jobId(), asked.stepId()).orElse(asked.jobId())
            : asked.jobId();
    Job job = state.jobs().get(jobId).orElse(null);
    SlurmError refusal = refusal(context.requester(request, state, 0), state, job);
    if (refusal != null) {
      return Answer.returnCode(refusal);
    }
    if (asList && HetGroups.isFollower(job)) {
      return Answer.returnCode(SlurmError.ESLURM_NOT_HET_JOB_LEADER);
    }
    if (!asList) {
      return Answer.of(
          MessageType.RESPONSE_JOB_ALLOCATION_INFO,
          AllocationAnswers.described(state, job, request.release()));
    }
    return Answer.of(
        MessageType.RESPONSE_HET_JOB_ALLOCATION,
        ResourceAllocationList.builder()
            .allocations(
                HetGroups.of(state, job).stream()
                    .map(component ->
                        AllocationAnswers.described(state, component, request.release()))
                    .toList())
            .build());
  }

  /** Why somebody is not told what a job holds; null if he is. */
  static SlurmError refusal(Requester requester, ClusterState state, Job job) {
    if (job == null) {
      return SlurmError.ESLURM_INVALID_JOB_ID;
    }
    boolean hidden = PrivateDataFlag.JOBS.isIn(state.config().privateData());
    if (hidden && !seesPrivate(requester, state, job)) {
      return SlurmError.ESLURM_ACCESS_DENIED;
    }
    if (job.state() == JobState.PENDING) {
      return SlurmError.ESLURM_JOB_PENDING;
    }
    // the other components may outlast their leader
    boolean holds = HetGroups.of(state, job).stream().anyMatch(JobLifecycle::isActive);
    return holds ? null : SlurmError.ESLURM_ALREADY_DONE;
  }

  private static boolean seesPrivate(Requester requester, ClusterState state, Job job) {
    return McsPrivacy.applies(state.config())
        ? requester.operator()
            || McsPrivacy.shows(state, job.request(), requester.uid(), requester.groups())
        : Access.of(state, requester.uid()).may(Permission.SEE_ALLOCATION, job);
  }

  private CompletionStage<Answer> notifyUser(Request request) {
    JobNotify asked = (JobNotify) request.body();
    NotifyJob command =
        NotifyJob.builder()
            .time(context.now())
            .caller(RequestAuthorization.caller(request, context.snapshots().current()))
            .jobId(asked.stepId().jobId())
            .text(asked.message())
            .build();
    return context.commands().submit(command).thenApply(Replies::done);
  }
}

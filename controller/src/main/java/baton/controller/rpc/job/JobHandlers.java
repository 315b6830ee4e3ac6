package baton.controller.rpc.job;

import baton.controller.apply.change.Reply;
import baton.controller.command.JobAllocationCompleted;
import baton.controller.command.JobChanges;
import baton.controller.command.RequeueJob;
import baton.controller.command.SignalJob;
import baton.controller.command.SubmitJob;
import baton.controller.command.UpdateJob;
import baton.controller.model.ClusterState;
import baton.controller.model.Format;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.flag.JobFlag;
import baton.controller.model.flag.KillFlag;
import baton.controller.model.job.Sluid;
import baton.controller.rpc.handler.EarlierRuns;
import baton.controller.rpc.handler.HandlerTable;
import baton.controller.rpc.handler.Replies;
import baton.controller.rpc.handler.RequestAuthorization;
import baton.controller.rpc.handler.RpcContext;
import baton.controller.rpc.handler.TextLimits;
import baton.controller.rpc.job.SubmissionScreening.Screened;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.access.Access;
import baton.controller.rules.access.Permission;
import baton.controller.rules.job.Cron;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobLifecycle;
import baton.protocol.error.SlurmError;
import baton.protocol.message.CompleteJobAllocation;
import baton.protocol.message.JobDescription;
import baton.protocol.message.JobRequeue;
import baton.protocol.message.JobStepKill;
import baton.protocol.message.MessageType;
import baton.protocol.net.server.Answer;
import baton.protocol.net.server.Request;
import baton.protocol.type.Behaviour;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import baton.protocol.type.Uid;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Messages that make, change or end jobs. Who may do what is judged where the command applies. */
public final class JobHandlers {
  private static final Reply TOO_EARLY =
      Reply.rejected(SlurmError.ESLURM_TRANSITION_STATE_NO_UPDATE);

  private final RpcContext context;
  private final SubmissionScreening screening;
  private final UpdateScreening updates;
  private final RefusedKills refusedKills = new RefusedKills();
  private final IncomingJob incoming;
  private final FreedNodes freedNodes;

  public JobHandlers(
      RpcContext context,
      SubmitHosts hosts,
      SubmissionScreening screening,
      UpdateScreening updates) {
    this.context = context;
    this.screening = screening;
    this.updates = updates;
    this.incoming = new IncomingJob(context, hosts);
    this.freedNodes = new FreedNodes(context.snapshots());
  }

  public void register(HandlerTable.Builder table) {
    table.on(MessageType.REQUEST_SUBMIT_BATCH_JOB, this::submit);
    table.on(MessageType.REQUEST_KILL_JOB, this::kill);
    table.on(MessageType.REQUEST_CANCEL_JOB_STEP, this::kill);
    table.on(MessageType.REQUEST_UPDATE_JOB, this::update);
    table.on(MessageType.REQUEST_JOB_REQUEUE, this::requeue);
    table.on(MessageType.REQUEST_COMPLETE_JOB_ALLOCATION, this::complete);
  }

  private CompletionStage<Answer> submit(Request request) {
    JobDescription owned = DescriptionCheck.owned(request, (JobDescription) request.body());
    return screening.handle(request, owned, screened -> submit(request, screened));
  }

  private CompletionStage<Answer> submit(Request request, Screened screened) {
    JobDescription asked = screened.job();
    ClusterState state = context.snapshots().current();
    Reply.Rejected refusal = DescriptionCheck.batchRefusal(request, asked, state.config());
    if (refusal != null) {
      return Replies.refusedNow(refusal);
    }
    SlurmError error =
        DescriptionCheck.creationRefusal(asked, request.release(), context.access(request), state);
    error = error == null ? DescriptionCheck.missingFile(asked, state.config()) : error;
    if (error != null) {
      return Replies.refusedNow(error);
    }
    return incoming.handle(
        request, asked, job -> submission(request, screened, job), this::propose);
  }

  private SubmitJob submission(Request request, Screened screened, JobRequest job) {
    ClusterState state = context.snapshots().current();
    return screened
        .command(job)
        .time(context.now())
        .caller(RequestAuthorization.caller(request, state))
        .script(JobDescriptions.script(screened.job()))
        .environment(JobDescriptions.environment(screened.job()))
        .build();
  }

  private CompletionStage<Answer> propose(SubmitJob command) {
    ClusterState state = context.snapshots().current();
    JobRequest job = command.request();
    return context
        .commands()
        .submit(command)
        .thenApply(reply -> Replies.submitted(reply, job, state));
  }

  private CompletionStage<Answer> kill(Request request) {
    JobStepKill asked = (JobStepKill) request.body();
    ClusterState state = context.snapshots().current();
    Optional<JobTarget> target = JobTarget.of(state, asked.stepId().jobId(), asked.jobIdString());
    if (target.isEmpty()) {
      return Replies.refusedNow(SlurmError.ESLURM_INVALID_JOB_ID);
    }
    if ((request.type() == MessageType.REQUEST_CANCEL_JOB_STEP
            && EarlierRuns.isAboutOne(request, state, asked.stepId()))
        || NodeKills.isOfEarlierRunsPlugin(request, asked, target.get().jobId(), state)) {
      return Replies.refusedNow(SlurmError.ESLURM_ALREADY_DONE);
    }
    Job named = state.jobs().get(target.get().jobId()).orElse(null);
    if (request.type() == MessageType.REQUEST_KILL_JOB && asked.sibling() != null) {
      // The request means only the job's copy in another cluster of a federation.
      return Replies.refusedNow(
          named == null ? SlurmError.ESLURM_INVALID_JOB_ID : SlurmError.ESLURM_JOB_NOT_FEDERATED);
    }
    // An update takes 12+0 for plain job 12, but a signal does not.
    if (JobTarget.namesComponent(asked.jobIdString())
        && !HetGroups.isComponent(named)
        && context.access(request).may(Permission.MANAGE_JOB, named)) {
      return Replies.refusedNow(SlurmError.ESLURM_NOT_HET_JOB);
    }
    SignalJob.Builder command =
        SignalJob.builder()
            .time(context.now())
            .caller(RequestAuthorization.caller(request, state))
            .jobId(target.get().jobId())
            .arrayTasks(target.get().arrayTasks())
            .stepId(asked.stepId().stepId())
            .signal(asked.signal())
            .flags(killFlags(request, asked.flags(), named))
            .sibling(asked.sibling());
    boolean alone = target.get().alone() || (asked.flags() & KillFlag.ARRAY_TASK.bit()) != 0;
    boolean isPerson =
        !NodeKills.isMarked(asked)
            && named != null
            && refusedKills.isInsistedOn(named, context.now());
    boolean ofNode = !isPerson && NodeKills.mayBe(request, asked, named, state);
    return kill(command.alone(alone).ofNode(ofNode).build());
  }

  /** The flags as the newest scancel would send them. An older one has no flag for --cron. */
  static int killFlags(Request request, int flags, Job named) {
    boolean meansCron =
        named != null
            && Cron.isOf(named)
            && Behaviour.SCANCEL_MARKS_MISSING_CRON.in(request.release())
            && !KillFlag.NO_CRON.isIn(flags);
    return meansCron ? flags | KillFlag.CRON.bit() : flags;
  }

  private CompletionStage<Answer> kill(SignalJob command) {
    return context
        .commands()
        .submit(command)
        .thenApply(reply -> {
          if (command.ofNode() && reply.equals(TOO_EARLY)) {
            refusedKills.add(command.jobId(), command.time());
            // if it is this start after all that has failed, the node does not have the job
            doubtLaunch(command.jobId());
          }
          return Replies.done(reply);
        });
  }

  private void doubtLaunch(JobId jobId) {
    context
        .snapshots()
        .current()
        .jobs()
        .get(jobId)
        .ifPresent(context.administration()::doubtLaunch);
  }

  private CompletionStage<Answer> update(Request request) {
    ClusterState state = context.snapshots().current();
    JobDescription asked = JobDescriptions.withNodeNames((JobDescription) request.body(), state);
    boolean namesUser = DescriptionCheck.namesUser(request, asked);
    if (namesUser && !context.access(request).may(Permission.ADMINISTER_JOBS)) {
      return Replies.refusedNow(SlurmError.ESLURM_USER_ID_MISSING);
    }
    Uid user = namesUser ? asked.userId() : request.caller().uid();
    Optional<JobTarget> target = JobTarget.ofUpdate(state, asked.jobId(), asked.jobIdString());
    if (target.isEmpty()) {
      return Replies.refusedNow(SlurmError.ESLURM_INVALID_JOB_ID);
    }
    SlurmError refusal = TextLimits.refusal(asked, state.config());
    if (refusal != null) {
      return Replies.refusedNow(refusal);
    }
    UpdateJob command =
        UpdateJob.builder()
            .time(context.now())
            .caller(RequestAuthorization.caller(request, user, state))
            .jobId(target.get().jobId())
            .arrayTasks(target.get().arrayTasks())
            .alone(target.get().alone())
            .changes(JobUpdateDescriptions.of(asked, state.config()))
            .build();
    if (asked.mcsLabel() != null
        && Behaviour.MCS_LABELS_CAN_CHANGE.in(EmulatedRelease.of(state.config()))) {
      return updateWithLabel(
          state,
          Access.of(state, user),
          target.get().records(state),
          command,
          asked.mcsLabel(),
          labelled -> updates.submit(request, asked, labelled));
    }
    CompletionStage<Answer> answered = updates.submit(request, asked, command);
    if (asked.minNodes() == NoVal.NO_VAL && asked.requiredNodes() == null) {
      return answered;
    }
    return answered.thenCompose(answer ->
        freedNodes.confirmed(state, target.get().records(state)).thenApply(free -> answer));
  }

  /** The label is checked before the log, because mcs/group needs the name service. */
  private CompletionStage<Answer> updateWithLabel(
      ClusterState state,
      Access caller,
      List<Job> records,
      UpdateJob command,
      String wanted,
      Function<UpdateJob, CompletionStage<Answer>> submit) {
    if (records.isEmpty()) {
      return McsLabels.refuse(state, command, SlurmError.ESLURM_INVALID_JOB_ID);
    }
    // Permission comes first: whether a label is valid reveals the job's account, user or group.
    List<Job> permitted =
        records.stream().filter(job -> caller.may(Permission.MANAGE_JOB, job)).toList();
    if (permitted.isEmpty()) {
      return McsLabels.refuse(state, command, SlurmError.ESLURM_USER_ID_MISSING);
    }
    List<JobRequest> pending =
        permitted.stream().filter(JobLifecycle::isPending).map(Job::request).toList();
    if (pending.isEmpty()) {
      return McsLabels.refuse(
          state,
          command,
          permitted.stream().allMatch(JobLifecycle::isFinished)
              ? SlurmError.ESLURM_JOB_FINISHED
              : SlurmError.ESLURM_JOB_NOT_PENDING);
    }
    JobRequest first = pending.get(0);
    return McsLabels.of(context, first.userId(), first.groupId())
        .thenCompose(labels -> {
          // The command carries one label, so it must suit every record.
          String label = labels.updated(first, wanted);
          if (label == null
              || !pending.stream().allMatch(job -> label.equals(labels.updated(job, wanted)))) {
            return McsLabels.refuse(state, command, SlurmError.ESLURM_INVALID_MCS_LABEL);
          }
          JobChanges changes = command.changes().toBuilder().mcsLabel(label).build();
          return submit.apply(command.toBuilder().changes(changes).build());
        });
  }

  private CompletionStage<Answer> requeue(Request request) {
    JobRequeue asked = (JobRequeue) request.body();
    ClusterState state = context.snapshots().current();
    Optional<JobTarget> target = JobTarget.ofWhole(state, asked.jobId(), asked.jobIdString());
    if (target.isEmpty()) {
      return Replies.refusedNow(SlurmError.ESLURM_INVALID_JOB_ID);
    }
    Job job = state.jobs().get(target.get().jobId()).orElse(null);
    boolean launchFailed = NodeKills.isFailedLaunch(request, asked, state);
    if (launchFailed && EarlierRuns.isAboutOne(request, state, asked.jobId(), asked.sluid())) {
      return Replies.now(Answer.success());
    }
    if (launchFailed && job != null && job.restartCount() > 0) {
      // it may be late and about an attempt that was given up: the running one must not die of it
      context.administration().doubtLaunch(job);
      if (!state.facts().format().atLeast(Format.V2)) {
        // the rules of then know no such doubt
        return Replies.now(Answer.success());
      }
    }
    boolean namesRun =
        launchFailed
            && Behaviour.MESSAGES_NAME_THEIR_RUN.in(request.release())
            && state.facts().format().atLeast(Format.V5);
    RequeueJob command =
        RequeueJob.builder()
            .time(context.now())
            .caller(RequestAuthorization.caller(request, context.snapshots().current()))
            .jobId(target.get().jobId())
            .arrayTasks(target.get().arrayTasks())
            .alone(target.get().alone())
            .flags(asked.flags() | (launchFailed ? JobFlag.LAUNCH_FAILED.bit() : 0))
            .sluid(namesRun ? Sluid.of(asked.sluid()) : Sluid.NONE)
            .build();
    return context.commands().submit(command).thenApply(Replies::done);
  }

  private CompletionStage<Answer> complete(Request request) {
    CompleteJobAllocation asked = (CompleteJobAllocation) request.body();
    JobAllocationCompleted command =
        JobAllocationCompleted.builder()
            .time(context.now())
            .caller(RequestAuthorization.caller(request, context.snapshots().current()))
            .jobId(asked.jobId())
            .waitStatus(asked.jobReturnCode())
            .build();
    return context.commands().submit(command).thenApply(Replies::done);
  }
}

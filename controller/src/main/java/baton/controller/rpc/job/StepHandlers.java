package baton.controller.rpc.job;

import baton.controller.apply.change.Reply;
import baton.controller.command.CreateStep;
import baton.controller.command.StepCompleted;
import baton.controller.command.UpdateStep;
import baton.controller.dispatch.credential.Credentials;
import baton.controller.dispatch.credential.StepCredentials;
import baton.controller.dispatch.node.NodeTargets;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.NodeAllocation;
import baton.controller.model.Step;
import baton.controller.model.StepKey;
import baton.controller.model.flag.StepFlag;
import baton.controller.query.StepAnswers;
import baton.controller.rpc.handler.EarlierRuns;
import baton.controller.rpc.handler.HandlerTable;
import baton.controller.rpc.handler.Replies;
import baton.controller.rpc.handler.RequestAuthorization;
import baton.controller.rpc.handler.RpcContext;
import baton.controller.rules.SelectPlugin;
import baton.controller.rules.access.Permission;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.node.NodeLists;
import baton.controller.rules.step.StepManagers;
import baton.protocol.error.SlurmError;
import baton.protocol.message.JobCredential;
import baton.protocol.message.JobStepCreateRequest;
import baton.protocol.message.JobStepCreateResponse;
import baton.protocol.message.MessageType;
import baton.protocol.message.Reroute;
import baton.protocol.message.SbcastCredentialResponse;
import baton.protocol.message.SelectedStep;
import baton.protocol.message.StepId;
import baton.protocol.message.UpdateJobStep;
import baton.protocol.net.server.Answer;
import baton.protocol.net.server.Request;
import baton.protocol.type.Behaviour;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import baton.protocol.type.Release;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** What srun, sattach, sbcast and scontrol ask about steps. */
public final class StepHandlers {
  private final RpcContext context;
  private final StepCredentials credentials;
  private final NodeTargets targets;

  public StepHandlers(RpcContext context, StepCredentials credentials, NodeTargets targets) {
    this.context = context;
    this.credentials = credentials;
    this.targets = targets;
  }

  /** Adds them to the table. */
  public void register(HandlerTable.Builder table) {
    table.on(MessageType.REQUEST_JOB_STEP_CREATE, this::create);
    table.on(MessageType.REQUEST_UPDATE_JOB_STEP, this::update);
    table.on(MessageType.REQUEST_STEP_LAYOUT, context.afterGroups(this::layout));
    table.on(MessageType.REQUEST_JOB_SBCAST_CRED, this::broadcast);
  }

  private CompletionStage<Answer> create(Request request) {
    JobStepCreateRequest asked = (JobStepCreateRequest) request.body();
    ClusterState state = context.snapshots().current();
    JobId jobId = jobId(state, asked.stepId().jobId(), asked.arrayTaskId());
    if (EarlierRuns.isAboutOne(request, state, jobId, asked.stepId().sluid())) {
      // the script of that run would do its work a second time, on the nodes of this one
      return Replies.refusedNow(SlurmError.ESLURM_ALREADY_DONE);
    }
    Optional<Answer> elsewhere = state.jobs().get(jobId).flatMap(job -> rerouted(request, job));
    if (elsewhere.isPresent()) {
      return Replies.now(elsewhere.get());
    }
    if (StepFlag.ASYNC.isIn(asked.flags())) {
      // srun would report success and go, and nobody would launch the step
      return Replies.refusedNow(SlurmError.ESLURM_INVALID_FEATURE);
    }
    if (namesSpecialStep(asked, jobId)) {
      // on the node, the new step would take the place of the job's batch or extern step
      return Replies.refusedNow(SlurmError.ESLURM_DUPLICATE_STEP_ID);
    }
    CreateStep command =
        CreateStep.builder()
            .time(context.now())
            .caller(RequestAuthorization.caller(request, state))
            .jobId(jobId)
            .request(
                StepDescriptions.withNodeNames(
                    StepDescriptions.request(asked, request.caller().uid()), state))
            .protocolVersion(request.release().protocolVersion())
            .build();
    return context
        .commands()
        .submit(command)
        .thenApply(reply ->
            reply instanceof Reply.StepCreated made
                ? created(request, made.step())
                : Replies.now(Replies.done(reply)))
        .thenCompose(Function.identity());
  }

  /** An interactive step gets its own id, whichever it names. */
  private static boolean namesSpecialStep(JobStepCreateRequest asked, JobId jobId) {
    long named = asked.stepId().stepId();
    return named != NoVal.NO_VAL
        && !StepKey.of(jobId, named).isNumbered()
        && !StepFlag.INTERACTIVE.isIn(asked.flags());
  }

  /** Sends the client to the job's step manager, if it has one: that numbers the steps. */
  private static Optional<Answer> rerouted(Request request, Job job) {
    return StepManagers.of(job)
        .map(node ->
            Behaviour.NODES_MAY_MAKE_STEPS.in(request.release())
                ? Answer.of(
                    MessageType.RESPONSE_SLURM_REROUTE_MSG,
                    Reroute.builder().stepManager(node.value()).build())
                : Answer.returnCode(SlurmError.ESLURM_NOT_SUPPORTED));
  }

  /** A task may be named by its number in the array. One that does not exist names no job. */
  private static JobId jobId(ClusterState state, JobId asked, long arrayTaskId) {
    if (arrayTaskId == NoVal.NO_VAL) {
      return asked;
    }
    List<Job> records = new JobTarget(asked, Long.toString(arrayTaskId), false).records(state);
    return records.isEmpty() ? JobTarget.NOBODY.jobId() : records.getFirst().id();
  }

  /** The answer is in the release in which the step's nodes are spoken to, as slurmctld's is. */
  private CompletionStage<Answer> created(Request request, Step step) {
    ClusterState state = context.snapshots().current();
    Job job = state.jobs().get(step.jobId()).orElse(null);
    if (job == null || job.allocation().isEmpty()) {
      return Replies.refusedNow(SlurmError.ESLURM_ALREADY_DONE);
    }
    Release release = Release.of(step.protocolVersion()).orElse(request.release());
    if (!isUnderstood(state, request, step, release)) {
      var _ = context.commands().submit(gone(step));
      return Replies.refusedNow(SlurmError.SLURM_PROTOCOL_VERSION_ERROR);
    }
    return targets
        .ofJob(state, job, release)
        .thenCompose(addresses -> credentials.ofStep(state, job, step, addresses, release))
        .thenApply(credential -> {
          if (credential.isEmpty()) {
            var _ = context.commands().submit(gone(step));
            return Answer.returnCode(SlurmError.ESLURM_INVALID_JOB_CREDENTIAL);
          }
          return Answer.of(
                  credentials.packed(
                      MessageType.RESPONSE_JOB_STEP_CREATE,
                      response(state, job, step, credential.get())))
              .in(release);
        });
  }

  /** srun and slurmd talk to each other: too far apart, they would only fail without a word. */
  private static boolean isUnderstood(
      ClusterState state, Request request, Step step, Release release) {
    return request.release().knows(release)
        && step.shares().stream()
            .allMatch(share -> NodeTargets.release(state, share.node()).knows(release));
  }

  private static JobStepCreateResponse response(
      ClusterState state, Job job, Step step, JobCredential credential) {
    return JobStepCreateResponse.builder()
        .defaultCpuBindType(StepAnswers.defaultCpuBind(state, job))
        .jobId(step.jobId())
        .stepNumber(step.stepId())
        .stepId(
            StepId.builder()
                .sluid(job.sluid().value())
                .jobId(step.jobId())
                .stepId(step.stepId())
                .stepHetComponent(step.hetComponent())
                .build())
        .layout(StepAnswers.layout(step))
        .reservedPorts(step.reservedPorts())
        .credential(credential)
        .selectPluginId(SelectPlugin.idOf(state.config()))
        .protocolVersion(step.protocolVersion())
        .state(step.state().value())
        .build();
  }

  /** A step that nobody can launch is over. */
  private StepCompleted gone(Step step) {
    return StepCompleted.builder()
        .time(context.now())
        .jobId(step.jobId())
        .stepId(step.stepId())
        .hetComponent(step.hetComponent())
        .lastNode(step.shares().size() - 1L)
        .build();
  }

  private CompletionStage<Answer> update(Request request) {
    UpdateJobStep asked = (UpdateJobStep) request.body();
    UpdateStep command =
        UpdateStep.builder()
            .time(context.now())
            .caller(RequestAuthorization.caller(request, context.snapshots().current()))
            .jobId(asked.jobId())
            .stepId(asked.stepId())
            .timeLimitMinutes(asked.timeLimit())
            .build();
    return context.commands().submit(command).thenApply(Replies::done);
  }

  private Answer layout(Request request) {
    StepId asked = (StepId) request.body();
    ClusterState state = context.snapshots().current();
    Job job = state.jobs().get(asked.jobId()).orElse(null);
    SlurmError refusal =
        AllocationHandlers.refusal(context.requester(request, state, 0), state, job);
    if (refusal != null) {
      return Answer.returnCode(refusal);
    }
    return StepAnswers.layout(state, job, asked.stepId(), asked.stepHetComponent())
        .map(layout -> Answer.of(MessageType.RESPONSE_STEP_LAYOUT, layout))
        .or(() -> rerouted(request, job))
        .orElseGet(() -> Answer.returnCode(SlurmError.ESLURM_INVALID_JOB_ID));
  }

  private CompletionStage<Answer> broadcast(Request request) {
    SelectedStep asked = (SelectedStep) request.body();
    ClusterState state = context.snapshots().current();
    List<Job> jobs = receivers(state, asked, request.release());
    SlurmError refusal = broadcastRefusal(request, state, jobs);
    if (refusal != null) {
      return Replies.refusedNow(refusal);
    }
    Job job = jobs.get(0);
    Optional<Answer> elsewhere = jobs.size() > 1 ? Optional.empty() : rerouted(request, job);
    if (elsewhere.isPresent()) {
      return Replies.now(elsewhere.get());
    }
    // a step is of one component, so it cannot narrow down several
    long stepId = jobs.size() > 1 ? NoVal.NO_VAL : asked.stepId().stepId();
    Optional<String> nodes =
        jobs.size() > 1
            ? Optional.ofNullable(nodesOfAll(state, jobs))
            : StepAnswers.nodes(state, job, stepId, asked.stepId().stepHetComponent());
    if (nodes.isEmpty()) {
      return Replies.refusedNow(SlurmError.ESLURM_INVALID_JOB_ID);
    }
    return credentials
        .ofBroadcast(
            state,
            job,
            stepId == NoVal.NO_VAL ? job.nextStepId() : stepId,
            nodes.get(),
            context.now(),
            request.release())
        .thenApply(made ->
            made.map(credential ->
                    Answer.of(
                        credentials.packed(
                            MessageType.RESPONSE_JOB_SBCAST_CRED,
                            SbcastCredentialResponse.builder()
                                .jobId(job.id())
                                .nodeList(nodes.get())
                                .credential(credential)
                                .build())))
                .orElseGet(() -> Answer.returnCode(SlurmError.SLURM_ERROR)));
  }

  /**
   * The jobs whose nodes get the file, the credential's own first; none if there is no such job.
   * The client's release decides what a leader stands for: an sbcast that asks for each component
   * itself would write twice to the others.
   */
  private static List<Job> receivers(ClusterState state, SelectedStep asked, Release client) {
    Job named = state.jobs().get(asked.stepId().jobId()).orElse(null);
    if (named == null) {
      return List.of();
    }
    List<Job> all = HetGroups.of(state, named);
    if (asked.hetJobOffset() != NoVal.NO_VAL) {
      return all.stream().filter(job -> job.hetOffset() == asked.hetJobOffset()).toList();
    }
    return Behaviour.SBCAST_ASKS_FOR_EACH_COMPONENT.in(client) ? List.of(named) : all;
  }

  /** Why nothing may be copied to the nodes of these jobs; null if it may. */
  private SlurmError broadcastRefusal(Request request, ClusterState state, List<Job> jobs) {
    for (Job job : jobs) {
      SlurmError refusal =
          context.access(request).may(Permission.READ_SCRIPT, job)
              ? AllocationHandlers.refusal(context.requester(request, state, 0), state, job)
              : SlurmError.ESLURM_USER_ID_MISSING;
      if (refusal != null) {
        return refusal;
      }
    }
    return jobs.isEmpty() ? SlurmError.ESLURM_INVALID_JOB_ID : null;
  }

  /** Each node once, though components may share it. */
  private static String nodesOfAll(ClusterState state, List<Job> jobs) {
    return NodeLists.text(
        state.order(),
        jobs.stream()
            .flatMap(job -> Credentials.allocation(job).nodes().stream())
            .map(NodeAllocation::node)
            .toList());
  }
}

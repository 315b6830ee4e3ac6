package baton.controller.rpc.job;

import baton.controller.apply.StateMachine;
import baton.controller.apply.change.Outcome;
import baton.controller.apply.change.Reply;
import baton.controller.command.SubmitJob;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.PartitionName;
import baton.controller.model.Reservation;
import baton.controller.model.flag.ReservationFlag;
import baton.controller.query.Requester;
import baton.controller.query.Visibility;
import baton.controller.query.WillRunAnswers;
import baton.controller.rpc.handler.HandlerTable;
import baton.controller.rpc.handler.Replies;
import baton.controller.rpc.handler.RequestAuthorization;
import baton.controller.rpc.handler.RpcContext;
import baton.controller.rpc.job.SubmissionScreening.Screened;
import baton.controller.rules.Instants;
import baton.controller.rules.accounting.JobQos;
import baton.controller.rules.job.Dependencies;
import baton.controller.rules.job.JobArrays;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.partition.UnrestrictedCluster;
import baton.controller.rules.reservation.ReservationAccess;
import baton.controller.rules.reservation.Reservations;
import baton.controller.scheduler.WillRun;
import baton.protocol.error.SlurmError;
import baton.protocol.message.JobDescription;
import baton.protocol.message.MessageType;
import baton.protocol.net.server.Answer;
import baton.protocol.net.server.Request;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import baton.protocol.type.Release;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** When a job would start: it is submitted to a copy of the state, which is then forgotten. */
public final class WillRunHandlers {
  private final RpcContext context;
  private final SubmissionScreening screening;
  private final IncomingJob incoming;

  public WillRunHandlers(RpcContext context, SubmitHosts hosts, SubmissionScreening screening) {
    this.context = context;
    this.screening = screening;
    this.incoming = new IncomingJob(context, hosts);
  }

  public void register(HandlerTable.Builder table) {
    table.on(MessageType.REQUEST_JOB_WILL_RUN, context.withGroups(this::willRun));
  }

  private CompletionStage<Answer> willRun(Request request) {
    JobDescription owned = DescriptionCheck.owned(request, (JobDescription) request.body());
    if (owned.jobId().value() != NoVal.NO_VAL) {
      ClusterState state = context.snapshots().current();
      Requester requester = context.requester(request, state, 0);
      return CompletableFuture.supplyAsync(() -> ofQueued(state, owned.jobId(), requester));
    }
    return screening.handle(request, owned, screened -> willRun(request, screened));
  }

  /** Planning may take long, so it is not done on a network thread. */
  private CompletionStage<Answer> willRun(Request request, Screened screened) {
    JobDescription asked = screened.job();
    ClusterState state = context.snapshots().current();
    Reply.Rejected refusal = DescriptionCheck.batchRefusal(request, asked, state.config());
    if (refusal != null) {
      return Replies.refusedNow(refusal);
    }
    return incoming.handle(
        request,
        asked,
        job -> submission(request, state, screened.command(job)),
        command -> CompletableFuture.supplyAsync(() -> answer(state, command, request.release())));
  }

  private SubmitJob submission(Request request, ClusterState state, SubmitJob.Builder command) {
    return command
        .time(context.requester(request, state, 0).now())
        .caller(RequestAuthorization.caller(request, state))
        .build();
  }

  /** What is refused is not looked at; nothing else that keeps a job waiting counts. */
  private static Answer answer(ClusterState state, SubmitJob submission, Release release) {
    Outcome limited = StateMachine.apply(state, submission);
    if (limited.reply() instanceof Reply.Rejected) {
      return Replies.submitted(limited.reply(), submission.request(), state);
    }
    if (isCancelledAtOnce(limited, submission.time())) {
      return Answer.returnCode(SlurmError.ESLURM_DISABLED);
    }
    ClusterState open = UnrestrictedCluster.of(state);
    JobRequest timed = withTimeFromLimits(submission.request(), limited);
    SubmitJob free = submission.toBuilder().request(UnrestrictedCluster.freed(timed)).build();
    Outcome outcome = StateMachine.apply(open, free);
    SlurmError refusal = refusalByReservations(state, submission, outcome);
    if (refusal != null) {
      return Answer.returnCode(refusal);
    }
    List<PartitionName> asked = submission.request().partitions();
    return recorded(outcome.reply())
        .flatMap(outcome.next().jobs()::get)
        .map(job -> inFirstOf(asked, job))
        .map(job -> estimate(state, open, job, free.time(), release))
        .orElseGet(() -> Answer.returnCode(SlurmError.ESLURM_REQUESTED_NODE_CONFIG_UNAVAILABLE));
  }

  /** {@code srun --test-only --jobid}. Unlike slurmctld, this respects PrivateData. */
  private static Answer ofQueued(ClusterState state, JobId id, Requester requester) {
    Job job = state.jobs().get(id).orElse(null);
    if (job == null || !new Visibility(state, requester).showsOwner(job)) {
      return Answer.returnCode(SlurmError.ESLURM_INVALID_JOB_ID);
    }
    if (!JobLifecycle.isPending(job) || JobLifecycle.isCompleting(job)) {
      return Answer.returnCode(SlurmError.ESLURM_DISABLED);
    }
    Job free = job.toBuilder().request(UnrestrictedCluster.freed(job.request())).build();
    return estimate(
        state, UnrestrictedCluster.of(state), free, requester.now(), requester.release());
  }

  private static Answer estimate(
      ClusterState state, ClusterState open, Job job, Instant now, Release release) {
    return WillRun.of(open, job, now)
        .map(start -> WillRunAnswers.of(state, start, release))
        .map(start -> Answer.of(MessageType.RESPONSE_JOB_WILL_RUN, start))
        .orElseGet(() -> Answer.returnCode(WillRun.refusal(open, job, now)));
  }

  /**
   * slurmctld cancels a job for its failed dependency before the estimate, which needs a pending
   * job. It does not yet judge a held job or an array.
   */
  private static boolean isCancelledAtOnce(Outcome limited, Instant now) {
    ClusterState tried = limited.next();
    return recorded(limited.reply())
        .flatMap(tried.jobs()::get)
        .filter(job -> job.request().priorityAsked() != 0 && !JobArrays.isPart(job))
        .filter(job -> Dependencies.killsOnFailure(tried.config(), job.request()))
        .filter(job -> Dependencies.judge(Dependencies.Known.of(tried), job, now).never())
        .isPresent();
  }

  /** The estimate ignores limits, but the time that they give a job decides what it overlaps. */
  private static JobRequest withTimeFromLimits(JobRequest asked, Outcome limited) {
    return recorded(limited.reply())
        .flatMap(limited.next().jobs()::get)
        .filter(Job::timeLimitFollows)
        .map(job -> withTime(asked, job.request().timeLimitMinutes()))
        .orElse(asked);
  }

  /** Limits may leave less than --time-min, for which a submission with that time is refused. */
  private static JobRequest withTime(JobRequest asked, long minutes) {
    return asked.toBuilder()
        .timeLimitMinutes(minutes)
        .timeMinMinutes(Math.min(asked.timeMinMinutes(), minutes))
        .build();
  }

  /** slurmctld checks a reservation's QOS and partitions before its times. Null for none. */
  private static SlurmError refusalByReservations(
      ClusterState state, SubmitJob submission, Outcome trial) {
    SlurmError problem = null;
    if (trial.reply() instanceof Reply.JobFailed failed
        && Reservations.PROBLEM.equals(failed.text())) {
      ClusterState tried = trial.next();
      SlurmError bar =
          ReservationAccess.denialEverywhere(
              tried, JobQos.each(tried, tried.jobs().require(failed.jobId())));
      if (bar != null) {
        return bar;
      }
      problem = SlurmError.ESLURM_RESERVATION_INVALID;
    }
    return isBeforeItsReservations(state, submission)
        ? SlurmError.ESLURM_INVALID_TIME_VALUE
        : problem;
  }

  /** The trial may have moved the job on, but slurmctld makes none for an estimate. */
  private static Job inFirstOf(List<PartitionName> asked, Job job) {
    return asked.stream()
        .filter(job.request().partitions()::contains)
        .findFirst()
        .map(first -> job.toBuilder().partition(first).build())
        .orElse(job);
  }

  /** A job that fits no nodes may still fit the simpler rules of an estimate. */
  private static Optional<JobId> recorded(Reply reply) {
    if (reply instanceof Reply.JobFailed failed) {
      return Optional.of(failed.jobId());
    }
    return reply instanceof Reply.JobAccepted accepted
        ? Optional.of(accepted.jobId())
        : Optional.empty();
  }

  /** slurmctld predicts a start in a future reservation only if {@code --begin} reaches it. */
  private static boolean isBeforeItsReservations(ClusterState state, SubmitJob submission) {
    Instant now = submission.time();
    Instant begin = Instants.later(now, submission.request().beginTime());
    List<Reservation> named =
        Reservations.namedBy(state.reservations(), submission.request()).toList();
    return !named.isEmpty()
        && named.stream()
            .allMatch(one ->
                !Reservations.has(one, ReservationFlag.FLEXIBLE)
                    && (Reservations.isEmpty(one)
                        || Reservations.span(one, now).start().isAfter(begin)));
  }
}

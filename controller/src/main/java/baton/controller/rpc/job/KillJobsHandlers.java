package baton.controller.rpc.job;

import static baton.controller.model.job.SignalNumbers.SIGKILL;

import baton.controller.apply.change.HetJobRule;
import baton.controller.apply.change.Reply;
import baton.controller.command.Caller;
import baton.controller.command.Command;
import baton.controller.command.SignalJob;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobState;
import baton.controller.model.flag.KillFlag;
import baton.controller.rpc.handler.ErrorTexts;
import baton.controller.rpc.handler.HandlerTable;
import baton.controller.rpc.handler.ManyCommands;
import baton.controller.rpc.handler.Replies;
import baton.controller.rpc.handler.RequestAuthorization;
import baton.controller.rpc.handler.RpcContext;
import baton.controller.rules.access.Access;
import baton.controller.rules.access.Permission;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobArrays;
import baton.protocol.error.SlurmError;
import baton.protocol.message.KillJobs;
import baton.protocol.message.KillJobsResponse;
import baton.protocol.message.KillJobsResult;
import baton.protocol.message.MessageType;
import baton.protocol.net.server.Answer;
import baton.protocol.net.server.Request;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * scancel --ctld: signals every job that is named or that matches, and tells of those that it could
 * not signal, or of all of them if asked to.
 *
 * <p>Source of the behaviour: 23.11-26.05 src/slurmctld/job_mgr.c.
 */
public final class KillJobsHandlers {
  /**
   * Records that a request may name beyond those there are: each mention of an array counts all.
   */
  private static final int MOST_SURPLUS = 100_000;

  /**
   * What becomes of a record.
   *
   * @param unfit why it is left alone; null if it is signalled
   * @param why what is said before the error's text
   */
  private record TargetCheck(KillTargets.Target target, SlurmError unfit, String why) {}

  private final RpcContext context;
  private final ManyCommands commands;

  public KillJobsHandlers(RpcContext context) {
    this.context = context;
    this.commands = new ManyCommands(context.commands());
  }

  public void register(HandlerTable.Builder table) {
    table.on(MessageType.REQUEST_KILL_JOBS, this::kill);
  }

  private CompletionStage<Answer> kill(Request request) {
    KillJobs asked = (KillJobs) request.body();
    ClusterState state = context.snapshots().current();
    KillFilter filter = new KillFilter(asked);
    SlurmError refusal = refusal(state, context.access(request), asked, filter);
    if (refusal != null) {
      return Replies.refusedNow(refusal);
    }
    List<TargetCheck> verdicts = new ArrayList<>();
    if (asked.jobIds().isEmpty()) {
      for (Job job : state.jobs().values()) {
        if (isLive(job) && filter.matches(state, job)) {
          verdicts.add(new TargetCheck(KillTargets.of(job), null, ""));
        }
      }
    }
    for (String text : asked.jobIds()) {
      JobTarget named = JobTarget.of(state, JobId.of(0), text).orElse(JobTarget.NOBODY);
      for (KillTargets.Target target : KillTargets.of(state, named)) {
        SlurmError unfit = unfit(state, filter, target.job());
        boolean other = unfit == SlurmError.ESLURM_JOB_SIGNAL_FAILED;
        String why = other ? filter.mismatch(state, target.job()) + ": " : "";
        verdicts.add(new TargetCheck(target, unfit, why));
      }
      if (verdicts.size() > state.jobs().size() + MOST_SURPLUS) {
        return Replies.refusedNow(SlurmError.ESLURM_PATHNAME_TOO_LONG);
      }
    }
    if (HetJobRule.COMPONENTS_FOLLOW_IN_ANY_STATE.holdsIn(state)) {
      dropFollowers(verdicts);
    }
    Caller caller = RequestAuthorization.caller(request, state);
    Function<KillTargets.Target, Command> signal = target -> signal(request, caller, target);
    List<KillTargets.Target> targets =
        verdicts.stream()
            .filter(one -> one.unfit() == null)
            .map(TargetCheck::target)
            .sorted(KillTargets.ORDER)
            .toList();
    return commands
        .submit(targets, signal)
        .thenApply(
            replies -> answer(verdicts, targets, replies, KillFlag.VERBOSE.isIn(asked.flags())))
        .thenCompose(answer ->
            commands.submit(escaped(asked, targets), signal).thenApply(replies -> answer));
  }

  /** The error for the whole request, which then signals no job; null for none. */
  private static SlurmError refusal(
      ClusterState state, Access caller, KillJobs asked, KillFilter filter) {
    if (asked.adminComment() != null && !caller.may(Permission.ADMINISTER_JOBS)) {
      return SlurmError.ESLURM_USER_ID_MISSING;
    }
    if (asked.jobIds().isEmpty() && filter.isMissing()) {
      // slurmrestd sends this for an empty list of jobs
      return SlurmError.ESLURM_SIGNAL_JOBS_INVALID;
    }
    return asked.jobIds().stream().anyMatch(text -> hasInvalidTasks(state, text))
        ? SlurmError.ESLURM_INVALID_JOB_ARRAY_ID_NON_NUMERIC
        : null;
  }

  /** Unlike other requests, this one takes no star. Its lists must stay below MaxArraySize. */
  private static boolean hasInvalidTasks(ClusterState state, String text) {
    if (text == null || !text.endsWith("]")) {
      return text != null && text.endsWith("_*");
    }
    return JobTarget.ofWhole(state, JobId.of(0), text)
        .map(named -> JobArrays.tasks(named.arrayTasks(), state.config().maxArraySize()))
        .isEmpty();
  }

  /**
   * The scheduler goes on during a long request, and may start tasks of an array before its turn.
   */
  private List<KillTargets.Target> escaped(KillJobs asked, List<KillTargets.Target> targets) {
    return asked.signal() == SIGKILL
        ? KillTargets.splitSince(targets, context.snapshots().current())
        : List.of();
  }

  /** A component gets its leader's signal, and must not get it twice. */
  private static void dropFollowers(List<TargetCheck> verdicts) {
    Set<JobId> signalled = new HashSet<>();
    for (TargetCheck one : verdicts) {
      if (one.unfit() == null) {
        signalled.add(one.target().job().id());
      }
    }
    verdicts.removeIf(one ->
        one.unfit() == null
            && HetGroups.isFollower(one.target().job())
            && signalled.contains(one.target().job().hetJobId()));
  }

  /**
   * @param replies one for each target
   */
  private static Answer answer(
      List<TargetCheck> verdicts,
      List<KillTargets.Target> targets,
      List<Reply> replies,
      boolean verbose) {
    IdentityHashMap<KillTargets.Target, Reply> replyTo = new IdentityHashMap<>();
    for (int i = 0; i < targets.size(); i++) {
      replyTo.put(targets.get(i), replies.get(i));
    }
    List<KillJobsResult> told = new ArrayList<>();
    for (TargetCheck one : verdicts) {
      SlurmError error = one.unfit() == null ? error(replyTo.get(one.target())) : one.unfit();
      KillJobsResult outcome = result(one.target(), error, one.why());
      if (verbose || outcome.errorCode() != 0) {
        told.add(outcome);
      }
    }
    return Answer.of(MessageType.RESPONSE_KILL_JOBS, KillJobsResponse.builder().jobs(told).build());
  }

  /** Why a record that was named is left alone; null if it is signalled. */
  private static SlurmError unfit(ClusterState state, KillFilter filter, Job job) {
    if (job == null) {
      return SlurmError.ESLURM_INVALID_JOB_ID;
    }
    if (!isLive(job)) {
      return SlurmError.ESLURM_ALREADY_DONE;
    }
    return filter.matches(state, job) ? null : SlurmError.ESLURM_JOB_SIGNAL_FAILED;
  }

  private SignalJob signal(Request request, Caller caller, KillTargets.Target target) {
    KillJobs asked = (KillJobs) request.body();
    return SignalJob.builder()
        .time(context.now())
        .caller(caller)
        .jobId(target.job().id())
        .arrayTasks(target.tasks())
        .alone(target.tasks() == null)
        .signal(asked.signal())
        .flags(JobHandlers.killFlags(request, asked.flags(), target.job()))
        .build();
  }

  private static SlurmError error(Reply reply) {
    if (reply instanceof Reply.Rejected rejected) {
      return rejected.error();
    }
    boolean noted = reply instanceof Reply.Accepted accepted && accepted.note() != null;
    return noted ? ((Reply.Accepted) reply).note() : SlurmError.SLURM_SUCCESS;
  }

  private static KillJobsResult result(KillTargets.Target target, SlurmError error, String why) {
    return KillJobsResult.builder()
        .errorCode(error.wireNumber())
        .errorMessage(ErrorTexts.ofSignal(error).map(text -> why + text).orElse(null))
        .id(target.named())
        .realJobId(target.job() == null ? JobId.of(NoVal.NO_VAL) : target.job().id())
        .build();
  }

  private static boolean isLive(Job job) {
    return job.state() == JobState.PENDING
        || job.state() == JobState.RUNNING
        || job.state() == JobState.SUSPENDED;
  }
}

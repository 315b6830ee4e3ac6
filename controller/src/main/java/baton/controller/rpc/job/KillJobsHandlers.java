package baton.controller.rpc.job;

import static baton.controller.model.job.SignalNumbers.SIGKILL;

import baton.controller.apply.change.HetJobRule;
import baton.controller.apply.change.Reply;
import baton.controller.command.Caller;
import baton.controller.command.Command;
import baton.controller.command.SignalJob;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.NodeAllocation;
import baton.controller.model.PartitionName;
import baton.controller.model.flag.KillFlag;
import baton.controller.rpc.handler.ErrorTexts;
import baton.controller.rpc.handler.HandlerTable;
import baton.controller.rpc.handler.ManyCommands;
import baton.controller.rpc.handler.Replies;
import baton.controller.rpc.handler.RequestAuthorization;
import baton.controller.rpc.handler.RpcContext;
import baton.controller.rules.accounting.JobQos;
import baton.controller.rules.job.HetGroups;
import baton.protocol.error.SlurmError;
import baton.protocol.message.KillJobs;
import baton.protocol.message.KillJobsResponse;
import baton.protocol.message.KillJobsResult;
import baton.protocol.message.MessageType;
import baton.protocol.net.server.Answer;
import baton.protocol.net.server.Request;
import baton.protocol.type.HostList;
import baton.protocol.type.HostListException;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * scancel --ctld: signals every job that is named or that matches, and tells of those that it could
 * not signal, or of all of them if asked to.
 *
 * <p>Source of the behaviour: 23.11-26.05 src/slurmctld/job_mgr.c.
 */
public final class KillJobsHandlers {
  private static final long ANY_STATE = 12;

  /**
   * Records that a request may name beyond those there are: each mention of an array counts all.
   */
  private static final int MOST_SURPLUS = 100_000;

  /** Of a filter in the answer, which repeats it for each record. */
  private static final int QUOTED_LENGTH = 256;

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
    Set<String> nodes = nodes(asked.nodeList());
    List<TargetCheck> verdicts = new ArrayList<>();
    if (asked.jobIds().isEmpty()) {
      for (Job job : state.jobs().values()) {
        if (isLive(job) && matches(state, asked, nodes, job)) {
          verdicts.add(new TargetCheck(KillTargets.of(job), null, ""));
        }
      }
    }
    for (String text : asked.jobIds()) {
      JobTarget named = JobTarget.of(state, JobId.of(0), text).orElse(JobTarget.NOBODY);
      for (KillTargets.Target target : KillTargets.of(state, named)) {
        SlurmError unfit = unfit(state, asked, nodes, target.job());
        boolean other = unfit == SlurmError.ESLURM_JOB_SIGNAL_FAILED;
        String why = other ? mismatch(state, asked, nodes, target.job()) + ": " : "";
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
    Function<KillTargets.Target, Command> signal = target -> signal(asked, caller, target);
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
  private static SlurmError unfit(ClusterState state, KillJobs asked, Set<String> nodes, Job job) {
    if (job == null) {
      return SlurmError.ESLURM_INVALID_JOB_ID;
    }
    if (!isLive(job)) {
      return SlurmError.ESLURM_ALREADY_DONE;
    }
    return matches(state, asked, nodes, job) ? null : SlurmError.ESLURM_JOB_SIGNAL_FAILED;
  }

  private SignalJob signal(KillJobs asked, Caller caller, KillTargets.Target target) {
    return SignalJob.builder()
        .time(context.now())
        .caller(caller)
        .jobId(target.job().id())
        .arrayTasks(target.tasks())
        .alone(target.tasks() == null)
        .signal(asked.signal())
        .flags(asked.flags())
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

  private static boolean matches(ClusterState state, KillJobs asked, Set<String> nodes, Job job) {
    return mismatch(state, asked, nodes, job) == null;
  }

  /** What of a job is not as asked, in slurmctld's words; null if all is. */
  private static String mismatch(ClusterState state, KillJobs asked, Set<String> nodes, Job job) {
    JobRequest request = job.request();
    if (!same(asked.account(), request.account())) {
      return differs("account", request.account(), asked.account());
    }
    if (!same(asked.jobName(), request.name())) {
      return differs("name", request.name(), asked.jobName());
    }
    String partitions = partitions(job);
    if (!among(asked.partition(), partitions)) {
      return lacks("partition", partitions, asked.partition());
    }
    String qos = JobQos.name(state, job);
    if (!same(asked.qos(), qos)) {
      return differs("qos", qos == null ? "NULL" : qos, asked.qos());
    }
    if (!among(asked.reservation(), request.reservation())) {
      return lacks("reservation", request.reservation(), asked.reservation());
    }
    if (asked.state() != ANY_STATE && asked.state() != job.state().value()) {
      return differs("state", job.state().name(), stateName(asked.state()));
    }
    if (asked.userName() != null && !asked.userId().equals(request.userId())) {
      return differs("user id", request.userId().toString(), asked.userId().toString());
    }
    if (!onNodes(nodes, job)) {
      return job.allocation().isEmpty()
          ? "Job does not have nodes but filter has nodes " + quoted(asked.nodeList())
          : "Job nodes do not intersect with filter nodes " + quoted(asked.nodeList());
    }
    // a star marks a key that the job has by default
    return same(asked.wckey(), request.wckey()) || ("*" + asked.wckey()).equals(request.wckey())
        ? null
        : differs("wckey", request.wckey(), asked.wckey());
  }

  private static String differs(String what, String has, String asked) {
    return "Job "
        + what
        + " "
        + (has == null ? "(null)" : has)
        + " != filter "
        + what
        + " "
        + quoted(asked);
  }

  private static String lacks(String what, String has, String asked) {
    String of = has == null ? "(null)" : has;
    return "Job " + what + " " + of + " does not include filter " + what + " " + quoted(asked);
  }

  private static String quoted(String filter) {
    return filter.length() > QUOTED_LENGTH ? filter.substring(0, QUOTED_LENGTH) + "..." : filter;
  }

  private static String stateName(long state) {
    for (JobState known : JobState.values()) {
      if (known.value() == state) {
        return known.name();
      }
    }
    return "?";
  }

  /** A job that waits is in all partitions that it asked for. */
  private static String partitions(Job job) {
    return job.state() == JobState.PENDING && job.request().partitions().size() > 1
        ? job.request().partitions().stream()
            .map(PartitionName::value)
            .collect(Collectors.joining(","))
        : job.partition().value();
  }

  private static boolean among(String asked, String list) {
    return same(asked, list) || (list != null && List.of(list.split(",", -1)).contains(asked));
  }

  private static boolean same(String asked, String of) {
    return asked == null || asked.isEmpty() || asked.equals(of);
  }

  /** The nodes of a filter; null if there is no filter, none if it cannot be read. */
  private static Set<String> nodes(String list) {
    try {
      return list == null || list.isEmpty() ? null : new HashSet<>(HostList.parse(list).hosts());
    } catch (HostListException notAList) {
      return Set.of();
    }
  }

  private static boolean onNodes(Set<String> nodes, Job job) {
    return nodes == null
        || (!job.allocation().isEmpty()
            && job.allocation().get(0).nodes().stream()
                .map(NodeAllocation::node)
                .anyMatch(node -> nodes.contains(node.value())));
  }
}

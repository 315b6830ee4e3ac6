package baton.controller.rpc.node;

import baton.controller.apply.change.Reply;
import baton.controller.apply.node.FutureNodes;
import baton.controller.command.BatchScriptCompleted;
import baton.controller.command.Caller;
import baton.controller.command.ClaimFutureNode;
import baton.controller.command.Command;
import baton.controller.command.EpilogCompleted;
import baton.controller.command.NodeRegistered;
import baton.controller.command.PrologCompleted;
import baton.controller.command.RelayStepRecord;
import baton.controller.command.StepCompleted;
import baton.controller.conf.NodeLineReader;
import baton.controller.journal.ClusterClock;
import baton.controller.journal.ClusterLog;
import baton.controller.model.Format;
import baton.controller.model.Node;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.NodeRegistration;
import baton.controller.model.StepUsage;
import baton.controller.model.flag.RegistrationFlag;
import baton.controller.query.EnergyReadings;
import baton.controller.replication.proposal.CommitOutcome;
import baton.controller.rpc.handler.EarlierRuns;
import baton.controller.rpc.handler.HandlerTable;
import baton.controller.rpc.handler.Replies;
import baton.controller.rules.AccountingSettings;
import baton.controller.rules.access.Access;
import baton.controller.rules.access.Permission;
import baton.controller.rules.accounting.StepUsages;
import baton.controller.rules.job.LateLaunch;
import baton.protocol.error.SlurmError;
import baton.protocol.message.CompleteBatchScript;
import baton.protocol.message.CompleteProlog;
import baton.protocol.message.DbdRelay;
import baton.protocol.message.EpilogComplete;
import baton.protocol.message.JobAccounting;
import baton.protocol.message.MessageType;
import baton.protocol.message.NodeRegistrationStatus;
import baton.protocol.message.StepComplete;
import baton.protocol.message.StepId;
import baton.protocol.net.frame.Message;
import baton.protocol.net.frame.PersistentMessage;
import baton.protocol.net.server.Answer;
import baton.protocol.net.server.Request;
import baton.protocol.type.Behaviour;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Answers slurmd and slurmstepd once their report is committed. If the commit fails they get no
 * answer and retry; they would treat any return code as final.
 */
public final class SlurmdHandlers {
  private static final Logger LOG = LoggerFactory.getLogger(SlurmdHandlers.class);

  /** The dynamicType in registrations of slurmd -F and slurmd -Z. */
  private static final int DYNAMIC_FUTURE = 1;

  private static final int DYNAMIC_NORMAL = 2;

  private final ClusterLog log;
  private final ClusterClock clock;
  private final Supplier<NodeLineReader> nodeLines;
  private final Supplier<Duration> patience;
  private final GatheredReports<CommitOutcome<Reply>> prologs =
      new GatheredReports<>((job, nodes) -> propose(prologReport(job, nodes, 0)));
  private final GatheredReports<CommitOutcome<Reply>> epilogs =
      new GatheredReports<>((job, nodes) -> propose(epilogReport(job, nodes, 0)));

  /**
   * @param patience how long what a node says may wait for a leader
   */
  public SlurmdHandlers(
      ClusterLog log,
      ClusterClock clock,
      Supplier<Duration> patience,
      Supplier<NodeLineReader> nodeLines) {
    this.nodeLines = nodeLines;
    this.log = log;
    this.clock = clock;
    this.patience = patience;
  }

  /** Adds them to the table. */
  public void register(HandlerTable.Builder table) {
    table
        .onReport(MessageType.MESSAGE_NODE_REGISTRATION_STATUS, this::registration)
        .onReport(MessageType.REQUEST_COMPLETE_BATCH_SCRIPT, this::batchScriptCompleted)
        .onReport(MessageType.REQUEST_COMPLETE_PROLOG, this::prologCompleted)
        .onReport(MessageType.MESSAGE_EPILOG_COMPLETE, this::epilogCompleted)
        .onReport(MessageType.REQUEST_STEP_COMPLETE, this::stepCompleted)
        .onReport(MessageType.REQUEST_DBD_RELAY, this::stepRecord);
  }

  private CompletionStage<Answer> stepRecord(Request request) {
    DbdRelay said = (DbdRelay) request.body();
    if (!mayActForNodes(request)) {
      return refused(request, Answer.returnCode(SlurmError.ESLURM_ACCESS_DENIED));
    }
    MessageType type = MessageType.of(said.type(), request.release()).orElse(null);
    boolean isStart = type == MessageType.DBD_STEP_START;
    if ((!isStart && type != MessageType.DBD_STEP_COMPLETE)
        || !log.state().facts().format().atLeast(Format.V5)) {
      return Replies.refusedNow(SlurmError.EINVAL);
    }
    Message record = new Message(type, isStart ? said.stepStart() : said.stepComplete());
    RelayStepRecord command =
        RelayStepRecord.builder()
            .time(log.now())
            .protocolVersion(request.release().protocolVersion())
            .message(PersistentMessage.encode(record, request.release()))
            .build();
    return submit(command, SlurmdHandlers::returnCode);
  }

  private CompletionStage<Answer> registration(Request request) {
    NodeRegistrationStatus said = (NodeRegistrationStatus) request.body();
    if (!mayActForNodes(request)) {
      return refused(request, Answer.success());
    }
    if (isEmpty(said.nodeName())) {
      return Replies.refusedNow(SlurmError.EINVAL);
    }
    boolean mayJoin =
        RegistrationFlag.WANTS_RESPONSE.isIn(said.flags())
            && log.state().facts().format().atLeast(Format.V5);
    if (mayJoin && said.dynamicType() == DYNAMIC_FUTURE) {
      return claimFutureNode(request, said);
    }
    Instant now = log.now();
    NodeRegistered command =
        NodeRegistered.builder()
            .time(now)
            .registration(dated(request, said, now))
            .address(request.peer().getAddress().getHostAddress())
            .topology(Registrations.topology(said))
            .description(Registrations.description(said))
            .energy(EnergyReadings.of(said.energy()).orElse(null))
            .dynamicNode(mayJoin && said.dynamicType() == DYNAMIC_NORMAL ? dynamicNode(said) : null)
            .build();
    return submit(
        command,
        reply -> {
          if (reply instanceof Reply.Rejected rejected && command.dynamicNode() != null) {
            LOG.warn(
                "dynamic node {} was not created: {}. Check MaxNodeCount and restart its slurmd",
                said.nodeName(),
                rejected.error());
          } else if (reply instanceof Reply.Rejected) {
            LOG.warn("node {} tried to register but is not in slurm.conf", said.nodeName());
          }
          return !RegistrationFlag.WANTS_RESPONSE.isIn(said.flags())
              ? Answer.success()
              : Answer.of(MessageType.RESPONSE_NODE_REGISTRATION, Registrations.tres(log.state()));
        });
  }

  private NodeRegistration dated(Request request, NodeRegistrationStatus said, Instant now) {
    NodeRegistration registration = Registrations.of(said, request.release());
    return BootDates.dated(registration, log.state().nodes().get(registration.node()), clock, now);
  }

  /** Returns null if the line of slurmd -Z does not define exactly its own node. */
  private NodeDefinition dynamicNode(NodeRegistrationStatus said) {
    List<NodeDefinition> nodes = nodeLines.get().read(said.dynamicConfig());
    if (nodes.size() == 1 && nodes.get(0).name().value().equals(said.nodeName())) {
      return nodes.get(0);
    }
    LOG.warn("dynamic node {} has an invalid definition. Check slurmd's --conf", said.nodeName());
    return null;
  }

  private CompletionStage<Answer> claimFutureNode(Request request, NodeRegistrationStatus said) {
    if (isEmpty(said.hostname())) {
      return Replies.refusedNow(SlurmError.EINVAL);
    }
    ClaimFutureNode command =
        ClaimFutureNode.builder()
            .time(log.now())
            .registration(dated(request, said, log.now()))
            .address(request.peer().getAddress().getHostAddress())
            .feature(said.dynamicFeature())
            .description(Registrations.description(said))
            .build();
    return submit(
        command,
        reply -> {
          Optional<Node> node = FutureNodes.claimedBy(log.state(), command.registration());
          if (node.isEmpty()) {
            LOG.warn(
                "no FUTURE node matches slurmd -F on {}. Define one with the output of slurmd -C",
                said.hostname());
            return Answer.success();
          }
          return Answer.of(
              MessageType.RESPONSE_NODE_REGISTRATION,
              Registrations.tres(log.state()).toBuilder()
                  .nodeName(node.get().name().value())
                  .build());
        });
  }

  private CompletionStage<Answer> batchScriptCompleted(Request request) {
    CompleteBatchScript said = (CompleteBatchScript) request.body();
    if (!mayActForNodes(request)) {
      return refused(request, Answer.none());
    }
    if (isEmpty(said.nodeName())) {
      return Replies.refusedNow(SlurmError.EINVAL);
    }
    if (isOfEarlierRun(request, said.stepId())) {
      return Replies.refusedNow(SlurmError.ESLURM_INVALID_JOB_ID);
    }
    JobId jobId = jobId(said.jobId(), said.stepId());
    // the log of jobs tells an ordinary end
    LOG.atLevel(said.jobReturnCode() == 0 && said.slurmReturnCode() == 0 ? Level.DEBUG : Level.INFO)
        .log(
            "job {}: its script ended on {} with {} (slurm {})",
            jobId,
            said.nodeName(),
            said.jobReturnCode(),
            said.slurmReturnCode());
    BatchScriptCompleted command =
        BatchScriptCompleted.builder()
            .time(log.now())
            .jobId(jobId)
            .node(NodeName.of(said.nodeName()))
            .waitStatus(said.jobReturnCode())
            .slurmReturnCode(said.slurmReturnCode())
            .caller(trusted(request))
            .userId(said.userId())
            .usage(usage(said.accounting()))
            .build();
    return submit(command, SlurmdHandlers::returnCode);
  }

  private CompletionStage<Answer> prologCompleted(Request request) {
    CompleteProlog said = (CompleteProlog) request.body();
    if (!mayActForNodes(request)) {
      return refused(request, Answer.none());
    }
    if (isEmpty(said.nodeName())) {
      return Replies.refusedNow(SlurmError.EINVAL);
    }
    if (isOfEarlierRun(request, said.stepId())) {
      return Replies.refusedNow(SlurmError.ESLURM_INVALID_JOB_ID);
    }
    JobId jobId = jobId(said.jobId(), said.stepId());
    NodeName node = NodeName.of(said.nodeName());
    long code = said.prologReturnCode();
    return answer(
        mayGather(code)
            ? prologs.add(jobId, node)
            : propose(prologReport(jobId, List.of(node), code)),
        SlurmdHandlers::returnCode);
  }

  private Command prologReport(JobId job, List<NodeName> nodes, long returnCode) {
    return PrologCompleted.builder()
        .time(log.now())
        .jobId(job)
        .node(nodes.get(0))
        .moreNodes(nodes.subList(1, nodes.size()))
        .returnCode(returnCode)
        .build();
  }

  /** Commands of earlier formats name one node. */
  private boolean mayGather(long returnCode) {
    return returnCode == 0 && log.state().facts().format().atLeast(Format.V5);
  }

  /** Told once and never again; up to 23.11 nobody waits for an answer. */
  private CompletionStage<Answer> epilogCompleted(Request request) {
    EpilogComplete said = (EpilogComplete) request.body();
    if (!mayActForNodes(request)) {
      return refused(request, Answer.none());
    }
    if (isEmpty(said.nodeName())) {
      return Replies.refusedNow(SlurmError.EINVAL);
    }
    JobId jobId = jobId(said.jobId(), said.stepId());
    NodeName node = NodeName.of(said.nodeName());
    boolean awaited = Behaviour.EPILOGS_AWAIT_AN_ANSWER.in(request.release());
    Answer heard = awaited ? Answer.success() : Answer.none();
    if (said.returnCode() == 0
        && LateLaunch.mayStartUntil(log.state(), jobId, node).isAfter(log.now())) {
      // the job is not over there yet; the node is told to end it once more, and says this again
      return Replies.now(heard);
    }
    long code = said.returnCode();
    return answer(
        mayGather(code)
            ? epilogs.add(jobId, node)
            : propose(epilogReport(jobId, List.of(node), code)),
        reply -> heard);
  }

  private Command epilogReport(JobId job, List<NodeName> nodes, long returnCode) {
    return EpilogCompleted.builder()
        .time(log.now())
        .jobId(job)
        .node(nodes.get(0))
        .moreNodes(nodes.subList(1, nodes.size()))
        .returnCode(returnCode)
        .build();
  }

  private CompletionStage<Answer> stepCompleted(Request request) {
    StepComplete said = (StepComplete) request.body();
    JobId jobId = said.stepId().jobId();
    Access sender = Access.of(log.state(), request.caller().uid());
    boolean may =
        log.state()
            .jobs()
            .get(jobId)
            .map(job -> sender.may(Permission.REPORT_STEP, job))
            .orElseGet(() -> sender.may(Permission.REPORT_STEP));
    if (!may) {
      return refused(request, Answer.returnCode(SlurmError.ESLURM_USER_ID_MISSING));
    }
    // A user's srun reports a failed launch, and may run on any node.
    boolean mayBeStepd = sender.may(Permission.REPORT_STEP);
    if (isOfEarlierRun(request, said.stepId())
        || (mayBeStepd && EarlierRuns.isEndOnFormerNode(request, log.state(), said.stepId()))) {
      return Replies.refusedNow(SlurmError.ESLURM_INVALID_JOB_ID);
    }
    StepCompleted command =
        StepCompleted.builder()
            .time(log.now())
            .jobId(jobId)
            .stepId(said.stepId().stepId())
            .hetComponent(said.stepId().stepHetComponent())
            .firstNode(said.firstNode())
            .lastNode(said.lastNode())
            .waitStatus(said.stepReturnCode())
            .usage(usage(said.accounting()))
            .build();
    return submit(command, SlurmdHandlers::returnCode);
  }

  private boolean isOfEarlierRun(Request request, StepId named) {
    return named != null && EarlierRuns.isAboutOne(request, log.state(), named);
  }

  /** For slurmdbd alone; null where it is not told of steps. */
  private StepUsage usage(JobAccounting told) {
    return AccountingSettings.recordsSteps(log.state().config()) ? StepUsages.of(told) : null;
  }

  private static boolean isEmpty(String text) {
    return text == null || text.isEmpty();
  }

  /** From 25.11 on a job is named by a step id, before by its number alone. */
  private static JobId jobId(JobId plain, StepId stepId) {
    return stepId != null && stepId.jobId().value() != NoVal.NO_VAL ? stepId.jobId() : plain;
  }

  /** The sender, whom {@link #mayActForNodes} let through. */
  private static Caller trusted(Request request) {
    return Caller.builder()
        .uid(request.caller().uid())
        .gid(request.caller().gid())
        .operator(true)
        .superUser(true)
        .build();
  }

  /** Root and SlurmUser; SlurmdUser has no say here, in slurmctld neither. */
  private boolean mayActForNodes(Request request) {
    return Access.of(log.state(), request.caller().uid()).may(Permission.ACT_FOR_NODES);
  }

  /**
   * Answered as in slurmctld: most with nothing.
   *
   * @param answer what the sender is told
   */
  private static CompletionStage<Answer> refused(Request request, Answer answer) {
    LOG.warn("{} from uid {}: access denied", request.type(), request.caller().uid());
    return Replies.now(answer);
  }

  private CompletionStage<Answer> submit(Command command, Function<Reply, Answer> answer) {
    return answer(propose(command), answer);
  }

  private CompletionStage<CommitOutcome<Reply>> propose(Command command) {
    return log.propose(command, patience.get());
  }

  private static CompletionStage<Answer> answer(
      CompletionStage<CommitOutcome<Reply>> outcome, Function<Reply, Answer> answer) {
    return outcome.thenApply(submission ->
        submission instanceof CommitOutcome.Committed<Reply> committed
                && !isForLater(committed.reply())
            ? answer.apply(committed.reply())
            : Answer.none());
  }

  /**
   * True if the cluster has just gone to another controller, who is to be told instead; and if a
   * bug keeps this from being carried out, which may be over when the node says it again.
   */
  private static boolean isForLater(Reply reply) {
    return reply instanceof Reply.Rejected rejected
        && (rejected.error() == SlurmError.ESLURM_IN_STANDBY_MODE
            || rejected.error() == SlurmError.ESLURM_INTERNAL);
  }

  private static Answer returnCode(Reply reply) {
    if (reply instanceof Reply.Rejected rejected) {
      return Answer.returnCode(rejected.error());
    }
    return reply instanceof Reply.Accepted accepted && accepted.note() != null
        ? Answer.returnCode(accepted.note())
        : Answer.success();
  }
}

package baton.controller.rpc.job;

import baton.controller.apply.StateMachine;
import baton.controller.apply.change.Reply;
import baton.controller.command.Caller;
import baton.controller.command.SubmitJob;
import baton.controller.command.UpdateCrontab;
import baton.controller.model.ClusterState;
import baton.controller.model.CronSchedule;
import baton.controller.model.Crontab;
import baton.controller.model.JobRequest;
import baton.controller.model.LineRange;
import baton.controller.model.flag.RequestFlag;
import baton.controller.query.CronEntries;
import baton.controller.rpc.handler.HandlerTable;
import baton.controller.rpc.handler.Identities;
import baton.controller.rpc.handler.Replies;
import baton.controller.rpc.handler.RequestAuthorization;
import baton.controller.rpc.handler.RpcContext;
import baton.controller.rpc.job.SubmissionScreening.Verdicts;
import baton.controller.rpc.submit.UserMessages;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.access.Access;
import baton.controller.rules.access.Permission;
import baton.controller.rules.job.Cron;
import baton.protocol.error.SlurmError;
import baton.protocol.message.CrontabRequest;
import baton.protocol.message.CrontabResponse;
import baton.protocol.message.CrontabUpdateRequest;
import baton.protocol.message.CrontabUpdateResponse;
import baton.protocol.message.JobDescription;
import baton.protocol.message.MessageType;
import baton.protocol.net.server.Answer;
import baton.protocol.net.server.Request;
import baton.protocol.type.Behaviour;
import baton.protocol.type.JobId;
import baton.protocol.type.Longs;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Collectors;

/** scrontab: a user's table read, replaced, removed. The times in it are those of this host. */
public final class CrontabHandlers {
  /** Slurm sets no limit but that of a message; a table is kept in the replicated state. */
  private static final int MAX_CHARACTERS = 1 << 20;

  private final RpcContext context;
  private final SubmissionScreening screening;
  private final SubmitHosts hosts;
  private final IncomingJob incoming;

  /** What this host has looked up for all entries: whose they are, and from where. */
  private record Origin(Optional<Identities.Identity> identity, String host) {}

  public CrontabHandlers(RpcContext context, SubmitHosts hosts, SubmissionScreening screening) {
    this.hosts = hosts;
    this.context = context;
    this.screening = screening;
    this.incoming = new IncomingJob(context, hosts);
  }

  public void register(HandlerTable.Builder table) {
    table.on(MessageType.REQUEST_CRONTAB, this::show);
    table.on(MessageType.REQUEST_UPDATE_CRONTAB, this::update);
  }

  private CompletionStage<Answer> show(Request request) {
    ClusterState state = context.snapshots().current();
    CrontabRequest asked = (CrontabRequest) request.body();
    if (!Cron.isEnabled(state.config())) {
      return Replies.refusedNow(SlurmError.SLURM_ERROR);
    }
    if (!context.access(request).may(Permission.READ_CRONTAB, asked.userId())) {
      return Replies.refusedNow(SlurmError.ESLURM_USER_ID_MISSING);
    }
    Optional<Crontab> crontab = state.crontabs().get(asked.userId());
    if (crontab.isEmpty()) {
      return Replies.refusedNow(SlurmError.ESLURM_JOB_SCRIPT_MISSING);
    }
    return Replies.now(
        Answer.of(
            MessageType.RESPONSE_CRONTAB,
            CrontabResponse.builder()
                .crontab(crontab.get().text())
                .disabledLines(
                    crontab.get().disabledLines().stream()
                        .map(CrontabHandlers::text)
                        .collect(Collectors.joining(",")))
                .build()));
  }

  private static String lines(CronSchedule schedule) {
    return schedule.lineStart() + "-" + schedule.lineEnd();
  }

  private static String text(LineRange lines) {
    return lines.first() + "-" + lines.last();
  }

  private CompletionStage<Answer> update(Request request) {
    ClusterState state = context.snapshots().current();
    CrontabUpdateRequest asked = (CrontabUpdateRequest) request.body();
    if (!Cron.isEnabled(state.config())) {
      return Replies.refusedNow(SlurmError.SLURM_ERROR);
    }
    boolean own =
        asked.userId().equals(request.caller().uid())
            && asked.groupId().equals(request.caller().gid());
    if (!own && !context.access(request).may(Permission.SUBMIT_FOR_OTHERS)) {
      return refused(SlurmError.ESLURM_USER_ID_MISSING);
    }
    if (asked.crontab() != null && asked.crontab().length() > MAX_CHARACTERS) {
      return refused(SlurmError.ESLURM_WRITING_TO_FILE);
    }
    boolean requeues = Behaviour.CRON_JOBS_MAY_BE_REQUEUED.in(EmulatedRelease.of(state.config()));
    List<JobDescription> lines = new ArrayList<>();
    // Without a text the table goes, whatever jobs came along.
    for (JobDescription line : asked.crontab() == null ? List.<JobDescription>of() : asked.jobs()) {
      Optional<Instant> begin =
          CronEntries.schedule(line.crontabEntry())
              .filter(Cron::isValid)
              .flatMap(one -> Cron.next(one, context.now(), ZoneId.systemDefault()));
      if (begin.isEmpty()) {
        return refused(SlurmError.SLURM_ERROR);
      }
      lines.add(
          line.toBuilder()
              .userId(asked.userId())
              .groupId(asked.groupId())
              .beginTime(begin.get().getEpochSecond())
              .requeue(requeues ? 1 : line.requeue())
              .bitFlags(line.bitFlags() | RequestFlag.CRON_JOB.bit())
              .build());
    }
    return screening
        .ofCrontab(request, asked.userId(), lines)
        .thenCompose(verdicts ->
            update(request, asked, lines, verdicts)
                .thenApply(answer -> UserMessages.addedToCrontab(answer, verdicts.all())));
  }

  private CompletionStage<Answer> update(
      Request request, CrontabUpdateRequest asked, List<JobDescription> lines, Verdicts verdicts) {
    if (verdicts.refusal() != null) {
      JobDescription line = lines.get(verdicts.all().size() - 1);
      return Replies.now(refusedLine(line, verdicts.refusal().wireCode(), null));
    }
    return context
        .identities()
        .of(asked.userId(), asked.groupId())
        .thenCombine(hosts.of(request), Origin::new)
        .thenCombine(
            McsLabels.of(context, asked.userId(), asked.groupId()),
            (origin, labels) -> submit(request, asked, verdicts, origin, labels))
        .thenCompose(Function.identity());
  }

  private static CronSchedule schedule(JobDescription validLine) {
    return CronEntries.schedule(validLine.crontabEntry()).orElseThrow();
  }

  /** Each entry passes the checks of a batch job that its owner submits, whoever sent the table. */
  private CompletionStage<Answer> submit(
      Request request,
      CrontabUpdateRequest asked,
      Verdicts verdicts,
      Origin origin,
      McsLabels labels) {
    ClusterState state = context.snapshots().current();
    Caller owner =
        RequestAuthorization.caller(request, asked.userId(), state).toBuilder()
            .gid(asked.groupId())
            .build();
    UpdateCrontab.Builder table =
        UpdateCrontab.builder()
            .time(context.now())
            .caller(RequestAuthorization.caller(request, state))
            .userId(asked.userId())
            .text(asked.crontab());
    List<SubmitJob> entries = new ArrayList<>();
    for (int i = 0; i < verdicts.all().size(); i++) {
      JobDescription line = verdicts.get(i).job();
      Reply.Rejected refusal = refusal(request, line, owner, state);
      if (refusal != null) {
        return refuse(state, table.entries(entries).build(), line, refusal);
      }
      SubmitJob entry =
          verdicts
              .get(i)
              .command(job(request, line, origin))
              .time(table.time())
              .caller(owner)
              .script(JobDescriptions.script(line))
              .environment(JobDescriptions.environment(line))
              .build();
      JobRequest labelled = labels.labelled(entry.request());
      if (labelled == null) {
        UpdateCrontab earlier = table.entries(entries).build();
        return McsLabels.refusal(state, entry)
            .thenApply(first ->
                new Reply.Rejected(
                    first.error(),
                    Replies.detail(first.error(), first.text(), entry.request(), state)))
            .thenCompose(first -> refuse(state, earlier, line, first));
      }
      entries.add(entry.toBuilder().request(labelled).build());
    }
    return context
        .commands()
        .submit(table.entries(entries).build())
        .thenApply(reply -> answer(detailed(reply, state)));
  }

  /** What is wrong with an entry before it becomes a command; null if nothing is. */
  private static Reply.Rejected refusal(
      Request request, JobDescription line, Caller owner, ClusterState state) {
    Reply.Rejected refusal = DescriptionCheck.refusal(line, state.config());
    if (refusal != null) {
      return refusal;
    }
    SlurmError error =
        DescriptionCheck.creationRefusal(
            line, request.release(), Access.of(state, owner.uid()), state);
    error = error == null ? DescriptionCheck.missingFile(line, state.config()) : error;
    return error == null ? null : new Reply.Rejected(error, null);
  }

  private JobRequest job(Request request, JobDescription line, Origin origin) {
    CronSchedule schedule = schedule(line);
    return incoming.described(request, line, origin.identity(), origin.host()).toBuilder()
        .cron(List.of(schedule))
        .cronSpecification(Cron.specification(schedule))
        .build();
  }

  /**
   * Refuses a table for one of its lines. slurmctld names the first faulty line, so a trial judges
   * the earlier ones. Nothing is logged.
   */
  private static CompletionStage<Answer> refuse(
      ClusterState state, UpdateCrontab earlier, JobDescription line, Reply.Rejected refusal) {
    return CompletableFuture.supplyAsync(() -> StateMachine.apply(state, earlier).reply())
        .thenApply(reply ->
            reply instanceof Reply.CrontabRejected
                ? answer(detailed(reply, state))
                : refusedLine(line, refusal.error().wireNumber(), refusal.text()));
  }

  private static Answer refusedLine(JobDescription line, long code, String text) {
    return Answer.of(
        MessageType.RESPONSE_UPDATE_CRONTAB,
        CrontabUpdateResponse.builder()
            .returnCode(code)
            .errorMessage(text)
            .failedLines(lines(schedule(line)))
            .build());
  }

  private static CompletionStage<Answer> refused(SlurmError error) {
    return Replies.now(answer(new Reply.CrontabRejected(error, null, null)));
  }

  private static Reply detailed(Reply reply, ClusterState state) {
    if (reply instanceof Reply.Rejected whole) {
      return new Reply.CrontabRejected(whole.error(), whole.text(), null);
    }
    if (!(reply instanceof Reply.CrontabRejected rejected) || rejected.entry() == null) {
      return reply;
    }
    String text =
        Replies.detail(rejected.error(), rejected.text(), rejected.entry().request(), state);
    return new Reply.CrontabRejected(rejected.error(), text, rejected.entry());
  }

  private static Answer answer(Reply reply) {
    CrontabUpdateResponse.Builder answer = CrontabUpdateResponse.builder();
    if (reply instanceof Reply.CrontabRejected rejected) {
      answer
          .returnCode(rejected.error().wireNumber())
          .errorMessage(rejected.text())
          .failedLines(
              rejected.entry() == null ? null : lines(rejected.entry().request().cron().get(0)));
    } else {
      // slurmctld tells the last one first
      List<JobId> jobs = new ArrayList<>(((Reply.CrontabAccepted) reply).jobs());
      Collections.reverse(jobs);
      answer.jobIds(Longs.of(jobs.stream().mapToLong(JobId::value).toArray()));
    }
    return Answer.of(MessageType.RESPONSE_UPDATE_CRONTAB, answer.build());
  }
}

package baton.controller.rpc.job;

import baton.controller.apply.change.Reply;
import baton.controller.apply.update.ScreenedUpdate;
import baton.controller.apply.update.UpdateRights;
import baton.controller.command.JobChanges;
import baton.controller.command.UpdateJob;
import baton.controller.command.UpdateVerdict;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.Format;
import baton.controller.model.Job;
import baton.controller.rpc.handler.Replies;
import baton.controller.rpc.handler.RpcContext;
import baton.controller.rpc.handler.TextLimits;
import baton.controller.rpc.submit.JobSubmitChain;
import baton.controller.rpc.submit.PluginCall;
import baton.controller.rpc.submit.UserMessages;
import baton.controller.rpc.submit.Verdict;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.access.Access;
import baton.protocol.error.SlurmError;
import baton.protocol.message.JobDescription;
import baton.protocol.net.server.Answer;
import baton.protocol.net.server.Request;
import baton.protocol.type.Behaviour;
import baton.protocol.type.JobId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Takes updates of jobs through JobSubmitPlugins, record by record, and submits them. */
public final class UpdateScreening {
  /** Each failed attempt means that another update of the job has succeeded. */
  private static final int MOST_ATTEMPTS = 10;

  private final RpcContext context;
  private final SubmitHosts hosts;
  private final JobSubmitChain chain;

  public UpdateScreening(RpcContext context, SubmitHosts hosts, JobSubmitChain chain) {
    this.context = context;
    this.hosts = hosts;
    this.chain = chain;
  }

  /**
   * @param command the update as the client sent it
   */
  CompletionStage<Answer> submit(Request request, JobDescription asked, UpdateJob command) {
    ClusterState state = context.snapshots().current();
    if (!chain.isUsed(state.config()) || !state.facts().format().atLeast(Format.V5)) {
      return context.commands().submit(command).thenApply(Replies::done);
    }
    return hosts
        .of(request)
        .thenCompose(host -> {
          JobDescription shown =
              asked.toBuilder()
                  .allocNode(host)
                  .account(JobDescriptions.lower(asked.account()))
                  .wckey(JobDescriptions.lower(asked.wckey()))
                  .build();
          return new Update(shown, DescriptionCheck.namesUser(request, asked), command).attempt(1);
        });
  }

  /**
   * What became of one record.
   *
   * @param stored for the log, without job ids
   */
  private record Judged(UpdateVerdict stored, String message) {}

  /** One request, over all its attempts. Its stages run one after the other. */
  private final class Update {
    private final JobDescription asked;
    private final boolean namesUser;
    private final UpdateJob command;
    private final Map<JobId, Judged> records = new LinkedHashMap<>();

    /** Once set, the verdict on all further records: a hanging script would hang for each. */
    private Verdict outage;

    Update(JobDescription asked, boolean namesUser, UpdateJob command) {
      this.asked = asked;
      this.namesUser = namesUser;
      this.command = command;
    }

    /** An array may have many records, so they are not judged on a network thread. */
    CompletionStage<Answer> attempt(int number) {
      return CompletableFuture.supplyAsync(this::judgeAll)
          .thenCompose(Function.identity())
          .thenCompose(judged -> context.commands().submit(screened()))
          .thenCompose(reply ->
              reply.equals(ScreenedUpdate.OUTDATED) && number < MOST_ATTEMPTS
                  ? attempt(number + 1)
                  : Replies.now(answer(reply)));
    }

    /** A verdict of an earlier attempt stands unless its record was updated. */
    private CompletionStage<Void> judgeAll() {
      ClusterState state = context.snapshots().current();
      JobTarget target = new JobTarget(command.jobId(), command.arrayTasks(), command.alone());
      CompletionStage<Void> all = CompletableFuture.completedStage(null);
      List<Job> open = new ArrayList<>(target.records(state));
      open.removeIf(job ->
          records.containsKey(job.id())
              && records.get(job.id()).stored().screenedUpdates() == job.screenedUpdates());
      for (Job job : open) {
        all =
            all.thenCompose(earlier -> judge(state, job))
                .thenAccept(verdict -> records.put(job.id(), judged(state, job, verdict)));
      }
      return all;
    }

    private CompletionStage<Verdict> judge(ClusterState state, Job job) {
      Access caller = Access.of(state, command.caller().uid());
      SlurmError refusal = UpdateRights.beforePlugins(state, caller, job, command.changes());
      if (refusal != null) {
        return Verdict.refused(refusal).now();
      }
      if (outage != null) {
        return outage.now();
      }
      JobDescription owned =
          namesUser ? asked : asked.toBuilder().userId(job.request().userId()).build();
      return chain.modify(new PluginCall(owned, caller.uid(), state), job).thenApply(this::noted);
    }

    private Verdict noted(Verdict verdict) {
      if (verdict.isOutage()) {
        outage = verdict;
      }
      return verdict;
    }

    private Judged judged(ClusterState state, Job job, Verdict verdict) {
      UpdateVerdict.Builder stored = UpdateVerdict.builder().screenedUpdates(job.screenedUpdates());
      if (verdict.isRefusal()) {
        return new Judged(stored.refusal(verdict.wireCode()).build(), verdict.message());
      }
      JobDescription wanted = JobDescriptions.withNodeNames(verdict.job(), state);
      SlurmError tooLong = TextLimits.refusal(wanted, state.config());
      if (tooLong != null) {
        return new Judged(stored.refusal(tooLong.wireNumber()).build(), verdict.message());
      }
      // The changes are made with the caller's rights, so what only plugins may set stands apart.
      JobChanges sent = command.changes();
      boolean keepsComment = Objects.equals(wanted.adminComment(), sent.adminComment());
      stored
          .siteFactor(wanted.siteFactor())
          .adminComment(keepsComment ? null : wanted.adminComment())
          .changes(
              JobUpdateDescriptions.of(wanted, state.config()).toBuilder()
                  .userId(sent.userId())
                  .mcsLabel(sent.mcsLabel())
                  .siteFactor(sent.siteFactor())
                  .adminComment(keepsComment ? sent.adminComment() : null)
                  .build());
      return new Judged(stored.build(), verdict.message());
    }

    /** Records with the same verdict share it. */
    private UpdateJob screened() {
      Map<UpdateVerdict, List<JobId>> groups = new LinkedHashMap<>();
      records.forEach(
          (id, one) -> groups.computeIfAbsent(one.stored(), any -> new ArrayList<>()).add(id));
      List<UpdateVerdict> verdicts = new ArrayList<>();
      groups.forEach((verdict, ids) -> verdicts.add(verdict.toBuilder().jobIds(ids).build()));
      return command.toBuilder().time(context.now()).screened(true).verdicts(verdicts).build();
    }

    private Answer answer(Reply reply) {
      ClusterConfig config = context.snapshots().current().config();
      return UserMessages.addedToUpdate(Replies.done(reply), code -> told(code, config));
    }

    /** The plugins' own code and message for the records that ended with this code. */
    private UserMessages.Outcome told(long code, ClusterConfig config) {
      List<Judged> refused =
          records.values().stream()
              .filter(one -> one.stored().refusal() != 0)
              .filter(one ->
                  ScreenedUpdate.errorOf(one.stored().refusal(), config).wireNumber() == code)
              .toList();
      Judged first =
          refused.isEmpty()
              ? records.values().stream()
                  .filter(one -> one.stored().refusal() == 0 && one.message() != null)
                  .findFirst()
                  .orElse(null)
              : refused.get(0);
      boolean isShown =
          first != null && Behaviour.UPDATES_SHOW_PLUGIN_MESSAGES.in(EmulatedRelease.of(config));
      return new UserMessages.Outcome(
          refused.isEmpty() ? code : first.stored().refusal(), isShown ? first.message() : null);
    }
  }
}

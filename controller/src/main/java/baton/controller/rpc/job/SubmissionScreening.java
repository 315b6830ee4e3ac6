package baton.controller.rpc.job;

import baton.controller.command.SubmitJob;
import baton.controller.model.ClusterState;
import baton.controller.model.JobRequest;
import baton.controller.rpc.handler.Replies;
import baton.controller.rpc.handler.RpcContext;
import baton.controller.rpc.submit.JobSubmitChain;
import baton.controller.rpc.submit.PluginCall;
import baton.controller.rpc.submit.UserMessages;
import baton.controller.rpc.submit.Verdict;
import baton.controller.rules.access.Access;
import baton.controller.rules.access.Permission;
import baton.controller.rules.access.SubmissionRights;
import baton.controller.rules.setting.JobSubmitType;
import baton.protocol.message.JobDescription;
import baton.protocol.net.server.Answer;
import baton.protocol.net.server.Request;
import baton.protocol.type.NoVal;
import baton.protocol.type.Uid;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.IntFunction;

/**
 * Takes new jobs through JobSubmitPlugins. What the caller may ask for is checked first, because a
 * plugin may set what he may not.
 */
public final class SubmissionScreening {
  private final RpcContext context;
  private final SubmitHosts hosts;
  private final JobSubmitChain chain;

  /**
   * A description that may be submitted.
   *
   * @param byPlugins false if the site has none, so that {@code apply} checks the caller
   */
  record Screened(JobDescription job, boolean byPlugins) {
    /** Begins the job's command, with what only plugins decide. */
    SubmitJob.Builder command(JobRequest request) {
      boolean hasFactor = byPlugins && job.siteFactor() != NoVal.NO_VAL;
      JobRequest.Builder decided =
          request.toBuilder()
              .siteFactor(hasFactor ? job.siteFactor() : request.siteFactor())
              .selinuxContext(job.selinuxContext());
      return SubmitJob.builder().screened(byPlugins).request(byPlugins ? decided.build() : request);
    }
  }

  /** The verdicts on several descriptions, in order. Only the last one may be a refusal. */
  record Verdicts(List<Verdict> all, boolean byPlugins) {
    /** Null if all were accepted. */
    Verdict refusal() {
      return all.stream().filter(Verdict::isRefusal).findFirst().orElse(null);
    }

    Screened get(int index) {
      return new Screened(all.get(index).job(), byPlugins);
    }
  }

  public SubmissionScreening(RpcContext context, SubmitHosts hosts, JobSubmitChain chain) {
    this.context = context;
    this.hosts = hosts;
    this.chain = chain;
  }

  /** Passes an accepted job to {@code handler}, and adds the plugins' message to its answer. */
  CompletionStage<Answer> handle(
      Request request, JobDescription owned, Function<Screened, CompletionStage<Answer>> handler) {
    return screen(request, request.caller().uid(), List.of(owned), false)
        .thenCompose(verdicts -> {
          Verdict only = verdicts.all().get(0);
          return only.isRefusal()
              ? Replies.now(UserMessages.returnCode(only.wireCode(), only.message()))
              : handler
                  .apply(verdicts.get(0))
                  .thenApply(answer -> UserMessages.added(answer, only.message()));
        });
  }

  /** The same for the components of a heterogeneous job. */
  CompletionStage<Answer> handleComponents(
      Request request,
      List<JobDescription> owned,
      Function<Verdicts, CompletionStage<Answer>> handler) {
    return screen(request, request.caller().uid(), owned, true)
        .thenCompose(verdicts ->
            (verdicts.refusal() == null
                    ? handler.apply(verdicts)
                    : Replies.now(UserMessages.returnCode(verdicts.refusal().wireCode(), null)))
                .thenApply(answer -> UserMessages.added(answer, verdicts.all())));
  }

  /** The verdicts on the entries of a crontab, which its owner submits, whoever sent it. */
  CompletionStage<Verdicts> ofCrontab(Request request, Uid owner, List<JobDescription> entries) {
    return screen(request, owner, entries, false);
  }

  private CompletionStage<Verdicts> screen(
      Request request, Uid caller, List<JobDescription> jobs, boolean areComponents) {
    ClusterState state = context.snapshots().current();
    if (!chain.isUsed(state.config())) {
      return CompletableFuture.completedStage(
          new Verdicts(jobs.stream().map(Verdict::accepted).toList(), false));
    }
    // An SELinux context is only a wish, which job_submit/lua replaces with the script's choice.
    boolean runsLua = JobSubmitType.LUA.isIn(state.config());
    // The request may have waited for a leader, and its client gives up no later for that.
    long beganNanos = context.time().monotonicNanos() - request.age().get().toNanos();
    return hosts
        .of(request)
        .thenCompose(host ->
            untilRefused(
                jobs.size(),
                index -> {
                  JobDescription job = jobs.get(index);
                  JobDescription shown =
                      job.toBuilder()
                          .allocNode(host)
                          .selinuxContext(runsLua ? job.selinuxContext() : null)
                          .build();
                  long offset = areComponents ? index : PluginCall.NO_COMPONENT;
                  Duration spent = Duration.ofNanos(context.time().monotonicNanos() - beganNanos);
                  return judge(request, new PluginCall(shown, caller, state, offset, spent));
                }))
        .thenApply(all -> new Verdicts(all, true));
  }

  private static CompletionStage<List<Verdict>> untilRefused(
      int count, IntFunction<CompletionStage<Verdict>> judge) {
    List<Verdict> all = new ArrayList<>();
    CompletionStage<Boolean> goesOn = CompletableFuture.completedStage(true);
    for (int i = 0; i < count; i++) {
      goesOn =
          goesOn.thenCompose(accepted ->
              accepted
                  ? judge.apply(all.size()).thenApply(next -> all.add(next) && !next.isRefusal())
                  : CompletableFuture.completedStage(false));
    }
    return goesOn.thenApply(done -> all);
  }

  private CompletionStage<Verdict> judge(Request request, PluginCall call) {
    Access caller = Access.of(call.state(), call.caller());
    SubmissionRights.Refusal denied = denied(request, caller, call);
    if (denied != null) {
      return Verdict.refused(denied.error()).withMessage(denied.text()).now();
    }
    boolean keepsPriority = call.job().priority() == 0 || caller.may(Permission.FAVOUR_JOBS);
    return chain.submit(
        keepsPriority ? call : call.about(call.job().toBuilder().priority(NoVal.NO_VAL).build()));
  }

  /** The owner is checked here too, because plugins trust his name, and some count by it. */
  private static SubmissionRights.Refusal denied(Request request, Access caller, PluginCall call) {
    JobDescription job = call.job();
    Access sender = Access.of(call.state(), request.caller().uid());
    SubmissionRights.Refusal refusal =
        SubmissionRights.ofOwner(sender, request.caller().gid(), job.userId(), job.groupId());
    return refusal != null
        ? refusal
        : SubmissionRights.ofOptions(
            caller, job.nice(), job.adminComment(), JobDescriptions.reboots(job));
  }
}

package baton.controller.rpc.job;

import baton.controller.apply.StateMachine;
import baton.controller.apply.change.Reply;
import baton.controller.command.JobChanges;
import baton.controller.command.SubmitJob;
import baton.controller.command.UpdateJob;
import baton.controller.model.Accounting;
import baton.controller.model.Association;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.JobRequest;
import baton.controller.rpc.handler.Identities;
import baton.controller.rpc.handler.Replies;
import baton.controller.rpc.handler.RpcContext;
import baton.controller.rules.setting.Settings;
import baton.protocol.error.SlurmError;
import baton.protocol.net.server.Answer;
import baton.protocol.type.Gid;
import baton.protocol.type.Uid;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Which MCS labels a user's jobs may have, by MCSPlugin and MCSParameters. Without a plugin a label
 * is any text. Source: 22.05-26.05 src/plugins/mcs.
 */
final class McsLabels {
  private static final int FOR_LABEL = 3;

  /** The refusals of an update that precede the check of its label. */
  private static final Set<SlurmError> BEFORE_THE_LABEL =
      Set.of(
          SlurmError.ESLURM_INVALID_JOB_ID,
          SlurmError.ESLURM_USER_ID_MISSING,
          SlurmError.ESLURM_JOB_FINISHED,
          SlurmError.ESLURM_JOB_NOT_PENDING);

  private final ClusterConfig config;
  private final Accounting accounting;
  private final List<String> groups;

  /**
   * @param groups those of MCSParameters that the owner is in, in their order
   */
  McsLabels(ClusterConfig config, Accounting accounting, List<String> groups) {
    this.config = config;
    this.accounting = accounting;
    this.groups = List.copyOf(groups);
  }

  /** Those of a job's owner. */
  static CompletionStage<McsLabels> of(RpcContext context, Uid owner, Gid ownGroup) {
    ClusterState state = context.snapshots().current();
    ClusterConfig config = state.config();
    CompletionStage<List<String>> own = CompletableFuture.completedStage(List.of());
    for (String group :
        "mcs/group".equals(config.mcsPlugin())
            ? Settings.MCS_GROUPS.in(config)
            : List.<String>of()) {
      own =
          own.thenCombine(
              isMember(context.identities(), owner, ownGroup, group),
              (found, isMember) -> isMember ? with(found, group) : found);
    }
    return own.thenApply(found -> new McsLabels(config, state.accounting(), found));
  }

  /** A name service need not list the users whose primary group it is. */
  private static CompletionStage<Boolean> isMember(
      Identities host, Uid user, Gid ownGroup, String group) {
    return host.members(List.of(group))
        .thenCombine(
            host.groupIds(List.of(group)),
            (members, ids) -> members.contains(user.value()) || ids.contains(ownGroup.value()));
  }

  private static List<String> with(List<String> some, String more) {
    List<String> all = new ArrayList<>(some);
    all.add(more);
    return all;
  }

  /** The job with its label; null if it may not have the one that it needs or asks for. */
  JobRequest labelled(JobRequest job) {
    String plugin = config.mcsPlugin() == null ? "mcs/none" : config.mcsPlugin();
    List<String> possible =
        switch (plugin) {
          case "mcs/group" -> groups;
          case "mcs/account" -> known(account(job));
          case "mcs/user" -> known(job.userName());
          default -> null;
        };
    if (possible == null) {
      return job;
    }

    if (job.mcsLabel() != null) {
      return possible.contains(job.mcsLabel()) ? job : null;
    }
    if (!Settings.MCS_ENFORCED.in(config) && job.shareMode() != FOR_LABEL) {
      return job;
    }
    if (possible.isEmpty()) {
      return plugin.equals("mcs/group") ? null : job;
    }
    return job.toBuilder().mcsLabel(possible.get(0)).build();
  }

  /**
   * The first error that slurmctld would find in a job whose label is invalid. It checks the label
   * just before the dependency. A trial with a malformed dependency therefore runs exactly the
   * earlier checks.
   */
  static CompletionStage<Reply.Rejected> refusal(ClusterState state, SubmitJob submission) {
    JobRequest job = submission.request().toBuilder().dependency("malformed").build();
    SubmitJob trial = submission.toBuilder().request(job).build();
    return CompletableFuture.supplyAsync(() -> StateMachine.apply(state, trial).reply())
        .thenApply(reply ->
            reply instanceof Reply.Rejected first && first.error() != SlurmError.ESLURM_DEPENDENCY
                ? first
                : new Reply.Rejected(SlurmError.ESLURM_INVALID_MCS_LABEL, null));
  }

  /** Refuses a job whose label is invalid. Nothing is logged. */
  static CompletionStage<Answer> refuse(ClusterState state, SubmitJob submission) {
    return refusal(state, submission)
        .thenApply(reply -> Replies.submitted(reply, submission.request(), state));
  }

  /**
   * Refuses an update of a label. slurmctld answers for each task of an array, so a trial with only
   * the label groups the tasks. Nothing is logged, because the label has not passed its check.
   */
  static CompletionStage<Answer> refuse(ClusterState state, UpdateJob update, SlurmError error) {
    UpdateJob trial = update.toBuilder().changes(JobChanges.builder().mcsLabel("").build()).build();
    return CompletableFuture.supplyAsync(() -> StateMachine.apply(state, trial).reply())
        .<Reply>thenApply(reply ->
            reply instanceof Reply.ByTask tasks
                ? new Reply.ByTask(
                    tasks.outcomes().stream().map(one -> refused(one, error)).toList())
                : Reply.rejected(error))
        .thenApply(Replies::done);
  }

  private static Reply.TaskOutcome refused(Reply.TaskOutcome group, SlurmError error) {
    return group.error() != null && BEFORE_THE_LABEL.contains(group.error())
        ? group
        : new Reply.TaskOutcome(group.tasks(), error, null);
  }

  /**
   * A job's label after an update: empty for none, null if it is refused.
   *
   * @param wanted empty for the default label
   */
  String updated(JobRequest job, String wanted) {
    JobRequest next = labelled(job.toBuilder().mcsLabel(wanted.isEmpty() ? null : wanted).build());
    return next == null ? null : Objects.requireNonNullElse(next.mcsLabel(), "");
  }

  /** A job that names no account of its owner runs under the default one, if there is any. */
  private String account(JobRequest job) {
    return accounting.of(job.userId()).stream()
        .map(Association::account)
        .filter(own -> own.equalsIgnoreCase(job.account()))
        .findFirst()
        .or(() -> Optional.ofNullable(accounting.defaultAccount(job.userId())))
        .orElse(job.account());
  }

  private static List<String> known(String name) {
    return name == null ? List.of() : List.of(name);
  }
}

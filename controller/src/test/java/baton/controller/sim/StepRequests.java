package baton.controller.sim;

import baton.controller.apply.change.Reply;
import baton.controller.command.Command;
import baton.controller.dispatch.HandTime;
import baton.controller.dispatch.credential.PromptIdentities;
import baton.controller.dispatch.credential.StepCredentials;
import baton.controller.dispatch.names.LookupCache;
import baton.controller.dispatch.node.NodeTargets;
import baton.controller.journal.ClusterClock;
import baton.controller.replication.proposal.CommitOutcome;
import baton.controller.rpc.handler.HandlerTable;
import baton.controller.rpc.handler.NotCommitted;
import baton.controller.rpc.handler.RpcContext;
import baton.controller.rpc.job.JobHandlers;
import baton.controller.rpc.job.StepHandlers;
import baton.protocol.message.Identity;
import java.net.InetAddress;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Production's handlers for srun and scancel. They get only what requests about steps need. */
final class StepRequests {
  private StepRequests() {}

  static void register(ControllerLife life, ClusterClock clock, HandlerTable.Builder table) {
    RpcContext context =
        new RpcContext(
            command -> submit(life, command),
            life::state,
            life::blob,
            null,
            null,
            null,
            clock,
            life.quarantine());
    // its clock stands still, because a new lookup would be answered on another thread
    PromptIdentities owners =
        new PromptIdentities((user, group) -> Identity.DEFAULT, new HandTime(), Runnable::run);
    var _ = owners.of(Users.request("owner").build());
    StepCredentials credentials =
        new StepCredentials(
            owners, bytes -> CompletableFuture.completedStage(Optional.of("signed")));
    NodeTargets targets =
        new NodeTargets(new LookupCache<>(InetAddress::getByName, life.clock(), Runnable::run));
    new StepHandlers(context, credentials, targets).register(table);
    new JobHandlers(context, null, null, null).register(table);
  }

  private static CompletionStage<Reply> submit(ControllerLife life, Command command) {
    return life.propose(command)
        .thenCompose(outcome ->
            outcome instanceof CommitOutcome.Committed<Reply> committed
                ? CompletableFuture.completedStage(committed.reply())
                : CompletableFuture.failedStage(new NotCommitted("simulated")));
  }
}

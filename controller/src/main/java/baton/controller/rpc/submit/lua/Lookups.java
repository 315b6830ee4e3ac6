package baton.controller.rpc.submit.lua;

import baton.controller.journal.JobText;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.rpc.handler.Identities;
import baton.controller.rpc.handler.RpcContext;
import baton.protocol.type.Gid;
import baton.protocol.type.Uid;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * What a script may ask for that its request does not hold. Each may block for a bounded time.
 *
 * @param userName null for none
 * @param batchScript null for none
 * @param latest the state that has since replaced the given one
 */
public record Lookups(
    BiFunction<Uid, Gid, String> userName,
    Function<Job, String> batchScript,
    UnaryOperator<ClusterState> latest) {
  public static final Lookups NONE =
      new Lookups((user, group) -> null, job -> null, state -> state);

  public static Lookups of(RpcContext context) {
    return new Lookups(
        (user, group) -> userName(context.identities(), user, group),
        job -> script(context, job),
        earlier -> context.snapshots().current());
  }

  private static String userName(Identities identities, Uid user, Gid group) {
    return identities
        .of(user, group)
        .exceptionally(outage -> Optional.empty())
        .toCompletableFuture()
        .join()
        .map(Identities.Identity::name)
        .orElse(null);
  }

  private static String script(RpcContext context, Job job) {
    if (job.request().script() == null) {
      return null;
    }
    try {
      return context.blobs().read(job.request().script()).map(JobText::toScript).orElse(null);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }
}

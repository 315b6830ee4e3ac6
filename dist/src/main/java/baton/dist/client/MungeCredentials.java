package baton.dist.client;

import baton.controller.auth.request.RequestBinding;
import baton.protocol.auth.AuthInfo;
import baton.protocol.auth.AuthPlugin;
import baton.protocol.auth.MungeDecoded;
import baton.protocol.auth.MungeEncoded;
import baton.protocol.auth.MungePool;
import java.time.Duration;
import java.util.Optional;

/** Credentials of auth/munge. The pool's one thread is a daemon and ends with the command. */
final class MungeCredentials implements Credentials {
  private static final String ADVICE =
      "\nRun this on a login node, or use --url with a token in BATON_TOKEN.";
  private static final int MOST_WAITING = 8;

  private final MungePool munge;

  MungeCredentials(AuthInfo info) throws ApiFailure {
    try {
      munge = new MungePool(new MungePool.Settings(info, 1, MOST_WAITING, Duration.ofSeconds(1)));
    } catch (LinkageError | IllegalStateException missing) {
      throw ApiFailure.misconfigured(
          "The cluster uses munge, but libmunge cannot be loaded on this host." + ADVICE);
    }
  }

  @Override
  public Optional<String> authorization(RequestBinding request) throws ApiFailure {
    MungeEncoded made =
        munge.encode(request.payload(), MungeDecoded.ANYONE).toCompletableFuture().join();
    if (!made.succeeded()) {
      throw ApiFailure.unanswered(
          "munged gives no credential on this host: " + made.detail() + ADVICE);
    }
    return Credentials.header(AuthPlugin.MUNGE, made.credential());
  }
}

package baton.controller.auth.request;

import baton.controller.auth.plugin.Authentication;
import baton.controller.auth.slurm.SlurmTokens;
import baton.protocol.auth.AuthInfo;
import baton.protocol.auth.AuthPlugin;
import baton.protocol.auth.AuthRefusal;
import baton.protocol.auth.AuthRefusal.Reason;
import baton.protocol.auth.Caller;
import baton.protocol.auth.DigestType;
import baton.protocol.auth.MungeAuthenticator;
import baton.protocol.auth.MungeDecoded;
import baton.protocol.auth.MungePool;
import baton.protocol.auth.Verified;
import baton.protocol.auth.VerifyOutcome;
import baton.protocol.type.Bytes;
import baton.protocol.type.Gid;
import baton.protocol.type.Uid;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Verifies the {@code Authorization} header that commands send. It asks munged from one thread of
 * its own, so a flood of HTTP requests does not queue ahead of RPCs. Thread-safe; never blocks.
 */
public final class RequestCredentials implements AutoCloseable {
  private static final int MOST_WAITING = 1024;
  private static final Duration MUNGED_PATIENCE = Duration.ofSeconds(1);
  private static final Pattern CLAIMED_IDS = Pattern.compile("([0-9]{1,10}):([0-9]{1,10})");
  private static final long LARGEST_ID = 0xffff_fffeL;

  private final AuthPlugin plugin;
  private final Optional<SlurmTokens> tokens;
  private final Optional<MungePool> munge;

  /**
   * @param tokens needed for auth/slurm
   */
  public RequestCredentials(AuthPlugin plugin, AuthInfo mungeInfo, Optional<SlurmTokens> tokens) {
    this.plugin = plugin;
    this.tokens = tokens;
    this.munge =
        plugin == AuthPlugin.MUNGE
            ? Optional.of(
                new MungePool(new MungePool.Settings(mungeInfo, 1, MOST_WAITING, MUNGED_PATIENCE)))
            : Optional.empty();
  }

  /** For the cluster's AuthType. The caller closes it. */
  public static RequestCredentials of(Authentication cluster) {
    return new RequestCredentials(cluster.plugins().auth(), cluster.mungeInfo(), cluster.tokens());
  }

  /** Whether the header is of this kind, under any AuthType, and not a bearer token. */
  public static boolean recognizes(String authorization) {
    return Stream.of(AuthPlugin.MUNGE, AuthPlugin.SLURM, AuthPlugin.NONE)
        .anyMatch(any -> credential(authorization, any).isPresent());
  }

  /** A refusal that is {@code BUSY} or {@code UNAVAILABLE} says nothing about the credential. */
  public CompletionStage<VerifyOutcome> verify(String authorization, RequestBinding request) {
    Optional<String> credential = credential(authorization, plugin);
    if (credential.isEmpty()) {
      return CompletableFuture.completedStage(
          new AuthRefusal(
              Reason.UNKNOWN_PLUGIN,
              "this cluster's AuthType needs the scheme " + RequestBinding.scheme(plugin)));
    }
    Bytes expected = request.payload();
    if (munge.isPresent()) {
      return munge.get().decode(credential.get()).thenApply(decoded -> judge(decoded, expected));
    }
    return CompletableFuture.completedStage(
        plugin == AuthPlugin.NONE
            ? claimed(credential.get())
            : tokens
                .orElseThrow()
                .verify(credential.get(), (caller, payload) -> bound(caller, payload, expected)));
  }

  private static Optional<String> credential(String authorization, AuthPlugin plugin) {
    String prefix = RequestBinding.scheme(plugin) + " ";
    return authorization.regionMatches(true, 0, prefix, 0, prefix.length())
        ? Optional.of(authorization.substring(prefix.length()).strip())
        : Optional.empty();
  }

  private VerifyOutcome judge(MungeDecoded decoded, Bytes expected) {
    if (!decoded.succeeded()) {
      return MungeAuthenticator.refuse(decoded.status(), decoded.detail());
    }
    Caller caller = new Caller(Uid.of(decoded.uid()), Gid.of(decoded.gid()), Optional.empty());
    return bound(caller, decoded.payload(), expected);
  }

  private VerifyOutcome bound(Caller caller, Bytes payload, Bytes expected) {
    return payload.equals(expected)
        ? new Verified(caller, DigestType.NONE, plugin)
        : new AuthRefusal(Reason.OTHER_BODY, "the credential was made for another request");
  }

  private VerifyOutcome claimed(String credential) {
    Matcher ids = CLAIMED_IDS.matcher(credential);
    if (ids.matches()) {
      long uid = Long.parseLong(ids.group(1));
      long gid = Long.parseLong(ids.group(2));
      if (Math.max(uid, gid) <= LARGEST_ID) {
        return new Verified(Caller.onHost(Uid.of(uid), Gid.of(gid), null), DigestType.NONE, plugin);
      }
    }
    return new AuthRefusal(Reason.INVALID, "the credential is not UID:GID");
  }

  @Override
  public void close() {
    munge.ifPresent(MungePool::close);
  }
}

package baton.protocol.auth;

import baton.protocol.type.Bytes;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** For a cluster that keeps its munge key to itself, and shares a second one with slurmdbd. */
public final class TwoKeyAuthenticator implements Authenticator {
  private final Authenticator cluster;
  private final Authenticator global;

  /** Takes both over and closes them in the end. */
  public TwoKeyAuthenticator(Authenticator cluster, Authenticator global) {
    this.cluster = cluster;
    this.global = global;
  }

  @Override
  public CompletionStage<SealOutcome> seal(Supplier<Bytes> payload, Audience audience) {
    return cluster.seal(payload, audience);
  }

  @Override
  public CompletionStage<VerifyOutcome> verify(
      AuthSection section, int messageType, List<ByteBuffer> body) {
    return cluster.verify(section, messageType, body);
  }

  @Override
  public Authenticator withGlobalKey() {
    return global;
  }

  @Override
  public void close() {
    global.close();
    cluster.close();
  }
}

package baton.shadow.preflight;

import baton.protocol.auth.AuthInfo;
import baton.protocol.auth.MungeDecoded;
import baton.protocol.auth.MungeEncoded;
import baton.protocol.auth.MungePool;
import baton.protocol.type.Bytes;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;

/** Checks that the local munged encodes and decodes credentials. */
public final class MungeCheck implements Check {
  private static final String NAME = "munge";
  private static final String REMEDY = "Start munged, and check that AuthInfo names its socket.";
  private static final String OTHERWISE = "Without it no client and no node can talk to Baton.";

  private final AuthInfo authInfo;

  public MungeCheck(AuthInfo authInfo) {
    this.authInfo = authInfo;
  }

  @Override
  public List<Finding> look() {
    String socket = authInfo.socket().orElse("the default socket");
    MungePool.Settings settings = new MungePool.Settings(authInfo, 1, 1, Duration.ofSeconds(1));
    try (MungePool munge = new MungePool(settings)) {
      Bytes payload = Bytes.of("baton preflight".getBytes(StandardCharsets.UTF_8));
      MungeEncoded sealed = munge.encode(payload, MungeDecoded.ANYONE).toCompletableFuture().join();
      if (!sealed.succeeded()) {
        return List.of(
            broken("munged cannot encode a credential at " + socket + ": " + sealed.detail()));
      }
      MungeDecoded opened = munge.decode(sealed.credential()).toCompletableFuture().join();
      return List.of(
          opened.succeeded() && opened.payload().equals(payload)
              ? Finding.go(NAME, "munged encodes and decodes credentials at " + socket)
              : broken(
                  "munged cannot decode its own credential at " + socket + ": " + opened.detail()));
    } catch (UnsatisfiedLinkError missing) {
      return List.of(
          Finding.noGo(
              NAME, "libmunge.so.2 cannot be loaded", OTHERWISE, "Install munge (libmunge2)."));
    }
  }

  private static Finding broken(String found) {
    return Finding.noGo(NAME, found, OTHERWISE, REMEDY);
  }
}

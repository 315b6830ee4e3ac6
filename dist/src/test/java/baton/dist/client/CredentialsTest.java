package baton.dist.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.auth.request.RequestBinding;
import baton.controller.auth.request.RequestCredentials;
import baton.controller.auth.sack.SackRequests;
import baton.controller.auth.sack.SackSocket;
import baton.controller.auth.slurm.KeyRing;
import baton.controller.auth.slurm.SlurmTokens;
import baton.controller.clock.TimeSource;
import baton.protocol.auth.Audience;
import baton.protocol.auth.AuthInfo;
import baton.protocol.auth.AuthPlugin;
import baton.protocol.auth.AuthRefusal;
import baton.protocol.auth.AuthRefusal.Reason;
import baton.protocol.auth.AuthSection;
import baton.protocol.auth.DigestPolicy;
import baton.protocol.auth.DigestType;
import baton.protocol.auth.MungeAuthenticator;
import baton.protocol.auth.MungeDaemon;
import baton.protocol.auth.MungePool;
import baton.protocol.auth.Verified;
import baton.protocol.auth.VerifyOutcome;
import baton.protocol.type.Bytes;
import baton.protocol.type.Gid;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import com.sun.security.auth.module.UnixSystem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Both ends of the credentials that are bound to a request. */
final class CredentialsTest {
  private static final Uid SELF = Uid.of(new UnixSystem().getUid());
  private static final int PING = 1008;
  private static final RequestBinding JOBS = new RequestBinding("GET", "/jobs?a=1", Bytes.EMPTY);

  @TempDir Path directory;

  private static VerifyOutcome verify(RequestCredentials server, String header, RequestBinding as) {
    return server.verify(header, as).toCompletableFuture().join();
  }

  private static Reason reason(VerifyOutcome outcome) {
    return assertInstanceOf(AuthRefusal.class, outcome).reason();
  }

  private static void assertBound(Credentials client, RequestCredentials server)
      throws IOException {
    VerifyOutcome good = verify(server, client.authorization(JOBS).orElseThrow(), JOBS);
    assertEquals(SELF, assertInstanceOf(Verified.class, good).caller().uid());
    for (RequestBinding other :
        List.of(
            new RequestBinding("POST", JOBS.target(), Bytes.EMPTY),
            new RequestBinding("GET", "/jobs?a=2", Bytes.EMPTY),
            new RequestBinding("GET", JOBS.target(), Bytes.of((byte) 1)))) {
      String header = client.authorization(JOBS).orElseThrow();
      assertEquals(Reason.OTHER_BODY, reason(verify(server, header, other)));
    }
    assertEquals(Reason.UNKNOWN_PLUGIN, reason(verify(server, "None 0:0", JOBS)));
  }

  @Test
  void aMungeCredentialHoldsOnceForOneRequestAndForNoRpc() throws Exception {
    try (MungeDaemon munged = MungeDaemon.start(directory);
        RequestCredentials server =
            new RequestCredentials(AuthPlugin.MUNGE, munged.authInfo(), Optional.empty());
        MungeAuthenticator rpcs =
            new MungeAuthenticator(
                new MungePool(MungePool.Settings.of(munged.authInfo())), DigestPolicy.STRICT)) {
      assertBound(new MungeCredentials(munged.authInfo()), server);

      String byShell = "Munge " + munged.munge("baton-http GET /jobs?a=1");
      assertInstanceOf(Verified.class, verify(server, byShell, JOBS));
      assertEquals(Reason.REPLAYED, reason(verify(server, byShell, JOBS)));

      AuthSection ofRpc =
          (AuthSection)
              rpcs.seal(PING, List.of(), Audience.anyone(), DigestType.K12)
                  .toCompletableFuture()
                  .join();
      assertEquals(Reason.OTHER_BODY, reason(verify(server, "Munge " + ofRpc.token(), JOBS)));
      AuthSection ofHttp = AuthSection.munge(munged.munge("baton-http GET /jobs?a=1"));
      assertEquals(
          Reason.OTHER_BODY,
          reason(rpcs.verify(ofHttp, PING, List.of()).toCompletableFuture().join()));
    }
  }

  @Test
  void aSackTokenHoldsForOneRequest() throws IOException {
    Path key =
        Files.writeString(directory.resolve("slurm.key"), "a key that is only for this test");
    Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-------"));
    SlurmTokens tokens =
        new SlurmTokens(
            new KeyRing(directory.resolve("slurm.conf"), Map.of()),
            new SlurmTokens.Issuer(
                SELF, Gid.of(0), "ctl", "c", Release.NEWEST, Duration.ofHours(1)),
            TimeSource.system());
    Path socket = directory.resolve("sack.socket");
    try (SackSocket sack = new SackSocket(socket, new SackRequests(tokens, Optional.empty()));
        RequestCredentials server =
            new RequestCredentials(
                AuthPlugin.SLURM, AuthInfo.parse("", Map.of()), Optional.of(tokens))) {
      sack.start();
      assertBound(new SackCredentials("c", Map.of("SLURM_SACK_SOCKET", socket.toString())), server);
    }
  }

  @Test
  void aMissingDaemonIsNamed() throws IOException {
    String absent = directory.resolve("absent").toString();
    Map<String, Credentials> byDaemon =
        Map.of(
            "munged", new MungeCredentials(new AuthInfo(Optional.of(absent), 0)),
            "sackd", new SackCredentials("c", Map.of("SLURM_SACK_SOCKET", absent)));
    byDaemon.forEach((daemon, client) -> {
      String said = assertThrows(ApiFailure.class, () -> client.authorization(JOBS)).getMessage();
      assertTrue(said.contains(daemon) && said.contains(absent), said);
    });
  }
}

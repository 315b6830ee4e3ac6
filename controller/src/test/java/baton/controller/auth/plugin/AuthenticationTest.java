package baton.controller.auth.plugin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import baton.controller.auth.slurm.TestTokens;
import baton.controller.host.StartRefused;
import baton.controller.replication.identity.Trust;
import baton.controller.startup.LoadedConfiguration;
import baton.controller.startup.MungeTrust;
import baton.protocol.auth.Audience;
import baton.protocol.auth.AuthInfo;
import baton.protocol.auth.AuthRefusal;
import baton.protocol.auth.AuthSection;
import baton.protocol.auth.Authenticator;
import baton.protocol.auth.DigestType;
import baton.protocol.auth.Verified;
import baton.protocol.auth.VerifyOutcome;
import baton.protocol.buffer.WireReader;
import baton.protocol.buffer.WireWriter;
import baton.protocol.type.Release;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class AuthenticationTest {
  private static final int PING = 1008;

  @TempDir Path directory;

  @Test
  void aClusterAcceptsOnlyThePluginThatItNames() throws Exception {
    for (String sender : List.of("auth/none", "auth/slurm")) {
      AuthSection section = sent(sender);
      for (String receiver : List.of("auth/none", "auth/slurm", "auth/munge", "auth/nonesuch")) {
        VerifyOutcome outcome;
        try (Authenticator authenticator = of(receiver).authenticator()) {
          outcome = authenticator.verify(section, PING, List.of()).toCompletableFuture().join();
        }
        if (sender.equals(receiver)) {
          assertEquals(section.plugin(), ((Verified) outcome).plugin());
        } else {
          assertEquals(AuthRefusal.Reason.UNKNOWN_PLUGIN, ((AuthRefusal) outcome).reason());
        }
      }
    }
  }

  @Test
  void soDoesItsControlEndpoint() throws Exception {
    String claimed = of("auth/none").trust().seal(new byte[] {1}, 0);
    assertEquals(1, of("auth/none").trust().open(claimed).payload()[0]);
    assertThrows(IOException.class, () -> of("auth/slurm").trust().open(claimed));
  }

  @Test
  void onlyAnotherSocketInAccountingStoragePassIsASecondKey() throws Exception {
    String other = directory + "/other";
    assertEquals(Optional.of(other), globalSocket("auth/munge", other));
    assertEquals(Optional.of(other), globalSocket("auth/munge", "socket=" + other));
    assertEquals(Optional.empty(), globalSocket("auth/munge", directory + "/absent"));
    assertEquals(Optional.empty(), globalSocket("auth/munge", "secret"));
    assertEquals(Optional.empty(), globalSocket("auth/slurm", other));
  }

  @Test
  void aTakeoverHasTheSecondKeyToo() throws Exception {
    Authentication site = of("auth/munge\nAccountingStoragePass=" + directory + "/other");
    try (Authenticator authenticator = site.authenticator()) {
      assertNotSame(authenticator, authenticator.withGlobalKey());
    }
  }

  private Optional<String> globalSocket(String authType, String pass) throws Exception {
    return of(authType + "\nAccountingStoragePass=" + pass)
        .globalMungeInfo()
        .flatMap(AuthInfo::socket);
  }

  /** As it comes off the wire. */
  private AuthSection sent(String authType) throws Exception {
    ByteBuf wire = Unpooled.buffer();
    try (Authenticator authenticator = of(authType).authenticator()) {
      AuthSection section =
          (AuthSection)
              authenticator
                  .seal(PING, List.of(), Audience.anyone(), DigestType.K12)
                  .toCompletableFuture()
                  .join();
      section.encode(new WireWriter(wire));
    }
    return AuthSection.decode(new WireReader(wire)).orElseThrow();
  }

  @Test
  void commandsReadAConfThatOnlyOldReleasesAllow() throws IOException, StartRefused {
    Path file = linearTree("");
    assertThrows(StartRefused.class, () -> Authentication.trust(file, Release.NEWEST));
    Authentication.trust(file).close();
  }

  /** 23.11 is the only release that has auth/slurm and allows these two plugins together. */
  @Test
  void commandsReadAConfThatOnlyAMiddleReleaseAllows() throws IOException, StartRefused {
    TestTokens.write(directory.resolve("slurm.key"), TestTokens.KEY);
    try (Trust trust =
        Authentication.trust(linearTree("AuthType=auth/slurm\nCredType=cred/slurm"))) {
      assertFalse(trust instanceof MungeTrust);
    }
  }

  @Test
  void agentsReadAConfThatOnlyOldReleasesAllow() throws IOException, StartRefused {
    MungeTrust.of(linearTree("")).close();
  }

  private Path linearTree(String lines) throws IOException {
    Files.writeString(directory.resolve("topology.conf"), "SwitchName=top Nodes=n1\n");
    return Files.writeString(
        directory.resolve("slurm.conf"),
        """
        ClusterName=c
        SlurmctldHost=ctl
        SlurmUser=root
        SelectType=select/linear
        TopologyPlugin=topology/tree
        NodeName=n1
        PartitionName=p Nodes=ALL
        """
            + lines);
  }

  private Authentication of(String authType) throws IOException, StartRefused {
    TestTokens.write(directory.resolve("slurm.key"), TestTokens.KEY);
    Path file =
        Files.writeString(
            directory.resolve("slurm.conf"),
            """
            ClusterName=c
            SlurmctldHost=ctl
            SlurmUser=root
            AuthType=%s
            AuthInfo=socket=%s/absent
            NodeName=n1
            PartitionName=p Nodes=ALL
            """
                .formatted(authType, directory));
    return Authentication.of(LoadedConfiguration.quietly(file, Release.V24_11));
  }
}

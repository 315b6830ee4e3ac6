package baton.shadow.takeover;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.conf.ConfOutcome;
import baton.controller.conf.SlurmConf;
import baton.protocol.type.Release;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** systemd starts slurmctld on its own host only; others know their own way. */
final class SiteTest {
  /** Of a network for documentation: no host has it. */
  private static final String ELSEWHERE = "192.0.2.1";

  @TempDir Path directory;

  private Site site(String address, boolean ownUnits) throws IOException {
    return site(address, ownUnits, "gpu", Release.V24_11);
  }

  private Site site(String address, boolean ownUnits, String gres, Release release)
      throws IOException {
    Path conf =
        Files.writeString(
            directory.resolve("slurm.conf"),
            """
            ClusterName=one
            SlurmctldHost=ctl(%s)
            SlurmUser=root
            GresTypes=%s
            NodeName=n1 CPUs=2
            PartitionName=main Nodes=n1
            """
                .formatted(address, gres));
    SlurmConf.Host host = new SlurmConf.Host("ctl", name -> OptionalLong.of(0));
    ConfOutcome.Loaded loaded =
        assertInstanceOf(ConfOutcome.Loaded.class, SlurmConf.load(conf, release, host));
    Optional<String> command = Optional.of("true");
    return new Site(loaded.conf(), release, directory, command, command, ownUnits);
  }

  /** With -R some releases take nodes with shards out of service. */
  @Test
  void slurmctldIsStartedSoThatItKeepsItsNodes() throws IOException {
    assertTrue(site(ELSEWHERE, true, "gpu", Release.V24_11).canKeepAll());
    assertFalse(site(ELSEWHERE, true, "gpu,shard", Release.V24_11).canKeepAll());
    assertTrue(site(ELSEWHERE, true, "gpu,shard", Release.V26_05).canKeepAll());
  }

  @Test
  void aMoveOnTheWrongHostIsRefused() throws IOException {
    InetAddress running = InetAddress.getByName(ELSEWHERE);
    Site own = site("127.0.0.1", true);
    assertDoesNotThrow(() -> own.requireOwnHost(Optional.empty()));
    assertThrows(MigrationRefused.class, () -> own.requireOwnHost(Optional.of(running)));
    Site other = site(ELSEWHERE, true);
    MigrationRefused refusal =
        assertThrows(MigrationRefused.class, () -> other.requireOwnHost(Optional.empty()));
    assertTrue(refusal.getMessage().contains("belongs on ctl"), refusal.getMessage());
    Site byHand = site(ELSEWHERE, false);
    assertDoesNotThrow(() -> byHand.requireOwnHost(Optional.of(running)));
  }
}

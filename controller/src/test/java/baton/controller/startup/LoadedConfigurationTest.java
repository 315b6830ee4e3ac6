package baton.controller.startup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import baton.controller.host.StartRefused;
import baton.protocol.type.Release;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

final class LoadedConfigurationTest {
  @TempDir Path directory;

  /** It would be ready, and answer nobody. */
  @Test
  void anUnknownPluginIsRefused() throws Exception {
    Path file = withAuthType("auth/jwt");
    assertRefused(
        file
            + ":4: error: AuthType=auth/jwt: Baton supports only munge, none and, from 23.11, slurm",
        () -> LoadedConfiguration.read(file, "24.11.0"));
    assertThrows(
        StartRefused.class, () -> LoadedConfiguration.read(withAuthType("auth/slurm"), "23.02.0"));
  }

  @Test
  void aReloadDoesNotChangeThePlugin() throws Exception {
    LoadedConfiguration loaded = LoadedConfiguration.read(withAuthType("auth/slurm"), "24.11.0");
    Path file = withAuthType("auth/none");
    assertRefused(
        file + ":4: error: AuthType=auth/none: restart the controllers to change this plugin",
        loaded::reload);
  }

  @Test
  void agentsNeedMunge() throws Exception {
    Path file = withAuthType("auth/none");
    assertRefused(
        file + ":4: error: AuthType=auth/none: a cluster that agents manage must use munge",
        () -> LoadedConfiguration.requireMunge(LoadedConfiguration.quietly(file, Release.NEWEST)));
  }

  @Test
  void clientsKnowOneAddressWithSlurmctldAddr() throws Exception {
    Path file = withAuthType("auth/munge");
    Files.writeString(file, "SlurmctldHost=ctl2\n", StandardOpenOption.APPEND);
    assertEquals(2, LoadedConfiguration.quietly(file, Release.NEWEST).controllerAddressCount());
    Files.writeString(file, "SlurmctldAddr=floating\n", StandardOpenOption.APPEND);
    assertEquals(1, LoadedConfiguration.quietly(file, Release.NEWEST).controllerAddressCount());
  }

  private static void assertRefused(String line, Executable start) {
    assertEquals(List.of(line), assertThrows(StartRefused.class, start).lines());
  }

  private Path withAuthType(String type) throws IOException {
    return Files.writeString(
        directory.resolve("slurm.conf"),
        """
        ClusterName=c
        SlurmctldHost=ctl
        SlurmUser=root
        AuthType=%s
        NodeName=n1
        PartitionName=p Nodes=ALL
        """
            .formatted(type));
  }
}

package baton.controller.startup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import baton.controller.host.StartRefused;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LoadedConfigurationTest {
  @TempDir Path directory;

  /** It would be ready, and answer nobody. */
  @Test
  void aClusterThatDoesNotUseMungeIsRefused() throws Exception {
    Path file = directory.resolve("slurm.conf");
    Files.writeString(
        file,
        """
        ClusterName=c
        SlurmctldHost=ctl
        SlurmUser=root
        AuthType=auth/none
        NodeName=n1
        PartitionName=p Nodes=ALL
        """);
    StartRefused refused =
        assertThrows(StartRefused.class, () -> LoadedConfiguration.read(file, "24.11.0"));
    assertEquals(
        List.of(
            file
                + ":4: error: AuthType=auth/none: Baton supports only auth/munge and would "
                + "reject every request"),
        refused.lines());
  }
}

package baton.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterSettingsTest {
  @TempDir private Path folder;

  private ClusterSettings read(String text) throws IOException {
    return ClusterSettings.read(Files.writeString(folder.resolve("slurm.conf"), text));
  }

  @Test
  void controllersComeInOrderFromIncludesToo() throws IOException {
    Files.writeString(
        folder.resolve("site.conf"), "slurmctldhost = b # backup\r\nSlurmctldPort=7000-7003\n");
    ClusterSettings cluster =
        read("ClusterName=Site\nSlurmctldHost=a(10.0.0.1)\nInclude %c.conf\nInclude missing\n");
    assertEquals("[10.0.0.1:7000, b:7000]", cluster.controllers().toString());
  }

  @Test
  void theOldKeysAndAFloatingAddressCount() throws IOException {
    assertEquals(
        "[x:6817, b:6817]",
        read("ControlMachine=a\nControlAddr=x\nBackupController=b\n").controllers().toString());
    assertEquals(
        "[vip:6817]", read("SlurmctldHost=a\nSlurmctldAddr=vip\n").controllers().toString());
  }

  @Test
  void aFaultIsNamed() {
    assertTrue(
        assertThrows(SlurmException.class, () -> read("A=b\n"))
            .getMessage()
            .endsWith("SlurmctldHost is not set"));
    assertTrue(
        assertThrows(SlurmException.class, () -> read("\ufeffSlurmctldHost=a\n"))
            .getMessage()
            .contains("byte-order mark"));
    assertTrue(
        assertThrows(SlurmException.class, () -> read("SlurmctldHost=a\nSlurmctldPort=x\n"))
            .getMessage()
            .contains("SlurmctldPort=x"));
  }
}

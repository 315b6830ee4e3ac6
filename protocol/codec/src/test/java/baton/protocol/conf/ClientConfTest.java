package baton.protocol.conf;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClientConfTest {
  @TempDir private Path folder;

  private ClientConf read(String text) throws IOException {
    return ClientConf.read(Files.writeString(folder.resolve("slurm.conf"), text));
  }

  @Test
  void controllersComeInOrderFromIncludesToo() throws IOException {
    Files.writeString(
        folder.resolve("site.conf"), "slurmctldhost = b # backup\r\nSlurmctldPort=7000-7003\n");
    ClientConf cluster =
        read("ClusterName=Site\nSlurmctldHost=a(10.0.0.1)\nInclude %c.conf\nInclude missing\n");
    assertEquals("[10.0.0.1, b]", cluster.controllers().toString());
    assertEquals(7000, cluster.port());
  }

  @Test
  void anIncludeMayBeBesideTheFileThatNamesItAsIn2205() throws IOException {
    Path site = Files.createDirectory(folder.resolve("site"));
    Files.writeString(site.resolve("all.conf"), "Include ports.conf\n");
    Files.writeString(site.resolve("ports.conf"), "SlurmctldPort=7000\n");
    String text = "SlurmctldHost=a\nInclude site/all.conf\nInclude missing\n";
    assertEquals(7000, read(text).port());
    Files.writeString(folder.resolve("ports.conf"), "SlurmctldPort=8000\n");
    assertEquals(8000, read(text).port());
  }

  @Test
  void theOldKeysAndAFloatingAddressCount() throws IOException {
    assertEquals(
        "[x, b]",
        read("ControlMachine=a\nControlAddr=x\nBackupController=b\n").controllers().toString());
    assertEquals("[vip]", read("SlurmctldHost=a\nSlurmctldAddr=vip\n").controllers().toString());
  }

  @Test
  void timeoutsThatSlurmAcceptsAreUsable() throws IOException {
    ClientConf cluster = read("SlurmctldHost=a\nMessageTimeout=UNLIMITED\nTCPTimeout=0\n");
    assertEquals(65_535, cluster.messageTimeout().toSeconds());
    assertEquals(1, cluster.connectTimeout().toSeconds());
  }

  @Test
  void aFaultIsNamed() {
    assertTrue(
        assertThrows(IOException.class, () -> read("A=b\n"))
            .getMessage()
            .endsWith("SlurmctldHost is not set"));
    assertTrue(
        assertThrows(IOException.class, () -> read("\ufeffSlurmctldHost=a\n"))
            .getMessage()
            .contains("byte-order mark"));
    assertTrue(
        assertThrows(IOException.class, () -> read("SlurmctldHost=a\nSlurmctldPort=x\n"))
            .getMessage()
            .contains("SlurmctldPort=x"));
  }
}

package baton.shadow.takeover;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import baton.protocol.program.TestProgram;
import baton.protocol.type.Release;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What is there counts, not what an administrator remembers of slurmctld's release. */
final class SlurmctldReleaseTest {
  private static final Optional<Release> NONE = Optional.empty();
  private static final Optional<Release> OLD = Optional.of(Release.V22_05);
  private static final Optional<Release> NEW = Optional.of(Release.V24_11);

  @Test
  void aTakeoverIsFromTheOneThatRuns() throws MigrationRefused {
    assertEquals(Release.V24_11, SlurmctldRelease.toTakeOver(NONE, NEW, OLD));
    assertEquals(Release.V24_11, SlurmctldRelease.toTakeOver(NEW, NEW, OLD));
    assertEquals(Release.V22_05, SlurmctldRelease.toTakeOver(NONE, NONE, OLD));
    assertEquals(Release.V22_05, SlurmctldRelease.toTakeOver(OLD, NONE, NONE));
    assertThrows(MigrationRefused.class, () -> SlurmctldRelease.toTakeOver(OLD, NEW, OLD));
    assertThrows(MigrationRefused.class, () -> SlurmctldRelease.toTakeOver(NEW, NONE, OLD));
    assertThrows(MigrationRefused.class, () -> SlurmctldRelease.toTakeOver(NONE, NONE, NONE));
  }

  @Test
  void aHandbackIsForTheOneThatWillBeStarted() throws MigrationRefused {
    assertEquals(Release.V24_11, SlurmctldRelease.toHandBack(NONE, NEW, OLD));
    assertEquals(Release.V22_05, SlurmctldRelease.toHandBack(NONE, NONE, OLD));
    assertThrows(MigrationRefused.class, () -> SlurmctldRelease.toHandBack(NEW, OLD, NEW));
    assertThrows(MigrationRefused.class, () -> SlurmctldRelease.toHandBack(NEW, NONE, OLD));
    assertThrows(MigrationRefused.class, () -> SlurmctldRelease.toHandBack(NONE, NONE, NONE));
  }

  @Test
  void whatIsToldMayBeOlderThanTheProgram() throws MigrationRefused {
    assertEquals(
        Release.V23_11, SlurmctldRelease.toHandBack(Optional.of(Release.V23_11), NEW, OLD));
  }

  @Test
  void theProgramThatACommandStartsIsAsked(@TempDir Path directory)
      throws IOException, InterruptedException {
    Path program =
        TestProgram.write(directory.resolve("slurmctld"), "#!/bin/sh\necho slurm 24.11.5\n");
    assertEquals(NEW, SlurmctldRelease.ofProgram(Optional.of("exec '" + program + "' -f conf")));
    assertEquals(NONE, SlurmctldRelease.ofProgram(Optional.of("ssh ctl start-slurmctld")));
    assertEquals(OLD, SlurmctldRelease.ofVersion("slurm-wlm 22.05.8"));
  }
}

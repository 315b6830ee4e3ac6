package baton.shadow.takeover;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.importer.read.SlurmctldFile;
import baton.importer.read.StateSource;
import baton.importer.write.FileOwner;
import baton.protocol.type.Uid;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The StateSaveLocation while a cluster moves: one that is whole, and marked while it is not
 * slurmctld's.
 */
final class StateSwapTest {
  /** Another user where that is possible: only root may give files away. */
  private static final Uid SLURM = self().equals(Uid.ROOT) ? Uid.of(12345) : self();

  @TempDir Path directory;

  private Path place;

  @BeforeEach
  void fill() throws IOException {
    place = Files.createDirectory(directory.resolve("state"));
    Files.writeString(place.resolve("clustername"), "c1|17");
  }

  private static Uid self() {
    try {
      return Uid.of(FileOwner.of(Path.of("/proc/self")).uid());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private StateSwap filled(String name) throws IOException {
    StateSwap swap = new StateSwap(place, SLURM);
    Files.writeString(swap.next().resolve("clustername"), name);
    return swap;
  }

  @Test
  void theOldOneIsKeptBesideTheNew() throws IOException {
    StateSwap swap = filled("new");
    assertEquals("c1|17", Files.readString(place.resolve("clustername")));
    swap.commit();
    assertEquals("new", Files.readString(place.resolve("clustername")));
    assertEquals("c1|17", Files.readString(swap.before().resolve("clustername")));
  }

  @Test
  void aFileSystemOfItsOwnIsFilledAnew() throws IOException {
    Files.writeString(place.resolve("job_state"), "old jobs");
    Files.createDirectories(place.resolve("hash.1/job.1"));
    StateSwap swap = new StateSwap(place, SLURM, true);
    Files.writeString(swap.next().resolve("clustername"), "new");
    Files.writeString(swap.next().resolve("job_state"), "new jobs");
    swap.commit();
    assertEquals("new", Files.readString(place.resolve("clustername")));
    assertEquals("new jobs", Files.readString(place.resolve("job_state")));
    assertEquals("old jobs", Files.readString(swap.before().resolve("job_state")));
    assertEquals("c1|17", Files.readString(swap.before().resolve("clustername")));
    assertFalse(Files.exists(place.resolve("hash.1")));
    assertFalse(StateSwap.isUsed(place));
    assertEquals(Set.of("clustername", "job_state"), StateSource.of(place).paths());
  }

  /** Such as slurmd's spool below /var/spool. */
  @Test
  void whatOthersKeepThereStaysAsItIs() throws IOException {
    Files.writeString(place.resolve("job_state"), "old jobs");
    Path spool = Files.createDirectories(place.resolve("slurmd/n1/job00001"));
    Path script = Files.writeString(spool.resolve("slurm_script"), "#!/bin/sh");
    Object inode = Files.getAttribute(script, "unix:ino");
    StateSwap swap = filled("new");
    Files.writeString(swap.next().resolve("job_state"), "new jobs");
    swap.commit();
    assertEquals("new jobs", Files.readString(place.resolve("job_state")));
    assertEquals("old jobs", Files.readString(swap.before().resolve("job_state")));
    assertEquals(inode, Files.getAttribute(script, "unix:ino"));
    Files.setLastModifiedTime(place.resolve("slurmd"), FileTime.from(Instant.now().plusSeconds(5)));
    assertFalse(StateSwap.isUsed(place), "slurmd is no slurmctld");
  }

  /**
   * As {@code root:slurm 0770}, or /tmp: slurmctld may write there, and must read its own files.
   */
  @Test
  void filesAreSlurmctldsWhoeverOwnsTheDirectory() throws IOException {
    Files.setPosixFilePermissions(place, PosixFilePermissions.fromString("rwxrwx---"));
    for (boolean inside : List.of(false, true)) {
      StateSwap swap = new StateSwap(place, SLURM, inside);
      Files.writeString(swap.next().resolve("clustername"), "new");
      assertEquals(SLURM.value(), FileOwner.of(swap.next()).uid());
      assertEquals("rwx------", modeOf(swap.next()), "others' directory may be open to all");
      swap.commit();
      assertEquals("rwxrwx---", modeOf(place));
    }
  }

  private static String modeOf(Path path) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
  }

  /** Others' files are neither counted nor waited for, and the copy does not copy itself. */
  @Test
  void aRehearsalCopiesSlurmctldsFilesAlone() throws IOException {
    Files.createDirectories(place.resolve("hash.1/job.1"));
    Files.createDirectories(place.resolve("slurmd/n1"));
    Path copy = Files.createDirectory(place.resolve("baton-rehearsal-1")).resolve("state");
    Rehearsal.copy(place, copy, SlurmctldFile::isOne);
    assertEquals(Set.of("clustername", "hash.1"), Set.of(copy.toFile().list()));
    assertTrue(Files.isDirectory(copy.resolve("hash.1/job.1")));
    Path second = Files.createDirectory(place.resolve("again")).resolve("state");
    Rehearsal.copy(place, second, any -> true);
    assertFalse(Files.exists(second.resolve("again")));
    assertTrue(Files.isDirectory(second.resolve("slurmd/n1")));
  }

  /** The mark in clustername goes last, so that slurmctld does not start on a half of it. */
  @Test
  void whatEndedHalfWayIsDoneAnew() throws IOException {
    Files.writeString(place.resolve("job_state"), "old jobs");
    StateSwap first = new StateSwap(place, SLURM, true);
    Files.writeString(first.next().resolve("job_state"), "new jobs");
    assertThrows(IOException.class, first::commit, "there is no clustername");
    assertEquals("c1|17", Files.readString(place.resolve("clustername")));
    StateSwap second = new StateSwap(place, SLURM, true);
    Files.writeString(second.next().resolve("clustername"), "new");
    Files.writeString(second.next().resolve("job_state"), "newest jobs");
    second.commit();
    assertEquals("newest jobs", Files.readString(place.resolve("job_state")));
    assertEquals("old jobs", Files.readString(first.before().resolve("job_state")));
  }

  @Test
  void whatManyReplaceInAMomentIsKeptApart() throws IOException {
    Set<Path> kept = new HashSet<>();
    for (int i = 0; i < 50; i++) {
      StateSwap swap = new StateSwap(place, SLURM, true);
      Files.writeString(swap.next().resolve("clustername"), "c1|" + i);
      swap.commit();
      kept.add(swap.before());
    }
    assertEquals(50, kept.size());
  }

  @Test
  void whoDiesBetweenTheTwoRenamesLeavesAWayOn() throws IOException {
    Files.move(place, directory.resolve("state.before-20261218T160000.000"));
    Files.createDirectory(directory.resolve("state.next-20261218T160000.000"));
    StateSwap.repair(place);
    assertEquals("c1|17", Files.readString(place.resolve("clustername")));
  }

  /** A swap renames the link's target. Java's own links cannot end in a slash. */
  @Test
  void soDoesOneWhoseDirectoryIsBehindLinks() throws Exception {
    Path etc = Files.createDirectory(directory.resolve("etc"));
    Path link = Files.createSymbolicLink(etc.resolve("spool"), Path.of("../shared"));
    var ln = new ProcessBuilder("ln", "-s", place + "/", directory.resolve("shared").toString());
    assertEquals(0, ln.start().waitFor());
    Files.move(place, directory.resolve("state.before-20261218T160000.000"));
    assertTrue(Site.isPlace(link));
    assertEquals("c1|17", Files.readString(link.resolve("clustername")));
    assertFalse(Site.isPlace(Files.createSymbolicLink(etc.resolve("loop"), Path.of("loop"))));
  }

  @Test
  void whatSlurmctldWroteSinceTellsThatItRan() throws IOException {
    assertFalse(StateSwap.isUsed(place));
    filled("new").commit();
    assertFalse(StateSwap.isUsed(place));
    Path jobs = Files.writeString(place.resolve("job_state"), "jobs");
    Files.setLastModifiedTime(jobs, FileTime.from(Instant.now().plusSeconds(5)));
    assertTrue(StateSwap.isUsed(place));
  }

  @Test
  void whatIsGivenUpLeavesNothing() throws IOException {
    StateSwap swap = filled("new");
    swap.abandon();
    assertFalse(Files.exists(swap.next()));
    assertTrue(Files.exists(place.resolve("clustername")));
  }

  @Test
  void theMarkKeepsNameAndNumber() throws IOException {
    ClusterMark mark = new ClusterMark(place);
    for (ClusterMark.Reason reason : ClusterMark.Reason.values()) {
      mark.set(reason, "c1");
      mark.set(reason, "c1");
      assertEquals(Optional.of(reason), mark.reason());
    }
    assertEquals("c1.runs-on-baton|17", Files.readString(place.resolve("clustername")));
    mark.clear();
    mark.clear();
    assertEquals(Optional.empty(), mark.reason());
    assertEquals("c1|17", Files.readString(place.resolve("clustername")));
  }
}

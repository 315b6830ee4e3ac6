package baton.shadow.takeover.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.conf.ConfOutcome;
import baton.controller.conf.SlurmConf;
import baton.controller.model.ClusterState;
import baton.importer.map.log.LogSource;
import baton.importer.map.log.LoggedRuns;
import baton.protocol.type.Release;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.OptionalLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Why slurmctld did not start, in its own words. */
final class SlurmctldLogTest {
  @TempDir Path directory;

  private Path file;
  private SlurmctldLog log;

  @BeforeEach
  void begin() throws IOException {
    file = Files.writeString(directory.resolve("slurmctld.log"), "fatal: long ago\n");
    log = SlurmctldLog.from(conf("SlurmctldLogFile=" + file), Release.V24_11);
  }

  private SlurmConf conf(String line) throws IOException {
    Path conf = directory.resolve("slurm.conf");
    Files.writeString(
        conf,
        """
        ClusterName=one
        SlurmctldHost=ctl
        SlurmUser=root
        NodeName=n1 CPUs=2
        PartitionName=main Nodes=n1
        """
            + line
            + "\n");
    SlurmConf.Host host = new SlurmConf.Host("ctl", name -> OptionalLong.of(0));
    return assertInstanceOf(ConfOutcome.Loaded.class, SlurmConf.load(conf, Release.V24_11, host))
        .conf();
  }

  private void write(String lines) throws IOException {
    Files.writeString(file, lines, StandardOpenOption.APPEND);
  }

  @Test
  void whatItComplainedOfSinceItWasStartedIsTold() throws IOException {
    assertFalse(log.isFatal());
    assertEquals("It wrote nothing to " + file + ".", log.end());
    write("slurmctld version 24.11.5 started\n");
    assertTrue(log.end().endsWith("\n  slurmctld version 24.11.5 started"), log.end());
    write("error: one\nfatal: Can not recover\u001b[2J, incompatible version\n");
    assertTrue(log.isFatal());
    assertEquals(
        "The end of "
            + file
            + ":\n  error: one\n  fatal: Can not recover?[2J, incompatible version",
        log.end());
  }

  @Test
  void aLogThatWasBegunAnewIsReadFromItsBeginning() throws IOException {
    Files.writeString(file, "fatal: now\n");
    assertTrue(log.isFatal());
  }

  @Test
  void whereThereIsNoFileSystemdHasIt() throws IOException {
    SlurmctldLog none = SlurmctldLog.from(conf(""), Release.V24_11);
    assertFalse(none.isFatal());
    assertTrue(none.end().contains("journalctl"), none.end());
  }

  /** Opening it would wait for a writer, and slurmctld has ended. */
  @Test
  void aNamedPipeIsNotOpened() throws Exception {
    Path pipe = directory.resolve("pipe");
    assertEquals(0, new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor());
    SlurmConf conf = conf("SlurmctldLogFile=" + pipe);
    try {
      assertTimeoutPreemptively(
          Duration.ofSeconds(20),
          () -> {
            assertTrue(SlurmctldLog.isMissing(conf, Release.V24_11));
            LoggedRuns.of(
                SlurmctldLog.whole(conf, Release.V24_11),
                ClusterState.builder().build(),
                Instant.now());
          });
    } finally {
      new RandomAccessFile(pipe.toFile(), "rw").close(); // frees a reader that waits
    }
  }

  @Test
  void aLogThatWasRotatedAwayIsNotMissing() throws IOException {
    SlurmConf conf = conf("SlurmctldLogFile=" + file);
    Files.writeString(file, "");
    assertTrue(SlurmctldLog.isMissing(conf, Release.V24_11));
    Files.writeString(Path.of(file + ".1"), "_job_complete: JobId=7 done\n");
    assertFalse(SlurmctldLog.isMissing(conf, Release.V24_11));
  }

  /** It would be this process's own output. */
  @Test
  void standardOutputIsNoLog() throws IOException {
    SlurmConf conf = conf("SlurmctldLogFile=/dev/stdout");
    assertEquals(LogSource.NONE, SlurmctldLog.whole(conf, Release.V24_11));
  }
}

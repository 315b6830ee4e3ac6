package baton.shadow.takeover;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.conf.SlurmConf;
import baton.protocol.type.Release;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** When a slurmctld has ended of which only the files are seen. */
@Execution(ExecutionMode.CONCURRENT)
final class DistantSlurmctldTest {
  private static final Duration LONG = Duration.ofMinutes(10);

  @TempDir Path directory;

  private boolean end(Duration within, boolean hasQueue, ClusterImport.Step asking)
      throws Exception {
    Site site =
        SlurmctldTest.site(
            directory, "SlurmctldHost=ctl2(127.0.0.2)\nSlurmctldTimeout=4", Optional.empty());
    return new DistantSlurmctld(site, within).end("ctl:6817", hasQueue, asking);
  }

  private void save() throws IOException {
    for (String file : List.of("job", "node", "part", "resv", "trigger")) {
      Files.writeString(directory.resolve(file + "_state"), "saved");
    }
  }

  @Test
  void itsQueueForASlowSlurmdbdIsWaitedFor() throws Exception {
    Path queue = Files.writeString(directory.resolve("dbd.messages"), "old");
    ScheduledExecutorService slurmctld = Executors.newSingleThreadScheduledExecutor();
    try {
      var _ = slurmctld.schedule(() -> Files.writeString(queue, "the last"), 6, TimeUnit.SECONDS);
      assertTrue(end(LONG, true, this::save));
      assertEquals("the last", Files.readString(queue));
    } finally {
      slurmctld.shutdownNow();
    }
  }

  @Test
  void withoutSlurmdbdThereIsNoQueue() throws Exception {
    assertTrue(end(LONG, false, this::save));
  }

  @Test
  void aQueueThatNeverComesPreventsNoMove() throws Exception {
    assertFalse(end(Duration.ofSeconds(3), true, this::save));
  }

  @Test
  void noQueueComesAfterTheLastHeartbeat() throws Exception {
    byte[] beat = ByteBuffer.allocate(16).putLong(Instant.now().getEpochSecond()).array();
    Files.write(directory.resolve("heartbeat"), beat);
    assertFalse(
        assertTimeoutPreemptively(Duration.ofMinutes(1), () -> end(LONG, true, this::save)));
  }

  @Test
  void aReleaseThatGivesItsQueueUpIsNotWaitedForLong() throws Exception {
    SlurmConf conf = SlurmctldTest.site(directory, "", Optional.empty()).conf();
    Site old = new Site(conf, Release.V22_05, directory, Optional.empty(), Optional.empty(), false);
    DistantSlurmctld slurmctld = new DistantSlurmctld(old, LONG);
    assertFalse(
        assertTimeoutPreemptively(
            Duration.ofMinutes(1), () -> slurmctld.end("ctl:6817", true, this::save)));
  }

  @Test
  void itsStateMustCome() {
    assertThrows(IOException.class, () -> end(Duration.ZERO, true, () -> {}));
  }
}

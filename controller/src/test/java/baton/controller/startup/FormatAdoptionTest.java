package baton.controller.startup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.change.Delta;
import baton.controller.apply.change.Reply;
import baton.controller.clock.TimeSource;
import baton.controller.command.Configure;
import baton.controller.fault.ProcessFaultHandler;
import baton.controller.journal.ReplicatedCluster;
import baton.controller.journal.ReplicatorLog;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.Format;
import baton.controller.replication.Replicator;
import baton.controller.replication.group.ReplicationSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class FormatAdoptionTest {
  private static final Duration LEAD_WITHIN = Duration.ofMinutes(1);

  @TempDir private Path data;

  private Replicator<ClusterState, Reply, Delta> start() throws IOException, InterruptedException {
    Replicator<ClusterState, Reply, Delta> replicator =
        Replicator.start(
            ReplicationSettings.alone(data, "formats"),
            new ReplicatedCluster(),
            new ProcessFaultHandler());
    assertTrue(replicator.awaitLeading(LEAD_WITHIN));
    return replicator;
  }

  /** Until all members know a later format the log stays in the one that it began in. */
  @Test
  void aLaterFormatIsUsedOnceAllKnowIt() throws IOException, InterruptedException {
    TimeSource time = TimeSource.system();
    try (Replicator<ClusterState, Reply, Delta> replicator = start()) {
      ReplicatorLog log = new ReplicatorLog(replicator, time);
      new FormatAdoption(log, () -> Format.V1, time).adopt();
      ClusterConfig config = ClusterConfig.builder().clusterName("formats").build();
      log.submit(Configure.builder().time(log.now()).config(config).build())
          .toCompletableFuture()
          .join();
      assertEquals(Format.V1, log.state().facts().format());
      new FormatAdoption(log, Format::newest, time).adopt();
      assertEquals(Format.newest(), log.state().facts().format());
    }
    try (Replicator<ClusterState, Reply, Delta> replicator = start()) {
      ClusterState state = replicator.state();
      assertEquals("formats", state.config().clusterName());
      assertEquals(Format.newest(), state.facts().format());
    }
  }
}

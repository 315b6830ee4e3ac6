package baton.controller.released;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.DeltaAudit;
import baton.controller.apply.change.Delta;
import baton.controller.apply.change.Reply;
import baton.controller.journal.ReplicatedCluster;
import baton.controller.model.ClusterState;
import baton.controller.replication.state.Applied;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * What a released Baton acknowledged means the same for ever: its log leads to the states that it
 * led to then. A rule that is another one now is a {@code
 * baton.controller.apply.change.FormatRule}.
 */
final class ReleasedLogTest {
  private static final Path RELEASED = Path.of("src", "test", "released");

  static List<Path> logs() throws IOException {
    try (Stream<Path> files = Files.walk(RELEASED)) {
      return files.filter(file -> file.toString().endsWith(".log.gz")).sorted().toList();
    }
  }

  @ParameterizedTest
  @MethodSource("logs")
  void aReleasedLogLeadsWhereItLed(Path file) throws IOException {
    assertEquals(Files.readAllLines(ReleasedLog.digestsOf(file)), ReleasedLog.read(file).digests());
  }

  @ParameterizedTest
  @MethodSource("logs")
  void whoFollowsAReleasedLogByItsDeltasHasTheSameState(Path file) throws IOException {
    ReplicatedCluster replicated = new ReplicatedCluster();
    ClusterState state = replicated.initial();
    for (byte[] command : ReleasedLog.read(file).commands()) {
      Applied<ClusterState, Reply, Delta> applied = replicated.apply(state, command);
      DeltaAudit.check(state, applied.delta(), applied.next());
      state = applied.next();
    }
  }

  @Test
  void thereAreLogsOfEachReleasedFormat() throws IOException {
    for (String commit : List.of("3837521", "8255dd01", "4bda6d68")) {
      assertTrue(logs().stream().anyMatch(file -> file.startsWith(RELEASED.resolve(commit))));
    }
  }
}

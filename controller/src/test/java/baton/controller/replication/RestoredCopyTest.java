package baton.controller.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.fault.RecordingFaultHandler;
import baton.controller.replication.group.ReplicationSettings;
import baton.controller.replication.membership.ControllerGroup;
import baton.controller.snapshot.DurableFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Data directories that are put back from an older copy, and lack what they had acknowledged. */
@Order(3)
@Execution(ExecutionMode.CONCURRENT)
final class RestoredCopyTest {
  private static final int LINES = 20;

  @TempDir private Path directory;
  private Controllers group;

  @BeforeEach
  void open() {
    group = new Controllers(directory.resolve("now"));
  }

  @AfterEach
  void stop() throws Exception {
    group.stop();
  }

  private void append(int lines) throws Exception {
    for (int i = 0; i < lines; i++) {
      group.append();
    }
  }

  /** Copies the directory of a member that is stopped. */
  private void keep(String id) throws IOException {
    copy(group.data(id), directory.resolve("kept").resolve(id));
  }

  private void putBack(String id) throws IOException {
    DurableFile.deleteTree(group.data(id));
    copy(directory.resolve("kept").resolve(id), group.data(id));
  }

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> all = Files.walk(from)) {
      for (Path one : all.toList()) {
        Path copy = to.resolve(from.relativize(one));
        if (Files.isDirectory(one)) {
          Files.createDirectories(copy);
        } else {
          Files.copy(one, copy);
        }
      }
    }
  }

  @Test
  void aMemberGetsAgainWhatItHadAcknowledged() throws Exception {
    group.form("a", "b", "c");
    append(LINES);
    group.awaitSame();
    String restored = group.follower();
    group.end(restored);
    keep(restored);
    group.start(restored);
    append(LINES);
    group.awaitSame();
    group.end(restored);
    putBack(restored);
    group.start(restored);
    group.awaitSame();
    append(1);
    group.awaitSame();
  }

  /** What was acknowledged is on the machine that is down, and was on the one put back. */
  @Test
  void aMemberDoesNotVoteForOneThatLacksWhatItHadAcknowledged() throws Exception {
    group.form("a", "b", "c");
    append(LINES);
    group.awaitSame();
    String leader = group.leader();
    String restored = group.follower();
    String behind =
        group.ids().stream()
            .filter(id -> !id.equals(leader) && !id.equals(restored))
            .findFirst()
            .orElseThrow();
    group.end(restored);
    keep(restored);
    group.start(restored);
    group.awaitSame();
    group.end(behind);
    append(LINES);
    group.end(restored);
    putBack(restored);
    ControllerGroup place =
        OwnAddress.listen(() ->
            ControllerGroup.enter(group.options(restored), group.trust(), System.err::println));
    group.end(leader);
    group.start(behind);
    Replicator<Notebook.Page, Long, String> replica =
        place.start(
            ReplicationSettings.alone(group.data(restored), "test")
                .withSnapshots(1000, 2)
                .withElections(Controllers.ELECTION_MILLIS),
            new Notebook(),
            new RecordingFaultHandler());
    try {
      place.begin(replica);
      Thread.sleep(5L * Controllers.ELECTION_MILLIS);
      assertTrue(!replica.isLeader() && !group.isLeader(behind), "one that lacks lines leads");
      group.start(leader);
      group.await("one leads", () -> group.isLeader(leader));
      group.await("it has all", () -> replica.state().lines().size() == group.lines());
    } finally {
      replica.close();
      place.close();
    }
  }

  /**
   * A majority was put back; what the third has beyond that is set aside, not mixed in. On a busy
   * machine the majority may lose its leader meanwhile: then the third can lead, and all have what
   * it has.
   */
  @Test
  void whoIsAheadOfARestoredMajorityFollowsIt() throws Exception {
    group.form("a", "b", "c");
    append(LINES);
    group.awaitSame();
    for (String id : group.ids()) {
      group.end(id);
      keep(id);
    }
    for (String id : group.ids()) {
      group.start(id);
    }
    for (int i = 0; i < LINES; i++) {
      group.append(Notebook.append("lost with the copies"));
    }
    group.await("c has it", () -> group.count("c") == 2 * LINES);
    Controllers.get(group.member("c").replicator().takeSnapshot());
    for (String id : group.ids()) {
      group.end(id);
    }
    for (String id : List.of("a", "b")) {
      putBack(id);
      group.start(id);
    }
    group.await("one leads", () -> group.leaderQuietly().isPresent());
    group.start("c");
    group.await("all have the same", () -> areSame(restartIfEnded("c")));
  }

  /** As systemd does with one that asked nobody who could tell, and cannot follow. */
  private String restartIfEnded(String id) {
    if (group.fatalFaults(id).isEmpty()) {
      return id;
    }
    try {
      group.end(id);
      group.start(id);
      return id;
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }

  private boolean areSame(String last) {
    int lines = group.count(last);
    return (lines == LINES || lines == 2 * LINES)
        && group.ids().stream().allMatch(id -> group.count(id) == lines);
  }

  @Test
  void aWholeGroupGoesOnFromCopiesOfOneMoment() throws Exception {
    group.form("a", "b", "c");
    append(LINES);
    group.awaitSame();
    for (String id : group.ids()) {
      group.end(id);
      keep(id);
    }
    for (String id : group.ids()) {
      group.start(id);
    }
    group.append(Notebook.append("lost with the copy"));
    for (String id : group.ids()) {
      group.end(id);
    }
    for (String id : group.ids()) {
      putBack(id);
      group.start(id);
    }
    group.await("one leads", () -> group.leaderQuietly().isPresent());
    Map<String, Integer> counts = new HashMap<>();
    group.await(
        "all have the copy's lines",
        () -> {
          group.ids().forEach(id -> counts.put(id, group.count(id)));
          return counts.values().stream().allMatch(count -> count == LINES);
        });
    for (String id : group.ids()) {
      assertEquals(List.of(), group.fatalFaults(id), id);
    }
  }
}

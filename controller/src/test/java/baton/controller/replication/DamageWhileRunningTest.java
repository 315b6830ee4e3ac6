package baton.controller.replication;

import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.model.BlobId;
import baton.controller.replication.DamagedMemberTest.Damage;
import baton.controller.replication.storage.DirectoryLock;
import baton.controller.snapshot.BlobStore;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * A member that finds its data damaged while it runs notes it and stops; another leads, and the
 * next start replaces it.
 */
@Execution(ExecutionMode.CONCURRENT)
final class DamageWhileRunningTest {
  @TempDir private Path directory;
  private Controllers group;

  @BeforeEach
  void open() throws Exception {
    group = new Controllers(directory, Controllers.CALM_ELECTION_MILLIS);
    group.formAndNoteVoters("a", "b", "c");
    group.append();
    group.appendBlob();
    group.awaitSame();
  }

  @AfterEach
  void stop() throws Exception {
    group.stop();
  }

  @Test
  void aBlobThatCannotBeRead() throws Exception {
    BlobId script = BlobStore.idOf(Controllers.SCRIPT.getBytes(StandardCharsets.UTF_8));
    String victim = group.leader();
    Controllers.get(group.member(victim).replicator().takeSnapshot()); // it is on disk then
    Damage.FLIPPED_BLOBS.apply(group.data(victim));
    assertThrows(IOException.class, () -> group.member(victim).replicator().blob(script));
    assertStopsAndIsReplaced(victim, script.value());
    assertTrue(group.member(victim).replicator().blob(script).isPresent());
  }

  @Test
  void aSnapshotThatIsToBeSent() throws Exception {
    String behind = group.follower();
    group.end(behind);
    group.append(); // what it lacks is in the segment that goes
    List<String> others = group.ids().stream().filter(id -> !id.equals(behind)).toList();
    String next = others.get(group.isLeader(others.get(0)) ? 1 : 0);
    group.awaitLeads(next); // a new term begins a new segment of the log, so that the old can go
    group.append();
    for (int i = 0; i < 2; i++) {
      group.await(
          "both have it, so that the snapshots differ",
          () -> others.stream().allMatch(id -> group.count(id) == group.lines()));
      for (String id : others) {
        Controllers.get(group.member(id).replicator().takeSnapshot());
      }
      group.append();
    }
    group.await("the log has gone", () -> others.stream().noneMatch(this::hasFirstSegment));
    String victim = group.leader();
    Damage.FLIPPED_SNAPSHOTS.apply(group.data(victim));
    group.start(behind);
    assertStopsAndIsReplaced(victim, "snapshot-");
  }

  private void assertStopsAndIsReplaced(String victim, String damaged) throws Exception {
    String name = group.name(victim);
    group.await("it stops", () -> !group.fatalFaults(victim).isEmpty() && hasStopped(victim));
    String note = Files.readString(root(victim).resolve("damage"));
    assertTrue(note.contains(damaged), note);
    assertNotEquals(victim, group.leader(), "another leads");
    group.append();
    group.end(victim);
    group.start(victim);
    group.awaitSame();
    assertNotEquals(name, group.name(victim), "it has another name");
  }

  private boolean hasStopped(String id) {
    try {
      DirectoryLock.take(group.data(id)).close();
      return true;
    } catch (IOException inUse) {
      return false;
    }
  }

  private boolean hasFirstSegment(String id) {
    try (Stream<Path> files = Files.list(root(id).resolve("current"))) {
      return files.anyMatch(file -> file.getFileName().toString().startsWith("log_0-"));
    } catch (IOException changing) {
      return true;
    }
  }

  /** Returns the directory of its replica. */
  private Path root(String id) throws IOException {
    try (Stream<Path> files = Files.list(group.data(id))) {
      return files.filter(file -> Files.exists(file.resolve("current"))).findFirst().orElseThrow();
    }
  }
}

package baton.controller.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import baton.controller.clock.Background;
import baton.controller.fault.Quarantine;
import baton.controller.fault.RecordingFaultHandler;
import baton.controller.replication.group.InProcessNetwork;
import baton.controller.replication.group.ReplicationSettings;
import baton.controller.replication.proposal.PendingCommands;
import baton.controller.replication.state.ChangeFeed;
import baton.controller.replication.storage.ReceivedSnapshot.Forcing;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageDirectory;
import org.apache.ratis.util.LifeCycle;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Ratis pauses the state machine when a snapshot from the leader is whole, and then puts it into
 * the place of the old state. What is not on disk by then can be lost, and with it the only copy.
 */
final class ForcedSnapshotTest {
  @TempDir private Path group;
  private final RecordingFaultHandler faults = new RecordingFaultHandler();
  private final Quarantine quarantine = new Quarantine(faults, System::nanoTime);
  private final ExecutorService background = Background.thread("background");
  private final ChangeFeed<Notebook.Page, String> feed = new ChangeFeed<>(quarantine);

  @BeforeEach
  void receive() throws IOException {
    Files.createDirectories(group.resolve("current"));
    for (String name : List.of("snapshot-2-20", "packs/pack-1", "packs/pack-2")) {
      Path file = group.resolve("tmp/snapshot-request").resolve(name);
      Files.createDirectories(file.getParent());
      Files.writeString(file, name);
    }
  }

  @AfterEach
  void stop() {
    feed.close();
    Background.stop(background);
    faults.assertNone();
  }

  @Test
  void allThatWasReceivedIsOnDiskBeforeItTakesItsPlace() throws IOException {
    Set<Path> forced = ConcurrentHashMap.newKeySet();
    RatisStateMachine<Notebook.Page, Long, String> member = start(forced::add);
    member.pause();
    try (Stream<Path> received = Files.walk(group.resolve("tmp"))) {
      assertEquals(received.collect(Collectors.toSet()), forced);
    }
    member.close();
  }

  @Test
  void whatCannotBeForcedDoesNotTakeItsPlace() throws IOException {
    RatisStateMachine<Notebook.Page, Long, String> member =
        start(path -> {
          throw new IOException("the disk fails");
        });
    assertThrows(UncheckedIOException.class, member::pause);
    assertEquals(LifeCycle.State.RUNNING, member.getLifeCycleState());
    member.close();
  }

  private RatisStateMachine<Notebook.Page, Long, String> start(Forcing disk) throws IOException {
    RatisStateMachine<Notebook.Page, Long, String> member =
        new RatisStateMachine<>(
            ReplicationSettings.alone(group, "test")
                .withMembers("a", List.of("a", "b"), new InProcessNetwork()),
            new Notebook(),
            new RatisStateMachine.Proposer<>(
                ClientId.randomId(),
                new PendingCommands<>(1, 1, 1, System::nanoTime, Runnable::run)),
            feed,
            background,
            new RatisStateMachine.FaultSinks(faults, quarantine),
            disk);
    RaftStorageDirectory directory =
        proxy(RaftStorageDirectory.class, group.resolve("sm").toFile());
    member.initialize(null, null, proxy(RaftStorage.class, directory));
    return member;
  }

  /** Answers all that it is asked alike. */
  private static <T> T proxy(Class<T> type, Object answer) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(), new Class<?>[] {type}, (self, method, arguments) -> answer));
  }
}

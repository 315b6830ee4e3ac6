package baton.controller.replication.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.replication.OwnAddress;
import baton.controller.replication.control.AuthenticatingEndpoint;
import baton.controller.replication.identity.MemberIdentity;
import baton.controller.replication.identity.PeerAddress;
import baton.controller.replication.identity.Trust;
import baton.controller.replication.peer.PeerNetwork;
import baton.controller.replication.peer.SharedSeal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One group comes out of empty directories, or none; never two. */
final class GroupBootstrapTest {
  private static final UUID ALONE = UUID.nameUUIDFromBytes(new byte[] {1});
  private static final long PATIENCE_SECONDS = 300;

  @TempDir private Path directory;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final Trust trust = new SharedSeal();
  private final Map<String, LinkedBlockingQueue<String>> said = new ConcurrentHashMap<>();
  private final Map<String, Future<ControllerGroup>> entering = new LinkedHashMap<>();
  private final Map<String, String> peers = new LinkedHashMap<>();

  @BeforeEach
  void chooseAddresses() {
    for (String id : List.of("a", "b", "c")) {
      peers.put(id, OwnAddress.next());
    }
  }

  @AfterEach
  void stop() throws Exception {
    threads.shutdownNow();
    for (Future<ControllerGroup> one : entering.values()) {
      try {
        one.get(PATIENCE_SECONDS, TimeUnit.SECONDS).close();
      } catch (ExecutionException interruptedOrRefused) {
        // it has closed its port itself
      }
    }
  }

  private Path data(String id) {
    return directory.resolve(id);
  }

  private void start(String id, Map<String, String> list) {
    said.put(id, new LinkedBlockingQueue<>());
    GroupOptions options =
        new GroupOptions(data(id), Optional.of(id), list, Optional.empty(), ALONE);
    Callable<ControllerGroup> enter =
        () -> ControllerGroup.enter(options, trust, said.get(id)::add);
    entering.put(id, threads.submit(() -> OwnAddress.listen(enter)));
  }

  /** Waits until a controller says something that has these words. */
  private void awaitWord(String id, String words) throws InterruptedException {
    List<String> all = new ArrayList<>();
    while (all.isEmpty() || !all.getLast().contains(words)) {
      String next = said.get(id).poll(PATIENCE_SECONDS, TimeUnit.SECONDS);
      assertTrue(next != null, () -> id + " never said " + words + ", but " + all);
      all.add(next);
    }
  }

  private GroupRefused refusal(String id) {
    Future<ControllerGroup> one = entering.get(id);
    ExecutionException failed =
        assertThrows(ExecutionException.class, () -> one.get(PATIENCE_SECONDS, TimeUnit.SECONDS));
    return assertInstanceOf(GroupRefused.class, failed.getCause());
  }

  private long records() {
    return peers.keySet().stream()
        .filter(id -> Files.exists(data(id).resolve(MemberIdentity.FILE)))
        .count();
  }

  @Test
  void nothingIsFoundedWhileOneIsMissing() throws Exception {
    start("a", peers);
    start("b", peers);
    awaitWord("a", "waiting for c=");
    awaitWord("b", "waiting for c=");
    assertEquals(0, records());
    start("c", peers);
    awaitWord("a", "creating a group");
    assertEquals(1, entered("a"));
  }

  @Test
  void whoHasOnlyOpenedItsPortIsMissing() throws Exception {
    GroupOptions options =
        new GroupOptions(data("b"), Optional.of("b"), peers, Optional.empty(), ALONE);
    GroupEntry entry = GroupEntry.read(options, trust, words -> {});
    try (PeerNetwork _ =
        OwnAddress.listen(() ->
            new PeerNetwork(
                PeerAddress.resolve(entry.address()),
                new AuthenticatingEndpoint(trust),
                entry.certificate()))) {
      start("a", peers);
      start("c", peers);
      awaitWord("a", "waiting for b=" + peers.get("b") + " (this controller is starting)");
      assertEquals(0, records());
    }
  }

  /** Waits until a controller has its place, and returns how many directories name one. */
  private long entered(String id) throws Exception {
    entering.get(id).get(PATIENCE_SECONDS, TimeUnit.SECONDS);
    return records();
  }

  @Test
  void whoIsNotTheFirstOfTheListWaits() throws Exception {
    start("b", peers);
    start("c", peers);
    awaitWord("b", "waiting for a=");
    awaitWord("c", "waiting for a=");
    start("a", peers);
    assertEquals(1, entered("a"));
    // the founder's replica does not run here, so the others go on waiting
    awaitWord("b", "starting");
    awaitWord("c", "starting");
    assertEquals(1, records());
  }

  @Test
  void differentListsFoundNothing() throws Exception {
    Map<String, String> other = new LinkedHashMap<>();
    other.put("b", peers.get("b"));
    other.put("a", peers.get("a"));
    other.put("c", peers.get("c"));
    start("a", peers);
    start("b", other);
    start("c", peers);
    awaitWord("a", "b was started with different --peers");
    awaitWord("b", "was started with different --peers");
    assertEquals(0, records());
  }

  @Test
  void whoHasJobsFoundsTheGroup() throws Exception {
    Map<String, String> list = new LinkedHashMap<>();
    list.put("a", peers.get("a"));
    list.put("0", peers.get("b"));
    Files.createDirectories(data("0").resolve(ALONE.toString()));
    start("a", list);
    start("0", list);
    awaitWord("0", "creating a group");
    entering.get("0").get(PATIENCE_SECONDS, TimeUnit.SECONDS);
    awaitWord("a", "starting");
  }

  @Test
  void aDirectoryWithJobsKeepsItsName() {
    Map<String, String> list = Map.of("a", peers.get("a"), "b", peers.get("b"));
    assertTrue(data("a").resolve(ALONE.toString()).toFile().mkdirs());
    start("a", list);
    assertTrue(refusal("a").getMessage().endsWith("start it with --id 0"));
  }

  @Test
  void aRecordOfAnotherIdIsRefused() throws Exception {
    MemberIdentity recorded = MemberIdentity.found(ALONE, "b", peers, Instant.now());
    recorded.save(data("a"));
    start("a", peers);
    String refusal = refusal("a").getMessage();
    assertTrue(refusal.contains("is the data of controller b at "), refusal);
    assertTrue(refusal.endsWith("List it as b in --peers"), refusal);
  }

  /** A service that began alone is known by its host's name; the list may call it otherwise. */
  @Test
  void whoWasAloneGrowsUnderAnotherNameOfTheSameAddress() throws Exception {
    MemberIdentity recorded =
        MemberIdentity.found(ALONE, "ctl", Map.of("ctl", peers.get("a")), Instant.now());
    recorded.save(data("a"));
    start("a", peers);
    ControllerGroup group = entering.get("a").get(PATIENCE_SECONDS, TimeUnit.SECONDS);
    assertEquals("ctl", group.id());
    assertEquals(Set.of("ctl", "b", "c"), group.identity().peers().keySet());
    awaitWord("a", "the group knows this controller as ctl, not a");
  }
}

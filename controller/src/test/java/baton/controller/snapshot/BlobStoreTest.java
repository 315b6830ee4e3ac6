package baton.controller.snapshot;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.fault.RecordingFaultHandler;
import baton.controller.model.BlobId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class BlobStoreTest {

  private static final byte[] SCRIPT = "#!/bin/sh\nhostname\n".getBytes(StandardCharsets.UTF_8);
  private static final byte[] OTHER = "#!/bin/sh\ntrue\n".getBytes(StandardCharsets.UTF_8);
  private static final BlobId SCRIPT_ID = BlobStore.idOf(SCRIPT);
  private static final BlobId OTHER_ID = BlobStore.idOf(OTHER);
  private static final int PACK_BYTES = 1 << 16;

  @TempDir Path directory;
  private final RecordingFaultHandler faults = new RecordingFaultHandler();

  @Test
  void namesAreSha256() {
    assertEquals(
        "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855",
        BlobStore.idOf(new byte[0]).value());
  }

  @Test
  void readsBackBeforeAndAfterItIsInAFile() throws IOException {
    byte[] large = random(3, 3_000_000);
    try (BlobStore store = open()) {
      store.put(SCRIPT_ID, SCRIPT, 1);
      store.put(BlobStore.idOf(large), large, 2);
      store.put(BlobStore.idOf(new byte[0]), new byte[0], 3);
      assertArrayEquals(SCRIPT, store.get(SCRIPT_ID).orElseThrow());
      store.force();
      assertEquals(0, store.pending());
      assertArrayEquals(SCRIPT, store.get(SCRIPT_ID).orElseThrow());
      assertArrayEquals(large, store.get(BlobStore.idOf(large)).orElseThrow());
      assertArrayEquals(new byte[0], store.get(BlobStore.idOf(new byte[0])).orElseThrow());
      assertEquals(Optional.empty(), store.get(OTHER_ID));
    }
    faults.assertNone();
  }

  @Test
  void aStartFindsWhatWasForcedAndNothingElse() throws IOException {
    try (BlobStore store = open()) {
      store.put(SCRIPT_ID, SCRIPT, 1);
      store.force();
      store.put(OTHER_ID, OTHER, 2);
    }
    Path received = Files.createFile(directory.resolve("pack-1-of-ratis.md5"));
    try (BlobStore store = open()) {
      assertArrayEquals(SCRIPT, store.get(SCRIPT_ID).orElseThrow());
      assertEquals(Optional.empty(), store.get(OTHER_ID), "the log brings it again");
      assertFalse(Files.exists(received));
      assertEquals(1, files().size());
    }
  }

  @Test
  void collectsOnlyWhatNobodyNeeds() throws IOException {
    try (BlobStore store = open()) {
      store.put(SCRIPT_ID, SCRIPT, 5);
      store.put(OTHER_ID, OTHER, 6);
      store.force();
      assertEquals(0, store.collect(5), "the entries are in no snapshot yet");
      store.needed(List.of(SCRIPT_ID), 10);
      assertEquals(1, store.collect(10));
      assertTrue(store.get(SCRIPT_ID).isPresent());
      assertEquals(Optional.empty(), store.get(OTHER_ID));
      store.put(SCRIPT_ID, SCRIPT, 12);
      assertEquals(0, store.collect(12), "put again by a later entry");
      assertEquals(1, store.collect(13));
    }
    faults.assertNone();
  }

  /** A queue of a thousand jobs that moves on, with a snapshot every ten of them. */
  @Test
  void neitherFilesNorBytesGrowWhileTheNeededStayAsMany() throws IOException {
    Deque<BlobId> needed = new ArrayDeque<>();
    Random random = new Random(7);
    int mostFiles = 0;
    long mostBytes = 0;
    try (BlobStore store = open()) {
      for (int i = 1; i <= 6000; i++) {
        byte[] blob = random(i, 50 + random.nextInt(500));
        store.put(BlobStore.idOf(blob), blob, i);
        needed.add(BlobStore.idOf(blob));
        if (needed.size() > 1000) {
          needed.remove();
        }
        if (i % 10 == 0) {
          snapshot(store, needed, i);
          mostFiles = Math.max(mostFiles, files().size());
          mostBytes = Math.max(mostBytes, bytes());
        }
      }
      for (BlobId id : needed) {
        assertTrue(store.get(id).isPresent());
      }
    }
    assertTrue(mostFiles < 50, mostFiles + " files");
    assertTrue(mostBytes < 1000 * 350 * 2 + 2 * PACK_BYTES, mostBytes + " bytes");
    faults.assertNone();
  }

  private static void snapshot(BlobStore store, Iterable<BlobId> needed, int index)
      throws IOException {
    store.force();
    store.needed(needed, index);
    store.collect(index);
    store.deleteReplaced(Set.of());
  }

  @Test
  void whatIsBeingSentStaysAndIsReplacedAllTheSame() throws IOException {
    try (BlobStore store = open()) {
      store.put(SCRIPT_ID, SCRIPT, 1);
      store.put(OTHER_ID, OTHER, 1);
      store.force();
      Set<Path> sent = store.packs().stream().map(BlobStore.Pack::path).collect(Collectors.toSet());
      store.needed(List.of(SCRIPT_ID), 2);
      assertEquals(1, store.collect(2));
      store.deleteReplaced(sent);
      assertTrue(files().containsAll(sent));
      assertTrue(store.packs().stream().noneMatch(pack -> sent.contains(pack.path())));
      store.deleteReplaced(Set.of());
      assertEquals(1, files().size());
      assertArrayEquals(SCRIPT, store.get(SCRIPT_ID).orElseThrow());
    }
  }

  /** The steps of a collection, as a process leaves them that dies after each. */
  @Test
  void aStartAfterAnyStepHasAllThatIsNeeded() throws IOException {
    try (BlobStore store = open()) {
      store.put(SCRIPT_ID, SCRIPT, 1);
      store.put(OTHER_ID, OTHER, 1);
      store.force();
      store.needed(List.of(SCRIPT_ID), 2);
      store.collect(2);
    }
    List<Path> both = files();
    assertEquals(2, both.size());
    Path old = both.get(0);
    Path copy = both.get(1);
    byte[] whole = Files.readAllBytes(copy);
    Path unfinished = directory.resolve("pack-1.tmp");
    Files.delete(copy);
    for (int length : new int[] {0, whole.length / 2, whole.length}) {
      Files.write(unfinished, Arrays.copyOf(whole, length));
      assertHasTheScriptAlone(List.of(old));
    }
    Files.write(copy, whole);
    assertHasTheScriptAlone(both);
    Files.delete(old);
    assertHasTheScriptAlone(List.of(copy));
  }

  private void assertHasTheScriptAlone(List<Path> found) throws IOException {
    try (BlobStore store = open()) {
      assertEquals(List.of(), store.damaged());
      assertEquals(found, files());
      assertArrayEquals(SCRIPT, store.get(SCRIPT_ID).orElseThrow());
    }
  }

  @Test
  void whoReadsWhileBlobsMoveFindsThem() throws Exception {
    AtomicBoolean ended = new AtomicBoolean();
    try (BlobStore store = open()) {
      store.put(SCRIPT_ID, SCRIPT, 0);
      Thread reader =
          new Thread(() -> {
            try {
              while (!ended.get()) {
                assertArrayEquals(SCRIPT, store.get(SCRIPT_ID).orElseThrow());
              }
            } catch (IOException | RuntimeException | AssertionError e) {
              faults.fatal("it was not found", e);
            }
          });
      reader.start();
      for (int i = 1; i < 300; i++) {
        byte[] blob = random(i, 100);
        store.put(BlobStore.idOf(blob), blob, i);
        snapshot(store, List.of(SCRIPT_ID), i);
      }
      ended.set(true);
      reader.join();
    }
    faults.assertNone();
  }

  @Test
  void aDamagedPackIsFoundAndWhatIsWholeOfItIsSaved() throws IOException {
    try (BlobStore store = open()) {
      store.put(SCRIPT_ID, SCRIPT, 1);
      store.put(OTHER_ID, OTHER, 2);
      store.force();
    }
    Path pack = files().get(0);
    byte[] whole = Files.readAllBytes(pack);
    for (int i = 0; i < whole.length; i++) {
      byte[] damaged = whole.clone();
      damaged[i] ^= 0x55;
      assertHasOneAtLeast(pack, damaged);
    }
    for (int length = 0; length < whole.length; length++) {
      Files.write(pack, Arrays.copyOf(whole, length));
      try (BlobStore store = open()) {
        assertEquals(List.of(pack), store.damaged());
      }
    }
  }

  private void assertHasOneAtLeast(Path pack, byte[] damaged) throws IOException {
    for (Path file : files()) {
      Files.delete(file);
    }
    Files.write(pack, damaged);
    try (BlobStore store = open()) {
      assertEquals(List.of(pack), store.damaged());
      store.salvage();
      assertEquals(List.of(), store.damaged());
      assertTrue(store.has(SCRIPT_ID) || store.has(OTHER_ID));
      if (store.has(SCRIPT_ID)) {
        assertArrayEquals(SCRIPT, store.get(SCRIPT_ID).orElseThrow());
      }
    }
  }

  @Test
  void whatIsDamagedLaterIsNotBelieved() throws IOException {
    try (BlobStore store = open()) {
      store.put(SCRIPT_ID, SCRIPT, 1);
      store.force();
      Path pack = store.pathOf(SCRIPT_ID);
      byte[] bytes = Files.readAllBytes(pack);
      bytes[bytes.length - 10] ^= 0x55;
      Files.write(pack, bytes);
      assertTrue(
          assertThrows(SnapshotDamagedException.class, () -> store.get(SCRIPT_ID))
              .getMessage()
              .contains(SCRIPT_ID.value()));
      Files.delete(pack);
      assertThrows(SnapshotDamagedException.class, () -> store.get(SCRIPT_ID));
    }
  }

  @Test
  void refusesNamesThatAreNotDigestsAndContentThatIsTooLong() throws IOException {
    try (BlobStore store = open()) {
      assertThrows(IllegalArgumentException.class, () -> store.get(BlobId.of("../../etc/passwd")));
      assertThrows(
          IllegalArgumentException.class,
          () -> store.put(SCRIPT_ID, new byte[BlobStore.Limits.DEFAULT.maxBlobBytes() + 1], 1));
    }
  }

  @Test
  void aFullDiskIsReportedAndLosesNothing() throws Exception {
    try (BlobStore store = open()) {
      Files.createDirectory(directory.resolve("pack-0.tmp"));
      store.put(SCRIPT_ID, SCRIPT, 1);
      assertThrows(IOException.class, store::force);
      assertArrayEquals(SCRIPT, store.get(SCRIPT_ID).orElseThrow());
      assertEquals(1, faults.reportedFaults().size());
      forceUntilItWorks(store);
      assertArrayEquals(SCRIPT, store.get(SCRIPT_ID).orElseThrow());
      assertEquals(0, store.pending());
    }
  }

  private static void forceUntilItWorks(BlobStore store) throws InterruptedException {
    for (int attempt = 0; attempt < 100; attempt++) {
      try {
        store.force();
        return;
      } catch (IOException e) {
        Thread.sleep(100);
      }
    }
    throw new AssertionError("the store did not recover");
  }

  private BlobStore open() throws IOException {
    return new BlobStore(directory, new BlobStore.Limits(16 << 20, 64 << 20, PACK_BYTES), faults);
  }

  private static byte[] random(int seed, int length) {
    byte[] bytes = new byte[length];
    new Random(seed).nextBytes(bytes);
    return bytes;
  }

  /** Returns the packs, oldest first. */
  private List<Path> files() throws IOException {
    try (Stream<Path> all = Files.list(directory)) {
      return all.filter(PackFile::isName)
          .sorted((a, b) -> Long.compare(PackFile.numberOf(a), PackFile.numberOf(b)))
          .toList();
    }
  }

  private long bytes() throws IOException {
    long sum = 0;
    for (Path file : files()) {
      sum += Files.size(file);
    }
    return sum;
  }
}

package baton.controller.snapshot;

import baton.controller.fault.FaultHandler;
import baton.controller.model.BlobId;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Scripts and environments of jobs, outside the heap: many in a file ({@link PackFile}), each named
 * by the SHA-256 of its content (ADR 0021). Where each one is stands in memory, and is read from
 * the packs at a start.
 *
 * <p>A blob comes with the log entry that first names it, and the log's fsync covers it. So it is
 * written later, by a thread of the store, and forced to disk only before the snapshot that lets
 * the log go; until it is written, reads are answered from memory. A process that dies loses what
 * was not forced, and gets it again from the log.
 *
 * <p>Thread-safe. Content is not to be changed once handed over or received.
 */
public final class BlobStore implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(BlobStore.class);
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** So many packs of about one size become one: a blob is copied once for each size. */
  private static final int ALIKE = 4;

  private final Path directory;
  private final Limits limits;
  private final FaultHandler faults;
  private final Thread writer;

  /** Held by who changes packs that are whole: one at a time forces, collects or deletes. */
  private final Object packing = new Object();

  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();

  // guarded by lock
  private final Map<BlobId, Location> places = new HashMap<>();
  private final Deque<BlobId> waiting = new ArrayDeque<>();
  private final List<PackFile> whole = new ArrayList<>();
  private long nextNumber;
  private long put;
  private long written;
  private long waitingBytes;
  private IOException writeFailure;
  private boolean closed;

  /** What is written to; used by the writer, and taken from it by who forces. Guarded by itself. */
  private final Deque<PackWriter> unforced = new ArrayDeque<>();

  // guarded by packing
  /** Packs that others have replaced, but that may be being sent. */
  private final List<PackFile> replaced = new ArrayList<>();

  private final List<Path> damaged = new ArrayList<>();
  private boolean directoryUnforced;

  /**
   * Bounds of a store.
   *
   * @param maxBlobBytes the longest content of one blob
   * @param maxPendingBytes how much may wait in memory to be written; a put waits beyond it, except
   *     that one blob is always taken
   * @param packBytes a pack that is as long as this is ended, and not put together with others
   */
  public record Limits(int maxBlobBytes, long maxPendingBytes, long packBytes) {
    /** Blobs of up to 16 MiB, 64 MiB of them waiting, and as much in a pack. */
    public static final Limits DEFAULT = new Limits(16 << 20, 64L << 20, 64L << 20);
  }

  /** Where a blob is: in memory until it is written. Guarded by the store's lock. */
  private static final class Location {
    private byte[] content;
    private PackFile pack;
    private long offset;
    private int length;

    /** The last entry of the log that brought it, or snapshot that names it. */
    private long neededAt;

    private Location(long neededAt) {
      this.neededAt = neededAt;
    }

    private int bytes() {
      return PackFile.BLOB_HEADER_BYTES + length;
    }

    private void moveTo(PackFile other, long at) {
      pack = other;
      offset = at;
    }
  }

  /**
   * A pack, for who sends it to another replica.
   *
   * @param md5 its digest in hexadecimal digits
   */
  public record Pack(Path path, String md5) {}

  /** Opens a store, making its directory when there is none, and starts its writer. */
  public BlobStore(Path directory, Limits limits, FaultHandler faults) throws IOException {
    this.directory = directory;
    this.limits = limits;
    this.faults = faults;
    Files.createDirectories(directory);
    DurableFile.removeTemporaries(directory);
    readPacks();
    this.writer = new Thread(this::writeLoop, "blob-writer");
    this.writer.setDaemon(true);
    this.writer.start();
  }

  private void readPacks() throws IOException {
    List<Path> files = new ArrayList<>();
    try (DirectoryStream<Path> all = Files.newDirectoryStream(directory, PackFile::isName)) {
      all.forEach(files::add);
    }
    files.sort(Comparator.comparingLong(PackFile::numberOf));
    for (Path file : files) {
      nextNumber = PackFile.numberOf(file) + 1;
      readPack(file);
    }
  }

  private void readPack(Path file) throws IOException {
    PackFile pack = new PackFile(PackFile.numberOf(file), file);
    Map<BlobId, Location> found = new HashMap<>();
    try {
      PackFile.readAll(
          file,
          longestEncoded(),
          (id, offset, encoded) -> {
            Location place = new Location(LogPosition.BEFORE_FIRST.index());
            place.length = encoded.length;
            place.moveTo(pack, offset);
            found.put(id, place);
          });
    } catch (SnapshotDamagedException e) {
      LOG.warn("{}", e.getMessage());
      damaged.add(file);
      return;
    }
    pack.ended(Files.size(file));
    for (Map.Entry<BlobId, Location> one : found.entrySet()) {
      pack.need(one.getValue().bytes());
      Location older = places.put(one.getKey(), one.getValue());
      if (older != null) { // who died had copied it, and not deleted the pack that it was in
        older.pack.need(-older.bytes());
      }
    }
    whole.add(pack);
  }

  private int longestEncoded() {
    return (int) Math.min(Integer.MAX_VALUE, 2L * limits.maxBlobBytes() + 1024);
  }

  /** Returns the name that {@code content} has in every store. */
  public static BlobId idOf(byte[] content) {
    return BlobId.of(Digests.sha256Hex(content));
  }

  /** Returns the packs that were not what had been written when the store was opened. */
  public List<Path> damaged() {
    synchronized (packing) {
      return List.copyOf(damaged);
    }
  }

  /** Takes what can be read from damaged packs, and deletes these. */
  public void salvage() throws IOException {
    synchronized (packing) {
      if (damaged.isEmpty()) {
        return;
      }
      for (Path file : damaged) {
        BlobFormat.findAll(
            Files.readAllBytes(file),
            limits.maxBlobBytes(),
            content -> put(idOf(content), content, LogPosition.BEFORE_FIRST.index()));
      }
      force();
      for (Path file : damaged) {
        Files.deleteIfExists(file);
      }
      damaged.clear();
    }
  }

  /**
   * Takes a blob. It can be read when this returns; it is on disk after the next {@link #force()}.
   * Putting a blob again does no harm. Waits while too much waits to be written.
   *
   * @param index the index of the log entry that brought it
   */
  public void put(BlobId id, byte[] content, long index) {
    Digests.requireSha256(id.value());
    if (content.length > limits.maxBlobBytes()) {
      throw new IllegalArgumentException("a blob of " + content.length + " bytes");
    }
    lock.lock();
    try {
      while (!places.containsKey(id) && waitingBytes > limits.maxPendingBytes() && !closed) {
        changed.awaitUninterruptibly();
      }
      Location known = places.get(id);
      if (known != null) {
        known.neededAt = Math.max(known.neededAt, index);
        return;
      }
      Location place = new Location(index);
      place.content = content;
      places.put(id, place);
      waiting.add(id);
      put++;
      waitingBytes += content.length;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /** Tells whether the store has a blob. */
  public boolean has(BlobId id) {
    lock.lock();
    try {
      return places.containsKey(id);
    } finally {
      lock.unlock();
    }
  }

  /**
   * Returns the content of a blob, or nothing when the store does not have it.
   *
   * @throws SnapshotDamagedException when it is not what was written
   */
  public Optional<byte[]> get(BlobId id) throws IOException {
    Digests.requireSha256(id.value());
    Path gone = null;
    while (true) {
      PackFile pack;
      long offset;
      int length;
      lock.lock();
      try {
        Location place = places.get(id);
        if (place == null || place.content != null) {
          return place == null ? Optional.empty() : Optional.of(place.content);
        }
        pack = place.pack;
        offset = place.offset;
        length = place.length;
      } finally {
        lock.unlock();
      }
      Path path = pack.path();
      try {
        return Optional.of(BlobFormat.decode(id, pack.read(offset, length), limits.maxBlobBytes()));
      } catch (NoSuchFileException e) {
        // the pack was renamed when it was whole, or another one has replaced it
        if (isClosed()) {
          throw new IOException("the blob store is closed", e);
        }
        if (path.equals(gone)) {
          throw new SnapshotDamagedException("blob " + id + " is gone with " + path);
        }
        gone = path;
      }
    }
  }

  /** Returns which file a blob is in; the directory of all when it is in none. */
  public Path pathOf(BlobId id) {
    lock.lock();
    try {
      Location place = places.get(id);
      return place == null || place.pack == null ? directory : place.pack.path();
    } finally {
      lock.unlock();
    }
  }

  /**
   * Writes and forces to disk every blob put before the call.
   *
   * @throws IOException when that failed; nothing is lost, and it may be tried again
   */
  public void force() throws IOException {
    synchronized (packing) {
      awaitWritten();
      while (true) {
        PackWriter next;
        synchronized (unforced) {
          next = unforced.peekFirst();
          if (next != null && !next.isEnded()) {
            next.end();
          }
        }
        if (next == null) {
          break;
        }
        PackFile pack = next.seal();
        directoryUnforced = true;
        synchronized (unforced) {
          unforced.removeFirst();
        }
        lock.lock();
        try {
          whole.add(pack);
        } finally {
          lock.unlock();
        }
      }
      if (directoryUnforced) {
        DurableFile.forceDirectory(directory);
        directoryUnforced = false;
      }
    }
  }

  private void awaitWritten() throws IOException {
    lock.lock();
    try {
      long last = put;
      while (written < last) {
        if (closed) {
          throw new IOException("the blob store is closed");
        }
        if (writeFailure != null) {
          throw new IOException("blobs could not be written", writeFailure);
        }
        changed.awaitUninterruptibly();
      }
    } finally {
      lock.unlock();
    }
  }

  /** Tells that a snapshot names these. */
  public void needed(Iterable<BlobId> ids, long snapshotIndex) {
    lock.lock();
    try {
      for (BlobId id : ids) {
        Location place = places.get(id);
        if (place != null) {
          place.neededAt = Math.max(place.neededAt, snapshotIndex);
        }
      }
    } finally {
      lock.unlock();
    }
  }

  /**
   * Forgets blobs that nobody can need any more, and gives back their room once they are half of a
   * pack: so each byte that is copied makes room for another. Small packs become one.
   *
   * @param oldestSnapshot the index of the oldest snapshot that is kept. What no snapshot since has
   *     named, and no entry since has brought, goes
   * @return how many were forgotten
   */
  public int collect(long oldestSnapshot) {
    synchronized (packing) {
      int forgotten = forget(oldestSnapshot);
      try {
        for (List<PackFile> some = wasteful(); !some.isEmpty(); some = wasteful()) {
          putTogether(some);
        }
      } catch (IOException e) {
        faults.report("cannot reclaim the disk space of unused scripts and environments", e);
      }
      return forgotten;
    }
  }

  private int forget(long oldestSnapshot) {
    lock.lock();
    try {
      int before = places.size();
      for (Iterator<Location> all = places.values().iterator(); all.hasNext(); ) {
        Location place = all.next();
        if (place.content == null && place.neededAt < oldestSnapshot) {
          place.pack.need(-place.bytes());
          all.remove();
        }
      }
      return before - places.size();
    } finally {
      lock.unlock();
    }
  }

  /** Returns packs that are better one; none when all is well. */
  private List<PackFile> wasteful() {
    lock.lock();
    try {
      List<PackFile> halfEmpty = new ArrayList<>();
      Map<Integer, List<PackFile>> bySize = new HashMap<>();
      long bytes = 0;
      for (PackFile pack : whole) {
        if (pack.isDamaged()) {
          continue;
        }
        if (2 * pack.needed() < pack.length()) {
          bytes += pack.needed();
          if (halfEmpty.isEmpty() || bytes <= limits.packBytes()) {
            halfEmpty.add(pack);
          }
        } else if (pack.length() < limits.packBytes() / ALIKE) {
          int size = (Long.SIZE - Long.numberOfLeadingZeros(pack.length())) / 2;
          bySize.computeIfAbsent(size, any -> new ArrayList<>()).add(pack);
        }
      }
      if (!halfEmpty.isEmpty() || closed) {
        return closed ? List.of() : halfEmpty;
      }
      return bySize.values().stream()
          .filter(alike -> alike.size() >= ALIKE)
          .findFirst()
          .orElse(List.of());
    } finally {
      lock.unlock();
    }
  }

  /** Copies what is needed of some packs into a new one; it is on disk before they are let go. */
  private void putTogether(List<PackFile> some) throws IOException {
    Map<BlobId, Long> copied = new HashMap<>();
    PackWriter copy = new PackWriter(directory, takeNumber());
    try {
      for (PackFile pack : some) {
        copyNeeded(pack, copy, copied);
      }
      if (!copied.isEmpty()) {
        copy.seal();
        DurableFile.forceDirectory(directory);
      }
    } catch (IOException | RuntimeException e) {
      copy.abandon();
      throw e;
    }
    if (copied.isEmpty()) {
      copy.abandon();
    }
    lock.lock();
    try {
      for (Map.Entry<BlobId, Long> one : copied.entrySet()) {
        Location place = places.get(one.getKey());
        place.moveTo(copy.pack(), one.getValue());
        copy.pack().need(place.bytes());
      }
      whole.removeAll(some);
      if (!copied.isEmpty()) {
        whole.add(copy.pack());
      }
    } finally {
      lock.unlock();
    }
    replaced.addAll(some);
  }

  private void copyNeeded(PackFile pack, PackWriter copy, Map<BlobId, Long> copied)
      throws IOException {
    if (neededOf(pack) == 0) {
      return;
    }
    try {
      PackFile.readAll(
          pack.path(),
          longestEncoded(),
          (id, offset, encoded) -> {
            if (isAt(id, pack, offset)) {
              copied.put(id, copy.append(id, encoded));
            }
          });
    } catch (SnapshotDamagedException | NoSuchFileException e) {
      lock.lock();
      try {
        pack.setDamaged(); // who reads a blob of it, or the next start, says what that means
      } finally {
        lock.unlock();
      }
      throw e;
    }
  }

  private long neededOf(PackFile pack) {
    lock.lock();
    try {
      return pack.needed();
    } finally {
      lock.unlock();
    }
  }

  private boolean isAt(BlobId id, PackFile pack, long offset) {
    lock.lock();
    try {
      Location place = places.get(id);
      return place != null && place.pack == pack && place.offset == offset;
    } finally {
      lock.unlock();
    }
  }

  private long takeNumber() {
    lock.lock();
    try {
      return nextNumber++;
    } finally {
      lock.unlock();
    }
  }

  /** Returns the packs with all that was forced to disk and is needed. */
  public List<Pack> packs() {
    lock.lock();
    try {
      return whole.stream()
          .map(pack -> new Pack(pack.path(), PackFile.md5Of(pack.path())))
          .toList();
    } finally {
      lock.unlock();
    }
  }

  /** Returns how many bytes {@link #collect} may need for a while. */
  public long bytesToCollect() {
    lock.lock();
    try {
      long needed = whole.stream().mapToLong(PackFile::needed).sum();
      return Math.min(needed, limits.packBytes());
    } finally {
      lock.unlock();
    }
  }

  /** Deletes packs that others have replaced, but for some. */
  public void deleteReplaced(Set<Path> but) throws IOException {
    synchronized (packing) {
      for (Iterator<PackFile> all = replaced.iterator(); all.hasNext(); ) {
        PackFile pack = all.next();
        if (!but.contains(pack.path())) {
          Files.deleteIfExists(pack.path());
          all.remove();
        }
      }
    }
  }

  /** Returns how many blobs wait to be written. */
  public int pending() {
    lock.lock();
    try {
      return waiting.size();
    } finally {
      lock.unlock();
    }
  }

  private boolean isClosed() {
    lock.lock();
    try {
      return closed;
    } finally {
      lock.unlock();
    }
  }

  /** Stops the writer. What is not written yet comes back from the log. */
  @Override
  public void close() {
    lock.lock();
    try {
      closed = true;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
    try {
      writer.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    synchronized (unforced) {
      unforced.forEach(PackWriter::close);
    }
  }

  private void writeLoop() {
    for (BlobId next = awaitPut(); next != null; next = awaitPut()) {
      try {
        write(next);
      } catch (IOException e) {
        faults.report("blob " + next + " could not be written, and waits in memory", e);
        rest(e);
      }
    }
  }

  /** Returns the oldest blob to be written, without removing it; null when the store is closed. */
  private BlobId awaitPut() {
    lock.lock();
    try {
      while (waiting.isEmpty() && !closed) {
        changed.awaitUninterruptibly();
      }
      return closed ? null : waiting.peek();
    } finally {
      lock.unlock();
    }
  }

  private void write(BlobId id) throws IOException {
    byte[] content = contentOf(id);
    byte[] encoded = BlobFormat.encode(content);
    synchronized (unforced) {
      PackWriter last = unforced.peekLast();
      if (last == null || last.isEnded()) {
        last = new PackWriter(directory, takeNumber());
        unforced.add(last);
      }
      long offset = last.append(id, encoded);
      if (last.length() >= limits.packBytes()) {
        last.end();
      }
      written(id, last.pack(), offset, encoded.length);
    }
  }

  private byte[] contentOf(BlobId id) {
    lock.lock();
    try {
      return places.get(id).content;
    } finally {
      lock.unlock();
    }
  }

  private void written(BlobId id, PackFile pack, long offset, int length) {
    lock.lock();
    try {
      Location place = places.get(id);
      waitingBytes -= place.content.length;
      place.content = null;
      place.length = length;
      place.moveTo(pack, offset);
      pack.need(place.bytes());
      waiting.remove();
      written++;
      writeFailure = null;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  private void rest(IOException failure) {
    lock.lock();
    try {
      writeFailure = failure;
      changed.signalAll();
      long left = RETRY_NANOS;
      while (left > 0 && !closed) {
        left = changed.awaitNanos(left);
      }
    } catch (InterruptedException e) {
      closed = true;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }
}

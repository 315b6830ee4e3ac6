package baton.importer.read;

import baton.importer.state.JobFiles;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A directory that nobody writes to, whose scripts and environments are opened once. An import
 * checks them before it takes them, and opening 200,000 files is most of its time. Equal contents
 * are kept once; what does not fit is read again. For any thread.
 */
public final class CachedScripts implements StateSource {
  private static final int LARGEST_FILE = 1 << 16;

  /** What a path and its place in the table take. */
  private static final int ENTRY_BYTES = 128;

  private final StateSource source;
  private final AtomicLong room;
  private final Map<String, byte[]> byPath = new ConcurrentHashMap<>();
  private final Map<ByteBuffer, byte[]> contents = new ConcurrentHashMap<>();

  public CachedScripts(StateSource source, long mostBytes) {
    this.source = source;
    this.room = new AtomicLong(mostBytes);
  }

  @Override
  public Optional<InputStream> open(String path) throws IOException {
    byte[] kept = byPath.get(path);
    if (kept != null) {
      return Optional.of(new ByteArrayInputStream(kept));
    }
    Optional<InputStream> file = source.open(path);
    if (file.isEmpty() || !path.startsWith(JobFiles.SCRIPTS) || room.get() <= 0) {
      return file;
    }
    try (InputStream in = file.get()) {
      byte[] content = in.readNBytes(LARGEST_FILE + 1);
      if (content.length > LARGEST_FILE) {
        return source.open(path);
      }
      byte[] same = contents.putIfAbsent(ByteBuffer.wrap(content), content);
      byPath.put(path, same == null ? content : same);
      room.addAndGet(-(ENTRY_BYTES + (same == null ? (long) content.length : 0)));
      return Optional.of(new ByteArrayInputStream(content));
    }
  }

  @Override
  public Set<String> paths() throws IOException {
    return source.paths();
  }

  @Override
  public Set<String> pathsBesideScripts() throws IOException {
    return source.pathsBesideScripts();
  }

  @Override
  public Optional<String> version(String path) throws IOException {
    return source.version(path);
  }
}

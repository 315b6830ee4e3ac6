package baton.importer.write;

import baton.importer.state.ClusterName;
import baton.importer.state.DbdMessages;
import baton.importer.state.JobFiles;
import baton.importer.state.StateFormat;
import baton.protocol.type.Bytes;
import baton.protocol.type.JobId;
import baton.protocol.type.Release;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Writes a StateSaveLocation: into a directory beside the target, which takes the target's place by
 * one rename when all is on disk. Until {@link #commit} nothing is seen of it; {@link #close}
 * without it takes everything away again.
 *
 * <p>Modes are slurmctld's: files 0600, scripts and crontabs 0700, {@code clustername} 0644,
 * directories 0700. Everything belongs to whom the target belongs to, and is on disk before the
 * rename. For one thread.
 */
public final class StateWriter implements AutoCloseable {

  private static final Set<PosixFilePermission> PRIVATE =
      PosixFilePermissions.fromString("rw-------");
  private static final Set<PosixFilePermission> PRIVATE_DIRECTORY =
      PosixFilePermissions.fromString("rwx------");
  private static final Set<PosixFilePermission> PUBLIC =
      PosixFilePermissions.fromString("rw-r--r--");

  private final Path target;
  private final Path building;
  private final Release release;
  private final FileOwner owner;
  private final Set<PosixFilePermission> permissions;
  private boolean committed;

  /** Fills a file's records in. */
  @FunctionalInterface
  public interface Records<H, R> {
    void writeTo(RecordWriter<H, R> file) throws IOException;
  }

  /**
   * Begins.
   *
   * @param target an empty directory
   * @throws DirectoryNotEmptyException if there is something in it
   */
  public StateWriter(Path target, Release release) throws IOException {
    this.target = target.toAbsolutePath();
    this.release = release;
    requireEmpty(target);
    owner = FileOwner.of(target);
    permissions = Files.getPosixFilePermissions(target, LinkOption.NOFOLLOW_LINKS);
    building =
        Files.createTempDirectory(
            this.target.getParent(),
            "." + target.getFileName() + ".",
            PosixFilePermissions.asFileAttribute(PRIVATE_DIRECTORY));
  }

  private static void requireEmpty(Path target) throws IOException {
    try (Stream<Path> held = Files.list(target)) {
      if (held.findAny().isPresent()) {
        throw new DirectoryNotEmptyException(target.toString());
      }
    }
  }

  /** Writes one state file; records are streamed. */
  public <H, R> void write(StateFormat<H, R> format, H header, Records<H, R> records)
      throws IOException {
    Path file = building.resolve(format.fileName());
    try (FileChannel channel = create(file, PRIVATE)) {
      OutputStream out = Channels.newOutputStream(channel);
      RecordWriter<H, R> writer = new RecordWriter<>(format, header, release, out);
      records.writeTo(writer);
      writer.flush();
    }
  }

  public void write(ClusterName name) throws IOException {
    write(ClusterName.FILE, name.bytes(), PUBLIC);
  }

  public void write(DbdMessages messages) throws IOException {
    write(DbdMessages.FILE, messages.bytes(), PRIVATE);
  }

  /** Script and environment of a job, as far as they are there. */
  public void write(JobId job, JobFiles files) throws IOException {
    if (files.script().isPresent()) {
      byte[] script = JobFiles.scriptFile(files.script().get());
      write(JobFiles.scriptPath(job), script, PRIVATE_DIRECTORY);
    }
    if (files.environment().isPresent()) {
      List<Bytes> variables = files.environment().get();
      write(JobFiles.environmentPath(job), JobFiles.environmentFile(variables), PRIVATE);
    }
  }

  /**
   * Takes all scripts and environments over from another StateSaveLocation that was written for the
   * same owner; that one is without them then. None may be written here yet.
   */
  public void takeScripts(Path other) throws IOException {
    try (DirectoryStream<Path> all = Files.newDirectoryStream(other, JobFiles.SCRIPTS + "*")) {
      for (Path directory : all) {
        Files.move(directory, building.resolve(directory.getFileName()));
      }
    }
  }

  /** Takes a job's script and environment away. */
  public void removeScript(JobId job) throws IOException {
    Path script = building.resolve(JobFiles.scriptPath(job));
    Files.deleteIfExists(script);
    Files.deleteIfExists(building.resolve(JobFiles.environmentPath(job)));
    Files.deleteIfExists(script.getParent());
  }

  /** A file that is kept as it is; crontabs have a script's mode. */
  public void write(String path, byte[] bytes) throws IOException {
    write(path, bytes, path.startsWith("crontab/") ? PRIVATE_DIRECTORY : PRIVATE);
  }

  private void write(String path, byte[] bytes, Set<PosixFilePermission> mode) throws IOException {
    Path file = building.resolve(path).normalize();
    if (!file.startsWith(building)) {
      throw new IllegalArgumentException(path + " is not below the StateSaveLocation");
    }
    makeDirectories(file.getParent());
    try (FileChannel channel = create(file, mode)) {
      ByteBuffer rest = ByteBuffer.wrap(bytes);
      while (rest.hasRemaining()) {
        channel.write(rest);
      }
    }
  }

  private void makeDirectories(Path directory) throws IOException {
    if (directory.equals(building) || Files.isDirectory(directory)) {
      return;
    }
    makeDirectories(directory.getParent());
    Files.createDirectory(directory, PosixFilePermissions.asFileAttribute(PRIVATE_DIRECTORY));
    Files.setPosixFilePermissions(directory, PRIVATE_DIRECTORY); // whatever the umask
    owner.give(directory);
  }

  private FileChannel create(Path file, Set<PosixFilePermission> mode) throws IOException {
    Files.createFile(file, PosixFilePermissions.asFileAttribute(PRIVATE));
    Files.setPosixFilePermissions(file, mode);
    owner.give(file);
    return FileChannel.open(file, StandardOpenOption.WRITE);
  }

  /** Puts it in the target's place. */
  public void commit() throws IOException {
    requireEmpty(target);
    Files.setPosixFilePermissions(building, permissions);
    owner.give(building);
    syncAll();
    Files.move(building, target, StandardCopyOption.ATOMIC_MOVE);
    committed = true;
    sync(target.getParent());
  }

  /**
   * All at once, by the program of that name: two files a job, synced one by one, would keep a
   * large cluster waiting for half an hour.
   */
  private void syncAll() throws IOException {
    try {
      Process sync =
          new ProcessBuilder("sync", "-f", building.toString())
              .redirectOutput(ProcessBuilder.Redirect.DISCARD)
              .redirectError(ProcessBuilder.Redirect.DISCARD)
              .start();
      if (sync.waitFor() == 0) {
        return;
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted before all was on disk");
    } catch (IOException e) {
      // there is no such program: one by one
    }
    try (Stream<Path> walk = Files.walk(building)) {
      for (Path path : walk.sorted(Comparator.reverseOrder()).toList()) {
        sync(path);
      }
    }
  }

  private static void sync(Path path) throws IOException {
    try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }

  @Override
  public void close() throws IOException {
    if (committed || !Files.exists(building)) {
      return;
    }
    try (Stream<Path> walk = Files.walk(building)) {
      for (Path path : walk.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(path);
      }
    }
  }
}

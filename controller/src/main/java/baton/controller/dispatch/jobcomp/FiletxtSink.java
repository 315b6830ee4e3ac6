package baton.controller.dispatch.jobcomp;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import baton.controller.replication.group.FailureText;
import baton.controller.rules.jobcomp.CompletedJob;
import baton.controller.rules.jobcomp.FiletxtLine;
import baton.controller.rules.setting.JobCompSettings;
import baton.controller.rules.setting.Setting;
import baton.protocol.buffer.WireText;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * jobcomp/filetxt: appends a line for each record. The file is opened for each batch, so a rotation
 * needs no signal, and NFS shows what another host wrote. Lines that the file has already are
 * skipped, and a lock keeps a deposed leader from writing between that check and the write (ADR
 * 0072). Text is held as ISO 8859-1, which gives one character for each byte.
 */
final class FiletxtSink implements JobCompSink {
  static final List<Setting<?>> SETTINGS = List.of(JobCompSettings.LOCATION);

  private static final Logger LOG = LoggerFactory.getLogger(FiletxtSink.class);
  private static final int BATCH_SIZE = 500;
  private static final Set<PosixFilePermission> MODE = PosixFilePermissions.fromString("rw-r--r--");
  private static final long LOCK_POLL_MILLIS = 100;

  /** A minute. Any user who can read the file can lock it, and must not stop the records. */
  private static final int LOCK_POLLS = 600;

  private final Path file;
  private final ZoneId zone;
  private boolean hasDelivered;
  private boolean waitsForLock = true;

  FiletxtSink(Path file, ZoneId zone) {
    this.file = file;
    this.zone = zone;
  }

  /** sacct needs the file even while it is empty. */
  @Override
  public void open() throws IOException {
    append().close();
    publish();
  }

  @Override
  public int batchSize() {
    return BATCH_SIZE;
  }

  @Override
  public int deliver(List<CompletedJob> records, Lead lead)
      throws IOException, InterruptedException {
    List<String> lines = new ArrayList<>();
    for (CompletedJob record : records) {
      lines.add(new String(WireText.encode(FiletxtLine.of(record, zone)), ISO_8859_1));
    }
    int length = lines.stream().mapToInt(String::length).sum();
    if (!hasDelivered) {
      lines.removeAll(FileTail.ofRotated(file, length).lines());
    }
    // closing any channel of a file releases the process's lock, so both stay open to the end
    try (FileChannel out = append();
        FileChannel in = FileChannel.open(file, StandardOpenOption.READ)) {
      lock(out);
      FileTail tail = FileTail.of(in, length);
      lines.removeAll(tail.lines());
      ByteBuffer bytes = ISO_8859_1.encode(continued(tail.unfinished(), String.join("", lines)));
      lead.require();
      while (bytes.hasRemaining()) {
        out.write(bytes);
      }
      if (Files.isRegularFile(file)) {
        out.force(false);
      }
    }
    hasDelivered = true;
    return 0;
  }

  /** A line that a crash or a full disk has cut short is completed, or else ended. */
  private static String continued(String unfinished, String text) {
    return text.startsWith(unfinished) ? text.substring(unfinished.length()) : "\n" + text;
  }

  private FileChannel append() throws IOException {
    boolean isNew = Files.notExists(file);
    FileChannel out = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    if (isNew) {
      publish();
    }
    return out;
  }

  /** The controller's umask would hide the file from users of sacct. */
  private void publish() {
    try {
      if (Files.isRegularFile(file)) {
        Files.setPosixFilePermissions(file, MODE);
      }
    } catch (IOException notOurs) {
      LOG.debug("{} keeps its mode: {}", file, FailureText.of(notOurs));
    }
  }

  private void lock(FileChannel out) throws InterruptedException {
    for (int polls = 0; isLockedByOther(out); polls++) {
      if (!waitsForLock) {
        return;
      }
      if (polls == LOCK_POLLS) {
        LOG.warn("another process keeps {} locked: writing without the lock", file);
        waitsForLock = false;
      }
      Thread.sleep(LOCK_POLL_MILLIS);
    }
    waitsForLock = true;
  }

  /** Takes the lock if it is free. */
  private static boolean isLockedByOther(FileChannel out) {
    try {
      return out.tryLock() == null;
    } catch (IOException fileSystemHasNoLocks) {
      return false;
    }
  }
}

package baton.shadow.takeover;

import baton.controller.snapshot.DurableFile;
import baton.importer.read.SlurmctldFile;
import baton.importer.state.ClusterName;
import baton.importer.state.StateFormats;
import baton.importer.write.FileOwner;
import baton.protocol.type.NoVal;
import baton.protocol.type.Uid;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Puts a new directory in the place of the StateSaveLocation, and keeps the old one beside it. Both
 * are renames within the parent directory.
 *
 * <p>Some directories cannot be renamed: a file system of its own, one that SlurmUser does not own,
 * and one that others use too, such as slurmd for its spool. There both are hidden directories in
 * it, and slurmctld's files alone change places.
 *
 * <p>All files belong to SlurmUser, whoever owns the directory: slurmctld starts with an empty
 * cluster, in releases before 25.05, where it may not read them.
 */
final class StateSwap {
  private static final DateTimeFormatter STAMP =
      DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss.SSS").withZone(ZoneOffset.UTC);

  private static final String BEFORE = ".before-";
  private static final String NEXT = ".next-";

  /** A dry run holds no lease, so only the age of its directory shows that it was killed. */
  private static final String PREVIEW = ".preview-";

  private static final Duration LONGEST_PREVIEW = Duration.ofHours(1);

  /** Made last; what is younger slurmctld has written. */
  private static final String STAMP_FILE = ".handed-back";

  private static final Set<PosixFilePermission> PRIVATE =
      PosixFilePermissions.fromString("rwx------");

  private static final Path MOUNTS = Path.of("/proc/self/mountinfo");
  private static final int MOUNT_POINT = 4;

  /** Linux follows no more either. */
  private static final int MOST_LINKS = 40;

  private final Path place;
  private final boolean inside;
  private final FileOwner slurmctld;
  private final Path next;
  private final Path before;
  private boolean committed;

  /**
   * Makes the new one, empty.
   *
   * @param slurmUser who slurmctld runs as; NO_VAL if that is not known
   */
  StateSwap(Path place, Uid slurmUser) throws IOException {
    this(place, slurmUser, staysInPlace(place));
  }

  StateSwap(Path place, Uid slurmUser, boolean inside) throws IOException {
    this(place, slurmUser, inside, NEXT);
  }

  private StateSwap(Path place, Uid slurmUser, boolean inside, String kind) throws IOException {
    this.place = place;
    this.inside = inside;
    FileOwner owner = FileOwner.of(place);
    this.slurmctld =
        slurmUser.value() == NoVal.NO_VAL ? owner : new FileOwner(slurmUser.value(), owner.gid());
    String stamp = unusedStamp(kind);
    this.next = with(kind + stamp);
    this.before = with(BEFORE + stamp);
    make(next);
  }

  /** For a dry run, which never commits it. */
  static StateSwap preview(Path place, Uid slurmUser) throws IOException {
    return new StateSwap(place, slurmUser, staysInPlace(place), PREVIEW);
  }

  private static boolean staysInPlace(Path place) throws IOException {
    return isMountPoint(place) || isShared(place) || !isReplaceable(place);
  }

  /** Two swaps may begin within one millisecond. */
  private String unusedStamp(String kind) {
    Instant time = Instant.now();
    while (Files.exists(with(kind + STAMP.format(time)))
        || Files.exists(with(BEFORE + STAMP.format(time)))) {
      time = time.plusMillis(1);
    }
    return STAMP.format(time);
  }

  private Path with(String ending) {
    return inside ? place.resolve(ending) : place.resolveSibling(place.getFileName() + ending);
  }

  /** For slurmctld alone: what is in it may stand in a directory that all may read. */
  private void make(Path directory) throws IOException {
    Files.createDirectory(directory, PosixFilePermissions.asFileAttribute(PRIVATE));
    slurmctld.give(directory);
  }

  /** Whether this process may put a directory of the same owner in its place. */
  private static boolean isReplaceable(Path place) throws IOException {
    long self = FileOwner.of(Path.of("/proc/self")).uid();
    return Files.isWritable(place.toAbsolutePath().getParent())
        && (self == Uid.ROOT.value() || self == FileOwner.of(place).uid());
  }

  private static boolean isShared(Path place) throws IOException {
    try (Stream<Path> all = Files.list(place)) {
      return all.map(one -> one.getFileName().toString())
          .anyMatch(name -> !isHidden(name) && !SlurmctldFile.isOne(name));
    }
  }

  private static boolean isHidden(String name) {
    return name.startsWith(".") || name.equals("lost+found");
  }

  private static boolean isMountPoint(Path place) throws IOException {
    if (!Files.isReadable(MOUNTS)) {
      return false;
    }
    String name = place.toRealPath().toString().replace("\\", "\\134").replace(" ", "\\040");
    try (Stream<String> mounts = Files.lines(MOUNTS, StandardCharsets.ISO_8859_1)) {
      return mounts.anyMatch(mount -> mount.split(" ", -1)[MOUNT_POINT].equals(name));
    }
  }

  /** The new directory, to be filled. */
  Path next() {
    return next;
  }

  /** Where the old one is kept. */
  Path before() {
    return before;
  }

  /** Takes the new one away, filled or not. */
  void abandon() throws IOException {
    DurableFile.deleteTree(next);
  }

  /** Deletes the new directories that killed commands have left. No other swap may be under way. */
  static void deleteUnfinished(Path place) throws IOException {
    deleteUnfinished(place, "");
    Path parent = place.toAbsolutePath().getParent();
    if (Files.isWritable(parent)) {
      deleteUnfinished(parent, place.getFileName().toString());
    }
  }

  private static void deleteUnfinished(Path directory, String name) throws IOException {
    String old = STAMP.format(Instant.now().minus(LONGEST_PREVIEW));
    deleteStamped(directory, name + NEXT, _ -> true);
    deleteStamped(directory, name + PREVIEW, stamp -> stamp.compareTo(old) < 0);
  }

  private static void deleteStamped(Path directory, String prefix, Predicate<String> isLeftOver)
      throws IOException {
    // StateWriter fills a hidden twin first
    Pattern stamped =
        Pattern.compile("\\.?" + Pattern.quote(prefix) + "(\\d{8}T\\d{6}\\.\\d{3})(\\.\\d+)?");
    try (Stream<Path> all = Files.list(directory)) {
      for (Path one : all.toList()) {
        Matcher name = stamped.matcher(one.getFileName().toString());
        if (name.matches() && isLeftOver.test(name.group(1))) {
          DurableFile.deleteTree(one);
        }
      }
    }
  }

  /**
   * Puts the old directory back if its place is empty: who died between the two renames left it so.
   */
  static void repair(Path named) throws IOException {
    Path place = behindLinks(named);
    if (Files.exists(place) || !Files.isDirectory(place.toAbsolutePath().getParent())) {
      return;
    }
    String name = place.getFileName() + BEFORE;
    try (Stream<Path> beside = Files.list(place.toAbsolutePath().getParent())) {
      Optional<Path> last =
          beside
              .filter(path -> path.getFileName().toString().startsWith(name))
              .max(Comparator.naturalOrder());
      if (last.isPresent()) {
        Files.move(last.get(), place);
      }
    }
  }

  /** A swap renames a link's target, and toRealPath fails while that is missing. */
  private static Path behindLinks(Path named) throws IOException {
    Path place = named;
    for (int links = 0; links < MOST_LINKS && Files.isSymbolicLink(place); links++) {
      // only a parsed path loses its last slash
      place = place.resolveSibling(Files.readSymbolicLink(place).toString());
    }
    return place;
  }

  void commit() throws IOException {
    if (inside) {
      refill();
      return;
    }
    Files.createFile(next.resolve(STAMP_FILE));
    FileOwner.of(place).give(next);
    Files.setAttribute(next, "unix:mode", Files.getAttribute(place, "unix:mode"));
    try {
      Files.move(place, before);
    } catch (DirectoryNotEmptyException e) {
      throw new IOException(
          place + " cannot be renamed. If it is part of a container image, make it a volume", e);
    }
    committed = true;
    Files.move(next, place);
  }

  /** The name of the cluster goes last: the one that is there keeps slurmctld from starting. */
  private void refill() throws IOException {
    // it would say of what stands there that slurmctld has run with it
    Files.deleteIfExists(place.resolve(STAMP_FILE));
    make(before);
    committed = true;
    Path name = place.resolve(ClusterName.FILE);
    if (Files.exists(name)) {
      Files.copy(name, before.resolve(ClusterName.FILE), StandardCopyOption.COPY_ATTRIBUTES);
    }
    moveAll(place, before);
    moveAll(next, place);
    Files.write(place.resolve(STAMP_FILE), new byte[0]);
    Files.move(next.resolve(ClusterName.FILE), name, StandardCopyOption.ATOMIC_MOVE);
    Files.delete(next);
  }

  /** Others' files, which earlier versions took along: who has them still has newer ones. */
  private static void restore(Path kept, Path place) throws IOException {
    if (!Files.exists(place)) {
      Files.move(kept, place);
      return;
    }
    DurableFile.deleteTree(kept);
    Files.deleteIfExists(kept);
  }

  private void moveAll(Path from, Path to) throws IOException {
    try (Stream<Path> all = Files.list(from)) {
      for (Path one : all.toList()) {
        String name = one.getFileName().toString();
        if (SlurmctldFile.isOne(name) && !name.equals(ClusterName.FILE)) {
          Files.move(one, to.resolve(name));
        } else if (from.equals(next) && !name.equals(ClusterName.FILE)) {
          restore(one, to.resolve(name));
        }
      }
    }
  }

  /**
   * True if slurmctld has run on with what was handed back there: it saves something soon after its
   * start. False where nothing was handed back.
   */
  static boolean isUsed(Path place) throws IOException {
    return isYounger(place, SlurmctldFile::isOne);
  }

  /** True if a handback has put this directory's state in place. */
  static boolean wasHandedBack(Path place) {
    return Files.exists(place.resolve(STAMP_FILE));
  }

  /** True if it has saved jobs since: one that cannot load them writes other files, and ends. */
  static boolean hasSavedJobs(Path place) throws IOException {
    return isYounger(place, StateFormats.JOBS.fileName()::equals);
  }

  private static boolean isYounger(Path place, Predicate<String> names) throws IOException {
    Path stamp = place.resolve(STAMP_FILE);
    if (!Files.exists(stamp)) {
      return false;
    }
    FileTime made = Files.getLastModifiedTime(stamp);
    try (Stream<Path> files = Files.list(place)) {
      for (Path file : files.toList()) {
        if (names.test(file.getFileName().toString())
            && Files.getLastModifiedTime(file).compareTo(made) > 0) {
          return true;
        }
      }
    }
    return false;
  }

  boolean isCommitted() {
    return committed;
  }
}

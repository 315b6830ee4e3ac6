package baton.shadow.record;

import baton.controller.journal.StateCodec;
import baton.controller.model.Accounting;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.collection.SortedTable;
import baton.protocol.type.JobId;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/**
 * The states of a cluster, one after the other, in files of a day each that are deleted when they
 * are too old. A file begins with a whole state; what follows is what has changed:
 *
 * <pre>
 *   i64 milliseconds since 1970
 *   u8  bits: 1 if the configuration is that of the state before, 2 if what slurmdbd keeps is
 *   i32 jobs that are gone, and an i64 id for each
 *   a state as of {@link StateCodec}, of the jobs and nodes that are new or other, and all partitions
 * </pre>
 *
 * For one thread.
 */
public final class StateArchive implements Closeable {
  private static final int SAME_CONFIGURATION = 1;
  private static final int SAME_ACCOUNTING = 2;
  private static final String DIRECTORY = "states";
  private static final Duration FILE_FOR = Duration.ofDays(1);
  private static final int BUFFER_BYTES = 1 << 16;
  private static final int MOST_GONE = 10_000_000;

  /** More zeros than gzip writes at the end of a file. */
  private static final int LOST_BYTES = 16;

  private final Path directory;
  private final Duration kept;
  private DataOutputStream out;
  private Instant begun;
  private ClusterState last;

  /**
   * @param data the shadow's directory
   * @param kept for how long a state is kept, at least
   */
  public StateArchive(Path data, Duration kept) throws IOException {
    this.directory = Files.createDirectories(data.resolve(DIRECTORY));
    this.kept = kept;
  }

  /** Adds what the cluster was at a time later than that of the state before. */
  public void add(ClusterState state, Instant at) throws IOException {
    if (out == null || !at.isBefore(begun.plus(FILE_FOR))) {
      begin(at);
    }
    ClusterState before = last == null ? ClusterState.empty() : last;
    boolean sameConfiguration = last != null && last.config().equals(state.config());
    boolean sameAccounting = last != null && last.accounting().equals(state.accounting());
    out.writeLong(at.toEpochMilli());
    out.writeByte(
        (sameConfiguration ? SAME_CONFIGURATION : 0) | (sameAccounting ? SAME_ACCOUNTING : 0));
    List<JobId> gone =
        before.jobs().values().stream()
            .map(Job::id)
            .filter(id -> !state.jobs().contains(id))
            .toList();
    out.writeInt(gone.size());
    for (JobId id : gone) {
      out.writeLong(id.value());
    }
    StateCodec.write(changes(before, state, sameConfiguration, sameAccounting), out);
    out.flush();
    last = state;
  }

  private static ClusterState changes(
      ClusterState before, ClusterState state, boolean sameConfiguration, boolean sameAccounting) {
    TreeMap<JobId, Job> jobs = new TreeMap<>();
    for (Job job : state.jobs().values()) {
      if (!before.jobs().get(job.id()).filter(job::equals).isPresent()) {
        jobs.put(job.id(), job);
      }
    }
    TreeMap<NodeName, Node> nodes = new TreeMap<>();
    for (Node node : state.nodes().values()) {
      if (!before.nodes().get(node.name()).filter(node::equals).isPresent()) {
        nodes.put(node.name(), node);
      }
    }
    return ClusterState.builder()
        .config(sameConfiguration ? ClusterState.empty().config() : state.config())
        .accounting(sameAccounting ? Accounting.NONE : state.accounting())
        .usages(state.usages())
        .facts(state.facts())
        .partitions(state.partitions())
        .reservations(state.reservations())
        .triggers(state.triggers())
        .jobs(SortedTable.copyOf(jobs))
        .nodes(SortedTable.copyOf(nodes))
        .build();
  }

  private void begin(Instant at) throws IOException {
    close();
    for (Path file : files(directory)) {
      if (Files.getLastModifiedTime(file).toInstant().isBefore(at.minus(kept))) {
        Files.delete(file);
      }
    }
    Path file = directory.resolve("%013d.gz".formatted(at.toEpochMilli()));
    out =
        new DataOutputStream(
            new BufferedOutputStream(
                new GZIPOutputStream(Files.newOutputStream(file), BUFFER_BYTES, true),
                BUFFER_BYTES));
    begun = at;
    last = null;
  }

  private static List<Path> files(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(directory)) {
      return files.filter(file -> file.toString().endsWith(".gz")).sorted().toList();
    }
  }

  /**
   * Gives the states of a shadow's directory in their order. A file that ends in the middle of a
   * state, as after a power cut, ends with the one before.
   *
   * @throws IOException if something there is no such file
   */
  public static void read(Path data, BiConsumer<ClusterState, Instant> states) throws IOException {
    for (Path file : files(data.resolve(DIRECTORY))) {
      ClusterState[] state = {ClusterState.empty()};
      read(
          file,
          entry -> {
            state[0] = entry.after(state[0]);
            states.accept(state[0], entry.at());
          });
    }
  }

  /**
   * Gives only the jobs that were new or had changed in each state.
   *
   * @return the time of the last state
   */
  public static Optional<Instant> readJobs(Path data, Consumer<Collection<Job>> jobs)
      throws IOException {
    AtomicReference<Instant> last = new AtomicReference<>();
    for (Path file : files(data.resolve(DIRECTORY))) {
      read(
          file,
          entry -> {
            jobs.accept(entry.changes().jobs().values());
            last.set(entry.at());
          });
    }
    return Optional.ofNullable(last.get());
  }

  private static void read(Path file, Consumer<Entry> entries) throws IOException {
    try (DataInputStream in =
        new DataInputStream(
            new BufferedInputStream(
                new GZIPInputStream(Files.newInputStream(file), BUFFER_BYTES), BUFFER_BYTES))) {
      while (true) {
        entries.accept(Entry.read(in));
      }
    } catch (EOFException end) {
      // the next file goes on
    } catch (IOException e) {
      if (!endsInZeros(file)) {
        throw new IOException(
            file + " is damaged (" + e.getMessage() + "). Remove it to replay the rest", e);
      }
    }
  }

  /** After a power cut a file may have its last length without its last content. */
  private static boolean endsInZeros(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      in.skipNBytes(Math.max(0, Files.size(file) - LOST_BYTES));
      return Arrays.equals(in.readNBytes(LOST_BYTES), new byte[LOST_BYTES]);
    }
  }

  /** A state as what it has beside the one before. */
  private record Entry(Instant at, int same, List<JobId> gone, ClusterState changes) {
    static Entry read(DataInputStream in) throws IOException {
      Instant at = Instant.ofEpochMilli(in.readLong());
      int same = in.readUnsignedByte();
      int count = in.readInt();
      if (count < 0 || count > MOST_GONE) {
        throw new IOException(Integer.toUnsignedString(count) + " jobs are gone");
      }
      List<JobId> gone = new ArrayList<>();
      for (int i = 0; i < count; i++) {
        gone.add(JobId.of(in.readLong()));
      }
      return new Entry(at, same, gone, StateCodec.read(in));
    }

    ClusterState after(ClusterState before) {
      ClusterState state = before;
      for (JobId id : gone) {
        state = state.without(id);
      }
      for (Job job : changes.jobs().values()) {
        state = state.with(job);
      }
      SortedTable<NodeName, Node> nodes = before.nodes();
      for (Node node : changes.nodes().values()) {
        nodes = nodes.with(node.name(), node);
      }
      ClusterState.Builder next = before.toBuilder();
      if ((same & SAME_CONFIGURATION) == 0) {
        next.config(changes.config());
      }
      if ((same & SAME_ACCOUNTING) == 0) {
        next.accounting(changes.accounting());
      }
      if (!changes.nodes().isEmpty() || !changes.partitions().equals(before.partitions())) {
        next.nodes(nodes).partitions(changes.partitions());
      }
      return next.usages(changes.usages())
          .facts(changes.facts())
          .reservations(changes.reservations())
          .triggers(changes.triggers())
          .jobsOf(state)
          .build();
    }
  }

  @Override
  public void close() throws IOException {
    if (out != null) {
      out.close();
      out = null;
    }
  }
}

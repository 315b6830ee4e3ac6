package baton.shadow.follow;

import baton.controller.model.BlobId;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.Node;
import baton.controller.model.NodeState;
import baton.controller.model.collection.SortedTable;
import baton.controller.rules.setting.Settings;
import baton.importer.QueriedAccounting;
import baton.importer.SavedCluster;
import baton.importer.map.JobImport;
import baton.importer.map.PartitionFacts;
import baton.importer.read.StateDirectory;
import baton.importer.read.StateSource;
import baton.importer.state.Fault;
import baton.importer.state.JobFiles;
import baton.importer.state.StateFormats;
import baton.protocol.message.PartitionInfo;
import baton.protocol.type.JobId;
import baton.protocol.type.Release;
import baton.shadow.compare.History;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Reads a StateSaveLocation that slurmctld goes on writing. It replaces whole files, so that each
 * is read as it was at one moment; the files need not be of the same one. Nothing is ever written.
 * For one thread.
 */
public final class SavedStates {
  private static final List<String> WATCHED =
      List.of(
          StateFormats.JOBS.fileName(),
          StateFormats.NODES.fileName(),
          StateFormats.PARTITIONS.fileName(),
          StateFormats.RESERVATIONS.fileName(),
          StateFormats.TRIGGERS.fileName(),
          StateFormats.ASSOCIATIONS.fileName(),
          StateFormats.ASSOCIATION_USAGE.fileName(),
          StateFormats.QOS_USAGE.fileName());

  /** What the first of them hold. */
  private static final List<History.Part> PARTS =
      List.of(History.Part.JOBS, History.Part.NODES, History.Part.PARTITIONS);

  /** The first two; the others may be missing. */
  private static final int ALWAYS_THERE = 2;

  /** Where partitions stand in the list. */
  private static final int PARTITIONS = 2;

  private static final String PREVIOUS = ".old";

  /** slurmctld writes it when it starts; newer ones do so to read slurm.conf again. */
  private static final String CONFIGURED = "last_config_lite";

  private static final String MISSING = "missing";
  private static final String SCRIPT = "script.";
  private static final String ENVIRONMENT = "environment.";

  private final Path directory;
  private List<Object> seen = List.of();
  private boolean isForgotten;
  private Object configured;
  private ClusterState last;
  private Optional<QueriedAccounting> accounting = Optional.empty();
  private List<PartitionInfo> toldPartitions = List.of();

  /**
   * What was found.
   *
   * @param release what slurmctld is of
   * @param state the cluster as it was saved, as Baton would take it over
   * @param faults what could not be taken
   * @param written what slurmctld has saved since the state before
   */
  public record Found(
      Release release, ClusterState state, List<Fault> faults, Set<History.Part> written) {}

  public SavedStates(Path directory) {
    this.directory = directory;
  }

  /** The release that wrote last; empty if there is nothing that tells one. */
  public Optional<Release> release() {
    return StateDirectory.open(StateSource.of(directory)).map(StateDirectory::release);
  }

  /**
   * When slurmctld was started, if it was since the last call. Newer ones start to read slurm.conf
   * again; older ones only tell that they have.
   */
  public Optional<Instant> reconfiguredAt() {
    Path file = directory.resolve(CONFIGURED);
    Object before = configured;
    Object now = standing(file);
    // a file that cannot be read for a while has not changed
    configured = before != null && now.equals(MISSING) ? before : now;
    if (before == null || configured.equals(before)) {
      return Optional.empty();
    }
    try {
      return Optional.of(Files.getLastModifiedTime(file).toInstant());
    } catch (IOException replaced) {
      configured = before; // the next call finds it
      return Optional.empty();
    }
  }

  /** Takes what slurmctld has told of accounting, which it saves some minutes later. */
  public void know(QueriedAccounting told) {
    accounting = Optional.of(told);
    forget();
  }

  /**
   * Takes partitions as slurmctld has shown them. It never saves their memory limits or billing.
   */
  public void know(List<PartitionInfo> told) {
    toldPartitions = List.copyOf(told);
    if (last != null
        && !PartitionFacts.withUnsaved(last, told).partitions().equals(last.partitions())) {
      forget();
    }
  }

  /** Lets the next look read, whether or not anything was saved: the configuration has changed. */
  public void forget() {
    isForgotten = true;
  }

  /**
   * Reads if something was saved since the last time. Blocks.
   *
   * @param config what slurm.conf says
   * @param found told what was read, if anything was
   * @return whether all that was saved before the call is known now; false while a file is just
   *     being replaced, or the directory cannot be read
   */
  public boolean look(ClusterConfig config, Consumer<Found> found) {
    List<Object> now = new ArrayList<>();
    for (String file : WATCHED) {
      now.add(standing(directory.resolve(file)));
    }
    if (now.equals(seen) && !isForgotten) {
      return true;
    }
    if (now.subList(0, ALWAYS_THERE).contains(MISSING) || isBeingReplaced(PARTITIONS, now)) {
      return false;
    }
    Optional<Found> read =
        StateDirectory.open(current(config)).flatMap(from -> read(from, config, written(now)));
    if (read.isEmpty()) {
      return false;
    }
    seen = now;
    isForgotten = false;
    last = read.get().state();
    found.accept(read.get());
    return true;
  }

  /**
   * A slurmctld that starts, or reads slurm.conf again, takes its partitions from there and saves
   * them up to five minutes later. Until then the file has the old ones.
   */
  private StateSource current(ClusterConfig config) {
    StateSource all = StateSource.of(directory);
    String partitions = WATCHED.get(PARTITIONS);
    return Settings.KEEP_PART_INFO.in(config) || !isOlder(partitions, CONFIGURED)
        ? all
        : new Without(all, partitions);
  }

  private boolean isOlder(String file, String other) {
    try {
      return Files.getLastModifiedTime(directory.resolve(file))
              .compareTo(Files.getLastModifiedTime(directory.resolve(other)))
          < 0;
    } catch (IOException missing) {
      return false;
    }
  }

  /** A directory without one of its files, and without the older versions of that file. */
  private record Without(StateSource all, String file) implements StateSource {
    @Override
    public Optional<InputStream> open(String path) throws IOException {
      return path.startsWith(file) ? Optional.empty() : all.open(path);
    }

    @Override
    public Set<String> paths() throws IOException {
      return without(all.paths());
    }

    @Override
    public Set<String> pathsBesideScripts() throws IOException {
      return without(all.pathsBesideScripts());
    }

    private Set<String> without(Set<String> paths) {
      Set<String> left = new TreeSet<>(paths);
      left.removeIf(path -> path.startsWith(file));
      return left;
    }
  }

  /** A slurmctld that was started a moment ago has not saved its partitions yet: they are new. */
  private boolean isBeingReplaced(int file, List<Object> now) {
    return MISSING.equals(now.get(file))
        && Files.exists(directory.resolve(WATCHED.get(file) + PREVIOUS));
  }

  private static Object standing(Path file) {
    try {
      BasicFileAttributes is = Files.readAttributes(file, BasicFileAttributes.class);
      return List.of(is.lastModifiedTime(), is.size(), String.valueOf(is.fileKey()));
    } catch (IOException notThere) {
      return MISSING;
    }
  }

  private Set<History.Part> written(List<Object> now) {
    Set<History.Part> written = EnumSet.noneOf(History.Part.class);
    for (int file = 0; file < PARTS.size(); file++) {
      if (seen.isEmpty() || !now.get(file).equals(seen.get(file))) {
        written.add(PARTS.get(file));
      }
    }
    return written;
  }

  private Optional<Found> read(
      StateDirectory from, ClusterConfig config, Set<History.Part> written) {
    return SavedCluster.read(
            from, config, Optional.ofNullable(last), SavedStates::blobs, accounting)
        .map(saved ->
            new Found(
                from.release(),
                shared(heard(PartitionFacts.withUnsaved(saved.state(), toldPartitions))),
                saved.faults(),
                written));
  }

  private static JobImport.Blobs blobs(JobId owner) {
    return new JobImport.Blobs(
        BlobId.of(SCRIPT + owner.value()), BlobId.of(ENVIRONMENT + owner.value()));
  }

  /** The script that a state of these names so; empty if slurmctld has deleted it. Any thread. */
  public Optional<byte[]> script(BlobId blob) {
    if (!blob.value().startsWith(SCRIPT)) {
      return Optional.empty();
    }
    JobId job = JobId.of(Long.parseLong(blob.value().substring(SCRIPT.length())));
    return StateDirectory.open(StateSource.of(directory))
        .flatMap(from -> from.whole(JobFiles.scriptPath(job)))
        .flatMap(bytes -> JobFiles.parseScript(SCRIPT, bytes, new ArrayList<>()))
        .map(script -> script.toByteArray());
  }

  /**
   * A slurmctld that starts saves nodes as unknown, and saves nothing when it has heard of them a
   * moment later: they are as they were.
   */
  private ClusterState heard(ClusterState state) {
    ClusterState heard = state;
    for (Node node : state.nodes().values()) {
      if (node.baseState() == NodeState.UNKNOWN) {
        NodeState was =
            last == null
                ? NodeState.IDLE
                : last.nodes().get(node.name()).map(Node::baseState).orElse(NodeState.IDLE);
        heard = heard.with(node.toBuilder().baseState(was).build());
      }
    }
    return heard;
  }

  /** What did not change is the same object as in the state before: many states are kept. */
  private ClusterState shared(ClusterState state) {
    if (last == null) {
      return state;
    }
    return state.toBuilder()
        .jobs(shared(state.jobs(), last.jobs()))
        .nodes(shared(state.nodes(), last.nodes()))
        .config(state.config().equals(last.config()) ? last.config() : state.config())
        .accounting(
            state.accounting().equals(last.accounting()) ? last.accounting() : state.accounting())
        .build();
  }

  private static <K extends Comparable<? super K>, V> SortedTable<K, V> shared(
      SortedTable<K, V> next, SortedTable<K, V> before) {
    TreeMap<K, V> all = new TreeMap<>();
    boolean isSame = next.size() == before.size();
    for (K key : next.keys()) {
      V value = next.require(key);
      Optional<V> known = before.get(key).filter(value::equals);
      isSame &= known.isPresent();
      all.put(key, known.orElse(value));
    }
    return isSame ? before : SortedTable.copyOf(all);
  }
}

package baton.controller.check;

import baton.controller.journal.ReplicatedCluster;
import baton.controller.model.ClusterState;
import baton.controller.replication.StoredCommands;
import baton.controller.replication.state.SnapshotCodec;
import baton.controller.replication.state.StateAt;
import baton.controller.snapshot.LogPosition;
import baton.controller.snapshot.SnapshotFile;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Compares what controllers at rest have on disk: {@code bin/tools/compare-replicas}. A snapshot
 * has the state that its controller had in memory; the log leads from the oldest snapshot to each
 * later one, and to the end. So a replica is held to its own log, and to all others at the same
 * places.
 */
final class CompareReplicas {
  private static final int DIFFERENT = 3;

  /** A place in the log, a replica's name, and the digest of its state there. */
  private final Map<Long, Map<String, String>> digests = new TreeMap<>();

  private CompareReplicas() {}

  /** Ends with 0 when all are equal, with 3 when they are not. */
  public static void main(String[] directories) throws IOException {
    List<Replica> replicas = new ArrayList<>();
    for (String directory : directories) {
      replicas.add(Replica.open(Path.of(directory)));
    }
    NavigableSet<Long> places = new TreeSet<>();
    replicas.forEach(replica -> places.addAll(replica.snapshots.keySet()));
    places.add(replicas.stream().mapToLong(Replica::lastIndex).min().orElseThrow());
    CompareReplicas comparison = new CompareReplicas();
    for (Replica replica : replicas) {
      replica.digestAt(places, comparison);
    }
    System.exit(comparison.tell() ? 0 : DIFFERENT);
  }

  private void note(long index, String who, String digest) {
    digests.computeIfAbsent(index, place -> new TreeMap<>()).put(who, digest);
  }

  private boolean tell() {
    boolean equal = true;
    int compared = 0;
    for (Map.Entry<Long, Map<String, String>> place : digests.entrySet()) {
      Collection<String> found = place.getValue().values();
      if (found.stream().distinct().count() > 1) {
        System.out.println("the states at entry " + place.getKey() + " differ:");
        place.getValue().forEach((who, digest) -> System.out.println("  " + who + " " + digest));
        equal = false;
      }
      compared += found.size() - 1;
    }
    System.out.println(
        digests.size() + " places in the log, " + compared + " digests compared with another");
    return equal;
  }

  /** What one controller has. */
  private static final class Replica {
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Entry(long index, byte[] command) {}

    private final String name;
    private final SnapshotCodec<ClusterState> codec = new SnapshotCodec<>(new ReplicatedCluster());
    private final TreeMap<Long, StateAt<ClusterState>> snapshots = new TreeMap<>();
    private final List<Entry> log = new ArrayList<>();

    private Replica(String name) {
      this.name = name;
    }

    static Replica open(Path data) throws IOException {
      Replica replica = new Replica(data.getFileName().toString());
      Path group = groupOf(data);
      try (DirectoryStream<Path> files =
          Files.newDirectoryStream(group.resolve("sm"), "snapshot-*[0-9]")) {
        for (Path path : files) {
          SnapshotFile file = SnapshotFile.open(path);
          replica.snapshots.put(file.position().index(), replica.codec.read(file));
        }
      }
      StoredCommands.read(
          group.resolve("current"),
          (position, command) -> {
            long index = Long.parseLong(position.substring(position.indexOf('/') + 1));
            replica.log.add(new Entry(index, command));
          });
      return replica;
    }

    private static Path groupOf(Path data) throws IOException {
      try (Stream<Path> files = Files.walk(data)) {
        return files
            .filter(file -> !file.startsWith(data.resolve("damaged")))
            .filter(file -> file.endsWith(Path.of("current", "raft-meta")))
            .map(file -> file.getParent().getParent())
            .findFirst()
            .orElseThrow(() -> new IOException(data + " has no replica"));
      }
    }

    long lastIndex() {
      return log.isEmpty() ? snapshots.lastKey() : log.getLast().index;
    }

    void digestAt(NavigableSet<Long> places, CompareReplicas comparison) throws IOException {
      ReplicatedCluster replicated = new ReplicatedCluster();
      for (StateAt<ClusterState> snapshot : snapshots.values()) {
        comparison.note(
            snapshot.position().index(), name + " (snapshot)", codec.digest(snapshot).sha256());
      }
      long begun = snapshots.isEmpty() ? -1 : snapshots.firstKey();
      ClusterState state =
          snapshots.isEmpty() ? replicated.initial() : snapshots.firstEntry().getValue().state();
      NavigableSet<Long> left = new TreeSet<>(places.tailSet(begun, false));
      for (Entry entry : log) {
        while (!left.isEmpty() && left.first() < entry.index) {
          note(left.pollFirst(), state, comparison);
        }
        if (entry.index > begun && entry.command != null) {
          state = replicated.apply(state, entry.command).next();
        }
      }
      if (!left.isEmpty() && left.first() == lastIndex()) {
        note(left.first(), state, comparison);
      }
    }

    private void note(long index, ClusterState state, CompareReplicas comparison)
        throws IOException {
      StateAt<ClusterState> at = new StateAt<>(state, new LogPosition(0, index));
      comparison.note(index, name, codec.digest(at).sha256());
    }
  }
}

package baton.controller.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.fault.RecordingFaultHandler;
import baton.controller.replication.group.GroupMember;
import baton.controller.replication.group.ReplicationSettings;
import baton.controller.replication.identity.MemberIdentity;
import baton.controller.replication.identity.Trust;
import baton.controller.replication.membership.ControllerGroup;
import baton.controller.replication.membership.GroupOptions;
import baton.controller.replication.membership.GroupRefused;
import baton.controller.replication.peer.SharedSeal;
import baton.controller.replication.proposal.CommitOutcome;
import baton.controller.replication.state.ReplicatedState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Controllers of one group in this process, whole but for Slurm: control endpoints, certificates,
 * Ratis.
 */
public final class Controllers {
  /** Long enough to be in the middle of a pack that has nothing else. */
  static final String SCRIPT = "#!/bin/sh\nhostname; uptime; df -h; env | sort | head\nexit 0\n";

  private static final UUID ALONE = UUID.nameUUIDFromBytes(new byte[] {1});
  private static final Duration PATIENCE = Duration.ofMinutes(5);

  /** Many of them share few processors with much else, and are to keep their leader. */
  public static final int ELECTION_MILLIS = 2000;

  /** For tests that fail if the lead moves: a machine that stalls for a second keeps its leader. */
  public static final int CALM_ELECTION_MILLIS = 10_000;

  private final Path directory;
  private final int electionMillis;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final Trust trust = new SharedSeal();
  private final Map<String, String> peers = new LinkedHashMap<>();
  private final Map<String, Future<Controller>> started = new ConcurrentHashMap<>();
  private final Map<String, ConcurrentLinkedQueue<String>> said = new ConcurrentHashMap<>();
  private final Map<String, RecordingFaultHandler> faults = new ConcurrentHashMap<>();
  private int lines;

  /** A controller's place and its replica. */
  record Controller(ControllerGroup group, Replicator<Notebook.Page, Long, String> replicator)
      implements AutoCloseable {
    @Override
    public void close() {
      replicator.close();
      group.close();
    }
  }

  Controllers(Path directory) {
    this(directory, ELECTION_MILLIS);
  }

  Controllers(Path directory, int electionMillis) {
    this.directory = directory;
    this.electionMillis = electionMillis;
  }

  /** Ends all of them. */
  void stop() throws Exception {
    threads.shutdownNow();
    for (Future<Controller> one : started.values()) {
      try {
        one.get(PATIENCE.toSeconds(), TimeUnit.SECONDS).close();
      } catch (ExecutionException interruptedOrRefused) {
        // it has closed what it had itself
      }
    }
  }

  void form(String... ids) throws Exception {
    form(id -> new Notebook(), List.of(ids));
  }

  void form(Function<String, Notebook> states, List<String> ids) throws Exception {
    for (String id : ids) {
      peers.put(id, OwnAddress.next());
    }
    for (String id : ids) {
      start(id, states.apply(id));
    }
    await("all are in", () -> names(leaderQuietly()).size() == ids.size());
  }

  /** A damaged member that reaches nobody goes by the voters that it noted, which takes a tick. */
  void formAndNoteVoters(String... ids) throws Exception {
    form(ids);
    for (String id : ids) {
      await(id + " notes the voters", () -> notedVoters(id).size() == ids.length);
    }
  }

  private List<String> notedVoters(String id) {
    try {
      return MemberIdentity.load(data(id)).map(MemberIdentity::voters).orElse(List.of());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  Path data(String id) {
    return directory.resolve(id);
  }

  GroupOptions options(String id) {
    return new GroupOptions(
        data(id),
        peers.isEmpty() ? Optional.empty() : Optional.of(id),
        peers,
        Optional.empty(),
        ALONE);
  }

  /** Returns the ids of the list that all are started with. */
  Set<String> ids() {
    return peers.keySet();
  }

  /** From now on they are started without the list. */
  void forgetList() {
    peers.clear();
  }

  Trust trust() {
    return trust;
  }

  /** Returns how many lines were acknowledged. */
  int lines() {
    return lines;
  }

  void start(String id) {
    start(id, new Notebook());
  }

  void start(String id, ReplicatedState<Notebook.Page, Long, String> state) {
    said.put(id, new ConcurrentLinkedQueue<>());
    RecordingFaultHandler ownFaults = new RecordingFaultHandler();
    faults.put(id, ownFaults);
    GroupOptions options = options(id);
    started.put(
        id,
        threads.submit(() -> {
          ControllerGroup group =
              OwnAddress.listen(() -> ControllerGroup.enter(options, trust, said.get(id)::add));
          try {
            Replicator<Notebook.Page, Long, String> replicator =
                group.start(
                    ReplicationSettings.alone(data(id), "test")
                        .withSnapshots(1000, 2)
                        .withElections(electionMillis),
                    state,
                    ownFaults);
            group.begin(replicator);
            return new Controller(group, replicator);
          } catch (IOException | GroupRefused | InterruptedException e) {
            group.close();
            throw e;
          }
        }));
  }

  void end(String id) throws Exception {
    member(id).close();
    started.remove(id);
  }

  Controller member(String id) throws Exception {
    return started.get(id).get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
  }

  /** Whether its replica runs, or its start has failed. */
  boolean isStarted(String id) {
    return started.get(id).isDone();
  }

  /** Returns why it stopped by itself since it was last started; empty while it has not. */
  List<String> fatalFaults(String id) {
    return faults.get(id).fatalFaults();
  }

  String refusal(String id) {
    Future<Controller> one = started.remove(id);
    ExecutionException failed =
        assertThrows(
            ExecutionException.class, () -> one.get(PATIENCE.toSeconds(), TimeUnit.SECONDS));
    return assertInstanceOf(GroupRefused.class, failed.getCause()).getMessage();
  }

  /** Starts one until the others refuse it; returns what they say. */
  String refusedAfterAll(String id) throws Exception {
    long end = System.nanoTime() + PATIENCE.toNanos();
    while (true) {
      start(id);
      try {
        started.get(id).get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
      } catch (ExecutionException refused) {
        return refusal(id);
      }
      end(id);
      assertTrue(System.nanoTime() - end < 0, "it is taken for a member");
    }
  }

  Stream<String> saidBy(String id) {
    return said.get(id).stream();
  }

  Optional<Controller> running(String id) {
    try {
      Future<Controller> one = started.get(id);
      return one == null || !one.isDone() ? Optional.empty() : Optional.of(one.get());
    } catch (InterruptedException | ExecutionException e) {
      throw new IllegalStateException(id, e);
    }
  }

  boolean isLeader(String id) {
    return running(id).map(one -> one.replicator().isLeader()).orElse(false);
  }

  Optional<String> leaderQuietly() {
    return peers.keySet().stream().filter(this::isLeader).findFirst();
  }

  String leader() throws InterruptedException {
    return awaitOne("one leads", this::leaderQuietly);
  }

  /** Returns the first that does not lead, while one does. */
  String follower() throws InterruptedException {
    String leader = leader();
    return peers.keySet().stream().filter(id -> !id.equals(leader)).findFirst().orElseThrow();
  }

  /** Hands the lead to a member. */
  void awaitLeads(String id) throws InterruptedException {
    await(
        id + " leads",
        () -> {
          try {
            if (!isLeader(id)) {
              get(member(id).group().takeLead());
            }
            return isLeader(id);
          } catch (Exception e) {
            throw new IllegalStateException(e);
          }
        });
  }

  String name(String id) throws Exception {
    return member(id).replicator().group().view().self();
  }

  String nameQuietly(String id) {
    return running(id).map(one -> one.replicator().group().view().self()).orElse("");
  }

  List<String> names(String id) {
    return names(Optional.of(id));
  }

  List<String> names(Optional<String> id) {
    return id
        .flatMap(this::running)
        .map(one -> one.replicator().group().view().members())
        .orElse(List.of())
        .stream()
        .map(GroupMember::name)
        .toList();
  }

  int count(String id) {
    return running(id).map(one -> one.replicator().state().lines().size()).orElse(-1);
  }

  void awaitSame() throws Exception {
    await("all have it", () -> peers.keySet().stream().allMatch(id -> count(id) == lines));
    List<String> digests = new ArrayList<>();
    for (String id : peers.keySet()) {
      digests.add(member(id).replicator().digest().sha256());
    }
    assertEquals(1, digests.stream().distinct().count(), digests.toString());
    for (String id : peers.keySet()) {
      assertEquals(List.of(), fatalFaults(id), id);
    }
  }

  void append() throws Exception {
    append(Notebook.append("line " + lines));
  }

  void appendBlob() throws Exception {
    append(Notebook.appendBlob(SCRIPT));
  }

  void append(byte[] command) throws Exception {
    Replicator<Notebook.Page, Long, String> any = member(leader()).replicator();
    assertInstanceOf(CommitOutcome.Committed.class, get(any.propose(command, PATIENCE)));
    lines++;
  }

  static <T> T get(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
  }

  void await(String what, BooleanSupplier condition) throws InterruptedException {
    awaitOne(what, () -> condition.getAsBoolean() ? Optional.of(what) : Optional.empty());
  }

  /** Returns what was found: a second look may find it gone. */
  <T> T awaitOne(String what, Supplier<Optional<T>> search) throws InterruptedException {
    long end = System.nanoTime() + PATIENCE.toNanos();
    Optional<T> found = search.get();
    while (found.isEmpty()) {
      assertTrue(System.nanoTime() - end < 0, () -> "not in time: " + what + "; said: " + said);
      Thread.sleep(10);
      found = search.get();
    }
    return found.get();
  }
}

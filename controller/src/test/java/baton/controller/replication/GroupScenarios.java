package baton.controller.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.fault.Failure;
import baton.controller.fault.FaultHandler;
import baton.controller.fault.RecordingFaultHandler;
import baton.controller.model.BlobId;
import baton.controller.replication.group.GroupNetwork;
import baton.controller.replication.group.GroupView;
import baton.controller.replication.group.ReplicationSettings;
import baton.controller.replication.proposal.CommitOutcome;
import baton.controller.replication.proposal.CommitOutcome.Refusal;
import baton.controller.replication.state.Applied;
import baton.controller.replication.state.ReplicatedState;
import baton.controller.snapshot.BlobStore;
import baton.controller.snapshot.StateDigest;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * What a group of three must do over whatever network. Nothing in the adapter may take a group of
 * one for granted.
 */
abstract class GroupScenarios {

  static final List<String> MEMBERS = List.of("a", "b", "c");
  private static final String GROUP_DIRECTORY =
      UUID.nameUUIDFromBytes("baton:test".getBytes(StandardCharsets.UTF_8)).toString();
  private static final Duration PATIENCE = Duration.ofMinutes(3);

  @TempDir Path directory;
  private final RecordingFaultHandler faults = new RecordingFaultHandler();
  private final Map<String, Replicator<Notebook.Page, Long, String>> group = new HashMap<>();
  private final Map<String, HeldDisk> disks = new HashMap<>();
  private int electionMillis = ReplicationSettings.ELECTION_MILLIS;

  /** Returns the network as a member that starts has it. */
  abstract GroupNetwork network(String member) throws IOException;

  /** Lets no message of this member through any more, in either direction. */
  abstract void cut(String member);

  /** Undoes {@link #cut}. */
  abstract void heal(String member);

  /** Ends the networks. */
  void stopNetworks() {}

  @AfterEach
  void stop() {
    group.values().forEach(Replicator::close);
    stopNetworks();
  }

  @Test
  void allReplicasHaveTheStateAndAnotherLeadsWhenTheLeaderIsLost() throws Exception {
    startAll();
    append("one");
    await(() -> all(1));
    for (String member : MEMBERS) {
      awaitRefusalUnlessItLeads(member);
    }
    String first = leader();
    group.remove(first).close();
    append("two");
    await(() -> all(2));
    startMember(first, new Notebook(), faults);
    await(() -> all(2));
    checkReplicas();
    faults.assertNone();
  }

  /** The lead may change at any time; what is submitted does nothing, should it be taken. */
  private void awaitRefusalUnlessItLeads(String member) throws Exception {
    CommitOutcome<Long> refused = CommitOutcome.refused(Refusal.NOT_LEADER);
    long end = System.nanoTime() + PATIENCE.toNanos();
    CommitOutcome<Long> submission = get(group.get(member).submit(Notebook.delete(Long.MAX_VALUE)));
    while (!group.get(member).isLeader() && !submission.equals(refused)) {
      assertTrue(System.nanoTime() - end < 0, member + " does not lead: " + submission);
      submission = get(group.get(member).submit(Notebook.delete(Long.MAX_VALUE)));
    }
  }

  @Test
  void aReplicaThatIsBehindIsSentTheLog() throws Exception {
    startAll();
    String leader = leader();
    String behind = MEMBERS.stream().filter(m -> !m.equals(leader)).findFirst().orElseThrow();
    group.remove(behind).close();
    for (int i = 0; i < 400; i++) {
      append("line " + i);
    }
    get(group.get(leader()).takeSnapshot());
    append("one more");
    startMember(behind, new Notebook(), faults);
    await(() -> all(401));
    faults.assertNone();
  }

  @Test
  void aReplicaThatIsFarBehindIsSentTheSnapshotWithItsBlobs() throws Exception {
    startAll();
    String leader = leader();
    String behind = MEMBERS.stream().filter(m -> !m.equals(leader)).findFirst().orElseThrow();
    group.remove(behind).close();
    byte[] script = "#!/bin/sh\n".getBytes(StandardCharsets.UTF_8);
    append(Notebook.BLOB_MARK + BlobStore.idOf(script).value(), Notebook.appendBlob("#!/bin/sh\n"));
    for (int i = 0; i < 400; i++) {
      append("line " + i);
    }
    for (String member : MEMBERS) {
      if (!member.equals(behind)) {
        group.remove(member).close();
      }
    }
    for (String member : MEMBERS) {
      if (!member.equals(behind)) {
        startMember(member, new Notebook(), faults);
      }
    }
    append("a new leader begins a new segment, so that the old one can go");
    await(() -> all(402)); // a snapshot that ends within the old one would keep it
    for (Replicator<Notebook.Page, Long, String> member : group.values()) {
      get(member.takeSnapshot());
    }
    append("one more, for Ratis to look");
    await(() -> MEMBERS.stream().allMatch(m -> m.equals(behind) || !hasFirstSegment(m)));
    RecordingFaultHandler ownFaults = new RecordingFaultHandler();
    startMember(behind, new Notebook(), ownFaults);
    await(() -> all(403));
    assertTrue(group.get(behind).blob(BlobStore.idOf(script)).isPresent());
    StateDigest checked = checkReplicas();
    await(() -> group.get(behind).digest().sha256().equals(checked.sha256()));
    append("and it follows on");
    await(() -> all(404));
    ownFaults.assertNone();
    faults.assertNone();
  }

  @Test
  void aReplicaWhoseStateDiffersStops() throws Exception {
    RecordingFaultHandler ownFaults = new RecordingFaultHandler();
    startMember("a", new Notebook(), faults);
    startMember("b", new Notebook(), faults);
    leader();
    startMember("c", new Crooked(), ownFaults);
    append("one");
    await(() -> all(1));
    checkReplicas();
    await(() -> ownFaults.fatalFaults().size() == 1);
    assertTrue(ownFaults.fatalFaults().get(0).contains("I4"), ownFaults.fatalFaults().toString());
    append("the others go on");
    faults.assertNone();
  }

  /** Nobody asks for it: the leader compares once it has a new snapshot. */
  @Test
  void replicasAreComparedWhileTheyRun() throws Exception {
    RecordingFaultHandler ownFaults = new RecordingFaultHandler();
    startMember("a", new Notebook(), faults, 20);
    startMember("b", new Notebook(), faults, 20);
    startMember("c", new Crooked(), ownFaults, 20);
    // a comparison that a change of the lead cuts off is made with the next snapshot
    long end = System.nanoTime() + PATIENCE.toNanos();
    for (int i = 0; ownFaults.fatalFaults().isEmpty(); i++) {
      assertTrue(System.nanoTime() - end < 0, this::present);
      append("line " + i);
      Thread.sleep(i < 30 ? 0 : 500);
    }
    assertTrue(ownFaults.fatalFaults().get(0).contains("I4"), ownFaults.fatalFaults().toString());
    append("the others go on");
    faults.assertNone();
  }

  @Test
  void aLeaderThatIsCutOffAcknowledgesNothing() throws Exception {
    startAll();
    String old = leader();
    append("one");
    // Ratis elects nobody by the vote of a member whose log is empty: it may have lost its disk
    await(() -> all(1));
    cut(old);
    CommitOutcome<Long> lost = get(group.get(old).submit(Notebook.append("lost")));
    assertInstanceOf(CommitOutcome.Refused.class, lost, lost.toString());
    await(() -> MEMBERS.stream().anyMatch(m -> !m.equals(old) && group.get(m).isLeader()));
    await(() -> !group.get(old).isLeader());
    append("two");
    heal(old);
    await(() -> group.get(old).state().lines().size() == 2);
    assertEquals(List.of("one", "two"), List.copyOf(group.get(old).state().lines().values()));
    faults.assertNone();
  }

  @Test
  void whatAnyMemberProposesIsCarriedOutOnce() throws Exception {
    Map<String, CommitOutcome<Long>> became = proposeWhileMembersAreCutOff(1_000_000);
    became.forEach((line, how) -> assertInstanceOf(CommitOutcome.Committed.class, how, line));
    List<String> lines = currentLines(leader());
    assertEquals(List.of(), twice(lines), "carried out twice");
    assertEquals(became.keySet(), Set.copyOf(lines));
    faults.assertNone();
  }

  /** A member that is given a snapshot has not seen what became of its proposals. */
  @Test
  void whatASnapshotSkipsIsNotProposedAgain() throws Exception {
    Map<String, CommitOutcome<Long>> became = proposeWhileMembersAreCutOff(100);
    List<String> lines = currentLines(leader());
    assertEquals(List.of(), twice(lines), "carried out twice");
    became.forEach((line, how) -> {
      boolean committed = how instanceof CommitOutcome.Committed;
      assertTrue(committed || how.equals(CommitOutcome.refused(Refusal.UNDETERMINED)), line);
      assertTrue(!committed || lines.contains(line), line);
    });
    faults.assertNone();
  }

  private Map<String, CommitOutcome<Long>> proposeWhileMembersAreCutOff(int snapshotEvery)
      throws Exception {
    for (String member : MEMBERS) {
      startMember(member, new Notebook(), faults, snapshotEvery);
    }
    Map<String, CompletionStage<CommitOutcome<Long>>> proposed = new LinkedHashMap<>();
    proposed.put(
        "first", group.get(leader()).propose(Notebook.append("first"), PATIENCE, Runnable::run));
    await(() -> all(1)); // see aLeaderThatIsCutOffAcknowledgesNothing
    for (int round = 0; round < 6; round++) {
      String cutOff = round % 2 == 0 ? leader() : MEMBERS.get(round / 2);
      for (int i = 0; i < 60; i++) {
        String line = "line " + round + "." + i;
        Replicator<Notebook.Page, Long, String> proposer = group.get(MEMBERS.get(i % 3));
        proposed.put(line, proposer.propose(Notebook.append(line), PATIENCE, Runnable::run));
        if (i == 20) {
          cut(cutOff);
        }
      }
      await(() -> group.values().stream().anyMatch(Replicator::isLeader));
      Thread.sleep(200L * round);
      heal(cutOff);
    }
    Map<String, CommitOutcome<Long>> became = new LinkedHashMap<>();
    for (Map.Entry<String, CompletionStage<CommitOutcome<Long>>> one : proposed.entrySet()) {
      became.put(one.getKey(), get(one.getValue()));
    }
    return became;
  }

  /** A follower answers an append when it is on its disk; heartbeats must not wait for that. */
  @Test
  void slowDisksCostNobodyTheLead() throws Exception {
    electionMillis = Controllers.CALM_ELECTION_MILLIS;
    startAll();
    append("one");
    await(() -> all(1));
    Replicator<Notebook.Page, Long, String> leader = group.get(leader());
    long term = leader.group().view().term();
    disks.values().forEach(disk -> disk.takes(Controllers.CALM_ELECTION_MILLIS + 4000));
    Set<Long> entries = new HashSet<>();
    int lines = 1;
    while (entries.size() < 3) {
      List<CompletionStage<CommitOutcome<Long>>> together = new ArrayList<>();
      for (int i = 0; i < 20; i++) {
        Replicator<Notebook.Page, Long, String> proposer = group.get(MEMBERS.get(i % 3));
        together.add(proposer.propose(Notebook.append("line " + lines++), PATIENCE, Runnable::run));
      }
      for (CompletionStage<CommitOutcome<Long>> one : together) {
        CommitOutcome<Long> became = get(one);
        CommitOutcome.Committed<?> committed =
            assertInstanceOf(CommitOutcome.Committed.class, became);
        entries.add(committed.position().index());
      }
    }
    // a machine that stalls itself may cost one; slow disks alone would cost one every few seconds
    assertTrue(leader.group().view().term() <= term + 1, leader.group().view().toString());
    int all = lines;
    await(() -> all(all));
    faults.assertNone();
  }

  /** It hears of its leader, and is heard; the others need not wait for it. */
  @Test
  void aFollowerWhoseDiskStallsKeepsItsLeader() throws Exception {
    electionMillis = Controllers.CALM_ELECTION_MILLIS;
    startAll();
    append("one");
    await(() -> all(1));
    String leader = leader();
    long term = group.get(leader).group().view().term();
    String slow = MEMBERS.stream().filter(m -> !m.equals(leader)).findFirst().orElseThrow();
    disks.get(slow).hold();
    append("two");
    await(disks.get(slow)::isWaitedFor);
    long since = System.nanoTime();
    await(() -> isHeardAfter(since, leader, slow));
    Thread.sleep(Controllers.CALM_ELECTION_MILLIS + 5000);
    append("three");
    assertEquals(1, group.get(slow).state().lines().size());
    disks.get(slow).release();
    await(() -> all(3));
    for (String member : MEMBERS) {
      assertEquals(term, group.get(member).group().view().term(), member);
    }
    faults.assertNone();
  }

  private boolean isHeardAfter(long nanos, String leader, String member) {
    long agoMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - nanos);
    GroupView view = group.get(leader).group().view();
    long heardMillisAgo = view.member(member).orElseThrow().heardMillisAgo();
    return heardMillisAgo >= 0 && heardMillisAgo < agoMillis;
  }

  /** Its clients are to go to the others, and not to wait for a state that comes no more. */
  @Test
  void whoIsRemovedLearnsItAndKeepsNobodyWaiting() throws Exception {
    electionMillis = Controllers.CALM_ELECTION_MILLIS;
    startAll();
    append("one");
    await(() -> all(1));
    String leader = leader();
    String other = MEMBERS.stream().filter(member -> !member.equals(leader)).findFirst().get();
    group.get(leader).group().remove(other);
    Replicator<Notebook.Page, Long, String> removed = group.remove(other);
    CompletionStage<Boolean> current = removed.awaitCurrent(Duration.ofDays(1));
    get(removed.removal());
    assertFalse(get(current));
    assertFalse(get(removed.awaitCurrent(Duration.ofDays(1))));
    removed.close();
    append("two");
    await(() -> all(2));
    faults.assertNone();
  }

  @Test
  void whatIsProposedWhereNobodyLeadsWaitsForALeader() throws Exception {
    startMember("a", new Notebook(), faults);
    CompletionStage<CommitOutcome<Long>> impatient =
        group.get("a").propose(Notebook.append("never"), Duration.ofMillis(100), Runnable::run);
    CompletionStage<CommitOutcome<Long>> patient =
        group.get("a").propose(Notebook.append("later"), PATIENCE, Runnable::run);
    assertEquals(CommitOutcome.refused(Refusal.NOT_LEADER), get(impatient));
    startMember("b", new Notebook(), faults);
    assertInstanceOf(CommitOutcome.Committed.class, get(patient));
    await(() -> all(1));
    faults.assertNone();
  }

  /** Writes its state otherwise than the others, as a replica does whose memory is bad. */
  private static final class Crooked implements ReplicatedState<Notebook.Page, Long, String> {
    private final Notebook straight = new Notebook();

    @Override
    public Notebook.Page initial() {
      return straight.initial();
    }

    @Override
    public Applied<Notebook.Page, Long, String> apply(Notebook.Page page, byte[] command) {
      return straight.apply(page, command);
    }

    @Override
    public List<Failure> write(Notebook.Page page, OutputStream out) throws IOException {
      List<Failure> odd = straight.write(page, out);
      out.write(1);
      return odd;
    }

    @Override
    public Notebook.Page read(InputStream in) throws IOException {
      return straight.read(in);
    }

    @Override
    public Iterable<BlobId> blobs(Notebook.Page page) {
      return straight.blobs(page);
    }
  }

  private void startAll() throws IOException, InterruptedException {
    for (String member : MEMBERS) {
      startMember(member, new Notebook(), faults);
    }
    // The vote of a member with an empty log does not count (ADR 0036). If a test stopped another
    // member now, the remaining two might never elect a leader.
    await(() -> group.values().stream().allMatch(one -> one.group().view().applied() >= 0));
  }

  private void startMember(
      String name, ReplicatedState<Notebook.Page, Long, String> state, FaultHandler handler)
      throws IOException {
    startMember(name, state, handler, 100);
  }

  private void startMember(
      String name,
      ReplicatedState<Notebook.Page, Long, String> state,
      FaultHandler handler,
      int snapshotEvery)
      throws IOException {
    ReplicationSettings settings =
        ReplicationSettings.alone(directory.resolve(name), "test")
            .withSnapshots(snapshotEvery, 1)
            .withElections(electionMillis)
            .withMembers(name, MEMBERS, network(name));
    disks.put(name, new HeldDisk());
    group.put(name, Replicator.start(settings, state, handler, disks.get(name)));
  }

  private boolean hasFirstSegment(String member) {
    Path current = directory.resolve(member).resolve(GROUP_DIRECTORY).resolve("current");
    String[] names = current.toFile().list();
    return names == null || Stream.of(names).anyMatch(name -> name.startsWith("log_0-"));
  }

  private String leader() throws InterruptedException {
    AtomicReference<String> leader = new AtomicReference<>();
    await(() -> {
      group.forEach((member, replica) -> {
        if (replica.isLeader()) {
          leader.set(member);
        }
      });
      return leader.get() != null;
    });
    return leader.get();
  }

  /** A leader may apply an entry after the follower that proposed it has. */
  private List<String> currentLines(String member) throws Exception {
    assertTrue(get(group.get(member).awaitCurrent(PATIENCE)), member);
    return List.copyOf(group.get(member).state().lines().values());
  }

  private static List<String> twice(List<String> lines) {
    Set<String> seen = new HashSet<>();
    return lines.stream().filter(line -> !seen.add(line)).toList();
  }

  private boolean all(int lines) {
    return group.values().stream().allMatch(r -> r.state().lines().size() == lines);
  }

  private void append(String text) throws Exception {
    append(text, Notebook.append(text));
  }

  // on a machine that stalls, the lead may change at any time: then it is asked, and sent, again
  private void append(String text, byte[] command) throws Exception {
    long end = System.nanoTime() + PATIENCE.toNanos();
    CommitOutcome<Long> submission = get(group.get(leader()).submit(command));
    while (submission instanceof CommitOutcome.Refused) {
      assertTrue(System.nanoTime() - end < 0, submission.toString());
      Replicator<Notebook.Page, Long, String> leader = group.get(leader());
      if (List.copyOf(leader.state().lines().values()).contains(text)) {
        return;
      }
      submission = get(leader.submit(command));
    }
  }

  private StateDigest checkReplicas() throws Exception {
    long end = System.nanoTime() + PATIENCE.toNanos();
    while (true) {
      try {
        return get(group.get(leader()).checkReplicas());
      } catch (ExecutionException leadLost) {
        assertTrue(System.nanoTime() - end < 0, leadLost.toString());
      }
    }
  }

  private static <T> T get(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
  }

  private void await(BooleanSupplier condition) throws InterruptedException {
    long end = System.nanoTime() + PATIENCE.toNanos();
    while (!condition.getAsBoolean()) {
      assertTrue(System.nanoTime() - end < 0, () -> "it did not happen in time" + present());
      Thread.sleep(10);
    }
  }

  /** What may tell why something did not happen. */
  private String present() {
    StringBuilder all = new StringBuilder();
    group.forEach((member, replica) ->
        all.append("\n%s has %s: %s".formatted(member, replica.stateAt(), replica.group().view())));
    return all.append("\nfaults: ")
        .append(faults.fatalFaults())
        .append(faults.reportedFaults())
        .toString();
  }
}

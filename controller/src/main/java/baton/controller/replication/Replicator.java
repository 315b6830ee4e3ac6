package baton.controller.replication;

import baton.controller.clock.Background;
import baton.controller.fault.FaultHandler;
import baton.controller.fault.Quarantine;
import baton.controller.model.BlobId;
import baton.controller.model.machine.ControllerProcess;
import baton.controller.replication.group.ElectionTimeouts;
import baton.controller.replication.group.ReplicationSettings;
import baton.controller.replication.leadership.LeaderLink;
import baton.controller.replication.leadership.Leadership;
import baton.controller.replication.leadership.LeadershipProof;
import baton.controller.replication.leadership.ReadBarrier;
import baton.controller.replication.proposal.CommitOutcome;
import baton.controller.replication.proposal.CommitOutcome.Refusal;
import baton.controller.replication.proposal.LogFrame;
import baton.controller.replication.proposal.PendingCommand.Reach;
import baton.controller.replication.proposal.PendingCommands;
import baton.controller.replication.proposal.ProposalTimer;
import baton.controller.replication.proposal.Proposals;
import baton.controller.replication.state.ChangeFeed;
import baton.controller.replication.state.ReplicatedState;
import baton.controller.replication.state.StateAt;
import baton.controller.replication.state.StateFollower;
import baton.controller.replication.storage.DamagedDataException;
import baton.controller.replication.storage.DirectoryLock;
import baton.controller.replication.storage.DiskSpace;
import baton.controller.replication.storage.LogMarkWriter;
import baton.controller.replication.storage.ReceivedSnapshot;
import baton.controller.replication.storage.StoredLog;
import baton.controller.snapshot.LogPosition;
import baton.controller.snapshot.StateDigest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One replica of a state. Commands are acknowledged once they are on the disks of a majority and
 * applied here (decision 4); the state is read as a reference, at any time, from any thread
 * (decision 7).
 *
 * <p>All methods are thread-safe. Futures are completed on a thread of the replicator's own, unless
 * asked otherwise; what hangs on them should be short.
 *
 * @param <S> the state
 * @param <R> the reply to a command
 * @param <D> what changed
 */
public final class Replicator<S, R, D> implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(Replicator.class);

  /** The longest that a command for any leader can wait for one. */
  static final Duration MAX_PATIENCE = Duration.ofMinutes(5);

  private static final Duration FOR_EVER = Duration.ofDays(365);

  /** Longer than a replica takes to stop, with all that it waits for. */
  private static final long STOP_SECONDS = 60;

  private final ReplicationSettings settings;
  private final ControllerProcess process;
  private final FaultHandler faults;
  private final ClientId clientId = ClientId.randomId();
  private final RaftGroupId groupId;
  private final RaftPeerId selfId;
  private final ExecutorService answers = Background.thread("replication-answers");
  private final ExecutorService background = Background.thread("snapshot-writer");
  private final PendingCommands<R> pending;
  private final Quarantine quarantine;
  private final ChangeFeed<S, D> feed;
  private final RatisStateMachine<S, R, D> stateMachine;
  private final DirectoryLock directoryLock;
  private final RaftServer server;
  private final RaftServer.Division division;
  private final Proposals<R> proposals;
  private final GroupControl control;
  private final LeadershipProof proof;
  private final ReadBarrier barrier;
  private final LogMarkWriter mark;
  private final ReplicaWatch watch;
  private final ReplicaComparison comparison;
  private final CompletableFuture<Void> removal = new CompletableFuture<>();
  private final AtomicBoolean closed = new AtomicBoolean();
  private final CompletableFuture<Void> stopped = new CompletableFuture<>();

  /**
   * Starts a replica: loads the newest snapshot, and follows or leads the group from there. When
   * this returns, {@link #state()} is the snapshot's; the log after it is applied as soon as a
   * leader is known, for a replica that is alone within milliseconds ({@link #awaitLeading}).
   *
   * @throws DamagedDataException when what is in the directory is not what was written
   * @throws IOException when the directory is another's, or what is in it cannot be used
   */
  public static <S, R, D> Replicator<S, R, D> start(
      ReplicationSettings settings, ReplicatedState<S, R, D> replicated, FaultHandler faults)
      throws IOException {
    return start(settings, replicated, faults, index -> {});
  }

  /**
   * As {@link #start(ReplicationSettings, ReplicatedState, FaultHandler)}.
   *
   * @param onFlush told of the last entry that is about to be forced to disk; the log waits for it
   */
  static <S, R, D> Replicator<S, R, D> start(
      ReplicationSettings settings,
      ReplicatedState<S, R, D> replicated,
      FaultHandler faults,
      LongConsumer onFlush)
      throws IOException {
    if (!settings.isAlone()) {
      LOG.info("member {} of the group {}", settings.self(), settings.group());
    }
    return new Replicator<>(settings, replicated, faults, onFlush);
  }

  /** Returns a directory in which a replica of another group has run; nothing if none has. */
  public static Optional<Path> anotherGroup(Path directory, UUID group) throws IOException {
    if (!Files.isDirectory(directory)) {
      return Optional.empty();
    }
    try (Stream<Path> all = Files.list(directory)) {
      return all.filter(one -> !one.equals(directory.resolve(group.toString())))
          .filter(StoredLog::isBegun)
          .findFirst();
    }
  }

  /** Tells whether a replica of the group has ever run in the directory. */
  public static boolean isBegun(Path directory, UUID group) {
    return StoredLog.isBegun(directory.resolve(group.toString()));
  }

  private Replicator(
      ReplicationSettings settings,
      ReplicatedState<S, R, D> replicated,
      FaultHandler faults,
      LongConsumer onFlush)
      throws IOException {
    this.settings = settings;
    this.process = ControllerProcess.of(settings.self(), ThreadLocalRandom.current().nextLong());
    this.faults = faults;
    this.groupId = RatisProperties.groupId(settings);
    this.selfId = RaftPeerId.valueOf(settings.self());
    this.pending =
        new PendingCommands<>(
            ThreadLocalRandom.current().nextLong(),
            settings.maxOutstanding(),
            settings.maxCommandBytes(),
            System::nanoTime,
            answers);
    this.quarantine = new Quarantine(faults, System::nanoTime);
    this.feed = new ChangeFeed<>(quarantine);
    this.stateMachine = newStateMachine(replicated);
    Files.createDirectories(settings.directory());
    this.directoryLock = DirectoryLock.take(settings.directory());
    RaftServer starting = null;
    boolean started = false;
    try {
      ReceivedSnapshot.settle(root());
      StoredLog.prepare(root(), settings.isAlone(), new StoppingFaults());
      starting = newServer();
      this.server = starting;
      this.division = startServer();
      LeaderLink others = settings.network().link(selfId);
      this.proposals = newProposals(others);
      this.control = new GroupControl(groupId, server, division, this::lead);
      this.proof = new LeadershipProof(groupId, division, this::lead, others);
      this.barrier =
          new ReadBarrier(
              this::lead, proof, stateMachine.appliedIndex(), settings.maxOutstanding());
      stateMachine.onLeadChanged(proposals::leadChanged);
      stateMachine.onRemoved(() -> answers.execute(this::leave));
      stateMachine.onQuestions(new Questions());
      this.mark =
          new LogMarkWriter(
              root(),
              division.getRaftLog(),
              () -> division.getRaftConf().getLogEntryIndex(),
              faults);
      settings.network().promising(stateMachine.promising(mark));
      settings.network().introduce(process);
      stateMachine.onApply(mark::applying);
      stateMachine.onCut(mark::cutting);
      this.comparison = newComparison(others);
      this.watch = newWatch();
      stateMachine.onFlush(((LongConsumer) watch::flushing).andThen(onFlush));
      watch.start();
      started = true;
    } finally {
      if (!started) {
        abandon(starting);
      }
    }
  }

  private RatisStateMachine<S, R, D> newStateMachine(ReplicatedState<S, R, D> replicated) {
    return new RatisStateMachine<>(
        settings,
        replicated,
        new RatisStateMachine.Proposer<>(clientId, pending),
        feed,
        background,
        new RatisStateMachine.FaultSinks(new StoppingFaults(), quarantine),
        ReceivedSnapshot.Forcing.TO_DISK);
  }

  private Proposals<R> newProposals(LeaderLink others) {
    return new Proposals<>(
        clientId,
        groupId,
        pending,
        this::lead,
        toItself(),
        others,
        ProposalTimer.ofMachine("replication-timer"));
  }

  private ReplicaComparison newComparison(LeaderLink others) {
    return new ReplicaComparison(
        groupId,
        division,
        others,
        stateMachine.checks(),
        (kind, payload) -> mark(kind, payload).thenApply(ReplicaComparison::positionOf),
        faults);
  }

  private ReplicaWatch newWatch() {
    return new ReplicaWatch(
        server,
        division,
        () -> stateMachine.isStopping() || closed.get(),
        stateMachine::isBehind,
        this::compareFromTimeToTime,
        new StoppingFaults());
  }

  private RaftGroupMemberId memberId() {
    return RaftGroupMemberId.valueOf(selfId, groupId);
  }

  private Path root() {
    return settings.groupDirectory();
  }

  private RaftServer newServer() throws IOException {
    return RaftServer.newBuilder()
        .setServerId(selfId)
        .setGroup(RatisProperties.group(settings))
        .setOption(RaftStorage.StartupOption.RECOVER)
        .setProperties(RatisProperties.of(settings))
        .setParameters(GroupRpc.parameters(settings.network(), new StoppingFaults()))
        .setStateMachine(stateMachine)
        .build();
  }

  private RaftServer.Division startServer() throws IOException {
    try {
      server.start();
    } catch (IOException | CompletionException | IllegalStateException e) {
      throw damageBehind(e)
          .orElseGet(
              () -> new IOException("the log in " + settings.directory() + " cannot be used", e));
    }
    RaftServer.Division started = server.getDivision(groupId);
    ElectionTimeouts.install(started);
    return started;
  }

  private static Optional<IOException> damageBehind(Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof DamagedDataException damage) {
        return Optional.of(damage);
      }
    }
    return Optional.empty();
  }

  /**
   * The division takes commands on the caller's thread; the server itself would hand each to
   * another thread and wait for it.
   */
  private LeaderLink toItself() {
    RaftClientAsynchronousProtocol direct = (RaftClientAsynchronousProtocol) division;
    return request -> {
      try {
        return direct.submitClientRequestAsync(request);
      } catch (IOException | RuntimeException e) {
        return CompletableFuture.failedFuture(e);
      }
    };
  }

  private void abandon(RaftServer starting) {
    stateMachine.stopping();
    if (starting != null) {
      RatisStop.stop(starting, memberId(), faults);
    }
    stopThreads();
  }

  /**
   * Submits a command for this replica to carry out while it leads, in its present term. The future
   * never fails: what becomes of the command is a value.
   *
   * @param command not to be changed afterwards
   */
  public CompletionStage<CommitOutcome<R>> submit(byte[] command) {
    return submit(LogFrame.Kind.COMMAND, command, Reach.OWN_TERM, FOR_EVER, answers);
  }

  /** As {@link #propose(byte[], Duration, Executor)}, completed on the replicator's own thread. */
  public CompletionStage<CommitOutcome<R>> propose(byte[] command, Duration patience) {
    return propose(command, patience, answers);
  }

  /**
   * Submits a command for whoever leads, and waits until it is carried out or certain not to be.
   *
   * @param command not to be changed afterwards
   * @param patience how long it may wait for a leader; {@link #MAX_PATIENCE} at most
   * @param executor where the future is completed, not in the order of the commands; when it
   *     refuses, on the replicator's own thread
   */
  public CompletionStage<CommitOutcome<R>> propose(
      byte[] command, Duration patience, Executor executor) {
    Duration bounded = patience.compareTo(MAX_PATIENCE) < 0 ? patience : MAX_PATIENCE;
    return submit(LogFrame.Kind.COMMAND, command, Reach.ANY_LEADER, bounded, executor);
  }

  private CompletableFuture<CommitOutcome<R>> submit(
      LogFrame.Kind kind, byte[] payload, Reach reach, Duration patience, Executor executor) {
    Objects.requireNonNull(payload, "payload");
    if (payload.length > settings.maxCommandBytes()) {
      return CompletableFuture.completedFuture(CommitOutcome.refused(Refusal.TOO_LARGE));
    }
    if (lead().own() && !stateMachine.diskSpace().isFor(reach)) {
      return CompletableFuture.completedFuture(CommitOutcome.refused(Refusal.NO_SPACE));
    }
    return closed.get()
        ? CompletableFuture.completedFuture(CommitOutcome.refused(Refusal.STOPPED))
        : proposals.submit(kind, payload, reach, patience, executor);
  }

  /** Who leads, as far as is known here. */
  private Leadership lead() {
    DivisionInfo info = division.getInfo();
    if (isLeader()) {
      // should the lead be lost in between, this member takes nothing for the later term
      return new Leadership(selfId, info.getCurrentTerm(), true);
    }
    RaftPeerId leader = info.getLeaderId();
    return leader == null || leader.equals(selfId)
        ? Leadership.NONE
        : new Leadership(leader, info.getCurrentTerm(), false);
  }

  /** Returns the latest applied state. */
  public S state() {
    return stateMachine.published().state();
  }

  /** Returns the latest applied state with its position in the log. */
  public StateAt<S> stateAt() {
    return stateMachine.published();
  }

  /**
   * Tells whether this replica leads and has applied all that earlier leaders committed. It may
   * have lost the lead already without knowing; what is submitted then is refused.
   */
  public boolean isLeader() {
    DivisionInfo info = division.getInfo();
    return !stateMachine.isStopping() && info.isLeader() && info.isLeaderReady();
  }

  /**
   * Completes with true once {@link #state()} holds all that anybody was told before this call,
   * whichever member told it (ADR 0035); with false when that is not known within the time. For a
   * replica that is alone that is at once.
   */
  public CompletionStage<Boolean> awaitCurrent(Duration patience) {
    return barrier.pass(patience);
  }

  /**
   * Tells whether this replica leads and has proven it a moment ago, so that it may act on what it
   * has committed. What is not fresh any more is proven again meanwhile.
   *
   * @param then run when it has been, on a thread that must not be held up; not when this returns
   *     true
   */
  public boolean mayAct(Runnable then) {
    return proof.isFresh(then);
  }

  /**
   * Tells whether the disk has room for more than what is under way needs. Without it, clients are
   * to be refused; in the end everything is, with {@link Refusal#NO_SPACE}.
   */
  public boolean hasRoom() {
    return stateMachine.diskSpace().room() == DiskSpace.Room.ENOUGH;
  }

  /**
   * Completes when the group has removed this member: its state is not kept up any more, and {@link
   * #awaitCurrent} says so at once.
   */
  public CompletionStage<Void> removal() {
    return removal.minimalCompletionStage();
  }

  private void leave() {
    barrier.close();
    removal.complete(null);
  }

  /** Returns what tells this replica's process from all others that there were. */
  public ControllerProcess process() {
    return process;
  }

  /**
   * Tells whether a member's process has certainly ended. An earlier one of this member has, since
   * its directory is this one's now. The stage never fails: what is not known is false.
   */
  public CompletionStage<Boolean> hasEnded(ControllerProcess other) {
    return other.member().equals(process.member())
        ? CompletableFuture.completedStage(!other.equals(process))
        : settings.network().hasEnded(other);
  }

  /** Counts the connections from other members that have ended. */
  public long lostConnections() {
    return settings.network().lostConnections();
  }

  /** Returns who belongs to the group, and the means to change it. */
  public GroupControl group() {
    return control;
  }

  /** Waits until this replica leads; false when it does not within the time. */
  public boolean awaitLeading(Duration atMost) throws InterruptedException {
    long end = System.nanoTime() + atMost.toNanos();
    while (!isLeader()) {
      if (closed.get() || System.nanoTime() - end > 0) {
        return false;
      }
      Thread.sleep(1);
    }
    return true;
  }

  /** Adds a follower; it is given the state first, and then all that happens to it. */
  public void follow(StateFollower<S, D> follower) {
    feed.add(follower);
  }

  /** Returns how many commands are under way. */
  public int outstanding() {
    return pending.size();
  }

  /**
   * Records that a bug keeps from commands, and followers of the state that throw, are set aside
   * here; so is whatever else in this process does something for many.
   */
  public Quarantine quarantine() {
    return quarantine;
  }

  /** Returns how many commands a bug has cost since this process started (ADR 0004). */
  public long failures() {
    return stateMachine.failures();
  }

  /**
   * Returns the content of a blob that the state names. When it is damaged and others have it, this
   * replica stops, to come back with what they have.
   *
   * @return nothing when this replica does not have it
   * @throws IOException when it cannot be read, or is not what was put
   */
  public Optional<byte[]> blob(BlobId id) throws IOException {
    return stateMachine.blob(id, () -> control.view().members().size() > 1);
  }

  /** Takes a snapshot now; completed with its position when it is on disk. */
  public CompletionStage<LogPosition> takeSnapshot() {
    return stateMachine.taker().request();
  }

  /** Returns how many snapshots could not be taken since the last that was: the log grows. */
  public int snapshotFailures() {
    return stateMachine.taker().failures();
  }

  /** Digests the current state, on the caller's thread. */
  public StateDigest digest() {
    try {
      return stateMachine.codec().digest(stateMachine.published());
    } catch (IOException e) {
      throw new IllegalStateException("the state cannot be encoded", e);
    }
  }

  /**
   * Compares the states of all members (I4). To be called on the leader. A member whose state is
   * not the majority's stops with a fatal fault.
   *
   * @return the digest that a majority has; fails when this replica does not lead, or when no
   *     majority agrees
   */
  public CompletionStage<StateDigest> checkReplicas() {
    return comparison
        .run()
        .thenApply(finding ->
            finding
                .agreed()
                .orElseThrow(() -> new IllegalStateException("no majority agrees: " + finding)));
  }

  private void compareFromTimeToTime() {
    if (isLeader() && division.getRaftConf().getCurrentPeers().size() > 1) {
      comparison.runIfDue(stateAt().position().index(), stateMachine.taker().newest());
    }
  }

  /** Returns how often this member found all members' states to be the same. */
  public long comparisons() {
    return comparison.compared();
  }

  /** Tells whether the disk took long to write the log within the last half minute. */
  public boolean isDiskSlow() {
    return watch.isDiskSlow();
  }

  /** Returns for how long the disk has been writing the log; nothing when it is not. */
  public Duration flushTime() {
    return Duration.ofNanos(watch.flushNanos());
  }

  private CompletionStage<CommitOutcome<R>> mark(LogFrame.Kind kind, byte[] payload) {
    return submit(kind, payload, Reach.OWN_TERM, FOR_EVER, answers);
  }

  /**
   * Stops the replica. What is under way is refused; all that was acknowledged is on disk already,
   * so that this differs from a crash in politeness only. When this returns, another replica may
   * use the directory, also when a fault has begun to stop this one before.
   */
  @Override
  public void close() {
    if (!closed.compareAndSet(false, true)) {
      stopped.completeOnTimeout(null, STOP_SECONDS, TimeUnit.SECONDS).join();
      return;
    }
    try {
      stateMachine.stopping();
      watch.close();
      mark.close();
      RatisStop.stop(server, memberId(), faults);
      barrier.close();
      proposals.close();
      stopThreads();
    } finally {
      stopped.complete(null);
    }
  }

  private void stopThreads() {
    stateMachine.close();
    Background.stop(background);
    feed.close();
    Background.stop(answers);
    directoryLock.close();
  }

  private final class Questions implements RatisStateMachine.Questions {
    @Override
    public CompletableFuture<StateDigest> digest(LogPosition mark) {
      return stateMachine.checks().at(mark);
    }

    @Override
    public CompletableFuture<Long> committedIndex() {
      return proof.committedIndex();
    }

    @Override
    public CompletableFuture<Long> term() {
      return CompletableFuture.completedFuture(division.getInfo().getCurrentTerm());
    }
  }

  /**
   * Passes faults on, and stops the replica after a fatal one should the process still be there.
   */
  private final class StoppingFaults implements FaultHandler {
    @Override
    public void fatal(String what, Throwable cause) {
      boolean first = !stateMachine.isStopping();
      stateMachine.stopping();
      if (first) {
        faults.fatal(what, cause);
        Thread stopper = new Thread(Replicator.this::close, "replication-stopper");
        stopper.setDaemon(true);
        stopper.start();
      }
    }

    @Override
    public void report(String what, Throwable cause) {
      faults.report(what, cause);
    }
  }
}

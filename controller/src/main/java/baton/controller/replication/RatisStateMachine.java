package baton.controller.replication;

import baton.controller.clock.Background;
import baton.controller.fault.FaultHandler;
import baton.controller.fault.Quarantine;
import baton.controller.model.BlobId;
import baton.controller.replication.group.FollowerReplica;
import baton.controller.replication.group.ReplicationSettings;
import baton.controller.replication.leadership.AppliedIndex;
import baton.controller.replication.leadership.LeadershipProof;
import baton.controller.replication.leadership.Promises;
import baton.controller.replication.proposal.LogFrame;
import baton.controller.replication.proposal.LoggedEntries;
import baton.controller.replication.proposal.PendingCommand;
import baton.controller.replication.proposal.PendingCommands;
import baton.controller.replication.proposal.PendingEntry;
import baton.controller.replication.state.Applied;
import baton.controller.replication.state.ChangeFeed;
import baton.controller.replication.state.DigestChecks;
import baton.controller.replication.state.ReplicatedState;
import baton.controller.replication.state.SnapshotCodec;
import baton.controller.replication.state.StateAt;
import baton.controller.replication.storage.DamagedDataException;
import baton.controller.replication.storage.DiskSpace;
import baton.controller.replication.storage.ReceivedSnapshot;
import baton.controller.replication.storage.ReplicaDisk;
import baton.controller.replication.storage.SnapshotTaker;
import baton.controller.replication.storage.StoredLog;
import baton.controller.snapshot.BlobStore;
import baton.controller.snapshot.LogPosition;
import baton.controller.snapshot.SnapshotDamagedException;
import baton.controller.snapshot.StateDigest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.StateMachineException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.SnapshotRetentionPolicy;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.util.LifeCycle;

/**
 * What Ratis drives. Its updater thread calls {@link #applyTransaction} in the order of the log,
 * and is the only writer of the published state. Ratis' own base class is not used: its stale reads
 * wait for an index to be reported twice, and its term-index is apart from the state.
 */
final class RatisStateMachine<S, R, D>
    implements StateMachine,
        StateMachine.EventApi,
        StateMachine.LeaderEventApi,
        StateMachineStorage,
        FollowerReplica {

  private final ReplicationSettings settings;
  private final ReplicatedState<S, R, D> replicated;
  private final SnapshotCodec<S> codec;
  private final PendingCommands<R> pending;
  private final ClientId clientId;
  private final ChangeFeed<S, D> feed;
  private final AppliedIndex applied;
  private final DigestChecks<S> checks;
  private final ExecutorService background;
  private final FaultHandler faults;
  private final Quarantine quarantine;
  private final ReceivedSnapshot.Forcing forcing;
  private final LifeCycle lifeCycle = new LifeCycle("state");
  private final LeaderNews news = new LeaderNews();
  private final LoggedEntries logged = new LoggedEntries();
  private final AtomicLong failures = new AtomicLong();

  private Path directory;
  private volatile ReplicaDisk<S> disk;
  private volatile SnapshotTaker<S> taker;
  private volatile ReceivedSnapshot received;
  private volatile StateAt<S> published;
  private volatile long configuredTerm;
  private volatile Runnable leadChanged = () -> {};
  private volatile Runnable removed = () -> {};
  private volatile LongConsumer beforeApply = index -> {};
  private volatile LongConsumer beforeCut = index -> {};
  private volatile LongConsumer beforeFlush = index -> {};
  private volatile Questions questions = Questions.NONE;
  private volatile boolean stopping;

  /** This replica as a client of the log: the id on its requests, and its waiting commands. */
  record Proposer<R>(ClientId clientId, PendingCommands<R> pending) {}

  /** Where failures are reported: those of the replica, and those of a single record. */
  record FaultSinks(FaultHandler faults, Quarantine quarantine) {}

  /**
   * @param forcing brings to disk what a leader has sent
   */
  RatisStateMachine(
      ReplicationSettings settings,
      ReplicatedState<S, R, D> replicated,
      Proposer<R> proposer,
      ChangeFeed<S, D> feed,
      ExecutorService background,
      FaultSinks sinks,
      ReceivedSnapshot.Forcing forcing) {
    this.settings = settings;
    this.replicated = replicated;
    this.codec = new SnapshotCodec<>(replicated);
    this.pending = proposer.pending();
    this.clientId = proposer.clientId();
    this.feed = feed;
    this.checks = new DigestChecks<>(codec, background, sinks.faults(), this::differs);
    this.background = background;
    this.faults = sinks.faults();
    this.quarantine = sinks.quarantine();
    this.forcing = forcing;
    this.applied = new AppliedIndex(settings.maxOutstanding());
    this.published = new StateAt<>(replicated.initial(), LogPosition.BEFORE_FIRST);
  }

  /** What other members ask this one. */
  interface Questions {
    Questions NONE =
        new Questions() {
          @Override
          public CompletableFuture<Long> committedIndex() {
            return CompletableFuture.failedFuture(new IllegalStateException("it starts"));
          }

          @Override
          public CompletableFuture<Long> term() {
            return committedIndex();
          }

          @Override
          public CompletableFuture<StateDigest> digest(LogPosition mark) {
            return CompletableFuture.failedFuture(new IllegalStateException("it starts"));
          }
        };

    /** How far the log is committed, if this member leads. */
    CompletableFuture<Long> committedIndex();

    /** The latest term that this member knows. */
    CompletableFuture<Long> term();

    /** The digest of this member's state at a mark in the log; fails when it is not known here. */
    CompletableFuture<StateDigest> digest(LogPosition mark);
  }

  StateAt<S> published() {
    return published;
  }

  private void publish(StateAt<S> next) {
    published = next;
    applied.reached(next.position().index());
  }

  /** Sets who answers other members. */
  void onQuestions(Questions answering) {
    questions = answering;
  }

  /** Sets what is run, on a thread of Ratis', when another member leads or this one begins to. */
  void onLeadChanged(Runnable action) {
    leadChanged = action;
  }

  /** Sets what is run, on a thread of Ratis', when the group has removed this member. */
  void onRemoved(Runnable action) {
    removed = action;
  }

  /** Sets what is told of each entry before it is applied. */
  void onApply(LongConsumer action) {
    beforeApply = action;
  }

  /** Sets what is told of the first of the entries that are cut off the log, before they are. */
  void onCut(LongConsumer action) {
    beforeCut = action;
  }

  /**
   * Sets what is told of the last entry that is about to be forced to disk, on the log's thread.
   */
  void onFlush(LongConsumer action) {
    beforeFlush = action;
  }

  AppliedIndex appliedIndex() {
    return applied;
  }

  BlobStore blobs() {
    return disk.blobs();
  }

  /** Returns a blob; one that is damaged stops a replica that has others. */
  Optional<byte[]> blob(BlobId id, BooleanSupplier hasOthers) throws IOException {
    try {
      return disk.blobs().get(id);
    } catch (SnapshotDamagedException e) {
      if (hasOthers.getAsBoolean()) {
        damaged(new DamagedDataException(disk.blobs().pathOf(id), e.getMessage()));
      }
      throw e;
    }
  }

  DiskSpace diskSpace() {
    return disk.space();
  }

  /** Adds to what is done before this member promises something. */
  Promises promising(Promises others) {
    return new Promises() {
      @Override
      public void appended() {
        others.appended();
      }

      @Override
      public void voted() throws IOException {
        others.voted();
      }

      @Override
      public void received(InstallSnapshotRequestProto piece) throws IOException {
        received.force(piece);
      }
    };
  }

  @Override
  public void committed(long index) {
    news.committed(index);
  }

  @Override
  public void arriving() {
    news.arriving();
  }

  /** Whether the leader says that more is committed than is applied here. */
  boolean isBehind() {
    return news.isMoreThan(published.position().index());
  }

  SnapshotTaker<S> taker() {
    return taker;
  }

  DigestChecks<S> checks() {
    return checks;
  }

  SnapshotCodec<S> codec() {
    return codec;
  }

  /** The server is being stopped on purpose. */
  void stopping() {
    stopping = true;
  }

  boolean isStopping() {
    return stopping;
  }

  // --- start, stop, and what a snapshot from the leader replaces ---

  @Override
  public void initialize(RaftServer raftServer, RaftGroupId raftGroupId, RaftStorage storage)
      throws IOException {
    lifeCycle.startAndTransition(
        () -> {
          directory = storage.getStorageDir().getStateMachineDir().toPath();
          if (!settings.isAlone()) {
            received = new ReceivedSnapshot(directory.getParent(), forcing, faults);
          }
          load();
        },
        IOException.class);
  }

  private void load() throws IOException {
    disk = ReplicaDisk.open(directory, codec, settings.blobLimits(), settings.isAlone(), faults);
    publish(
        disk.loaded()
            .orElseGet(() -> new StateAt<>(replicated.initial(), LogPosition.BEFORE_FIRST)));
    StoredLog.requireFollowing(directory.resolveSibling("current"), published.position().index());
    taker =
        new SnapshotTaker<>(
            settings, disk, published.position(), this::published, background, faults, quarantine);
    feed.loaded(published);
  }

  /** The others agree on another state: this member takes theirs when it starts anew. */
  private void differs(String how) {
    damaged(new DamagedDataException(settings.groupDirectory(), how));
  }

  /** What others have is no use to this member before it starts anew. */
  private void damaged(DamagedDataException damage) {
    try {
      StoredLog.note(settings.groupDirectory(), damage.getMessage());
    } catch (IOException e) {
      damage.addSuppressed(e);
    }
    faults.fatal("the data of this replica is damaged", damage);
  }

  @Override
  public LifeCycle.State getLifeCycleState() {
    return lifeCycle.getCurrentState();
  }

  /**
   * A snapshot from the leader is about to take the place of the directory. Should Ratis not
   * succeed in that, {@link #notInstalled} is called.
   */
  @Override
  public void pause() {
    try {
      received.force();
    } catch (IOException e) {
      throw new UncheckedIOException("the snapshot from the leader cannot be forced to disk", e);
    }
    if (lifeCycle.getCurrentState() == LifeCycle.State.PAUSED) {
      return;
    }
    lifeCycle.transition(LifeCycle.State.PAUSING);
    taker.stop();
    disk.close();
    Background.awaitIdle(background);
    lifeCycle.transition(LifeCycle.State.PAUSED);
  }

  /**
   * When the directory could not be replaced, it may be gone, and this replica would write no
   * snapshots any more. The next start puts it back ({@link ReceivedSnapshot#settle}).
   */
  @Override
  public void notInstalled(Throwable why) {
    if (lifeCycle.getCurrentState() == LifeCycle.State.PAUSED) {
      faults.fatal(
          "the snapshot from the leader could not replace "
              + directory
              + ". Restart this controller: it restores its previous state, and the leader sends"
              + " a new snapshot",
          why);
    }
  }

  @Override
  public void reinitialize() throws IOException {
    try {
      received.installed();
      lifeCycle.startAndTransition(this::load, IOException.class);
    } catch (DamagedDataException e) {
      damaged(e);
      throw e;
    } catch (IOException e) {
      faults.fatal("the snapshot from the leader cannot be read", e);
      throw e;
    }
    pending.skippedTo(published.position().term());
  }

  @Override
  public void close() {
    lifeCycle.checkStateAndClose(() -> {
      if (disk != null) {
        disk.close();
      }
      if (received != null) {
        received.close();
      }
    });
  }

  // --- the log ---

  /**
   * Ratis calls this for data beside the log, of which there is none, whenever it forces its log to
   * disk or cuts it.
   */
  @Override
  public StateMachine.DataApi data() {
    return new StateMachine.DataApi() {
      @Override
      public CompletableFuture<Void> flush(long index) {
        beforeFlush.accept(index);
        return CompletableFuture.completedFuture(null);
      }

      @Override
      public CompletableFuture<Void> truncate(long index) {
        beforeCut.accept(index);
        return CompletableFuture.completedFuture(null);
      }
    };
  }

  @Override
  public TransactionContext startTransaction(RaftClientRequest request) {
    if (logged.contains(request.getClientId(), request.getCallId())) {
      throw loggedBefore(request);
    }
    TransactionContext.Builder context =
        TransactionContext.newBuilder().setStateMachine(this).setClientRequest(request);
    // its own commands were looked at before
    if (!request.getClientId().equals(clientId)
        && !disk.space().isFor(PendingCommand.Reach.ANY_LEADER)) {
      TransactionContext refused = context.build();
      refused.setException(new StateMachineException("the disk is full"));
      return refused;
    }
    return context.build();
  }

  @Override
  public TransactionContext preAppendTransaction(TransactionContext trx) {
    RaftClientRequest request = trx.getClientRequest();
    if (request == null) {
      return trx;
    }
    // Only here are requests in order: a repeat may have overtaken the first since it started.
    if (!logged.add(request.getClientId(), request.getCallId())) {
      throw loggedBefore(request);
    }
    if (request.getClientId().equals(clientId)) {
      PendingEntry<R> entry = pending.find(request.getCallId());
      if (entry != null) {
        entry.loggedHere();
      }
    }
    return trx;
  }

  /**
   * Unchecked, so that the proposer sees a failed call and waits for the log. Ratis would pass any
   * other exception on as a refusal, which says that the entry is not logged.
   */
  private static IllegalStateException loggedBefore(RaftClientRequest request) {
    return new IllegalStateException("entry " + request.getCallId() + " is in the log already");
  }

  @Override
  public TransactionContext cancelTransaction(TransactionContext trx) {
    return trx;
  }

  @Override
  public TransactionContext applyTransactionSerial(TransactionContext trx) {
    return trx;
  }

  @Override
  public CompletableFuture<Message> applyTransaction(TransactionContext trx) {
    LogEntryProto entry = trx.getLogEntry();
    beforeApply.accept(entry.getIndex());
    LogPosition position = new LogPosition(entry.getTerm(), entry.getIndex());
    StateMachineLogEntryProto content = entry.getStateMachineLogEntry();
    try {
      LogFrame frame = LogFrame.decode(content.getLogData().asReadOnlyByteBuffer());
      if (frame.isFor(position.term())) {
        pending.applied(frame.stamp(), position, apply(frame, position));
      } else {
        // for a leader that is no more: who proposed it has sent it again, or has been refused
        follows(position);
        publish(new StateAt<>(published.state(), position));
      }
      pending.termApplied(position.term());
    } catch (RuntimeException | Error e) {
      faults.fatal("the log entry at " + position + " could not be applied", e);
      throw e;
    }
    return CompletableFuture.completedFuture(Message.EMPTY);
  }

  private void follows(LogPosition position) {
    if (position.index() != published.position().index() + 1) {
      throw new IllegalStateException("follows " + published.position());
    }
  }

  /** Returns a reply for each command of the entry; null for what is not a command. */
  private List<R> apply(LogFrame frame, LogPosition position) {
    follows(position);
    StateAt<S> before = published;
    switch (frame.kind()) {
      case COMMAND, BATCH -> {
        return apply(before.state(), frame.commands(), position);
      }
      case MARK -> {
        publish(new StateAt<>(before.state(), position));
        checks.mark(published);
      }
      case VERIFY -> {
        publish(new StateAt<>(before.state(), position));
        checks.verify(DigestChecks.decode(frame.payload()));
      }
    }
    return Collections.singletonList(null);
  }

  /** The state is published when all commands of an entry are applied: a snapshot has them all. */
  private List<R> apply(S before, List<byte[]> commands, LogPosition position) {
    S state = before;
    List<R> replies = new ArrayList<>(commands.size());
    List<D> deltas = new ArrayList<>(commands.size());
    for (byte[] command : commands) {
      Applied<S, R, D> applied = replicated.apply(state, command);
      for (Map.Entry<BlobId, byte[]> blob : applied.blobs().entrySet()) {
        disk.blobs().put(blob.getKey(), blob.getValue(), position.index());
      }
      if (applied.refusal() != null) {
        refused(applied.refusal(), position);
      }
      quarantine.failed(applied.passedOver());
      state = applied.next();
      replies.add(applied.reply());
      deltas.add(applied.delta());
    }
    taker.applied(commands.size());
    publish(new StateAt<>(state, position));
    feed.changed(published, deltas);
    return replies;
  }

  private void refused(Applied.Refusal refusal, LogPosition position) {
    failures.incrementAndGet();
    faults.report(
        "internal error "
            + refusal.number()
            + ": "
            + refusal.command()
            + " at log position "
            + position
            + " was refused, and nothing else changed",
        refusal.cause());
  }

  /** How many commands were refused because of a bug since this process started. */
  long failures() {
    return failures.get();
  }

  @Override
  public void notifyTermIndexUpdated(long term, long index) {
    publish(new StateAt<>(published.state(), new LogPosition(term, index)));
    pending.termApplied(term);
  }

  @Override
  public void notifyLeaderChanged(RaftGroupMemberId member, RaftPeerId leader) {
    leadChanged.run();
  }

  @Override
  public TermIndex getLastAppliedTermIndex() {
    LogPosition position = published.position();
    return TermIndex.valueOf(position.term(), position.index());
  }

  /**
   * Linux drops the pages that a failed fsync did not write, or keeps them as if they had been
   * written. The next start must not trust them.
   */
  @Override
  public void notifyLogFailed(Throwable cause, LogEntryProto failedEntry) {
    if (StoredLog.isFailedForce(cause)) {
      try {
        StoredLog.noteUnforced(settings.groupDirectory());
      } catch (IOException e) {
        cause.addSuppressed(e);
      }
    }
    faults.fatal("the log cannot be written", cause);
  }

  // --- snapshots ---

  @Override
  public long takeSnapshot() {
    return taker.poll();
  }

  @Override
  public StateMachineStorage getStateMachineStorage() {
    return this;
  }

  @Override
  public SnapshotInfo getLatestSnapshot() {
    return disk.offered(background, this::damaged);
  }

  @Override
  public void init(RaftStorage raftStorage) {}

  @Override
  public void format() {}

  /** Old snapshots are deleted by who writes the new ones. */
  @Override
  public void cleanupOldSnapshots(SnapshotRetentionPolicy snapshotRetentionPolicy) {}

  // --- roles ---

  /** A leader's first entry of its term is its configuration. */
  @Override
  public void notifyConfigurationChanged(
      long term, long index, RaftConfigurationProto configuration) {
    configuredTerm = term;
  }

  @Override
  public void notifyLeaderReady() {
    if (!stopping) {
      feed.leading(configuredTerm);
      leadChanged.run();
    }
  }

  @Override
  public void notifyNotLeader(Collection<TransactionContext> pendingEntries) {
    feed.notLeading();
  }

  /**
   * When others say that this is no member any more, Ratis stops the replica alone; whatever else
   * may be wrong stops its whole server.
   */
  @Override
  public void notifyServerShutdown(RoleInfoProto roleInfo, boolean allServer) {
    if (stopping) {
      return;
    }
    if (allServer) {
      faults.fatal(
          "the replica was stopped by Ratis",
          new IllegalStateException("see the earlier Ratis log lines"));
      return;
    }
    stopping();
    removed.run();
  }

  // --- reads go to the published state; through Ratis come only what other members ask ---

  @Override
  public CompletableFuture<Message> query(Message request) {
    return questions.committedIndex().thenApply(LeadershipProof::answer);
  }

  @Override
  public CompletableFuture<Message> queryStale(Message request, long minIndex) {
    return request.size() == 0
        ? questions.term().thenApply(LeadershipProof::answer)
        : questions.digest(ReplicaComparison.mark(request)).thenApply(ReplicaComparison::answer);
  }
}

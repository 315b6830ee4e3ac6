package baton.controller.dispatch.dbd;

import baton.controller.apply.change.Reply;
import baton.controller.clock.Agent;
import baton.controller.clock.TimeSource;
import baton.controller.command.AccountingChanged;
import baton.controller.command.Command;
import baton.controller.command.TellDbdAnew;
import baton.controller.conf.UserLookup;
import baton.controller.fault.Quarantine;
import baton.controller.journal.ClusterLog;
import baton.controller.lifecycle.AccountingSettings;
import baton.controller.lifecycle.accounting.ClusterRecords;
import baton.controller.model.Accounting;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.RemoteLicense;
import baton.controller.model.TresKind;
import baton.controller.model.collection.SortedTable;
import baton.controller.replication.proposal.CommitOutcome;
import baton.protocol.error.SlurmError;
import baton.protocol.message.AccountingUpdate;
import baton.protocol.message.DbdClusterTres;
import baton.protocol.message.DbdTresList;
import baton.protocol.message.MessageType;
import baton.protocol.message.PersistReturnCode;
import baton.protocol.message.TresRecord;
import baton.protocol.net.frame.Message;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Speaks with slurmdbd while this controller leads: registers, reads what slurmdbd keeps, and then
 * tells it what the state has for it, from the first message that was not answered (ADR 0054). Its
 * calls wait for answers, so it has a thread for itself.
 */
public final class DbdAgent implements Agent {
  private static final Logger LOG = LoggerFactory.getLogger(DbdAgent.class);
  private static final String ROLE = "slurmdbd";
  private static final String READING = "reading what is kept by";
  private static final Duration COMMIT = Duration.ofSeconds(30);
  private static final long RETRY_NANOS = Duration.ofSeconds(10).toNanos();

  /** A proof of the lead takes about so long. After a whole rest it would be stale again. */
  private static final long PROOF_NANOS = Duration.ofMillis(20).toNanos();

  private static final long UNCOMMITTED_NANOS = Duration.ofSeconds(2).toNanos();

  /** How long sacctmgr waits for its change to count here. */
  private static final Duration PATIENCE = Duration.ofSeconds(2);

  /** Answers to {@code DBD_REGISTER_CTLD}: this bit, and then the cluster's number. */
  private static final long HAS_NUMBER = 1L << 31;

  private static final long FIRST_REGISTRATION = 10_002;
  private static final long TRES_CHANGED = 10_004;
  private static final long NODES_CHANGED = 10_005;

  private final ClusterLog log;
  private final Slurmdbd slurmdbd;
  private final UserIds ids;
  private final LateCoordinators coordinators;
  private final IntSupplier port;
  private final TimeSource time;
  private final Runnable stop;
  private final Quarantine quarantine;
  private DbdSession session;
  private DbdSender sender;
  private SessionWatch watch;
  private DbdClusterTres told;
  private Described described;
  private boolean clusterRefused;
  private long refusedNanos;
  private long triedNanos;
  private boolean tried;
  private boolean awaitsProof;
  private long readNanos;
  private long readingTook;
  private final Queue<CompletableFuture<Void>> changes = new ConcurrentLinkedQueue<>();
  private final AtomicReference<ChangedRecords> changed =
      new AtomicReference<>(ChangedRecords.NONE);
  private volatile boolean listsChanged;
  private volatile boolean connected;

  /** All that {@link ClusterRecords#cluster} is made of; making it takes long on large clusters. */
  private record Described(
      ClusterConfig config,
      List<TresKind> tres,
      SortedTable<PartitionName, Partition> partitions,
      List<RemoteLicense> licenses) {}

  /**
   * @param port where slurmdbd finds this controller
   * @param stop ends the controller, where it is not to go on without telling slurmdbd
   */
  public DbdAgent(
      ClusterLog log,
      Slurmdbd slurmdbd,
      UserLookup users,
      IntSupplier port,
      TimeSource time,
      Runnable stop,
      Quarantine quarantine) {
    this.log = log;
    this.slurmdbd = slurmdbd;
    this.ids = new UserIds(users, time);
    this.coordinators = new LateCoordinators(time);
    this.port = port;
    this.time = time;
    this.stop = stop;
    this.quarantine = quarantine;
  }

  @Override
  public String roleName() {
    return ROLE;
  }

  /**
   * Something that slurmdbd keeps was changed; from any thread. Done when the state has it, or
   * after some time in any case.
   *
   * @param told what was changed; nothing if it is not known
   */
  public CompletionStage<Void> listsChanged(List<AccountingUpdate> told) {
    CompletableFuture<Void> counted = new CompletableFuture<>();
    Accounting known = log.state().accounting();
    changed.accumulateAndGet(ChangedRecords.of(told, known), ChangedRecords::plus);
    coordinators.pushed(told, known);
    if (connected) {
      // who has waited long enough is gone, if nothing was read meanwhile
      changes.removeIf(CompletableFuture::isDone);
      changes.add(counted);
      counted.completeOnTimeout(null, PATIENCE.toMillis(), TimeUnit.MILLISECONDS);
    } else {
      counted.complete(null);
    }
    listsChanged = true;
    return counted;
  }

  /** This host may know other users now; from any thread. */
  public void usersChanged() {
    ids.lookAnew();
  }

  /** Whether there is a session. */
  public boolean isConnected() {
    return connected;
  }

  @Override
  public int doWork() {
    ClusterState state = log.state();
    if (!log.isLeader() || !AccountingSettings.isOn(state.config())) {
      disconnect();
      tried = false;
      awaitsProof = false;
      return 0;
    }
    awaitsProof = !log.mayAct(() -> {});
    if (awaitsProof) {
      return 0;
    }
    try {
      if (session == null) {
        return connect(state) ? 1 : 0;
      }
      watch.check();
      if (watch.isToConfirm()) {
        register(state);
        changed.accumulateAndGet(ChangedRecords.ALL, ChangedRecords::plus);
        listsChanged = true;
      }
      if ((listsChanged || ids.isDue()) && mayRead()) {
        attempt(READING, this::read);
      }
      Set<String> late = coordinators.due(log.state().accounting());
      if (!late.isEmpty()) {
        attempt(READING, () -> read(0, ChangedRecords.ofUsers(late)));
      }
      attempt("telling of the cluster", this::tellCluster);
      return sender.sendNext(log.state());
    } catch (IOException lost) {
      LOG.warn(
          "slurmdbd: {}", Objects.requireNonNullElse(lost.getMessage(), "the connection is lost"));
      disconnect();
      endIfFull(state);
      return 0;
    } catch (RuntimeException | StackOverflowError unexpected) {
      disconnect();
      throw unexpected;
    }
  }

  /** Something that may wait for an answer. */
  @FunctionalInterface
  private interface Step {
    void run() throws IOException;
  }

  /** Does one thing; a bug there keeps no other from being done. */
  private void attempt(String task, Step step) throws IOException {
    if (quarantine.holds(task, ROLE, null)) {
      return;
    }
    try {
      step.run();
    } catch (RefusedCommand | RuntimeException | StackOverflowError cause) {
      quarantine.failed(task, ROLE, null, cause);
    }
  }

  private void endIfFull(ClusterState state) {
    int waiting = state.dbdMessages().size();
    if (AccountingSettings.endsWhenFull(state.config())
        && waiting >= AccountingSettings.mostMessages(state.config())) {
      LOG.error(
          "{} messages wait for slurmdbd, which is MaxDBDMsgs: this controller ends, as"
              + " SlurmctldParameters=max_dbd_msg_action=exit asks for. Start slurmdbd first.",
          waiting);
      stop.run();
    }
  }

  private boolean connect(ClusterState state) throws IOException {
    long now = time.monotonicNanos();
    if (tried && now - triedNanos < RETRY_NANOS) {
      return false;
    }
    tried = true;
    triedNanos = now;
    session = slurmdbd.connect();
    connected = true;
    sender = new DbdSender(session, log, this::commit, time, quarantine);
    watch = new SessionWatch(session, time);
    long number = register(state);
    // what was pushed before is in what is read now
    changed.set(ChangedRecords.ALL);
    attempt(READING, () -> read(number));
    LOG.info("slurmdbd knows this controller; {} messages wait", log.state().dbdMessages().size());
    return true;
  }

  private long register(ClusterState state) throws IOException {
    long code =
        returnCode(MessageType.DBD_REGISTER_CTLD, Registrations.own(state, port.getAsInt()));
    return (code & HAS_NUMBER) != 0 ? code & ~HAS_NUMBER : 0;
  }

  @Override
  public long restNanos() {
    if (awaitsProof) {
      return PROOF_NANOS;
    }
    return listsChanged && !quarantine.holds(READING, ROLE, null)
        ? Math.max(1, untilReading())
        : Agent.super.restNanos();
  }

  /** What was named does not wait for a reading of all. */
  private long untilReading() {
    ChangedRecords pending = changed.get();
    return pending.all() && pending.named().equals(ChangedRecords.NONE) ? untilReadingAll() : 0;
  }

  /** Reading all is never most of what slurmdbd does, however often something changes. */
  private long untilReadingAll() {
    return readingTook - (time.monotonicNanos() - readNanos);
  }

  private boolean mayRead() {
    return untilReading() <= 0;
  }

  private void read() throws IOException {
    if (!changed.get().all() || untilReadingAll() <= 0) {
      read(0);
    } else {
      // if this fails, the reading of all that is pending makes up for it
      read(0, changed.getAndSet(ChangedRecords.ALL).named());
    }
  }

  private void read(long clusterNumber) throws IOException {
    listsChanged = false;
    List<CompletableFuture<Void>> waiting = List.copyOf(changes);
    ChangedRecords asked = changed.getAndSet(ChangedRecords.NONE);
    boolean done = false;
    try {
      read(clusterNumber, asked.all() ? ChangedRecords.ALL : asked);
      done = true;
    } finally {
      if (!done) {
        // it is read again soon
        changed.accumulateAndGet(asked, ChangedRecords::plus);
        listsChanged = true;
      }
    }
    waiting.forEach(one -> one.complete(null));
    changes.removeIf(CompletableFuture::isDone);
  }

  private void read(long clusterNumber, ChangedRecords asked) throws IOException {
    long begun = time.monotonicNanos();
    ClusterState state = log.state();
    List<AccountingChanged> differences;
    // With CommitDelay the session that carries records stays in one transaction for seconds, and
    // would read the database as it was when that began.
    try (DbdSession reader = slurmdbd.connect()) {
      differences = new AccountingLists(reader, ids, quarantine).changes(state, log.now(), asked);
    }
    for (AccountingChanged change : differences) {
      takeOver(change);
    }
    if (clusterNumber != 0 && clusterNumber != state.facts().clusterNumber()) {
      commit(
          AccountingChanged.builder().time(log.now()).clusterNumber((int) clusterNumber).build());
    }
    if (addTres(log.state())) {
      listsChanged = true;
    }
    if (asked.all()) {
      readNanos = time.monotonicNanos();
      readingTook = readNanos - begun;
      if (log.state().accounting().associations().isEmpty()) {
        // with CommitDelay slurmdbd 22.05 has not committed a new cluster's root association yet
        changed.set(ChangedRecords.ALL);
        listsChanged = true;
        readingTook = Math.max(readingTook, UNCOMMITTED_NANOS);
      }
    }
  }

  /** Of records that come together, one that cannot be taken over is left as it is. */
  private void takeOver(AccountingChanged change) throws IOException {
    try {
      commit(change);
    } catch (RefusedCommand why) {
      List<AccountingChanged> halves = AccountingDifference.halves(change);
      if (halves.isEmpty()) {
        AccountingChanged record = change.toBuilder().time(Instant.EPOCH).build();
        quarantine.failed("taking over from slurmdbd", record, null, why);
      }
      for (AccountingChanged half : halves) {
        takeOver(half);
      }
    }
  }

  /** What AccountingStorageTRES names and slurmdbd has no number for is given one. */
  private boolean addTres(ClusterState state) throws IOException {
    List<TresRecord> missing = ClusterRecords.missingTres(state);
    if (missing.isEmpty()) {
      return false;
    }
    long code = returnCode(MessageType.DBD_ADD_TRES, DbdTresList.builder().tres(missing).build());
    if (code != 0) {
      LOG.warn("slurmdbd does not count {}: error {}", missing, code);
    }
    return code == 0;
  }

  /** The cluster is told of when it is otherwise than it was told last. */
  private void tellCluster() throws IOException {
    ClusterState state = log.state();
    Described next =
        new Described(
            state.config(),
            state.accounting().tres(),
            state.partitions(),
            state.facts().remoteLicenses());
    if (next.equals(described)
        || (clusterRefused && time.monotonicNanos() - refusedNanos < RETRY_NANOS)) {
      return;
    }
    DbdClusterTres now = ClusterRecords.cluster(state, log.now());
    boolean same = told != null && told.equals(now.toBuilder().eventTime(told.eventTime()).build());
    if (same) {
      described = next;
      return;
    }
    long code = returnCode(MessageType.DBD_CLUSTER_TRES, now);
    boolean first = code == FIRST_REGISTRATION;
    boolean isNews = first || code == NODES_CHANGED || code == TRES_CHANGED;
    if (code != 0 && !isNews) {
      if (!clusterRefused) {
        LOG.warn("slurmdbd does not take the cluster's nodes: error {}; trying again", code);
      }
      clusterRefused = true;
      refusedNanos = time.monotonicNanos();
      return;
    }
    clusterRefused = false;
    told = now;
    described = next;
    if (isNews) {
      commit(
          TellDbdAnew.builder()
              .time(log.now())
              .jobs(first)
              .reservations(first || code == NODES_CHANGED)
              .build());
    }
  }

  private long returnCode(MessageType type, Object body) throws IOException {
    Message answer = session.call(new Message(type, body));
    if (answer.body() instanceof PersistReturnCode code) {
      return code.returnCode();
    }
    throw DbdSession.refusal(type, answer);
  }

  /** Waits until a command is carried out; what is not is tried again on the next session. */
  private void commit(Command command) throws IOException {
    try {
      CommitOutcome<Reply> outcome =
          log.submit(command).toCompletableFuture().get(COMMIT.toSeconds(), TimeUnit.SECONDS);
      if (!(outcome instanceof CommitOutcome.Committed<Reply> committed)) {
        throw new IOException("the log does not take it: " + outcome);
      }
      if (committed.reply() instanceof Reply.Rejected refusal
          && refusal.error() == SlurmError.ESLURM_INTERNAL) {
        throw new RefusedCommand(command.getClass().getSimpleName() + ": " + refusal.text());
      }
    } catch (ExecutionException | TimeoutException failed) {
      throw new IOException("the log does not take it", failed);
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
      throw new IOException("stopped", stopped);
    }
  }

  private void disconnect() {
    told = null;
    described = null;
    connected = false;
    if (session != null) {
      session.close();
      session = null;
    }
  }

  @Override
  public void onClose() {
    disconnect();
  }
}

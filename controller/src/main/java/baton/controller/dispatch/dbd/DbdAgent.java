package baton.controller.dispatch.dbd;

import baton.controller.apply.change.Reply;
import baton.controller.clock.TimeSource;
import baton.controller.clock.Worker;
import baton.controller.command.AccountingChanged;
import baton.controller.command.Command;
import baton.controller.command.TellDbdAnew;
import baton.controller.conf.UserLookup;
import baton.controller.fault.Quarantine;
import baton.controller.journal.ClusterLog;
import baton.controller.journal.WorkerContext;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.RemoteLicense;
import baton.controller.model.TresKind;
import baton.controller.model.collection.SortedTable;
import baton.controller.replication.proposal.CommitOutcome;
import baton.controller.rules.AccountingSettings;
import baton.controller.rules.accounting.ClusterRecords;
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
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.IntSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The leader's link to slurmdbd: registers, reads its lists, and sends queued messages, starting at
 * the first unanswered one (ADR 0054). Its calls block, so it has its own thread.
 */
public final class DbdAgent implements Worker {
  private static final Logger LOG = LoggerFactory.getLogger(DbdAgent.class);
  private static final String ROLE = "slurmdbd";
  private static final String READING = "loading changes from";
  private static final String READING_ALL = "loading all lists from";
  private static final Duration COMMIT = Duration.ofSeconds(30);
  private static final long RETRY_NANOS = Duration.ofSeconds(10).toNanos();

  /** A proof of the lead takes about so long. After a whole rest it would be stale again. */
  private static final long PROOF_NANOS = Duration.ofMillis(20).toNanos();

  /** How long sacctmgr waits for its change to count here. */
  private static final Duration PATIENCE = Duration.ofSeconds(2);

  /** Answers to {@code DBD_REGISTER_CTLD}: this bit, and then the cluster's number. */
  private static final long HAS_NUMBER = 1L << 31;

  private static final long FIRST_REGISTRATION = 10_002;
  private static final long TRES_CHANGED = 10_004;
  private static final long NODES_CHANGED = 10_005;

  private final ClusterLog log;
  private final Slurmdbd slurmdbd;
  private final ListReader lists;
  private final RefusedScripts refusedScripts;
  private final IntSupplier port;
  private final TimeSource time;
  private final Runnable stop;
  private final Quarantine quarantine;
  private final ConnectionAttempts attempts;
  private DbdSession session;
  private List<String> address;
  private ClusterConfig readWith;
  private long readAfterConfigure;
  private long readAfterConfigureNanos;
  private boolean checksTres;
  private List<TresRecord> addedTres = List.of();
  private long addedNanos;
  private DbdSender sender;
  private SessionWatch watch;
  private DbdClusterTres told;
  private Described described;
  private boolean clusterRefused;
  private long refusedNanos;
  private boolean awaitsProof;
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
   * @param background runs the reads of all lists, which may take a minute
   */
  public DbdAgent(
      WorkerContext context,
      Slurmdbd slurmdbd,
      UserLookup users,
      IntSupplier port,
      Runnable stop,
      Executor background) {
    this.log = context.log();
    this.time = context.time();
    this.quarantine = context.quarantine();
    this.slurmdbd = slurmdbd;
    this.lists = new ListReader(log, slurmdbd, users, this::commit, background, time, quarantine);
    this.refusedScripts = new RefusedScripts(time);
    this.attempts = new ConnectionAttempts(time);
    this.port = port;
    this.stop = stop;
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
    lists.pushed(told, counted);
    if (!connected) {
      counted.complete(null);
    }
    return counted.completeOnTimeout(null, PATIENCE.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** slurmdbd has started, and tells of no change until it has a registration; from any thread. */
  public void registrationRequested() {
    attempts.request();
  }

  /** This host may know other users now; from any thread. */
  public void usersChanged() {
    lists.usersChanged();
  }

  @Override
  public int doWork() {
    ClusterState state = log.state();
    if (!log.isLeader() || !AccountingSettings.isOn(state.config())) {
      disconnect();
      attempts.forget();
      awaitsProof = false;
      return 0;
    }
    awaitsProof = !log.mayAct(() -> {});
    if (awaitsProof) {
      return 0;
    }
    if (session != null && !address.equals(ConfiguredSlurmdbd.addressIn(state.config()))) {
      LOG.info("the slurmdbd address in slurm.conf has changed");
      disconnect();
      attempts.forget();
    }
    boolean isAsked = attempts.takeRequest();
    try {
      if (session == null) {
        return connect(state) ? 1 : 0;
      }
      // After a restart of slurmdbd this fails, even if its host has closed nothing.
      if (isAsked) {
        register(state);
      }
      watch.check();
      if (watch.isToConfirm()) {
        register(state);
        lists.readAllAgain();
      }
      read();
      if (lists.isDatabaseEmpty()) {
        // its numbers for new records would name other jobs' records in the right database
        endIfFull(state);
        return 0;
      }
      // slurmdbd may ask for all reservations and jobs then, whose records name associations
      if (lists.hasReadAll()
          || !log.state().accounting().associations().isEmpty()
          || quarantine.holds(READING_ALL, ROLE, null)) {
        attempt("reporting the cluster to", this::tellCluster);
      }
      refusedScripts.retry(session);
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
        && waiting >= AccountingSettings.mostMessages(state)) {
      LOG.error(
          "{} messages are queued for slurmdbd, which reaches MaxDBDMsgs. This controller"
              + " is stopping because of SlurmctldParameters=max_dbd_msg_action=exit. Start"
              + " slurmdbd first.",
          waiting);
      stop.run();
    }
  }

  private boolean connect(ClusterState state) throws IOException {
    if (!attempts.begin()) {
      return false;
    }
    address = ConfiguredSlurmdbd.addressIn(state.config());
    session = slurmdbd.connect();
    connected = true;
    sender = new DbdSender(session, log, this::commit, refusedScripts, time, quarantine);
    watch = new SessionWatch(session, time);
    long number = register(state);
    if (number != 0 && number != state.facts().clusterNumber()) {
      Command numbered =
          AccountingChanged.builder().time(log.now()).clusterNumber((int) number).build();
      attempt("storing the cluster id from", () -> commit(numbered));
    }
    lists.readAllAgain();
    read();
    LOG.info("registered with slurmdbd; {} messages are queued", log.state().dbdMessages().size());
    return true;
  }

  private long register(ClusterState state) throws IOException {
    long code =
        returnCode(MessageType.DBD_REGISTER_CTLD, DbdRegistration.own(state, port.getAsInt()));
    attempts.registered();
    return (code & HAS_NUMBER) != 0 ? code & ~HAS_NUMBER : 0;
  }

  @Override
  public long restNanos() {
    if (awaitsProof) {
      return PROOF_NANOS;
    }
    if (session == null) {
      return attempts.restNanos();
    }
    long named = quarantine.holds(READING, ROLE, null) ? Long.MAX_VALUE : lists.nanosUntilNamed();
    long all = quarantine.holds(READING_ALL, ROLE, null) ? Long.MAX_VALUE : lists.nanosUntilAll();
    return Math.max(1, Math.min(named, all));
  }

  private void read() throws IOException {
    ClusterConfig config = log.state().config();
    if (!config.equals(readWith)) {
      lists.readAgain(); // it may name other TRES
    }
    readWith = config;
    long configure = log.state().facts().configureAwaitingQos();
    // Even an unchanged slurm.conf applies Relative flags. If the read gets no QOS, it is repeated:
    // otherwise the next change of a flag would count as made before the reconfiguration.
    long now = time.monotonicNanos();
    boolean isOverdue =
        now - readAfterConfigureNanos >= RETRY_NANOS && !log.state().accounting().qos().isEmpty();
    if (configure != 0 && (configure != readAfterConfigure || isOverdue)) {
      lists.readAgain();
      readAfterConfigureNanos = now;
    }
    readAfterConfigure = configure;
    attempt(
        READING,
        () -> {
          checksTres |= lists.readNamed();
          if (checksTres && addTres(log.state())) {
            lists.readAgain();
          }
        });
    attempt(READING_ALL, lists::readAll);
  }

  /** What AccountingStorageTRES names and slurmdbd has no number for is given one. */
  private boolean addTres(ClusterState state) throws IOException {
    List<TresRecord> missing = ClusterRecords.missingTres(state);
    // slurmdbd reports success also when its database is read-only
    checksTres =
        !missing.isEmpty()
            && missing.equals(addedTres)
            && time.monotonicNanos() - addedNanos < RETRY_NANOS;
    if (missing.isEmpty() || checksTres) {
      return false;
    }
    addedTres = missing;
    addedNanos = time.monotonicNanos();
    long code = returnCode(MessageType.DBD_ADD_TRES, DbdTresList.builder().tres(missing).build());
    if (code != 0) {
      LOG.warn("slurmdbd did not add the TRES {}: error {}", missing, code);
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
        LOG.warn("slurmdbd rejected the cluster's node list: error {}; retrying", code);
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
        throw new IOException("the change was not committed: " + outcome);
      }
      if (committed.reply() instanceof Reply.Rejected refusal
          && refusal.error() == SlurmError.ESLURM_INTERNAL) {
        throw new RefusedCommand(command.getClass().getSimpleName() + ": " + refusal.text());
      }
    } catch (ExecutionException | TimeoutException failed) {
      throw new IOException("the change was not committed", failed);
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
      throw new IOException("stopped", stopped);
    }
  }

  private void disconnect() {
    told = null;
    described = null;
    connected = false;
    lists.abandon();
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

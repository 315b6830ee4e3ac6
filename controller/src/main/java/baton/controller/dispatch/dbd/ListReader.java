package baton.controller.dispatch.dbd;

import baton.controller.clock.TimeSource;
import baton.controller.command.AccountingChanged;
import baton.controller.conf.UserLookup;
import baton.controller.dispatch.dbd.DbdQueries.Listed;
import baton.controller.dispatch.dbd.UnreadChanges.Taken;
import baton.controller.fault.Quarantine;
import baton.controller.journal.ClusterLog;
import baton.controller.model.Accounting;
import baton.controller.model.ClusterState;
import baton.controller.rules.accounting.AccountingDifference;
import baton.protocol.message.AccountingUpdate;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the state's associations, QOS, users and wckeys as slurmdbd has them (ADR 0054). A quick
 * read gets what slurmdbd has named. A full read may take a minute, so it runs on another thread,
 * and neither quick reads nor job records wait for it. For the agent's thread, unless a method says
 * otherwise.
 */
final class ListReader {
  private static final Logger LOG = LoggerFactory.getLogger(ListReader.class);
  private static final long POLL_NANOS = Duration.ofMillis(20).toNanos();
  private static final long RETRY_NANOS = Duration.ofSeconds(10).toNanos();
  private static final long UNCOMMITTED_NANOS = Duration.ofSeconds(2).toNanos();

  private final ClusterLog log;
  private final Slurmdbd slurmdbd;
  private final UserIds ids;
  private final LateCoordinators coordinators;
  private final DbdSender.Commits commits;
  private final Executor background;
  private final TimeSource time;
  private final Quarantine quarantine;
  private final UnreadChanges unread = new UnreadChanges();

  private FullRead full;
  private Taken takenByFull;
  private boolean hasReadAll;

  /** Whether this session's database was seen to hold the cluster's accounts. */
  private boolean isTrusted;

  private boolean wasEmpty;
  private long fullBegunNanos;
  private long fullEndedNanos;

  /** Full reads are never most of what slurmdbd does, however often something changes. */
  private long pauseNanos;

  ListReader(
      ClusterLog log,
      Slurmdbd slurmdbd,
      UserLookup users,
      DbdSender.Commits commits,
      Executor background,
      TimeSource time,
      Quarantine quarantine) {
    this.log = log;
    this.slurmdbd = slurmdbd;
    this.ids = new UserIds(users, background, time);
    this.coordinators = new LateCoordinators(time);
    this.commits = commits;
    this.background = background;
    this.time = time;
    this.quarantine = quarantine;
  }

  /**
   * Notes what slurmdbd has pushed; from any thread.
   *
   * @param counted completed when the state has it
   */
  void pushed(List<AccountingUpdate> told, CompletableFuture<Void> counted) {
    Accounting known = log.state().accounting();
    List<Optional<ChangedRecords>> changes = new ArrayList<>();
    for (AccountingUpdate one : told) {
      Optional<ChangedRecords> changed = ChangedRecords.of(one, known);
      coordinators.pushed(one, changed);
      changes.add(changed);
    }
    unread.add(changes, counted);
  }

  /** This host may know other users now; from any thread. */
  void usersChanged() {
    ids.lookAnew();
  }

  /** Pushes may have been missed. */
  void readAllAgain() {
    unread.addAll();
    readAgain();
  }

  /** Asks for a quick read: each gets all QOS, TRES and licences. */
  void readAgain() {
    unread.add(ChangedRecords.NONE);
  }

  /** Makes a quick read if one is due, and tells whether one was taken over. */
  boolean readNamed() throws IOException {
    ids.audit(log.state().accounting());
    Set<String> late = coordinators.due(log.state().accounting());
    if (!unread.hasNamed() && late.isEmpty() && !(isTrusted && ids.hasCorrections())) {
      return false;
    }
    Taken taken = unread.takeNamed();
    ids.changed(log.state().accounting(), taken.named().users());
    ChangedRecords asked = taken.named().plus(ChangedRecords.ofUsers(late));
    if (full != null) {
      full.overtake(asked);
    }
    boolean done = false;
    boolean isBelieved;
    try {
      isBelieved = read(Optional.empty(), asked);
      done = true;
    } finally {
      if (!done) {
        unread.add(asked);
      }
    }
    taken.done();
    return isBelieved;
  }

  /** Begins a full read if one is due, and takes over what one has found. It waits for none. */
  void readAll() throws IOException {
    if (full == null && unread.needsAll() && untilFullRead() <= 0) {
      DbdSession session = slurmdbd.connect();
      takenByFull = unread.takeAll();
      fullBegunNanos = time.monotonicNanos();
      full = new FullRead(session, log.state().config().clusterName(), background);
    }
    if (full != null && full.isDone()) {
      endFullRead();
    }
  }

  private void endFullRead() throws IOException {
    FullRead ended = full;
    full = null;
    boolean done = false;
    try {
      done = read(Optional.of(ended.result()), ended.overtaken());
    } finally {
      fullEndedNanos = time.monotonicNanos();
      pauseNanos = Math.max(fullEndedNanos - fullBegunNanos, done ? 0 : RETRY_NANOS);
      // with CommitDelay slurmdbd 22.05 has not committed a new cluster's root association yet
      if (!done || log.state().accounting().associations().isEmpty()) {
        unread.addAll();
        pauseNanos = Math.max(pauseNanos, UNCOMMITTED_NANOS);
      }
    }
    hasReadAll = true;
    takenByFull.done();
  }

  /** Whether a full read has ended in this session. */
  boolean hasReadAll() {
    return hasReadAll;
  }

  /** Whether this session's database lacks the cluster's accounts. */
  boolean isDatabaseEmpty() {
    return wasEmpty && !isTrusted;
  }

  private long untilFullRead() {
    return pauseNanos - (time.monotonicNanos() - fullEndedNanos);
  }

  /** How long until {@link #readNamed} has work that nobody announces. */
  long nanosUntilNamed() {
    if (unread.hasNamed()) {
      return 0;
    }
    return ids.isAuditing() ? POLL_NANOS : Long.MAX_VALUE;
  }

  /** The same for {@link #readAll}. */
  long nanosUntilAll() {
    if (full != null) {
      return POLL_NANOS;
    }
    return unread.needsAll() ? untilFullRead() : Long.MAX_VALUE;
  }

  /** The session has ended. The next one begins with a full read, without a pause. */
  void abandon() {
    hasReadAll = false;
    isTrusted = false;
    wasEmpty = false;
    ids.lookAnew();
    pauseNanos = 0;
    fullEndedNanos = time.monotonicNanos();
    if (full != null) {
      full.close();
      full = null;
    }
  }

  /** Returns false if what was read is not believed; a full read is due then. */
  private boolean read(Optional<Listed> all, ChangedRecords asked) throws IOException {
    ClusterState state = log.state();
    List<AccountingChanged> differences;
    // With CommitDelay the session that carries records stays in one transaction for seconds, and
    // would read the database as it was when that began.
    try (DbdSession session = slurmdbd.connect()) {
      DbdQueries queries = new DbdQueries(session, state.config().clusterName());
      if (!trusts(queries, state.accounting())) {
        unread.addAll();
        return false;
      }
      differences = new DbdLists(queries, ids, quarantine).changes(state, log.now(), all, asked);
    } catch (RemovalConfirmation.IncompleteList doubt) {
      // Only a full read follows: a quick one could fail for ever on what is stale in the state.
      LOG.warn(
          "slurmdbd: {}. Reloading all lists. Check the slurmdbd log for a failed query.",
          doubt.getMessage());
      unread.addAll();
      return false;
    }
    for (AccountingChanged change : differences) {
      takeOver(change);
    }
    return true;
  }

  /** To take over an empty database would erase all usage for good. */
  private boolean trusts(DbdQueries queries, Accounting known) throws IOException {
    isTrusted = isTrusted || !RemovalConfirmation.isDatabaseEmpty(queries, known);
    if (!isTrusted && !wasEmpty) {
      wasEmpty = true;
      LOG.error(
          "slurmdbd has no accounts for this cluster. Baton keeps its {} associations and their"
              + " usage, and holds job records back. Check StorageHost and StorageLoc in"
              + " slurmdbd.conf. If the empty database"
              + " is intended, add an account with sacctmgr: Baton then loads its lists.",
          known.associations().size());
    }
    return isTrusted;
  }

  /** Of records that come together, one that cannot be taken over is left as it is. */
  private void takeOver(AccountingChanged change) throws IOException {
    try {
      commits.commit(change);
    } catch (RefusedCommand why) {
      List<AccountingChanged> halves = AccountingDifference.halves(change);
      if (halves.isEmpty()) {
        AccountingChanged record = change.toBuilder().time(Instant.EPOCH).build();
        quarantine.failed("importing slurmdbd's", record, null, why);
      }
      for (AccountingChanged half : halves) {
        takeOver(half);
      }
    }
  }
}

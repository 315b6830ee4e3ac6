package baton.shadow;

import baton.controller.clock.TimeSource;
import baton.controller.host.StartRefused;
import baton.controller.startup.LoadedConfiguration;
import baton.importer.QueriedAccounting;
import baton.importer.state.Fault;
import baton.protocol.error.SlurmError;
import baton.protocol.message.AssociationManagerResponse;
import baton.protocol.message.ClusterConfiguration;
import baton.protocol.message.LicenseInfoResponse;
import baton.protocol.message.MessageType;
import baton.protocol.message.PartitionInfo;
import baton.protocol.message.PartitionInfoResponse;
import baton.protocol.net.client.Replied;
import baton.protocol.net.frame.Message;
import baton.protocol.type.Release;
import baton.shadow.compare.ComparisonQueue;
import baton.shadow.compare.History;
import baton.shadow.compare.ObservedRpc;
import baton.shadow.follow.RecentStates;
import baton.shadow.follow.RecentStates.Asked;
import baton.shadow.follow.SavedStates;
import baton.shadow.follow.SlurmctldPoller;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps up with slurmctld: what it saves is read, what it answers goes to the comparison, and when
 * it has a new configuration or other accounts, they are read again. What was read in the time
 * between the change and its discovery counts for nothing. {@link #follow} is for one thread.
 */
final class SlurmctldFollower {
  private static final Logger LOG = LoggerFactory.getLogger(SlurmctldFollower.class);

  /** Reading takes a tenth of a core at most, however large the cluster is. */
  private static final int SHARE = 10;

  private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

  private final LoadedConfiguration configuration;
  private final Release release;
  private final SavedStates saved;
  private final RecentStates recentStates;
  private final ComparisonQueue queue;
  private final Planning planning;
  private final TimeSource time;
  private final Map<MessageType, ObservedRpc> lastAnswers = new EnumMap<>(MessageType.class);
  private volatile List<String> problems = List.of();

  /** Since when slurmctld has its configuration, as it told last; null before it has. */
  private Instant configuredAt;

  /** When slurm.conf was read here. */
  private Instant loadedAt;

  private QueriedAccounting accounting;

  /** The last answer about accounts; that about licences completes it. */
  private Told<AssociationManagerResponse> accounts;

  /** Since when slurmctld has its configuration, until {@link #follow} takes it. */
  private final AtomicReference<Told<Instant>> newConfiguration = new AtomicReference<>();

  private final AtomicReference<Told<QueriedAccounting>> newAccounting = new AtomicReference<>();
  private final AtomicReference<List<PartitionInfo>> newPartitions = new AtomicReference<>();
  private boolean partitionsMayHaveChanged;
  private boolean wasSaveOverdue;
  private long lastUsed;
  private long restUntil = System.nanoTime();

  /**
   * An answer.
   *
   * @param asked when the question went out: it was so then, or has become so since
   */
  private record Told<T>(T what, Instant asked) {}

  SlurmctldFollower(
      LoadedConfiguration configuration,
      Release release,
      SavedStates saved,
      RecentStates recentStates,
      ComparisonQueue queue,
      Planning planning,
      TimeSource time) {
    this.configuration = configuration;
    this.release = release;
    this.saved = saved;
    this.recentStates = recentStates;
    this.queue = queue;
    this.planning = planning;
    this.time = time;
    this.loadedAt = time.now();
  }

  /** Looks whether slurmctld has saved something, and asks the next question if it is due. */
  void follow(SlurmctldPoller poller) {
    saved.reconfiguredAt().ifPresent(this::reload);
    takeConfiguration();
    takeAccounting();
    Optional.ofNullable(newPartitions.getAndSet(null)).ifPresent(saved::know);
    if (System.nanoTime() - restUntil >= 0) {
      look();
    }
    for (RecentStates.Seen one : recentStates.takeSettled()) {
      planning.observe(one.state(), one.at(), one.written().contains(History.Part.JOBS));
    }
    planning.goOn();
    watchSaves();
    if (partitionsMayHaveChanged) {
      partitionsMayHaveChanged = false;
      poller.askForPartitionsNext();
    }
    poller.ask(release);
  }

  private void watchSaves() {
    boolean isOverdue = recentStates.isSaveOverdue(time.now());
    if (isOverdue && !wasSaveOverdue) {
      LOG.warn(
          "no new job_state could be read for five minutes, so nothing is compared. Check StateSaveLocation and slurmctld's log.");
    } else if (wasSaveOverdue && !isOverdue) {
      LOG.info("slurmctld has saved its jobs again");
    }
    wasSaveOverdue = isOverdue;
  }

  private void look() {
    long began = THREADS.getCurrentThreadCpuTime();
    Instant from = time.now();
    boolean current = saved.look(configuration.config(), found -> found(found, from));
    if (current) {
      recentStates.seenUntil(from);
    }
    long used = THREADS.getCurrentThreadCpuTime() - began;
    // the first time takes longer, as classes are loaded
    restUntil = System.nanoTime() + (SHARE - 1) * Math.min(used, lastUsed);
    lastUsed = used;
  }

  private void found(SavedStates.Found found, Instant from) {
    if (found.release() != release) {
      throw new IllegalStateException(
          "slurmctld now runs release " + found.release() + ": restart the shadow");
    }
    recentStates.add(found.state(), from, found.written());
    partitionsMayHaveChanged |= found.written().contains(History.Part.PARTITIONS);
    planning.learn(found.state());
    problems = found.faults().stream().map(Fault::toString).toList();
  }

  /** slurmctld tells to the second since when it has its configuration. */
  private void takeConfiguration() {
    Told<Instant> told = newConfiguration.getAndSet(null);
    if (told != null) {
      if (!told.what().isBefore(loadedAt.truncatedTo(ChronoUnit.SECONDS))) {
        reload(told.what());
      }
      recentStates.unchangedUntil(Asked.CONFIGURATION, told.asked());
    }
  }

  private void takeAccounting() {
    Told<QueriedAccounting> told = newAccounting.getAndSet(null);
    if (told != null) {
      if (accounting != null && !told.what().hasSameRecords(accounting)) {
        recentStates.doubtAccountsSince(recentStates.knownUntil(Asked.ACCOUNTING));
      }
      accounting = told.what();
      saved.know(accounting);
      recentStates.unchangedUntil(Asked.ACCOUNTING, told.asked());
    }
  }

  /**
   * @param since when slurmctld has read slurm.conf
   */
  private void reload(Instant since) {
    try {
      Instant now = time.now();
      configuration.reload();
      loadedAt = now;
      recentStates.configuredSince(since);
      planning.restartedAt(since);
      saved.forget();
      partitionsMayHaveChanged = true;
      LOG.info("slurmctld has a new configuration: slurm.conf was read again");
    } catch (StartRefused e) {
      LOG.error("slurm.conf cannot be read: {}", e.getMessage());
    }
  }

  /** Takes an answer of slurmctld's; any thread. */
  synchronized void answered(Message question, Replied reply, Instant asked) {
    MessageType type = question.type();
    boolean unchanged =
        reply.returnCode().orElse(0) == SlurmError.SLURM_NO_CHANGE_IN_DATA.wireNumber();
    if (reply.body() instanceof ClusterConfiguration told) {
      configuredAt = Instant.ofEpochSecond(told.lastUpdate());
    }
    if (type == MessageType.REQUEST_BUILD_INFO && configuredAt != null) {
      newConfiguration.set(new Told<>(configuredAt, asked));
    }
    if (reply.body() instanceof PartitionInfoResponse told) {
      newPartitions.set(told.partitions());
    }
    if (reply.body() instanceof AssociationManagerResponse told) {
      accounts = new Told<>(told, asked);
      return; // there is nothing to compare it with but itself
    }
    if (type == MessageType.REQUEST_LICENSE_INFO) {
      // a slurmctld without licences may answer that nothing has changed
      LicenseInfoResponse licenses =
          reply.body() instanceof LicenseInfoResponse told
              ? told
              : LicenseInfoResponse.builder().build();
      if (accounts != null) {
        newAccounting.set(
            new Told<>(new QueriedAccounting(accounts.what(), licenses), accounts.asked()));
      }
      return;
    }
    ObservedRpc exchange =
        new ObservedRpc(
            ObservedRpc.Origin.SHADOW,
            reply.release(),
            type,
            question.body(),
            reply.type(),
            reply.body(),
            asked,
            time.now());
    if (!unchanged) {
      lastAnswers.put(type, exchange);
      queue.offer(exchange, 0);
    } else if (lastAnswers.containsKey(type)) {
      // what changed while the last answer was given stands still now: it is compared once more
      queue.offer(lastAnswers.remove(type).at(exchange.at()), 0);
    }
  }

  /** What could not be taken from the saved state the last time. */
  List<String> problems() {
    return problems;
  }
}

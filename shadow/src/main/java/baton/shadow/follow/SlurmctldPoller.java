package baton.shadow.follow;

import baton.controller.model.flag.AssociationManagerFlag;
import baton.protocol.auth.Audience;
import baton.protocol.error.SlurmError;
import baton.protocol.message.AssociationManagerRequest;
import baton.protocol.message.BuildInfoRequest;
import baton.protocol.message.ClusterConfiguration;
import baton.protocol.message.JobInfoRequest;
import baton.protocol.message.JobInfoResponse;
import baton.protocol.message.LicenseInfoRequest;
import baton.protocol.message.MessageType;
import baton.protocol.message.NodeInfoRequest;
import baton.protocol.message.NodeInfoResponse;
import baton.protocol.message.PartitionInfoRequest;
import baton.protocol.message.PartitionInfoResponse;
import baton.protocol.net.client.Replied;
import baton.protocol.net.client.SendFailure;
import baton.protocol.net.client.SendOptions;
import baton.protocol.net.client.SendOutcome;
import baton.protocol.net.client.SlurmClient;
import baton.protocol.net.frame.Message;
import baton.protocol.type.Release;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks slurmctld for its configuration, jobs, nodes, partitions and accounts, one after the other,
 * as a client does that has the last answers. So rarely that it does not notice: at most so many
 * times a minute, and never for more than a fiftieth of the time. Thread-safe.
 */
public final class SlurmctldPoller {
  private static final Logger LOG = LoggerFactory.getLogger(SlurmctldPoller.class);
  private static final int SHOW_ALL_IN_DETAIL = 3;
  private static final int REST_FACTOR = 50;
  private static final long LONGEST_REST_NANOS = Duration.ofMinutes(5).toNanos();
  private static final long UNCHANGED = SlurmError.SLURM_NO_CHANGE_IN_DATA.wireNumber();
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  private static final long ALL_OF_ACCOUNTING =
      AssociationManagerFlag.ASSOCIATIONS.bit()
          | AssociationManagerFlag.USERS.bit()
          | AssociationManagerFlag.QOS.bit();

  /**
   * So often it is asked whether slurm.conf was read again: answers to clients wait to be compared
   * until that is known. slurmctld says no, and nothing else.
   */
  private static final long CONFIGURATION_NANOS = Duration.ofSeconds(5).toNanos();

  /** Accounts are asked for so often while that takes slurmctld next to no time. */
  private static final long ACCOUNTS_NANOS = Duration.ofSeconds(10).toNanos();

  private static final int ACCOUNTS_REST_FACTOR = 500;
  private static final long MINUTE_NANOS = Duration.ofMinutes(1).toNanos();

  private static final List<MessageType> ROUND =
      List.of(
          MessageType.REQUEST_JOB_INFO,
          MessageType.REQUEST_NODE_INFO,
          MessageType.REQUEST_PARTITION_INFO);

  /** Is told answers, on a network thread. */
  @FunctionalInterface
  public interface Listener {
    /**
     * An answer came.
     *
     * @param asked when the question was sent
     */
    void answered(Message question, Replied reply, Instant asked);
  }

  private final SlurmClient client;
  private final Supplier<List<InetSocketAddress>> controllers;
  private final long pauseNanos;
  private final boolean isAccounted;
  private final Listener answered;
  private final Map<MessageType, Long> lastUpdates = new ConcurrentHashMap<>();
  private final Map<MessageType, Long> lastTook = new EnumMap<>(MessageType.class);
  private final AtomicLong questions = new AtomicLong();
  private final AtomicLong failed = new AtomicLong();
  private final AtomicLong nanos = new AtomicLong();
  private int next;
  private int host;
  private int hostInControl;
  private boolean underWay;
  private boolean isUnreachable;
  private boolean partitionsAreDue;

  /** They follow the accounts, since slurmdbd may keep some. */
  private boolean licensesAreDue;

  private long notBefore = System.nanoTime();
  private long configurationNotBefore = notBefore;
  private long accountsNotBefore = notBefore;

  /**
   * @param controllers where slurmctld and its backups are, the first first; at least one
   * @param mostPerMinute questions for jobs, nodes and partitions a minute at most
   * @param isAccounted whether there are accounts to be asked for
   * @param answered told each question and its answer
   */
  public SlurmctldPoller(
      SlurmClient client,
      Supplier<List<InetSocketAddress>> controllers,
      int mostPerMinute,
      boolean isAccounted,
      Listener answered) {
    this.client = client;
    this.controllers = controllers;
    this.pauseNanos = MINUTE_NANOS / mostPerMinute;
    this.isAccounted = isAccounted;
    this.answered = answered;
  }

  /** Partitions may have changed: they are asked for out of turn. */
  public synchronized void askForPartitionsNext() {
    partitionsAreDue = true;
  }

  /** Asks the next question if its time has come. Returns at once. */
  public synchronized void ask(Release release) {
    long now = System.nanoTime();
    if (underWay) {
      return;
    }
    // who has waited longest comes first: on a large cluster this is called every few seconds only
    long configuration = now - configurationNotBefore;
    long accounts = isAccounted ? now - accountsNotBefore : -1;
    long round = now - notBefore;
    if (licensesAreDue) {
      licensesAreDue = false;
      send(MessageType.REQUEST_LICENSE_INFO, release);
    } else if (partitionsAreDue) {
      partitionsAreDue = false;
      send(MessageType.REQUEST_PARTITION_INFO, release);
    } else if (configuration >= Math.max(0, Math.max(accounts, round))) {
      send(MessageType.REQUEST_BUILD_INFO, release);
    } else if (accounts >= Math.max(0, round)) {
      send(MessageType.REQUEST_ASSOC_MGR_INFO, release);
    } else if (round >= 0) {
      send(ROUND.get(next), release);
    }
  }

  private void send(MessageType type, Release release) {
    List<InetSocketAddress> addresses = controllers.get();
    underWay = true;
    Message question = question(type);
    Instant asked = Instant.now();
    long began = System.nanoTime();
    questions.incrementAndGet();
    client
        .send(
            addresses.get(host % addresses.size()),
            release,
            question,
            SendOptions.to(Audience.anyone()).within(PATIENCE))
        .whenComplete(
            (outcome, fault) -> ended(question, outcome, asked, System.nanoTime() - began));
  }

  private void ended(Message question, SendOutcome outcome, Instant asked, long took) {
    nanos.addAndGet(took);
    synchronized (this) {
      underWay = false;
      // one slow answer may be this process's own doing, and nothing is compared during a rest
      long usual = Math.min(took, lastTook.getOrDefault(question.type(), 0L));
      // a slurmctld that hung has not worked for that time
      lastTook.put(question.type(), isAnswer(outcome) ? took : 0);
      if (question.type() == MessageType.REQUEST_BUILD_INFO) {
        configurationNotBefore = System.nanoTime() + Math.max(CONFIGURATION_NANOS, rest(usual));
      } else if (question.type() == MessageType.REQUEST_ASSOC_MGR_INFO) {
        accountsNotBefore = System.nanoTime() + restAfterAccounts(usual);
        licensesAreDue = isAnswer(outcome);
      } else if (question.type() == ROUND.get(next)) {
        notBefore = System.nanoTime() + Math.max(pauseNanos, rest(usual));
        next = isAnswer(outcome) ? (next + 1) % ROUND.size() : next;
      }
      if (question.type() == MessageType.REQUEST_BUILD_INFO) {
        logOutage(outcome);
      }
      if (isAnswer(outcome)) {
        hostInControl = host;
      } else {
        host++; // a backup may have taken over
        failed.incrementAndGet();
      }
    }
    if (isAnswer(outcome) && outcome instanceof Replied reply) {
      note(question.type(), reply.body());
      answered.answered(question, reply, asked);
    }
  }

  private void logOutage(SendOutcome outcome) {
    if (isUnreachable && isAnswer(outcome)) {
      isUnreachable = false;
      LOG.info("slurmctld answers again");
    } else if (!isUnreachable && outcome instanceof SendFailure failure) {
      isUnreachable = true;
      LOG.warn("cannot query slurmctld, so nothing is compared: {}", failure.detail());
    }
  }

  /** Tens of thousands of associations are asked for once a minute, or less often. */
  static long restAfterAccounts(long took) {
    long rest = Math.min(ACCOUNTS_REST_FACTOR * took, Math.max(MINUTE_NANOS, rest(took)));
    return Math.max(ACCOUNTS_NANOS, rest);
  }

  private static long rest(long took) {
    return Math.min(REST_FACTOR * took, LONGEST_REST_NANOS);
  }

  /** A backup that stands by answers too, but only that it does. */
  private static boolean isAnswer(SendOutcome outcome) {
    return outcome instanceof Replied reply && reply.returnCode().orElse(UNCHANGED) == UNCHANGED;
  }

  private Message question(MessageType type) {
    long last = lastUpdates.getOrDefault(type, 0L);
    Object body =
        switch (type) {
          case REQUEST_JOB_INFO ->
              JobInfoRequest.builder().lastUpdate(last).showFlags(SHOW_ALL_IN_DETAIL).build();
          case REQUEST_NODE_INFO ->
              NodeInfoRequest.builder().lastUpdate(last).showFlags(SHOW_ALL_IN_DETAIL).build();
          case REQUEST_PARTITION_INFO ->
              PartitionInfoRequest.builder().lastUpdate(last).showFlags(SHOW_ALL_IN_DETAIL).build();
          case REQUEST_ASSOC_MGR_INFO ->
              AssociationManagerRequest.builder().flags(ALL_OF_ACCOUNTING).build();
          case REQUEST_LICENSE_INFO -> LicenseInfoRequest.builder().build();
          default -> BuildInfoRequest.builder().lastUpdate(last).build();
        };
    return new Message(type, body);
  }

  /** An answer need not be given once more: the next question says how old it is. */
  private void note(MessageType type, Object answer) {
    if (answer instanceof JobInfoResponse jobs) {
      lastUpdates.put(type, jobs.lastUpdate());
    } else if (answer instanceof NodeInfoResponse nodes) {
      lastUpdates.put(type, nodes.lastUpdate());
    } else if (answer instanceof PartitionInfoResponse partitions) {
      lastUpdates.put(type, partitions.lastUpdate());
    } else if (answer instanceof ClusterConfiguration configuration) {
      lastUpdates.put(type, configuration.lastUpdate());
    }
  }

  /** The slurmctld that answered last. A backup that stands by does not count. */
  public synchronized InetSocketAddress inControl() {
    List<InetSocketAddress> addresses = controllers.get();
    return addresses.get(hostInControl % addresses.size());
  }

  /** Questions asked until now. */
  public long asked() {
    return questions.get();
  }

  /** Questions that were not answered. */
  public long failed() {
    return failed.get();
  }

  /** How long slurmctld and the network took for all of them. */
  public Duration waited() {
    return Duration.ofNanos(nanos.get());
  }
}

package baton.controller.dispatch.dbd;

import baton.controller.clock.TimeSource;
import baton.controller.clock.Worker;
import baton.controller.fault.Quarantine;
import baton.controller.journal.ClusterLog;
import baton.controller.model.ClusterConfig;
import baton.controller.rules.AccountingSettings;
import baton.controller.rules.setting.StorageSettings;
import baton.protocol.message.MessageType;
import baton.protocol.message.PersistReturnCode;
import baton.protocol.net.frame.Message;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Registers the leader with each AccountingStorageExternalHost, so that their clients find this
 * cluster with {@code -M}. It sends nothing else. Connecting blocks, so it has its own thread.
 */
public final class OtherSlurmdbds implements Worker {
  /** Opens connections. */
  @FunctionalInterface
  public interface Opener {
    /** Opens one to {@code HOST} or {@code HOST:PORT}. */
    DbdSession open(ClusterConfig config, String address) throws IOException;
  }

  private static final Logger LOG = LoggerFactory.getLogger(OtherSlurmdbds.class);
  private static final long ROUND_NANOS = Duration.ofSeconds(5).toNanos();
  private static final int ACCESS_DENIED = 2002;

  private final ClusterLog log;
  private final Opener opener;
  private final IntSupplier port;
  private final TimeSource time;
  private final Quarantine quarantine;
  private final Map<String, DbdSession> sessions = new HashMap<>();
  private final Set<String> refused = new HashSet<>();
  private final Set<String> away = new HashSet<>();
  private long roundNanos;

  /**
   * @param port where this controller is found
   */
  public OtherSlurmdbds(
      ClusterLog log, Opener opener, IntSupplier port, TimeSource time, Quarantine quarantine) {
    this.log = log;
    this.opener = opener;
    this.port = port;
    this.time = time;
    this.quarantine = quarantine;
    this.roundNanos = time.monotonicNanos();
  }

  @Override
  public String roleName() {
    return "other-slurmdbds";
  }

  @Override
  public int doWork() {
    long now = time.monotonicNanos();
    if (now - roundNanos < 0) {
      return 0;
    }
    roundNanos = now + ROUND_NANOS;
    ClusterConfig config = log.state().config();
    Set<String> wanted = log.isLeader() ? addresses(config) : Set.of();
    refused.retainAll(wanted);
    away.retainAll(wanted);
    closeOthers(wanted);
    int before = sessions.size();
    quarantine.each(
        "registering with slurmdbd at",
        wanted,
        address -> address,
        address -> {
          if (!sessions.containsKey(address) && !refused.contains(address)) {
            register(config, address);
          }
        });
    return sessions.size() - before;
  }

  private static Set<String> addresses(ClusterConfig config) {
    return new TreeSet<>(
        AccountingSettings.isOn(config) ? StorageSettings.EXTERNAL_HOSTS.in(config) : Set.of());
  }

  private void register(ClusterConfig config, String address) {
    DbdSession session = null;
    try {
      session = opener.open(config, address);
      Message answer =
          session.call(
              new Message(
                  MessageType.DBD_REGISTER_CTLD,
                  DbdRegistration.elsewhere(log.state(), port.getAsInt())));
      if (!(answer.body() instanceof PersistReturnCode told)) {
        throw DbdSession.refusal(MessageType.DBD_REGISTER_CTLD, answer);
      }
      if (told.returnCode() == ACCESS_DENIED) {
        LOG.warn("slurmdbd at {} denied access to this cluster; not retrying", address);
        refused.add(address);
        session.close();
        return;
      }
      LOG.info("registered with slurmdbd at {}", address);
      away.remove(address);
      sessions.put(address, session);
    } catch (IOException failed) {
      if (away.add(address)) {
        LOG.warn("cannot register with slurmdbd at {}: {}", address, failed.getMessage());
      }
      if (session != null) {
        session.close();
      }
    }
  }

  /** Those that are not wanted any more, and those that are gone. */
  private void closeOthers(Set<String> wanted) {
    Iterator<Map.Entry<String, DbdSession>> each = sessions.entrySet().iterator();
    while (each.hasNext()) {
      Map.Entry<String, DbdSession> one = each.next();
      if (!wanted.contains(one.getKey()) || !one.getValue().isOpen()) {
        one.getValue().close();
        each.remove();
      }
    }
  }

  @Override
  public void onClose() {
    closeOthers(Set.of());
  }
}

package baton.protocol.net.server;

import baton.protocol.type.Release;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs peers with an unsupported protocol version: newer than this Baton, or older than Slurm
 * 22.05. Each version is logged once an hour, since such nodes keep retrying. Thread-safe.
 */
final class UnknownVersions {
  private static final Logger LOG = LoggerFactory.getLogger(UnknownVersions.class);
  private static final long AGAIN_NANOS = Duration.ofHours(1).toNanos();

  /** Whoever sends nonsense has a new one each time. */
  private static final int MOST_VERSIONS = 16;

  private final Map<Integer, Long> saidAt = new LinkedHashMap<>();

  void say(SocketAddress peer, int version) {
    if (isNews(version, System.nanoTime())) {
      LOG.warn(
          "{} was refused: it uses protocol version {}, from a Slurm release {} than those"
              + " this Baton supports ({} to {}). {}",
          peer,
          version,
          version > Release.NEWEST.protocolVersion() ? "newer" : "older",
          Release.OLDEST,
          Release.NEWEST,
          version > Release.NEWEST.protocolVersion()
              ? "Upgrade Baton first"
              : "Upgrade that Slurm");
    }
  }

  synchronized boolean isNews(int version, long now) {
    Long last = saidAt.get(version);
    boolean isNews = last == null ? saidAt.size() < MOST_VERSIONS : now - last > AGAIN_NANOS;
    if (isNews) {
      saidAt.put(version, now);
    }
    return isNews;
  }
}

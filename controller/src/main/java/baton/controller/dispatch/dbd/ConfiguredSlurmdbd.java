package baton.controller.dispatch.dbd;

import baton.controller.model.ClusterConfig;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.setting.StorageSettings;
import baton.protocol.auth.Authenticator;
import baton.protocol.net.client.DbdConnection;
import baton.protocol.type.Bytes;
import baton.protocol.type.Release;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The slurmdbd of slurm.conf as it stands when a connection is needed. */
public final class ConfiguredSlurmdbd implements Slurmdbd {
  private static final Logger LOG = LoggerFactory.getLogger(ConfiguredSlurmdbd.class);
  private static final Duration MORE_THAN_A_MESSAGE = Duration.ofSeconds(35);

  private final Supplier<ClusterConfig> config;
  private final Authenticator authenticator;

  /**
   * The settings under which the backup answered last; null if the primary did. It is tried first
   * then: each reading connects anew, and must not wait for a primary that is down.
   */
  private volatile List<String> backupAnswered;

  public ConfiguredSlurmdbd(Supplier<ClusterConfig> config, Authenticator authenticator) {
    this.config = config;
    this.authenticator = authenticator;
  }

  /** slurmdbd may take long where its database does. */
  private record Session(DbdConnection connection) implements DbdSession {
    private static final Duration ANSWER = Duration.ofMinutes(15);

    @Override
    public Release release() {
      return connection.release();
    }

    @Override
    public Bytes call(Bytes message) throws IOException {
      return connection.call(message, ANSWER);
    }

    @Override
    public boolean isOpen() {
      return connection.isOpen();
    }

    @Override
    public void close() {
      try {
        connection.close();
      } catch (IOException ignored) {
        LOG.debug("closing", ignored);
      }
    }
  }

  @Override
  public DbdSession connect() throws IOException {
    ClusterConfig now = config.get();
    StringJoiner failures = new StringJoiner("; ");
    String primary = StorageSettings.HOST.in(now);
    String backup = StorageSettings.BACKUP_HOST.in(now);
    for (String host :
        addressIn(now).equals(backupAnswered)
            ? List.of(backup, primary)
            : List.of(primary, backup)) {
      if (host.isEmpty()) {
        continue;
      }
      try {
        DbdSession session = open(now, host);
        backupAnswered = host.equals(backup) ? addressIn(now) : null;
        return session;
      } catch (IOException failed) {
        failures.add(failed.getMessage());
      }
    }
    throw new IOException(failures.toString());
  }

  /**
   * Connects to one; without a port of its own to that of AccountingStoragePort.
   *
   * @param address HOST or HOST:PORT
   * @throws IOException if it does not answer, with its address
   */
  public DbdSession open(ClusterConfig now, String address) throws IOException {
    int colon = address.lastIndexOf(':');
    boolean hasPort = colon > 0 && address.substring(colon + 1).matches("[0-9]{1,5}");
    String host = hasPort ? address.substring(0, colon) : address;
    int port =
        hasPort ? Integer.parseInt(address.substring(colon + 1)) : StorageSettings.PORT.in(now);
    Duration within = Duration.ofSeconds(now.messageTimeoutSeconds()).plus(MORE_THAN_A_MESSAGE);
    try {
      return new Session(
          DbdConnection.open(
              new InetSocketAddress(host, port),
              EmulatedRelease.of(now),
              now.clusterName(),
              authenticator,
              within));
    } catch (IOException failed) {
      throw new IOException(host + ":" + port + ": " + failed.getMessage(), failed);
    }
  }

  /** The settings that say where slurmdbd is. */
  static List<String> addressIn(ClusterConfig config) {
    return List.of(
        StorageSettings.HOST.in(config),
        StorageSettings.BACKUP_HOST.in(config),
        StorageSettings.PORT.in(config).toString());
  }
}

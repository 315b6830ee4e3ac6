package baton.controller.dispatch.jobcomp.mysql;

import baton.controller.model.ClusterConfig;
import baton.controller.rules.setting.MysqlSettings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.mariadb.jdbc.Configuration;
import org.mariadb.jdbc.Driver;
import org.mariadb.jdbc.HostAddress;

/** The database that slurm.conf names, reached as MariaDB's C library would reach it. */
public final class MysqlServer {
  private static final int NO_SUCH_DATABASE = 1049;
  private static final String SOCKET_PREFIX = "unix:";
  private static final String CERTIFICATE_AUTHORITY = "SSL_CA";

  /** The driver resolves a host even for a Unix socket, but does not connect to it. */
  private static final String UNUSED_HOST = "127.0.0.1";

  /** The C library has one of these compiled in: Debian's, Red Hat's, SUSE's. */
  private static final List<Path> USUAL_SOCKETS =
      List.of(
          Path.of("/run/mysqld/mysqld.sock"),
          Path.of("/var/lib/mysql/mysql.sock"),
          Path.of("/run/mysql/mysql.sock"));

  private final String host;
  private final int port;
  private final String user;
  private final String database;
  private final Map<String, String> tlsOptions;
  private final Duration timeout;

  /**
   * @param timeout for connecting, and for each answer
   */
  public MysqlServer(ClusterConfig config, Duration timeout) {
    this.host = MysqlSettings.HOST.in(config);
    this.port = MysqlSettings.PORT.in(config);
    this.user = MysqlSettings.USER.in(config);
    this.database = MysqlSettings.DATABASE.in(config);
    this.tlsOptions = MysqlSettings.TLS_OPTIONS.in(config);
    this.timeout = timeout;
  }

  /** What JobCompPassScript is told. */
  public Map<String, String> environment() {
    return Map.of(
        "SLURM_STORAGE_HOSTNAME", host.replaceFirst("(?i)^" + SOCKET_PREFIX, ""),
        "SLURM_STORAGE_PORT", Integer.toString(port),
        "SLURM_STORAGE_USER", user);
  }

  /**
   * A connection that commits only when told. Creates the database if it is absent.
   *
   * @param password null for none
   */
  public Connection connect(String password) throws SQLException {
    Configuration.Builder login = login().password(password);
    try {
      return open(login);
    } catch (SQLException refused) {
      if (refused.getErrorCode() != NO_SUCH_DATABASE) {
        throw refused;
      }
    }
    try (Connection server = open(login.database(null));
        Statement statement = server.createStatement()) {
      statement.execute("create database if not exists `" + database.replace("`", "``") + "`");
    }
    return open(login.database(database));
  }

  /**
   * MySQL 8's login works on a Unix socket only if the driver knows of it, by localSocket. But that
   * option also puts the path into the address, which would bypass {@link UnixSocketFactory}.
   */
  private Connection open(Configuration.Builder login) throws SQLException {
    Configuration configuration = login.build();
    if (configuration.localSocket() != null) {
      configuration.addresses().set(0, HostAddress.from(UNUSED_HOST, port, /* primary= */ true));
    }
    return Driver.connect(configuration);
  }

  /** Pings the server. The driver ignores the socket's timeout here, and takes 0 for no limit. */
  public boolean answers(Connection connection) throws SQLException {
    return connection.isValid((int) Math.max(1, timeout.toSeconds()));
  }

  /**
   * The driver's message without the connection's number, so that a lasting failure is logged once,
   * and without advice on options that slurm.conf lacks. A Unix socket is named by its path.
   */
  public String reason(SQLException failure) {
    String why =
        String.valueOf(failure.getMessage())
            .replaceAll("\\(conn=-?[0-9]+\\) |\\. TLS is enabled by default.*", "");
    String address = Pattern.quote(UNUSED_HOST) + "(:[0-9]+)?( \\[[0-9.]+\\])?";
    return socket()
        .map(path -> why.replaceAll(address, Matcher.quoteReplacement(path.toString())))
        .orElse(why);
  }

  private Configuration.Builder login() throws SQLException {
    Optional<Path> socket = socket();
    Configuration.Builder login =
        // An empty builder lacks the properties that the driver reads at a login.
        Configuration.parse("jdbc:mariadb://").toBuilder()
            .user(user)
            .database(database)
            .connectTimeout((int) timeout.toMillis())
            .socketTimeout((int) timeout.toMillis())
            .autocommit(false)
            .useServerPrepStmts(true)
            // Not strict, as with slurmctld: a long job name is cut, and does not stop the queue.
            .jdbcCompliantTruncation(false)
            .initSql("set session sql_mode='NO_ENGINE_SUBSTITUTION'")
            // MySQL 8's default login needs this without TLS, and the C library allows it too.
            .allowPublicKeyRetrieval(true)
            // The driver demands TLS by default, slurmctld only with SSL_CA.
            .sslMode("disable")
            // With SSL_CA, a password must not stand in for the authority's signature.
            .deferCertificateValidation(false)
            .allowLocalInfile(false)
            .permitRedirect(false);
    if (socket.isPresent()) {
      return login
          .addresses(HostAddress.from(UNUSED_HOST, port))
          .localSocket(socket.get().toString())
          .socketFactory(UnixSocketFactory.class.getName());
    }
    return encrypted(login.addresses(HostAddress.from(host, port)));
  }

  /** Refuses what it cannot do, or else the password would travel less safely than asked for. */
  private Configuration.Builder encrypted(Configuration.Builder login) throws SQLException {
    Set<String> others = new TreeSet<>(tlsOptions.keySet());
    others.remove(CERTIFICATE_AUTHORITY);
    if (!others.isEmpty()) {
      throw new SQLException("AccountingStorageParameters: Baton does not support " + others);
    }
    return tlsOptions.isEmpty()
        ? login
        : login.sslMode("verify-ca").serverSslCert(tlsOptions.get(CERTIFICATE_AUTHORITY));
  }

  /** "localhost" means the server's socket, and accounts are often valid only there. */
  private Optional<Path> socket() {
    if (host.regionMatches(true, 0, SOCKET_PREFIX, 0, SOCKET_PREFIX.length())) {
      return Optional.of(Path.of(host.substring(SOCKET_PREFIX.length())));
    }
    if (!host.equals("localhost")) {
      return Optional.empty();
    }
    return Optional.ofNullable(System.getenv("MYSQL_UNIX_PORT"))
        .map(Path::of)
        .or(() -> USUAL_SOCKETS.stream().filter(Files::exists).findFirst());
  }

  @Override
  public String toString() {
    return "database " + database + " on " + host;
  }
}

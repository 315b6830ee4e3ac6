package baton.controller.dispatch.jobcomp;

import baton.controller.dispatch.jobcomp.mysql.JobCompTable;
import baton.controller.dispatch.jobcomp.mysql.MysqlServer;
import baton.controller.dispatch.jobcomp.mysql.PasswordScript;
import baton.controller.model.ClusterConfig;
import baton.controller.process.ProcessStarter;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.jobcomp.CompletedJob;
import baton.controller.rules.jobcomp.MysqlColumn;
import baton.controller.rules.setting.MysqlSettings;
import baton.controller.rules.setting.Setting;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * jobcomp/mysql: a row for each record. The row's key follows from the record, so a record that is
 * delivered twice is stored once.
 */
final class MysqlSink implements JobCompSink {
  static final List<Setting<?>> SETTINGS =
      List.of(
          MysqlSettings.HOST,
          MysqlSettings.PORT,
          MysqlSettings.USER,
          MysqlSettings.DATABASE,
          MysqlSettings.PASSWORD_SCRIPT,
          MysqlSettings.TLS_OPTIONS);

  static final Duration TIMEOUT = Duration.ofSeconds(30);

  private static final Logger LOG = LoggerFactory.getLogger(MysqlSink.class);
  private static final int BATCH_SIZE = 500;

  private final MysqlServer server;
  private final JobCompTable table;
  private final String passwordScript;
  private final Supplier<String> password;
  private final ProcessStarter starter;
  private Connection connection;

  /**
   * @param password JobCompPass on this host; null for none
   * @param timeout for connecting, and for each answer
   */
  MysqlSink(
      ClusterConfig config, Supplier<String> password, ProcessStarter starter, Duration timeout) {
    this.server = new MysqlServer(config, timeout);
    this.table = new JobCompTable(MysqlColumn.of(EmulatedRelease.of(config)));
    this.passwordScript = MysqlSettings.PASSWORD_SCRIPT.in(config);
    this.password = password;
    this.starter = starter;
  }

  @Override
  public void open() throws IOException {
    try {
      connection = server.connect(password());
      table.prepare(connection);
    } catch (SQLException failure) {
      throw described(failure);
    }
  }

  private String password() throws IOException {
    try {
      return passwordScript.isEmpty()
          ? password.get()
          : PasswordScript.run(Path.of(passwordScript), server.environment(), starter);
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException();
    }
  }

  @Override
  public int batchSize() {
    return BATCH_SIZE;
  }

  @Override
  public int deliver(List<CompletedJob> records, Lead lead) throws IOException {
    try {
      // Servers close idle connections, which is no failure to report.
      if (!server.answers(connection)) {
        close();
        open();
      }
      table.write(connection, records);
      return 0;
    } catch (SQLException failure) {
      throw described(failure);
    }
  }

  private IOException described(SQLException failure) {
    return new IOException(server + ": " + server.reason(failure));
  }

  @Override
  public void close() {
    try {
      if (connection != null) {
        connection.close();
      }
    } catch (SQLException broken) {
      LOG.debug("closing {}: {}", server, broken.getMessage());
    }
    connection = null;
  }
}

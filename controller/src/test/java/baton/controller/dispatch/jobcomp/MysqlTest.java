package baton.controller.dispatch.jobcomp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.dispatch.jobcomp.mysql.PasswordScript;
import baton.controller.model.ClusterConfig;
import baton.controller.model.Parameter;
import baton.controller.rules.jobcomp.CompletedJob;
import baton.controller.rules.jobcomp.MysqlColumn;
import baton.controller.rules.setting.MysqlSettings;
import baton.controller.startup.LoadedConfiguration;
import baton.protocol.type.JobId;
import baton.protocol.type.Release;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** jobcomp/mysql without a database; bin/e2e/jobcomp-plugins runs it with one. */
class MysqlTest {
  private static final String PASSWORD = "hunter2";

  @TempDir Path directory;
  private final Fixture cluster = Fixture.withNodes(1);

  private ClusterConfig configure(String... lines) {
    List<Parameter> parameters =
        Fixture.parameters(Stream.concat(Stream.of("JobCompType=jobcomp/mysql"), Stream.of(lines)));
    cluster.configure(config -> config.parameters(parameters));
    return cluster.state().config();
  }

  private String failureWith(String... lines) {
    try (MysqlSink sink =
        new MysqlSink(
            configure(lines), () -> PASSWORD, ProcessBuilder::start, Duration.ofMillis(100))) {
      String message = assertThrows(IOException.class, sink::open).getMessage();
      assertFalse(message.contains(PASSWORD), message);
      return message;
    }
  }

  @Test
  void theRowIsSlurmctlds() {
    configure();
    JobId id = cluster.accepted(Fixture.batch().name(""));
    cluster.schedule();
    cluster.sendLaunch(id);
    cluster.pass(5);
    cluster.end(id, 3 << 8);
    CompletedJob ended =
        new CompletedJob(
            cluster.state().jobCompRecords().values().iterator().next(), "alice", null, null);
    assertEquals(
        "1 2001 alice 2001 nobody allocation 5 main UNLIMITED 1700000000 1700000005 n1 1 1"
            + " null null null 0 null null null",
        MysqlColumn.of(Release.V25_11).stream()
            .map(column -> String.valueOf(column.valueOf(ended)))
            .collect(Collectors.joining(" ")));
    assertEquals(List.of(MysqlColumn.values()), MysqlColumn.of(Release.V26_05));
  }

  @Test
  void theNameOfAFileGivesTheDefaultDatabase() {
    assertEquals("slurm_jobcomp_db", MysqlSettings.DATABASE.in(configure()));
    assertEquals("slurm_jobcomp_db", MysqlSettings.DATABASE.in(configure("JobCompLoc=jobs.log")));
    assertEquals("jobs", MysqlSettings.DATABASE.in(configure("JobCompLoc=jobs")));
  }

  @Test
  void aSilentServerIsGivenUp() throws IOException {
    try (ServerSocket silent = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
      String failure = failureWith("JobCompHost=127.0.0.1", "JobCompPort=" + silent.getLocalPort());
      assertTrue(failure.startsWith("database slurm_jobcomp_db on 127.0.0.1: "), failure);
    }
  }

  @Test
  void aServerThatHangsBetweenBatchesIsGivenUp() throws Exception {
    try (ServerSocket port = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
        MysqlSink sink =
            new MysqlSink(
                configure("JobCompHost=127.0.0.1", "JobCompPort=" + port.getLocalPort()),
                () -> PASSWORD,
                ProcessBuilder::start,
                Duration.ofSeconds(3))) {
      FutureTask<Boolean> givenUp = new FutureTask<>(() -> MockMysql.hangAtPing(port));
      new Thread(givenUp).start();
      sink.open();
      assertThrows(IOException.class, () -> sink.deliver(List.of(), () -> true));
      assertTrue(givenUp.get(), "the sink waits for ever");
    }
  }

  @Test
  void theServerIsToldToEndABatchThatItsLeaderAbandons() throws Exception {
    try (ServerSocket port = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
        MysqlSink sink =
            new MysqlSink(
                configure("JobCompHost=127.0.0.1", "JobCompPort=" + port.getLocalPort()),
                () -> PASSWORD,
                ProcessBuilder::start,
                MysqlSink.TIMEOUT)) {
      FutureTask<String> first = new FutureTask<>(() -> MockMysql.requestAfterPing(port));
      new Thread(first).start();
      sink.open();
      assertThrows(IOException.class, () -> sink.deliver(List.of(), () -> true));
      assertTrue(first.get().endsWith("set session wait_timeout=20"), first.get());
    }
  }

  @Test
  void aSilentUnixSocketIsGivenUp() throws IOException {
    Path socket = directory.resolve("socket");
    try (ServerSocketChannel silent = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      silent.bind(UnixDomainSocketAddress.of(socket));
      String failure = failureWith("JobCompHost=unix:" + socket);
      assertTrue(failure.contains("timeout"), failure);
    }
  }

  /** Servers trust a Unix socket: MySQL 8 offers no key there, and PAM needs no TLS. */
  @ParameterizedTest
  @ValueSource(strings = {"caching_sha2_password", "dialog", "mysql_clear_password"})
  void aUnixSocketCarriesThePasswordItself(String plugin) throws Exception {
    Path socket = directory.resolve("socket");
    try (ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        MysqlSink sink =
            new MysqlSink(
                configure("JobCompHost=unix:" + socket),
                () -> PASSWORD,
                ProcessBuilder::start,
                MysqlSink.TIMEOUT)) {
      server.bind(UnixDomainSocketAddress.of(socket));
      FutureTask<String> sent = new FutureTask<>(() -> MockMysql.passwordFor(plugin, server));
      new Thread(sent).start();
      sink.open();
      assertThrows(IOException.class, () -> sink.deliver(List.of(), () -> true));
      assertEquals(PASSWORD + "\0", sent.get(1, TimeUnit.MINUTES));
    }
  }

  @Test
  void aMissingUnixSocketIsNamed() {
    Path socket = directory.resolve("socket");
    for (String port : List.of("JobCompPort=3306", "JobCompPort=3307")) {
      String failure = failureWith("JobCompHost=unix:" + socket, port);
      assertTrue(failure.contains("connect to " + socket + ". "), failure);
    }
  }

  @Test
  void aClientCertificateIsNotSilentlyLeftOut() throws IOException {
    try (ServerSocket silent = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
      String failure =
          failureWith(
              "JobCompHost=127.0.0.1",
              "JobCompPort=" + silent.getLocalPort(),
              "AccountingStorageParameters=SSL_CA=/ca.pem,ssl_cert=/me.pem");
      assertTrue(failure.endsWith("Baton does not support [SSL_CERT]"), failure);
    }
  }

  @Test
  void thePasswordIsReadFromTheFileAndNeverReplicated() throws Exception {
    String conf =
        "ClusterName=c\nSlurmctldHost=localhost\nNodeName=n1\nPartitionName=p\nJobCompPass=";
    Path file = Files.writeString(directory.resolve("slurm.conf"), conf + PASSWORD + "\n");
    LoadedConfiguration loaded = LoadedConfiguration.read(file, "22.05.8");
    assertTrue(
        loaded.config().parameters().stream().noneMatch(one -> PASSWORD.equals(one.value())));
    Files.writeString(file, conf + "changed\n");
    assertEquals("changed", loaded.secret("JobCompPass"));
    Files.writeString(file, "half written");
    assertEquals(PASSWORD, loaded.secret("JobCompPass"));
  }

  private String passwordFrom(String mode, String commands) throws Exception {
    Path script = Files.writeString(directory.resolve("token"), "#!/bin/sh\n" + commands + "\n");
    Files.setPosixFilePermissions(script, PosixFilePermissions.fromString(mode));
    return PasswordScript.run(script, Map.of("SLURM_STORAGE_USER", "me"), ProcessBuilder::start);
  }

  @Test
  void aScriptGivesThePassword() throws Exception {
    assertEquals(
        "for me", passwordFrom("rwx------", "echo hi; echo TOKEN=for $SLURM_STORAGE_USER"));
    assertThrows(IOException.class, () -> passwordFrom("rwx------", "echo TOKEN=x; exit 1"));
    assertThrows(IOException.class, () -> passwordFrom("rwx------", "echo x"));
    assertThrows(IOException.class, () -> passwordFrom("rwxrwxrwx", "echo TOKEN=x"));
  }
}

package baton.controller.startup;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.change.Delta;
import baton.controller.apply.change.Reply;
import baton.controller.clock.TimeSource;
import baton.controller.command.Command;
import baton.controller.command.InviteMachine;
import baton.controller.command.JoinMachine;
import baton.controller.command.NodeRegistered;
import baton.controller.command.SetMachines;
import baton.controller.dispatch.RecordedChannel;
import baton.controller.dispatch.names.LookupCache;
import baton.controller.dispatch.node.NodeTargets;
import baton.controller.fault.ProcessFaultHandler;
import baton.controller.host.StartRefused;
import baton.controller.journal.ReplicatedCluster;
import baton.controller.journal.ReplicatorLog;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.Format;
import baton.controller.model.NodeName;
import baton.controller.model.NodeRegistration;
import baton.controller.model.machine.ConfSource;
import baton.controller.model.machine.ConfStamp;
import baton.controller.model.machine.MachineFacts;
import baton.controller.model.machine.MachineName;
import baton.controller.model.machine.MachineRoles;
import baton.controller.model.machine.Machines;
import baton.controller.replication.Replicator;
import baton.controller.replication.group.ReplicationSettings;
import baton.protocol.error.SlurmError;
import baton.protocol.message.MessageType;
import baton.protocol.type.Bytes;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Starts of a group whose first leader has this or that slurm.conf. */
final class ConfiguratorTest {
  private static final Duration LEAD_WITHIN = Duration.ofMinutes(1);

  @TempDir private Path directory;
  private final ExecutorService background = Executors.newSingleThreadExecutor();
  private String version = "25.11.0";
  private boolean versionAssumed;
  private boolean standby;
  private volatile List<SeenController> seen = List.of();

  @AfterEach
  void stop() {
    background.shutdownNow();
  }

  private void write(int nodes) throws IOException {
    Files.writeString(
        directory.resolve("slurm.conf"),
        """
        ClusterName=c
        SlurmctldHost=ctl
        SlurmUser=root
        NodeName=n[1-%d]
        PartitionName=p Nodes=ALL
        """
            .formatted(nodes));
  }

  /** A controller that has led, with what its cluster is then. */
  private interface Session {
    void with(Configurator configurator, ReplicatorLog log) throws Exception;
  }

  private void start(boolean alone, Session session) throws Exception {
    try (Replicator<ClusterState, Reply, Delta> replicator =
        Replicator.start(
            ReplicationSettings.alone(directory.resolve("data"), "c"),
            new ReplicatedCluster(),
            new ProcessFaultHandler())) {
      assertTrue(replicator.awaitLeading(LEAD_WITHIN));
      ReplicatorLog log = new ReplicatorLog(replicator, TimeSource.system());
      Configurator configurator = configurator(log, alone);
      replicator.follow(configurator);
      while (!configurator.isInForce()) {
        configurator.look();
        Thread.sleep(1);
      }
      session.with(configurator, log);
    }
  }

  private Configurator configurator(ReplicatorLog log, boolean alone) throws StartRefused {
    TimeSource time = TimeSource.system();
    return new Configurator(
        LoadedConfiguration.read(directory.resolve("slurm.conf"), version),
        new Configurator.StartMode(standby, alone, versionAssumed),
        new ForeignControllers(() -> seen, log::state, false),
        log,
        new FormatAdoption(log, Format::newest, time),
        new NodeTargets(new LookupCache<>(InetAddress::getByName, time, Runnable::run)),
        background);
  }

  private static void reconfigure(Configurator configurator) {
    assertEquals(SlurmError.SLURM_SUCCESS, configurator.reconfigure().toCompletableFuture().join());
  }

  private static int nodes(ReplicatorLog log) {
    return log.state().nodes().size();
  }

  @Test
  void anOutdatedSlurmConfCountsOnlyWhereSomebodyAsksForIt() throws Exception {
    write(1);
    start(
        false,
        (configurator, log) -> {
          assertEquals(1, nodes(log));
          write(3);
          reconfigure(configurator);
          assertEquals(3, nodes(log));
        });
    write(1);
    start(
        false,
        (configurator, log) -> {
          assertEquals(3, nodes(log));
          assertFalse(configurator.isInForceHere());
          reconfigure(configurator);
          assertEquals(1, nodes(log));
          assertTrue(configurator.isInForceHere());
        });
    write(2);
    start(false, (configurator, log) -> assertEquals(2, nodes(log), "it is a new one"));
    write(3);
    start(true, (configurator, log) -> assertEquals(3, nodes(log), "there is no other"));
  }

  @ParameterizedTest
  @CsvSource({"22.05.8, true, 25.11", "26.05.5, true, 26.05", "24.11.5, false, 24.11"})
  void aReconfigurationGoesBackOnlyToAReleaseThatWasNamed(
      String joiner, boolean assumed, String expected) throws Exception {
    write(1);
    start(
        false,
        (leader, log) -> {
          version = joiner;
          versionAssumed = assumed;
          reconfigure(configurator(log, false));
          assertEquals(expected, log.state().config().release());
        });
  }

  /** The package starts every controller with --standby, also one that joins a running cluster. */
  @ParameterizedTest
  @CsvSource({"false, 25.11", "true, 22.05"})
  void aStandbyControllerYieldsOnlyToAGroupThatRunsTheCluster(
      boolean groupStandsBy, String expected) throws Exception {
    write(1);
    standby = groupStandsBy;
    start(
        false,
        (leader, log) -> {
          assertEquals(groupStandsBy, !log.state().facts().ownership().runs());
          standby = true;
          version = "22.05.8";
          versionAssumed = true;
          reconfigure(configurator(log, false));
          assertEquals(expected, log.state().config().release());
        });
  }

  @Test
  void aStartOnAHostWithoutSlurmKeepsTheRelease() throws Exception {
    write(1);
    start(false, (configurator, log) -> {});
    version = SlurmVersion.DEFAULT;
    versionAssumed = true;
    write(2);
    start(
        false,
        (configurator, log) -> {
          assertEquals(2, nodes(log));
          assertEquals("25.11", log.state().config().release());
          assertTrue(configurator.isInForceHere());
        });
  }

  /** Lost controllers boot again after a restore, and their first leader exits. */
  @Test
  void aFollowerLooksForRivalsBeforeItServes() throws Exception {
    write(1);
    start(
        false,
        (leader, log) -> {
          long own = log.state().facts().bootTime().getEpochSecond();
          assertEquals(Optional.empty(), rivalOfFollower(log, own));
          assertTrue(rivalOfFollower(log, own + 1).orElseThrow().contains("ctl:6817"));
        });
  }

  private Optional<String> rivalOfFollower(ReplicatorLog log, long bootSeconds) throws Exception {
    seen =
        List.of(
            new SeenController("ctl:6817", SeenController.Role.IN_CHARGE, bootSeconds, () -> true));
    Configurator follower = configurator(log, false);
    follower.otherLeads();
    return follower.rival();
  }

  /** A configless cluster's nodes and clients would fetch it. */
  @Test
  void aRefusedSlurmConfDoesNotStayLoaded() throws Exception {
    write(1);
    start(
        false,
        (configurator, log) -> {
          String tooLarge =
              IntStream.range(0, 100)
                  .mapToObj("PartitionName=p%d Nodes=ALL\n"::formatted)
                  .collect(joining("", "NodeName=" + "n".repeat(50) + "[1-4000]\n", ""));
          Files.writeString(directory.resolve("slurm.conf"), tooLarge, StandardOpenOption.APPEND);
          assertEquals(
              SlurmError.SLURM_ERROR, configurator.reconfigure().toCompletableFuture().join());
          assertTrue(configurator.isInForceHere());
        });
  }

  /** Clients ask the first SlurmctldHost, which need not lead. */
  @Test
  void theLeaderRereadsItsFilesWhenAnotherControllerReconfigures() throws Exception {
    write(1);
    start(
        false,
        (leader, log) -> {
          Configurator other = configurator(log, false);
          write(3);
          reconfigure(other);
          long deadline = System.nanoTime() + LEAD_WITHIN.toNanos();
          while (!leader.isInForceHere() && System.nanoTime() - deadline < 0) {
            Thread.sleep(1);
          }
          assertEquals("", leader.difference());
        });
  }

  @ParameterizedTest
  @CsvSource({"reconfig_on_restart, 1", "cloud_dns, 0"})
  void aRestartReconfiguresNodesOnRequest(String option, int messages) throws Exception {
    Files.writeString(
        directory.resolve("slurm.conf"),
        """
        ClusterName=c
        SlurmctldHost=ctl
        SlurmUser=root
        SlurmctldParameters=%s
        NodeName=n1 NodeAddr=127.0.0.1
        PartitionName=p Nodes=ALL
        """
            .formatted(option));
    NodeRegistration node = NodeRegistration.builder().node(NodeName.of("n1")).build();
    start(
        true,
        (configurator, log) ->
            log.submit(NodeRegistered.builder().time(log.now()).registration(node).build())
                .toCompletableFuture()
                .join());
    start(
        true,
        (configurator, log) -> {
          RecordedChannel nodes = new RecordedChannel();
          configurator.tellThrough(nodes);
          background.submit(() -> {}).get();
          assertEquals(messages, nodes.all(MessageType.REQUEST_RECONFIGURE).size());
        });
  }

  @Test
  void anAgentsReloadLeavesANodeToItsAgent() throws Exception {
    Files.writeString(
        directory.resolve("slurm.conf"),
        """
        ClusterName=c
        SlurmctldHost=ctl
        SlurmUser=root
        NodeName=n1 NodeAddr=127.0.0.1
        PartitionName=p Nodes=ALL
        """);
    start(
        true,
        (configurator, log) -> {
          RecordedChannel nodes = new RecordedChannel();
          configurator.tellThrough(nodes);
          NodeRegistration node =
              NodeRegistration.builder()
                  .node(NodeName.of("n1"))
                  .cpus(1)
                  .sockets(1)
                  .coresPerSocket(1)
                  .threadsPerCore(1)
                  .realMemoryMiB(1)
                  .build();
          for (Command command :
              List.of(
                  NodeRegistered.builder().time(log.now()).registration(node).build(),
                  SetMachines.builder()
                      .time(log.now())
                      .mesh("10.99.0.0/16")
                      .source(ConfSource.GROUP)
                      .build(),
                  InviteMachine.builder()
                      .time(log.now())
                      .name(MachineName.of("n1"))
                      .roles(MachineRoles.of())
                      .invitation("digest")
                      .until(log.now().plusSeconds(60))
                      .build())) {
            log.submit(command).toCompletableFuture().join();
          }

          configurator.reload().toCompletableFuture().join();
          assertEquals(1, nodes.all(MessageType.REQUEST_RECONFIGURE).size(), "no agent yet");
          JoinMachine join =
              JoinMachine.builder()
                  .time(log.now())
                  .name(MachineName.of("n1"))
                  .invitation("digest")
                  .identity(Bytes.of((byte) 1))
                  .facts(
                      MachineFacts.builder()
                          .hardware("board")
                          .endpoint("192.0.2.1")
                          .meshKey("key")
                          .build())
                  .build();
          log.submit(join).toCompletableFuture().join();
          configurator.reload().toCompletableFuture().join();
          assertEquals(1, nodes.all(MessageType.REQUEST_RECONFIGURE).size());
          reconfigure(configurator);
          assertEquals(2, nodes.all(MessageType.REQUEST_RECONFIGURE).size());
        });
  }

  @Test
  void aGeneratedFileIsReloadedOnlyIfItIsCurrentOrActive() throws Exception {
    write(1);
    Path file = directory.resolve("slurm.conf");
    String site = Files.readString(file);
    start(
        false,
        (configurator, log) -> {
          String missed = generate(log, site, "OverTimeLimit=1\n");
          String current = generate(log, site, "OverTimeLimit=60\n");
          Files.writeString(file, current);
          reconfigure(configurator);
          ClusterConfig active = log.state().config();
          for (String stale : List.of(missed, site)) {
            Files.writeString(file, stale);
            assertEquals(
                SlurmError.SLURM_ERROR, configurator.reload().toCompletableFuture().join());
            assertEquals(
                SlurmError.SLURM_ERROR, configurator.reconfigure().toCompletableFuture().join());
            assertEquals(active, log.state().config());
            assertTrue(configurator.isInForceHere());
          }
          String reverted = generate(log, site, "OverTimeLimit=1\n");
          Files.writeString(file, current);
          reconfigure(configurator);
          Files.writeString(file, reverted);
          reconfigure(configurator);
          assertNotEquals(active, log.state().config());
        });
  }

  /** Sets the site's lines, and returns the file that an agent then writes. */
  private static String generate(ReplicatorLog log, String base, String lines) {
    log.submit(
            SetMachines.builder().time(log.now()).source(ConfSource.GROUP).slurmConf(lines).build())
        .toCompletableFuture()
        .join();
    Machines machines = log.state().machines();
    return ConfStamp.GENERATED
        + "\n"
        + base
        + lines
        + ConfStamp.line(machines.settings(), machines.members());
  }
}

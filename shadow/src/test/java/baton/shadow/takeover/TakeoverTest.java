package baton.shadow.takeover;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.Holding;
import baton.controller.model.Job;
import baton.controller.model.Node;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.NodeState;
import baton.controller.model.Ownership;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.flag.NodeFlag;
import baton.controller.rules.job.Cron;
import baton.controller.rules.job.DoubtfulHolds;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.node.NodeLifecycle;
import baton.protocol.message.NodeInfo;
import baton.protocol.message.PartitionInfo;
import baton.protocol.message.SchedulingStatistics;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Who runs the cluster after {@code baton takeover}, whatever was in its way. */
@Execution(ExecutionMode.CONCURRENT)
final class TakeoverTest {
  @TempDir Path directory;

  private PlayedSite site;

  @BeforeEach
  void begin() throws Exception {
    site = new PlayedSite(directory);
  }

  @AfterEach
  void end() throws IOException {
    site.close();
  }

  private void takeOver() throws Exception {
    new Takeover(site.move()).run(false);
  }

  private void staysWithSlurmctld() throws IOException {
    assertTrue(site.isRunning());
    assertEquals(Ownership.STANDBY, site.ownership());
    assertEquals(Optional.empty(), site.mark());
  }

  private String refusal() {
    return assertThrows(MigrationRefused.class, this::takeOver).getMessage();
  }

  @Test
  void theClusterIsTheControllersWithItsJobs() throws Exception {
    takeOver();
    assertFalse(site.isRunning());
    assertEquals(Ownership.ACTIVE, site.ownership());
    assertEquals(Optional.of(ClusterMark.Reason.ELSEWHERE), site.mark());
    int jobs = site.controllers.state().jobs().size();
    assertTrue(jobs > 0);
    assertTrue(site.said().contains("took over the cluster, with " + jobs + " jobs"), site::said);
    assertFalse(site.said().contains("damaged"), site::said);
    takeOver();
    assertTrue(site.said().endsWith("already run the cluster, with " + jobs + " jobs"), site::said);
  }

  @Test
  void aDryRunOnlyTells() throws Exception {
    new Takeover(site.move()).run(true);
    staysWithSlurmctld();
    assertTrue(site.said().contains("slurmctld answers at ctl:6817"), site::said);
    assertTrue(site.said().contains("would stop it (" + site.stop + ")"), site::said);
  }

  @Test
  void whatCannotBeReadIsFoundWhileSlurmctldRuns() throws Exception {
    try (DirectoryStream<Path> files = Files.newDirectoryStream(site.state, "*_*")) {
      for (Path file : files) {
        Files.delete(file);
      }
    }
    assertTrue(refusal().startsWith(site.state + " cannot be taken over: "), this::refusal);
    staysWithSlurmctld();
  }

  /** The controllers' slurm.conf has lost a node under its jobs. */
  private static ClusterState withoutNode(ClusterState state) {
    NodeName gone = NodeName.of("n1");
    ClusterConfig config = state.config();
    return state.without(gone).toBuilder()
        .config(
            config.toBuilder()
                .nodes(config.nodes().stream().filter(one -> !one.name().equals(gone)).toList())
                .build())
        .build();
  }

  private Takeover withoutLost() {
    return new Takeover(site.move(), true, live -> List.of(), () -> {});
  }

  /** What slurmctld does not save, but shows. */
  @Test
  void partitionsKeepTheirMemoryLimits() throws Exception {
    PartitionInfo told =
        PartitionInfo.builder().name("main").defaultMemoryPerCpu(0x8000000000000000L | 77).build();
    new Takeover(site.move(), false, live -> List.of(told), () -> {}).run(false);
    Partition main = site.controllers.state().partitions().require(PartitionName.of("main"));
    assertEquals(77, main.defaultMemoryMiB());
    assertTrue(main.defaultMemoryPerCpu());
  }

  @Test
  void jobsThatWouldBeLostKeepTheClusterWithSlurmctld() throws Exception {
    site.view = TakeoverTest::withoutNode;
    assertTrue(refusal().contains("lacks 1 nodes, such as n1"), this::refusal);
    staysWithSlurmctld();
    assertThrows(MigrationRefused.class, () -> new Takeover(site.move()).run(true));
    withoutLost().run(true);
    assertTrue(site.said().contains("changed by the takeover:"), site::said);
    staysWithSlurmctld();
    withoutLost().run(false);
    assertEquals(Ownership.ACTIVE, site.ownership());
  }

  /** It saves them some seconds after they were submitted. */
  @Test
  void aNewSlurmctldIsGivenTimeToSaveItsFirstJobs() throws Exception {
    Path jobs = site.state.resolve("job_state");
    Path later = directory.resolve("later");
    Files.move(jobs, later);
    CompletableFuture<Void> saving =
        CompletableFuture.runAsync(
            () -> {
              try {
                Files.move(later, jobs);
              } catch (IOException e) {
                throw new UncheckedIOException(e);
              }
            },
            CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS));
    takeOver();
    saving.join();
    assertEquals(Ownership.ACTIVE, site.ownership());
    assertTrue(site.controllers.state().jobs().size() > 0);
  }

  @Test
  void aSlurmctldThatCannotBeStoppedRunsOn() throws Exception {
    site.stop = "exit 3";
    String failure = assertThrows(IOException.class, this::takeOver).getMessage();
    assertEquals(
        "the cluster stayed with slurmctld, which runs again: exit code 3 from command: exit 3",
        failure);
    staysWithSlurmctld();
  }

  /** Started without -R, it ended the jobs of a partition that slurm.conf lacks. */
  @Test
  void aFailureStartsNoSlurmctldThatWouldEndJobs(@TempDir Path other) throws Exception {
    site.close();
    site = new PlayedSite(other, conf -> conf.replace("PartitionName=main", "PartitionName=new"));
    byte[] whole = Files.readAllBytes(site.state.resolve("job_state"));
    site.stop += " && truncate -s 100 '" + site.state + "/job_state'";
    String failure = assertThrows(IOException.class, this::takeOver).getMessage();
    assertTrue(
        failure.startsWith("No controller is running this cluster, but running jobs continue"),
        failure);
    assertTrue(failure.contains("would lose partition main, with jobs "), failure);
    assertTrue(site.said().contains("if this fails, slurmctld is not started again"), site::said);
    assertFalse(site.isRunning());
    assertEquals(Optional.of(ClusterMark.Reason.MOVING), site.mark(), "nor does a reboot");
    Files.write(site.state.resolve("job_state"), whole);
    MigrationRefused refused =
        assertThrows(MigrationRefused.class, () -> new Handback(site.move()).run(false));
    assertTrue(refused.getMessage().contains("would lose partition main"), refused::getMessage);
    site.start += " # $SLURMCTLD_OPTIONS";
    new Handback(site.move()).run(false);
    staysWithSlurmctld();
  }

  @Test
  void aSlurmctldThatWasDeadIsNotSaidToRunAgain() throws Exception {
    Files.delete(directory.resolve("running"));
    // the mark cannot be written, as on a full disk
    site.heard =
        step -> {
          if (step.startsWith("copied slurmctld's last saved state")) {
            block(site.state.resolve("clustername"));
          }
        };
    String failure = assertThrows(IOException.class, this::takeOver).getMessage();
    assertTrue(failure.startsWith("No controller is running this cluster, as before"), failure);
  }

  private static void block(Path file) {
    try {
      Files.delete(file);
      Files.createDirectories(file.resolve("in the way"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** It says that it has ended, and somebody has started it again. */
  @Test
  void aSlurmctldThatStillAnswersKeepsTheCluster() throws Exception {
    site.stop = "true";
    String failure = assertThrows(IOException.class, this::takeOver).getMessage();
    assertTrue(failure.contains("a controller still answers at ctl:6817"), failure);
    staysWithSlurmctld();
  }

  /** Started again, it would kill the jobs that it had started and not saved. */
  @Test
  void aSlurmctldThatEndsWithoutSavingIsTakenForDead() throws Exception {
    site.stop = "rm '" + directory.resolve("running") + "'";
    takeOver();
    assertTrue(site.said().contains("slurmctld exited without saving its state"), site::said);
    assertFalse(site.isRunning());
    assertNotNull(site.controllers.state().facts().unsavedAt());
  }

  @Test
  void slurmctldSendsItsLaunchesBeforeItIsStopped() throws Exception {
    AtomicInteger queued = new AtomicInteger(2);
    site.statistics =
        () -> {
          assertTrue(site.isRunning());
          int left = queued.updateAndGet(count -> Math.max(0, count - 1));
          return Optional.of(SchedulingStatistics.builder().agentQueueSize(left).build());
        };
    takeOver();
    assertEquals(0, queued.get());
    assertTrue(site.said().contains("waiting up to 20 s for a pause"), site::said);
  }

  /** All nodes as slurmctld shows them, and as they are after the takeover. */
  private List<Node> shownAs(NodeState base, long flags, String reason) throws Exception {
    NodeInfo.Builder shown = NodeInfo.builder().nodeState(base.value() | flags).reason(reason);
    site.nodes =
        site.controllers.state().nodes().keys().stream()
            .map(name -> shown.nodeName(name.value()).build())
            .toList();
    takeOver();
    return List.copyOf(site.controllers.state().nodes().values());
  }

  private boolean hasJobs(Node node) {
    return site.controllers.state().jobs().values().stream()
        .filter(JobLifecycle::isActive)
        .flatMap(job -> Holding.heldBy(job).stream())
        .anyMatch(held -> held.node().equals(node.name()));
  }

  @Test
  void nodesThatWentDownUnsavedStayOutOfService() throws Exception {
    site.stop = "rm '" + directory.resolve("running") + "'";
    List<Node> nodes = shownAs(NodeState.DOWN, 0, "broken");
    assertEquals(2, nodes.stream().map(this::hasJobs).distinct().count());
    for (Node node : nodes) {
      assertEquals("broken", node.reason());
      assertEquals(!hasJobs(node), NodeLifecycle.isDown(node));
      assertEquals(hasJobs(node), NodeLifecycle.has(node, NodeFlag.DRAIN));
    }
  }

  @Test
  void nodesThatWereResumedUnsavedServe() throws Exception {
    site.stop = "rm '" + directory.resolve("running") + "'";
    for (Node node : shownAs(NodeState.IDLE, 0, null)) {
      assertNull(node.reason());
      assertFalse(NodeLifecycle.isDown(node) || NodeLifecycle.has(node, NodeFlag.DRAIN));
    }
  }

  @Test
  void aDrainForARebootThatWasNotSavedWouldNeverEnd() throws Exception {
    site.stop = "rm '" + directory.resolve("running") + "'";
    long asap = NodeFlag.DRAIN.bit() | NodeFlag.REBOOT_REQUESTED.bit();
    shownAs(NodeState.IDLE, asap, "soon").forEach(node -> assertNotEquals("soon", node.reason()));
  }

  @Test
  void whatWasSavedAtTheEndIsLaterThanWhatWasShown() throws Exception {
    shownAs(NodeState.DOWN, 0, "old").forEach(node -> assertNotEquals("old", node.reason()));
  }

  @Test
  void aSlurmctldThatSavesElsewhereIsNotStopped() throws Exception {
    site.savesElsewhere = true;
    assertTrue(refusal().startsWith("slurmctld saves its state in /elsewhere"), this::refusal);
    staysWithSlurmctld();
  }

  @Test
  void controllersWithAnOlderSlurmConfAreRefusedWhileSlurmctldRuns() throws Exception {
    site.view = TakeoverTest::beforeMemoryWasAdded;
    assertTrue(refusal().contains("another slurm.conf, which differs in: nodes n"), this::refusal);
    staysWithSlurmctld();
    Files.delete(directory.resolve("running"));
    site.stop = "true";
    new Takeover(site.move()).run(true);
    assertTrue(site.said().contains("Run scontrol reconfigure after the takeover"), site::said);
  }

  @Test
  void aCommentInSlurmConfIsNoChange() throws Exception {
    site.view = TakeoverTest::ofAnotherFile;
    new Takeover(site.move()).run(false);
    assertEquals(Ownership.ACTIVE, site.ownership());
  }

  /** {@code takeover --wait} would compare the controllers' slurm.conf with its own old copy. */
  @Test
  void whoHasWaitedReadsSlurmConfAgain() throws Exception {
    Migration waiting = site.move();
    Files.writeString(
        waiting.site().conf().file(), "\nMessageTimeout=33\n", StandardOpenOption.APPEND);
    assertEquals(
        Duration.ofSeconds(33), waiting.withConfReadAgain().site().conf().messageTimeout());
  }

  private static ClusterState ofAnotherFile(ClusterState state) {
    return state.with(state.facts().toBuilder().confDigest("older").build());
  }

  private static ClusterState beforeMemoryWasAdded(ClusterState state) {
    List<NodeDefinition> nodes =
        state.config().nodes().stream()
            .map(node -> node.toBuilder().realMemoryMiB(node.realMemoryMiB() - 1).build())
            .toList();
    return ofAnotherFile(state).toBuilder()
        .config(state.config().toBuilder().nodes(nodes).build())
        .build();
  }

  @Test
  void aBackupWouldRunTheClusterToo() throws Exception {
    site.hasBackup = true;
    assertTrue(refusal().startsWith("a backup slurmctld is running at ctl:6817"), this::refusal);
    staysWithSlurmctld();
  }

  /** There are other controllers, which have the jobs. */
  @Test
  void whatRunsOnBatonAlreadyIsNotTakenByOthers() throws Exception {
    Files.delete(directory.resolve("running"));
    new ClusterMark(site.state).set(ClusterMark.Reason.ELSEWHERE, "state2411");
    assertTrue(refusal().contains("Find the controllers that do"), this::refusal);
    assertEquals(Ownership.STANDBY, site.ownership());
  }

  @Test
  void oneThatEndedOnTheWayIsTakenUp() throws Exception {
    Files.delete(directory.resolve("running"));
    new ClusterMark(site.state).set(ClusterMark.Reason.MOVING, "state2411");
    site.stop = "true";
    takeOver();
    assertEquals(Ownership.ACTIVE, site.ownership());
    assertEquals(Optional.of(ClusterMark.Reason.ELSEWHERE), site.mark());
    assertTrue(site.said().contains("slurmctld does not answer"), site::said);
  }

  /** It hung when it was to end, and systemd killed it. It had only saved some jobs as usual. */
  @Test
  void aSlurmctldThatWasKilledMayNotHaveSavedAll() throws Exception {
    Files.delete(site.state.resolve("part_state"));
    takeOver();
    assertNotNull(site.controllers.state().facts().unsavedAt());
  }

  @Test
  void aSlurmctldThatSavedAllLeavesNoDoubt() throws Exception {
    takeOver();
    assertNull(site.controllers.state().facts().unsavedAt());
  }

  private List<Job> heldInDoubt() {
    return site.controllers.state().jobs().values().stream().filter(DoubtfulHolds::isOn).toList();
  }

  @Test
  void holdingPendingJobsChangesNothingAfterACleanShutdown() throws Exception {
    new Takeover(site.move()).holdingPending(true).run(false);
    assertNull(site.controllers.state().facts().unsavedAt());
    assertEquals(List.of(), heldInDoubt());
  }

  @Test
  void allPendingScriptsAreHeldOnRequestIfNobodySawTheEnd() throws Exception {
    Files.delete(directory.resolve("running"));
    site.stop = "true";
    new Takeover(site.move()).holdingPending(true).run(false);
    assertNotNull(site.controllers.state().facts().unsavedAt());
    assertFalse(heldInDoubt().isEmpty());
    for (Job job : site.controllers.state().jobs().values()) {
      boolean mayStart = JobLifecycle.isPending(job) && job.priority() != 0;
      assertFalse(mayStart && job.request().batch() && !Cron.isOf(job), job.id()::toString);
    }
  }

  @Test
  void jobsThatACrashedSlurmctldDidNotSaveAreNamed() throws Exception {
    for (String job : List.of("hash.0/job.900", "hash.1/job.1801")) {
      Path files = Files.createDirectories(site.state.resolve(job));
      Files.writeString(files.resolve("script"), "#!/bin/sh\n");
    }
    new Takeover(site.move()).run(true);
    assertFalse(site.said().contains("did not save them"), "a running one will: " + site.said());
    Files.delete(directory.resolve("running"));
    site.stop = "true";
    new Takeover(site.move()).holdingPending(true).run(false);
    assertTrue(site.said().contains("but did not save them: 900, 1801. "), site::said);
  }

  @Test
  void aDryRunAfterACrashNamesTheRisk() throws Exception {
    Files.delete(directory.resolve("running"));
    Files.delete(site.state.resolve("part_state"));
    new Takeover(site.move()).run(true);
    assertTrue(site.said().contains("runs twice. --hold-pending holds them all"), site::said);
  }

  /** It would take the cluster some day. */
  @Test
  void aBackupThatCannotBeLookedUpMayBeStandingBy() {
    site.hasBackup = true;
    site.backupResolves = false;
    MigrationRefused refused =
        assertThrows(MigrationRefused.class, () -> new Takeover(site.move()).run(false));
    assertTrue(refused.getMessage().contains("look up SlurmctldHost ctl2"), refused::getMessage);
    assertTrue(site.isRunning());
  }
}

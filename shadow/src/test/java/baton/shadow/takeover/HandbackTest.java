package baton.shadow.takeover;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.command.HoldMove;
import baton.controller.model.Allocation;
import baton.controller.model.AssociationUsage;
import baton.controller.model.BlobId;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.Effect;
import baton.controller.model.EffectId;
import baton.controller.model.EffectKind;
import baton.controller.model.FeatureHelpers;
import baton.controller.model.GangRole;
import baton.controller.model.HeldGres;
import baton.controller.model.Job;
import baton.controller.model.JobCompRecord;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.Node;
import baton.controller.model.NodeAllocation;
import baton.controller.model.Ownership;
import baton.controller.model.Parameter;
import baton.controller.model.PartitionName;
import baton.controller.model.Reservation;
import baton.controller.model.ReservationName;
import baton.controller.model.Usage;
import baton.controller.model.Usages;
import baton.controller.model.accounting.AssociationId;
import baton.controller.model.accounting.JobCompId;
import baton.controller.model.collection.SortedTable;
import baton.controller.model.flag.JobFlag;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.job.LaunchState;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.preemption.PreemptMode;
import baton.controller.snapshot.BlobStore;
import baton.protocol.net.client.SendFailure;
import baton.protocol.type.BitString;
import baton.protocol.type.JobId;
import baton.protocol.type.Uid;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Who runs the cluster after {@code baton handback}, whatever was in its way. */
@Execution(ExecutionMode.CONCURRENT)
final class HandbackTest {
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

  private void handBack() throws Exception {
    new Handback(site.move()).run(false);
  }

  @Test
  void slurmctldGoesOnWithAllJobs() throws Exception {
    new Takeover(site.move()).run(false);
    int jobs = site.controllers.state().jobs().size();
    handBack();
    assertTrue(site.isRunning());
    assertEquals(Ownership.STANDBY, site.ownership());
    assertEquals(Optional.empty(), site.mark());
    assertTrue(site.said().contains(jobs + " jobs are in " + site.state), site::said);
    try (Stream<Path> beside = Files.list(directory)) {
      assertEquals(
          1, beside.filter(path -> path.getFileName().toString().contains(".before-")).count());
    }
    handBack();
    assertTrue(site.said().endsWith("slurmctld already runs the cluster"), site::said);
  }

  @Test
  void reservationsThatSlurmctldHasDeletedAreNamedUnlessTheyHaveEnded() throws Exception {
    new Takeover(site.move()).run(false);
    site.view =
        state ->
            state
                .with(reservation("kept", 3600))
                .with(reservation("lost", 3600))
                .with(reservation("ended", -1));
    site.reservations = Optional.of(List.of("kept"));
    handBack();
    assertTrue(site.said().contains("no longer has reservation lost:"), site::said);
    assertFalse(site.said().contains("reservation kept"), site::said);
    assertFalse(site.said().contains("reservation ended"), site::said);
  }

  @Test
  void silenceIsNotTakenForLostReservations() throws Exception {
    new Takeover(site.move()).run(false);
    site.view = state -> state.with(reservation("kept", 3600));
    handBack();
    assertTrue(site.said().contains("did not list its reservations"), site::said);
    assertFalse(site.said().contains("no longer has"), site::said);
  }

  private static Reservation reservation(String name, long endsInSeconds) {
    return Reservation.builder()
        .name(ReservationName.of(name))
        .start(Instant.EPOCH)
        .end(Instant.now().plusSeconds(endsInSeconds))
        .build();
  }

  /** One that is cut off answers with an error code in the place of its configuration. */
  @ParameterizedTest
  @EnumSource(names = {"TIMEOUT", "MALFORMED", "CLOSED"})
  void aControllerThatWouldKeepThePortIsNamedBeforeTheServiceEnds(SendFailure.Reason reason)
      throws Exception {
    site.hangsWith = reason;
    new Takeover(site.move()).run(false);
    String primary = site.move().site().conf().controllers().get(0).name() + ":6817";
    site.hanging = List.of(primary);
    String refusal = assertThrows(MigrationRefused.class, this::handBack).getMessage();
    assertTrue(refusal.startsWith("the controller at " + primary + " hangs"), refusal);
    assertEquals(Ownership.ACTIVE, site.ownership());
    site.hanging = List.of("other:6817");
    handBack();
    assertTrue(site.isRunning());
    assertTrue(site.said().contains("the controller at other:6817 hangs"), site::said);
  }

  @Test
  void controllersGoOnWhenSlurmctldDoesNotStart() throws Exception {
    new Takeover(site.move()).run(false);
    int jobs = site.controllers.state().jobs().size();
    site.start = "exit 7";
    site.stop = "true";
    String failure = assertThrows(IOException.class, this::handBack).getMessage();
    assertTrue(failure.startsWith("the cluster stayed with the controllers"), failure);
    assertTrue(failure.contains("slurmctld does not start: exit code 7"), failure);
    assertFalse(site.isRunning());
    assertEquals(Ownership.ACTIVE, site.ownership());
    assertEquals(jobs, site.controllers.state().jobs().size());
    assertEquals(Optional.of(ClusterMark.Reason.ELSEWHERE), site.mark());
  }

  /** As on a file system that has turned read-only: nothing can be written there, or deleted. */
  @Test
  void controllersGoOnWhenTheNewStateCanNeitherBeWrittenNorDeleted() throws Exception {
    new Takeover(site.move()).run(false);
    site.heard =
        step -> {
          if (step.startsWith("the controllers stopped serving")) {
            newDirectories().forEach(HandbackTest::spoil);
          }
        };
    try {
      String failure = assertThrows(IOException.class, this::handBack).getMessage();
      assertTrue(failure.startsWith("the cluster stayed with the controllers"), failure);
      assertEquals(Ownership.ACTIVE, site.ownership());
      assertTrue(site.said().contains("is not needed, and cannot be deleted"), site::said);
    } finally {
      newDirectories().forEach(next -> shell(next, "rm -rf ./*"));
    }
  }

  private List<Path> newDirectories() {
    try (Stream<Path> beside = Files.list(directory)) {
      return beside.filter(path -> path.getFileName().toString().contains(".next-")).toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Modes do not stop root. This puts a tree in the place of job_state whose paths are too long to
   * be deleted by name.
   */
  private static void spoil(Path next) {
    String half = ("d".repeat(200) + "/").repeat(12);
    shell(
        next,
        "rm -f job_state && mkdir -p job_state/%1$s rest/%1$s && mv rest job_state/%1$s"
            .formatted(half));
  }

  private static void shell(Path where, String command) {
    try {
      ProcessBuilder shell = new ProcessBuilder("/bin/sh", "-c", command);
      assertEquals(0, shell.directory(where.toFile()).start().onExit().join().exitValue());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** slurmctld has nodes kill what it does not know. */
  @Test
  void aJobThatTheStateLacksIsWaitedFor() throws Exception {
    new Takeover(site.move()).run(false);
    site.view = HandbackTest::withUnknownJob;
    String refusal = assertThrows(MigrationRefused.class, this::handBack).getMessage();
    assertTrue(refusal.contains("runs job 9, which is gone"), refusal);
    assertEquals(Ownership.ACTIVE, site.ownership());

    // the node reports it after the first check
    site.view = state -> state.facts().ownership().runs() ? state : withUnknownJob(state);
    refusal = assertThrows(IOException.class, this::handBack).getMessage();
    assertTrue(refusal.contains("runs job 9, which is gone"), refusal);
    assertEquals(Ownership.ACTIVE, site.ownership());
    assertFalse(site.isRunning());
  }

  private static ClusterState withUnknownJob(ClusterState state) {
    Node node = state.nodes().values().iterator().next();
    return state.with(
        node.toBuilder().flags(NodeFlag.DRAIN.bit()).reason("runs job 9, which is gone").build());
  }

  /** A handback straight after a takeover from a crashed slurmctld. */
  @Test
  void nodesThatHaveNotReportedSinceACrashAreWaitedFor() throws Exception {
    new Takeover(site.move()).run(false);
    String wait = "for nodes to report their jobs";
    site.view = state -> site.said().contains(wait) ? withUnknownJob(state) : afterCrash(state);
    String refusal = assertThrows(MigrationRefused.class, this::handBack).getMessage();
    assertTrue(refusal.contains("runs job 9"), refusal);
  }

  /** Each fetch copies the whole state. */
  @Test
  void silentNodesCostFewFetchesAndADryRunDoesNotWaitForThem() throws Exception {
    new Takeover(site.move()).run(false);
    AtomicInteger fetches = new AtomicInteger();
    site.view =
        state -> {
          fetches.incrementAndGet();
          return afterCrash(state);
        };
    Handback handback = new Handback(site.move()).awaitingReportsFor(Duration.ofSeconds(4));
    assertThrows(MigrationRefused.class, () -> handback.run(true));
    assertEquals(1, fetches.getAndSet(0));
    assertThrows(MigrationRefused.class, () -> handback.run(false));
    assertTrue(fetches.get() <= 6, fetches::toString);
  }

  @Test
  void aConfiguringJobWhoseScriptMayRunNeedsForce() throws Exception {
    new Takeover(site.move()).run(false);
    Job.Builder saved = runningScript().toBuilder().stateFlags(JobFlag.CONFIGURING.bit());
    Job job = saved.launchState(LaunchState.NONE).build();
    site.view = state -> afterCrash(state).with(job);
    assertNeedsForce("job " + job.id() + ": slurmctld may have launched the script");
  }

  private static ClusterState afterCrash(ClusterState state) {
    ClusterState next = state.with(state.facts().toBuilder().unsavedAt(Instant.now()).build());
    for (Job job : state.jobs().values()) {
      next = next.with(job.toBuilder().unseen(false).build());
    }
    return next;
  }

  /** Ctrl-C while slurmctld starts: nobody would run the cluster. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aHandbackThatIsInterruptedGoesBack(boolean isSlow) throws Exception {
    new Takeover(site.move()).run(false);
    if (isSlow) {
      site.start = "true";
      site.stop = "true";
    }
    Migration move = site.move();
    assertTrue(move.interruption().signal().ends(), "nothing has happened yet");
    List<Interruption.Reply> replies = new ArrayList<>();
    site.heard =
        step -> {
          if (step.contains(" jobs are in ")) {
            replies.add(move.interruption().signal());
          }
        };
    String failure =
        assertThrows(IOException.class, () -> new Handback(move).run(false)).getMessage();
    assertTrue(failure.startsWith("the cluster stayed with the controllers"), failure);
    assertTrue(failure.endsWith("it was interrupted"), failure);
    assertFalse(replies.get(0).ends(), replies::toString);
    assertEquals(Ownership.ACTIVE, site.ownership());
    assertEquals(
        new Interruption.Reply("interrupted: the controllers run the cluster", true),
        move.interruption().signal());
  }

  /** As `kill $(cat FILE)` does: there is nothing to be stopped. */
  @Test
  void aStopCommandThatFailsWhereNothingRunsIsNoObstacle() throws Exception {
    new Takeover(site.move()).run(false);
    site.start = "exit 7";
    site.stop = "exit 1";
    String failure = assertThrows(IOException.class, this::handBack).getMessage();
    assertTrue(failure.startsWith("the cluster stayed with the controllers"), failure);
    assertEquals(Ownership.ACTIVE, site.ownership());
  }

  /** The times in its files are the same both ways: what the command saw of its end decides. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aSlurmctldThatDiesInAHandbackMayHaveStartedJobs(boolean dies) throws Exception {
    new Takeover(site.move()).run(false);
    site.start = "touch -d '1 minute' '" + site.state + "/job_state'; exit 7";
    site.stop = dies ? "true" : "touch -d '2 minutes' '" + site.state + "'/*_state";
    assertThrows(IOException.class, this::handBack);
    assertEquals(dies, site.controllers.state().facts().unsavedAt() != null);
  }

  /** slurmctld writes some files before it loads its jobs. */
  @Test
  void whoEndedBeforeItLoadedJobsHasNotRunOn() throws Exception {
    new Takeover(site.move()).run(false);
    int jobs = site.controllers.state().jobs().size();
    Job held =
        site.controllers.state().jobs().values().stream()
            .filter(job -> "held".equals(job.request().name()))
            .findFirst()
            .orElseThrow();
    site.damaged = Set.of(held.request().script());
    site.start = "touch -d '1 minute' '" + site.state + "/last_config_lite'; exit 7";
    site.stop = "true";
    String failure = assertThrows(IOException.class, this::handBack).getMessage();
    assertTrue(failure.startsWith("the cluster stayed with the controllers"), failure);
    assertEquals(Ownership.ACTIVE, site.ownership());
    assertEquals(jobs, site.controllers.state().jobs().size());
  }

  /** Controllers that do not answer have lost nothing: what they kept must not be left out. */
  @Test
  void filesThatCannotBeFetchedNowEndTheHandback() throws Exception {
    new Takeover(site.move()).run(false);
    Set<BlobId> silent = new HashSet<>();
    site.controllers.state().facts().savedFiles().forEach(file -> silent.addAll(file.chunks()));
    silent.add(BlobStore.idOf(new byte[0]));
    site.damaged = silent;
    assertThrows(IOException.class, this::handBack);
    assertFalse(site.isRunning());
    assertEquals(Ownership.ACTIVE, site.ownership());
  }

  @Test
  void aCrontabThatWasDeletedStaysSoAndLargeNumbersOfUsersAreKnown() throws Exception {
    Path crontabs = site.state.resolve("crontab");
    Files.copy(crontabs.resolve("crontab.2001"), crontabs.resolve("crontab.1482601103"));
    new Takeover(site.move()).run(false);
    Uid large = Uid.of(1482601103L);
    assertTrue(site.controllers.state().crontabs().contains(large));
    site.view = state -> state.toBuilder().crontabs(state.crontabs().without(Uid.of(2001))).build();
    handBack();
    assertTrue(Files.exists(crontabs.resolve("crontab.1482601103")));
    assertFalse(Files.exists(crontabs.resolve("crontab.2001")));
  }

  /** It came as far as saving, and what it saved is damaged: the controllers have all jobs. */
  @Test
  void whatSlurmctldDamagedIsNotTakenBack() throws Exception {
    new Takeover(site.move()).run(false);
    int jobs = site.controllers.state().jobs().size();
    site.start = "truncate -s -20 '" + site.state + "/job_state'; exit 7";
    site.stop = "true";
    String failure = assertThrows(IOException.class, this::handBack).getMessage();
    assertTrue(failure.startsWith("the cluster stayed with the controllers"), failure);
    assertTrue(site.said().contains("slurmctld saved after the handback: job_state at byte "));
    assertEquals(Ownership.ACTIVE, site.ownership());
    assertEquals(jobs, site.controllers.state().jobs().size());
    assertEquals(Optional.of(ClusterMark.Reason.ELSEWHERE), site.mark());
  }

  @Test
  void aScriptThatIsLostIsToldBefore() throws Exception {
    new Takeover(site.move()).run(false);
    Job held =
        site.controllers.state().jobs().values().stream()
            .filter(job -> "held".equals(job.request().name()))
            .findFirst()
            .orElseThrow();
    site.damaged = Set.of(held.request().script());
    String lost = "job " + held.id() + " cannot start any more";
    new Handback(site.move()).run(true);
    assertTrue(site.said().contains(lost), site::said);
    assertEquals(Ownership.ACTIVE, site.ownership());
    site.steps.clear();
    handBack();
    String said = site.said();
    assertTrue(site.isRunning());
    assertTrue(said.contains(lost), said);
    assertTrue(said.indexOf(lost) < said.indexOf("the jobs can be handed back to slurmctld"), said);
    assertEquals(said.indexOf(lost), said.lastIndexOf(lost), said);
  }

  /** The controller that sent a launch has failed, and its node has not told yet what it has. */
  @Test
  void whoMayNotHaveStartedIsWaitedFor() throws Exception {
    new Takeover(site.move()).run(false);
    String wait = "waiting for confirmation that job ";
    site.view = state -> site.said().contains(wait) ? state : PlayedSite.launching(state);
    handBack();
    String said = site.said();
    assertTrue(said.contains(wait), said);
    assertTrue(said.indexOf(wait) < said.indexOf("the jobs can be handed back to slurmctld"), said);
    assertFalse(said.contains("cannot confirm that"), said);
    assertTrue(site.isRunning());
  }

  @ParameterizedTest
  @EnumSource(names = {"RESUME_JOB", "SUSPEND_JOB"})
  void anUnconfirmedOrderIsWaitedFor(EffectKind kind) throws Exception {
    new Takeover(site.move()).run(false);
    String wait = "waiting for nodes to suspend or resume job ";
    site.view = state -> site.said().contains(wait) ? state : withOrder(state, kind);
    new Handback(site.move()).run(true);
    assertTrue(site.said().contains("at most for nodes to suspend or resume job "), site::said);
    handBack();
    assertTrue(site.said().contains(wait), site::said);
    assertFalse(site.said().contains("may still be"), site::said);
  }

  @ParameterizedTest
  @EnumSource(names = {"RESUME_JOB", "SUSPEND_JOB"})
  void aJobWhoseOrderIsLostIsNamed(EffectKind kind) throws Exception {
    new Takeover(site.move()).run(false);
    site.view =
        state -> site.said().contains("can be handed back") ? withOrder(state, kind) : state;
    new Handback(site.move()).forced(kind == EffectKind.RESUME_JOB).run(false);
    String doubt = kind == EffectKind.RESUME_JOB ? "stopped" : "running";
    assertTrue(site.said().contains("may still be " + doubt), site::said);
  }

  @Test
  void controllersServeAgainIfALastResumeIsUnconfirmed() throws Exception {
    new Takeover(site.move()).run(false);
    site.view =
        state -> state.facts().ownership().runs() ? state : withOrder(state, EffectKind.RESUME_JOB);
    String failure = assertThrows(IOException.class, this::handBack).getMessage();
    assertTrue(failure.contains("could stay stopped"), failure);
    assertEquals(Ownership.ACTIVE, site.ownership());
    assertFalse(site.isRunning());
  }

  @Test
  void aGangSuspendedJobOnASilentNodeNeedsForce() throws Exception {
    new Takeover(site.move()).run(false);
    Job job = runningScript();
    Node node = site.controllers.state().nodes().require(job.batchHost());
    site.view =
        state ->
            state
                .with(job.toBuilder().state(JobState.SUSPENDED).gangRole(GangRole.WAITING).build())
                .with(node.toBuilder().flags(NodeFlag.NO_RESPOND.bit()).build());
    assertNeedsForce("job " + job.id() + ": a node has not responded");
  }

  @Test
  void aGraceTimeBeforeARequeueNeedsForce() throws Exception {
    new Takeover(site.move()).run(false);
    Job job = runningScript();
    Parameter type = Parameter.builder().name("PreemptType").value("preempt/qos").build();
    ClusterConfig requeueing =
        site.controllers.state().config().toBuilder()
            .preemptMode(PreemptMode.REQUEUE.bit())
            .parameters(List.of(type))
            .build();
    Job victim = job.toBuilder().preemptTime(job.startTime()).build();
    site.view = state -> state.with(victim).toBuilder().config(requeueing).build();
    assertNeedsForce("job " + job.id() + ": if slurmctld requeues a preempted job");
  }

  private Job runningScript() throws IOException {
    return site.controllers.state().jobs().values().stream()
        .filter(
            job -> JobLifecycle.isRunning(job) && job.request().batch() && job.request().requeue())
        .findFirst()
        .orElseThrow();
  }

  @Test
  void completionRecordsAreDeliveredFirst() throws Exception {
    new Takeover(site.move()).run(false);
    AtomicInteger waiting = new AtomicInteger(4);
    AtomicInteger late = new AtomicInteger(3);
    site.view =
        state ->
            withRecords(
                state,
                switch (state.facts().ownership()) {
                  case ACTIVE -> waiting.decrementAndGet();
                  case CLOSING -> late.decrementAndGet();
                  default -> Math.max(waiting.get(), late.get());
                });
    handBack();
    assertTrue(site.isRunning());
    assertFalse(site.said().contains("have not been delivered"), site::said);
  }

  @Test
  void completionRecordsThatCannotBeDeliveredNeedForce() throws Exception {
    new Takeover(site.move()).run(false);
    site.view = state -> withRecords(state, 2);
    Handback unforced = new Handback(site.move()).awaitingRecordsFor(Duration.ZERO);
    String refusal = assertThrows(MigrationRefused.class, () -> unforced.run(false)).getMessage();
    assertTrue(refusal.startsWith("2 job completion records cannot be delivered"), refusal);
    assertEquals(Ownership.ACTIVE, site.ownership());
    new Handback(site.move()).awaitingRecordsFor(Duration.ZERO).forced(true).run(false);
    assertTrue(site.isRunning());
    assertTrue(site.said().contains("2 job completion records have not been"), site::said);
  }

  /** The last ones of ten records for jobcomp/filetxt. */
  private static ClusterState withRecords(ClusterState state, int count) {
    Parameter type = Parameter.builder().name("JobCompType").value("jobcomp/filetxt").build();
    Map<JobCompId, JobCompRecord> records = new TreeMap<>();
    for (int i = 0; i < count; i++) {
      JobCompId id = JobCompId.of(10L - i);
      records.put(id, JobCompRecord.builder().id(id).state(JobState.COMPLETE).build());
    }
    return state.toBuilder()
        .config(state.config().toBuilder().parameters(List.of(type)).build())
        .facts(state.facts().toBuilder().lastJobCompRecord(JobCompId.of(10)).build())
        .jobCompRecords(SortedTable.copyOf(records))
        .build();
  }

  private void assertNeedsForce(String danger) throws Exception {
    Handback unforced = new Handback(site.move()).awaitingReportsFor(Duration.ZERO);
    String refusal = assertThrows(MigrationRefused.class, () -> unforced.run(false)).getMessage();
    assertTrue(refusal.startsWith(danger), refusal);
    assertEquals(Ownership.ACTIVE, site.ownership());
    new Handback(site.move()).awaitingReportsFor(Duration.ZERO).forced(true).run(false);
    assertTrue(site.said().contains(danger), site::said);
    assertTrue(site.isRunning());
  }

  private static ClusterState withOrder(ClusterState state, EffectKind kind) {
    JobState shown = kind == EffectKind.RESUME_JOB ? JobState.RUNNING : JobState.SUSPENDED;
    Effect.Builder order = Effect.builder().id(EffectId.of(1_000_000)).kind(kind);
    return state.jobs().values().stream()
        .filter(JobLifecycle::isRunning)
        .findFirst()
        .map(job -> job.toBuilder().state(shown).build())
        .map(job -> state.with(job).with(order.jobId(job.id()).build()))
        .orElse(state);
  }

  /** The first one was killed while slurmctld started. */
  @Test
  void aSecondHandbackStillLooksForLaunchesThatNeverArrived() throws Exception {
    new Takeover(site.move()).run(false);
    ClusterState given = PlayedSite.launching(site.move().controllers().state());
    handBack();
    Files.setLastModifiedTime(
        site.state.resolve("job_state"), FileTime.from(Instant.now().plusSeconds(60)));
    site.view =
        state -> given.with(given.facts().toBuilder().ownership(Ownership.HANDED_BACK).build());
    site.heard =
        step -> {
          if (step.contains("has not confirmed the start of job")) {
            Thread.currentThread().interrupt(); // no node would answer
          }
        };
    assertThrows(InterruptedException.class, this::handBack, site::said);
    assertTrue(site.said().contains("slurmctld has already run"), site::said);
  }

  @Test
  void prologsThatHoldAScriptBackAreWaitedFor() throws Exception {
    new Takeover(site.move()).run(false);
    String wait = "waiting for the prologs of job ";
    site.view = state -> site.said().contains(wait) ? state : PlayedSite.inProlog(state);
    new Handback(site.move()).run(true);
    assertTrue(site.said().contains("at most for the prologs of job "), site::said);
    handBack();
    assertTrue(site.said().contains(wait), site::said);
    assertFalse(site.said().contains("prologs were still running"), site::said);
  }

  @Test
  void aJobWhosePrologBeganTooLateIsNamed() throws Exception {
    new Takeover(site.move()).run(false);
    site.view =
        state -> site.said().contains("can be handed back") ? PlayedSite.inProlog(state) : state;
    handBack();
    assertTrue(site.said().contains("prologs were still running for job "), site::said);
  }

  @Test
  void aScriptThatNoNodeHasShownIsNamed() throws Exception {
    new Takeover(site.move()).run(false);
    site.view =
        state ->
            state.jobs().values().stream()
                .filter(JobLifecycle::isRunning)
                .findFirst()
                .map(job -> state.with(job.toBuilder().unseen(true).build()))
                .map(next -> PlayedSite.withProlog(next, true))
                .orElse(state);
    handBack();
    assertTrue(site.said().contains("no node has reported the script of job"), site::said);
  }

  /** Its launch was dropped when slurmctld ended. Given back as running, it would time out. */
  @Test
  void whereNoPrologCanHideAScriptTheHandbackWaitsUntilItIsShown() throws Exception {
    new Takeover(site.move()).run(false);
    site.view =
        state ->
            site.said().contains("waiting for confirmation that job")
                ? state
                : PlayedSite.withUnseenScript(state);
    handBack();
    assertTrue(site.said().contains("waiting for confirmation that job"), site::said);
  }

  @Test
  void nothingMovesWhileSlurmctldHostCannotBeLookedUp() throws Exception {
    site.dnsIsDown = true;
    assertThrows(MigrationRefused.class, () -> new Takeover(site.move()).run(false));
    assertTrue(site.isRunning());
    site.dnsIsDown = false;
    new Takeover(site.move()).run(false);
    site.dnsIsDown = true;
    MigrationRefused refused = assertThrows(MigrationRefused.class, this::handBack);
    assertTrue(
        refused.getMessage().contains("cannot look up SlurmctldHost ctl"), refused::getMessage);
    assertEquals(Ownership.ACTIVE, site.ownership());
  }

  /** slurm.conf has no such partition, and slurmctld would fail its jobs. */
  @Test
  void partitionsMadeByHandAreKeptOrNothingHappens() throws Exception {
    new Takeover(site.move()).run(false);
    site.view = PlayedSite::withPartitionByHand;
    MigrationRefused refused = assertThrows(MigrationRefused.class, this::handBack);
    String message = refused.getMessage();
    assertTrue(message.startsWith("slurmctld would lose partition byhand, with job "), message);
    assertTrue(message.contains("$SLURMCTLD_OPTIONS"), message);
    assertFalse(site.isRunning());
    assertEquals(Ownership.ACTIVE, site.ownership());
    site.start += " # $SLURMCTLD_OPTIONS";
    handBack();
    assertTrue(site.isRunning());
    assertTrue(site.said().contains("slurm.conf does not have partition byhand, with job "));
  }

  @Test
  void soIsAHandMadePartitionThatGetsAJobDuringTheHandback() throws Exception {
    new Takeover(site.move()).run(false);
    site.view =
        state ->
            site.said().contains("can be handed back")
                ? PlayedSite.withPartitionByHand(state)
                : state;
    String said = assertThrows(IOException.class, this::handBack).getMessage();
    assertTrue(said.contains("would lose partition byhand"), said);
    assertEquals(Ownership.ACTIVE, site.ownership());
  }

  /** Only -R keeps such a node in service. */
  @ParameterizedTest
  @ValueSource(strings = {"DownNodes=n[1-4] State=DOWN\nNodeName=n1", "NodeName=n1 State=DOWN"})
  void jobsOnNodesThatSlurmConfDeclaresDownAreKept(String line, @TempDir Path other)
      throws Exception {
    site.close();
    site = new PlayedSite(other, conf -> conf.replace("NodeName=n1", line));
    new Takeover(site.move()).run(false);
    String message = assertThrows(MigrationRefused.class, this::handBack).getMessage();
    assertTrue(message.contains("without -R: slurm.conf sets State=DOWN for n"), message);
    assertEquals(Ownership.ACTIVE, site.ownership());
    site.start += " # $SLURMCTLD_OPTIONS";
    handBack();
    assertTrue(site.isRunning());
  }

  /** slurm.conf was changed, and slurmctld would end what runs there. */
  @Test
  void aNodeThatIsMissingInSlurmConfIsNamed() throws Exception {
    new Takeover(site.move()).run(false);
    site.view = PlayedSite::withJobOnRemovedNode;
    MigrationRefused refused = assertThrows(MigrationRefused.class, this::handBack);
    assertTrue(refused.getMessage().contains("does not have node n99"), refused.getMessage());
    assertFalse(site.isRunning());
  }

  @Test
  void soIsOneThatGetsAJobDuringTheHandback() throws Exception {
    new Takeover(site.move()).run(false);
    site.view =
        state ->
            site.said().contains("can be handed back")
                ? PlayedSite.withJobOnRemovedNode(state)
                : state;
    String said = assertThrows(IOException.class, this::handBack).getMessage();
    assertTrue(said.contains("does not have node n99"), said);
    assertEquals(Ownership.ACTIVE, site.ownership());
    assertFalse(site.isRunning());
  }

  @Test
  void jobsThatNeedWhatSlurmConfHasLostAreNamed() throws Exception {
    new Takeover(site.move()).run(false);
    PartitionName gone = PartitionName.of("gone");
    UnaryOperator<Job> inGone =
        job ->
            job.toBuilder()
                .partition(gone)
                .request(job.request().toBuilder().partitions(List.of(gone)).build())
                .build();
    assertStranded(JobState.RUNNING, inGone, "partition gone");
    assertStranded(JobState.PENDING, inGone, "partition gone");
    assertStranded(
        JobState.PENDING,
        job ->
            job.toBuilder().request(job.request().toBuilder().requiredNodes("n99").build()).build(),
        "node n99");
    assertStranded(
        JobState.RUNNING, HandbackTest::withOneOfNineGpus, "the same devices of gres/gpu");
    Job waits = first(JobState.PENDING);
    JobRequest either =
        waits.request().toBuilder().partitions(List.of(gone, waits.partition())).build();
    site.view = state -> state.with(waits.toBuilder().partition(gone).request(either).build());
    handBack();
    assertTrue(site.isRunning());
  }

  @Test
  void theControllersServeAgainWhenTheCommandRunsOutOfMemory() throws Exception {
    new Takeover(site.move()).run(false);
    site.view =
        state -> {
          if (state.facts().ownership() == Ownership.HANDED_BACK) {
            throw new OutOfMemoryError("Java heap space");
          }
          return state;
        };
    String failure = assertThrows(IOException.class, this::handBack).getMessage();
    assertTrue(failure.startsWith("the cluster stayed with the controllers"), failure);
    assertTrue(failure.contains("BATON_JAVA_OPTS=-Xmx"), failure);
    assertEquals(Ownership.ACTIVE, site.ownership());
  }

  @Test
  void nodesThatAJobNamesByTheirFeatureAreNotLost() throws Exception {
    new Takeover(site.move()).run(false);
    Job runs = first(JobState.RUNNING);
    JobRequest byFeature = runs.request().toBuilder().requiredNodes("feature{fast}").build();
    site.view = state -> state.with(runs.toBuilder().request(byFeature).build());
    handBack();
    assertTrue(site.isRunning());
  }

  @Test
  void anAllocationThatWaitsForARebootRefusesTheHandback() throws Exception {
    new Takeover(site.move()).run(false);
    Job runs = first(JobState.RUNNING);
    site.view = state -> withRebootFor(state, runs);
    String said = assertThrows(MigrationRefused.class, this::handBack).getMessage();
    assertTrue(said.contains("waits for nodes to reboot"), said);

    // the reboot begins after the first check
    site.view = state -> state.facts().ownership().runs() ? state : withRebootFor(state, runs);
    said = assertThrows(IOException.class, this::handBack).getMessage();
    assertTrue(said.contains("waits for nodes to reboot"), said);
    assertEquals(Ownership.ACTIVE, site.ownership());
    assertFalse(site.isRunning());
  }

  @Test
  void aRefusalAfterAnInterruptedHandbackLetsTheControllersServe() throws Exception {
    new Takeover(site.move()).run(false);
    Job runs = runningScript();
    site.move().own(Ownership.HANDED_BACK);
    site.view = state -> withRebootFor(state, runs);
    String said = assertThrows(IOException.class, this::handBack).getMessage();
    assertTrue(said.contains("serve again") && said.contains("waits for nodes to reboot"), said);
    assertEquals(Ownership.ACTIVE, site.ownership());
  }

  @ParameterizedTest
  @EnumSource(names = {"CLOSING", "HANDED_BACK"})
  void soDoesARefusalByTheFirstChecks(Ownership left) throws Exception {
    new Takeover(site.move()).run(false);
    site.move().own(left);
    site.view = HandbackTest::withUnknownJob;
    assertThrows(MigrationRefused.class, () -> new Handback(site.move()).run(true));
    assertEquals(left, site.ownership(), "a dry run changes nothing");
    String said = assertThrows(IOException.class, this::handBack).getMessage();
    assertTrue(said.contains("serve again") && said.contains("runs job 9"), said);
    assertEquals(Ownership.ACTIVE, site.ownership());
  }

  @Test
  void soDoesARefusalOfAStateThatSlurmctldHasNotUsed() throws Exception {
    killBeforeSlurmctldStarts();
    site.stop = "true";
    site.view = PlayedSite::withJobOnRemovedNode;
    String said = assertThrows(IOException.class, this::handBack).getMessage();
    assertTrue(said.contains("serve again") && said.contains("does not have node n99"), said);
    assertEquals(Ownership.ACTIVE, site.ownership());
    assertEquals(Optional.of(ClusterMark.Reason.ELSEWHERE), site.mark());
  }

  /** With a wrong --state, nothing shows that slurmctld has run. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aDirectoryThatWasNotHandedBackIsRefused(boolean slurmctldRuns) throws Exception {
    killBeforeSlurmctldStarts();
    shell(site.state, (slurmctldRuns ? site.start : "true") + "; rm .handed-back");
    site.view = PlayedSite::withJobOnRemovedNode;
    String said = assertThrows(MigrationRefused.class, this::handBack).getMessage();
    assertTrue(said.contains("is not the directory that was handed back"), said);
    assertEquals(slurmctldRuns, site.isRunning());
    assertEquals(Ownership.HANDED_BACK, site.ownership());
  }

  /** The previous state is marked, so the controllers would resume without stopping slurmctld. */
  @Test
  void soIsAMarkedOneWhileSlurmctldRuns() throws Exception {
    killBeforeSlurmctldStarts();
    shell(site.state, site.start);
    site.move().mark(ClusterMark.Reason.ELSEWHERE);
    site.view = PlayedSite::withJobOnRemovedNode;
    String said = assertThrows(MigrationRefused.class, this::handBack).getMessage();
    assertTrue(said.contains("is not the directory that was handed back"), said);
    assertEquals(Ownership.HANDED_BACK, site.ownership());
  }

  /** slurmctld would start on the state that slurm.conf names. */
  @Test
  void soIsAnyDirectoryBesideTheStateThatSlurmConfNames() throws Exception {
    Path other = Files.createDirectory(directory.resolve("other"));
    Path named = other.resolve("named");
    site.close();
    site =
        new PlayedSite(
            other, conf -> conf.replace("StateSaveLocation=/state", "StateSaveLocation=" + named));
    new Takeover(site.move()).run(false);
    shell(other, "cp -a state named");
    String said = assertThrows(MigrationRefused.class, this::handBack).getMessage();
    assertTrue(said.contains("slurm.conf names " + named), said);
    assertEquals(Ownership.ACTIVE, site.ownership());
    shell(other, "rm -r named && ln -s state named");
    handBack();
    assertTrue(site.isRunning());
  }

  /** Where slurmctld has never run, no directory has a state. It would start without jobs. */
  @Test
  void soIsAnUnusedOneBesideTheUnusedOneThatSlurmConfNames() throws Exception {
    Path other = Files.createDirectory(directory.resolve("other"));
    Path named = Files.createDirectory(other.resolve("named"));
    site.close();
    site =
        new PlayedSite(
            other, conf -> conf.replace("StateSaveLocation=/state", "StateSaveLocation=" + named));
    new Takeover(site.move()).run(false);
    shell(other, "mv state used && mkdir state");
    String said = assertThrows(MigrationRefused.class, this::handBack).getMessage();
    assertTrue(said.contains("slurm.conf names " + named), said);
    assertEquals(Ownership.ACTIVE, site.ownership());
    // as when StateSaveLocation was changed after the takeover
    shell(other, "rmdir state && mv used state");
    assertThrows(MigrationRefused.class, this::handBack);
    shell(other, "rmdir named");
    handBack();
    assertTrue(site.isRunning());
  }

  /** As after baton import, where slurmctld's own directory would let it start on old jobs. */
  @Test
  void soIsOneThatNoTakeoverHasMarked() throws Exception {
    new Takeover(site.move()).run(false);
    site.move().mark().clear();
    String said = assertThrows(MigrationRefused.class, this::handBack).getMessage();
    assertTrue(said.contains("slurm.conf names /state"), said);
    assertEquals(Optional.empty(), site.mark());
  }

  @ParameterizedTest
  @ValueSource(strings = {"/usr/sbin/slurmctld -v", "systemctl start slurmctld"})
  void soIsAnyOtherIfSlurmctldStartsOnThisHost(String start) throws Exception {
    new Takeover(site.move()).run(false);
    site.start = start;
    Handback preview = new Handback(site.move());
    String said = assertThrows(MigrationRefused.class, () -> preview.run(true)).getMessage();
    assertTrue(said.contains("slurm.conf names /state"), said);
  }

  @Test
  void aSlurmctldThatStartsOnAnotherStateIsStopped() throws Exception {
    new Takeover(site.move()).run(false);
    int jobs = site.controllers.state().jobs().size();
    site.nextJobId = JobId.of(1);
    site.stop = "rm '" + directory.resolve("running") + "'";
    String said = assertThrows(IOException.class, this::handBack).getMessage();
    assertTrue(said.contains("serve again: slurmctld did not start on " + site.state), said);
    assertFalse(site.isRunning());
    assertEquals(Ownership.ACTIVE, site.ownership());
    assertEquals(jobs, site.controllers.state().jobs().size());
    // on the right state, its ids may have wrapped
    site.start += "; touch -d '1 minute' '" + site.state + "/last_config_lite'";
    handBack();
    assertTrue(site.isRunning());
  }

  @Test
  void theExportOfADryRunIsDeletedOnlyWhenItIsOld() throws Exception {
    new Takeover(site.move()).run(false);
    Path killed = Files.createDirectory(directory.resolve("state.preview-20200101T000000.000"));
    List<Path> exports = new ArrayList<>();
    Job held = first(JobState.PENDING);
    site.damaged = Set.of(held.request().script());
    site.heard =
        step -> {
          if (step.startsWith("will stay behind")) {
            site.heard = _ -> {};
            exports.addAll(assertDoesNotThrow(() -> besideState(killed)));
            assertDoesNotThrow(this::handBack);
            exports.removeIf(Files::notExists);
          }
        };
    new Handback(site.move()).run(true);
    assertEquals(1, exports.size());
    assertFalse(Files.exists(exports.getFirst()));
    assertFalse(Files.exists(killed));
  }

  private List<Path> besideState(Path except) throws IOException {
    try (Stream<Path> all = Files.list(directory)) {
      return all.filter(one -> one.getFileName().toString().startsWith("state."))
          .filter(one -> !one.equals(except))
          .toList();
    }
  }

  /** They hold users' scripts and environments. */
  @Test
  void theUnfinishedExportsOfKilledHandbacksAreDeleted() throws Exception {
    new Takeover(site.move()).run(false);
    Path beside = site.move().site().swap().next();
    Files.createTempDirectory(directory, "." + beside.getFileName() + ".");
    Path inside = new StateSwap(site.state, Uid.ROOT, true).next();
    Path foreign = Files.createDirectory(directory.resolve("state.next-year"));
    new Handback(site.move()).run(true);
    assertTrue(Files.exists(beside) && Files.exists(inside), "a dry run changes nothing");
    site.start = "exit 7";
    site.stop = "true";
    assertThrows(IOException.class, this::handBack);
    assertEquals(List.of(foreign), newDirectories());
    try (Stream<Path> all = Files.walk(directory)) {
      assertTrue(all.noneMatch(path -> path.endsWith(inside.getFileName())));
    }
  }

  /** The controllers' state is outdated then. */
  @Test
  void noRefusalTakesTheClusterFromASlurmctldThatHasRun() throws Exception {
    killBeforeSlurmctldStarts();
    shell(site.state, "touch -d '1 minute' job_state");
    site.view = PlayedSite::withJobOnRemovedNode;
    assertThrows(MigrationRefused.class, this::handBack);
    assertEquals(Ownership.HANDED_BACK, site.ownership());
    site.view = HandbackTest::withUnknownJob;
    handBack();
    assertTrue(site.isRunning());
    assertEquals(Ownership.STANDBY, site.ownership());
  }

  /** The controllers' jobs never end, so such a refusal would last for ever. */
  @Test
  void nothingIsRefusedOnceSlurmctldServes() throws Exception {
    killBeforeSlurmctldStarts();
    shell(site.state, site.start + "; touch -d '1 minute' job_state");
    site.view = PlayedSite::withJobOnRemovedNode;
    handBack();
    assertEquals(Ownership.STANDBY, site.ownership());
  }

  @Test
  void aRerunSaysThatNobodyServesIfSlurmctldDoesNotStartAgain() throws Exception {
    killBeforeSlurmctldStarts();
    shell(site.state, "touch -d '1 minute' job_state");
    site.start = "exit 7";
    String said = assertThrows(IOException.class, this::handBack).getMessage();
    assertTrue(said.contains("exit code 7") && said.contains("or run baton takeover"), said);
    assertEquals(Ownership.HANDED_BACK, site.ownership());
  }

  /** As after baton import --data, which leaves StateSaveLocation as it is. */
  @Test
  void aKilledHandbackOfAnUnmarkedClusterDoesNotPassForComplete() throws Exception {
    Path other = Files.createDirectory(directory.resolve("other"));
    String named = "StateSaveLocation=" + other.resolve("state");
    site.close();
    site = new PlayedSite(other, conf -> conf.replace("StateSaveLocation=/state", named));
    new Takeover(site.move()).run(false);
    site.move().mark().clear();
    site.heard =
        step -> {
          if (step.contains("the controllers stopped serving")) {
            throw new IllegalStateException("killed");
          }
        };
    assertThrows(IllegalStateException.class, this::handBack);
    assertEquals(Ownership.HANDED_BACK, site.ownership());
    new Takeover(site.move()).run(false);
    assertTrue(site.said().contains("the controllers resume with their"), site::said);
  }

  /** A mark would make a takeover resume with the old jobs, beside the running slurmctld. */
  @Test
  void aHandbackThatStoodStillDoesNotMarkWhatAnotherHandedBack() throws Exception {
    new Takeover(site.move()).run(false);
    AtomicLong nanos = new AtomicLong();
    site.heard =
        step -> {
          if (step.startsWith("the jobs can be handed back")) {
            site.heard = any -> {};
            assertDoesNotThrow(this::handBackInsteadOfTheHolder);
            nanos.set(Duration.ofMinutes(1).toNanos());
          }
        };
    Handback stalled = new Handback(site.move().timedBy(nanos::get));
    assertThrows(IOException.class, () -> stalled.run(false));
    assertTrue(site.isRunning());
    assertEquals(Optional.empty(), site.mark());
  }

  private void handBackInsteadOfTheHolder() throws Exception {
    long holder = site.controllers.state().facts().move();
    HoldMove.Builder other = HoldMove.builder().move(2).mover("a colleague").process("other 1 0");
    assertEquals(Optional.empty(), site.controllers.carryOut(other.insteadOf(holder).build()));
    assertEquals(Optional.empty(), site.controllers.carryOut(other.ends(true).build()));
    handBack();
  }

  /** The first one was killed just after it had ordered slurmctld's start. */
  @Test
  void aSecondHandbackThatFailsStopsTheSlurmctldOfTheFirst() throws Exception {
    killBeforeSlurmctldStarts();
    site.start += "; exit 7";
    String said = assertThrows(IOException.class, this::handBack).getMessage();
    assertTrue(said.contains("serve again"), said);
    assertEquals(Ownership.ACTIVE, site.ownership());
    assertFalse(site.isRunning());
    assertEquals(Optional.of(ClusterMark.Reason.ELSEWHERE), site.mark());
  }

  /** A slurmctld that is starting may be reading them, and no mark guards a half-replaced state. */
  @Test
  void aSecondHandbackLeavesTheFilesOfTheFirst() throws Exception {
    killBeforeSlurmctldStarts();
    Object given = Files.getAttribute(site.state.resolve("job_state"), "unix:ino");
    handBack();
    assertEquals(given, Files.getAttribute(site.state.resolve("job_state"), "unix:ino"));
    assertTrue(site.isRunning());
    assertEquals(Ownership.STANDBY, site.ownership());
  }

  @Test
  void aSecondHandbackThatFailsKeepsWhatSlurmctldHasSavedMeanwhile() throws Exception {
    killBeforeSlurmctldStarts();
    site.steps.clear();
    site.start += "; touch -d '1 minute' '" + site.state + "/job_state'; exit 7";
    site.stop += " -d '2 minutes'";
    String said = assertThrows(IOException.class, this::handBack).getMessage();
    assertTrue(said.contains("serve again"), said);
    assertTrue(site.said().contains("the controllers took over the cluster"), site::said);
    assertFalse(site.isRunning());
  }

  /** Leaves the handed-back state in place, and nobody serving. */
  private void killBeforeSlurmctldStarts() throws Exception {
    new Takeover(site.move()).run(false);
    site.heard =
        step -> {
          if (step.contains(" jobs are in ")) {
            throw new ThreadKilled();
          }
        };
    assertThrows(ThreadKilled.class, this::handBack);
    site.heard = step -> {};
    assertEquals(Ownership.HANDED_BACK, site.ownership());
    assertEquals(Optional.empty(), site.mark());
  }

  /** No handler of a migration catches it, so it leaves what SIGKILL would. */
  private static final class ThreadKilled extends Error {}

  @Test
  void aRehearsalDoesNotWaitForAReboot() throws Exception {
    new Takeover(site.move()).run(false);
    Job runs = runningScript();
    site.view = state -> withRebootFor(state, runs);
    new Handback(site.move()).withoutNodes().run(false);
    assertTrue(site.isRunning());
  }

  private static ClusterState withRebootFor(ClusterState state, Job job) {
    Node node = state.nodes().require(job.allocation().get(0).nodes().get(0).node());
    long rebooting = NodeFlag.POWERING_UP.bit() | NodeFlag.REBOOT_ISSUED.bit();
    return state.toBuilder()
        .config(state.config().toBuilder().featureHelpers(FeatureHelpers.builder().build()).build())
        .build()
        .with(node.toBuilder().flags(rebooting).build())
        .with(job.toBuilder().request(job.request().toBuilder().batch(false).build()).build());
  }

  private Job first(JobState state) throws IOException {
    return site.controllers.state().jobs().values().stream()
        .filter(job -> job.state() == state)
        .findFirst()
        .orElseThrow();
  }

  private void assertStranded(JobState state, UnaryOperator<Job> change, String lack)
      throws IOException {
    Job job = change.apply(first(state));
    site.view = all -> all.with(job);
    String said = assertThrows(MigrationRefused.class, this::handBack).getMessage();
    assertTrue(said.contains("job " + job.id() + ": slurm.conf does not have " + lack), said);
    assertEquals(Ownership.ACTIVE, site.ownership());
  }

  private static Job withOneOfNineGpus(Job job) {
    HeldGres gpu =
        HeldGres.builder().name("gpu").count(1).devices(BitString.ofIndices(9, 8)).build();
    Allocation held = job.allocation().get(0);
    NodeAllocation share = held.nodes().get(0).toBuilder().gres(List.of(gpu)).build();
    return job.toBuilder()
        .allocation(List.of(held.toBuilder().nodes(List.of(share)).build()))
        .build();
  }

  @Test
  void aDryRunOnlyTells() throws Exception {
    new Takeover(site.move()).run(false);
    new Handback(site.move()).run(true);
    assertFalse(site.isRunning());
    assertEquals(Ownership.ACTIVE, site.ownership());
    assertTrue(site.said().contains("would stop serving"), site::said);
  }

  @Test
  void whoStandsByHasNothingToGive() throws Exception {
    Files.delete(directory.resolve("running"));
    MigrationRefused refused = assertThrows(MigrationRefused.class, this::handBack);
    assertTrue(refused.getMessage().startsWith("the controllers do not have the cluster"));
    assertFalse(site.isRunning());
  }

  /** What slurmctld had saved is the latest still. */
  @Test
  void aTakeoverThatEndedOnTheWayIsGivenUp() throws Exception {
    Files.delete(directory.resolve("running"));
    new ClusterMark(site.state).set(ClusterMark.Reason.MOVING, "state2411");
    handBack();
    assertTrue(site.isRunning());
    assertEquals(Ownership.STANDBY, site.ownership());
    assertEquals(Optional.empty(), site.mark());
  }

  @Test
  void usageOfNewerAssociationsNeedsSlurmdbd() throws Exception {
    new Takeover(site.move()).run(false);
    // as while its database is down: it accepts connections, and opens no session
    try (ServerSocket slurmdbd = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      new Thread(() -> hangUpOnAll(slurmdbd)).start();
      site.view = state -> withNewerUsage(state, slurmdbd.getLocalPort());
      String refusal = assertThrows(MigrationRefused.class, this::handBack).getMessage();
      assertTrue(refusal.contains("(associations: 1, QOS: 0): start slurmdbd"), refusal);
      assertEquals(Ownership.ACTIVE, site.ownership());

      new Handback(site.move(), true).run(false);
      assertTrue(site.isRunning());
    }
  }

  private static ClusterState withNewerUsage(ClusterState state, int port) {
    List<Parameter> settings =
        List.of(
            Parameter.builder()
                .name("AccountingStorageType")
                .value("accounting_storage/slurmdbd")
                .build(),
            Parameter.builder().name("AccountingStorageHost").value("127.0.0.1:" + port).build());
    AssociationUsage used =
        AssociationUsage.builder()
            .association(AssociationId.of(999))
            .usage(Usage.builder().billedSeconds(60).build())
            .build();
    return state.toBuilder()
        .config(state.config().toBuilder().parameters(settings).build())
        .usages(Usages.NONE.with(used))
        .build();
  }

  private static void hangUpOnAll(ServerSocket server) {
    try {
      while (true) {
        server.accept().close();
      }
    } catch (IOException closed) {
      // the test has ended
    }
  }
}

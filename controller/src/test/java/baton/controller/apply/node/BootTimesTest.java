package baton.controller.apply.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.command.BatchLaunchAnswered;
import baton.controller.command.Configure;
import baton.controller.command.NodeRegistered;
import baton.controller.command.NodeResponse;
import baton.controller.command.NodesResponded;
import baton.controller.command.RebootNodes;
import baton.controller.command.TimePassed;
import baton.controller.model.EffectId;
import baton.controller.model.Format;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.NodeRegistration;
import baton.controller.model.NodeState;
import baton.controller.model.RunningStep;
import baton.controller.model.job.LaunchState;
import baton.controller.rules.job.DoubtfulHolds;
import baton.protocol.type.JobId;
import baton.protocol.type.StepId;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A node starts with {@code slurmd -b}, gets a job, and registers again before its first ping. */
final class BootTimesTest {
  private static final NodeName N1 = NodeName.of("n1");
  private static final int ELAPSED = 20;

  private static final class Site {
    final Fixture cluster;
    final Instant boot;
    final long skew;
    final JobId job;

    /** The node's clock is ahead of the controller's by {@code skew} seconds. */
    Site(Format format, long skew) {
      this(format, skew, Fixture.batch());
    }

    Site(Format format, long skew, JobRequest.Builder request) {
      this.cluster = Fixture.withNodes(1, format);
      this.boot = cluster.now();
      this.skew = skew;
      cluster.configure(config -> config.returnToService(1));
      register(0, 0, 0);
      this.job = cluster.accepted(request.requeue(false));
      cluster.schedule();
      cluster.pass(ELAPSED);
    }

    /** A slurmd that started and reported so many seconds after the first boot. */
    void register(long started, long reported, long uptime) {
      cluster.register(
          N1,
          said ->
              said.slurmdStartTime(boot.plusSeconds(skew + started))
                  .madeAt(boot.plusSeconds(skew + reported))
                  .bootTime(cluster.now().minusSeconds(uptime)));
    }

    void answer(Instant time) {
      NodeResponse response = NodeResponse.builder().node(N1).build();
      cluster.apply(NodesResponded.builder().time(time).nodes(List.of(response)).build());
    }

    /** slurmctld saves a node's last answer, but not its registration. */
    void takeOver() {
      Node imported = node().toBuilder().registration(List.of()).registrationOwed(true).build();
      cluster.show(state -> state.with(imported));
    }

    void launchedAtBoot() {
      Job launched =
          cluster.job(job).toBuilder()
              .launchState(LaunchState.ACCEPTED)
              .launchAnswerTime(boot)
              .build();
      cluster.show(state -> state.with(launched));
    }

    void imported(LaunchState launch) {
      launchedAtBoot();
      Job imported = cluster.job(job).toBuilder().launchState(launch).build();
      cluster.show(state -> state.with(imported));
      takeOver();
    }

    EffectId launch() {
      return cluster.state().effects().values().iterator().next().id();
    }

    /** Gives the launch up, and returns whether the job is held for that. */
    boolean isHeldOnceLost() {
      assertEquals(JobState.RUNNING, jobState());
      cluster.loseLaunch(job);
      assertEquals(JobState.PENDING, jobState());
      return DoubtfulHolds.isOn(cluster.job(job));
    }

    Node node() {
      return cluster.state().nodes().require(N1);
    }

    JobState jobState() {
      return cluster.job(job).state();
    }
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "a rounded uptime, 0, 0, 20, 19",
    "a late registration, 0, 0, 12, 12",
    "a late one of a reconfigured slurmd, 0, 12, 12, 12",
    "the same from a node whose clock is ahead, 60, 12, 12, 12",
    "the same from a node whose clock is behind, -60, 12, 12, 12"
  })
  void theSameBootEndsNoJob(String kind, long skew, long started, long reported, long uptime) {
    Site site = new Site(Format.newest(), skew);
    site.register(started, reported, uptime);
    assertEquals(JobState.RUNNING, site.jobState());
    assertEquals(site.boot, site.node().registration().get(0).bootTime());
  }

  /** slurmd reads its uptime, then asks each step for its state, and then reads its clock. */
  @ParameterizedTest
  @ValueSource(ints = {1, 8})
  void norDoesAReconfiguredSlurmdThatIsSlowToListItsSteps(int seconds) {
    Site site = new Site(Format.newest(), 0);
    site.register(ELAPSED - seconds, ELAPSED, ELAPSED - seconds);
    assertEquals(JobState.RUNNING, site.jobState());
  }

  @Test
  void aSlurmdWhoseFirstRegistrationsWereLostStillShowsItsReboot() {
    Site site = new Site(Format.newest(), 0);
    site.cluster.pass(600);
    site.register(ELAPSED, ELAPSED + 600, 600);
    assertEquals(JobState.NODE_FAIL, site.jobState());
  }

  /** The answer was stamped before the registration, but entered the log after it. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void norDoesAnAnswerThatIsDatedBeforeTheBoot(int late) {
    Site site = new Site(Format.newest(), 0);
    site.answer(site.boot.minusSeconds(1));
    site.register(0, ELAPSED, ELAPSED - late);
    assertEquals(JobState.RUNNING, site.jobState());
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "a rounded uptime, 0, 0, 120, 119, RUNNING",
    "the same from a node whose clock is ahead, 60, 0, 120, 119, RUNNING",
    "a registration that waited for a controller, 0, 0, 60, 60, RUNNING",
    "a real reboot, 0, 110, 120, 104, NODE_FAIL",
    "the same on a node whose clock is ahead, 60, 110, 120, 104, NODE_FAIL"
  })
  void afterATakeoverOnlyARealRebootEndsAnAllocationWithoutSteps(
      String kind, long skew, long started, long reported, long uptime, JobState expected) {
    Site site = new Site(Format.newest(), skew, Fixture.batch().batch(false).script(null));
    site.takeOver();
    site.cluster.pass(100);
    site.register(started, reported, uptime);
    assertEquals(expected, site.jobState());
    assertEquals(expected == JobState.NODE_FAIL, site.node().baseState() == NodeState.DOWN);
  }

  /** slurmctld's clock may have been far behind. */
  @ParameterizedTest
  @CsvSource({"true, RUNNING", "false, NODE_FAIL"})
  void afterATakeoverASurvivingJobShowsTheSameBoot(boolean survives, JobState expected) {
    Site site = new Site(Format.newest(), 0);
    site.takeOver();
    List<RunningStep> steps =
        survives ? List.of(RunningStep.builder().jobId(site.job).stepId(0).build()) : List.of();
    site.cluster.register(
        N1, said -> said.bootTime(site.boot.plusSeconds(ELAPSED)).runningSteps(steps));
    assertEquals(expected, site.jobState());
  }

  @Test
  void afterATakeoverARoundedUptimeEndsNoScriptInItsProlog() {
    Site site = new Site(Format.newest(), 0);
    site.cluster.configure(config -> config.hasProlog(true));
    site.launchedAtBoot();
    site.cluster.pass(100);
    site.answer(site.cluster.now());
    site.takeOver();
    site.register(0, 120, 119);
    assertEquals(JobState.RUNNING, site.jobState());
  }

  /** slurmctld launched it just before the takeover, and its user wants no second run. */
  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "the same slurmd: it was never sent, 0, -100, -95, false",
    "the same slurmd with a fast clock, 60, -100, -5, false",
    "a new slurmd on the same kernel, 0, -100, 8, true",
    "a new slurmd with a slow clock, -60, -100, 8, true",
    "a reboot soon after the launch, 0, 8, 13, true",
    "a later one on a node whose clock is behind, -60, 40, 45, true",
    "a reboot whose clock was stepped after slurmd's start, 0, 8, -3600, true"
  })
  void afterATakeoverAScriptThatMayHaveDiedWithSlurmdIsHeld(
      String kind, long skew, long booted, long started, boolean held) {
    Site site = new Site(Format.newest(), skew);
    site.launchedAtBoot();
    Job imported = site.cluster.job(site.job).toBuilder().unseen(true).build();
    site.cluster.show(state -> state.with(imported));
    site.takeOver();
    site.cluster.pass(100);
    for (int now = 120; now < 200 && site.node().registrationOwed(); now += 10) {
      site.register(started, now, now - booted);
      site.cluster.pass(10);
    }
    assertEquals(JobState.PENDING, site.jobState());
    assertEquals(held, DoubtfulHolds.isOn(site.cluster.job(site.job)));
  }

  /** A slurmctld that died may have heard of its end. Only a sure reboot requeues it. */
  @ParameterizedTest
  @CsvSource({"1, NODE_FAIL", "40, PENDING"})
  void norDoesOneThatMayHaveEndedIfItsNodesUptimeIsRounded(long booted, JobState expected) {
    Site site = new Site(Format.newest(), 0);
    site.launchedAtBoot();
    Job job = site.cluster.job(site.job);
    JobRequest request = job.request().toBuilder().requeue(true).build();
    Job imported = job.toBuilder().unseen(true).request(request).build();
    site.cluster.show(
        state -> state.with(imported).with(state.facts().toBuilder().unsavedAt(site.boot).build()));
    site.takeOver();
    site.cluster.pass(100);
    for (int now = 120; now < 200 && site.node().registrationOwed(); now += 10) {
      site.register(booted - 1, now, now - booted);
      site.cluster.pass(10);
    }
    assertEquals(expected, site.jobState());
  }

  /** PrologSlurmctld ended just before the takeover, so the import doubts the launch. */
  @ParameterizedTest
  @CsvSource({"-100, -95, false", "-100, 8, true", "8, 13, true"})
  void aDoubtedScriptIsHeldIfItMayHaveDiedWithSlurmd(long booted, long started, boolean held) {
    Site site = new Site(Format.newest(), 0);
    site.imported(LaunchState.SENDING);
    site.register(started, ELAPSED, ELAPSED - booted);
    assertEquals(held, site.isHeldOnceLost());
  }

  /** An answer to a ping, or a start of the controller, is then younger than the boot. */
  @Test
  void soIsOneWhoseNodeAnswersBeforeItRegisters() {
    Site site = new Site(Format.newest(), 0);
    site.imported(LaunchState.SENDING);
    site.answer(site.cluster.now());
    site.register(13, ELAPSED, ELAPSED - 8);
    assertTrue(site.isHeldOnceLost());
  }

  /** The takeover has repeated the prolog, which starts an external step on the rebooted node. */
  @ParameterizedTest
  @CsvSource({"-100, false", "8, true"})
  void soIsOneWhoseNodeShowsOnlyItsExternalStep(long booted, boolean held) {
    Site site = new Site(Format.newest(), 0);
    site.imported(LaunchState.SENDING);
    RunningStep extern =
        RunningStep.builder().jobId(site.job).stepId(StepId.EXTERN.value()).build();
    site.cluster.register(
        N1, said -> said.bootTime(site.boot.plusSeconds(booted)).runningSteps(List.of(extern)));
    assertEquals(held, site.isHeldOnceLost());
  }

  /** The script is found after all, and is gone before a registration has shown it. */
  @Test
  void aDoubtedScriptThatWasFoundDoesNotRunAgain() {
    Site site = new Site(Format.newest(), 0);
    site.imported(LaunchState.SENDING);
    site.register(5, ELAPSED, ELAPSED - 1);
    site.cluster.apply(
        BatchLaunchAnswered.builder().time(site.cluster.now()).effectId(site.launch()).build());
    for (int now = ELAPSED + 30; now < 200 && site.jobState() == JobState.RUNNING; now += 30) {
      site.cluster.pass(30);
      site.register(5, now, now - 1);
    }
    assertTrue(DoubtfulHolds.isOn(site.cluster.job(site.job)));
  }

  /** slurmctld held the script back for prologs, so Baton sends it. */
  @ParameterizedTest
  @CsvSource({"-50, false", "40, true"})
  void anImportedLaunchThatBatonSendsIsHeldLikeItsOwn(long started, boolean held) {
    Site site = new Site(Format.newest(), 0);
    site.imported(LaunchState.OWED);
    site.cluster.sendLaunch(site.job);
    site.cluster.pass(30);
    site.register(started, ELAPSED + 30, 150);
    assertEquals(held, site.isHeldOnceLost());
  }

  /** The node boots with its clock an hour behind, and NTP steps it after slurmd has started. */
  @Test
  void aSteppedClockHidesNoRestartDuringALaunch() {
    Site site = new Site(Format.newest(), 0);
    site.cluster.configure(config -> config.returnToService(2));
    site.cluster.sendLaunch(site.job);
    site.cluster.pass(60);
    site.register(50 - 3600, ELAPSED + 60, 35);
    assertTrue(site.isHeldOnceLost());
  }

  /** The node registers after 1,000 seconds. 60 seconds later, its clock is 120 seconds behind. */
  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "a step and a reconfiguration, 1060",
    "the same with slurmd -b whose uptime follows the clock, 940"
  })
  void aClockThatGoesBackEndsNoJob(String kind, long uptime) {
    Site site = new Site(Format.newest(), 0, Fixture.batch().batch(false).script(null));
    site.cluster.pass(1000 - ELAPSED);
    site.register(0, 1000, 1000);
    site.cluster.pass(60);
    site.register(940, 940, uptime);
    assertEquals(JobState.RUNNING, site.jobState());
  }

  /** The controller's clock jumps by an hour, so every boot seems to follow the last answer. */
  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "an overtaken registration of the old slurmd, 0, 998, 998",
    "slurmd -b after a step and a reconfiguration, 940, 940, 940",
    "a step and a reconfiguration, 940, 940, 1060",
    "a virtual machine that was paused for 900 seconds, 1960, 1960, 1060",
    "a container that moved to a younger host, 1060, 1060, 100",
    "an uptime of zero from the same slurmd, 1000, 1060, 0",
    "an uptime of zero from a new one after a step back, 940, 940, 0"
  })
  void aShorterUptimeOfTheSameBootEndsNoJob(String kind, long started, long reported, long uptime) {
    Site site = new Site(Format.newest(), 0, Fixture.batch().batch(false).script(null));
    site.cluster.pass(1000 - ELAPSED);
    site.register(1000, 1000, 1000);
    site.cluster.pass(3600);
    site.register(started, reported, uptime);
    assertEquals(JobState.RUNNING, site.jobState());
  }

  /** The old slurmd read its uptime after 5 seconds, and needed 15 more to list its steps. */
  @Test
  void norDoesASlowRegistrationThatWasOvertaken() {
    Site site = new Site(Format.newest(), 0);
    site.register(10, 10, 10);
    site.answer(site.boot.plusSeconds(10));
    RunningStep step = RunningStep.builder().jobId(site.job).stepId(0).build();
    site.cluster.register(
        N1,
        said ->
            said.slurmdStartTime(site.boot)
                .madeAt(site.boot.plusSeconds(ELAPSED))
                .bootTime(site.cluster.now().minusSeconds(5))
                .runningSteps(List.of(step)));
    assertEquals(JobState.RUNNING, site.jobState());
  }

  /**
   * The node's first slurmd reports after 5 seconds. A second one overtakes that registration, and
   * the node gets a job, which the first cannot list.
   */
  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "the clock was stepped forward in between, 60, 5, 30",
    "the first was slow to list its steps, 0, 20, 30",
    "it is very late or the controller's clock was stepped too, 60, 5, 3600",
    "the same with a slow listing and a steady clock on the node, 0, 20, 3600"
  })
  void norDoesAnOvertakenRegistrationThatPrecedesTheJob(
      String kind, long step, long reported, long delay) {
    Site site = new Site(Format.newest(), 0, Fixture.batch().batch(false).script(null));
    site.register(step + ELAPSED, step + ELAPSED, ELAPSED);
    site.cluster.pass(5 + delay - ELAPSED);
    site.register(5, reported, 5);
    assertEquals(JobState.RUNNING, site.jobState());
    assertEquals(site.boot, site.node().registration().get(0).bootTime());
  }

  /** A registration that was stored before format 5 has no uptime. */
  @Test
  void norDoesAReconfigurationAfterAnUpgrade() {
    Site site = new Site(Format.newest(), 0);
    site.register(0, ELAPSED, ELAPSED);
    NodeRegistration old = site.node().registration().get(0).toBuilder().uptimeSeconds(0).build();
    site.cluster.show(
        state -> state.with(site.node().toBuilder().registration(List.of(old)).build()));
    site.cluster.pass(3600);
    site.register(30, 30, 30);
    assertEquals(JobState.RUNNING, site.jobState());
  }

  /** The leader encoded it in format 4, and format 5 was adopted before it was applied. */
  @Test
  void norDoesARegistrationWithoutAnUptime() {
    Site site = new Site(Format.newest(), 0);
    Instant now = site.cluster.now();
    NodeRegistration said =
        site.node().registration().get(0).toBuilder()
            .slurmdStartTime(now.minusSeconds(1))
            .madeAt(now.minusSeconds(1))
            .bootTime(site.boot.plusSeconds(1))
            .uptimeSeconds(0)
            .build();
    site.cluster.apply(NodeRegistered.builder().time(now).registration(said).build());
    assertEquals(JobState.RUNNING, site.jobState());
  }

  /** With slurmd -b, a clock that is set back before slurmd's start yields a negative uptime. */
  @Test
  void norDoesAnUptimeThatHadWrappedAround() {
    Site site = new Site(Format.newest(), 0, Fixture.batch().batch(false).script(null));
    NodeRegistration last = site.node().registration().get(0);
    NodeRegistration wrapped =
        last.toBuilder().madeAt(site.boot.plusSeconds(1)).uptimeSeconds((1L << 32) - 30).build();
    site.cluster.show(
        state -> state.with(site.node().toBuilder().registration(List.of(wrapped)).build()));
    site.register(5, 5, 5);
    assertEquals(JobState.RUNNING, site.jobState());
  }

  /** The reboot sets the clock back, so its times look like those of a late registration. */
  @Test
  void aMissedRebootStillEndsItsScript() {
    Site site = new Site(Format.newest(), 0);
    site.launchedAtBoot();
    site.register(-60, -60, 5);
    for (int passed = 10; passed < 200 && site.node().registrationOwed(); passed += 10) {
      site.cluster.pass(10);
      site.register(-60, passed - 60, passed + 5);
    }
    assertEquals(JobState.NODE_FAIL, site.jobState());
  }

  /** A start of the controller counts as an answer of every node. */
  @Test
  void soDoesARebootWhileNoControllerRan() {
    Site site = new Site(Format.newest(), 0);
    site.launchedAtBoot();
    site.cluster.pass(100);
    site.cluster.apply(
        Configure.builder()
            .time(site.cluster.now())
            .config(site.cluster.state().config())
            .start(true)
            .build());
    site.register(60, 120, 70);
    assertEquals(JobState.NODE_FAIL, site.jobState());
    assertEquals(NodeState.IDLE, site.node().baseState());
  }

  @ParameterizedTest
  @CsvSource({"0, 1", "0, 19", "60, 1", "-60, 1", "-60, 19"})
  void aRealRebootDoes(long skew, long bootedAfter) {
    Site site = new Site(Format.newest(), skew);
    site.register(ELAPSED, ELAPSED, ELAPSED - bootedAfter);
    assertEquals(JobState.NODE_FAIL, site.jobState());
    assertEquals("Node unexpectedly rebooted", site.node().reason());
  }

  @Test
  void aRequestedRebootEndsEvenIfItSetsTheClockBack() {
    Site site = new Site(Format.newest(), 0);
    site.cluster.end(site.job, 0);
    site.cluster.apply(
        RebootNodes.builder()
            .time(site.cluster.now())
            .caller(Fixture.ROOT)
            .nodes(List.of(N1))
            .build());
    site.cluster.apply(TimePassed.builder().time(site.cluster.now()).build());
    assertEquals(NodeState.DOWN, site.node().baseState());
    site.cluster.pass(ELAPSED);
    site.register(-60, -60, 5);
    assertEquals(NodeState.IDLE, site.node().baseState());
  }

  @Test
  void releasedLogsKeepTheirResult() {
    Site site = new Site(Format.V4, 0);
    site.register(0, ELAPSED, ELAPSED - 1);
    assertEquals(NodeState.DOWN, site.node().baseState());
  }
}

package baton.controller.apply.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.command.RebootNodes;
import baton.controller.command.TimePassed;
import baton.controller.model.Format;
import baton.controller.model.JobState;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.NodeState;
import baton.controller.model.RunningStep;
import baton.protocol.type.JobId;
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
      this.cluster = Fixture.withNodes(1, format);
      this.boot = cluster.now();
      this.skew = skew;
      cluster.configure(config -> config.returnToService(1));
      register(0, 0, 0);
      this.job = cluster.accepted(Fixture.batch().requeue(false));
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

  @ParameterizedTest
  @CsvSource({"true, RUNNING", "false, NODE_FAIL"})
  void afterATakeoverASurvivingJobShowsTheSameBoot(boolean survives, JobState expected) {
    Site site = new Site(Format.newest(), 0);
    Node imported = site.node().toBuilder().registration(List.of()).registrationOwed(true).build();
    site.cluster.show(state -> state.with(imported));
    List<RunningStep> steps =
        survives ? List.of(RunningStep.builder().jobId(site.job).stepId(0).build()) : List.of();
    site.cluster.register(N1, said -> said.bootTime(site.boot.plusSeconds(1)).runningSteps(steps));
    assertEquals(expected, site.jobState());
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

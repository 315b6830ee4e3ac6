package baton.controller.apply.job;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import baton.controller.apply.Fixture;
import baton.controller.apply.StateAudit;
import baton.controller.apply.change.Reply;
import baton.controller.command.Configure;
import baton.controller.command.JobChanges;
import baton.controller.command.ReservationChanges;
import baton.controller.command.RestoreCluster;
import baton.controller.command.UpdateNodes;
import baton.controller.model.ClusterConfig;
import baton.controller.model.FeatureHelpers;
import baton.controller.model.Format;
import baton.controller.model.JobReason;
import baton.controller.model.JobState;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.NodeState;
import baton.controller.model.flag.ReservationFlag;
import baton.protocol.type.JobId;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Waiting jobs that no nodes could run any more. */
class BadConstraintsHoldTest {
  private final Fixture cluster = Fixture.withNodes(2);
  private JobId waiting;

  @BeforeEach
  void oneWaitsForAFeature() {
    features("n1", "fast");
    features("n2", "slow");
    cluster.accepted(Fixture.batch().minNodes(2).minCpus(2).shareMode(0));
    cluster.schedule();
    waiting = cluster.accepted(Fixture.batch().features("fast"));
    cluster.schedule();
    assertEquals(JobReason.RESOURCES, cluster.job(waiting).reason());
  }

  @Test
  void isHeldWhenTheFeatureIsGoneAndLooksAgainWhenFeaturesChange() {
    features("n1", "slow");
    cluster.schedule();
    assertEquals(JobReason.BAD_CONSTRAINTS, cluster.job(waiting).reason());
    assertEquals(JobState.PENDING, cluster.job(waiting).state());
    assertEquals(0, cluster.job(waiting).priority());
    cluster.schedule();
    assertEquals(JobReason.BAD_CONSTRAINTS, cluster.job(waiting).reason());
    features("n2", "fast");
    assertNotEquals(0, cluster.job(waiting).priority());
    cluster.schedule();
    assertEquals(JobReason.RESOURCES, cluster.job(waiting).reason());
    StateAudit.check(cluster.state());
  }

  @Test
  void isLookedAtAgainWhenItIsChanged() {
    features("n1", "slow");
    cluster.schedule();
    assertEquals(Reply.ACCEPTED, cluster.update(waiting, JobChanges.builder().comment("new")));
    assertNotEquals(0, cluster.job(waiting).priority());
    cluster.schedule();
    assertEquals(0, cluster.job(waiting).priority(), "still impossible");
    assertEquals(Reply.ACCEPTED, cluster.update(waiting, JobChanges.builder().features("slow")));
    cluster.schedule();
    assertEquals(JobReason.RESOURCES, cluster.job(waiting).reason());
  }

  @ParameterizedTest
  @CsvSource({"[fast|slow], RESERVATION", "fast&slow, BAD_CONSTRAINTS"})
  void isNotHeldBesideAReservationIfSomeNodeSuitsIt(String features, JobReason expected) {
    cluster.update(waiting, JobChanges.builder().priority(0));
    JobId wide = cluster.accepted(Fixture.batch().minNodes(2).minCpus(2));
    ReservationChanges.Builder reservation =
        ReservationChanges.builder()
            .name("roots")
            .users("root")
            .nodes("n2")
            .flags(ReservationFlag.IGNORE_JOBS.bit())
            .start(cluster.now())
            .durationMinutes(60);
    cluster.createReservation(reservation.build());
    assertEquals(Reply.ACCEPTED, cluster.update(wide, JobChanges.builder().features(features)));
    cluster.schedule();
    assertEquals(expected, cluster.job(wide).reason());
  }

  @Test
  void aNodeThatIsDownMayComeBack() {
    cluster.setNode(NodeName.of("n1"), NodeState.DOWN.value());
    cluster.schedule();
    assertNotEquals(JobReason.BAD_CONSTRAINTS, cluster.job(waiting).reason());
    assertNotEquals(0, cluster.job(waiting).priority());
  }

  @Test
  void isReleasedWhenAMachineJoins() {
    features("n1", "slow");
    cluster.schedule();
    Configure.Builder reload = Configure.builder().time(cluster.now()).byAgent(true);
    cluster.apply(reload.config(cluster.state().config()).build());
    assertEquals(0, cluster.job(waiting).priority());
    cluster.apply(reload.config(Fixture.withNodes(3).state().config()).build());
    assertNotEquals(0, cluster.job(waiting).priority());
    StateAudit.check(cluster.state());
  }

  @ParameterizedTest
  @CsvSource({"V5, false, NONE", "V5, true, NONE", "V4, false, BAD_CONSTRAINTS"})
  void isReleasedByAConfigurationThatItFits(Format format, boolean start, JobReason expected) {
    Fixture site = Fixture.withNodes(1, format);
    ClusterConfig large = site.state().config();
    JobId job = site.accepted(Fixture.batch().memoryMiB(1000));
    NodeDefinition small = large.nodes().get(0).toBuilder().realMemoryMiB(500).build();
    site.configure(config -> config.nodes(List.of(small)));
    site.schedule();
    site.configure(config -> config);
    assertEquals(JobReason.BAD_CONSTRAINTS, site.job(job).reason());
    assertEquals(0, site.job(job).priority());
    site.apply(Configure.builder().time(site.now()).config(large).start(start).build());
    assertEquals(expected, site.job(job).reason());
    assertEquals(expected == JobReason.NONE, site.job(job).priority() != 0);
    StateAudit.check(site.state());
  }

  @Test
  void isReleasedWhenANodeReportsItsFeature() {
    features("n1", "slow");
    cluster.schedule();
    FeatureHelpers helpers = FeatureHelpers.builder().changeable(List.of("fast")).build();
    cluster.configure(config -> config.featureHelpers(helpers));
    assertEquals(0, cluster.job(waiting).priority());
    cluster.register(
        NodeName.of("n1"), said -> said.featuresAvailable("fast").featuresActive("fast"));
    assertNotEquals(0, cluster.job(waiting).priority());
  }

  @Test
  void manyAreLeftToTheSchedulerToCheck() {
    for (int i = 0; i < BadConstraintsHold.MOST_CHECKED; i++) {
      cluster.accepted(Fixture.batch().features("fast"));
    }
    features("n1", "slow");
    cluster.schedule();
    cluster.configure(config -> config);
    assertNotEquals(0, cluster.job(waiting).priority());
    cluster.schedule();
    assertEquals(0, cluster.job(waiting).priority());
  }

  @Test
  void itsOwnersHoldOutlastsTheReturnOfTheFeature() {
    features("n1", "slow");
    cluster.schedule();
    assertEquals(Reply.ACCEPTED, cluster.update(waiting, JobChanges.builder().priority(0)));
    features("n1", "fast");
    cluster.schedule();
    assertEquals(0, cluster.job(waiting).priority());
    assertEquals(JobReason.HELD_BY_ADMIN, cluster.job(waiting).reason());
  }

  @Test
  void staysHeldAfterARestoreBecauseItMayHaveRunSince() {
    features("n1", "slow");
    cluster.schedule();
    cluster.apply(RestoreCluster.builder().time(cluster.now()).idsSkipped(100).build());
    features("n1", "fast");
    cluster.update(waiting, JobChanges.builder().comment("new"));
    assertEquals(0, cluster.job(waiting).priority());
    assertEquals(JobReason.HELD_BY_ADMIN, cluster.job(waiting).reason());
  }

  private void features(String node, String features) {
    cluster.apply(
        UpdateNodes.builder()
            .time(cluster.now())
            .caller(Fixture.ROOT)
            .nodes(List.of(NodeName.of(node)))
            .features(features)
            .featuresActive(features)
            .build());
  }
}

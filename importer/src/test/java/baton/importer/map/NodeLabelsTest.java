package baton.importer.map;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import baton.controller.apply.Fixture;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobState;
import baton.importer.map.StateExport.Background;
import baton.protocol.type.JobId;
import baton.protocol.type.Release;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** slurmctld does not derive a node's MCS label from the jobs that it loads. */
final class NodeLabelsTest {
  @ParameterizedTest
  @CsvSource({"select, alice", "noselect,", "ondemandselect,"})
  void aNodeIsSavedWithTheLabelOfAJobThatBatonStarted(String selection, String label) {
    Fixture cluster = Fixture.withNodes(1);
    cluster.configure(config -> Fixture.withMcs(config, "mcs/user", "enforced," + selection));
    JobId id = cluster.accepted(Fixture.batch().mcsLabel("alice"));
    cluster.schedule();
    cluster.sendLaunch(id);
    assertEquals(label, savedLabel(cluster.state()));
  }

  @Test
  void aRunningJobDecidesOverASuspendedOne() {
    Fixture cluster = Fixture.withNodes(1);
    JobId first = cluster.accepted(Fixture.batch().mcsLabel("alice"));
    JobId second = cluster.accepted(Fixture.batch().mcsLabel("bob"));
    cluster.schedule();
    cluster.sendLaunch(first);
    cluster.sendLaunch(second);
    cluster.configure(config -> Fixture.withMcs(config, "mcs/user", "enforced,select"));
    Job suspended = cluster.job(first).toBuilder().state(JobState.SUSPENDED).build();
    assertEquals("bob", savedLabel(cluster.state().with(suspended)));
  }

  @Test
  void aJobThatReturnsToTheQueueLeavesNoLabel() {
    Fixture cluster = Fixture.withNodes(1);
    cluster.configure(config -> Fixture.withMcs(config, "mcs/user", "enforced,select"));
    cluster.accepted(Fixture.batch().mcsLabel("alice"));
    assertEquals(1, cluster.schedule().starts().size());
    assertNull(savedLabel(cluster.state()));
  }

  private static String savedLabel(ClusterState state) {
    Release release = Release.V24_11;
    Background nothing =
        new Background(release, List.of(), List.of(), List.of(), OptionalInt.empty());
    return new StateExport(state, release, nothing).nodes(List.of()).getFirst().mcsLabel();
  }
}

package baton.controller.rpc.job;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import baton.controller.apply.Fixture;
import baton.controller.model.ClusterConfig;
import baton.controller.model.JobRequest;
import baton.controller.rules.limit.LimitedCluster;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Labels and refusals are those of slurmctld 22.05 with the same plugin and parameters. */
final class McsLabelsTest {
  private static final int FOR_LABEL = 3;

  private static McsLabels labels(String plugin, String parameters, String... groups) {
    ClusterConfig config = Fixture.withMcs(ClusterConfig.builder(), plugin, parameters).build();
    return new McsLabels(
        config, new LimitedCluster().cluster.state().accounting(), List.of(groups));
  }

  private static JobRequest.Builder job() {
    return JobRequest.builder().userName("alice").account("physics");
  }

  private static String label(McsLabels labels, JobRequest.Builder job) {
    return labels.labelled(job.build()).mcsLabel();
  }

  @Test
  void aJobThatNamesNoAccountHasItsOwnersDefaultForALabel() {
    JobRequest.Builder job = job().userId(Fixture.ALICE.uid()).account(null).shareMode(FOR_LABEL);
    assertEquals("lab", label(labels("mcs/account", "ondemand"), job));
  }

  @Test
  void aJobCannotHaveTheLabelOfAnAccountThatIsNotItsOwners() {
    McsLabels labels = labels("mcs/account", "enforced");
    JobRequest.Builder job = job().userId(Fixture.ALICE.uid());
    assertEquals("lab", label(labels, job.account("LAB")));
    assertEquals("lab", label(labels, job.account("arts")));
    assertNull(labels.labelled(job.mcsLabel("arts").build()));
  }

  @Test
  void withoutPluginALabelIsAnyText() {
    assertEquals("top", label(labels(null, ""), job().mcsLabel("top")));
  }

  @Test
  void onDemandAJobHasALabelIfItAsks() {
    McsLabels labels = labels("mcs/group", "ondemand,ondemandselect:a|b", "b", "a");
    assertNull(label(labels, job()));
    assertEquals("b", label(labels, job().shareMode(FOR_LABEL)));
    assertEquals("a", label(labels, job().mcsLabel("a")));
    assertNull(labels.labelled(job().mcsLabel("c").build()));
  }

  @Test
  void enforcedEveryJobHasOne() {
    assertEquals("b", label(labels("mcs/group", "enforced,noselect:a|b", "b"), job()));
    assertNull(labels("mcs/group", "enforced:a|b").labelled(job().build()));
    assertEquals("physics", label(labels("mcs/account", "enforced"), job()));
    assertEquals("alice", label(labels("mcs/user", "enforced"), job()));
    assertNull(labels("mcs/user", "enforced").labelled(job().mcsLabel("bob").build()));
  }

  @Test
  void anUpdateIsCheckedLikeASubmission() {
    JobRequest job = job().mcsLabel("alice").build();
    assertNull(labels("mcs/user", "ondemand").updated(job, "bob"));
    assertEquals("", labels("mcs/user", "ondemand").updated(job, ""));
    assertEquals("alice", labels("mcs/user", "enforced").updated(job, ""));
  }

  @Test
  void aLabelLeavesTheSharingModeAsRequested() {
    assertEquals(
        job().shareMode(),
        labels("mcs/user", "enforced,select").labelled(job().build()).shareMode());
    JobRequest job =
        labels("mcs/user", "ondemand,noselect").labelled(job().shareMode(FOR_LABEL).build());
    assertEquals("alice", job.mcsLabel());
    assertEquals(FOR_LABEL, job.shareMode());
  }
}

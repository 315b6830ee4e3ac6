package baton.controller.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.change.Reply;
import baton.controller.command.JobChanges;
import baton.controller.command.UpdateNodes;
import baton.controller.model.Format;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.protocol.error.SlurmError;
import baton.protocol.type.HostList;
import baton.protocol.type.JobId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which nodes a constraint gets: as 22.05's slurmctld chose them in the same cluster. */
final class FeatureSelectionTest {
  private static final List<String> FEATURES =
      List.of("rack1,fast,ssd", "rack1,slow", "rack2,slow");

  private final Fixture cluster = Fixture.withNodes(3);

  FeatureSelectionTest() {
    cluster.configure(config -> {
      List<NodeDefinition> nodes = new ArrayList<>();
      for (int i = 0; i < FEATURES.size(); i++) {
        NodeDefinition node = cluster.state().config().nodes().get(i);
        nodes.add(node.toBuilder().features(FEATURES.get(i)).weight(3 + 2L * i).build());
      }
      return config.nodes(nodes);
    });
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {
        "slow; 1; 1; n2",
        "rack1,slow; 1; 1; n2",
        "fast|slow; 3; 3; n[1-3]",
        "rack2|ssd; 2; 2; n[1,3]",
        "rack2&(fast|slow); 1; 1; n3",
        "fast|(rack2&slow); 2; 2; n[1,3]",
        "slow*1; 1; 1; n2",
        "slow*1; 2; 2; n[1-2]",
        "slow*2; 2; 2; n[2-3]",
        "rack2*1; 1; 2; n3",
        "rack2*1; 2; 6; n[1,3]",
        "(fast|slow)*2; 2; 2; n[1-2]",
        "[rack1|rack2]; 1; 1; n1",
        "[rack2|rack1]; 1; 1; n3",
        "[rack2|rack1]; 2; 2; n[1-2]",
        "[fast|slow]; 2; 2; n[2-3]",
        "[ssd|rack2|slow]; 2; 8; n[2-3]",
        "[rack1*1&rack2*1]; 2; 2; n[1,3]",
        "[rack1*2&rack2*1]; 3; 3; n[1-3]",
        "[rack1*1&slow*1]; 2; 2; n[1-2]",
        "slow&[rack1|rack2]; 1; 1; n2",
        "[rack1|rack2]&slow; 1; 1; n2",
        "[rack2*1]; 2; 2; n[1,3]",
        "[(fast&rack1)|(slow&rack2)]; 1; 1; n1"
      })
  void nodesAreThoseOfTheConstraint(String constraint, int nodes, int cpus, String expected) {
    JobId id = cluster.accepted(sized(nodes, cpus).features(constraint));
    cluster.schedule();
    assertEquals(expected, nodes(id));
  }

  /** As scontrol changes them. */
  @Test
  void whatTheLastNodeLosesNobodyCanAskFor() {
    String known = "nvme";
    features("n1", "fast,nvme");
    cluster.accepted(sized(1, 1).features(known));
    features("n1", "fast");
    JobRequest asked = sized(1, 1).features(known).build();
    assertEquals(Reply.rejected(SlurmError.ESLURM_INVALID_FEATURE), cluster.submit(asked));
    features("n3", "fast,nvme");
    cluster.accepted(sized(1, 1).features(known));
  }

  @Test
  void aDefinedFeatureThatNoNodeHasIsStillAnAlternative() {
    features("n1", "fast");
    JobId id = cluster.accepted(sized(1, 1).features("ssd|rack2"));
    cluster.schedule();
    assertEquals("n3", nodes(id));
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

  @Test
  void namedNodesDoNotCompleteALaterAlternative() {
    JobRequest.Builder asked = sized(3, 3).requiredNodes("n1,n2").features("[rack1|rack2]");
    Reply.JobFailed failed = assertInstanceOf(Reply.JobFailed.class, cluster.submit(asked.build()));
    assertEquals(SlurmError.ESLURM_REQUESTED_NODE_CONFIG_UNAVAILABLE, failed.error());
    cluster.show(state -> state.with(state.facts().toBuilder().format(Format.V4).build()));
    cluster.accepted(asked);
  }

  @Test
  void namedNodesOfAPassedAlternativeCompleteTheNext() {
    JobId id = cluster.accepted(sized(3, 3).requiredNodes("n1,n2").features("[fast|slow]"));
    cluster.schedule();
    assertEquals("n[1-3]", nodes(id));
  }

  @Test
  void nodesThatAreCountedComeToThoseThatAreNamed() {
    JobId id = cluster.accepted(sized(1, 1).features("rack2*1").requiredNodes("n1").maxNodes(0));
    cluster.schedule();
    assertEquals("n[1,3]", nodes(id));
    assertEquals(2, cluster.job(id).allocation().get(0).nodes().size());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {
        "fast&slow; 1",
        "rack1*1&rack2*1; 2",
        "slow*2; 1",
        "rack1*3; 3",
        "rack2*2; 2",
        "fast*2&slow*1; 3",
        "[rack1|rack2]; 3",
        "[fast|rack2]; 2",
        "[fast*1&rack1*2]; 3",
        "[rack1|rack2]&slow; 2"
      })
  void whatNoNodesCanGiveFailsAtOnce(String constraint, int nodes) {
    Reply reply = cluster.submit(sized(nodes, nodes).features(constraint).build());
    Reply.JobFailed failed = assertInstanceOf(Reply.JobFailed.class, reply);
    assertEquals(SlurmError.ESLURM_REQUESTED_NODE_CONFIG_UNAVAILABLE, failed.error());
  }

  @ParameterizedTest
  @CsvSource({"slow,n2", "fast,n1", "rack2&slow,n3", "rack2|fast,n1", "fast&slow,n1"})
  void theScriptRunsWhereItWantsTo(String wanted, String host) {
    JobId id = cluster.accepted(sized(3, 3).features("fast|slow|rack2").batchFeatures(wanted));
    cluster.schedule();
    assertEquals(host, cluster.job(id).batchHost().value());
  }

  @ParameterizedTest
  @CsvSource({"slow,fast", "slow,slow&fast", "slow,nothere", ",slow"})
  void aScriptWantsSomeOfTheJobsFeatures(String constraint, String wanted) {
    JobRequest.Builder asked = sized(1, 1).features(constraint);
    assertEquals(
        Reply.rejected(SlurmError.ESLURM_BATCH_CONSTRAINT),
        cluster.submit(asked.batchFeatures(wanted).build()));
  }

  @Test
  void batchFeaturesMustMatchThePreferenceToo() {
    JobRequest.Builder asked = sized(1, 1).features("fast|slow").batchFeatures("fast");
    assertEquals(
        Reply.rejected(SlurmError.ESLURM_BATCH_CONSTRAINT),
        cluster.submit(asked.prefer("slow").build()));
    cluster.accepted(asked.prefer("fast"));
    JobId id = cluster.accepted(asked.features(null));
    assertEquals(
        Reply.rejected(SlurmError.ESLURM_INVALID_FEATURE),
        cluster.update(id, JobChanges.builder().features("slow")));
    assertEquals(
        Reply.rejected(SlurmError.ESLURM_INVALID_PREFER),
        cluster.update(id, JobChanges.builder().prefer("slow")));
  }

  @ParameterizedTest
  @CsvSource({"23.02, false", "23.11, true", "24.05, true", "24.11, true"})
  void anOperatorMustFollowAParenthesisFrom2311(String release, boolean isRefused) {
    cluster.configure(config -> config.release(release));
    String text = "(fast)ssd";
    Reply ofFeature = Reply.rejected(SlurmError.ESLURM_INVALID_FEATURE);
    Reply ofPreference = Reply.rejected(SlurmError.ESLURM_INVALID_PREFER);
    assertEquals(isRefused, ofFeature.equals(cluster.submit(sized(1, 1).features(text).build())));
    assertEquals(isRefused, ofPreference.equals(cluster.submit(sized(1, 1).prefer(text).build())));
    JobId id = cluster.accepted(sized(1, 1).features("(fast)&ssd"));
    assertEquals(
        isRefused, ofFeature.equals(cluster.update(id, JobChanges.builder().features(text))));
    assertEquals(
        isRefused, ofPreference.equals(cluster.update(id, JobChanges.builder().prefer(text))));
  }

  @ParameterizedTest
  @CsvSource({"24.05, false", "24.11, true"})
  void olderLogsNeedThatOperatorFrom2411(String release, boolean isRefused) {
    cluster.configure(config -> config.release(release));
    cluster.show(state -> state.with(state.facts().toBuilder().format(Format.V4).build()));
    Reply reply = cluster.submit(sized(1, 1).features("(fast)ssd").build());
    assertEquals(isRefused, Reply.rejected(SlurmError.ESLURM_INVALID_FEATURE).equals(reply));
  }

  @Test
  void alternativesAreTakenWhereThereIsRoom() {
    cluster.accepted(sized(1, 4).requiredNodes("n1"));
    cluster.accepted(sized(1, 4).requiredNodes("n2"));
    cluster.schedule();
    JobId id = cluster.accepted(sized(1, 1).features("[rack1|rack2]"));
    cluster.schedule();
    assertEquals("n3", nodes(id));
  }

  @Test
  void whatIsPreferredIsTriedFirstAndNotWaitedFor() {
    JobId first = cluster.accepted(sized(1, 4).features("slow").prefer("rack2"));
    JobId second = cluster.accepted(sized(1, 1).features("slow").prefer("rack2"));
    cluster.schedule();
    assertEquals("n3", nodes(first));
    assertTrue(cluster.job(first).preferred());
    assertEquals("n2", nodes(second));
    assertEquals(false, cluster.job(second).preferred());
  }

  @Test
  void aPreferenceThatNoNodesCanMeetFailsTheJob() {
    Reply reply = cluster.submit(sized(2, 2).prefer("rack2").build());
    assertInstanceOf(Reply.JobFailed.class, reply);
    assertEquals(
        Reply.rejected(SlurmError.ESLURM_INVALID_PREFER),
        cluster.submit(sized(1, 1).prefer("nothere").build()));
  }

  @Test
  void whatAWaitingJobPrefersCanBeChanged() {
    for (int i = 0; i < 3; i++) {
      cluster.accepted(sized(1, 4));
    }
    cluster.schedule();
    JobId id = cluster.accepted(sized(1, 4).features("rack2"));
    assertEquals(
        Reply.rejected(SlurmError.ESLURM_INVALID_PREFER),
        cluster.update(id, JobChanges.builder().prefer("nothere")));
    assertEquals(Reply.ACCEPTED, cluster.update(id, JobChanges.builder().prefer("slow")));
    assertEquals("slow", cluster.job(id).request().prefer());
    assertEquals(Reply.ACCEPTED, cluster.update(id, JobChanges.builder().prefer("")));
    assertNull(cluster.job(id).request().prefer());
  }

  private String nodes(JobId id) {
    Job job = cluster.job(id);
    assertEquals(JobState.RUNNING, job.state(), () -> "waits: " + job.reason());
    List<String> names = new ArrayList<>();
    for (NodeAllocation share : job.allocation().get(0).nodes()) {
      names.add(share.node().value());
    }
    return HostList.of(names).ranged();
  }

  private static JobRequest.Builder sized(int nodes, int cpus) {
    return Fixture.batch()
        .minNodes(nodes)
        .maxNodes(nodes)
        .minCpus(cpus)
        .timeLimitMinutes(60)
        .memoryPerCpu(true)
        .memoryMiB(100);
  }
}

package baton.controller.explain;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.model.ClusterState;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.flag.PartitionFlag;
import baton.controller.model.flag.PrivateDataFlag;
import baton.controller.query.Requester;
import baton.controller.rules.EmulatedRelease;
import baton.protocol.type.Gid;
import baton.protocol.type.JobId;
import baton.protocol.type.Uid;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A job counts as ahead if the scheduler holds others back for it. n1 and n2 are busy. */
class QueuePlacesTest {
  private final Fixture cluster = Fixture.withNodes(3);

  @BeforeEach
  void fillTwoNodes() {
    cluster.configure(config -> config.release("24.11").schedulerType("sched/builtin"));
    cluster.accepted(on("n[1-2]", 2).minCpus(8));
    cluster.schedule();
  }

  @Test
  void aJobWithAChoiceOfOtherNodesIsAhead() {
    cluster.accepted(on("n[1-2]", 1));
    JobId id = cluster.accepted(on("n3", 1));
    int position = position(id);
    cluster.schedule();
    assertEquals(JobState.PENDING, cluster.job(id).state());
    assertEquals(2, position);
  }

  @Test
  void aJobThatNeedsAllOfOtherNodesIsNot() {
    cluster.accepted(on("n[1-2]", 2));
    JobId id = cluster.accepted(on("n3", 1));
    int position = position(id);
    cluster.schedule();
    assertEquals(JobState.RUNNING, cluster.job(id).state());
    assertEquals(1, position);
  }

  @Test
  void jobsOfItsOwnHiddenPartitionAreAheadUnlessJobsArePrivate() {
    List<PartitionName> hidden = List.of(addHiddenPartition());
    cluster.accepted(on("n[1-2]", 2).partitions(hidden));
    JobId id = cluster.accepted(on("n[1-2]", 2).partitions(hidden));
    cluster.schedule();
    assertEquals(2, explain(id, Fixture.ALICE.uid()).queue().get(0).position());

    cluster.configure(config -> config.privateData(PrivateDataFlag.JOBS.bit()));
    assertEquals(List.of(), explain(id, Fixture.ALICE.uid()).queue());
  }

  @Test
  void aJobBehindAnotherHiddenPartitionIsNotCalledTheFirst() {
    cluster.accepted(on("n[1-2]", 2).partitions(List.of(addHiddenPartition())));
    JobId id = cluster.accepted(on("n[1-2]", 2));
    cluster.schedule();
    assertEquals(2, position(id));
    assertEquals(List.of(), explain(id, Fixture.ALICE.uid()).queue());
  }

  /** It has the nodes of main. */
  private PartitionName addHiddenPartition() {
    Partition main = cluster.state().config().partitions().get(0);
    Partition spare =
        main.toBuilder().name(PartitionName.of("spare")).flags(PartitionFlag.HIDDEN.bit()).build();
    cluster.configure(config -> config.partitions(List.of(main, spare)));
    return spare.name();
  }

  private static JobRequest.Builder on(String nodes, int count) {
    return Fixture.batch().requiredNodes(nodes).minNodes(count).maxNodes(count).minCpus(count);
  }

  private int position(JobId id) {
    return explain(id, Uid.ROOT).queue().get(0).position();
  }

  private Explanation explain(JobId id, Uid viewer) {
    ClusterState state = cluster.state();
    Requester requester =
        new Requester(
            viewer,
            Gid.of(viewer.value()),
            viewer.equals(Uid.ROOT),
            EmulatedRelease.of(state.config()),
            0,
            cluster.now());
    return Explainer.of(state, requester, null, cluster.job(id));
  }
}

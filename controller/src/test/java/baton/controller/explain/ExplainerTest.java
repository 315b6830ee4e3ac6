package baton.controller.explain;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.apply.ShardedNode;
import baton.controller.model.ClusterState;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.accounting.TresAmounts;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.flag.PrivateDataFlag;
import baton.controller.query.Requester;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.job.JobSelector;
import baton.controller.rules.limit.LimitedCluster;
import baton.protocol.type.Gid;
import baton.protocol.type.JobId;
import baton.protocol.type.Uid;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ExplainerTest {
  private static final Uid OWNER = Uid.of(2001);

  private final LimitedCluster limited = new LimitedCluster();
  private final Fixture cluster = limited.cluster;

  @Test
  void everyReasonHasASentenceAndARemedy() {
    for (JobReason reason : JobReason.values()) {
      ReasonSentences.Sentence sentence = ReasonSentences.of(reason);
      assertNotNull(sentence, reason + " needs an entry in ReasonSentences");
      assertTrue(sentence.text().endsWith("."), reason.name());
      assertFalse(sentence.remedy().isBlank(), reason.name());
    }
  }

  @Test
  void allConditionsAreNamedAndTheWorstDecides() {
    JobId first = cluster.accepted(job());
    cluster.schedule();
    JobId id =
        cluster.accepted(
            job()
                .dependency("afterok:" + first)
                .beginTime(cluster.now().plusSeconds(7200))
                .minCpus(3));
    limited.qos(one -> one.maxTresPerJob(TresAmounts.of("1=2")).maxJobsPerUser(1));
    limited.account(one -> one.groupJobs(1).groupTres(TresAmounts.of("1=4")));
    limited.partition(one -> one.maxTimeMinutes(5).stateUp(1));

    Explanation answer = explain(id, OWNER);

    assertEquals(
        Map.of(
            "PartitionTimeLimit", Outlook.NEVER,
            "QOSMaxCpuPerJobLimit", Outlook.NEVER,
            "PartitionDown", Outlook.WHEN_OTHERS_ACT,
            "Dependency", Outlook.YES,
            "BeginTime", Outlook.YES,
            "QOSMaxJobsPerUserLimit", Outlook.YES,
            "AssocGrpJobsLimit", Outlook.YES,
            "AssocGrpCpuLimit", Outlook.YES),
        answer.conditions().stream()
            .collect(Collectors.toMap(Condition::reason, Condition::waitingHelps)));
    assertEquals(Outlook.NEVER, answer.waitingHelps());
  }

  @Test
  void aSharedLimitNamesItsUseAndItsUsersUnlessTheyArePrivate() {
    limited.account(one -> one.groupTres(TresAmounts.of("1=3")));
    JobId first = cluster.accepted(job());
    JobId second = cluster.accepted(job());
    cluster.schedule();

    Condition.Limit limit = explain(second, OWNER).conditions().get(0).limit();
    assertEquals(List.of(3L, 2L, 2L), List.of(limit.limit(), limit.used(), limit.needed()));
    assertEquals(List.of(first.toString()), limit.usedBy().get(0).jobs());

    cluster.configure(config -> config.privateData(PrivateDataFlag.USAGE.bit()));
    assertNull(explain(second, OWNER).conditions().get(0).limit().used());
    Condition forStranger = explain(second, Uid.of(2002)).conditions().get(0);
    assertNull(forStranger.limit());
    assertEquals(List.of(), forStranger.details());
  }

  @Test
  void aJobAboveASharedLimitByItselfNeverStarts() {
    limited.account(one -> one.groupTres(TresAmounts.of("1=1")));
    assertEquals(Outlook.NEVER, explain(cluster.accepted(job()), OWNER).waitingHelps());
  }

  @Test
  void aDrainedNodeIsNamedWithItsReasonAsTextUnlessNodesArePrivate() {
    JobId id = cluster.accepted(job().minNodes(2).maxNodes(2));
    Node node = cluster.state().nodes().values().iterator().next();
    cluster.show(state ->
        state.with(node.toBuilder().flags(NodeFlag.DRAIN.bit()).reason("fan\033[2J").build()));

    Explanation answer = explain(id, OWNER);
    assertEquals(Outlook.WHEN_OTHERS_ACT, answer.waitingHelps());
    assertTrue(text(answer).contains(node.name().value() + ": drained (fan?[2J)"), text(answer));

    cluster.configure(config -> config.privateData(PrivateDataFlag.NODES.bit()));
    assertFalse(text(explain(id, OWNER)).contains("fan"));
  }

  @Test
  void aJobOnADrainingNodeIsNoSecondCondition() {
    JobId first = cluster.accepted(job().requiredNodes("n1"));
    cluster.schedule();
    assertNotNull(cluster.job(first).startTime());
    JobId id = cluster.accepted(job().minNodes(2).maxNodes(2));
    cluster.setNode(NodeName.of("n1"), NodeFlag.DRAIN.bit());

    assertEquals(
        List.of("ReqNodeNotAvail"),
        explain(id, OWNER).conditions().stream().map(Condition::reason).toList());
  }

  @ParameterizedTest
  @CsvSource({"shard:1, gpu:2, 1 gpu", "gpu:2, shard:1, 0 shard"})
  void aGpuIsFreeWholeOrInShardsButNotBoth(String held, String asked, String free) {
    ShardedNode.use(cluster, "0x14");
    cluster.accepted(job().tresPerNode("gres:" + held));
    cluster.schedule();
    JobId id = cluster.accepted(job().tresPerNode("gres:" + asked));

    String line = explain(id, OWNER).conditions().get(0).details().get(1);
    assertTrue(line.startsWith("free on") && line.endsWith(", " + free), line);
  }

  @Test
  void jobsAheadAreCountedUnlessJobsArePrivate() {
    List<JobId> ids =
        Stream.generate(() -> cluster.accepted(job().minNodes(2).maxNodes(2).shareMode(0)))
            .limit(3)
            .toList();
    cluster.schedule();

    Explanation last = explain(ids.get(2), OWNER);
    assertEquals(
        List.of("Priority", "Resources"),
        last.conditions().stream().map(Condition::reason).toList());
    assertEquals(2, last.queue().get(0).position());
    assertEquals(ids.get(1).toString(), last.queue().get(0).ahead().get(0).job());
    assertNull(explain(ids.get(0), OWNER).waitingHelps());

    cluster.configure(config -> config.privateData(PrivateDataFlag.JOBS.bit()));
    assertEquals(List.of(), explain(ids.get(2), OWNER).queue());
  }

  @Test
  void theThrottleIsRaisedOnTheArrayBecauseATaskIgnoresIt() {
    JobId array = cluster.accepted(job().arrayIndexes("1-2%1"));
    cluster.schedule();
    // the last waiting task has a record of its own
    assertTrue(
        text(explain(array, OWNER)).contains("JobId=" + array + " ArrayTaskThrottle"),
        text(explain(array, OWNER)));
  }

  @Test
  void anEndedArrayIsExplainedByATaskThatFailed() {
    JobId array = cluster.accepted(job().arrayIndexes("1-2"));
    cluster.schedule();
    JobSelector whole = JobFinder.parse(array.toString()).orElseThrow();
    JobId failed =
        JobFinder.find(cluster.state(), JobFinder.parse(array + "_1").orElseThrow())
            .orElseThrow()
            .id();
    cluster.end(failed, 3 << 8);
    cluster.end(array, 0);
    assertEquals(failed, JobFinder.find(cluster.state(), whole).orElseThrow().id());
  }

  private Explanation explain(JobId id, Uid viewer) {
    ClusterState state = cluster.state();
    Requester requester =
        new Requester(
            viewer,
            Gid.of(viewer.value()),
            false,
            EmulatedRelease.of(state.config()),
            0,
            cluster.now());
    return Explainer.of(state, requester, null, cluster.job(id));
  }

  private static String text(Explanation answer) {
    return new ExplanationText(ZoneOffset.UTC, false).of(answer);
  }

  private static JobRequest.Builder job() {
    return Fixture.batch().minCpus(2).timeLimitMinutes(10).memoryPerCpu(true);
  }
}

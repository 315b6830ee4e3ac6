package baton.controller.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;

import baton.controller.apply.change.Reply;
import baton.controller.command.JobChanges;
import baton.controller.model.Format;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeAllocation;
import baton.controller.model.flag.RequestFlag;
import baton.controller.query.JobView;
import baton.controller.query.Requester;
import baton.protocol.error.SlurmError;
import baton.protocol.type.BitString;
import baton.protocol.type.Gid;
import baton.protocol.type.JobId;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code --nodes=2,4}, on five nodes of four CPUs. */
final class NodeCountsTest {
  private static final Reply INVALID = Reply.rejected(SlurmError.ESLURM_INVALID_NODE_COUNT);

  private final Fixture cluster = Fixture.withNodes(5);

  private static JobRequest.Builder job(String list, int least, int most) {
    return Fixture.batch().nodeCounts(list).minNodes(least).maxNodes(most).minCpus(least);
  }

  private static JobChanges.Builder size(String list, int least, int most) {
    return JobChanges.builder().nodeCounts(list).minNodes(least).maxNodes(most);
  }

  private List<Integer> cpus(JobId id) {
    return cluster.job(id).allocation().stream()
        .flatMap(all -> all.nodes().stream())
        .map(NodeAllocation::cpuCount)
        .toList();
  }

  private int nodesOf(JobRequest.Builder job) {
    JobId id = cluster.accepted(job);
    cluster.schedule();
    return cpus(id).size();
  }

  private void assertNeverRuns(JobRequest.Builder job) {
    assertEquals(
        SlurmError.ESLURM_REQUESTED_NODE_CONFIG_UNAVAILABLE,
        assertInstanceOf(Reply.JobFailed.class, cluster.submit(job.build())).error());
  }

  private String list(JobId id) {
    return cluster.job(id).request().nodeCounts();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {"2,4; 2; 4; 4", "1,3,7; 1; 7; 3", "2,16383; 2; 16383; 2", "1-2,6-9; 1; 9; 2"})
  void itGetsTheLargestThatFits(String list, int least, int most, int nodes) {
    assertEquals(nodes, nodesOf(job(list, least, most)));
  }

  @Test
  void withThreeNodesFreeItTakesTwo() {
    nodesOf(job(null, 2, 2).minCpus(8).tasksPerNode(4));
    assertEquals(2, nodesOf(job("2,4", 2, 4)));
  }

  @Test
  void aSmallerNumberIsTriedWhereEnoughNodesDoNotStandTogether() {
    assertEquals(1, nodesOf(job("1,4", 1, 4).contiguous(true).excludedNodes("n3")));
  }

  @Test
  void tasksPerNodeGoWithTheNumberThatItGets() {
    JobId id = cluster.accepted(job("2,4", 2, 4).tasksPerNode(2));
    cluster.schedule();
    assertEquals(List.of(2, 2, 2, 2), cpus(id));
  }

  @ParameterizedTest
  @CsvSource({"24.11, 1", "24.11, 3", "26.05, 1", "26.05, 3"})
  void itsTasksAreThoseOfItsFewestNodesAndDoNotLimitIt(String release, int each) {
    cluster.configure(config -> config.release(release));
    JobId id = cluster.accepted(job("1,4", 1, 4).tasksPerNode(each));
    cluster.schedule();
    assertEquals(each, cluster.job(id).request().taskCount());
    assertEquals(List.of(each, each, each, each), cpus(id));
  }

  @Test
  void aSpreadJobIsRefusedIfItsTasksAllowNoListedNumber() {
    cluster.configure(config -> config.release("24.11"));
    long spread = RequestFlag.SPREAD.bit();
    // one node lacks the CPUs, and three are more than its two tasks
    assertNeverRuns(job("1,3", 1, 3).tasksPerNode(2).minCpus(6).bitFlags(spread));
    assertEquals(3, nodesOf(job("1,3", 1, 3).tasksPerNode(2).minCpus(6)));
    assertEquals(2, nodesOf(job("1-2,4", 1, 4).tasksPerNode(2).bitFlags(spread)));
  }

  @Test
  void oneThatFindsNoPlaceSaysNothingOfAnotherList() {
    cluster.configure(config -> config.schedulerType("sched/backfill"));
    nodesOf(job(null, 2, 2).minCpus(8).tasksPerNode(4).timeLimitMinutes(60));
    JobId waits = cluster.accepted(job("2,4", 2, 4).minCpus(12).timeLimitMinutes(5));
    JobId fits = cluster.accepted(job("2-4", 2, 4).minCpus(12).timeLimitMinutes(5));
    cluster.schedule();
    assertEquals(List.of(), cpus(waits));
    assertEquals(List.of(4, 4, 4), cpus(fits));
  }

  @Test
  void whatNoListedNumberCouldRunIsRefused() {
    assertNeverRuns(job("2,8", 2, 8).minCpus(12).taskCount(12));
    assertNeverRuns(job("", 2, 4));
    assertNeverRuns(job("1,6", 1, 6).minCpus(5));
    assertEquals(INVALID, cluster.submit(job("2,4", 2, 16_384).build()));
    assertEquals(
        SlurmError.ESLURM_PATHNAME_TOO_LONG,
        ((Reply.Rejected) cluster.submit(job("2,".repeat(40_000) + 4, 2, 4).build())).error());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {
        "4,2,3; 4; 2-4",
        "2-6:2; 6; 2,4",
        "2,4; 3;",
        "2,4; 0;",
        "2-4:0; 4;",
        "2,99999999999; 4;"
      })
  void itIsKeptAsSlurmctldReadsIt(String list, int most, String kept) {
    assertEquals(kept, list(cluster.accepted(job(list, 2, most))));
  }

  @Test
  void itIsShown() {
    JobId id = cluster.accepted(job("2,4", 2, 4));
    Requester requester =
        new Requester(Uid.ROOT, Gid.of(0), true, Release.NEWEST, 0, cluster.now());
    assertEquals(
        BitString.ofIndices(5, 2, 4),
        JobView.of(cluster.state(), cluster.job(id), requester).jobSizes());
  }

  @Test
  void itLastsUntilTheLeastOrTheMostChange() {
    JobId id = cluster.accepted(job("2,4", 2, 4));
    cluster.update(id, size(null, 2, 4));
    assertEquals("2,4", list(id));
    cluster.update(id, size("1,3", 1, 3));
    assertEquals("1,3", list(id));
    cluster.update(id, size(null, 1, 1));
    assertNull(list(id));
  }

  @Test
  void aWrongUpdateIsRefused() {
    JobId id = cluster.accepted(job("2,4", 2, 4));
    assertEquals(INVALID, cluster.update(id, size("2,5", 2, 4)));
    assertEquals("2,4", list(id));
    cluster.schedule();
    assertEquals(
        Reply.rejected(SlurmError.ESLURM_JOB_NOT_PENDING),
        cluster.update(id, JobChanges.builder().nodeCounts("2")));
    JobId other = cluster.accepted(job(null, 2, 0));
    assertEquals(INVALID, cluster.update(other, JobChanges.builder().nodeCounts("2")));
    assertEquals(INVALID, cluster.update(other, size("2", 2, 16_384)));
  }

  @Test
  void anOlderFormatHasNoLists() {
    Fixture old = Fixture.withNodes(5, Format.V4);
    assertNull(old.job(old.accepted(job("2,4", 2, 4))).request().nodeCounts());
  }
}

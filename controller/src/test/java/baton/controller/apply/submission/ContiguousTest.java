package baton.controller.apply.submission;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.apply.change.Reply;
import baton.controller.command.JobChanges;
import baton.controller.model.JobRequest;
import baton.controller.model.flag.RequestFlag;
import baton.protocol.error.SlurmError;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import java.util.List;
import org.junit.jupiter.api.Test;

/** {@code --contiguous}, on four nodes of four CPUs. */
final class ContiguousTest {
  private final Fixture cluster = Fixture.withNodes(4);

  private JobRequest.Builder job(String release, int nodes) {
    cluster.configure(config -> config.release(release));
    return Fixture.batch().contiguous(true).minNodes(nodes).minCpus(nodes).taskCount(NoVal.NO_VAL);
  }

  private List<String> nodesOf(JobId id) {
    cluster.schedule();
    return cluster.job(id).allocation().get(0).nodes().stream()
        .map(share -> share.node().value())
        .toList();
  }

  @Test
  void theNodesBetweenRequiredOnesAreRequiredToo() {
    JobRequest.Builder request = job("22.05", 2).requiredNodes("n3,n1");
    assertEquals(List.of("n1", "n2", "n3"), nodesOf(cluster.accepted(request)));
    assertEquals(
        Reply.rejected(SlurmError.ESLURM_INVALID_NODE_COUNT),
        cluster.submit(request.maxNodes(2).build()));
  }

  @Test
  void laterReleasesChooseAmongThem() {
    assertEquals(
        List.of("n2", "n3"), nodesOf(cluster.accepted(job("24.11", 2).requiredNodes("n2,n4"))));
  }

  @Test
  void anUpdatedListKeepsItsGap() {
    JobId id = cluster.accepted(job("24.11", 2).requiredNodes("n2,n4"));
    cluster.update(id, JobChanges.builder().requiredNodes("n1,n3"));
    assertEquals(List.of("n1", "n3"), nodesOf(id));
  }

  @Test
  void spreadJobExcusesNoGapUnderSelectLinear() {
    JobRequest spread =
        job("26.05", 3).excludedNodes("n2").bitFlags(RequestFlag.SPREAD.bit()).build();
    cluster.configure(config -> config.selectType("select/linear"));
    assertEquals(
        new Reply.JobFailed(JobId.of(1), SlurmError.ESLURM_REQUESTED_NODE_CONFIG_UNAVAILABLE, null),
        cluster.submit(spread));
  }

  @Test
  void aJobThatNoRunOfNodesHoldsIsRefused() {
    SlurmError unfit = SlurmError.ESLURM_REQUESTED_NODE_CONFIG_UNAVAILABLE;
    assertEquals(
        new Reply.JobFailed(JobId.of(1), unfit, null),
        cluster.submit(job("22.05", 3).excludedNodes("n2").build()));
    assertEquals(
        new Reply.JobFailed(JobId.of(2), unfit, null),
        cluster.submit(job("22.05", 1).maxNodes(0).minCpus(9).excludedNodes("n2").build()));
    assertEquals(
        List.of("n3", "n4"), nodesOf(cluster.accepted(job("22.05", 2).excludedNodes("n2"))));
  }
}

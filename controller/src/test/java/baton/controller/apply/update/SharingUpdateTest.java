package baton.controller.apply.update;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.command.JobChanges;
import baton.controller.command.UpdateJob;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.Partition;
import baton.controller.model.flag.PartitionFlag;
import baton.controller.model.flag.ShareMode;
import baton.controller.rules.partition.ShownSharing;
import baton.protocol.type.JobId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code scontrol update OverSubscribe=}, on a node of four cores. */
final class SharingUpdateTest {
  private final Fixture cluster = Fixture.withNodes(1);

  private JobId changed(JobRequest.Builder request) {
    JobId job = cluster.accepted(request);
    update(job, JobChanges.builder().shareMode(0));
    return job;
  }

  private void update(JobId job, JobChanges.Builder changes) {
    cluster.apply(
        UpdateJob.builder()
            .time(cluster.now())
            .caller(Fixture.ROOT)
            .jobId(job)
            .changes(changes.build())
            .build());
  }

  @Test
  void aJobThatSharesNoCoreRunsBesideOthers() {
    JobId other = cluster.accepted(Fixture.batch());
    JobId apart = changed(Fixture.batch());
    cluster.schedule();
    assertEquals(JobState.RUNNING, cluster.job(other).state());
    assertEquals(JobState.RUNNING, cluster.job(apart).state());
    ShownSharing shown = new ShownSharing(cluster.job(apart).request(), null);
    assertEquals("NO", shown.sharedWord());
    assertEquals("NO", shown.exclusiveWord());
  }

  @ParameterizedTest
  @ValueSource(ints = {ShareMode.SHARED, ShareMode.FOR_USER, ShareMode.FOR_LABEL})
  void anExclusivePartitionOverridesTheWishToShare(int wish) {
    cluster.configure(config ->
        config.partitions(
            config.build().partitions().stream()
                .map(one -> one.toBuilder().maxShare(0).build())
                .toList()));
    JobId job = cluster.accepted(Fixture.batch().shareMode(wish));
    ShownSharing shown = ShownSharing.of(cluster.state(), cluster.job(job));
    assertEquals("NO", shown.sharedWord());
    assertEquals("NODE", shown.exclusiveWord());
  }

  @ParameterizedTest
  @ValueSource(ints = {ShareMode.ALONE, ShareMode.FOR_USER})
  void forceOverridesTheWishNotToShare(int wish) {
    cluster.configure(config ->
        config.partitions(
            config.build().partitions().stream()
                .map(one -> one.toBuilder().maxShare(0x8002).build())
                .toList()));
    JobId job = cluster.accepted(Fixture.batch().shareMode(wish));
    cluster.schedule();
    assertEquals("YES", ShownSharing.of(cluster.state(), cluster.job(job)).sharedWord());
  }

  @Test
  void from2311ForceCountsAsAJobsOwnWishOnlyOnceItStarts() {
    cluster.configure(config ->
        config
            .release("23.11")
            .partitions(
                config.build().partitions().stream()
                    .map(one -> one.toBuilder().maxShare(0x8002).build())
                    .toList()));
    JobId job = cluster.accepted(Fixture.batch());
    assertEquals("OK", ShownSharing.of(cluster.state(), cluster.job(job)).oversubscribeWord());
    cluster.schedule();
    assertEquals("YES", ShownSharing.of(cluster.state(), cluster.job(job)).oversubscribeWord());
  }

  @Test
  void anExclusiveOneStaysSo() {
    JobId job = changed(Fixture.batch().shareMode(ShareMode.ALONE));
    assertEquals(ShareMode.ALONE, cluster.job(job).request().shareMode());
  }

  @Test
  void aRunningJobKeepsTheSharingOfItsStart() {
    setMaxShare(0);
    JobId job = cluster.accepted(Fixture.batch());
    cluster.schedule();
    setMaxShare(1);
    assertEquals("NODE", ShownSharing.of(cluster.state(), cluster.job(job)).exclusiveWord());
  }

  @ParameterizedTest
  @CsvSource({"22.05, NO", "24.11, YES"})
  void aTrialSettlesTheSharingUntilThatIsUpdated(String release, String settled) {
    cluster.configure(config -> config.release(release));
    setMaxShare(0);
    JobId job = cluster.accepted(Fixture.batch().shareMode(ShareMode.SHARED));
    for (int cpus = 2; cpus <= 3; cpus++) {
      update(job, JobChanges.builder().minCpus(cpus));
      assertEquals(0, cluster.job(job).trialNodes());
      assertEquals(settled, ShownSharing.of(cluster.state(), cluster.job(job)).sharedWord());
    }
    update(job, JobChanges.builder().shareMode(ShareMode.SHARED));
    assertEquals("YES", ShownSharing.of(cluster.state(), cluster.job(job)).sharedWord());
  }

  private void setMaxShare(int most) {
    cluster.configure(config ->
        config.partitions(
            config.build().partitions().stream()
                .map(one -> one.toBuilder().maxShare(most).build())
                .toList()));
  }

  @Test
  void aJobShowsItsPartitionsExclusiveTopo() {
    Partition partition = Partition.builder().flags(PartitionFlag.EXCLUSIVE_TOPOLOGY.bit()).build();
    assertEquals("TOPO", new ShownSharing(Fixture.batch().build(), partition).sharedWord());
  }
}

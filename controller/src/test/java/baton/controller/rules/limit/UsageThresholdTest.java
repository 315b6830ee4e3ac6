package baton.controller.rules.limit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import baton.controller.apply.Fixture;
import baton.controller.apply.change.Reply;
import baton.controller.command.SubmitJob;
import baton.controller.model.JobReason;
import baton.controller.model.JobState;
import baton.controller.model.flag.QosFlag;
import baton.protocol.error.SlurmError;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import org.junit.jupiter.api.Test;

/** A QOS with EnforceUsageThreshold keeps a job out as a partition's limits do. */
final class UsageThresholdTest {
  private final LimitedCluster limited = new LimitedCluster();
  private final Fixture cluster = limited.cluster;

  private void enforce(double threshold) {
    limited.qos(qos -> qos.flags(QosFlag.ENFORCE_USAGE_THRESHOLD.bit()).usageThreshold(threshold));
  }

  private JobReason planned() {
    JobId id = cluster.accepted(Fixture.batch());
    cluster.schedule();
    return cluster.job(id).reason();
  }

  @Test
  void aReachedThresholdLetsAJobStart() {
    enforce(0.5);
    JobId id = cluster.accepted(Fixture.batch());
    cluster.schedule();
    assertEquals(JobState.RUNNING, cluster.job(id).state());
  }

  @Test
  void nobodyReachesAnUnsetThreshold() {
    enforce(NoVal.INFINITE);
    assertEquals(JobReason.QOS_USAGE_THRESHOLD, planned());
  }

  @Test
  void itComesBeforeLimitsOnJobs() {
    enforce(2);
    limited.alice(alice -> alice.maxJobs(0));
    assertEquals(JobReason.QOS_USAGE_THRESHOLD, planned());
  }

  @Test
  void itAppliesWithoutEnforcedLimits() {
    enforce(2);
    limited.configure(config -> config.accountingStorageEnforce(0));
    assertEquals(JobReason.QOS_USAGE_THRESHOLD, planned());
  }

  @Test
  void enforcePartLimitsRefusesTheJob() {
    enforce(2);
    limited.configure(config -> config.enforcePartLimits(1));
    SubmitJob command =
        SubmitJob.builder()
            .time(cluster.now())
            .caller(Fixture.ALICE)
            .request(Fixture.batch().build())
            .build();
    assertEquals(
        SlurmError.ESLURM_REQUESTED_PART_CONFIG_UNAVAILABLE,
        assertInstanceOf(Reply.JobFailed.class, cluster.apply(command).reply()).error());
  }
}

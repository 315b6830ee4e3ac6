package baton.controller.apply.update;

import static baton.controller.apply.update.AccountedCluster.HIGH;
import static baton.controller.apply.update.AccountedCluster.NORMAL;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import baton.controller.apply.Fixture;
import baton.controller.command.AccountingChanged;
import baton.controller.command.JobChanges;
import baton.controller.model.JobReason;
import baton.controller.model.JobState;
import baton.controller.query.JobView;
import baton.controller.query.Requester;
import baton.controller.rules.accounting.JobQos;
import baton.protocol.type.Gid;
import baton.protocol.type.JobId;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Jobs whose QOS their association does not have, or not any more. */
final class WithdrawnQosTest {
  private final AccountedCluster accounted = new AccountedCluster();
  private final Fixture cluster = accounted.cluster;

  @Test
  void aJobWaitsUntilItsQosIsGivenBack() {
    JobId job = cluster.accepted(Fixture.batch().qos("high"));
    JobId array = cluster.accepted(Fixture.batch().qos("high").arrayIndexes("1-2"));
    accounted.allow(NORMAL);
    cluster.schedule();
    assertEquals(JobReason.INVALID_QOS, cluster.job(job).reason());
    assertEquals(JobReason.INVALID_QOS, cluster.job(array).reason());
    assertNull(cluster.job(job).eligibleTime());
    accounted.allow(NORMAL, HIGH);
    cluster.schedule();
    assertEquals(JobState.RUNNING, cluster.job(job).state());
    assertEquals(JobState.RUNNING, cluster.job(array).state());
  }

  @Test
  void aJobOfADeletedQosWaitsEvenIfOnlyLimitsAreEnforced() {
    cluster.configure(config -> config.accountingStorageEnforce(0x3));
    JobId deleted = cluster.accepted(Fixture.batch().qos("high"));
    JobId foreign = cluster.accepted(Fixture.batch().qos("secret"));
    cluster.apply(
        AccountingChanged.builder().time(cluster.now()).removedQos(List.of(HIGH)).build());
    cluster.schedule();
    assertEquals(JobReason.INVALID_QOS, cluster.job(deleted).reason());
    assertEquals(JobState.RUNNING, cluster.job(foreign).state());
  }

  @Test
  void ofSeveralItStartsWithOneThatIsLeft() {
    JobId job = cluster.accepted(Fixture.batch().qos("high,normal"));
    accounted.allow(NORMAL);
    cluster.schedule();
    assertEquals(JobState.RUNNING, cluster.job(job).state());
    assertEquals(NORMAL, cluster.job(job).qosId());
  }

  @Test
  void whatAnOperatorGaveServes() {
    JobId job = cluster.accepted(Fixture.batch());
    JobId listed = cluster.accepted(Fixture.batch());
    accounted.byRoot(job, JobChanges.builder().qos("secret"));
    accounted.byRoot(listed, JobChanges.builder().qos("normal,secret"));
    accounted.allow(HIGH);
    cluster.schedule();
    assertEquals(JobState.RUNNING, cluster.job(job).state());
    assertEquals(JobState.RUNNING, cluster.job(listed).state());
  }

  @Test
  void aJobThatRunsWithoutAQosShowsAnEmptyName() {
    cluster.configure(config -> config.accountingStorageEnforce(0));
    JobId job = cluster.accepted(Fixture.batch().qos("nowhere"));
    cluster.schedule();
    Requester asker = new Requester(Uid.of(0), Gid.of(0), true, Release.NEWEST, 0, cluster.now());
    assertEquals("", JobView.of(cluster.state(), cluster.job(job), asker).qos());
    assertNull(JobQos.name(cluster.state(), cluster.job(job)));
  }

  @Test
  void anOperatorMayGiveAJobItsOwnAgain() {
    JobId job = cluster.accepted(Fixture.batch().qos("high"));
    accounted.allow(NORMAL);
    accounted.byRoot(job, JobChanges.builder().qos("high"));
    cluster.schedule();
    assertEquals(JobState.RUNNING, cluster.job(job).state());
  }

  @Test
  void aPendingJobShowsItsQosAsItWasWritten() {
    JobId job = cluster.accepted(Fixture.batch().qos("HIGH"));
    Requester asker = new Requester(Uid.of(0), Gid.of(0), true, Release.NEWEST, 0, cluster.now());
    assertEquals("HIGH", JobView.of(cluster.state(), cluster.job(job), asker).qos());
    accounted.byRoot(job, JobChanges.builder().qos("High"));
    assertEquals("HIGH", JobView.of(cluster.state(), cluster.job(job), asker).qos());
    cluster.schedule();
    assertEquals("high", JobView.of(cluster.state(), cluster.job(job), asker).qos());
  }
}

package baton.controller.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which changes of --conf-lines need --force. */
final class ConfLinesChangeTest {
  private final Fixture cluster = Fixture.withNodes(1);

  @ParameterizedTest
  @CsvSource({
    "SlurmctldPort=6820-6823, true, true",
    "KillWait=5 slurmuser = other, true, true",
    "ClusterName=other, true, true",
    "JobContainerType=job_container/tmpfs, false, true",
    "SelectType=select/linear, false, true",
    "SlurmdPort=7003, false, true",
    "NodeName=DEFAULT Port=7003, false, true",
    "SlurmdSpoolDir=/var/spool/slurmd, false, true",
    "SlurmctldPort=\"6817\", false, false",
    "AccountingStoragePort=7000 # SlurmdPort=7003, false, false"
  })
  void addingAndRemovingALineAreAlike(String line, boolean whileIdle, boolean whileRunning) {
    cluster.accepted(Fixture.batch());
    assertEquals(whileIdle, isRefused(null, line));
    cluster.schedule();
    assertEquals(whileRunning, isRefused(null, line));
    assertEquals(whileRunning, isRefused(line, ""));
    assertFalse(isRefused(line, line + "\r\nOverTimeLimit=5"));
  }

  @Test
  void aPartitionStaysWhileItHasJobs() {
    String used = "PartitionName=" + cluster.job(cluster.accepted(Fixture.batch())).partition();
    String both = used + "\nPartitionName=empty";
    assertFalse(isRefused(both, used));
    assertTrue(isRefused(both, "PartitionName=empty"));
  }

  private boolean isRefused(String before, String after) {
    return new ConfLinesChange(before, after).refusal(cluster.state()).isPresent();
  }
}

package baton.controller.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.model.ArrayIndex;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.protocol.type.JobId;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Arrays with {@code --bb} or {@code aftercorr}, on a cluster without a burst buffer plugin. */
class StagedTasksTest {
  private final Fixture cluster = Fixture.withNodes(2);

  @Test
  void eachTaskOfASmallArrayHasARecord() {
    JobId id = cluster.accepted(Fixture.batch().arrayIndexes("0-2").burstBuffer("one"));
    assertEquals(
        List.of(JobId.of(id.value() + 1), JobId.of(id.value() + 2), id),
        cluster.state().arrays().tasksOf(id));
    assertNull(cluster.job(id).arrayPendingTasks());
    StateAudit.check(cluster.state());
  }

  @Test
  void tenPendingTasksHaveRecordsWhileOthersStart() {
    JobId id = cluster.accepted(Fixture.batch().arrayIndexes("0-99%2").burstBuffer("one"));
    assertEquals(10, cluster.state().arrays().size(id));
    cluster.schedule();
    ArrayIndex.Counts counts = cluster.state().arrays().counts(id);
    assertEquals(2, counts.running());
    assertEquals(10, counts.pending());
    StateAudit.check(cluster.state());
  }

  @Test
  void theOnlyTaskOfAnArrayWithAftercorrIsNoLongerARange() {
    JobId first = cluster.accepted(Fixture.batch());
    JobId id = cluster.accepted(after(first).arrayIndexes("5"));
    assertNull(cluster.job(id).arrayPendingTasks());
    assertEquals(5, cluster.job(id).arrayTaskId());
    cluster.schedule();
    assertEquals(JobReason.DEPENDENCY, cluster.job(id).reason());
    cluster.end(first, 0);
    cluster.schedule();
    assertEquals(JobState.RUNNING, cluster.job(id).state());
    StateAudit.check(cluster.state());
  }

  @Test
  void tenTasksWithAftercorrHaveRecordsWhileOthersStart() {
    JobId first = cluster.accepted(Fixture.batch().arrayIndexes("0-99%1"));
    JobId id = cluster.accepted(after(first).arrayIndexes("0-99"));
    assertEquals(10, cluster.state().arrays().size(id));
    cluster.schedule();
    cluster.end(cluster.state().arrays().tasksOf(first).getFirst(), 0);
    cluster.schedule();
    ArrayIndex.Counts counts = cluster.state().arrays().counts(id);
    assertEquals(1, counts.running());
    assertEquals(10, counts.pending());
    StateAudit.check(cluster.state());
  }

  @Test
  void tasksOfASingletonDoNotWaitForEachOther() {
    JobId first = cluster.accepted(Fixture.batch().name("first").arrayIndexes("0-2%1"));
    JobId id =
        cluster.accepted(
            Fixture.batch().arrayIndexes("0-2").dependency("singleton,aftercorr:" + first.value()));
    cluster.schedule();
    cluster.end(cluster.state().arrays().tasksOf(first).getFirst(), 0);
    cluster.schedule();
    JobId task = cluster.state().arrays().task(id, 0).orElseThrow();
    assertEquals(JobState.RUNNING, cluster.job(task).state());
    StateAudit.check(cluster.state());
  }

  @Test
  void neitherDoThoseWithABurstBuffer() {
    JobRequest.Builder array = Fixture.batch().arrayIndexes("0-1").burstBuffer("one");
    JobId id = cluster.accepted(array.dependency("singleton"));
    cluster.schedule();
    assertEquals(2, cluster.state().arrays().running(id));
  }

  @Test
  void tasksOfASingletonWaitForAnEarlierNamesake() {
    cluster.accepted(Fixture.batch());
    JobRequest.Builder array = Fixture.batch().arrayIndexes("0-1").burstBuffer("one");
    JobId id = cluster.accepted(array.dependency("singleton"));
    cluster.schedule();
    assertEquals(2, cluster.state().arrays().counts(id).pending());
  }

  private static JobRequest.Builder after(JobId other) {
    return Fixture.batch().dependency("aftercorr:" + other.value());
  }

  @Test
  void anotherArrayStaysOneRecord() {
    JobId id = cluster.accepted(Fixture.batch().arrayIndexes("0-2"));
    assertTrue(cluster.state().arrays().tasksOf(id).isEmpty());
  }
}

package baton.controller.growth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.command.Command;
import baton.controller.command.JobChanges;
import baton.controller.command.SignalJob;
import baton.controller.command.UpdateJob;
import baton.controller.model.JobRequest;
import baton.protocol.type.JobId;
import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * What a command allocates for each task that it gives a record. {@link EventGrowthTest} counts a
 * copy of a record or of an array's bitmap as one call, whatever its size.
 */
final class ArraySplitCostTest {
  private static final JobId ARRAY = JobId.of(1);
  private static final int TASKS = 1000;
  private static final int SMALL = 2 * TASKS;
  private static final int LARGE = 400_000;
  private static final int SIGKILL = 9;
  private static final long MOST_BYTES = 26_000;

  @Test
  void aHeldTaskCostsFewCopiesOfItsRecord() {
    Fixture cluster = withArray(LARGE);
    long bytes = bytesPerTask(cluster, update(cluster, JobChanges.builder().priority(0)));
    assertTrue(bytes < MOST_BYTES, bytes + " bytes for each task");
  }

  @Test
  void updatedTasksShareTheirRequest() {
    Fixture cluster = withArray(SMALL);
    cluster.apply(update(cluster, JobChanges.builder().timeLimitMinutes(5)));
    List<JobId> tasks = cluster.state().arrays().tasksOf(ARRAY);
    JobRequest first = cluster.job(tasks.get(0)).request();
    assertEquals(5, first.timeLimitMinutes());
    tasks.forEach(id -> assertSame(first, cluster.job(id).request()));
  }

  /** The dependent array's record is stored for each task: its bitmap is read and written. */
  @Test
  void aCorrespondingTaskCostsTwoCopiesOfTheBitmap() {
    double copies = (bytesPerCancelled(LARGE) - bytesPerCancelled(SMALL)) / (LARGE / 8.0);
    assertTrue(copies < 2.5, copies + " copies for each task");
  }

  private static long bytesPerCancelled(int size) {
    Fixture cluster = withArray(size);
    cluster.accepted(array(size).dependency("aftercorr:" + ARRAY));
    cluster.apply(update(cluster, JobChanges.builder().priority(0)));
    return bytesPerTask(
        cluster,
        SignalJob.builder()
            .time(cluster.now())
            .caller(Fixture.ALICE)
            .jobId(ARRAY)
            .arrayTasks("1-" + TASKS)
            .signal(SIGKILL)
            .build());
  }

  private static Fixture withArray(int size) {
    Fixture cluster = Events.cluster(1);
    cluster.accepted(array(size));
    return cluster;
  }

  private static JobRequest.Builder array(int size) {
    return Fixture.batch().arrayIndexes("0-" + (size - 1));
  }

  private static UpdateJob update(Fixture cluster, JobChanges.Builder changes) {
    return UpdateJob.builder()
        .time(cluster.now())
        .caller(Fixture.ROOT)
        .jobId(ARRAY)
        .arrayTasks("1-" + TASKS)
        .changes(changes.build())
        .build();
  }

  private static long bytesPerTask(Fixture cluster, Command command) {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    Runnable event = Events.command(cluster, command);
    event.run(); // loads the classes
    long before = threads.getCurrentThreadAllocatedBytes();
    event.run();
    return (threads.getCurrentThreadAllocatedBytes() - before) / TASKS;
  }
}

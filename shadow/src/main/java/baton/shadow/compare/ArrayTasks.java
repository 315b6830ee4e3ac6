package baton.shadow.compare;

import baton.controller.model.Job;
import baton.controller.model.job.ArrayTask;
import baton.controller.rules.job.JobArrays;
import baton.controller.rules.job.JobLifecycle;
import baton.protocol.type.JobId;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Tasks of arrays as jobs of their own. slurmctld gives a task an id when it starts it, which is
 * too late for who may start it earlier: here each has one from the beginning. For one thread.
 */
final class ArrayTasks {
  /** Of one array at a time: the others come when these have started. */
  static final int MOST = 200;

  /** Of all arrays together, unless there are more arrays than that. */
  private static final int MOST_OF_ALL = 50_000;

  /** Beyond slurmctld's own. */
  private static final long FIRST_ID = 1L << 31;

  private final Map<ArrayTask, JobId> ids = new HashMap<>();
  private final Map<JobId, ArrayTask> tasks = new HashMap<>();
  private long next = FIRST_ID;

  /** A job's id here. */
  JobId idOf(Job job) {
    return JobArrays.isPart(job) && JobArrays.isTask(job)
        ? idOf(new ArrayTask(job.arrayJobId(), job.arrayTaskId()))
        : job.id();
  }

  private JobId idOf(ArrayTask task) {
    JobId known = ids.get(task);
    if (known == null) {
      known = JobId.of(next++);
      ids.put(task, known);
      tasks.put(known, task);
    }
    return known;
  }

  /** Jobs by their ids here; of arrays whose tasks wait, some of them. */
  SortedMap<JobId, Job> apart(Collection<Job> jobs) {
    long arrays =
        jobs.stream().filter(JobArrays::isUnsplit).filter(JobLifecycle::isPending).count();
    long each = Math.max(1, Math.min(MOST, MOST_OF_ALL / Math.max(1, arrays)));
    TreeMap<JobId, Job> apart = new TreeMap<>();
    for (Job job : jobs) {
      if (!JobArrays.isUnsplit(job)) {
        JobId id = idOf(job);
        apart.put(id, id.equals(job.id()) ? job : job.toBuilder().id(id).build());
      } else if (JobLifecycle.isPending(job)) {
        BitSet tasks = job.arrayPendingTasks().toBitSet();
        int task = tasks.nextSetBit(0);
        for (int i = 0; i < each && task >= 0; i++) {
          JobId id = idOf(new ArrayTask(job.arrayJobId(), task));
          apart.put(id, job.toBuilder().id(id).arrayTaskId(task).arrayPendingTasks(null).build());
          task = tasks.nextSetBit(task + 1);
        }
      }
    }
    return apart;
  }

  /** No such job will be asked for again. */
  void forget(JobId id) {
    ids.remove(tasks.remove(id));
  }

  /** As users know a job. */
  static String name(Job job) {
    return JobArrays.isPart(job) && JobArrays.isTask(job)
        ? job.arrayJobId() + "_" + job.arrayTaskId()
        : job.id().toString();
  }
}

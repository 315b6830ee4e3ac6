package baton.controller.rules.job;

import baton.controller.model.Job;
import baton.controller.model.JobState;
import baton.controller.model.flag.JobFlag;
import baton.protocol.type.JobId;
import java.util.BitSet;
import java.util.List;
import java.util.Map;

/** A job's id, state and owner as squeue prints them. */
public final class JobWords {
  private static final int LONGEST_TASK_LIST = 64;

  /** The first of these flags that is set hides the base state. */
  private static final List<Map.Entry<JobFlag, String>> FLAGS =
      List.of(
          Map.entry(JobFlag.COMPLETING, "COMPLETING"),
          Map.entry(JobFlag.CONFIGURING, "CONFIGURING"),
          Map.entry(JobFlag.RESIZING, "RESIZING"),
          Map.entry(JobFlag.REQUEUE, "REQUEUED"),
          Map.entry(JobFlag.REQUEUE_HOLD, "REQUEUE_HOLD"),
          Map.entry(JobFlag.SPECIAL_EXIT, "SPECIAL_EXIT"),
          Map.entry(JobFlag.STOPPED, "STOPPED"),
          Map.entry(JobFlag.REVOKED, "REVOKED"),
          Map.entry(JobFlag.RESERVATION_DELETED, "RESV_DEL_HOLD"),
          Map.entry(JobFlag.SIGNALING, "SIGNALING"));

  private JobWords() {}

  /**
   * Names no task but the record's own. When its last tasks are cancelled by number, an array's
   * record forgets them, and is {@code 7_[]}: {@code 7} would name those that run too.
   */
  public static String id(Job job) {
    if (JobArrays.isTask(job)) {
      return job.arrayJobId() + "_" + job.arrayTaskId();
    }
    if (JobArrays.isUnsplit(job)) {
      return id(job.arrayJobId(), job.arrayPendingTasks().toBitSet());
    }
    return HetGroups.isComponent(job)
        ? HetGroups.leaderOf(job) + "+" + job.hetOffset()
        : job.id().toString();
  }

  /** Some tasks of an array. No command accepts a list that is empty or was cut short. */
  public static String id(JobId array, BitSet tasks) {
    return array + "_[" + JobArrays.text(tasks, LONGEST_TASK_LIST) + "]";
  }

  public static String state(Job job) {
    return state(job.state(), job.stateFlags());
  }

  /** The same for a base state and bits of {@link JobFlag}. */
  public static String state(JobState state, long flags) {
    if (flags != 0) {
      for (Map.Entry<JobFlag, String> flag : FLAGS) {
        if (flag.getKey().isIn(flags)) {
          return flag.getValue();
        }
      }
    }
    return state(state);
  }

  /** A base state's name, whatever the job's flags. */
  public static String state(JobState state) {
    return state == JobState.COMPLETE ? "COMPLETED" : state.name();
  }

  /** The name was looked up at submission, so showing it never waits for the name service. */
  public static String user(Job job) {
    String name = job.request().userName();
    return name == null ? Long.toString(job.request().userId().value()) : name;
  }
}

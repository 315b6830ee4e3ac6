package baton.controller.apply.notice;

import baton.controller.apply.array.ArrayRecords;
import baton.controller.apply.change.Change;
import baton.controller.apply.change.JobRule;
import baton.controller.apply.change.JobTransition;
import baton.controller.model.ArrayIndex;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.rules.job.JobArrays;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.job.JobWords;
import baton.protocol.type.JobId;
import java.util.ArrayList;
import java.util.List;

/** Mail about an array as a whole: its first start, and, when all tasks have ended, how. */
final class ArrayMail {
  /** slurm.h MAIL_ARRAY_TASKS. */
  private static final int ARRAY_TASKS = 0x200;

  private ArrayMail() {}

  /** True for what is told of an array as a whole. */
  static boolean isOfWhole(Job job) {
    return JobArrays.isPart(job) && (job.request().mailType() & ARRAY_TASKS) == 0;
  }

  /** Tells what a command has done to an array. */
  static void update(Change change, JobId array, List<JobTransition> transitions) {
    if (!hadBegun(change.before(), array)) {
      transitions.stream()
          .filter(JobTransition::starts)
          .findFirst()
          .ifPresent(first -> Mail.send(change, first.to(), MailMessage.Type.BEGIN));
    }
    if (transitions.stream().anyMatch(JobTransition::ends)) {
      ended(change, array);
    }
  }

  /** True if a task had started or ended. */
  private static boolean hadBegun(ClusterState before, JobId array) {
    Job head = before.jobs().get(array).orElse(null);
    return head != null
        && (head.arrayForgottenTasks() > 0
            || !JobLifecycle.isPending(head)
            || before.arrays().counts(array).pending() < before.arrays().size(array));
  }

  /** Tells how the tasks ended, if all have. */
  static void ended(Change change, JobId array) {
    Job head = change.job(array);
    ArrayIndex.Counts tasks = change.arrays().counts(array);
    if (head == null || tasks.pending() + tasks.running() > 0) {
      return;
    }
    boolean tellsOfKills = change.follows(JobRule.MAIL_FOLLOWS_TRANSITIONS);
    List<Long> statuses = new ArrayList<>();
    for (JobId id : ArrayRecords.all(change, head.id())) {
      Job task = change.job(id);
      if (!JobLifecycle.isFinished(task)) {
        return;
      }
      statuses.add(tellsOfKills ? JobArrays.endStatus(task) : task.exitCode());
    }
    if (head.arrayForgottenTasks() > 0) {
      statuses.add(head.arrayLowestExit());
      statuses.add(head.arrayHighestExit());
    }
    long lowest = statuses.stream().mapToLong(Long::longValue).min().orElse(0);
    long highest = statuses.stream().mapToLong(Long::longValue).max().orElse(0);
    boolean failed = signal(highest) == 0 && exitCode(highest) != 0;
    MailMessage.Type type =
        failed && MailMessage.Type.FAIL.isWanted(head)
            ? MailMessage.Type.FAIL
            : MailMessage.Type.END;
    if (type.isWanted(head)) {
      tell(change, head, type, lowest, highest);
    }
  }

  private static void tell(
      Change change, Job head, MailMessage.Type type, long lowest, long highest) {
    List<String> environment = MailMessage.environment(change, head, type, true);
    if (change.follows(JobRule.SCRIPTS_KNOW_ALL_OF_A_JOB)) {
      // the subject of an array has no time
      MailMessage.time(change, head, type, environment);
    }
    String how;
    if (signal(lowest) == 0 && signal(highest) == 0) {
      boolean mixed = exitCode(lowest) == 0 && exitCode(highest) > 0;
      String state = mixed ? "Mixed" : JobWords.state(head.state());
      how = state + ", ExitCode [" + exitCode(lowest) + "-" + exitCode(highest) + "]";
      environment.add("SLURM_JOB_EXIT_CODE_MIN=" + exitCode(lowest));
      environment.add("SLURM_JOB_EXIT_CODE_MAX=" + exitCode(highest));
    } else if (signal(highest) != 0) {
      how = "Mixed, MaxSignal [" + signal(highest) + "]";
      environment.add("SLURM_JOB_TERM_SIGNAL_MAX=" + signal(highest));
    } else {
      how = "Mixed, MaxExitCode [" + exitCode(highest) + "]";
      environment.add("SLURM_JOB_EXIT_CODE_MAX=" + exitCode(highest));
    }
    String subject = who(head) + " " + type.words() + ", " + how;
    MailMessage.owe(change, head, subject, environment);
  }

  /** How a mail names the whole array that a record is part of. */
  static String who(Job job) {
    JobId array = job.arrayJobId();
    String name = job.request().name() == null ? "(null)" : job.request().name();
    return "Slurm Array Summary Job_id=" + array + "_* (" + array + ") Name=" + name;
  }

  private static long exitCode(long status) {
    return (status >> 8) & 0xff;
  }

  private static long signal(long status) {
    return status & 0x7f;
  }
}

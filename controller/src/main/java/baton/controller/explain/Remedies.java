package baton.controller.explain;

import baton.controller.model.Job;
import baton.controller.model.resource.Licenses;
import baton.controller.rules.job.Cron;
import baton.controller.rules.job.JobArrays;
import java.util.stream.Collectors;

/**
 * Fills in the placeholders of a remedy for one job. No remedy says "cancel it" or "submit it": to
 * cancel an array and submit it again would kill some tasks and run others twice.
 */
final class Remedies {
  /** The id by which a command reaches this record and no other. */
  static final String JOB = "{job}";

  /** The id of the job's array. */
  static final String ARRAY = "{array}";

  /** What to cancel. */
  static final String WHAT_WAITS = "{waiting}";

  /** What to submit again. */
  static final String THE_SAME = "{same}";

  /** All of the job's licenses, because an update replaces the whole list. */
  static final String LICENSES = "{licenses}";

  /** What to choose in order to escape a limit that an account or a QOS may have. */
  static final String ACCOUNT_OR_QOS = "{account or QOS}";

  /** The same for a limit that only a QOS has. */
  static final String QOS = "{QOS}";

  private static final int LONGEST_TASK_LIST = 1000;

  private Remedies() {}

  /** A limit of the partition's QOS follows a job to other accounts and QOS. */
  static String forPartitionQos(String remedy) {
    return remedy.replace(ACCOUNT_OR_QOS, "partition").replace(QOS, "partition");
  }

  static String addressed(String remedy, Job job) {
    if (Cron.isOf(job) && remedy.contains(JOB)) {
      return "A scrontab job cannot be updated. To edit its entry: scrontab";
    }
    boolean ofArray = JobArrays.isPart(job);
    String tasks = JobArrays.isUnsplit(job) ? "only those tasks" : "only that task";
    return remedy
        .replace(
            WHAT_WAITS, ofArray ? "only what waits (scancel --state=PENDING " + JOB + ")" : "it")
        .replace(ACCOUNT_OR_QOS, "account or QOS")
        .replace(QOS, "QOS")
        .replace(THE_SAME, ofArray ? tasks : "it")
        .replace(JOB, commandId(job))
        .replace(ARRAY, (ofArray ? job.arrayJobId() : job.id()).toString())
        .replace(LICENSES, licenses(job));
  }

  /** The array's id would also change the tasks that run, and a lower time limit would end them. */
  private static String commandId(Job job) {
    if (!JobArrays.isUnsplit(job)) {
      return Words.id(job);
    }
    String tasks = JobArrays.text(job.arrayPendingTasks().toBitSet(), LONGEST_TASK_LIST);
    return "'%s_[%s]'".formatted(job.id(), tasks.endsWith("...") ? "WAITING_TASKS" : tasks);
  }

  private static String licenses(Job job) {
    Licenses asked = Licenses.parse(job.request().licenses()).orElse(Licenses.NONE);
    return asked.counts().entrySet().stream()
        .map(one -> one.getKey().replace("'", "'\\''") + ":" + one.getValue())
        .collect(Collectors.joining(asked.anyOne() ? "|" : ",", "'", "'"));
  }
}

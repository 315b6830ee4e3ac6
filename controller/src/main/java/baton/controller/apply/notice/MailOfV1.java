package baton.controller.apply.notice;

import baton.controller.apply.array.ArrayRecords;
import baton.controller.apply.change.Change;
import baton.controller.apply.change.JobRule;
import baton.controller.model.Job;
import baton.controller.model.JobState;
import baton.controller.rules.job.JobLifecycle;
import baton.protocol.type.JobId;

/**
 * Mail as it is owed in the log's first format: where a rule thought of it, and before whatever
 * else that rule owes. {@link Mail#update} has taken its place; this class and all calls of it go
 * when no data of that format is opened any more.
 */
public final class MailOfV1 {
  private MailOfV1() {}

  private static boolean isInForce(Change change) {
    return !change.follows(JobRule.MAIL_FOLLOWS_TRANSITIONS);
  }

  /** Of an array the first start alone is told, unless each task is asked for. */
  public static void began(Change change, Job job) {
    if (isInForce(change) && (!ArrayMail.isOfWhole(job) || isFirst(change, job))) {
      Mail.send(change, job, MailMessage.Type.BEGIN);
    }
  }

  /** True if no other task of the array has started so far. */
  private static boolean isFirst(Change change, Job job) {
    JobId array = job.arrayJobId();
    Job head = change.job(array);
    boolean forgotten = head != null && head.arrayForgottenTasks() > 0;
    return !forgotten
        && ArrayRecords.all(change, array).stream()
            .map(change::job)
            .allMatch(other -> other.id().equals(job.id()) || JobLifecycle.isPending(other));
  }

  /** A job has ended, or goes back into the queue. */
  public static void ended(Change change, Job job) {
    if (!isInForce(change) || job.request().mailType() == 0) {
      return;
    }
    if (ArrayMail.isOfWhole(job)) {
      ArrayMail.ended(change, job.arrayJobId());
      return;
    }
    JobState state = job.state();
    if (state == JobState.PENDING) {
      Mail.send(change, job, MailMessage.Type.REQUEUE);
    } else if (state == JobState.COMPLETE || state == JobState.CANCELLED) {
      Mail.send(change, job, MailMessage.Type.END);
    } else {
      Mail.send(change, job, MailMessage.Type.FAIL);
    }
  }

  /** A run that failed, though the job is queued again. */
  public static void failed(Change change, Job job, JobState state) {
    if (isInForce(change)) {
      Job run = job.toBuilder().state(state).endTime(change.now()).build();
      Mail.send(change, run, MailMessage.Type.FAIL);
    }
  }

  public static void hopeless(Change change, Job job) {
    if (isInForce(change)) {
      Mail.send(change, job, MailMessage.Type.INVALID_DEPENDENCY);
    }
  }
}

package baton.controller.apply.notice;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.JobRule;
import baton.controller.apply.change.JobTransition;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobLifecycle;
import baton.protocol.type.Behaviour;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Mail about a job (--mail-type), owed with the change that it tells of. Subject and environment
 * are slurmctld's. Source: 22.05 src/slurmctld/agent.c.
 */
public final class Mail {
  private static final String TASK = "sending mail about job";

  private Mail() {}

  /** What became of jobs is told, once the command is carried out. */
  public static void update(Change change) {
    if (!change.follows(JobRule.MAIL_FOLLOWS_TRANSITIONS)) {
      return;
    }
    Map<JobId, List<JobTransition>> arrays = new LinkedHashMap<>();
    change.each(
        TASK,
        change.transitions(),
        one -> one.to().id(),
        transition -> update(change, transition, arrays));
    change.each(
        TASK,
        arrays.entrySet(),
        Map.Entry::getKey,
        one -> ArrayMail.update(change, one.getKey(), one.getValue()));
  }

  private static void update(
      Change change, JobTransition transition, Map<JobId, List<JobTransition>> arrays) {
    Job job = transition.to();
    if (job.request().mailType() == 0 || isToldByLeader(change, job)) {
      return;
    }
    if (transition.losesHope()) {
      send(change, job, MailMessage.Type.INVALID_DEPENDENCY);
    }
    if (ArrayMail.isOfWhole(job)) {
      arrays.computeIfAbsent(job.arrayJobId(), id -> new ArrayList<>()).add(transition);
    } else {
      tell(change, transition);
    }
  }

  /** What happens to a heterogeneous job is told of its leader alone. */
  private static boolean isToldByLeader(Change change, Job job) {
    // a component is made one after it was submitted
    Job now = change.job(job.id());
    return now != null && HetGroups.isComponent(now) && !HetGroups.isLeader(now);
  }

  /** Nobody is told of a job that ends as it gives its nodes to another. */
  private static void tell(Change change, JobTransition transition) {
    if (transition.starts()) {
      send(change, transition.to(), MailMessage.Type.BEGIN);
    } else if (transition.ends() && !transition.to().givenAway()) {
      ended(change, transition.to());
    } else if (transition.requeues()) {
      requeued(change, transition);
    }
  }

  private static void ended(Change change, Job job) {
    boolean well = job.state() == JobState.COMPLETE || job.state() == JobState.CANCELLED;
    boolean asEnd =
        !MailMessage.Type.FAIL.isWanted(job)
            && Behaviour.FAILURES_ARE_MAILED_AS_ENDS.in(EmulatedRelease.of(change.config()));
    send(change, job, well || asEnd ? MailMessage.Type.END : MailMessage.Type.FAIL);
  }

  private static void requeued(Change change, JobTransition transition) {
    Job from = transition.from();
    boolean hadEnded = JobLifecycle.isFinished(from);
    // for its exit code or its crontab, once nodes have cleaned up
    boolean byItself =
        JobLifecycle.isCompleting(from) && !JobLifecycle.isCompleting(transition.to());
    boolean silent =
        Behaviour.ENDED_JOBS_ARE_REQUEUED_SILENTLY.in(EmulatedRelease.of(change.config()));
    if (hadEnded && (byItself || silent)) {
      return;
    }
    // what ended before may look new already
    Job run =
        (hadEnded ? from : transition.to()).toBuilder().restartCount(from.restartCount()).build();
    if (transition.outcome() == JobState.PREEMPTED) {
      // a job that will run again has not failed
      if (Behaviour.FAILURES_ARE_MAILED_AS_ENDS.in(EmulatedRelease.of(change.config()))) {
        send(change, run.toBuilder().state(JobState.PREEMPTED).build(), MailMessage.Type.END);
      }
    } else if (transition.outcome() != JobState.PENDING) {
      ended(change, run.toBuilder().state(transition.outcome()).build());
    }
    send(change, run.toBuilder().state(JobState.PENDING).build(), MailMessage.Type.REQUEUE);
  }

  /** True if a share of the time limit is used up that is to be told. */
  public static boolean isDue(Job job, Instant now) {
    if (!JobLifecycle.isRunning(job) || job.request().mailType() == 0) {
      return false;
    }
    // asked of every job every second
    for (MailMessage.Type type : MailMessage.OF_TIME) {
      if (isDue(job, type, now)) {
        return true;
      }
    }
    return false;
  }

  /** Tells of the shares of the time limit that are used up, each once. */
  public static void timePassed(Change change, Job job) {
    for (MailMessage.Type type : MailMessage.OF_TIME) {
      Job current = change.job(job.id());
      if (isDue(current, type, change.now())) {
        send(change, current, type);
        JobRequest request = current.request();
        int left = request.mailType() & ~type.bit();
        change.put(current.toBuilder().request(request.toBuilder().mailType(left).build()));
      }
    }
  }

  private static boolean isDue(Job job, MailMessage.Type type, Instant now) {
    if (!type.isWanted(job)
        || !JobLifecycle.isRunning(job)
        || job.timeLimitMinutes() == NoVal.INFINITE
        || job.endTime() == null) {
      return false;
    }
    long percentLeft =
        switch (type) {
          case TIME_100 -> 0;
          case TIME_90 -> 10;
          case TIME_80 -> 20;
          case TIME_50 -> 50;
          case BEGIN, END, FAIL, REQUEUE, INVALID_DEPENDENCY ->
              throw new IllegalStateException(type + " is not of time");
        };
    long leftSeconds = job.timeLimitMinutes() * 60 * percentLeft / 100;
    return !now.plusSeconds(leftSeconds).isBefore(job.endTime());
  }

  static void send(Change change, Job job, MailMessage.Type type) {
    if (!type.isWanted(job)) {
      return;
    }
    boolean ended = type == MailMessage.Type.END || type == MailMessage.Type.FAIL;
    List<String> environment = MailMessage.environment(change, job, type, ended);
    String time = MailMessage.time(change, job, type, environment);
    String subject =
        ArrayMail.isOfWhole(job)
            ? ArrayMail.who(job) + " " + type.words()
            : MailMessage.who(job) + " " + type.words() + time;
    if (ended) {
      subject += MailMessage.how(job, environment);
    }
    MailMessage.owe(change, job, subject, environment);
  }
}

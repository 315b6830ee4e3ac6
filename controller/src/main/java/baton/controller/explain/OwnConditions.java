package baton.controller.explain;

import static baton.controller.explain.Inquiry.condition;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.rules.job.DoubtfulHolds;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.job.StartDeadline;
import baton.controller.scheduler.queue.ArrayRun;
import baton.controller.scheduler.queue.Eligibility;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** What holds a job in every partition: holds, times, dependencies and the array's throttle. */
final class OwnConditions {
  private final Inquiry inquiry;
  private final ClusterState state;
  private final Job job;

  OwnConditions(Inquiry inquiry, Job job) {
    this.inquiry = inquiry;
    this.state = inquiry.state;
    this.job = job;
  }

  List<Condition> all() {
    List<Condition> found = new ArrayList<>();
    if (job.priority() == 0) {
      found.add(hold());
    }
    if (JobLifecycle.isCompleting(job)) {
      found.add(condition(JobReason.CLEANING));
    }
    found.addAll(new DependencyConditions(inquiry, job).all());
    if (Eligibility.isEarly(job, inquiry.now)) {
      found.add(beginTime());
    }
    if (StartDeadline.isMissed(job, inquiry.now)) {
      found.add(condition(JobReason.DEADLINE).with(Advice.SHORTEN_FOR_DEADLINE));
    }
    if (new ArrayRun(state).isFull(job)) {
      String tasks = Words.count(job.arrayThrottle(), "task");
      found.add(
          condition(
              JobReason.ARRAY_TASK_LIMIT, "The array may run " + tasks + " at once, and does."));
    }
    JobReason buffer = Eligibility.burstBuffer(state.config(), job.request());
    if (buffer != null) {
      found.add(condition(buffer));
    }
    return found;
  }

  private Condition hold() {
    JobReason reason = Eligibility.reason(state.config(), job, inquiry.now);
    if (reason == JobReason.BAD_CONSTRAINTS) {
      // a change of nodes releases it; whether any nodes fit is another condition
      return condition(reason, "The job was put on hold because no nodes could run it.")
          .with(Outlook.WHEN_OTHERS_ACT)
          .with(Advice.CORRECT_AND_RELEASE);
    }
    Condition held = condition(reason);
    if (DoubtfulHolds.isOn(job)) {
      held = held.with(Advice.MAY_HAVE_RUN, held.remedy());
    }
    return job.stateDescription() == null ? held : held.with(List.of(job.stateDescription()));
  }

  private Condition beginTime() {
    Instant begin = job.request().beginTime();
    if (begin == null || !begin.isAfter(inquiry.now)) {
      return condition(JobReason.BEGIN_TIME);
    }
    String text =
        job.restartCount() > 0
            ? "The job was requeued, and may start again %s."
            : "The job's begin time is %s.";
    return Inquiry.notBefore(
        begin,
        job,
        condition(JobReason.BEGIN_TIME, text.formatted(Words.when(begin, inquiry.now))));
  }
}

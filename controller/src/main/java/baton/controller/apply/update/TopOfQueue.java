package baton.controller.apply.update;

import baton.controller.apply.array.ArrayRecords;
import baton.controller.apply.change.AccountingRule;
import baton.controller.apply.change.Change;
import baton.controller.apply.change.JobUpdateRule;
import baton.controller.apply.change.Reply;
import baton.controller.command.TopJobs;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.job.Nice;
import baton.controller.rules.access.Access;
import baton.controller.rules.access.Permission;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.job.PartitionList;
import baton.controller.rules.setting.SchedulerParameters;
import baton.protocol.error.SlurmError;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * scontrol top: the named jobs get the highest priorities that their owner's jobs of one kind have
 * among them; what they gain in niceness the others pay for.
 */
public final class TopOfQueue {
  /** More digits than an id has are none either. */
  private static final Pattern ID = Pattern.compile("\\d{1,9}(_\\d{1,9})?");

  private TopOfQueue() {}

  public static Reply move(Change change, TopJobs command) {
    Access caller = change.access(command.caller());
    boolean allowed = SchedulerParameters.ENABLE_USER_TOP.in(change.config());
    if (!caller.may(Permission.FAVOUR_JOBS) && !allowed) {
      return Reply.rejected(SlurmError.ESLURM_ACCESS_DENIED);
    }
    List<Job> asked = new ArrayList<>();
    for (String text : command.jobs()) {
      Job job = find(change, text);
      if (job == null) {
        return Reply.rejected(SlurmError.ESLURM_INVALID_JOB_ID);
      }
      asked.add(job);
    }
    if (asked.isEmpty()) {
      return Reply.rejected(SlurmError.ESLURM_INVALID_JOB_ID);
    }
    return move(change, caller, asked);
  }

  private static Reply move(Change change, Access caller, List<Job> asked) {
    Map<JobId, Job> named = new LinkedHashMap<>();
    SlurmError passedOver = null;
    for (Job job : asked) {
      if (!caller.may(Permission.FAVOUR_JOBS) && !caller.uid().equals(job.request().userId())) {
        return Reply.rejected(SlurmError.ESLURM_ACCESS_DENIED);
      }
      if (!JobLifecycle.isPending(job)) {
        passedOver = SlurmError.ESLURM_JOB_NOT_PENDING;
      } else if (PartitionList.existsFor(job)) {
        return Reply.rejected(SlurmError.ESLURM_REQUESTED_PART_CONFIG_UNAVAILABLE);
      } else if (job.priority() == 0) {
        passedOver = SlurmError.ESLURM_JOB_HELD;
      } else {
        named.put(job.id(), job);
      }
    }
    if (named.isEmpty()) {
      return Reply.rejected(passedOver);
    }
    List<Job> top = List.copyOf(named.values());
    List<Job> others =
        change.jobs().values().stream()
            .filter(job -> !named.containsKey(job.id()) && isLike(change, job, top.get(0)))
            .toList();
    exchange(change, top, others);
    return Reply.ACCEPTED;
  }

  private static void exchange(Change change, List<Job> top, List<Job> others) {
    Deque<Long> priorities = new ArrayDeque<>();
    Stream.concat(top.stream(), others.stream())
        .map(Job::priority)
        .sorted(Comparator.reverseOrder())
        .forEach(priorities::add);
    long last = NoVal.NO_VAL;
    long gained = 0;
    for (Job job : top) {
      long next = priorities.remove();
      // Nobody falls below 1, so the last one given is never below 2.
      if (next == last && last > 2) {
        next = last - 1;
      }
      last = next;
      long less = Math.min(job.request().nice(), next - job.priority());
      gained += less;
      put(change, job, next, job.request().nice() - less);
    }
    int left = others.size();
    for (Job job : others) {
      long loss = gained / left;
      long next = job.priority() - loss;
      if (next >= last) {
        next = last - 1;
        loss = job.priority() - next;
      }
      put(change, job, next, job.request().nice() + loss);
      gained -= loss;
      left--;
    }
  }

  private static void put(Change change, Job job, long priority, long nice) {
    long bounded = Math.max(0, Math.min(2 * Nice.OFFSET - 1, nice));
    JobRequest request = job.request().toBuilder().nice(bounded).build();
    long atLeast = Math.max(1, Math.min(NoVal.NO_VAL - 1, priority));
    change.put(job.toBuilder().request(request).priority(atLeast));
  }

  /** A pending job that differs from the first in nothing that tells who waits for whom. */
  private static boolean isLike(Change change, Job job, Job first) {
    JobRequest request = job.request();
    JobRequest model = first.request();
    boolean countsAlike =
        change.follows(AccountingRule.TOP_COMPARES_ACTUAL_QOS)
            ? job.associationId().equals(first.associationId()) && job.qosId().equals(first.qosId())
            : Objects.equals(request.account(), model.account())
                && Objects.equals(request.qos(), model.qos());
    return JobLifecycle.isPending(job)
        && job.priority() > 1
        && !PartitionList.existsFor(job)
        && request.userId().equals(model.userId())
        && countsAlike
        && Objects.equals(job.partition(), first.partition());
  }

  /** The job of {@code 12} or {@code 12_3}; null if there is none, or the text is no such id. */
  private static Job find(Change change, String text) {
    if (!ID.matcher(text).matches()) {
      return null;
    }
    int task = text.indexOf('_');
    JobId id = JobId.of(Long.parseLong(task < 0 ? text : text.substring(0, task)));
    if (task < 0) {
      return change.job(id);
    }
    long number = Long.parseLong(text.substring(task + 1));
    boolean waits =
        change.follows(JobUpdateRule.WAITING_TASKS_GO_TO_THE_TOP)
            && number <= Integer.MAX_VALUE
            && ArrayRecords.unsplit(change, id).get((int) number);
    return waits ? change.job(id) : change.arrays().task(id, number).map(change::job).orElse(null);
  }
}

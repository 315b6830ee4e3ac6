package baton.controller.apply.update;

import static baton.controller.model.job.SignalNumbers.SIGKILL;

import baton.controller.apply.array.ArrayRecords;
import baton.controller.apply.array.ArraySplit;
import baton.controller.apply.change.Change;
import baton.controller.apply.change.HetJobRule;
import baton.controller.apply.change.JobUpdateRule;
import baton.controller.apply.change.Reply;
import baton.controller.apply.change.Transitions;
import baton.controller.apply.job.LateKills;
import baton.controller.apply.job.Signalling;
import baton.controller.apply.job.Suspension;
import baton.controller.apply.submission.HetJobs;
import baton.controller.command.RequeueJob;
import baton.controller.command.SignalJob;
import baton.controller.command.SuspendJob;
import baton.controller.command.UpdateJob;
import baton.controller.model.Job;
import baton.controller.model.JobState;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.access.Permission;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobArrays;
import baton.controller.rules.job.JobLifecycle;
import baton.protocol.error.SlurmError;
import baton.protocol.type.Behaviour;
import baton.protocol.type.BitString;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import java.util.BitSet;
import java.util.List;
import java.util.function.Function;

/**
 * Commands about arrays and tasks of arrays: each is done for every record that is meant, after
 * tasks that are meant alone have been given records of their own. What a command does to one
 * record is the business of its own class.
 */
public final class ArrayCommands {
  private static final Reply.Rejected MISPLACED_THROTTLE =
      new Reply.Rejected(
          SlurmError.ESLURM_NOT_SUPPORTED,
          "Update of ArrayTaskThrottle is only allowed on ArrayJobId");

  private ArrayCommands() {}

  public static Reply signal(Change change, SignalJob asked) {
    if (LateKills.mayBeOne(change, asked)) {
      return Reply.rejected(SlurmError.ESLURM_TRANSITION_STATE_NO_UPDATE);
    }
    SignalJob command = WholeHetJob.widened(change, asked);
    JobId id = command.jobId();
    if (command.arrayTasks() != null) {
      return signalTasks(change, command);
    }
    if (HetJobs.isWhole(change, id) && change.follows(HetJobRule.COMPONENTS_FOLLOW_IN_ANY_STATE)) {
      return HetSignals.signal(change, command);
    }
    if (command.alone() || !ArrayRecords.isArray(change, id)) {
      return Signalling.signal(change, command);
    }
    int done = 0;
    List<JobId> records = ArrayRecords.all(change, id);
    SlurmError worst = SlurmError.SLURM_SUCCESS;
    for (JobId record : records) {
      SlurmError error = signal(change, command, record);
      if (error == SlurmError.ESLURM_ACCESS_DENIED) {
        return Reply.rejected(error);
      }
      if (error == SlurmError.ESLURM_ALREADY_DONE) {
        done++;
      } else {
        worst = worse(worst, error);
      }
    }
    if (done == records.size()) {
      return Reply.rejected(SlurmError.ESLURM_ALREADY_DONE);
    }
    return accepted(worst);
  }

  private static Reply signalTasks(Change change, SignalJob command) {
    JobId id = command.jobId();
    BitSet tasks = ArrayRecords.tasks(change, command.arrayTasks());
    if (tasks == null || !ArrayRecords.isArray(change, id)) {
      return Reply.rejected(SlurmError.ESLURM_INVALID_JOB_ID);
    }
    Job any = ArrayRecords.first(change, id);
    if (!change.access(command.caller()).may(Permission.MANAGE_JOB, any)) {
      return Reply.rejected(SlurmError.ESLURM_ACCESS_DENIED);
    }
    SlurmError worst = SlurmError.SLURM_SUCCESS;
    BitSet left = (BitSet) tasks.clone();
    BitSet waiting = ArrayRecords.unsplit(change, id);
    if (JobArrays.isUnsplit(any) && JobLifecycle.isPending(any)) {
      if (command.signal() == SIGKILL) {
        cancelUnsplit(change, any, waiting, tasks, command);
      } else if (waiting.intersects(tasks)) {
        // slurmctld says so even when none of the tasks waits, and has scancel signal them again.
        worst = SlurmError.ESLURM_TRANSITION_STATE_NO_UPDATE;
      }
      left.andNot(waiting);
    }
    BitSet unknown = ArrayRecords.unknown(change, id, left);
    if (!unknown.isEmpty()) {
      worst = worse(worst, SlurmError.ESLURM_INVALID_JOB_ID);
    }
    left.andNot(unknown);
    for (int task = left.nextSetBit(0); task >= 0; task = left.nextSetBit(task + 1)) {
      worst = worse(worst, signal(change, command, ArrayRecords.record(change, id, task)));
    }
    return accepted(worst);
  }

  /** Tasks without a record are cancelled where they stand. */
  private static void cancelUnsplit(
      Change change, Job head, BitSet waiting, BitSet tasks, SignalJob command) {
    BitSet rest = (BitSet) waiting.clone();
    rest.andNot(tasks);
    if (rest.equals(waiting)) {
      return;
    }
    Job.Builder next =
        head.toBuilder().arrayPendingTasks(BitString.of(head.arrayPendingTasks().size(), rest));
    if (rest.isEmpty()) {
      change.put(
          Transitions.bring(change, next, JobState.CANCELLED).requesterUid(command.caller().uid()));
      return;
    }
    Job cancelled = head.toBuilder().state(JobState.CANCELLED).build();
    change.put(remember(next, JobArrays.endStatus(cancelled)));
  }

  /** Notes in an array's first record how a task ended that has no record. */
  public static Job.Builder remember(Job.Builder head, long status) {
    Job before = head.build();
    boolean first = before.arrayForgottenTasks() == 0;
    return head.arrayForgottenTasks(before.arrayForgottenTasks() + 1)
        .arrayLowestExit(first ? status : Math.min(status, before.arrayLowestExit()))
        .arrayHighestExit(first ? status : Math.max(status, before.arrayHighestExit()));
  }

  /** A task that a bug keeps from being signalled keeps no other from it; who asked is told. */
  private static SlurmError signal(Change change, SignalJob command, JobId record) {
    SlurmError[] error = {SlurmError.ESLURM_INTERNAL};
    change.attempt(
        "signalling job",
        record,
        id -> id,
        id -> {
          SignalJob one = command.toBuilder().jobId(id).arrayTasks(null).build();
          error[0] = ArrayOutcomes.error(Signalling.signal(change, one));
        });
    return error[0];
  }

  public static Reply update(Change change, UpdateJob command) {
    ScreenedUpdate screened = new ScreenedUpdate(change, command);
    if (!command.screened()) {
      return update(change, command, screened);
    }
    return change.undoneIfRefused(() -> {
      Reply reply = update(change, command, screened);
      return screened.isOutdated() ? ScreenedUpdate.OUTDATED : reply;
    });
  }

  private static Reply update(Change change, UpdateJob command, ScreenedUpdate screened) {
    boolean isForAll = !command.alone() && HetJobs.isWhole(change, command.jobId());
    Function<JobId, Reply> one =
        record -> {
          if (isMisplacedThrottle(change, command) && change.job(record) != null) {
            return MISPLACED_THROTTLE;
          }
          UpdateJob alone =
              command.toBuilder().jobId(record).arrayTasks(null).verdicts(List.of()).build();
          Reply throttled = throttle(change, alone);
          if (throttled != null) {
            return throttled;
          }
          return screened.update(
              alone,
              judged ->
                  isForAll
                      ? JobUpdates.update(change, judged)
                      : WholeHetJob.update(change, judged));
        };
    JobId id = command.jobId();
    if (command.arrayTasks() == null) {
      if (isForAll) {
        return WholeHetJob.updateAll(change, id, one);
      }
      boolean whole = !command.alone() && ArrayRecords.isArray(change, id);
      return whole ? all(change, id, one) : one.apply(id);
    }
    BitSet tasks = ArrayRecords.tasks(change, command.arrayTasks());
    if (tasks == null) {
      return Reply.rejected(SlurmError.ESLURM_INVALID_JOB_ID);
    }
    Job head = change.job(id);
    ArrayOutcomes outcomes = new ArrayOutcomes(change, id);
    if (head != null && JobArrays.isUnsplit(head) && JobLifecycle.isPending(head)) {
      BitSet waiting = ArrayRecords.unsplit(change, id);
      BitSet meant = (BitSet) waiting.clone();
      meant.and(tasks);
      if (!meant.isEmpty() && meant.equals(waiting)) {
        outcomes.add(head, one.apply(id));
        tasks.andNot(waiting);
      } else if (!meant.isEmpty()) {
        if (!change.access(command.caller()).may(Permission.MANAGE_JOB, head)) {
          // slurmctld refuses the throttle before it looks at the caller
          if (isMisplacedThrottle(change, command)) {
            outcomes.add(meant, MISPLACED_THROTTLE);
          } else {
            outcomes.add(meant, SlurmError.ESLURM_USER_ID_MISSING);
          }
          tasks.andNot(meant);
        } else {
          ArraySplit.split(change, head, meant);
        }
      }
    }
    return some(change, id, tasks, outcomes, one);
  }

  public static Reply requeue(Change change, RequeueJob command) {
    Function<JobId, Reply> one =
        record ->
            EmptiedArrays.requeue(
                change, command.toBuilder().jobId(record).arrayTasks(null).build());
    JobId id = command.jobId();
    if (command.arrayTasks() == null) {
      boolean whole = !command.alone() && ArrayRecords.isArray(change, id);
      return whole && !EmptiedArrays.isAllThatIsLeft(change, id)
          ? all(change, id, one)
          : one.apply(id);
    }
    BitSet tasks = ArrayRecords.tasks(change, command.arrayTasks());
    return tasks == null
        ? Reply.rejected(SlurmError.ESLURM_INVALID_JOB_ID)
        : some(change, id, tasks, new ArrayOutcomes(change, id), one);
  }

  public static Reply suspend(Change change, SuspendJob command) {
    Job named = change.job(command.jobId());
    if (named != null
        && change.follows(JobUpdateRule.SUSPENSIONS_FOLLOW_SLURMS_ORDER)
        && !change.access(command.caller()).may(Permission.SUSPEND_JOB, named)) {
      return Reply.rejected(SlurmError.ESLURM_ACCESS_DENIED);
    }
    Function<JobId, Reply> one =
        record ->
            Suspension.change(change, command.toBuilder().jobId(record).arrayTasks(null).build());
    JobId id = command.jobId();
    if (command.arrayTasks() == null) {
      if (HetJobs.isWhole(change, id)) {
        return WholeHetJob.updateAll(change, id, one);
      }
      if (named != null && HetGroups.isComponent(named)) {
        return Reply.rejected(SlurmError.ESLURM_NOT_WHOLE_HET_JOB);
      }
      boolean whole = !command.alone() && ArrayRecords.isArray(change, id);
      return whole ? all(change, id, one) : one.apply(id);
    }
    BitSet tasks = ArrayRecords.tasks(change, command.arrayTasks());
    return tasks == null
        ? Reply.rejected(SlurmError.ESLURM_INVALID_JOB_ID)
        : some(change, id, tasks, new ArrayOutcomes(change, id), one);
  }

  /** Does something to every record of an array. */
  private static Reply all(Change change, JobId array, Function<JobId, Reply> one) {
    ArrayOutcomes outcomes = new ArrayOutcomes(change, array);
    for (JobId record : ArrayRecords.all(change, array)) {
      Reply reply = one.apply(record);
      outcomes.add(change.job(record), reply);
    }
    return outcomes.reply();
  }

  /** Does something to the records of some tasks. */
  private static Reply some(
      Change change,
      JobId array,
      BitSet tasks,
      ArrayOutcomes outcomes,
      Function<JobId, Reply> one) {
    BitSet unknown = ArrayRecords.unknown(change, array, tasks);
    outcomes.add(unknown, SlurmError.ESLURM_INVALID_JOB_ID);
    BitSet known = (BitSet) tasks.clone();
    known.andNot(unknown);
    for (int task = known.nextSetBit(0); task >= 0; task = known.nextSetBit(task + 1)) {
      JobId record = ArrayRecords.record(change, array, task);
      Reply reply = one.apply(record);
      outcomes.add(change.job(record), reply);
      if (record.equals(array)) {
        known.andNot(ArrayRecords.unsplit(change, array));
      }
    }
    return outcomes.reply();
  }

  private static boolean isMisplacedThrottle(Change change, UpdateJob command) {
    return command.changes().arrayThrottle() != NoVal.NO_VAL
        && (command.arrayTasks() != null || !ArrayRecords.isArray(change, command.jobId()))
        && change.follows(JobUpdateRule.ONLY_ARRAYS_ARE_THROTTLED)
        && Behaviour.ONLY_ARRAYS_ARE_THROTTLED.in(EmulatedRelease.of(change.config()));
  }

  /** ArrayTaskThrottle, which an array has as a whole; a reply if that was all there is to do. */
  private static Reply throttle(Change change, UpdateJob command) {
    Job head = change.job(command.jobId());
    long throttle = command.changes().arrayThrottle();
    if (throttle == NoVal.NO_VAL || head == null || !JobArrays.isHead(head)) {
      return null;
    }
    if (!change.access(command.caller()).may(Permission.MANAGE_JOB, head)) {
      return Reply.rejected(SlurmError.ESLURM_USER_ID_MISSING);
    }
    if (throttle == NoVal.INFINITE) {
      return Reply.rejected(SlurmError.ESLURM_BAD_TASK_COUNT);
    }
    for (JobId record : ArrayRecords.all(change, head.id())) {
      change.put(change.job(record).toBuilder().arrayThrottle(throttle));
    }
    return JobLifecycle.isFinished(head) ? Reply.ACCEPTED : null;
  }

  private static Reply accepted(SlurmError note) {
    return note == SlurmError.SLURM_SUCCESS ? Reply.ACCEPTED : new Reply.Accepted(note);
  }

  private static SlurmError worse(SlurmError one, SlurmError other) {
    return one.wireNumber() >= other.wireNumber() ? one : other;
  }
}

package baton.controller.apply.change;

import baton.controller.fault.Failure;
import baton.controller.model.ClusterState;
import baton.controller.model.Effect;
import baton.controller.model.EffectId;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobState;
import baton.controller.model.NodeName;
import baton.controller.model.ReservationName;
import baton.controller.model.StepKey;
import baton.controller.model.collection.SortedTable;
import baton.controller.model.job.Sluid;
import baton.controller.rules.job.JobArrays;
import baton.controller.rules.job.JobLifecycle;
import baton.protocol.type.ClusterNumber;
import baton.protocol.type.JobId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The state while one command is applied: starts as the old state, takes replacements, and ends as
 * the new state with what changed. Lives within one call of {@link
 * baton.controller.apply.StateMachine#apply}; not for sharing.
 */
public final class Change extends ChangingState {
  /** More than these are passed over as well, but no log names them. */
  private static final int MOST_PASSED_OVER = 1000;

  private final ClusterState before;
  private final Instant now;

  private final List<Failure> passedOver = new ArrayList<>();
  private final List<Object> without = new ArrayList<>();
  private final SharedRequests requests = new SharedRequests();

  public Change(ClusterState before, Instant now) {
    super(before);
    this.before = before;
    this.now = now;
  }

  public Instant now() {
    return now;
  }

  /** The state before the command. */
  public ClusterState before() {
    return before;
  }

  /** Whether a rule holds for this command: not for one of a format that was before the rule. */
  public boolean follows(FormatRule rule) {
    return before.facts().format().atLeast(rule.since());
  }

  // --- one of many ---

  /**
   * Does something for each record. One that makes the rule throw is left as it is, on every
   * replica alike, and the others go on (ADR 0004).
   *
   * @param task what it is, as "ending job"; with the subject it names a failure
   * @param subject the id of a record
   * @return whether it was done for all of them
   */
  public <T> boolean each(
      String task, Iterable<T> records, Function<? super T, ?> subject, Consumer<? super T> work) {
    boolean all = true;
    for (T record : records) {
      all &= attempt(task, record, subject, work);
    }
    return all;
  }

  /**
   * As {@link #each}, for one record.
   *
   * @return whether it was done
   */
  public <T> boolean attempt(
      String task, T record, Function<? super T, ?> subject, Consumer<? super T> work) {
    ClusterState start = state;
    int became = transitions.size();
    try {
      work.accept(record);
      return true;
    } catch (RuntimeException bug) {
      // an Error, as of memory, is not the same on every replica, and stops this one
      undo(start, became);
      without.add(subject.apply(record));
      if (passedOver.size() < MOST_PASSED_OVER) {
        passedOver.add(new Failure(task, subject.apply(record), null, bug));
      }
      return false;
    }
  }

  /**
   * As {@link #each}, for what nobody asks for again: a job that is passed over is noted in the
   * state, and tried again as time passes. Earlier formats have no room for that note, so there the
   * whole command fails, and is submitted again.
   */
  public <T> boolean eachUntilDone(
      String task, Iterable<T> records, Function<? super T, JobId> job, Consumer<? super T> work) {
    if (!follows(ClusterRule.UNFINISHED_JOBS_ARE_NOTED)) {
      records.forEach(work);
      return true;
    }
    Set<JobId> unfinished = new TreeSet<>();
    for (T record : records) {
      if (!attempt(task, record, job, work)) {
        unfinished.add(job.apply(record));
      }
    }
    if (unfinished.isEmpty()) {
      return true;
    }
    unfinished.addAll(facts().unfinished());
    put(facts().toBuilder().unfinished(List.copyOf(unfinished)));
    return false;
  }

  /**
   * Says that all was done, or for whom a bug has kept this command from it: for each of them, as
   * the leader acts on what it believes to be done.
   */
  public Reply accepted() {
    return without.isEmpty() ? Reply.ACCEPTED : new Reply.InPart(without);
  }

  // --- jobs ---

  /** A job as it was before the command; null if it was not there. */
  public Job jobBefore(JobId id) {
    return before.jobs().get(id).orElse(null);
  }

  /** Counts a job that came to a state, for sdiag. */
  public void count(JobState state) {
    switch (state) {
      case RUNNING -> put(facts().toBuilder().started(facts().started() + 1));
      case COMPLETE -> put(facts().toBuilder().completed(facts().completed() + 1));
      case CANCELLED -> put(facts().toBuilder().cancelled(facts().cancelled() + 1));
      case FAILED, TIMEOUT, NODE_FAIL, BOOT_FAIL, DEADLINE, OUT_OF_MEMORY ->
          put(facts().toBuilder().failed(facts().failed() + 1));
      case PENDING, SUSPENDED, PREEMPTED -> {}
    }
  }

  /**
   * Puts a job, new or changed, and counts its version up.
   *
   * @throws IllegalStateException if it cannot come from its state to that one
   */
  public void put(Job.Builder builder) {
    Job draft = builder.build();
    put(draft, draft.state());
  }

  /**
   * Puts a job whose run has ended, though the job itself may be queued again.
   *
   * @param outcome how the run ended
   */
  public void put(Job draft, JobState outcome) {
    Job old = job(draft.id());
    if (old != null) {
      JobLifecycle.consequences(old, draft.state()); // throws where there is no such way
    }
    Job from = old == null ? arrayOf(draft) : old;
    Job job =
        draft.toBuilder()
            .request(requests.of(from, draft))
            .version(old == null ? 1 : old.version() + 1)
            .sluid(sluid(old, draft))
            .waitedFor(waitedFor(from, draft))
            .build();
    note(from, job, outcome);
    replace(old, job, state.with(job));
  }

  /** The number of a job's record changes nothing for those who have plans for the job. */
  public void putRecordIndex(Job old, long index) {
    Job job = old.toBuilder().databaseIndex(index).build();
    replace(old, job, state.with(job));
  }

  /** The last reason to wait that is worth a record: not that others had their turn. */
  private JobReason waitedFor(Job from, Job draft) {
    boolean waits =
        from != null
            && JobLifecycle.isPending(from)
            && Objects.equals(from.submitTime(), draft.submitTime())
            && from.reason() != draft.reason()
            && follows(AccountingRule.SLURMDBD_IS_TOLD);
    return switch (waits ? from.reason() : JobReason.NONE) {
      case NONE, PRIORITY, RESOURCES -> draft.waitedFor();
      default -> from.reason();
    };
  }

  private void note(Job from, Job to, JobState outcome) {
    if (JobTransition.isOne(from, to)) {
      transitions.add(new JobTransition(from, to, outcome));
    }
  }

  /** The record that stood for a task before it had its own; null for what is no task. */
  private Job arrayOf(Job job) {
    return JobArrays.isPart(job) ? job(job.arrayJobId()) : null;
  }

  /** What became of jobs so far, in order: what follows from it is owed after the command. */
  public List<JobTransition> transitions() {
    return Collections.unmodifiableList(transitions);
  }

  /** Nothing follows from what became of jobs so far. */
  public void forgetTransitions() {
    transitions.clear();
  }

  /** A job that was started without one goes on without: its nodes know it by its id. */
  private Sluid sluid(Job old, Job draft) {
    boolean wasStarted =
        !draft.allocation().isEmpty() && (old == null || !old.allocation().isEmpty());
    return wasStarted || !draft.sluid().isNone()
        ? draft.sluid()
        : newSluid(draft.id(), draft.submitTime());
  }

  /**
   * What a job that was submitted then is called beside its id.
   *
   * @param submitted null if an imported job does not say
   */
  public Sluid newSluid(JobId id, Instant submitted) {
    Instant since = submitted == null ? now : submitted;
    return follows(JobRule.JOBS_HAVE_SLUIDS)
        ? Sluid.of(ClusterNumber.of(config().clusterName(), facts().clusterNumber()), id, since)
        : Sluid.NONE;
  }

  /** Jobs that came, went or changed their state since the last call. */
  public List<Job> takeStirred() {
    return touched.takeStirred();
  }

  /** Forgets a job. */
  public void removeJob(JobId id) {
    Job old = job(id);
    if (old != null) {
      stepsOf(id).forEach(step -> removeStep(StepKey.of(step)));
      replace(old, null, state.without(id));
    }
  }

  private void replace(Job old, Job job, ClusterState next) {
    touched.job(old, job, state, next);
    state = next;
  }

  /** Forgets all jobs, and all that is about jobs; what slurmdbd was to be told, too. */
  public void clear() {
    touched.cleared(state);
    state =
        state.toBuilder()
            .jobs(SortedTable.empty())
            .effects(SortedTable.empty())
            .steps(SortedTable.empty())
            .crontabs(SortedTable.empty())
            .dbdMessages(SortedTable.empty())
            .jobCompRecords(SortedTable.empty())
            .facts(facts().toBuilder().unfinished(List.of()).jobCompBytes(0).build())
            .build();
  }

  // --- effects ---

  /** Records an effect; its number and time are given here. */
  public Effect owe(Effect.Builder builder) {
    EffectId id = facts().nextEffectId();
    put(facts().toBuilder().nextEffectId(id.next()));
    Effect effect = builder.id(id).madeAt(now).build();
    put(effect);
    return effect;
  }

  /** Replaces an effect by what is left of it. */
  public void put(Effect effect) {
    state = state.with(effect);
    touched.effect(effect.id());
  }

  /** Strikes an effect out, if it still stands. */
  public void settle(EffectId id) {
    if (effect(id) != null) {
      state = state.without(id);
      touched.effect(id);
    }
  }

  // --- what became of it ---

  /** Jobs that this command touched so far. */
  public Set<JobId> changedJobs() {
    return touched.jobs();
  }

  /** Steps that this command touched so far. */
  public Set<StepKey> changedSteps() {
    return touched.steps();
  }

  /** Reservations that this command touched so far. */
  public Set<ReservationName> changedReservations() {
    return touched.reservations();
  }

  /** Nodes that this command touched so far, themselves or through the jobs there. */
  public Set<NodeName> changedNodes() {
    return touched.nodes();
  }

  private List<Effect> owed() {
    EffectId first = before.facts().nextEffectId();
    return facts().nextEffectId().equals(first)
        ? List.of()
        : List.copyOf(effects().from(first).values());
  }

  public Outcome outcome(Reply reply) {
    ClusterState after = state.with(touched.told(before, state, now));
    return new Outcome(after, reply, touched.delta(before, after), owed(), passedOver);
  }
}

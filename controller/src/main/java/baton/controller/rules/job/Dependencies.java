package baton.controller.rules.job;

import baton.controller.model.ArrayIndex;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterFacts;
import baton.controller.model.ClusterState;
import baton.controller.model.Format;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.StateIndex;
import baton.controller.model.collection.SortedTable;
import baton.controller.model.flag.JobFlag;
import baton.controller.model.flag.RequestFlag;
import baton.controller.model.job.DependencyExpression;
import baton.controller.model.job.DependencyTerm;
import baton.controller.model.job.DependencyTerm.Kind;
import baton.controller.model.job.JobsByName;
import baton.controller.model.job.LongDependency;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.setting.Settings;
import baton.protocol.error.SlurmError;
import baton.protocol.type.Behaviour;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import baton.protocol.type.Release;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * How jobs stand with their dependencies on others. What is fulfilled is left out of a job's
 * expression; what failed stays failed, even when the other job is forgotten. A job that is not
 * known, or not any more, holds nobody up.
 */
public final class Dependencies {
  private Dependencies() {}

  /** How a job stands with its dependencies. */
  public enum Status {
    /** None are open. */
    MET,
    /** Some are open, and may still be met. */
    WAITING,
    /** It can never start because of them. */
    NEVER
  }

  private enum TermState {
    FULFILLED,
    UNFULFILLED,
    FAILED,
    /**
     * It asks for an outcome that a restore has lost. It is stored as failed, because an open
     * condition would be fulfilled when the other job is forgotten.
     */
    UNKNOWN
  }

  /**
   * What an expression comes to now.
   *
   * @param remaining what is not fulfilled, as text; null if nothing is left to wait for
   * @param never true if it can never be fulfilled
   * @param undecided true if a condition has just failed only because an outcome is unknown
   * @param refusal why the expression is refused; null if it is not
   * @param expands the job that is to be expanded; {@link Expansion#NOBODY} for none
   */
  public record Parsed(
      String remaining, boolean never, boolean undecided, SlurmError refusal, JobId expands) {
    /** Depends on nothing. */
    public static final Parsed NOTHING = new Parsed(null, false, false, null, Expansion.NOBODY);

    private static Parsed refused(SlurmError error) {
      return new Parsed(null, false, false, error, Expansion.NOBODY);
    }

    /**
     * Gives a request what remains. An undecided job is exempt from kill_invalid_depend, so that a
     * person decides. slurmctld heeds that flag too after a handback.
     */
    public JobRequest.Builder into(JobRequest.Builder request) {
      if (undecided) {
        long flags = request.build().bitFlags() & ~RequestFlag.KILL_INVALID_DEPENDENCY.bit();
        request.bitFlags(flags | RequestFlag.KEEP_INVALID_DEPENDENCY.bit());
      }
      return request.dependency(remaining);
    }

    /** True if it expands another, and need not wait for that any more. */
    public boolean expandsNow() {
      boolean waits = remaining != null && remaining.contains(Kind.EXPAND.word());
      return !expands.equals(Expansion.NOBODY) && !waits;
    }
  }

  /**
   * The jobs there are.
   *
   * @param arrays which of them are tasks of which array
   * @param named which of those that have not ended have which owner and name
   * @param release the one that Baton emulates
   */
  public record Known(
      SortedTable<JobId, Job> jobs,
      ArrayIndex arrays,
      JobsByName named,
      ClusterFacts facts,
      Release release) {
    public static Known of(ClusterState state) {
      return new Known(
          state.jobs(),
          state.arrays(),
          state.index().named(),
          state.facts(),
          EmulatedRelease.of(state.config()));
    }

    private Format format() {
      return facts.format();
    }

    /** True if a condition is about a job, or a task of an array, that there is. */
    boolean has(DependencyTerm term) {
      return find(this, term) != null;
    }

    /** The record that a condition is about. An array's first record stands for the array. */
    public Optional<Job> awaited(DependencyTerm term) {
      return Optional.ofNullable(find(this, term));
    }
  }

  /**
   * What the configuration says about dependencies.
   *
   * @param mayExpand true if jobs may be expanded (SchedulerParameters=permit_job_expansion)
   * @param endMustBeKnown true if nothing is taken that depends on how an unknown job ended, which
   *     up to 22.05 counts as fulfilled
   * @param mayMix true if one expression may have commas and question marks, as up to 25.05
   * @param mayTrailOff true if text after a complete condition is ignored, as up to 25.05
   * @param expandsOne true if one expression may name only one job to be expanded, as from 25.11
   * @param tasksAreNoArrays true if only an array's own id stands for a whole array
   * @param skipsPlainJobs true if jobs without a dependency do not count against the depth
   * @param mayPad true if blanks or a plus may stand before a number
   * @param expandsOwnQos true if a job may only expand one of the same QOS
   * @param depth how far a circle is looked for (SchedulerParameters=max_depend_depth)
   */
  public record Rules(
      boolean mayExpand,
      boolean endMustBeKnown,
      boolean mayMix,
      boolean mayTrailOff,
      boolean expandsOne,
      boolean tasksAreNoArrays,
      boolean skipsPlainJobs,
      boolean mayPad,
      boolean expandsOwnQos,
      int depth) {}

  /** What others are like: one job, or all tasks of an array. */
  private record Others(
      boolean pending, boolean completed, boolean good, boolean special, boolean guessed) {}

  /**
   * Reads an expression that a client gave.
   *
   * @param self the job that is to depend; null for one that has no id yet
   */
  public static Parsed parse(
      Known known, Job self, Expansion.Place place, String text, Rules rules, Instant now) {
    DependencyExpression read = DependencyExpression.parse(text);
    boolean mixed = text != null && text.indexOf(',') >= 0 && text.indexOf('?') >= 0;
    boolean trails = text != null && !rules.mayTrailOff() && DependencyExpression.trailsOff(text);
    boolean padded = text != null && !rules.mayPad() && DependencyExpression.padsNumbers(text);
    if (read == null || (mixed && !rules.mayMix()) || trails || padded) {
      return Parsed.refused(SlurmError.ESLURM_DEPENDENCY);
    }
    List<DependencyTerm> terms = new ArrayList<>();
    for (DependencyTerm term : read.terms()) {
      if (term.kind() == Kind.EXPAND && !rules.mayExpand()) {
        return Parsed.refused(SlurmError.ESLURM_NOT_SUPPORTED);
      }
      DependencyTerm full = completed(known, term, rules);
      boolean onEnd = term.kind() == Kind.AFTER_OK || term.kind() == Kind.AFTER_NOT_OK;
      boolean bad =
          isSelf(known, self, full)
              || (term.kind() == Kind.EXPAND
                  && !Expansion.fits(find(known, term), place, rules.expandsOwnQos()))
              || (onEnd && rules.endMustBeKnown() && !known.has(full));
      if (bad) {
        return Parsed.refused(SlurmError.ESLURM_DEPENDENCY);
      }
      terms.add(full);
    }
    DependencyExpression expression = new DependencyExpression(terms, read.any());
    if (Expansion.isTooMany(text, expression, rules.expandsOne())) {
      return Parsed.refused(SlurmError.ESLURM_DEPENDENCY);
    }
    if (self != null && new Circle(known, self, rules).isIn(expression)) {
      return Parsed.refused(SlurmError.ESLURM_CIRCULAR_DEPENDENCY);
    }
    Parsed judged = judge(known, self, expression, now);
    return new Parsed(
        judged.remaining(), judged.never(), judged.undecided(), null, Expansion.target(expression));
  }

  /** What a job's own expression comes to now. */
  public static Parsed judge(Known known, Job job, Instant now) {
    DependencyExpression expression = DependencyExpression.parse(job.request().dependency());
    return judge(known, job, expression == null ? DependencyExpression.NONE : expression, now);
  }

  /** The same, where only the conditions about some jobs may have changed. */
  public static Parsed judge(
      Known known, Job job, LongDependency dependency, List<Job> changed, Instant now) {
    List<Parsed> parts = new ArrayList<>();
    UnaryOperator<String> judge =
        part -> {
          parts.add(judge(known, job, DependencyExpression.parse(part), now));
          return parts.getLast().remaining();
        };
    LongDependency left = dependency;
    for (Job other : changed) {
      left = left.with(other.id(), judge);
      left = JobArrays.isPart(other) ? left.with(other.arrayJobId(), judge) : left;
    }
    boolean undecided = parts.stream().anyMatch(Parsed::undecided);
    return left.text().isEmpty()
        ? Parsed.NOTHING
        : new Parsed(left.text(), left.hasFailed(), undecided, null, Expansion.NOBODY);
  }

  /** How a waiting job stands, by what its expression says. */
  public static Status standing(Job job) {
    if (job.request().dependency() == null) {
      return Status.MET;
    }
    DependencyExpression expression = DependencyExpression.parse(job.request().dependency());
    boolean hopeless = expression != null && expression.isHopeless();
    return hopeless ? Status.NEVER : Status.WAITING;
  }

  /** True if only a person can let a pending job start, whatever the cluster does. */
  public static boolean isHeldOrHopeless(Job job) {
    return job.priority() == 0 || standing(job) == Status.NEVER;
  }

  /**
   * True if a task that an array's record stands for may know more than the others: its like in
   * another array has ended.
   *
   * @param arrays what {@link #corresponding(DependencyExpression)} says of the record
   */
  public static boolean standsAlone(Known known, List<JobId> arrays, long task) {
    for (JobId array : arrays) {
      Job like = task(known, array, task);
      if (like != null && JobArrays.isTask(like) && JobLifecycle.isCompleted(like)) {
        return true;
      }
    }
    return false;
  }

  /** True if a condition asks for an outcome that a restore has lost, while that job is known. */
  public static boolean isUndecided(Known known, Job self, DependencyTerm term, Instant now) {
    return outcome(known, self, term, now) == TermState.UNKNOWN;
  }

  /** True if a job is cancelled once its dependency can no longer be met. */
  public static boolean killsOnFailure(ClusterConfig config, JobRequest request) {
    return RequestFlag.KILL_INVALID_DEPENDENCY.isIn(request.bitFlags())
        || (!RequestFlag.KEEP_INVALID_DEPENDENCY.isIn(request.bitFlags())
            && Settings.KILL_INVALID_DEPEND.in(config));
  }

  /** The arrays in which tasks wait for their likes (aftercorr), each once. */
  public static List<JobId> corresponding(DependencyExpression expression) {
    return expression.terms().stream()
        .filter(term -> term.kind() == Kind.AFTER_CORRESPONDING)
        .map(term -> JobId.of(term.jobId()))
        .distinct()
        .toList();
  }

  private static Parsed judge(Known known, Job self, DependencyExpression expression, Instant now) {
    List<DependencyTerm> left = new ArrayList<>();
    boolean undecided = false;
    for (DependencyTerm term : expression.terms()) {
      TermState outcome = term.failed() ? TermState.FAILED : outcome(known, self, term, now);
      undecided |= outcome == TermState.UNKNOWN;
      if (outcome != TermState.FULFILLED) {
        left.add(outcome == TermState.UNFULFILLED ? term : term.asFailed());
      } else if (expression.any()) {
        return Parsed.NOTHING;
      }
    }
    DependencyExpression rest = new DependencyExpression(left, expression.any());
    return new Parsed(rest.text(), rest.isHopeless(), undecided, null, Expansion.NOBODY);
  }

  /** An array's id means all of its tasks, and a task's id that task. */
  private static DependencyTerm completed(Known known, DependencyTerm term, Rules rules) {
    boolean one = term.kind() == Kind.SINGLETON || term.arrayTask() != NoVal.NO_VAL;
    DependencyTerm wide =
        one || first(known, JobId.of(term.jobId())) == null
            ? term
            : term.withTask(DependencyTerm.WHOLE_ARRAY);
    return rules.tasksAreNoArrays() ? narrowed(known.jobs(), wide) : wide;
  }

  /**
   * A stored dependency as slurmctld must get it. Before format 5, a task's id was stored as {@code
   * 13_*}. slurmctld finds no such array, and would let the job start.
   */
  public static String narrowed(ClusterState state, String dependency) {
    if (dependency == null || !dependency.contains("_*")) {
      return dependency;
    }
    DependencyExpression stored = DependencyExpression.of(dependency);
    List<DependencyTerm> terms =
        stored.terms().stream().map(term -> narrowed(state.jobs(), term)).toList();
    return terms.equals(stored.terms())
        ? dependency
        : new DependencyExpression(terms, stored.any()).text();
  }

  private static DependencyTerm narrowed(SortedTable<JobId, Job> jobs, DependencyTerm term) {
    boolean isOfTask =
        term.arrayTask() == DependencyTerm.WHOLE_ARRAY
            && jobs.get(JobId.of(term.jobId()))
                .filter(job -> JobArrays.isPart(job) && !JobArrays.isHead(job))
                .isPresent();
    return isOfTask ? term.withTask(NoVal.NO_VAL) : term;
  }

  private static boolean isSelf(Known known, Job self, DependencyTerm term) {
    if (self == null || term.kind() == Kind.SINGLETON) {
      return false;
    }
    if (term.arrayTask() == DependencyTerm.WHOLE_ARRAY) {
      return self.arrayJobId().value() == term.jobId();
    }
    Job other = find(known, term);
    return other != null && other.id().equals(self.id());
  }

  private static TermState outcome(Known known, Job self, DependencyTerm term, Instant now) {
    if (term.kind() == Kind.SINGLETON) {
      return isAlone(known, self) ? TermState.FULFILLED : TermState.UNFULFILLED;
    }
    Job other = find(known, term);
    if (other == null) {
      return LostOutcomes.isOfForgottenTask(known, term) ? TermState.UNKNOWN : TermState.FULFILLED;
    }
    Others others = others(known, other, term);
    return switch (term.kind()) {
      case AFTER -> begun(others, other, term, now);
      case AFTER_ANY, AFTER_BURST_BUFFER ->
          others.completed() ? TermState.FULFILLED : TermState.UNFULFILLED;
      case AFTER_OK -> ended(others, true);
      case AFTER_NOT_OK -> others.special() ? TermState.FULFILLED : ended(others, false);
      case AFTER_CORRESPONDING -> corresponding(known, self, term, others);
      case EXPAND -> expandable(others, other, now);
      case SINGLETON -> throw new IllegalStateException("a singleton names no job");
    };
  }

  private static TermState begun(Others others, Job other, DependencyTerm term, Instant now) {
    Instant start = other.startTime();
    boolean longEnough =
        term.minutes() == 0
            || (start != null && !start.plusSeconds(term.minutes() * 60).isAfter(now));
    return !others.pending() && longEnough ? TermState.FULFILLED : TermState.UNFULFILLED;
  }

  private static TermState ended(Others others, boolean wanted) {
    if (!others.completed()) {
      return TermState.UNFULFILLED;
    }
    if (others.guessed() && !others.good()) {
      return TermState.UNKNOWN;
    }
    return others.good() == wanted ? TermState.FULFILLED : TermState.FAILED;
  }

  /** Each task waits for its like; what is no task waits for all. */
  private static TermState corresponding(
      Known known, Job self, DependencyTerm term, Others others) {
    boolean isTask = self != null && JobArrays.isTask(self);
    Job like = isTask ? task(known, JobId.of(term.jobId()), self.arrayTaskId()) : null;
    if (like != null) {
      return ended(one(known, like), true);
    }
    TermState whole = ended(others, true);
    boolean fails = whole == TermState.FAILED || whole == TermState.UNKNOWN;
    return fails && maySplit(known, self, term) ? TermState.UNFULFILLED : whole;
  }

  /** True if tasks may yet leave the record, to be judged each by its own counterpart. */
  private static boolean maySplit(Known known, Job self, DependencyTerm term) {
    boolean unsplit = self != null && JobArrays.isUnsplit(self);
    if (!known.format().atLeast(Format.V5)) {
      return unsplit;
    }
    List<JobId> array = List.of(JobId.of(term.jobId()));
    // a new job is judged again as soon as it has a record
    return self == null
        || (unsplit
            && self.arrayPendingTasks().toBitSet().stream()
                .anyMatch(task -> standsAlone(known, array, task)));
  }

  private static TermState expandable(Others others, Job other, Instant now) {
    if (others.completed()) {
      return TermState.FAILED;
    }
    boolean runs = other.endTime() != null && other.endTime().isAfter(now);
    return !others.pending() && runs ? TermState.FULFILLED : TermState.UNFULFILLED;
  }

  private static Others others(Known known, Job other, DependencyTerm term) {
    if (term.arrayTask() != DependencyTerm.WHOLE_ARRAY) {
      Others one = one(known, other);
      return isStillStarting(known, other)
          ? new Others(true, one.completed(), one.good(), one.special(), one.guessed())
          : one;
    }
    // the first record may stand for many tasks, and is not among the counted ones then
    ArrayIndex.Counts all =
        known.arrays().counts(JobId.of(term.jobId())).plus(ArrayIndex.Counts.of(other));
    // forgotten tasks leave only their exit codes, which do not tell a guess from a true failure
    boolean guessed = other.arrayRestored();
    return new Others(
        all.pending() > 0, all.open() == 0, all.notGood() == 0, isSpecial(other), guessed);
  }

  /** As in slurmctld, this does not hold for a whole array. */
  private static boolean isStillStarting(Known known, Job job) {
    return JobLifecycle.isConfiguring(job)
        && JobLifecycle.isActive(job)
        && known.format().atLeast(Format.V5)
        && Behaviour.CONFIGURING_JOBS_HAVE_NOT_BEGUN.in(known.release());
  }

  private static Others one(Known known, Job job) {
    return new Others(
        JobLifecycle.isPending(job),
        JobLifecycle.isCompleted(job),
        job.state() == JobState.COMPLETE,
        isSpecial(job),
        BackedUpRuns.isOutcomeUnknown(known.facts(), job));
  }

  private static boolean isSpecial(Job job) {
    return JobFlag.SPECIAL_EXIT.isIn(job.stateFlags());
  }

  /** The job that a condition names; null if there is none (any more). */
  static Job find(Known known, DependencyTerm term) {
    JobId id = JobId.of(term.jobId());
    if (term.arrayTask() == NoVal.NO_VAL) {
      return known.jobs().get(id).orElse(null);
    }
    if (term.arrayTask() != DependencyTerm.WHOLE_ARRAY) {
      return task(known, id, term.arrayTask());
    }
    return first(known, id);
  }

  /** A task of an array; the array's first record while the task has none of its own. */
  private static Job task(Known known, JobId array, long number) {
    JobId own = known.arrays().task(array, number).orElse(null);
    if (own != null) {
      return known.jobs().require(own);
    }
    Job head = known.jobs().get(array).orElse(null);
    boolean within =
        head != null && JobArrays.isUnsplit(head) && number < head.arrayPendingTasks().size();
    return within && head.arrayPendingTasks().get((int) number) ? head : null;
  }

  /**
   * The record with an array's own id, or else of its lowest task; null if it is no array. A task's
   * id gives that task, which a stored {@code 13_*} relies on.
   */
  static Job first(Known known, JobId array) {
    Job head = known.jobs().get(array).orElse(null);
    if (head == null) {
      return known.arrays().first(array).map(known.jobs()::require).orElse(null);
    }
    return head.arrayJobId().value() == 0 ? null : head;
  }

  /**
   * True if no job of the same name and owner runs, or was submitted earlier and waits. Components
   * of one job do not wait for each other.
   */
  private static boolean isAlone(Known known, Job self) {
    if (self == null) {
      return false;
    }
    for (JobId id : known.named().of(self.request().userId(), self.request().name())) {
      int place = id.compareTo(self.id());
      Job other = known.jobs().require(id);
      boolean isOwn = HetGroups.areTogether(self, other) && known.format().atLeast(Format.V5);
      if (!isOwn && (place < 0 || (place > 0 && !JobLifecycle.isPending(other)))) {
        return false;
      }
    }
    return true;
  }

  /** True if two jobs have the same name and owner. */
  public static boolean areNamesakes(Job one, Job other) {
    return one.request().userId().equals(other.request().userId())
        && Objects.equals(one.request().name(), other.request().name());
  }

  /** Looks for a job among those that it is to wait for, and those that they wait for. */
  private static final class Circle {
    private final Known known;
    private final Job self;
    private final Rules rules;
    private final Set<JobId> seen = new HashSet<>();
    private int looked;

    Circle(Known known, Job self, Rules rules) {
      this.known = known;
      this.self = self;
      this.rules = rules;
    }

    boolean isIn(DependencyExpression expression) {
      if (looked++ >= rules.depth()) {
        return false;
      }
      for (DependencyTerm term : expression.terms()) {
        Job other = term.kind() == Kind.SINGLETON ? null : find(known, term);
        if (other == null) {
          continue;
        }
        boolean closes =
            isSelf(known, self, rules.tasksAreNoArrays() ? narrowed(known.jobs(), term) : term);
        String open = StateIndex.openDependency(other);
        boolean further = rules.skipsPlainJobs() ? open != null : !JobLifecycle.isFinished(other);
        if (closes || (further && seen.add(other.id()) && isIn(DependencyExpression.of(open)))) {
          return true;
        }
      }
      return false;
    }
  }
}

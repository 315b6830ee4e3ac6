package baton.controller.scheduler;

import baton.controller.command.JobStart;
import baton.controller.command.JobWait;
import baton.controller.command.NodeReplacement;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.rules.setting.SchedulerParameters;
import baton.controller.scheduler.queue.JobQueue;
import baton.controller.scheduler.reservation.PartSearch;
import baton.controller.scheduler.select.NodePool;
import baton.protocol.type.JobId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Runs {@link MainScheduler} and then {@link BackfillScheduler} over the whole queue, in as many
 * parts as the budgets require. Not for sharing between threads.
 */
final class SchedulingCycle implements Plan.Sequel {
  /** Jobs of which one part of a plan tells why they wait: every client waits for that command. */
  private static final int MOST_TOLD = 2_000;

  private final CycleContext cycle;
  private final PendingJobs waiting;
  private final MainScheduler main;
  private final BackfillScheduler backfill;
  private final Iterator<JobQueue.Entry> queue;

  /** Nodes that reservations get first; the first part of the plan has them. */
  private List<NodeReplacement> replacements;

  private int settled;
  private boolean isQuick;
  private boolean isBackfillOver;
  private boolean isTold;

  SchedulingCycle(ClusterState snapshot, Instant now) {
    this(snapshot, now, new NodePool(snapshot, now));
  }

  SchedulingCycle(ClusterState snapshot, Instant now, NodePool pool) {
    this.replacements = pool.replaceNodes((state, one) -> PartSearch.replacing(state, one, now));
    this.cycle = new CycleContext(snapshot, now, pool);
    this.waiting = new PendingJobs(cycle);
    this.main = new MainScheduler(cycle, waiting);
    this.backfill = new BackfillScheduler(cycle, waiting);
    this.isBackfillOver = main.isPaused();
    this.queue = JobQueue.of(snapshot, snapshot.pendingJobs(), now, cycle.failures).iterator();
  }

  /**
   * The starts alone. Places in the future matter only to jobs behind them that could start now, so
   * it ends when none of those is left.
   */
  List<JobStart> starts(Budget budget) {
    waiting.skipReasons();
    while (queue.hasNext() && budget.allowsAnother()) {
      attempt(queue.next(), main::consider);
    }
    int end = queue.hasNext() || isBackfillOver ? 0 : main.open().size();
    while (settled < end && budget.allowsAnother()) {
      if (backfill.mayStartNow(main.open().get(end - 1))) {
        attempt(main.open().get(settled++), backfill::settle);
      } else {
        end--;
      }
    }
    return cycle.starts.take();
  }

  Plan planOfStarts() {
    List<JobStart> starts = starts(Budget.unlimited());
    return new Plan(
        takeReplacements(),
        starts,
        cycle.preemptions.take(),
        List.of(),
        settled,
        looks(),
        true,
        cycle.places.started(),
        this,
        cycle.failures.take());
  }

  /** The next part of a plan that has only the first turns. */
  Plan inOrder(Budget budget) {
    isQuick = true;
    waiting.skipReasons();
    int examined = 0;
    while (queue.hasNext() && budget.allowsAnother()) {
      JobQueue.Entry entry = queue.next();
      if (main.affectsStarts(entry)) {
        examined++;
        attempt(entry, main::consider);
      }
    }
    return new Plan(
        takeReplacements(),
        cycle.starts.take(),
        cycle.preemptions.take(),
        List.of(),
        examined,
        0,
        !queue.hasNext(),
        0,
        this,
        cycle.failures.take());
  }

  private List<NodeReplacement> takeReplacements() {
    List<NodeReplacement> taken = replacements;
    replacements = List.of();
    return taken;
  }

  @Override
  public Plan goOn(Budget budget) {
    if (isQuick) {
      return inOrder(budget);
    }
    int lookedBefore = looks();
    int startedBefore = cycle.places.started();
    int examined = 0;
    boolean inTime = true;
    while (inTime && queue.hasNext()) {
      inTime = budget.allowsAnother();
      if (inTime) {
        examined++;
        attempt(queue.next(), main::consider);
        waiting.countOpenTurns(main.open().size());
      }
    }
    while (inTime
        && !isBackfillOver
        && (settled < main.open().size() || waiting.isDeferredNext(settled))) {
      inTime = budget.allowsAnother();
      if (inTime && waiting.isDeferredNext(settled)) {
        waiting.tellNextDeferred();
      } else if (inTime) {
        attempt(main.open().get(settled++), backfill::settle);
      }
    }
    if (inTime && !isTold) {
      waiting.report(isBackfillOver);
      cycle.hetTurns.tellRest();
      isTold = true;
    }
    List<JobWait> told = isTold ? cycle.pendingReport.take(MOST_TOLD) : List.of();
    boolean complete = isTold && cycle.pendingReport.isEmpty();
    int looked = looks() - lookedBefore;
    int passed = cycle.places.started() - startedBefore;
    return new Plan(
        takeReplacements(),
        cycle.starts.take(),
        cycle.preemptions.take(),
        told,
        examined,
        looked,
        complete,
        passed,
        this,
        cycle.failures.take());
  }

  @Override
  public Set<JobId> jobsInFront() {
    return main.jobsInFront();
  }

  @Override
  public Instant nextPreemption() {
    return cycle.preemptions.nextChange();
  }

  @Override
  public void endBackfill() {
    if (!isTold) {
      isBackfillOver = true;
    }
  }

  private int looks() {
    return main.tried() + cycle.schedule.tried();
  }

  @Override
  public Plan add(ClusterState current, Collection<JobId> arrived) {
    List<Job> jobs = arrived.stream().flatMap(id -> current.jobs().get(id).stream()).toList();
    // an earlier arrival that a limit or license holds has no place here, and would be overtaken
    boolean mayStart =
        SchedulerParameters.hasBackfill(cycle.config)
            && !isBackfillOver
            && !SlotPolicy.plansHeldJobs(cycle.config);
    Map<JobId, List<JobQueue.Entry>> missed = new HashMap<>();
    for (JobQueue.Entry entry :
        JobQueue.of(current, mayStart ? jobs : List.of(), cycle.now, cycle.failures)) {
      List<JobQueue.Entry> earlier =
          missed.computeIfAbsent(entry.job().id(), id -> new ArrayList<>());
      attempt(entry, turn -> backfill.startIfReady(turn, earlier));
    }
    return new Plan(
        List.of(),
        cycle.starts.take(),
        cycle.preemptions.take(),
        List.of(),
        arrived.size(),
        0,
        true,
        0,
        this,
        cycle.failures.take());
  }

  /** A job's turn; where it throws, the job gets nothing in this plan, and no other is touched. */
  private void attempt(JobQueue.Entry entry, Consumer<JobQueue.Entry> turn) {
    int before = cycle.starts.count();
    try {
      turn.accept(entry);
    } catch (RuntimeException | StackOverflowError cause) {
      cycle.starts.leaveOut(entry.job(), before);
      cycle.failures.add(JobQueue.TASK, entry.job().id(), entry.job(), cause);
    }
  }
}

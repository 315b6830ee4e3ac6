package baton.controller.model;

import baton.controller.model.collection.SortedTable;
import baton.controller.model.collection.Table;
import baton.controller.model.flag.JobFlag;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.job.DependencyExpression;
import baton.controller.model.job.JobsByName;
import baton.controller.model.job.LongDependency;
import baton.controller.model.resource.Licenses;
import baton.protocol.type.JobId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ToIntFunction;

/**
 * What follows from jobs, effects and nodes, kept for those who look for it: derived, and never
 * stored.
 *
 * @param holdings who holds what on each node, in the order of job ids; absent for a node that
 *     nobody holds
 * @param effectsByJob which effects are about which job, oldest first
 * @param fences how many fences ({@link EffectKind#ABORT_JOB}) are owed to each node; absent for a
 *     node that is owed none
 * @param arrays which jobs are tasks of which array
 * @param dependents which pending jobs wait for which job or array, each with itself; see {@link
 *     DependencyExpression#waitsFor}
 * @param unfinished how many jobs have not ended; each task of an array is one
 * @param ageing how many of them wait and become more urgent with age
 * @param running how many of them run or are suspended
 * @param licenses how many of each licence jobs hold
 * @param timed nodes that time alone may change, each with itself: silent ones, those that are to
 *     be resumed, and those that reboot
 * @param reserved which jobs name which reservation
 * @param named which jobs that have not ended have which owner and name
 * @param subsets which jobs wait, and for which something may fall due
 */
public record StateIndex(
    Table<NodeName, List<Holding>> holdings,
    Table<JobId, List<EffectId>> effectsByJob,
    Table<NodeName, Integer> fences,
    ArrayIndex arrays,
    Table<JobId, Table<JobId, JobId>> dependents,
    JobSums unfinished,
    JobSums ageing,
    JobSums running,
    Table<String, Long> licenses,
    Table<NodeName, NodeName> timed,
    ReservedJobs reserved,
    JobsByName named,
    JobSubsets subsets) {
  private static final long TIMED =
      NodeFlag.NO_RESPOND.bit() | NodeFlag.REBOOT_REQUESTED.bit() | NodeFlag.REBOOT_ISSUED.bit();

  public static final StateIndex EMPTY =
      new StateIndex(
          Table.empty(),
          Table.empty(),
          Table.empty(),
          ArrayIndex.EMPTY,
          Table.empty(),
          JobSums.NONE,
          JobSums.NONE,
          JobSums.NONE,
          Table.empty(),
          Table.empty(),
          ReservedJobs.NONE,
          JobsByName.NONE,
          JobSubsets.NONE);

  /** The index of these, in one pass. */
  static StateIndex of(
      Iterable<Job> jobs, Iterable<Effect> effects, Iterable<Node> nodes, Accounting accounting) {
    Map<NodeName, List<Holding>> held = new TreeMap<>();
    Map<JobId, Map<JobId, JobId>> waiting = new TreeMap<>();
    Map<CountedFor, Integer> unfinished = new TreeMap<>();
    Map<CountedFor, Integer> ageing = new TreeMap<>();
    Map<CountedFor, Integer> running = new TreeMap<>();
    Map<String, Long> licenses = new TreeMap<>();
    Map<JobsByName.Key, JobId> named = new TreeMap<>();
    for (Job job : jobs) {
      heldLicenses(job).counts().forEach((name, n) -> licenses.merge(name, n, Long::sum));
      if (unfinished(job) > 0) {
        unfinished.merge(CountedFor.of(job), unfinished(job), Integer::sum);
        named.put(place(job), job.id());
      }
      if (ageing(job) > 0) {
        ageing.merge(CountedFor.of(job), ageing(job), Integer::sum);
      }
      if (running(job) > 0) {
        running.merge(CountedFor.of(job), 1, Integer::sum);
      }
      for (Holding holding : Holding.heldBy(job)) {
        held.computeIfAbsent(holding.node(), name -> new ArrayList<>()).add(holding);
      }
      for (JobId other : DependencyExpression.of(openDependency(job)).waitsFor()) {
        waiting.computeIfAbsent(other, id -> new TreeMap<>()).put(job.id(), job.id());
      }
    }
    Map<JobId, List<EffectId>> owed = new TreeMap<>();
    Map<NodeName, Integer> fences = new TreeMap<>();
    for (Effect effect : effects) {
      owed.computeIfAbsent(effect.jobId(), id -> new ArrayList<>()).add(effect.id());
      fencesOf(effect).forEach(node -> fences.merge(node, 1, Integer::sum));
    }
    licenses.values().removeIf(count -> count == 0);
    held.replaceAll((name, holdings) -> List.copyOf(holdings));
    Map<JobId, Table<JobId, JobId>> dependents = new TreeMap<>();
    waiting.forEach((id, jobIds) -> dependents.put(id, SortedTable.copyOf(jobIds)));
    owed.replaceAll((id, effectIds) -> List.copyOf(effectIds));
    return new StateIndex(
        SortedTable.copyOf(held),
        SortedTable.copyOf(owed),
        SortedTable.copyOf(fences),
        ArrayIndex.of(jobs),
        SortedTable.copyOf(dependents),
        JobSums.of(accounting, unfinished),
        JobSums.of(accounting, ageing),
        JobSums.of(accounting, running),
        SortedTable.copyOf(licenses),
        timed(nodes),
        ReservedJobs.of(jobs),
        new JobsByName(SortedTable.copyOf(named)),
        JobSubsets.of(jobs));
  }

  /**
   * The index once {@code next} has replaced {@code old}; null stands for no such job.
   *
   * @param accounting the accounts that the jobs count for
   */
  StateIndex with(Accounting accounting, Job old, Job next) {
    return new StateIndex(
        holdings(old, next),
        effectsByJob,
        fences,
        arrays.with(old, next),
        dependents(old, next),
        counted(accounting, unfinished, old, next, StateIndex::unfinished),
        counted(accounting, ageing, old, next, StateIndex::ageing),
        counted(accounting, running, old, next, StateIndex::running),
        licenses(old, next),
        timed,
        reserved.with(old, next),
        named.with(place(old), place(next)),
        subsets.with(old, next));
  }

  /** The index where accounts stand otherwise, or have other limits. */
  StateIndex in(Accounting accounting) {
    return new StateIndex(
        holdings,
        effectsByJob,
        fences,
        arrays,
        dependents,
        unfinished.in(accounting),
        ageing.in(accounting),
        running.in(accounting),
        licenses,
        timed,
        reserved,
        named,
        subsets);
  }

  /** The index once {@code next} has replaced {@code old}; null stands for no such node. */
  StateIndex with(Node old, Node next) {
    if (isTimed(old) == isTimed(next)) {
      return this;
    }
    return withTimed(
        isTimed(next) ? timed.with(next.name(), next.name()) : timed.without(old.name()));
  }

  /** The index of the same jobs and effects with other nodes. */
  StateIndex on(Iterable<Node> nodes) {
    return withTimed(timed(nodes));
  }

  private static Table<NodeName, NodeName> timed(Iterable<Node> nodes) {
    Map<NodeName, NodeName> timed = new TreeMap<>();
    for (Node node : nodes) {
      if (isTimed(node)) {
        timed.put(node.name(), node.name());
      }
    }
    return SortedTable.copyOf(timed);
  }

  private StateIndex withTimed(Table<NodeName, NodeName> nodes) {
    return new StateIndex(
        holdings,
        effectsByJob,
        fences,
        arrays,
        dependents,
        unfinished,
        ageing,
        running,
        licenses,
        nodes,
        reserved,
        named,
        subsets);
  }

  private static boolean isTimed(Node node) {
    return node != null && ((node.flags() & TIMED) != 0 || node.resumeAfter() != null);
  }

  private Table<String, Long> licenses(Job old, Job next) {
    Licenses before = heldLicenses(old);
    Licenses after = heldLicenses(next);
    Table<String, Long> table = licenses;
    if (!before.equals(after)) {
      for (Map.Entry<String, Long> one : before.counts().entrySet()) {
        table = counted(table, one.getKey(), -one.getValue());
      }
      for (Map.Entry<String, Long> one : after.counts().entrySet()) {
        table = counted(table, one.getKey(), one.getValue());
      }
    }
    return table;
  }

  private static Table<String, Long> counted(Table<String, Long> counts, String name, long by) {
    long count = counts.get(name).orElse(0L) + by;
    return count == 0 ? counts.without(name) : counts.with(name, count);
  }

  /** What a job holds while it runs, is stopped, or its nodes clean up. */
  public static Licenses heldLicenses(Job job) {
    boolean holds =
        job != null
            && job.heldLicenses() != null
            && (job.state() == JobState.RUNNING
                || job.state() == JobState.SUSPENDED
                || JobFlag.COMPLETING.isIn(job.stateFlags()));
    return holds ? Licenses.parse(job.heldLicenses()).orElse(Licenses.NONE) : Licenses.NONE;
  }

  private static JobSums counted(
      Accounting accounting, JobSums sums, Job old, Job next, ToIntFunction<Job> number) {
    int before = number.applyAsInt(old);
    int after = number.applyAsInt(next);
    boolean same = before == 0 || after == 0 || CountedFor.of(old).equals(CountedFor.of(next));
    if (before == after && same) {
      return sums;
    }
    JobSums less = before == 0 ? sums : sums.with(accounting, CountedFor.of(old), -before);
    return after == 0 ? less : less.with(accounting, CountedFor.of(next), after);
  }

  /** How many jobs a record stands for that have not ended; 0 for no job. */
  private static int unfinished(Job job) {
    if (job == null || !isUnfinished(job.state())) {
      return 0;
    }
    return job.arrayPendingTasks() == null ? 1 : Math.max(1, job.arrayPendingTasks().cardinality());
  }

  /** How many jobs a record stands for that wait and age; 0 for no job. */
  private static int ageing(Job job) {
    boolean ages = job != null && job.state() == JobState.PENDING && job.accrueTime() != null;
    return ages ? unfinished(job) : 0;
  }

  /** 1 for a job that has started and not ended; else 0. */
  private static int running(Job job) {
    return unfinished(job) > 0 && job.state() != JobState.PENDING ? 1 : 0;
  }

  /** Null for no job, and for one that has ended. */
  private static JobsByName.Key place(Job job) {
    return job == null || !isUnfinished(job.state())
        ? null
        : new JobsByName.Key(job.request().userId(), job.request().name(), job.id());
  }

  private static boolean isUnfinished(JobState state) {
    return state == JobState.PENDING || state == JobState.RUNNING || state == JobState.SUSPENDED;
  }

  /** The index once {@code next} has replaced {@code old}; null stands for no such effect. */
  StateIndex with(Effect old, Effect next) {
    Table<NodeName, Integer> counts = fences;
    // mostly a node has answered, and the others are owed what they were
    Optional<List<NodeName>> answered = Holding.Difference.removed(fencesOf(old), fencesOf(next));
    for (NodeName node : answered.orElse(fencesOf(old))) {
      counts = counted(counts, node, -1);
    }
    for (NodeName node : answered.isPresent() ? List.<NodeName>of() : fencesOf(next)) {
      counts = counted(counts, node, 1);
    }
    Table<JobId, List<EffectId>> byJob = effectsByJob;
    if (old != null && next == null) {
      byJob = without(byJob, old.jobId(), old.id());
    } else if (old == null && next != null) {
      byJob = with(byJob, next.jobId(), next.id(), Comparator.naturalOrder());
    }
    return new StateIndex(
        holdings,
        byJob,
        counts,
        arrays,
        dependents,
        unfinished,
        ageing,
        running,
        licenses,
        timed,
        reserved,
        named,
        subsets);
  }

  private static List<NodeName> fencesOf(Effect effect) {
    return effect == null || effect.kind() != EffectKind.ABORT_JOB ? List.of() : effect.nodes();
  }

  private static <K> Table<K, Integer> counted(Table<K, Integer> counts, K key, int by) {
    int count = counts.get(key).orElse(0) + by;
    return count == 0 ? counts.without(key) : counts.with(key, count);
  }

  private Table<NodeName, List<Holding>> holdings(Job old, Job next) {
    Holding.Difference change = Holding.Difference.between(old, next);
    Table<NodeName, List<Holding>> all = holdings;
    for (Holding gone : change.left()) {
      all = without(all, gone.node(), gone);
    }
    for (Holding taken : change.taken()) {
      all = with(all, taken.node(), taken, Comparator.comparing(Holding::jobId));
    }
    return all;
  }

  private Table<JobId, Table<JobId, JobId>> dependents(Job old, Job next) {
    boolean same =
        old != null
            && next != null
            && old.state() == next.state()
            && Objects.equals(old.request().dependency(), next.request().dependency());
    Table<JobId, Table<JobId, JobId>> all = dependents;
    if (same) {
      return all;
    }
    Optional<Set<JobId>> dropped = awaitedOnlyBy(old, next);
    Optional<Set<JobId>> added = awaitedOnlyBy(next, old);
    boolean differLittle = dropped.isPresent() && added.isPresent();
    Set<JobId> before = differLittle ? dropped.get() : awaitedBy(old);
    Set<JobId> after = differLittle ? added.get() : awaitedBy(next);
    for (JobId other : before) {
      if (!after.contains(other)) {
        Table<JobId, JobId> left = all.require(other).without(old.id());
        all = left.isEmpty() ? all.without(other) : all.with(other, left);
      }
    }
    for (JobId other : after) {
      if (!before.contains(other)) {
        all = all.with(other, all.get(other).orElse(Table.empty()).with(next.id(), next.id()));
      }
    }
    return all;
  }

  /** The dependency that a job is indexed by; null unless there is such a job, and it waits. */
  public static String openDependency(Job job) {
    return job != null && job.state() == JobState.PENDING ? job.request().dependency() : null;
  }

  private static Set<JobId> awaitedBy(Job job) {
    return DependencyExpression.of(openDependency(job)).waitsFor();
  }

  private static Optional<Set<JobId>> awaitedOnlyBy(Job job, Job other) {
    return LongDependency.of(openDependency(job))
        .flatMap(own -> LongDependency.of(openDependency(other)).flatMap(own::notIn));
  }

  private static <K, V> Table<K, List<V>> with(
      Table<K, List<V>> table, K key, V value, Comparator<V> order) {
    List<V> values = new ArrayList<>(table.get(key).orElse(List.of()));
    // in order, as a state loaded from a snapshot has them
    int place = Collections.binarySearch(values, value, order);
    place = place < 0 ? -place - 1 : place;
    while (place < values.size() && order.compare(values.get(place), value) == 0) {
      place++;
    }
    values.add(place, value);
    return table.with(key, List.copyOf(values));
  }

  private static <K, V> Table<K, List<V>> without(Table<K, List<V>> table, K key, V value) {
    List<V> left =
        table.get(key).orElse(List.of()).stream().filter(other -> !other.equals(value)).toList();
    return left.isEmpty() ? table.without(key) : table.with(key, left);
  }
}

package baton.controller.apply.change;

import baton.controller.model.ClusterFacts;
import baton.controller.model.ClusterState;
import baton.controller.model.EffectId;
import baton.controller.model.GangRole;
import baton.controller.model.Holding;
import baton.controller.model.Job;
import baton.controller.model.NodeName;
import baton.controller.model.PartitionName;
import baton.controller.model.ReservationName;
import baton.controller.model.StepKey;
import baton.controller.model.TriggerId;
import baton.controller.model.accounting.DbdMessageId;
import baton.controller.model.accounting.JobCompId;
import baton.controller.model.job.DependencyTerm;
import baton.controller.rules.job.JobArrays;
import baton.controller.rules.job.JobLifecycle;
import baton.protocol.type.JobId;
import baton.protocol.type.Uid;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/** What one command has put, replaced or removed so far, by key. */
final class ChangedKeys {
  // Some follow-ups number their effects in this set's order, so released logs depend on it.
  // Another kind of set, a copy or an initial size would change it (docs/engineer/formats.md).
  private final Set<JobId> jobs = new HashSet<>();
  private final Set<NodeName> nodes = new HashSet<>();
  private final Set<PartitionName> partitions = new HashSet<>();
  private final Set<EffectId> effects = new HashSet<>();
  private final Set<StepKey> steps = new HashSet<>();
  private final Set<Uid> crontabs = new HashSet<>();
  private final Set<ReservationName> reservations = new HashSet<>();
  private final Set<TriggerId> triggers = new HashSet<>();
  private final Set<DbdMessageId> dbdMessages = new HashSet<>();
  private final Set<JobCompId> jobCompRecords = new HashSet<>();
  private List<Job> stirred = new ArrayList<>();

  /** Jobs that came, went or changed. */
  Set<JobId> jobs() {
    return jobs;
  }

  Set<StepKey> steps() {
    return steps;
  }

  Set<ReservationName> reservations() {
    return reservations;
  }

  /** Nodes, also those that jobs took or left. */
  Set<NodeName> nodes() {
    return nodes;
  }

  /**
   * A job was put, replaced or removed.
   *
   * @param old null for a new one
   * @param next null for one that is gone
   */
  @SuppressWarnings("ReferenceEquality") // a table that nobody changed is the same one
  void job(Job old, Job next, ClusterState from, ClusterState to) {
    Job job = next == null ? old : next;
    jobs.add(job.id());
    if (old == null || next == null || stirs(old, next)) {
      stirred.add(job);
    }
    if (old != null && next != null && DependencyRule.DEPENDENCIES_ARE_NEVER_STALE.holdsIn(to)) {
      if (!Objects.equals(old.request().name(), next.request().name())) {
        stirred.add(old); // singletons of its former name
      }
      if (old.arrayForgottenTasks() != next.arrayForgottenTasks()
          || old.arrayTaskId() != next.arrayTaskId()
          || needsSplitting(old, next)) {
        stirred.add(next);
      }
    }
    if (GangRole.isWaiting(old) != GangRole.isWaiting(next)) {
      // it holds the same, but its nodes may turn from ALLOCATED to IDLE or back
      Holding.heldBy(job).forEach(held -> nodes.add(held.node()));
    }
    if (from.index().holdings() != to.index().holdings()) {
      Holding.Difference change = Holding.Difference.between(old, next);
      change.left().forEach(left -> nodes.add(left.node()));
      change.taken().forEach(taken -> nodes.add(taken.node()));
    }
  }

  /** True if a waiting array has a new dependency that is decided for each task. */
  private static boolean needsSplitting(Job old, Job job) {
    String dependency = job.request().dependency();
    return JobArrays.isUnsplit(job)
        && dependency != null
        && !dependency.equals(old.request().dependency())
        && dependency.contains(DependencyTerm.Kind.AFTER_CORRESPONDING.word());
  }

  /** True if those that depend on a job may stand otherwise now. */
  private static boolean stirs(Job old, Job job) {
    return old.state() != job.state()
        || old.stateFlags() != job.stateFlags()
        || (job.dependencyKillTime() != null && old.priority() != job.priority())
        || !Objects.equals(old.request().name(), job.request().name());
  }

  /** Jobs that came, went or changed their state since the last call. */
  List<Job> takeStirred() {
    List<Job> taken = stirred;
    stirred = new ArrayList<>();
    return taken;
  }

  void node(NodeName name) {
    nodes.add(name);
  }

  void partition(PartitionName name) {
    partitions.add(name);
  }

  void effect(EffectId id) {
    effects.add(id);
  }

  void step(StepKey key) {
    steps.add(key);
  }

  void crontab(Uid userId) {
    crontabs.add(userId);
  }

  void reservation(ReservationName name) {
    reservations.add(name);
  }

  void trigger(TriggerId id) {
    triggers.add(id);
  }

  void dbdMessage(DbdMessageId id) {
    dbdMessages.add(id);
  }

  void jobCompRecord(JobCompId id) {
    jobCompRecords.add(id);
  }

  /** All jobs are forgotten, and all that is about jobs. */
  void cleared(ClusterState before) {
    jobs.addAll(before.jobs().keys());
    effects.addAll(before.effects().keys());
    nodes.addAll(before.index().holdings().keys());
    steps.addAll(before.steps().keys());
    crontabs.addAll(before.crontabs().keys());
    dbdMessages.addAll(before.dbdMessages().keys());
    jobCompRecords.addAll(before.jobCompRecords().keys());
  }

  /** The scalars in the end: clients ask since when something is as it is. */
  @SuppressWarnings("ReferenceEquality") // a table that nobody changed is the same one
  ClusterFacts told(ClusterState before, ClusterState after, Instant now) {
    ClusterFacts facts = after.facts();
    ClusterFacts.Builder told =
        facts.toBuilder().now(now).commandsApplied(facts.commandsApplied() + 1);
    if (!jobs.isEmpty() || after.steps() != before.steps()) {
      told.jobsChanged(now);
    }
    if (!nodes.isEmpty()) {
      told.nodesChanged(now);
    }
    if (!partitions.isEmpty()) {
      told.partitionsChanged(now);
    }
    if (!after.config().equals(before.config())) {
      told.configChanged(now);
    }
    return told.build();
  }

  /** What is otherwise than before: much is put as it was, or comes and goes at once. */
  @SuppressWarnings("ReferenceEquality") // usage has an entry for each association: see Usages
  Delta delta(ClusterState before, ClusterState after) {
    return new Delta(
        changed(jobs, before.jobs()::get, after.jobs()::get),
        changed(nodes, before.nodes()::get, after.nodes()::get),
        changed(partitions, before.partitions()::get, after.partitions()::get),
        changed(effects, before.effects()::get, after.effects()::get),
        changed(steps, before.steps()::get, after.steps()::get),
        changed(crontabs, before.crontabs()::get, after.crontabs()::get),
        changed(reservations, before.reservations()::get, after.reservations()::get),
        changed(triggers, before.triggers()::get, after.triggers()::get),
        changed(dbdMessages, before.dbdMessages()::get, after.dbdMessages()::get),
        changed(jobCompRecords, before.jobCompRecords()::get, after.jobCompRecords()::get),
        nodes,
        finalRecords(before, after),
        !after.config().equals(before.config()),
        !after.accounting().equals(before.accounting()),
        after.usages() != before.usages(),
        !after.machines().equals(before.machines()),
        !timeless(after.facts()).equals(timeless(before.facts())));
  }

  private List<Job> finalRecords(ClusterState before, ClusterState after) {
    List<Job> records = new ArrayList<>();
    for (JobId id : jobs) {
      Optional<Job> completed = before.jobs().get(id).filter(JobLifecycle::isCompleted);
      Job next = after.jobs().get(id).orElse(null);
      if (next == null) {
        completed.ifPresent(records::add);
      } else if (completed.isEmpty() && JobLifecycle.isCompleted(next)) {
        records.add(next);
      }
    }
    records.sort(Comparator.comparing(Job::id));
    return records;
  }

  private static <K, V> Set<K> changed(
      Set<K> keys, Function<K, Optional<V>> before, Function<K, Optional<V>> after) {
    if (keys.isEmpty()) {
      return Set.of(); // most kinds, in most commands
    }
    return keys.stream()
        .filter(key -> !before.apply(key).equals(after.apply(key)))
        .collect(Collectors.toSet());
  }

  /** Without what every command changes. */
  private static ClusterFacts timeless(ClusterFacts facts) {
    return facts.toBuilder().now(null).commandsApplied(0).build();
  }
}

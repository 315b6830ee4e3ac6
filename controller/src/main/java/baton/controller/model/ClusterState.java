package baton.controller.model;

import baton.controller.model.accounting.DbdMessageId;
import baton.controller.model.accounting.JobCompId;
import baton.controller.model.collection.OrderedTable;
import baton.controller.model.collection.SortedTable;
import baton.controller.model.machine.Machines;
import baton.protocol.type.JobId;
import baton.protocol.type.Uid;
import java.util.Collection;
import java.util.List;

/**
 * The cluster as one immutable value. A snapshot is a reference to it; any thread may read it. It
 * changes only by applying a command.
 *
 * @param config the configuration in force
 * @param facts the scalars
 * @param jobs every job that is known, by id
 * @param nodes every node, by name; {@code order} gives Slurm's order
 * @param partitions every partition, by name
 * @param effects what is owed to nodes, oldest first
 * @param steps every step that srun made or waits for; a job's stand together
 * @param crontabs what users gave to scrontab, by user
 * @param reservations every reservation, in the order in which they were made
 * @param triggers what strigger has set, in that order
 * @param accounting what slurmdbd keeps and the cluster goes by
 * @param dbdMessages what slurmdbd is still to be told, oldest first
 * @param jobCompRecords job completion records that are still to be delivered, oldest first
 * @param usages what jobs have used, as priorities and limits count it
 * @param machines those that run an agent
 * @param order the cluster's node order; derived from {@code config}
 * @param groups what nodes have together; derived from {@code config}, nodes and partitions
 * @param index what is derived from jobs, effects, nodes and accounts
 */
public record ClusterState(
    ClusterConfig config,
    ClusterFacts facts,
    SortedTable<JobId, Job> jobs,
    SortedTable<NodeName, Node> nodes,
    SortedTable<PartitionName, Partition> partitions,
    SortedTable<EffectId, Effect> effects,
    SortedTable<StepKey, Step> steps,
    SortedTable<Uid, Crontab> crontabs,
    OrderedTable<ReservationName, Reservation> reservations,
    OrderedTable<TriggerId, EventTrigger> triggers,
    Accounting accounting,
    SortedTable<DbdMessageId, DbdMessage> dbdMessages,
    SortedTable<JobCompId, JobCompRecord> jobCompRecords,
    Usages usages,
    Machines machines,
    NodeOrder order,
    NodeGroups groups,
    StateIndex index) {

  public ClusterState {
    if (!facts.reservations().isEmpty() || !facts.triggers().isEmpty()) {
      throw new IllegalArgumentException("reservations and triggers stand among the scalars");
    }
  }

  /** A cluster before its first configuration. */
  public static ClusterState empty() {
    return new Builder().build();
  }

  public static Builder builder() {
    return new Builder();
  }

  /** For another state that has most of this one. */
  public Builder toBuilder() {
    return new Builder(this);
  }

  /** This state with other scalars. */
  public ClusterState with(ClusterFacts next) {
    return toBuilder().facts(next).build();
  }

  /** This state with a job, new or in place of what it was. */
  public ClusterState with(Job job) {
    Builder next = toBuilder();
    next.jobs = jobs.with(job.id(), job);
    next.index = index.with(accounting, jobs.get(job.id()).orElse(null), job);
    return next.build();
  }

  /** This state with a node. */
  public ClusterState with(Node node) {
    Builder next = toBuilder();
    next.nodes = nodes.with(node.name(), node);
    Node old = nodes.get(node.name()).orElse(null);
    next.groups = groups.with(order, old, node);
    next.index = index.with(old, node);
    return next.build();
  }

  /** This state with a partition. */
  public ClusterState with(Partition partition) {
    Builder next = toBuilder();
    next.partitions = partitions.with(partition.name(), partition);
    Partition old = partitions.get(partition.name()).orElse(null);
    next.groups = groups.with(order, nodes, old, partition);
    return next.build();
  }

  /** This state with an effect. */
  public ClusterState with(Effect effect) {
    Builder next = toBuilder();
    next.effects = effects.with(effect.id(), effect);
    next.index = index.with(effects.get(effect.id()).orElse(null), effect);
    return next.build();
  }

  /** This state with a step. */
  public ClusterState with(Step step) {
    return toBuilder().steps(steps.with(StepKey.of(step), step)).build();
  }

  /** This state with a crontab. */
  public ClusterState with(Crontab crontab) {
    return toBuilder().crontabs(crontabs.with(crontab.userId(), crontab)).build();
  }

  /** This state with a reservation. */
  public ClusterState with(Reservation reservation) {
    return toBuilder().reservations(reservations.with(reservation.name(), reservation)).build();
  }

  /** This state with a trigger. */
  public ClusterState with(EventTrigger trigger) {
    return toBuilder().triggers(triggers.with(trigger.id(), trigger)).build();
  }

  /** This state with a message to slurmdbd. */
  public ClusterState with(DbdMessage message) {
    return toBuilder().dbdMessages(dbdMessages.with(message.id(), message)).build();
  }

  /** This state without a job; its steps are still there. */
  public ClusterState without(JobId id) {
    Builder next = toBuilder();
    next.jobs = jobs.without(id);
    next.index = index.with(accounting, jobs.get(id).orElse(null), null);
    return next.build();
  }

  /** This state without a node. */
  public ClusterState without(NodeName name) {
    Builder next = toBuilder();
    next.nodes = nodes.without(name);
    Node old = nodes.get(name).orElse(null);
    next.groups = old == null ? groups : groups.with(order, old, null);
    next.index = index.with(old, (Node) null);
    return next.build();
  }

  /** This state without a partition. */
  public ClusterState without(PartitionName name) {
    Builder next = toBuilder();
    next.partitions = partitions.without(name);
    next.groups = groups.without(name);
    return next.build();
  }

  /** This state without an effect. */
  public ClusterState without(EffectId id) {
    Builder next = toBuilder();
    next.effects = effects.without(id);
    next.index = index.with(effects.get(id).orElse(null), (Effect) null);
    return next.build();
  }

  /** This state without a step. */
  public ClusterState without(StepKey key) {
    return toBuilder().steps(steps.without(key)).build();
  }

  /** This state without a user's crontab. */
  public ClusterState without(Uid userId) {
    return toBuilder().crontabs(crontabs.without(userId)).build();
  }

  /** This state without a reservation. */
  public ClusterState without(ReservationName name) {
    return toBuilder().reservations(reservations.without(name)).build();
  }

  /** This state without a trigger. */
  public ClusterState without(TriggerId id) {
    return toBuilder().triggers(triggers.without(id)).build();
  }

  /** This state without a message to slurmdbd. */
  public ClusterState without(DbdMessageId id) {
    return toBuilder().dbdMessages(dbdMessages.without(id)).build();
  }

  /** How many jobs there are, each task of an array counted. */
  public long jobCount() {
    return jobs.size() + arrays().unsplitTasks();
  }

  /** The jobs that wait, in the order of their ids. */
  public Collection<Job> pendingJobs() {
    return index.subsets().pending().values();
  }

  /** The steps of a job, those that wait last. */
  public Collection<Step> stepsOf(JobId jobId) {
    return stepsOf(steps, jobId);
  }

  /** As {@link #stepsOf(JobId)}, of any table of steps. */
  public static Collection<Step> stepsOf(SortedTable<StepKey, Step> steps, JobId jobId) {
    return steps
        .range(StepKey.firstOf(jobId), StepKey.firstOf(JobId.of(jobId.value() + 1)))
        .values();
  }

  /** What is owed about a job, oldest first. */
  public List<Effect> effectsOf(JobId jobId) {
    return index.effectsByJob().get(jobId).orElse(List.of()).stream()
        .map(effects::require)
        .toList();
  }

  /**
   * True while a node has not obeyed yet that a job which it was given up with must end: it may
   * still run there.
   */
  public boolean isFenced(NodeName node) {
    return index.fences().get(node).isPresent();
  }

  /** Who holds what on a node; empty when nobody does. */
  public List<Holding> holdingsOn(NodeName node) {
    return index.holdings().get(node).orElse(List.of());
  }

  /** The nodes that time alone may change, by name: all others need not be looked at for that. */
  public List<Node> timedNodes() {
    return index.timed().values().stream().map(nodes::require).toList();
  }

  /** True if a partition has a node of the configuration. */
  public boolean has(PartitionName partition, NodeName node) {
    int place = order.indexOf(node);
    return place >= 0
        && groups.partitions().get(partition).filter(one -> one.places().get(place)).isPresent();
  }

  /** True if two existing partitions have a node in common. */
  public boolean overlap(PartitionName one, PartitionName other) {
    return groups
        .partitions()
        .require(one)
        .places()
        .intersects(groups.partitions().require(other).places());
  }

  /** What the nodes of a partition have together, as they are defined now. */
  public NodeTotals totalsOf(PartitionName partition) {
    return groups
        .partitions()
        .get(partition)
        .map(NodeGroups.Members::totals)
        .orElse(NodeTotals.NONE);
  }

  /** Which jobs are tasks of which array. */
  public ArrayIndex arrays() {
    return index.arrays();
  }

  /** A state that is put together, table by table; what follows from them is derived. */
  public static final class Builder {
    private ClusterConfig config;
    private ClusterFacts facts;
    private SortedTable<JobId, Job> jobs;
    private SortedTable<NodeName, Node> nodes;
    private SortedTable<PartitionName, Partition> partitions;
    private SortedTable<EffectId, Effect> effects;
    private SortedTable<StepKey, Step> steps;
    private SortedTable<Uid, Crontab> crontabs;
    private OrderedTable<ReservationName, Reservation> reservations;
    private OrderedTable<TriggerId, EventTrigger> triggers;
    private Accounting accounting;
    private SortedTable<DbdMessageId, DbdMessage> dbdMessages;
    private SortedTable<JobCompId, JobCompRecord> jobCompRecords;
    private Usages usages;
    private Machines machines;
    private NodeOrder order;

    /** Null while it is to be derived anew. */
    private NodeGroups groups;

    /** Null while it is to be derived anew. */
    private StateIndex index;

    /** Not in field initializers: each changed record would pay for an empty cluster. */
    private Builder() {
      config = ClusterConfig.builder().build();
      facts =
          ClusterFacts.builder()
              .nextJobId(JobId.of(1))
              .nextEffectId(EffectId.of(1))
              .format(Format.newest())
              .build();
      jobs = SortedTable.empty();
      nodes = SortedTable.empty();
      partitions = SortedTable.empty();
      effects = SortedTable.empty();
      steps = SortedTable.empty();
      crontabs = SortedTable.empty();
      reservations = OrderedTable.empty();
      triggers = OrderedTable.empty();
      accounting = Accounting.NONE;
      dbdMessages = SortedTable.empty();
      jobCompRecords = SortedTable.empty();
      usages = Usages.NONE;
      machines = Machines.NONE;
      order = NodeOrder.EMPTY;
      groups = NodeGroups.NONE;
      index = StateIndex.EMPTY;
    }

    private Builder(ClusterState from) {
      config = from.config;
      facts = from.facts;
      jobs = from.jobs;
      nodes = from.nodes;
      partitions = from.partitions;
      effects = from.effects;
      steps = from.steps;
      crontabs = from.crontabs;
      reservations = from.reservations;
      triggers = from.triggers;
      accounting = from.accounting;
      dbdMessages = from.dbdMessages;
      jobCompRecords = from.jobCompRecords;
      usages = from.usages;
      machines = from.machines;
      order = from.order;
      groups = from.groups;
      index = from.index;
    }

    public Builder config(ClusterConfig next) {
      config = next;
      NodeOrder listed = NodeOrder.of(next);
      groups = groups != null && keepsPlaces(listed) ? groups.with(next) : null;
      order = listed;
      return this;
    }

    /** True if the order is the same, or only appends nodes that no partition lists yet. */
    private boolean keepsPlaces(NodeOrder next) {
      return next.equals(order)
          || (NodeGroups.startsWith(next.names(), order.names())
              && partitions.values().stream().allMatch(groups::placesAllOf));
    }

    public Builder facts(ClusterFacts next) {
      facts = next;
      return this;
    }

    public Builder jobs(SortedTable<JobId, Job> next) {
      jobs = next;
      index = null;
      return this;
    }

    /**
     * Takes the jobs and effects of another state. Unlike {@link #jobs}, it does not index the jobs
     * again.
     */
    @SuppressWarnings("ReferenceEquality") // a table that nobody changed is the same one
    public Builder jobsOf(ClusterState other) {
      jobs = other.jobs;
      effects = other.effects;
      index = other.nodes == nodes ? other.index : other.index.on(nodes.values());
      if (other.accounting.associations() != accounting.associations()) {
        index = index.in(accounting);
      }
      return this;
    }

    public Builder nodes(SortedTable<NodeName, Node> next) {
      nodes = next;
      groups = null;
      index = null;
      return this;
    }

    public Builder partitions(SortedTable<PartitionName, Partition> next) {
      partitions = next;
      groups = null;
      return this;
    }

    public Builder effects(SortedTable<EffectId, Effect> next) {
      effects = next;
      index = null;
      return this;
    }

    public Builder steps(SortedTable<StepKey, Step> next) {
      steps = next;
      return this;
    }

    public Builder crontabs(SortedTable<Uid, Crontab> next) {
      crontabs = next;
      return this;
    }

    public Builder reservations(OrderedTable<ReservationName, Reservation> next) {
      reservations = next;
      return this;
    }

    public Builder triggers(OrderedTable<TriggerId, EventTrigger> next) {
      triggers = next;
      return this;
    }

    @SuppressWarnings("ReferenceEquality") // a table that nobody changed is the same one
    public Builder accounting(Accounting next) {
      if (index != null && next.associations() != accounting.associations()) {
        index = index.in(next);
      }
      accounting = next;
      return this;
    }

    public Builder dbdMessages(SortedTable<DbdMessageId, DbdMessage> next) {
      dbdMessages = next;
      return this;
    }

    public Builder jobCompRecords(SortedTable<JobCompId, JobCompRecord> next) {
      jobCompRecords = next;
      return this;
    }

    public Builder usages(Usages next) {
      usages = next;
      return this;
    }

    public Builder machines(Machines next) {
      machines = next;
      return this;
    }

    public ClusterState build() {
      StateIndex derived =
          index == null
              ? StateIndex.of(jobs.values(), effects.values(), nodes.values(), accounting)
              : index;
      return new ClusterState(
          config,
          facts,
          jobs,
          nodes,
          partitions,
          effects,
          steps,
          crontabs,
          reservations,
          triggers,
          accounting,
          dbdMessages,
          jobCompRecords,
          usages,
          machines,
          order,
          groups == null ? NodeGroups.of(config, order, nodes, partitions.values()) : groups,
          derived);
    }
  }
}

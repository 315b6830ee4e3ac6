package baton.controller.apply.change;

import baton.controller.command.Caller;
import baton.controller.model.Accounting;
import baton.controller.model.ArrayIndex;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterFacts;
import baton.controller.model.ClusterState;
import baton.controller.model.Crontab;
import baton.controller.model.DbdMessage;
import baton.controller.model.Effect;
import baton.controller.model.EffectId;
import baton.controller.model.EventTrigger;
import baton.controller.model.Holding;
import baton.controller.model.Job;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.NodeOrder;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.Reservation;
import baton.controller.model.ReservationName;
import baton.controller.model.Step;
import baton.controller.model.StepKey;
import baton.controller.model.TriggerId;
import baton.controller.model.Usages;
import baton.controller.model.accounting.DbdMessageId;
import baton.controller.model.collection.OrderedTable;
import baton.controller.model.collection.SortedTable;
import baton.controller.model.collection.Table;
import baton.controller.model.machine.Machines;
import baton.controller.rules.access.Access;
import baton.controller.rules.fit.Feasibility;
import baton.protocol.type.JobId;
import baton.protocol.type.Uid;
import java.util.List;
import java.util.Set;

/** Reads a state as the rules of commands ask: null for what is not there. */
abstract class StateView {
  /** The state as it is now. */
  abstract ClusterState state();

  public ClusterConfig config() {
    return state().config();
  }

  public ClusterFacts facts() {
    return state().facts();
  }

  public NodeOrder order() {
    return state().order();
  }

  /** What these nodes and partitions could ever run. */
  public Feasibility feasibility() {
    return new Feasibility(state());
  }

  public Job job(JobId id) {
    return jobs().get(id).orElse(null);
  }

  public SortedTable<JobId, Job> jobs() {
    return state().jobs();
  }

  public ArrayIndex arrays() {
    return state().arrays();
  }

  /** How many jobs there are, each task of an array counted. */
  public long jobCount() {
    return state().jobCount();
  }

  /** Pending jobs that wait for a job, an array, or their namesakes. */
  public Set<JobId> dependents(JobId id) {
    return dependents().get(id).map(Table::keys).orElse(Set.of());
  }

  /** All that wait for others. */
  public Table<JobId, Table<JobId, JobId>> dependents() {
    return state().index().dependents();
  }

  public SortedTable<StepKey, Step> steps() {
    return state().steps();
  }

  public Step step(StepKey key) {
    return steps().get(key).orElse(null);
  }

  /** The steps of a job as they stand, those that wait last. */
  public List<Step> stepsOf(JobId jobId) {
    return List.copyOf(state().stepsOf(jobId));
  }

  /** What a user gave to scrontab; null for nothing. */
  public Crontab crontab(Uid userId) {
    return state().crontabs().get(userId).orElse(null);
  }

  public Node node(NodeName name) {
    return nodes().get(name).orElse(null);
  }

  public SortedTable<NodeName, Node> nodes() {
    return state().nodes();
  }

  public List<Holding> holdingsOn(NodeName node) {
    return state().holdingsOn(node);
  }

  public Partition partition(PartitionName name) {
    return partitions().get(name).orElse(null);
  }

  public SortedTable<PartitionName, Partition> partitions() {
    return state().partitions();
  }

  public OrderedTable<ReservationName, Reservation> reservations() {
    return state().reservations();
  }

  public OrderedTable<TriggerId, EventTrigger> triggers() {
    return state().triggers();
  }

  /** What the caller of a command may do. */
  public Access access(Caller caller) {
    boolean old = !facts().format().atLeast(AccountingRule.RIGHTS_STAND_IN_ONE_TABLE.since());
    return Access.of(state(), caller, old);
  }

  public Accounting accounting() {
    return state().accounting();
  }

  public Usages usages() {
    return state().usages();
  }

  public Machines machines() {
    return state().machines();
  }

  /** What slurmdbd is still to be told, oldest first. */
  public SortedTable<DbdMessageId, DbdMessage> dbdMessages() {
    return state().dbdMessages();
  }

  public SortedTable<EffectId, Effect> effects() {
    return state().effects();
  }

  public Effect effect(EffectId id) {
    return effects().get(id).orElse(null);
  }

  /** What is owed about a job, oldest first. */
  public List<Effect> effectsOf(JobId jobId) {
    return state().effectsOf(jobId);
  }

  /** True while a fence is owed to a node: what it was given up with may still run there. */
  public boolean isFenced(NodeName node) {
    return state().isFenced(node);
  }
}

package baton.controller.apply.change;

import baton.controller.model.Accounting;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterFacts;
import baton.controller.model.ClusterState;
import baton.controller.model.Crontab;
import baton.controller.model.DbdMessage;
import baton.controller.model.EventTrigger;
import baton.controller.model.JobCompRecord;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.Reservation;
import baton.controller.model.ReservationName;
import baton.controller.model.Step;
import baton.controller.model.StepKey;
import baton.controller.model.TriggerId;
import baton.controller.model.Usages;
import baton.controller.model.accounting.DbdMessageId;
import baton.controller.model.accounting.JobCompId;
import baton.controller.model.machine.Machines;
import baton.controller.rules.node.NodeLifecycle;
import baton.protocol.type.Bytes;
import baton.protocol.type.Uid;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * A state that takes replacements of its records, and knows which: all but jobs and effects, from
 * which more follows.
 */
abstract class ChangingState extends StateView {
  final List<JobTransition> transitions = new ArrayList<>();
  final ChangedKeys touched = new ChangedKeys();
  ClusterState state;

  ChangingState(ClusterState state) {
    this.state = state;
  }

  /** The state as the command has made it so far. */
  @Override
  public ClusterState state() {
    return state;
  }

  public void put(ClusterConfig next) {
    state = state.toBuilder().config(next).build();
  }

  public void put(ClusterFacts.Builder next) {
    state = state.with(next.build());
  }

  // --- steps and crontabs ---

  public void put(Step step) {
    state = state.with(step);
    touched.step(StepKey.of(step));
  }

  public void removeStep(StepKey key) {
    state = state.without(key);
    touched.step(key);
  }

  public void put(Crontab crontab) {
    state = state.with(crontab);
    touched.crontab(crontab.userId());
  }

  public void removeCrontab(Uid userId) {
    state = state.without(userId);
    touched.crontab(userId);
  }

  // --- nodes and partitions ---

  /**
   * Puts a node, new or changed.
   *
   * @throws IllegalStateException if it cannot come from its state to that one
   */
  public void put(Node node) {
    Node old = node(node.name());
    if (old != null && old.baseState() != node.baseState()) {
      NodeLifecycle.consequence(old, node.baseState()); // throws where there is no such way
    }
    state = state.with(node);
    touched.node(node.name());
  }

  public void removeNode(NodeName name) {
    state = state.without(name);
    touched.node(name);
  }

  public void put(Partition partition) {
    state = state.with(partition);
    touched.partition(partition.name());
  }

  public void removePartition(PartitionName name) {
    state = state.without(name);
    touched.partition(name);
  }

  public void put(Reservation reservation) {
    state = state.with(reservation);
    touched.reservation(reservation.name());
  }

  public void removeReservation(ReservationName name) {
    state = state.without(name);
    touched.reservation(name);
  }

  /** Puts these in place of all others. */
  public void putReservations(List<Reservation> all) {
    reservations().values().forEach(one -> removeReservation(one.name()));
    all.forEach(this::put);
  }

  // --- triggers ---

  public void put(EventTrigger trigger) {
    state = state.with(trigger);
    touched.trigger(trigger.id());
  }

  public void removeTrigger(TriggerId id) {
    state = state.without(id);
    touched.trigger(id);
  }

  /** Puts these in place of all others. */
  public void putTriggers(List<EventTrigger> all) {
    triggers().values().forEach(one -> removeTrigger(one.id()));
    all.forEach(this::put);
  }

  // --- accounting ---

  public void put(Accounting next) {
    state = state.toBuilder().accounting(next).build();
  }

  public void put(Usages next) {
    state = state.toBuilder().usages(next).build();
  }

  // --- machines ---

  public void put(Machines next) {
    state = state.toBuilder().machines(next).build();
  }

  // --- slurmdbd ---

  /** Puts a message behind all that slurmdbd is still to be told. */
  public void tellDbd(int protocolVersion, Bytes message) {
    DbdMessageId id = facts().lastDbdMessage().next();
    put(facts().toBuilder().lastDbdMessage(id));
    state =
        state.with(
            DbdMessage.builder().id(id).protocolVersion(protocolVersion).message(message).build());
    touched.dbdMessage(id);
  }

  public void removeDbdMessage(DbdMessageId id) {
    state = state.without(id);
    touched.dbdMessage(id);
  }

  // --- job completion ---

  public void put(JobCompRecord record) {
    state =
        state.toBuilder().jobCompRecords(state.jobCompRecords().with(record.id(), record)).build();
    touched.jobCompRecord(record.id());
  }

  public void removeJobCompRecord(JobCompId id) {
    state = state.toBuilder().jobCompRecords(state.jobCompRecords().without(id)).build();
    touched.jobCompRecord(id);
  }

  /** Runs one part of a command. If that is refused, the other parts still stand. */
  public Reply undoneIfRefused(Supplier<Reply> part) {
    ClusterState start = state;
    int became = transitions.size();
    Reply reply = part.get();
    if (reply instanceof Reply.Rejected) {
      undo(start, became);
    }
    return reply;
  }

  /** What was touched stays noted: that only says where to look for changes. */
  void undo(ClusterState start, int became) {
    state = start;
    if (transitions.size() > became) {
      transitions.subList(became, transitions.size()).clear();
    }
  }
}

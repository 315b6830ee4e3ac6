package baton.controller.apply.notice;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.NodeRule;
import baton.controller.command.ImportState;
import baton.controller.command.UpdateNodes;
import baton.controller.model.ClusterFacts;
import baton.controller.model.ClusterState;
import baton.controller.model.EventTrigger;
import baton.controller.model.Job;
import baton.controller.model.Node;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeName;
import baton.controller.model.NodeState;
import baton.controller.model.TriggerId;
import baton.controller.model.flag.NodeFlag;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.TriggerEvent;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.node.NodeLifecycle;
import baton.controller.rules.node.UnknownWork;
import baton.protocol.type.Behaviour;
import baton.protocol.type.HostList;
import baton.protocol.type.HostListException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * Programs that strigger has set. What happens is noted with each command; every fifteen seconds,
 * as in slurmctld, it is looked what is due, so that nodes that fail together are told together.
 */
public final class Triggers {
  private static final long LOOK_SECONDS = 15;
  static final String RECONFIGURED = "reconfig";

  /** To look through a list for fewer names takes less than to make a set of it. */
  private static final int FEW = 10;

  private Triggers() {}

  public static boolean areDue(ClusterState state, Instant now) {
    ClusterFacts facts = state.facts();
    return !state.triggers().isEmpty()
        && (facts.triggersSeen() == null
            || !facts.triggersSeen().plusSeconds(LOOK_SECONDS).isAfter(now));
  }

  /** Triggers that are only kept for a handback have ids too. */
  public static TriggerId lastId(ImportState last) {
    return TriggerId.of(
        last.triggers().stream()
            .mapToLong(trigger -> trigger.id().value())
            .reduce(last.lastTriggerId(), Math::max));
  }

  /** As it was before anything happened. */
  static EventTrigger waiting(EventTrigger trigger) {
    return trigger.toBuilder().happened(List.of()).due(null).build();
  }

  /** Notes what a command has done to nodes. */
  public static void notice(Change change) {
    if (change.triggers().isEmpty()) {
      return;
    }
    Map<NodeName, Long> events = new TreeMap<>();
    change.each(
        "checking trigger events of node",
        change.changedNodes(),
        name -> name,
        name -> {
          Node before = change.before().nodes().get(name).orElse(null);
          Node now = change.node(name);
          long event = before == null || now == null ? 0 : events(change, before, now);
          if (event != 0) {
            events.put(name, event);
          }
        });
    note(change, events);
  }

  private static long events(Change change, Node before, Node now) {
    boolean wasDown = NodeLifecycle.isDown(before);
    boolean isDown = NodeLifecycle.isDown(now);
    long fail = change.follows(NodeRule.NODE_UPDATES_FIRE_TRIGGERS) ? NodeFlag.FAIL.bit() : 0;
    boolean failIsApart =
        Behaviour.FAILING_NODES_HAVE_THEIR_TRIGGER.in(EmulatedRelease.of(change.config()));
    boolean fails = failIsApart && (now.flags() & ~before.flags() & fail) != 0;
    long draining = NodeFlag.DRAIN.bit() | (failIsApart ? 0 : fail);
    boolean wasDraining = NodeLifecycle.hasAny(before, draining);
    boolean isDraining = NodeLifecycle.hasAny(now, draining);
    boolean wasDrained = wasDraining && change.before().holdingsOn(now.name()).isEmpty();
    boolean isDrained = isDraining && change.holdingsOn(now.name()).isEmpty();
    return (isDown && !wasDown ? TriggerEvent.DOWN : 0)
        | (wasDown && !isDown ? TriggerEvent.UP : 0)
        | (fails ? TriggerEvent.FAIL : 0)
        | (isDraining && !wasDraining ? TriggerEvent.DRAINING : 0)
        | (isDrained && !wasDrained ? TriggerEvent.DRAINED : 0);
  }

  /** An operator updates nodes, whatever their state is. */
  public static void updated(Change change, UpdateNodes command) {
    if (command.state() == NodeFlag.RESUME.bit()) {
      Map<NodeName, Long> events = new LinkedHashMap<>();
      command.nodes().forEach(name -> events.put(name, TriggerEvent.RESUMED));
      note(change, events);
    }
    if (change.follows(NodeRule.NODE_UPDATES_FIRE_TRIGGERS) && !change.triggers().isEmpty()) {
      Map<NodeName, Long> events = new LinkedHashMap<>();
      command.nodes().forEach(name -> events.put(name, repeated(change, name, command.state())));
      note(change, events);
    }
    nodesEdited(change);
  }

  /** The events of a state that is set again. {@link #notice} sees only changes. */
  private static long repeated(Change change, NodeName name, long state) {
    Node node = change.node(name);
    if (state == NodeState.DOWN.value()) {
      return NodeLifecycle.isDown(node) ? TriggerEvent.DOWN : 0;
    }
    boolean isFlag = state == NodeFlag.DRAIN.bit() || state == NodeFlag.FAIL.bit();
    return isFlag ? events(change, node.toBuilder().flags(node.flags() & ~state).build(), node) : 0;
  }

  /** An operator updates, creates or deletes nodes. That counts as a reconfiguration. */
  public static void nodesEdited(Change change) {
    if (change.follows(NodeRule.NODE_UPDATES_FIRE_TRIGGERS)) {
      reconfigured(change);
    }
  }

  /** slurm.conf was read again. */
  public static void reconfigured(Change change) {
    change(
        change,
        trigger ->
            isOfNodes(trigger) && (trigger.events() & TriggerEvent.RECONFIGURED) != 0
                ? with(trigger, RECONFIGURED)
                : trigger);
  }

  /** All at once: a trigger for a list of nodes is not to read that list for each of them. */
  private static void note(Change change, Map<NodeName, Long> events) {
    long any = events.values().stream().reduce(0L, (one, other) -> one | other);
    if (any == 0) {
      return; // as after most commands, and a site may have a trigger for each job
    }
    change(
        change,
        trigger ->
            (trigger.events() & any) != 0 && trigger.due() == null
                ? with(trigger, events, watched(change, trigger, events.size()))
                : trigger);
  }

  private static EventTrigger with(
      EventTrigger trigger, Map<NodeName, Long> events, Predicate<NodeName> watched) {
    Collection<String> known =
        events.size() < FEW ? trigger.happened() : new HashSet<>(trigger.happened());
    List<String> happened = new ArrayList<>(trigger.happened());
    events.forEach((name, event) -> {
      boolean meant = (trigger.events() & event) != 0 && watched.test(name);
      if (meant && !known.contains(name.value())) {
        happened.add(name.value());
      }
    });
    return trigger.toBuilder().happened(happened).build();
  }

  private static EventTrigger with(EventTrigger trigger, String what) {
    if (trigger.happened().contains(what)) {
      return trigger;
    }
    List<String> happened = new ArrayList<>(trigger.happened());
    happened.add(what);
    return trigger.toBuilder().happened(happened).build();
  }

  static boolean isOfNodes(EventTrigger trigger) {
    return trigger.resourceType() == TriggerEvent.OF_NODES;
  }

  /**
   * The nodes that a trigger is about.
   *
   * @param questions how many nodes will be asked for, about
   */
  private static Predicate<NodeName> watched(Change change, EventTrigger trigger, int questions) {
    if (!isOfNodes(trigger)) {
      // a node that is down may have ended the job with the same command
      Job job = change.before().jobs().get(TriggerEvent.jobOf(trigger)).orElse(null);
      return job == null || job.allocation().isEmpty() ? name -> false : nodesOf(job)::contains;
    }
    if (TriggerEvent.isOfAll(trigger)) {
      return name -> true;
    }
    HostList hosts = hosts(trigger);
    if (questions < FEW) {
      return name -> hosts.contains(name.value());
    }
    Set<String> names = new HashSet<>(hosts.hosts());
    return name -> names.contains(name.value());
  }

  private static Set<NodeName> nodesOf(Job job) {
    return job.allocation().get(0).nodes().stream()
        .map(NodeAllocation::node)
        .collect(Collectors.toSet());
  }

  private static HostList hosts(EventTrigger trigger) {
    try {
      return HostList.parse(trigger.resource());
    } catch (HostListException noList) {
      return HostList.empty();
    }
  }

  /** Looks what is due. */
  public static void timePassed(Change change) {
    if (!areDue(change.state(), change.now())) {
      return;
    }
    change(change, trigger -> run(change, judged(change, trigger)));
    change.put(change.facts().toBuilder().triggersSeen(change.now()));
  }

  /** What becomes of each; null for one that goes. */
  private static void change(Change change, UnaryOperator<EventTrigger> rule) {
    change.each(
        "checking trigger",
        change.triggers().values(),
        EventTrigger::id,
        trigger -> {
          EventTrigger next = rule.apply(trigger);
          if (next == null) {
            change.removeTrigger(trigger.id());
          } else if (!next.equals(trigger)) {
            change.put(next);
          }
        });
  }

  /** Sets when it is due, if what it waits for has happened; null for one that waits in vain. */
  private static EventTrigger judged(Change change, EventTrigger trigger) {
    if (trigger.due() != null) {
      return trigger;
    }
    return isOfNodes(trigger) ? ofNodes(change, trigger) : ofJob(change, trigger);
  }

  private static EventTrigger ofNodes(Change change, EventTrigger trigger) {
    if (!trigger.happened().isEmpty()) {
      return dueAfter(change, trigger, trigger.offsetSeconds());
    }
    if ((trigger.events() & TriggerEvent.IDLE) == 0) {
      return trigger;
    }
    Instant since = change.now().minusSeconds(trigger.offsetSeconds());
    Predicate<NodeName> watched = watched(change, trigger, change.nodes().size());
    List<String> idle =
        change.nodes().values().stream()
            .filter(node -> isIdleSince(change, node, since))
            .map(Node::name)
            .filter(watched)
            .map(NodeName::value)
            .toList();
    return idle.isEmpty()
        ? trigger
        : dueAfter(change, trigger.toBuilder().happened(idle).build(), 0);
  }

  private static boolean isIdleSince(Change change, Node node, Instant since) {
    return node.baseState() == NodeState.IDLE
        && change.holdingsOn(node.name()).isEmpty()
        && !UnknownWork.mayBeUp(change.facts(), node, change.now())
        && (node.lastBusy() == null || !node.lastBusy().isAfter(since));
  }

  private static EventTrigger ofJob(Change change, EventTrigger trigger) {
    Job job = change.job(TriggerEvent.jobOf(trigger));
    boolean isOver = job == null || JobLifecycle.isCompleted(job);
    if (isOver && (trigger.events() & TriggerEvent.FINISHED) != 0) {
      return dueAfter(change, trigger, trigger.offsetSeconds());
    }
    if (job == null) {
      boolean isPulled =
          !trigger.happened().isEmpty()
              && change.follows(NodeRule.PULLED_TRIGGERS_OUTLIVE_THEIR_JOBS);
      return isPulled ? dueAfter(change, trigger, trigger.offsetSeconds()) : null;
    }
    boolean isNearlyOver =
        (trigger.events() & TriggerEvent.TIME) != 0
            && !JobLifecycle.isPending(job)
            && job.endTime() != null
            && !job.endTime().plusSeconds(trigger.offsetSeconds()).isAfter(change.now());
    if (isNearlyOver) {
      return dueAfter(change, trigger, 0);
    }
    return trigger.happened().isEmpty()
        ? trigger
        : dueAfter(change, trigger, trigger.offsetSeconds());
  }

  private static EventTrigger dueAfter(Change change, EventTrigger trigger, long seconds) {
    return trigger.toBuilder().due(change.now().plusSeconds(seconds)).build();
  }

  /** Runs it if it is due; null if it goes with that. */
  private static EventTrigger run(Change change, EventTrigger trigger) {
    if (trigger == null || trigger.due() == null || trigger.due().isAfter(change.now())) {
      return trigger;
    }
    TriggerPrograms.owe(change, trigger);
    return (trigger.flags() & TriggerEvent.STAYS) != 0 ? waiting(trigger) : null;
  }
}

package baton.importer.map.trigger;

import baton.controller.model.ClusterState;
import baton.controller.model.EventTrigger;
import baton.controller.model.NodeName;
import baton.controller.model.TriggerId;
import baton.controller.model.collection.OrderedTable;
import baton.controller.rules.TriggerEvent;
import baton.protocol.state.SavedTrigger;
import baton.protocol.type.HostList;
import baton.protocol.type.HostListException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/** What strigger has set, from slurmctld's records and back. */
public final class TriggerMap {
  /** What an offset of 0 is there. */
  private static final int NO_OFFSET = 0x8000;

  /** What it waits for has happened, and its program is still to run. */
  private static final int PULLED = 1;

  /** Its program was started: it is over. */
  private static final int FIRED = 2;

  private static final long NODES_OF_JOB = TriggerEvent.UP | TriggerEvent.DOWN | TriggerEvent.FAIL;

  private TriggerMap() {}

  /** Those that wait for something to happen to jobs and nodes. */
  public static List<EventTrigger> taken(List<SavedTrigger> saved) {
    return saved.stream().filter(TriggerMap::isTaken).map(TriggerMap::taken).toList();
  }

  /**
   * The others are only kept. They are about slurmctld and slurmdbd themselves, or name their job
   * by its SLUID: Baton would take that job for ended, and run the program at once.
   */
  public static boolean isHonoured(SavedTrigger saved) {
    return (saved.resourceType() == TriggerEvent.OF_JOB
            && !String.valueOf(saved.resourceId()).startsWith("s"))
        || saved.resourceType() == TriggerEvent.OF_NODES;
  }

  private static boolean isTaken(SavedTrigger saved) {
    return isHonoured(saved) && saved.state() != FIRED && saved.program() != null;
  }

  private static EventTrigger taken(SavedTrigger saved) {
    return EventTrigger.builder()
        .id(TriggerId.of(saved.triggerId()))
        .flags(saved.flags())
        .resourceType(saved.resourceType())
        .resource(saved.resourceId())
        .events(saved.triggerType())
        .offsetSeconds((int) saved.originalTime() - NO_OFFSET)
        .userId(saved.userId())
        .groupId(saved.groupId())
        .program(saved.program())
        .happened(happened(saved))
        .build();
  }

  /**
   * slurmctld does not save which nodes pulled a trigger, and names all that it watches after a
   * restart. A job's end or time is seen again, but not what happened to its nodes.
   */
  private static List<String> happened(SavedTrigger saved) {
    boolean isSeenAgain =
        saved.resourceType() == TriggerEvent.OF_JOB && (saved.triggerType() & NODES_OF_JOB) == 0;
    return saved.state() == PULLED && !isSeenAgain
        ? hosts(Objects.requireNonNullElse(saved.resourceId(), "*"))
        : List.of();
  }

  /** slurmctld passes the saved nodes to the program, so they become those that pulled it. */
  private static SavedTrigger withEvents(
      ClusterState state, SavedTrigger saved, EventTrigger trigger) {
    List<String> happened = trigger.happened();
    SavedTrigger.Builder next = saved.toBuilder().state(happened.isEmpty() ? 0 : PULLED);
    List<String> nodes = happened.stream().filter(name -> isNode(state, name)).toList();
    // a permanent one would watch only these from then on
    boolean narrows =
        trigger.resourceType() == TriggerEvent.OF_NODES
            && (trigger.flags() & TriggerEvent.STAYS) == 0
            && !nodes.isEmpty()
            && !happened.equals(happened(saved));
    return (narrows ? next.resourceId(HostList.of(nodes).sorted().ranged()) : next).build();
  }

  private static boolean isNode(ClusterState state, String name) {
    return state.order().indexOf(NodeName.of(name)) >= 0;
  }

  /**
   * What slurmctld is to load.
   *
   * @param was what it had saved
   * @param told is told of each that stays behind, whole or in part
   */
  public static List<SavedTrigger> saved(
      ClusterState state, List<SavedTrigger> was, Consumer<String> told) {
    List<SavedTrigger> loadable = new ArrayList<>();
    for (SavedTrigger one : all(state, was)) {
      loadable(state, one, told).ifPresent(loadable::add);
    }
    return loadable;
  }

  /** slurmctld does not start if a trigger names a job or a node that it does not have. */
  private static Optional<SavedTrigger> loadable(
      ClusterState state, SavedTrigger saved, Consumer<String> told) {
    EventTrigger trigger = taken(saved);
    if (saved.resourceType() == TriggerEvent.OF_JOB) {
      if (saved.state() == FIRED || state.jobs().contains(TriggerEvent.jobOf(trigger))) {
        return Optional.of(saved);
      }
      told.accept(name(saved) + " stays behind: there is no job " + saved.resourceId());
      return Optional.empty();
    }
    return saved.resourceType() != TriggerEvent.OF_NODES || TriggerEvent.isOfAll(trigger)
        ? Optional.of(saved)
        : withKnownNodes(state, saved, told);
  }

  private static Optional<SavedTrigger> withKnownNodes(
      ClusterState state, SavedTrigger saved, Consumer<String> told) {
    List<String> named = hosts(saved.resourceId());
    List<String> known = named.stream().filter(node -> isNode(state, node)).toList();
    if (known.isEmpty()) {
      told.accept(name(saved) + " stays behind: there is no node " + saved.resourceId());
      return Optional.empty();
    }
    if (known.size() == named.size()) {
      return Optional.of(saved);
    }
    String rest = HostList.of(known).ranged();
    told.accept(name(saved) + " goes back for " + rest + " alone: its other nodes are gone");
    return Optional.of(saved.toBuilder().resourceId(rest).build());
  }

  private static List<String> hosts(String list) {
    try {
      return HostList.parse(list).hosts();
    } catch (HostListException noList) {
      return List.of();
    }
  }

  private static String name(SavedTrigger saved) {
    return "trigger " + saved.triggerId() + " (" + saved.program() + ")";
  }

  private static List<SavedTrigger> all(ClusterState state, List<SavedTrigger> was) {
    if (state.facts().lastTriggerId().value() == 0) {
      // taken over by a Baton that only kept them
      return was;
    }
    OrderedTable<TriggerId, EventTrigger> now = state.triggers();
    List<SavedTrigger> all = new ArrayList<>();
    for (SavedTrigger one : was) {
      TriggerId id = TriggerId.of(one.triggerId());
      if (isTaken(one)) {
        now.get(id).ifPresent(kept -> all.add(withEvents(state, one, kept)));
        now = now.without(id);
      } else {
        all.add(one);
      }
    }
    now.values().forEach(one -> all.add(withEvents(state, saved(one), one)));
    return all;
  }

  private static SavedTrigger saved(EventTrigger trigger) {
    return SavedTrigger.builder()
        .triggerId(trigger.id().value())
        .flags(trigger.flags())
        .resourceType(trigger.resourceType())
        .resourceId(trigger.resource())
        .triggerType(trigger.events())
        .originalTime(trigger.offsetSeconds() + NO_OFFSET)
        .userId(trigger.userId())
        .groupId(trigger.groupId())
        .program(trigger.program())
        .build();
  }
}

package baton.controller.query.tally;

import baton.controller.model.NodeState;
import baton.controller.model.flag.NodeFlag;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** A node's state in one word, as {@code sinfo} prints it without suffixes. */
public enum NodeStanding {
  ALLOCATED("alloc"),
  BLOCKED("block"),
  COMPLETING("comp"),
  DOWN("down"),
  DRAINED("drain"),
  DRAINING("drng"),
  FAIL("fail"),
  FAILING("failg"),
  FUTURE("futr"),
  IDLE("idle"),
  INVAL("inval"),
  MAINT("maint"),
  MIXED("mix"),
  PLANNED("plnd"),
  REBOOT("boot"),
  RESERVED("resv"),
  UNKNOWN("unk");

  /** Of these, {@code sinfo} shows the first that a node has. */
  private static final List<Map.Entry<NodeFlag, String>> SUFFIXES =
      List.of(
          Map.entry(NodeFlag.MAINTENANCE, "$"),
          Map.entry(NodeFlag.REBOOT_ISSUED, "^"),
          Map.entry(NodeFlag.REBOOT_REQUESTED, "@"),
          Map.entry(NodeFlag.POWERING_UP, "#"),
          Map.entry(NodeFlag.POWERING_DOWN, "%"),
          Map.entry(NodeFlag.POWERED_DOWN, "~"),
          Map.entry(NodeFlag.POWER_DOWN, "!"),
          Map.entry(NodeFlag.NO_RESPOND, "*"));

  private final String compact;
  private final String word = name().toLowerCase(Locale.ROOT);

  NodeStanding(String compact) {
    this.compact = compact;
  }

  /** As in {@code sinfo -o %T}. */
  public String word() {
    return word;
  }

  /** As in {@code sinfo -o %t}. */
  public String compact() {
    return compact;
  }

  /** What {@code sinfo} appends to either word for a node with these flags; may be empty. */
  public String suffix(long flags) {
    String silent = NodeFlag.NO_RESPOND.isIn(flags) ? "*" : "";
    return switch (this) {
      case INVAL -> "";
      case MAINT, FAIL, FAILING, UNKNOWN -> silent;
      case REBOOT -> NodeFlag.REBOOT_ISSUED.isIn(flags) ? "^" : silent;
      case ALLOCATED -> firstSuffix(flags, NodeFlag.COMPLETING.isIn(flags) ? "+" : "");
      case MIXED -> firstSuffix(flags, NodeFlag.PLANNED.isIn(flags) ? "-" : "");
      default -> firstSuffix(flags, "");
    };
  }

  private static String firstSuffix(long flags, String otherwise) {
    for (Map.Entry<NodeFlag, String> suffix : SUFFIXES) {
      if (suffix.getKey().isIn(flags)) {
        return suffix.getValue();
      }
    }
    return otherwise;
  }

  /** The base state is that of {@code NodeAnswers.baseOf}. */
  public static NodeStanding of(NodeState base, long flags) {
    boolean runs = base == NodeState.ALLOCATED || base == NodeState.MIXED;
    boolean busy = runs || NodeFlag.COMPLETING.isIn(flags);
    boolean drains = NodeFlag.DRAIN.isIn(flags);
    if (NodeFlag.INVALID_REGISTRATION.isIn(flags)) {
      return INVAL;
    }
    if (NodeFlag.MAINTENANCE.isIn(flags) && !drains && !runs && base != NodeState.DOWN) {
      return MAINT;
    }
    if ((NodeFlag.REBOOT_REQUESTED.isIn(flags) || NodeFlag.REBOOT_ISSUED.isIn(flags)) && !runs) {
      return REBOOT;
    }
    if (drains) {
      return busy ? DRAINING : DRAINED;
    }
    if (NodeFlag.FAIL.isIn(flags)) {
      return busy ? FAILING : FAIL;
    }
    return switch (base) {
      case DOWN, ERROR -> DOWN;
      case ALLOCATED -> ALLOCATED;
      case MIXED -> NodeFlag.COMPLETING.isIn(flags) ? COMPLETING : MIXED;
      case IDLE -> busy ? COMPLETING : ofIdle(flags);
      case FUTURE -> FUTURE;
      case UNKNOWN -> UNKNOWN;
    };
  }

  private static NodeStanding ofIdle(long flags) {
    if (!IDLE.suffix(flags).isEmpty()) {
      return IDLE;
    }
    if (NodeFlag.RESERVED.isIn(flags)) {
      return RESERVED;
    }
    if (NodeFlag.BLOCKED.isIn(flags)) {
      return BLOCKED;
    }
    return NodeFlag.PLANNED.isIn(flags) ? PLANNED : IDLE;
  }
}

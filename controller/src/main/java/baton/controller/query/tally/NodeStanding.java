package baton.controller.query.tally;

import baton.controller.model.NodeState;
import baton.controller.model.flag.NodeFlag;
import java.util.Locale;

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
    if (NodeFlag.RESERVED.isIn(flags)) {
      return RESERVED;
    }
    if (NodeFlag.BLOCKED.isIn(flags)) {
      return BLOCKED;
    }
    return NodeFlag.PLANNED.isIn(flags) ? PLANNED : IDLE;
  }
}

package baton.client;

import baton.protocol.message.NodeInfo;
import java.util.List;
import java.util.Optional;

/** A node at the time of a call. Immutable. */
public final class Node {
  private static final int BASE_STATE = 0xf;
  private static final int DOWN = 1;
  private static final int IDLE = 2;
  private static final int ALLOCATED = 3;
  private static final int MIXED = 5;
  private static final int FUTURE = 6;
  private static final long DRAIN = 1L << 9;
  private static final long NO_RESPOND = 1L << 11;

  /** A node's state without flags, by the names of {@code sinfo}. */
  public enum State {
    /** No job runs on it. */
    IDLE,
    /** Jobs hold some of its CPUs. */
    MIXED,
    /** Jobs hold all of its CPUs. */
    ALLOCATED,
    /** It is not usable. */
    DOWN,
    /** It is defined for later use. */
    FUTURE,
    /** The controller has not heard from it yet. */
    UNKNOWN
  }

  private final NodeInfo info;

  Node(NodeInfo info) {
    this.info = info;
  }

  /** {@return the state} */
  public State state() {
    return switch ((int) info.nodeState() & BASE_STATE) {
      case DOWN -> State.DOWN;
      case IDLE -> State.IDLE;
      // Older controllers leave it to the client to tell these apart.
      case ALLOCATED -> allocatedCpus() < cpus() ? State.MIXED : State.ALLOCATED;
      case MIXED -> State.MIXED;
      case FUTURE -> State.FUTURE;
      default -> State.UNKNOWN;
    };
  }

  /** {@return the name} */
  public String name() {
    return info.nodeName();
  }

  /** {@return true if the node is draining or drained, and so takes no new jobs} */
  public boolean isDrain() {
    return (info.nodeState() & DRAIN) != 0;
  }

  /** {@return false if its slurmd does not answer the controller} */
  public boolean isResponding() {
    return (info.nodeState() & NO_RESPOND) == 0;
  }

  /** {@return why the node is down or drained} */
  public Optional<String> reason() {
    return WireValues.text(info.reason());
  }

  /** {@return how many CPUs jobs can have} */
  public int cpus() {
    return info.effectiveCpus();
  }

  /** {@return how many CPUs jobs hold} */
  public int allocatedCpus() {
    return info.allocatedCpus();
  }

  /** {@return the configured memory} */
  public long memoryMiB() {
    return info.realMemory();
  }

  /** {@return the memory that jobs hold} */
  public long allocatedMemoryMiB() {
    return info.allocatedMemory();
  }

  /** {@return the available features} */
  public List<String> features() {
    return WireValues.list(info.features());
  }

  /** {@return the generic resources, such as {@code gpu:a100:4}} */
  public Optional<String> gres() {
    return WireValues.text(info.gres());
  }

  @Override
  public String toString() {
    return name() + " " + state();
  }
}

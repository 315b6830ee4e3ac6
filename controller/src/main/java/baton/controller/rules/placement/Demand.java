package baton.controller.rules.placement;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/** What a job or reservation still lacks while a placement takes nodes for it. */
public interface Demand<C extends Candidate> {
  /** The places of the nodes that it must have. */
  Set<Integer> required();

  int minNodes();

  /** CPUs by the node's place in the cluster. */
  Map<Integer, Integer> taken();

  /** Nodes that it lacks of the wanted number. */
  int missingNodes();

  long missingCpus();

  /** How many more nodes it may take. */
  int nodesLeft();

  /** True if so many more nodes bring it to its minimum. */
  boolean enoughNodes(int available);

  /** True if these nodes have the generic resources that it lacks. Most demands need no list. */
  boolean findsGres(Supplier<List<C>> nodes);

  /** True if it has all that it wants. */
  boolean isMet();

  /** True if it can start, perhaps on fewer nodes than it wants. */
  boolean hasMinimum();

  /** True if it wants no further node, or may have none. */
  default boolean isDone() {
    return nodesLeft() <= 0 || isMet();
  }

  void take(C node);

  /** Returns all nodes, and wants at most so many in the next attempt. */
  void restart(int mostWanted);

  /** Keeps its nodes, and wants the next of {@code count} equal segments. */
  void beginSegment(int number, int count);
}

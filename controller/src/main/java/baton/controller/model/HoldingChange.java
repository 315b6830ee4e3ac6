package baton.controller.model;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * What a job gives up and what it takes when its record is replaced. A job on 10,000 nodes changes
 * once for each node's prolog and epilog, so such a change must not rebuild all that it holds.
 *
 * @param left what it held before, and no longer holds in this form
 * @param taken what it holds now, and did not hold in this form
 */
public record HoldingChange(List<Holding> left, List<Holding> taken) {
  private static final HoldingChange NONE = new HoldingChange(List.of(), List.of());

  /** Null stands for no such job. */
  public static HoldingChange between(Job old, Job next) {
    if (holdAlike(old, next)) {
      if (!Holding.isCompleting(old) && !Holding.isCompleting(next)) {
        return NONE;
      }
      Optional<Set<NodeName>> cleaned = cleanedUp(old, next);
      if (cleaned.isPresent()) {
        return new HoldingChange(Holding.on(old, cleaned.get()::contains), List.of());
      }
    }
    List<Holding> before = Holding.heldBy(old);
    List<Holding> after = Holding.heldBy(next);
    return before.equals(after) ? NONE : new HoldingChange(before, after);
  }

  /** Whether both hold the same on each node that they both hold. */
  private static boolean holdAlike(Job old, Job next) {
    return Holding.holds(old)
        && Holding.holds(next)
        && old.allocation().equals(next.allocation())
        && (old.state() == JobState.SUSPENDED) == (next.state() == JobState.SUSPENDED)
        && Objects.equals(old.partition(), next.partition())
        && Objects.equals(old.request().userId(), next.request().userId())
        && Objects.equals(old.request().mcsLabel(), next.request().mcsLabel());
  }

  /** The nodes that have cleaned up in between; nothing if more than that has happened. */
  private static Optional<Set<NodeName>> cleanedUp(Job old, Job next) {
    return Holding.isCompleting(old) && Holding.isCompleting(next)
        ? removed(old.completingNodes(), next.completingNodes()).map(Set::copyOf)
        : Optional.empty();
  }

  /** The nodes taken out of a list; nothing if it changed in another way. */
  static Optional<List<NodeName>> removed(List<NodeName> before, List<NodeName> after) {
    List<NodeName> removed = new ArrayList<>();
    int kept = 0;
    for (NodeName node : before) {
      if (kept < after.size() && node.equals(after.get(kept))) {
        kept++;
      } else {
        removed.add(node);
      }
    }
    return kept == after.size() ? Optional.of(removed) : Optional.empty();
  }
}

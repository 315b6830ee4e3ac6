package baton.controller.model.collection;

import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.Set;

/**
 * Immutable sets of ids or numbered names. {@link Set#copyOf} probes linearly, and their hashes are
 * adjacent: it needs ten seconds for two runs of 50,000 ids that meet in its table.
 */
public final class LargeSets {
  private static final int FEW = 16;

  private LargeSets() {}

  public static <T> Set<T> copyOf(Collection<? extends T> members) {
    return members.size() <= FEW
        ? Set.copyOf(members)
        : Collections.unmodifiableSet(new HashSet<>(members));
  }
}

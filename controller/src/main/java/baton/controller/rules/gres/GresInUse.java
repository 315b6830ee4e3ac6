package baton.controller.rules.gres;

import baton.controller.model.Holding;
import baton.controller.model.NodeGres;
import baton.controller.model.resource.GresAmount;
import baton.controller.model.resource.GresKind;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * What jobs hold of a node's generic resources, and so what must stay as it is. Jobs hold devices
 * by number: if those were counted anew, one device could get a second number and a second job.
 *
 * @param holdings who holds what on the node
 * @param freedom what may change all the same
 */
public record GresInUse(List<Holding> holdings, Freedom freedom) {
  public static final GresInUse NOTHING = new GresInUse(List.of(), Freedom.NONE);

  /** What may change under jobs. Each includes those before it. */
  public enum Freedom {
    /** As before format 5. */
    NONE,
    /** Resources with no_consume. */
    UNCOUNTED,
    /** The count of a resource without devices. */
    COUNTS,
    /** Devices that are held whole may go altogether, GPUs only with their shares. */
    WITHDRAWAL
  }

  /**
   * True if jobs keep a resource from changing in this way.
   *
   * @param old null if the node had none
   * @param now null if it is to have none
   * @param configured the node's {@code Gres=}
   */
  boolean forbids(String name, NodeGres old, NodeGres now, String configured) {
    long devices = now == null ? 0 : now.deviceCount();
    if (old == null) {
      // withdrawn devices return only under the numbers by which they are held
      return allows(Freedom.UNCOUNTED)
          && devices != 0
          && holds(
              kind -> kind.hasDevicesOf(name),
              held -> !held.devices().isEmpty() && held.devices().size() != devices);
    }
    if (now != null && devices == 0 && allows(Freedom.UNCOUNTED) && losesHeldType(old, now)) {
      return true;
    }
    // until a node has told of its devices, they are not given out
    boolean other = old.deviceCount() != devices && old.deviceCount() != 0;
    if (old.count() == (now == null ? 0 : now.count()) && !other) {
      return false;
    }
    // A handback needs the layout of held shares, or slurmctld ends their jobs.
    if (allows(Freedom.WITHDRAWAL) && !GresKind.isShare(name) && isWithdrawn(name, configured)) {
      return false;
    }
    boolean mayBeRecounted = allows(Freedom.COUNTS) && old.deviceCount() == 0 && devices == 0;
    return holds(
        kind -> kind.name().equals(name),
        held ->
            held.isUncounted()
                ? !allows(Freedom.UNCOUNTED)
                : held.count() != 0 && !(mayBeRecounted && held.devices().isEmpty()));
  }

  /** Under another type, what jobs hold of a resource without devices would count as free. */
  private boolean losesHeldType(NodeGres old, NodeGres now) {
    Set<GresKind> before = kinds(old);
    Set<GresKind> after = kinds(now);
    return !before.containsAll(after)
        && holds(
            kind -> before.contains(kind) && !after.contains(kind),
            held -> !held.isUncounted() && held.devices().isEmpty());
  }

  private static Set<GresKind> kinds(NodeGres stock) {
    return stock.types().isEmpty()
        ? Set.of(new GresKind(stock.name(), null))
        : stock.types().stream()
            .map(one -> new GresKind(stock.name(), one.type()))
            .collect(Collectors.toSet());
  }

  private boolean allows(Freedom least) {
    return freedom.compareTo(least) >= 0;
  }

  /** The scheduler needs both GPUs and shares to see that one keeps the other from jobs. */
  private static boolean isWithdrawn(String name, String configured) {
    return GresKind.withSameDevices(name).stream()
        .allMatch(one -> ConfiguredGres.of(configured, one).count() == 0);
  }

  private boolean holds(Predicate<GresKind> kinds, Predicate<GresAmount> amounts) {
    return holdings.stream()
        .flatMap(holding -> holding.held().gres().amounts().entrySet().stream())
        .filter(one -> kinds.test(one.getKey()))
        .map(Map.Entry::getValue)
        .anyMatch(amounts);
  }
}

package baton.controller.rules.gres;

import baton.controller.model.HeldGres;
import baton.controller.model.NodeGres;
import baton.controller.model.resource.GresKind;
import baton.protocol.type.Behaviour;
import baton.protocol.type.Release;
import java.util.List;

/**
 * Whether a node's {@code Gres=} still describes the devices that a job holds there. Baton lets the
 * job run if it does not. A starting slurmctld ends it.
 *
 * <p>Source of the behaviour: 22.05 src/common/gres.c, 23.02-26.05 src/interfaces/gres.c.
 */
public final class HeldDevices {
  private HeldDevices() {}

  /**
   * Compares the number of devices and their type. Shares count by their GPUs.
   *
   * @param configured the node's {@code Gres=}; null for none
   * @param inUse the node's resources, whose counts do not change under jobs
   */
  public static boolean areIn(
      String configured, HeldGres held, List<NodeGres> inUse, Release release) {
    if (held.devices() == null || held.devices().size() == 0) {
      return true;
    }
    boolean isShare = GresKind.isShare(held.name());
    ConfiguredGres has = ConfiguredGres.of(configured, isShare ? "gpu" : held.name());
    boolean anyType =
        !Behaviour.STARTS_CHECK_HELD_GRES_TYPES.in(release) && (isShare || has.types().isEmpty());
    boolean countsShares = isShare && Behaviour.STARTS_CHECK_SHARE_COUNTS.in(release);
    return has.count() == held.devices().size()
        && (anyType || held.type() == null || has.types().containsKey(held.type()))
        && !(countsShares && hasFewer(configured, held.name(), inUse));
  }

  private static boolean hasFewer(String configured, String name, List<NodeGres> inUse) {
    long count = ConfiguredGres.of(configured, name).count();
    return inUse.stream().anyMatch(one -> one.name().equals(name) && count < one.count());
  }
}

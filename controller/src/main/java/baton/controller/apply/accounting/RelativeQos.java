package baton.controller.apply.accounting;

import baton.controller.apply.change.Change;
import baton.controller.model.Accounting;
import baton.controller.model.Qos;
import baton.controller.model.flag.QosFlag;
import java.util.function.Predicate;

/**
 * The events at which the limits of a QOS catch up with a change of its {@code Relative} flag.
 *
 * <p>Source of the behaviour: 23.11-26.05 src/slurmctld/partition_mgr.c, node_mgr.c.
 */
public final class RelativeQos {
  private RelativeQos() {}

  /** Only this ends the percentages of a QOS that has lost the flag. */
  public static void reconfigured(Change change) {
    catchUp(change, _ -> true);
  }

  /** Dynamic nodes were created or deleted. */
  public static void nodesChanged(Change change) {
    catchUp(change, RelativeQos::hasFlag);
  }

  /**
   * A partition has taken or dropped a QOS, or has got other nodes.
   *
   * @param name of that QOS; null for none
   */
  public static void partitionChanged(Change change, String name) {
    catchUp(change, qos -> hasFlag(qos) && qos.name().equalsIgnoreCase(name));
  }

  private static boolean hasFlag(Qos qos) {
    return QosFlag.RELATIVE.isIn(qos.flags());
  }

  private static void catchUp(Change change, Predicate<Qos> isDue) {
    Accounting before = change.accounting();
    boolean found = false;
    for (Qos qos : before.qos().values()) {
      if (qos.laggingLimits() != 0 && isDue.test(qos)) {
        change.put(change.accounting().with(qos.toBuilder().laggingLimits(0).build()));
        found = true;
      }
    }
    if (found) {
      DerivedTimeLimits.adjust(change);
    }
  }
}

package baton.controller.rules.limit;

import baton.controller.model.Association;
import baton.controller.model.AssociationUsage;
import baton.controller.model.ClusterState;
import baton.controller.model.Qos;
import baton.controller.model.Usage;
import baton.controller.model.Usages;
import baton.controller.model.accounting.AssociationId;
import baton.controller.rules.share.UsageSums;
import java.util.HashMap;
import java.util.Map;

/** What was used up to now of limits on minutes, by association with all below it, and by QOS. */
final class PastUse {
  private static final long SECONDS_A_MINUTE = 60;

  private final Usages usages;
  private final Map<AssociationId, Usage> associations = new HashMap<>();

  PastUse(ClusterState state) {
    this(state, state.usages());
  }

  PastUse(ClusterState state, Usages usages) {
    this.usages = usages;
    for (AssociationUsage usage : usages.associations().values()) {
      if (usage.usage().equals(Usage.DEFAULT)) {
        continue;
      }
      Association one = state.accounting().associations().get(usage.association()).orElse(null);
      while (one != null) {
        associations.merge(one.id(), usage.usage(), UsageSums::plus);
        one = state.accounting().above(one);
      }
    }
  }

  /** Of a resource, by its number. */
  long minutes(Association one, long id) {
    return minutes(usage(one), id);
  }

  long minutes(Qos one, long id) {
    return minutes(usages.of(one.id()), id);
  }

  long wallMinutes(Association one) {
    return (long) usage(one).wallSeconds() / SECONDS_A_MINUTE;
  }

  long wallMinutes(Qos one) {
    return (long) usages.of(one.id()).wallSeconds() / SECONDS_A_MINUTE;
  }

  private Usage usage(Association one) {
    return associations.getOrDefault(one.id(), Usage.DEFAULT);
  }

  private static long minutes(Usage usage, long id) {
    return (long) UsageSums.of(usage, id) / SECONDS_A_MINUTE;
  }
}

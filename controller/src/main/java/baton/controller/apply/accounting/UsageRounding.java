package baton.controller.apply.accounting;

import baton.controller.apply.change.AccountingRule;
import baton.controller.apply.change.Change;
import baton.controller.model.AssociationUsage;
import baton.controller.model.QosUsage;
import baton.controller.model.Usage;
import baton.controller.model.Usages;
import baton.controller.rules.share.UsageSums;

/** Keeps usage at the precision of a snapshot, so that all replicas have the same numbers. */
public final class UsageRounding {
  private UsageRounding() {}

  static boolean isOn(Change change) {
    return change.follows(AccountingRule.USAGE_IS_AS_IT_IS_WRITTEN);
  }

  /** What an import brings of an association. */
  public static AssociationUsage kept(Change change, AssociationUsage one) {
    return isOn(change)
        ? one.toBuilder()
            .usage(UsageSums.kept(one.usage()))
            .fairShare(UsageSums.kept(one.fairShare()))
            .build()
        : one;
  }

  /** What an import brings of a QOS. */
  public static QosUsage kept(Change change, QosUsage one) {
    return one.toBuilder().usage(kept(change, one.usage())).build();
  }

  static Usage kept(Change change, Usage usage) {
    return isOn(change) ? UsageSums.kept(usage) : usage;
  }

  /**
   * A replica that has read a snapshot has had other last digits than one that has not. From here
   * on both have the same: what is left of each number is far coarser than what they differed by.
   */
  public static void levelled(Change change) {
    Usages usages = change.usages();
    for (AssociationUsage one : usages.associations().values()) {
      usages =
          usages.with(
              one.toBuilder()
                  .usage(UsageSums.levelled(one.usage()))
                  .fairShare(UsageSums.levelled(one.fairShare()))
                  .build());
    }
    for (QosUsage one : usages.qos().values()) {
      usages = usages.with(one.toBuilder().usage(UsageSums.levelled(one.usage())).build());
    }
    change.put(usages);
  }
}

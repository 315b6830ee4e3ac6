package baton.controller.rules.partition;

import baton.controller.model.AssociationUsage;
import baton.controller.model.ClusterState;
import baton.controller.model.CountedFor;
import baton.controller.model.Format;
import baton.controller.model.Qos;
import baton.controller.model.flag.QosFlag;
import baton.protocol.type.NoVal;

/**
 * A QOS's UsageThreshold: those who have used too much of their share wait.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/job_mgr.c, job_limits_check().
 */
public final class UsageThreshold {
  private UsageThreshold() {}

  /** True if the threshold holds the job. slurmdbd reports an unset one as infinite, which does. */
  public static boolean holds(ClusterState state, CountedFor whose) {
    Qos own = state.accounting().qos().get(whose.qos()).orElse(null);
    if (own == null
        || !QosFlag.ENFORCE_USAGE_THRESHOLD.isIn(own.flags())
        || !state.accounting().associations().contains(whose.association())) {
      return false;
    }
    double threshold = own.usageThreshold();
    boolean isSet =
        state.facts().format().atLeast(Format.V5)
            ? threshold != NoVal.NO_VAL
            : threshold < NoVal.NO_VAL;
    return isSet && fairShare(state, whose) < threshold;
  }

  private static double fairShare(ClusterState state, CountedFor whose) {
    return state
        .usages()
        .associations()
        .get(whose.association())
        .map(AssociationUsage::fairShare)
        .orElse(1.0);
  }
}

package baton.controller.rules.access;

import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.JobRequest;
import baton.controller.model.flag.PrivateDataFlag;
import baton.controller.rules.AccountingSettings;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.setting.Settings;
import baton.protocol.type.Behaviour;
import baton.protocol.type.Uid;
import java.util.Objects;
import java.util.Set;

/**
 * {@code MCSParameters=privatedata}: under {@code PrivateData=jobs}, a job's label decides who sees
 * it besides its owner and operators. Coordinators have no special right.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/plugins/mcs.
 */
public final class McsPrivacy {
  private McsPrivacy() {}

  public static boolean applies(ClusterConfig config) {
    return PrivateDataFlag.JOBS.isIn(config.privateData())
        && Settings.MCS_PRIVATE_DATA.in(config)
        && !(plugin(config).equals("mcs/none")
            && Behaviour.MCS_PRIVACY_NEEDS_A_PLUGIN.in(EmulatedRelease.of(config)));
  }

  private static String plugin(ClusterConfig config) {
    return Objects.requireNonNullElse(config.mcsPlugin(), "mcs/none");
  }

  /** True if {@link #shows} needs the user's groups. */
  public static boolean needsGroups(ClusterConfig config) {
    return "mcs/group".equals(config.mcsPlugin()) && applies(config);
  }

  /** True if a user may see the job. Everybody sees a job without a label. */
  public static boolean shows(ClusterState state, JobRequest job, Uid user, Set<String> groups) {
    String label = job.mcsLabel();
    if (label == null || job.userId().equals(user)) {
      return true;
    }
    return switch (plugin(state.config())) {
      case "mcs/user" -> false;
      case "mcs/group" -> groups.contains(label);
      case "mcs/account" ->
          !AccountingSettings.enforcesAssociations(state.config())
              || state.accounting().association(user, label, null).isPresent();
      default -> true;
    };
  }
}

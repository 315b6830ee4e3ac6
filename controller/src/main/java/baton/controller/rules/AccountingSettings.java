package baton.controller.rules;

import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.Format;
import baton.controller.model.flag.EnforceFlag;
import baton.controller.rules.setting.Settings;
import baton.controller.rules.setting.SlurmctldParameters;
import baton.controller.rules.setting.StorageSettings;

/** What slurm.conf says about accounting. */
public final class AccountingSettings {

  private static final long LEAST_MESSAGES = 10_000;
  private static final int MESSAGES_OF_A_NODE = 4;

  private AccountingSettings() {}

  /** True if slurmdbd is to be told of this cluster. */
  public static boolean isOn(ClusterConfig config) {
    return StorageSettings.IS_SLURMDBD.in(config);
  }

  public static boolean recordsJobs(ClusterConfig config) {
    return isOn(config) && !EnforceFlag.NO_JOBS.isIn(config.accountingStorageEnforce());
  }

  public static boolean recordsSteps(ClusterConfig config) {
    return recordsJobs(config) && !EnforceFlag.NO_STEPS.isIn(config.accountingStorageEnforce());
  }

  /** True if nobody may submit without an association. */
  public static boolean enforcesAssociations(ClusterConfig config) {
    return isOn(config) && EnforceFlag.ASSOCIATIONS.isIn(config.accountingStorageEnforce());
  }

  /** True if limits of associations and QOS hold jobs back. */
  public static boolean enforcesLimits(ClusterConfig config) {
    return isOn(config) && EnforceFlag.LIMITS.isIn(config.accountingStorageEnforce());
  }

  /** True if a job starts only where limits on minutes hold all that it may use. */
  public static boolean enforcesSafely(ClusterConfig config) {
    return enforcesLimits(config) && EnforceFlag.SAFE.isIn(config.accountingStorageEnforce());
  }

  /** True if jobs may only have a QOS that their association allows. */
  public static boolean enforcesQos(ClusterConfig config) {
    return isOn(config) && EnforceFlag.QOS.isIn(config.accountingStorageEnforce());
  }

  /** True if jobs may only have wckeys of their users. */
  public static boolean enforcesWckeys(ClusterConfig config) {
    return isOn(config) && EnforceFlag.WCKEYS.isIn(config.accountingStorageEnforce());
  }

  public static boolean tracksWckeys(ClusterConfig config) {
    return StorageSettings.TRACK_WCKEY.in(config);
  }

  /** True if the controller is to end rather than to forget what slurmdbd was not told. */
  public static boolean endsWhenFull(ClusterConfig config) {
    return SlurmctldParameters.EXIT_AT_MAX_DBD_MSGS.in(config);
  }

  /** How many messages may wait for slurmdbd. */
  public static long mostMessages(ClusterState state) {
    ClusterConfig config = state.config();
    // AccountingRule.QUEUES_COUNT_FUTURE_NODES
    int allowed =
        state.facts().format().atLeast(Format.V5) ? Settings.MAX_NODE_COUNT.in(config) : 0;
    long nodes = Math.max(config.nodes().size(), allowed);
    long usual = 2 * config.maxJobCount() + MESSAGES_OF_A_NODE * nodes;
    long given = StorageSettings.MAX_DBD_MSGS.in(config);
    return Math.max(LEAST_MESSAGES, given < 0 ? usual : given);
  }
}

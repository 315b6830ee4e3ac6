package baton.controller.rules;

import baton.controller.model.ClusterConfig;
import java.util.Locale;

/** What slurm.conf says about accounting. */
public final class AccountingSettings {
  private static final String SLURMDBD = "slurmdbd";

  /** AccountingStorageEnforce, as the wire numbers its words. */
  private static final int ASSOCIATIONS = 0x1;

  private static final int LIMITS = 0x2;
  private static final int WCKEYS = 0x4;
  private static final int QOS = 0x8;
  private static final int SAFE = 0x10;
  private static final int NO_JOBS = 0x20;
  private static final int NO_STEPS = 0x40;

  private static final long LEAST_MESSAGES = 10_000;
  private static final int MESSAGES_OF_A_NODE = 4;

  private AccountingSettings() {}

  /** True if slurmdbd is to be told of this cluster. */
  public static boolean isOn(ClusterConfig config) {
    return Settings.value(config, "AccountingStorageType")
        .toLowerCase(Locale.ROOT)
        .endsWith(SLURMDBD);
  }

  public static boolean recordsJobs(ClusterConfig config) {
    return isOn(config) && (config.accountingStorageEnforce() & NO_JOBS) == 0;
  }

  public static boolean recordsSteps(ClusterConfig config) {
    return recordsJobs(config) && (config.accountingStorageEnforce() & NO_STEPS) == 0;
  }

  /** True if nobody may submit without an association. */
  public static boolean enforcesAssociations(ClusterConfig config) {
    return isOn(config) && (config.accountingStorageEnforce() & ASSOCIATIONS) != 0;
  }

  /** True if limits of associations and QOS hold jobs back. */
  public static boolean enforcesLimits(ClusterConfig config) {
    return isOn(config) && (config.accountingStorageEnforce() & LIMITS) != 0;
  }

  /** True if a job starts only where limits on minutes hold all that it may use. */
  public static boolean enforcesSafely(ClusterConfig config) {
    return enforcesLimits(config) && (config.accountingStorageEnforce() & SAFE) != 0;
  }

  /** True if jobs may only have a QOS that their association allows. */
  public static boolean enforcesQos(ClusterConfig config) {
    return isOn(config) && (config.accountingStorageEnforce() & QOS) != 0;
  }

  /** True if jobs may only have wckeys of their users. */
  public static boolean enforcesWckeys(ClusterConfig config) {
    return isOn(config) && (config.accountingStorageEnforce() & WCKEYS) != 0;
  }

  public static boolean tracksWckeys(ClusterConfig config) {
    String set = Settings.value(config, "TrackWCKey").trim().toLowerCase(Locale.ROOT);
    return set.equals("yes") || set.equals("up") || set.equals("true") || set.equals("1");
  }

  /** True for a word of AccountingStoreFlags, such as job_comment. */
  public static boolean stores(ClusterConfig config, String what) {
    return Settings.has(config, "AccountingStoreFlags", what);
  }

  /** True if the controller is to end rather than to forget what slurmdbd was not told. */
  public static boolean endsWhenFull(ClusterConfig config) {
    return Settings.has(config, "SlurmctldParameters", "max_dbd_msg_action=exit");
  }

  /** How many messages may wait for slurmdbd. */
  public static long mostMessages(ClusterConfig config) {
    long usual = 2 * config.maxJobCount() + MESSAGES_OF_A_NODE * (long) config.nodes().size();
    String given = Settings.value(config, "MaxDBDMsgs").trim();
    long asked = given.matches("[0-9]{1,10}") ? Long.parseLong(given) : usual;
    return Math.max(LEAST_MESSAGES, asked);
  }
}

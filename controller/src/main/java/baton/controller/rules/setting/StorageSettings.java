package baton.controller.rules.setting;

import java.util.List;
import java.util.Locale;

/** Keys for accounting storage. Numbers are declared with default and maximum. */
public final class StorageSettings {
  private static final String FLAGS = "AccountingStoreFlags";

  public static final Setting<Boolean> IS_SLURMDBD =
      Setting.text("AccountingStorageType")
          .map(type -> type.toLowerCase(Locale.ROOT).endsWith("slurmdbd"));
  public static final Setting<Boolean> IS_NONE =
      Setting.text("AccountingStorageType", "none").map(type -> type.endsWith("none"));
  public static final Setting<String> HOST =
      Setting.text("AccountingStorageHost", "localhost").map(String::trim);
  public static final Setting<String> BACKUP_HOST =
      Setting.text("AccountingStorageBackupHost").map(String::trim);
  public static final Setting<Integer> PORT =
      Setting.number("AccountingStoragePort", 0, 65_535)
          .map(port -> port == 0 ? 6819 : port.intValue());
  public static final Setting<List<String>> EXTERNAL_HOSTS =
      Setting.items("AccountingStorageExternalHost").map(Settings::distinct);
  public static final Setting<List<String>> TRES =
      Setting.items("AccountingStorageTRES")
          .map(names -> names.stream().map(name -> name.toLowerCase(Locale.ROOT)).toList());
  public static final Setting<Boolean> TRACK_WCKEY =
      Setting.bool("TrackWCKey", "yes", "up", "true", "1");

  /** The default, -1, stands for a number that grows with the cluster. */
  public static final Setting<Long> MAX_DBD_MSGS = Setting.number("MaxDBDMsgs", -1, 9_999_999_999L);

  /** How many numbered steps of a job get a record. */
  public static final Setting<Long> MAX_STEP_RECORDS =
      Setting.optionNumber(
          "AccountingStorageParameters", "max_step_records", Long.MAX_VALUE, 0, Long.MAX_VALUE);

  public static final Setting<Boolean> JOB_COMMENT = Setting.optionFlag(FLAGS, "job_comment");
  public static final Setting<Boolean> JOB_ENV = Setting.optionFlag(FLAGS, "job_env");
  public static final Setting<Boolean> JOB_EXTRA = Setting.optionFlag(FLAGS, "job_extra");
  public static final Setting<Boolean> JOB_SCRIPT = Setting.optionFlag(FLAGS, "job_script");
  public static final Setting<Boolean> NO_STDIO = Setting.optionFlag(FLAGS, "no_stdio");

  private StorageSettings() {}
}

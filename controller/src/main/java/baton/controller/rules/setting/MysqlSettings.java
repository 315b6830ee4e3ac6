package baton.controller.rules.setting;

import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** Keys for jobcomp/mysql. JobCompPass is not among them: it stays out of the replicated state. */
public final class MysqlSettings {
  public static final String PASSWORD_KEY = "JobCompPass";

  public static final Setting<String> HOST = Setting.text("JobCompHost", "localhost");
  public static final Setting<Integer> PORT =
      Setting.number("JobCompPort", 0, 65_535).map(port -> port == 0 ? 3306 : port.intValue());
  public static final Setting<String> USER = Setting.text("JobCompUser", "root");
  public static final Setting<String> PASSWORD_SCRIPT = Setting.text("JobCompPassScript");

  /** A JobCompLoc that looks like a file's name gives the default. */
  public static final Setting<String> DATABASE =
      Setting.text("JobCompLoc").map(name -> name.matches("[^./]+") ? name : "slurm_jobcomp_db");

  /** SSL_CA and its like, by their names in upper case. */
  public static final Setting<Map<String, String>> TLS_OPTIONS =
      Setting.text("AccountingStorageParameters").map(MysqlSettings::tlsOptions);

  private MysqlSettings() {}

  private static Map<String, String> tlsOptions(String text) {
    Map<String, String> options = new TreeMap<>();
    for (String item : text.split(",", -1)) {
      String[] parts = item.trim().split("=", 2);
      String name = parts[0].toUpperCase(Locale.ROOT);
      if (parts.length == 2 && name.startsWith("SSL_")) {
        options.put(name, parts[1]);
      }
    }
    return Map.copyOf(options);
  }
}

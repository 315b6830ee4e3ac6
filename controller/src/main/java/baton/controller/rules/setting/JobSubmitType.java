package baton.controller.rules.setting;

import baton.controller.model.ClusterConfig;
import java.util.Arrays;
import java.util.Locale;

/** The job_submit plugins that Baton has. */
public enum JobSubmitType {
  ALL_PARTITIONS,
  DEFAULTS,
  LOGGING,
  LUA,
  PARTITION,
  PBS,
  REQUIRE_TIMELIMIT,
  THROTTLE;

  private final String pluginName = name().toLowerCase(Locale.ROOT);

  /** As in JobSubmitPlugins, without {@code job_submit/}. */
  public String pluginName() {
    return pluginName;
  }

  /** True if JobSubmitPlugins lists it. */
  public boolean isIn(ClusterConfig config) {
    return Settings.JOB_SUBMIT_PLUGINS.in(config).contains(pluginName);
  }

  /** True if an item of JobSubmitPlugins names one of them. */
  public static boolean isKnown(String item) {
    String name = withoutPrefix(item);
    return Arrays.stream(values()).anyMatch(type -> type.pluginName.equals(name));
  }

  static String withoutPrefix(String item) {
    return item.replaceFirst("^job_submit/", "");
  }
}

package baton.controller.rules.setting;

import java.util.Optional;
import java.util.regex.Pattern;

/** Keys for job completion records. */
public final class JobCompSettings {
  /** Empty for jobcomp/none, and for a plugin that Baton lacks. */
  public static final Setting<Optional<JobCompType>> TYPE =
      Setting.text("JobCompType").map(JobCompType::named);

  public static final String LOCATION_KEY = "JobCompLoc";

  /** Empty if it is not set: the default depends on the plugin. */
  public static final Setting<String> LOCATION = Setting.text(LOCATION_KEY).map(String::trim);

  public static final Setting<Boolean> SEND_SCRIPT =
      Setting.optionSubstring("JobCompParams", "send_script");
  public static final Setting<Boolean> SEND_COMMENT =
      Setting.optionSubstring("JobCompParams", "send_comment");
  public static final Setting<Boolean> ENABLE_JOB_START =
      Setting.optionSubstring("JobCompParams", "enable_job_start");

  /** A URL may lack its scheme. Then only a colon tells credentials from a name with an @. */
  private static final Pattern CREDENTIALS =
      Pattern.compile("^((?i:https?)://|(?=[^/?#@]*:))[^/?#]*@");

  private JobCompSettings() {}

  /** A value of JobCompLoc as it is replicated: a URL loses its user and password. */
  public static String withoutCredentials(String location) {
    return CREDENTIALS.matcher(location.trim()).replaceFirst("$1");
  }
}

package baton.controller.rules.setting;

import java.util.Optional;

/** Keys for job completion records. */
public final class JobCompSettings {
  /** Empty for jobcomp/none, and for a plugin that Baton lacks. */
  public static final Setting<Optional<JobCompType>> TYPE =
      Setting.text("JobCompType").map(JobCompType::named);

  /** Empty if it is not set: the default depends on the plugin. */
  public static final Setting<String> LOCATION = Setting.text("JobCompLoc").map(String::trim);

  public static final Setting<Boolean> SEND_SCRIPT =
      Setting.optionSubstring("JobCompParams", "send_script");
  public static final Setting<Boolean> SEND_COMMENT =
      Setting.optionSubstring("JobCompParams", "send_comment");
  public static final Setting<Boolean> ENABLE_JOB_START =
      Setting.optionSubstring("JobCompParams", "enable_job_start");

  private JobCompSettings() {}
}

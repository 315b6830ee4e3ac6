package baton.controller.rules.setting;

import baton.protocol.type.NoVal;
import java.util.Optional;

/** Keys and options of preemption. PreemptMode is a field of {@code ClusterConfig}. */
public final class PreemptSettings {
  private static final String KEY = "PreemptParameters";

  public static final Setting<String> TYPE = Setting.text("PreemptType");
  public static final Setting<Long> EXEMPT_SECONDS =
      Setting.text("PreemptExemptTime").map(ConfTime::seconds);
  public static final Setting<Long> MIN_EXEMPT_PRIORITY =
      Setting.optionNumber(KEY, "min_exempt_priority", NoVal.NO_VAL);
  public static final Setting<Boolean> SEND_USER_SIGNAL =
      Setting.optionSubstring(KEY, "send_user_signal");
  public static final Setting<Boolean> RECLAIM_LICENSES =
      Setting.optionSubstring(KEY, "reclaim_licenses");
  public static final Setting<Optional<Double>> REORDER_COUNT =
      Setting.optionDecimal(KEY, "reorder_count");
  public static final Setting<Boolean> STRICT_ORDER = Setting.optionSubstring(KEY, "strict_order");
  public static final Setting<Boolean> YOUNGEST_FIRST =
      Setting.optionSubstring(KEY, "youngest_first");

  // The spellings of 22.05, which later releases still read
  public static final Setting<Boolean> OLD_SEND_USER_SIGNAL =
      Setting.optionSubstring("SlurmctldParameters", "preempt_send_user_signal");
  public static final Setting<Optional<Double>> OLD_REORDER_COUNT =
      Setting.optionDecimal(SchedulerParameters.KEY, "preempt_reorder_count");
  public static final Setting<Boolean> OLD_STRICT_ORDER =
      Setting.optionSubstring(SchedulerParameters.KEY, "preempt_strict_order");
  public static final Setting<Boolean> OLD_YOUNGEST_FIRST =
      Setting.optionSubstring(SchedulerParameters.KEY, "preempt_youngest_first");

  private PreemptSettings() {}
}

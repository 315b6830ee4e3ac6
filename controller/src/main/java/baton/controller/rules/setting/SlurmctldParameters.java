package baton.controller.rules.setting;

import java.time.Duration;
import java.util.Optional;

/** Options of SlurmctldParameters. */
public final class SlurmctldParameters {
  private static final String KEY = "SlurmctldParameters";

  public static final Setting<Boolean> ALLOW_USER_TRIGGERS =
      Setting.optionFlag(KEY, "allow_user_triggers");
  public static final Setting<Boolean> CLOUD_DNS = Setting.optionFlag(KEY, "cloud_dns");
  public static final Setting<Boolean> CLOUD_REG_ADDRS = Setting.optionFlag(KEY, "cloud_reg_addrs");
  public static final Setting<Boolean> DISABLE_TRIGGERS =
      Setting.optionFlag(KEY, "disable_triggers");
  public static final Setting<Boolean> ENABLE_CONFIGLESS =
      Setting.optionFlag(KEY, "enable_configless");
  public static final Setting<Boolean> ENABLE_EXPEDITED_REQUEUE =
      Setting.optionFlag(KEY, "enable_expedited_requeue");
  public static final Setting<Boolean> ENABLE_STEPMGR = Setting.optionFlag(KEY, "enable_stepmgr");
  public static final Setting<Boolean> HEALTH_CHECK_REPORT =
      Setting.optionFlag(KEY, "health_check_report");
  public static final Setting<Boolean> IDLE_ON_NODE_SUSPEND =
      Setting.optionFlag(KEY, "idle_on_node_suspend");
  public static final Setting<Optional<Double>> MAX_POWERED_NODES =
      Setting.optionDecimal(KEY, "max_powered_nodes");
  public static final Setting<Duration> POWER_SAVE_MIN_INTERVAL =
      Setting.optionNumber(KEY, "power_save_min_interval", 0, 0, 0xffff).map(Duration::ofSeconds);
  public static final Setting<Boolean> REBOOT_FROM_CONTROLLER =
      Setting.optionFlag(KEY, "reboot_from_controller");
  public static final Setting<Boolean> RECONFIG_ON_RESTART =
      Setting.optionFlag(KEY, "reconfig_on_restart");
  public static final Setting<Boolean> USER_RESV_DELETE =
      Setting.optionFlag(KEY, "user_resv_delete");
  public static final Setting<Boolean> EXIT_AT_MAX_DBD_MSGS =
      Setting.optionFlag(KEY, "max_dbd_msg_action=exit");

  /** The default depends on the node. */
  public static final Setting<Optional<Double>> NODE_REG_MEM_PERCENT =
      Setting.optionDecimal(KEY, "node_reg_mem_percent");

  // Rate limits
  public static final Setting<Boolean> RL_ENABLE = Setting.optionFlag(KEY, "rl_enable");
  public static final Setting<Long> RL_BUCKET_SIZE =
      Setting.optionNumber(KEY, "rl_bucket_size", 30, 1, Integer.MAX_VALUE);
  public static final Setting<Long> RL_REFILL_RATE =
      Setting.optionNumber(KEY, "rl_refill_rate", 2, 1, Integer.MAX_VALUE);
  public static final Setting<Long> RL_REFILL_PERIOD_SECONDS =
      Setting.optionNumber(KEY, "rl_refill_period", 1, 1, Integer.MAX_VALUE);
  public static final Setting<Long> RL_LOG_FREQ_SECONDS =
      Setting.optionNumber(KEY, "rl_log_freq", 0, -1, Integer.MAX_VALUE);

  private SlurmctldParameters() {}
}

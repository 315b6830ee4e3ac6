package baton.controller.rules.setting;

import baton.controller.model.ClusterConfig;
import java.time.Duration;
import java.util.Optional;

/**
 * Options of SchedulerParameters; see docs/reference/scheduler-parameters.md. Numbers are declared
 * with default, minimum and maximum.
 */
public final class SchedulerParameters {
  static final String KEY = "SchedulerParameters";

  // Backfill; 0 means no limit
  public static final Setting<Long> BF_MAX_JOB_TEST =
      Setting.optionNumber(KEY, "bf_max_job_test", 500, 1, 1_000_000);
  public static final Setting<Long> BF_MAX_JOB_USER =
      Setting.optionNumber(KEY, "bf_max_job_user", 0, 0, 1_000_000);
  public static final Setting<Long> BF_MAX_JOB_PART =
      Setting.optionNumber(KEY, "bf_max_job_part", 0, 0, 1_000_000);
  public static final Setting<Long> BF_MAX_JOB_ASSOC =
      Setting.optionNumber(KEY, "bf_max_job_assoc", 0, 0, 1_000_000);
  public static final Setting<Long> BF_MAX_JOB_USER_PART =
      Setting.optionNumber(KEY, "bf_max_job_user_part", 0, 0, 1_000_000);
  public static final Setting<Long> BF_JOB_PART_COUNT_RESERVE =
      Setting.optionNumber(KEY, "bf_job_part_count_reserve", 0, 0, 100_000);
  public static final Setting<Long> BF_MAX_JOB_START =
      Setting.optionNumber(KEY, "bf_max_job_start", 0, 0, 1_000_000);
  public static final Setting<Duration> BF_WINDOW =
      Setting.optionNumber(KEY, "bf_window", 24 * 60, 1, 30 * 24 * 60).map(Duration::ofMinutes);

  // Node selection
  public static final Setting<Boolean> BF_BUSY_NODES =
      Setting.optionSubstring(KEY, "bf_busy_nodes");
  public static final Setting<Boolean> BF_TOPOPT_ENABLE =
      Setting.optionFlag(KEY, "bf_topopt_enable");
  public static final Setting<Long> BF_TOPOPT_ITERATIONS =
      Setting.optionNumber(KEY, "bf_topopt_iterations", 10, 2, 30);
  public static final Setting<Boolean> PACK_SERIAL_AT_END =
      Setting.optionSubstring(KEY, "pack_serial_at_end");

  // Which pending jobs get a slot
  public static final Setting<Boolean> ASSOC_LIMIT_STOP =
      Setting.optionFlag(KEY, "assoc_limit_stop");
  public static final Setting<Boolean> BF_ALLOW_MAGNETIC_SLOT =
      Setting.optionFlag(KEY, "bf_allow_magnetic_slot");
  public static final Setting<Boolean> BF_LICENSES = Setting.optionFlag(KEY, "bf_licenses");
  public static final Setting<Boolean> BF_ONE_RESV_PER_JOB =
      Setting.optionFlag(KEY, "bf_one_resv_per_job");
  public static final Setting<Boolean> TIME_MIN_AS_SOFT_LIMIT =
      Setting.optionFlag(KEY, "time_min_as_soft_limit");
  public static final Setting<Long> BF_MAX_JOB_ARRAY_RESV =
      Setting.optionNumber(KEY, "bf_max_job_array_resv", 20, 0, 1000);
  public static final Setting<Long> BF_MIN_AGE_RESERVE_SECONDS =
      Setting.optionNumber(KEY, "bf_min_age_reserve", 0, 0, 30 * 24 * 3600);
  public static final Setting<Long> BF_MIN_PRIO_RESERVE =
      Setting.optionNumber(KEY, "bf_min_prio_reserve", 0, 0, 0xffff_ffffL);
  public static final Setting<Boolean> BACKFILL_DISABLED =
      Setting.optionNumber(KEY, "bf_interval", 0).map(seconds -> seconds == -1);
  public static final Setting<Boolean> MAIN_SCHEDULER_DISABLED =
      Setting.optionNumber(KEY, "sched_interval", 0).map(seconds -> seconds == -1);

  // Heterogeneous jobs
  public static final Setting<Optional<String>> BF_HETJOB_PRIO =
      Setting.optionText(KEY, "bf_hetjob_prio");
  public static final Setting<Boolean> BF_HETJOB_IMMEDIATE =
      Setting.optionFlag(KEY, "bf_hetjob_immediate");
  public static final Setting<Boolean> WHOLE_HETJOB = Setting.optionFlag(KEY, "whole_hetjob");
  public static final Setting<Boolean> WHOLE_PACK = Setting.optionFlag(KEY, "whole_pack");

  // Submission
  public static final Setting<Boolean> EXTRA_CONSTRAINTS =
      Setting.optionFlag(KEY, "extra_constraints");
  public static final Setting<Boolean> ALLOW_ZERO_LIC = Setting.optionFlag(KEY, "allow_zero_lic");
  public static final Setting<Boolean> IGNORE_CONSTRAINT_VALIDATION =
      Setting.optionFlag(KEY, "ignore_constraint_validation");
  public static final Setting<Optional<String>> DELAY_BOOT = Setting.optionText(KEY, "delay_boot");
  public static final Setting<Boolean> DEFER = Setting.optionSubstring(KEY, "defer");
  public static final Setting<Boolean> DEFER_BATCH = Setting.optionSubstring(KEY, "defer_batch");
  public static final Setting<Boolean> IGNORE_PREFER_VALIDATION =
      Setting.optionSubstring(KEY, "ignore_prefer_validation");
  public static final Setting<Long> JOBS_PER_USER_PER_HOUR =
      Setting.optionNumber(KEY, "jobs_per_user_per_hour", 0, 0, Integer.MAX_VALUE);
  public static final Setting<Long> MAX_ARRAY_TASKS =
      Setting.optionNumber(KEY, "max_array_tasks", Integer.MAX_VALUE);
  public static final Setting<Long> MAX_SCRIPT_SIZE =
      Setting.optionNumber(KEY, "max_script_size", 4 << 20);
  public static final Setting<Long> MAX_SUBMIT_LINE_SIZE =
      Setting.optionNumber(KEY, "max_submit_line_size", 1 << 20);
  public static final Setting<Long> MAX_SWITCH_WAIT_SECONDS =
      Setting.optionNumber(KEY, "max_switch_wait", 300, 0, 999_999_999);

  /** Overrides {@link Settings#MAX_DEPEND_DEPTH}. */
  public static final Setting<Optional<Double>> MAX_DEPEND_DEPTH =
      Setting.optionDecimal(KEY, "max_depend_depth");

  // Jobs and steps
  public static final Setting<Boolean> DISABLE_JOB_SHRINK =
      Setting.optionFlag(KEY, "disable_job_shrink");
  public static final Setting<Boolean> ENABLE_USER_TOP = Setting.optionFlag(KEY, "enable_user_top");
  public static final Setting<Boolean> KILL_INVALID_DEPEND =
      Setting.optionFlag(KEY, "kill_invalid_depend");
  public static final Setting<Boolean> NOHOLD_ON_PROLOG_FAIL =
      Setting.optionFlag(KEY, "nohold_on_prolog_fail");
  public static final Setting<Boolean> PERMIT_JOB_EXPANSION =
      Setting.optionFlag(KEY, "permit_job_expansion");
  public static final Setting<Boolean> REDUCE_COMPLETING_FRAG =
      Setting.optionFlag(KEY, "reduce_completing_frag");
  public static final Setting<Optional<Integer>> REQUEUE_DELAY_SECONDS =
      Setting.optionDecimal(KEY, "requeue_delay").map(given -> given.map(Double::intValue));
  public static final Setting<Boolean> REQUEUE_ON_RESUME_FAILURE =
      Setting.optionFlag(KEY, "requeue_on_resume_failure");
  public static final Setting<Boolean> SPEC_CORES_FIRST =
      Setting.text(KEY).named("spec_cores_first").map(text -> text.contains("spec_cores_first"));
  public static final Setting<Long> STEP_RETRY_COUNT =
      Setting.optionNumber(KEY, "step_retry_count", 8, 1, Integer.MAX_VALUE);
  public static final Setting<Long> STEP_RETRY_TIME_SECONDS =
      Setting.optionNumber(KEY, "step_retry_time", 60, 1, Integer.MAX_VALUE);

  // Only the shadow reads these, to predict slurmctld
  public static final Setting<Long> BF_INTERVAL_SECONDS =
      Setting.optionNumber(KEY, "bf_interval", 30, 0, Integer.MAX_VALUE);
  public static final Setting<Long> SCHED_INTERVAL_SECONDS =
      Setting.optionNumber(KEY, "sched_interval", 60, 0, Integer.MAX_VALUE);

  private SchedulerParameters() {}

  /** True under sched/backfill, unless {@code bf_interval=-1} turns it off. */
  public static boolean hasBackfill(ClusterConfig config) {
    return config.schedulerType().endsWith("backfill") && !BACKFILL_DISABLED.in(config);
  }

  /** True under sched/builtin, which still estimates starts. Disabled backfill does not. */
  public static boolean isBuiltin(ClusterConfig config) {
    return config.schedulerType().endsWith("builtin");
  }
}

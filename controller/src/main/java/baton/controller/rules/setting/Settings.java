package baton.controller.rules.setting;

import baton.controller.model.flag.CpuBindFlag;
import baton.controller.model.resource.Licenses;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Keys of slurm.conf that have no field in {@code ClusterConfig} and no catalog of their own in
 * this package. Numbers are declared with default and maximum.
 */
public final class Settings {
  private static final int MAX_PORT = 65_535;
  private static final Pattern PORTS = Pattern.compile("ports=([0-9]{1,5})-([0-9]{1,5})");

  // Resources
  public static final Setting<Boolean> ALLOW_SPEC_RESOURCES_USAGE =
      Setting.bool("AllowSpecResourcesUsage", "yes", "true", "1");
  public static final Setting<Long> DEF_CPU_PER_GPU =
      Setting.number("DefCPUPerGPU", 0, Long.MAX_VALUE);
  public static final Setting<Long> DEF_MEM_PER_GPU_MIB =
      Setting.number("DefMemPerGPU", 0, Long.MAX_VALUE);
  public static final Setting<Duration> SCHEDULER_TIME_SLICE =
      Setting.number("SchedulerTimeSlice", 30, 65_535)
          .map(seconds -> Duration.ofSeconds(seconds < 5 ? 30 : seconds));
  public static final Setting<Boolean> HAS_TASK_PLUGIN =
      Setting.text("TaskPlugin").map(name -> !name.isEmpty() && !name.equals("task/none"));
  public static final Setting<Boolean> HAS_BURST_BUFFER =
      Setting.text("BurstBufferType").map(name -> !name.isEmpty() && !name.endsWith("none"));
  public static final Setting<String> PLUGIN_DIR = Setting.text("PluginDir");
  public static final Setting<List<String>> JOB_SUBMIT_PLUGINS =
      Setting.items("JobSubmitPlugins")
          .map(names ->
              names.stream()
                  .filter(name -> !name.isEmpty())
                  .map(JobSubmitType::withoutPrefix)
                  .toList());
  public static final Setting<List<String>> GRES_TYPES =
      Setting.items("GresTypes").map(Settings::distinct);
  public static final Setting<Licenses> LICENSES =
      Setting.text("Licenses").map(text -> Licenses.parse(text).orElse(Licenses.NONE));
  public static final Setting<Boolean> REMOTE_FUZZY_MATCH =
      Setting.optionSubstring("LicenseParameters", "remotefuzzymatch");
  public static final Setting<Duration> RESV_OVER_RUN =
      Setting.text("ResvOverRun", "0").map(Settings::minutesOrYear);

  // Jobs and steps
  public static final Setting<Long> CRED_EXPIRE_SECONDS =
      Setting.optionNumber("AuthInfo", "cred_expire", 120);
  public static final Setting<Boolean> AUTH_IS_SLURM =
      Setting.bool("AuthType", "auth/slurm", "slurm");
  public static final Setting<Boolean> USE_CLIENT_IDS =
      Setting.optionSubstring("AuthInfo", "use_client_ids");
  public static final Setting<Boolean> KILL_INVALID_DEPEND =
      Setting.optionFlag("DependencyParameters", "kill_invalid_depend");
  public static final Setting<Long> MAX_DEPEND_DEPTH =
      Setting.optionNumber("DependencyParameters", "max_depend_depth", 10);
  public static final Setting<String> JOB_ACCT_GATHER_FREQUENCY =
      Setting.text("JobAcctGatherFrequency", "30");
  public static final Setting<Optional<PortRange>> MPI_PORTS =
      Setting.text("MpiParams").map(Settings::ports);
  public static final Setting<Boolean> ENABLE_NSS_SLURM =
      Setting.optionSubstring("LaunchParameters", "enable_nss_slurm");
  public static final Setting<Boolean> DISABLE_SEND_GIDS =
      Setting.optionSubstring("LaunchParameters", "disable_send_gids");
  public static final Setting<Boolean> SCRON_ENABLE =
      Setting.optionSubstring("ScronParameters", "enable");
  public static final Setting<Boolean> SCRON_EXPLICIT_SCANCEL =
      Setting.optionSubstring("ScronParameters", "explicit_scancel");
  public static final Setting<Boolean> OOM_KILL_STEP =
      Setting.optionFlag("TaskPluginParam", "OOMKillStep");
  public static final Setting<Long> CPU_BIND =
      Setting.items("TaskPluginParam").map(CpuBindFlag::bits);

  // MCSParameters=OPTIONS:GROUP|GROUP
  public static final Setting<Boolean> MCS_ENFORCED =
      Setting.text("MCSParameters").map(text -> hasMcsOption(text, "enforced"));
  public static final Setting<Boolean> MCS_SELECT =
      Setting.text("MCSParameters")
          .map(text -> hasMcsOption(text, "select") && !hasMcsOption(text, "ondemandselect"));
  public static final Setting<Boolean> MCS_NOSELECT =
      Setting.text("MCSParameters").map(text -> hasMcsOption(text, "noselect"));
  public static final Setting<Boolean> MCS_PRIVATE_DATA =
      Setting.text("MCSParameters").map(text -> hasMcsOption(text, "privatedata"));
  public static final Setting<List<String>> MCS_GROUPS =
      Setting.text("MCSParameters").map(Settings::mcsGroups);

  // Programs
  public static final Setting<List<String>> PROLOG_SLURMCTLD = Setting.lines("PrologSlurmctld");
  public static final Setting<List<String>> EPILOG_SLURMCTLD = Setting.lines("EpilogSlurmctld");
  public static final Setting<String> RESV_PROLOG = Setting.text("ResvProlog");
  public static final Setting<String> RESV_EPILOG = Setting.text("ResvEpilog");
  public static final Setting<String> PRIMARY_ON_PROG = Setting.text("SlurmctldPrimaryOnProg");
  public static final Setting<String> PRIMARY_OFF_PROG = Setting.text("SlurmctldPrimaryOffProg");
  public static final Setting<Long> PROLOG_EPILOG_TIMEOUT_SECONDS =
      Setting.number("PrologEpilogTimeout", 0, 65_535);
  // -1 if not set: PrologEpilogTimeout then applies
  public static final Setting<Long> PROLOG_TIMEOUT_SECONDS =
      Setting.number("PrologTimeout", -1, 65_535);
  public static final Setting<Long> EPILOG_TIMEOUT_SECONDS =
      Setting.number("EpilogTimeout", -1, 65_535);
  public static final Setting<Optional<String>> MAIL_PROG =
      Setting.lines("MailProg").map(paths -> paths.stream().findFirst());
  public static final Setting<String> MAIL_DOMAIN = Setting.text("MailDomain");

  // Nodes and partitions
  public static final Setting<Boolean> CONFIG_OVERRIDES =
      Setting.optionSubstring("SlurmdParameters", "config_override");
  public static final Setting<Boolean> CONFIG_OVERRIDES_BEFORE_V5 =
      Setting.optionFlag("SlurmdParameters", "config_overrides");
  public static final Setting<Duration> ACCT_GATHER_NODE_FREQ =
      Setting.number("AcctGatherNodeFreq", 0, 65_535).map(Duration::ofSeconds);
  // The default is 50 before 23.11. The smaller one errs towards longer waits.
  public static final Setting<Long> TREE_WIDTH = Setting.number("TreeWidth", 16, 65_535);
  public static final Setting<Boolean> KEEP_PART_INFO =
      Setting.optionFlag("ReconfigFlags", "KeepPartInfo");
  public static final Setting<Boolean> KEEP_POWER_SAVE_SETTINGS =
      Setting.optionFlag("ReconfigFlags", "KeepPowerSaveSettings");
  public static final Setting<Boolean> KEEP_PART_STATE =
      Setting.optionFlag("ReconfigFlags", "KeepPartState");
  public static final Setting<Integer> MAX_NODE_COUNT =
      Setting.number("MaxNodeCount", 0, 999_999).map(Long::intValue);
  public static final Setting<Integer> SLURMD_PORT =
      Setting.number("SlurmdPort", 6818, MAX_PORT).map(Long::intValue);
  public static final Setting<Optional<String>> FIRST_SLURMCTLD_PORT =
      Setting.lines("SlurmctldPort")
          .map(lines ->
              lines.stream().findFirst().map(ports -> ports.replaceFirst("\\D*([0-9]+).*", "$1")));
  public static final Setting<String> TOPOLOGY_PLUGIN = Setting.text("TopologyPlugin");
  public static final Setting<String> TOPOLOGY_PARAM = Setting.text("TopologyParam");
  public static final Setting<Boolean> DRAGONFLY =
      Setting.optionSubstring("TopologyParam", "dragonfly");
  public static final Setting<Boolean> TOPO_OPTIONAL =
      Setting.optionSubstring("TopologyParam", "topooptional");
  public static final Setting<Long> TOPO_MAX_SIZE_UNROLL =
      Setting.optionNumber("TopologyParam", "topomaxsizeunroll", -1, 0, Integer.MAX_VALUE);
  public static final Setting<Boolean> SWITCH_AS_NODE_RANK =
      Setting.optionFlag("TopologyParam", "SwitchAsNodeRank");
  public static final Setting<Boolean> BLOCK_AS_NODE_RANK =
      Setting.optionFlag("TopologyParam", "BlockAsNodeRank");
  public static final Setting<String> METRICS_TYPE = Setting.text("MetricsType");
  public static final Setting<List<String>> METRICS_AUTH_USERS = Setting.items("MetricsAuthUsers");
  public static final Setting<Boolean> METRICS_IGNORE_PRIVATE_DATA =
      Setting.optionFlag("MetricsParameters", "ignore_private_data");

  private Settings() {}

  /** Ports from first to last, both included. */
  public record PortRange(int first, int last) {
    public static final PortRange EMPTY = new PortRange(1, 0);
  }

  private static Optional<PortRange> ports(String text) {
    Matcher range = PORTS.matcher(text);
    if (!range.find()) {
      return text.isEmpty() ? Optional.empty() : Optional.of(PortRange.EMPTY);
    }
    return Optional.of(
        new PortRange(
            Integer.parseInt(range.group(1)),
            Math.min(MAX_PORT, Integer.parseInt(range.group(2)))));
  }

  static List<String> distinct(List<String> items) {
    return items.stream().filter(item -> !item.isBlank()).distinct().toList();
  }

  private static Duration minutesOrYear(String text) {
    return text.matches("[0-9]{1,6}")
        ? Duration.ofMinutes(Long.parseLong(text))
        : Duration.ofDays(365);
  }

  private static boolean hasMcsOption(String text, String option) {
    return text.toLowerCase(Locale.ROOT).replaceFirst(":.*", "").contains(option);
  }

  private static List<String> mcsGroups(String text) {
    int colon = text.indexOf(':');
    return colon < 0 ? List.of() : List.of(text.substring(colon + 1).split("\\|", -1));
  }
}

package baton.controller.conf.value;

import baton.controller.model.flag.EnforceFlag;
import baton.controller.model.flag.PriorityFlag;
import baton.controller.model.flag.PrivateDataFlag;
import baton.controller.model.flag.Words;
import baton.protocol.type.Behaviour;
import baton.protocol.type.NoVal;
import baton.protocol.type.Release;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Keys of words that stand on the wire as bits or codes.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/common/read_config.c, slurm/slurm.h.
 */
public final class ConfBits {
  private static final int ALL_BITS = 0xffff;
  private static final int UNKNOWN_LEVEL = 10;

  /** Each word implies that associations are enforced, so has bit 0. */
  private static final Map<String, Integer> ENFORCE =
      Map.ofEntries(
          Map.entry("1", 0x1),
          Map.entry("associations", 0x1),
          Map.entry("2", 0x3),
          Map.entry("limits", 0x3),
          Map.entry("safe", 0x13),
          Map.entry("wckeys", 0x5),
          Map.entry("qos", 0x9),
          Map.entry("all", ALL_BITS & ~(EnforceFlag.NO_JOBS.bit() | EnforceFlag.NO_STEPS.bit())),
          Map.entry("nojobs", EnforceFlag.NO_JOBS.bit() | EnforceFlag.NO_STEPS.bit()),
          Map.entry("nosteps", EnforceFlag.NO_STEPS.bit()));

  private static final List<String> LOG_LEVELS =
      List.of(
          "quiet", "fatal", "error", "info", "verbose", "debug", "debug2", "debug3", "debug4",
          "debug5");

  /** In the order in which Slurm looks for them; the first one found counts. */
  private static final Map<String, Integer> TIME_FORMATS =
      Map.of(
          "iso8601_ms",
          0,
          "iso8601",
          1,
          "rfc5424_ms",
          2,
          "rfc5424",
          3,
          "clock",
          4,
          "short",
          5,
          "thread_id",
          6,
          "rfc3339",
          7);

  private static final List<String> TIME_FORMAT_ORDER =
      List.of(
          "iso8601_ms",
          "iso8601",
          "rfc5424_ms",
          "rfc5424",
          "clock",
          "short",
          "thread_id",
          "rfc3339");

  private static final Map<String, Integer> PRIVATE_DATA =
      Map.of(
          "job",
          PrivateDataFlag.JOBS.bit(),
          "node",
          PrivateDataFlag.NODES.bit(),
          "partition",
          PrivateDataFlag.PARTITIONS.bit(),
          "usage",
          0x8,
          "user",
          0x10,
          "account",
          0x20,
          "reservation",
          PrivateDataFlag.RESERVATIONS.bit(),
          "event",
          0x100);

  private static final Map<String, Long> GOVERNORS =
      Map.of(
          "conservative",
          0x88000000L,
          "ondemand",
          0x84000000L,
          "performance",
          0x82000000L,
          "powersave",
          0x81000000L,
          "userspace",
          0x80800000L,
          "schedutil",
          0x80400000L);

  private static final Map<String, Integer> TASK_PARAMETERS =
      Map.ofEntries(
          Map.entry("verbose", 0x1),
          Map.entry("threads", 0x2),
          Map.entry("cores", 0x4),
          Map.entry("sockets", 0x8),
          Map.entry("none", 0x20),
          Map.entry("autobind=threads", 0x4000),
          Map.entry("autobind=cores", 0x10000),
          Map.entry("autobind=sockets", 0x20000),
          Map.entry("slurmdoffspec", 0x40000),
          Map.entry("oomkillstep", 0x100000),
          Map.entry("slurmdspecoverride", 0x200000));

  private ConfBits() {}

  public static int accountingEnforce(String text) {
    int bits = 0;
    for (String word : Words.of(text)) {
      bits |= ENFORCE.getOrDefault(word.toLowerCase(Locale.ROOT), 0);
    }
    return bits;
  }

  /** A log level by name or number; {@link #UNKNOWN_LEVEL} where it is not set. */
  public static int logLevel(String text) {
    if (text == null) {
      return UNKNOWN_LEVEL;
    }
    int named = LOG_LEVELS.indexOf(text.toLowerCase(Locale.ROOT));
    if (named >= 0) {
      return named;
    }
    int level = text.matches("[0-9]{1,4}") ? Integer.parseInt(text) : 0;
    return level > UNKNOWN_LEVEL ? UNKNOWN_LEVEL - 1 : level;
  }

  public static int logTimeFormat(String text, Release release) {
    boolean stderr =
        Behaviour.KNOWS_FORMAT_STDERR.in(release) && Words.contains(text, "format_stderr");
    for (String format : TIME_FORMAT_ORDER) {
      if (Words.contains(text, format)) {
        return TIME_FORMATS.get(format) | (stderr ? 0x8000 : 0);
      }
    }
    return stderr ? 0x8000 : 0;
  }

  public static int privateData(String text, Release release) {
    if (Words.contains(text, "all")) {
      return ALL_BITS;
    }
    int bits =
        Behaviour.KNOWS_PRIVATE_CLOUD.in(release) && Words.contains(text, "cloud")
            ? PrivateDataFlag.CLOUD_NODES.bit()
            : 0;
    for (Map.Entry<String, Integer> word : PRIVATE_DATA.entrySet()) {
      bits |= Words.contains(text, word.getKey()) ? word.getValue() : 0;
    }
    return bits;
  }

  public static int priorityFlags(String text, Release release) {
    boolean oblivious = Words.contains(text, "DEPTH_OBLIVIOUS");
    boolean noTree = oblivious || Words.contains(text, "NO_FAIR_TREE");
    boolean gres =
        Behaviour.KNOWS_MAX_TRES_GRES.in(release) && Words.contains(text, "MAX_TRES_GRES");
    int bits = noTree ? 0 : PriorityFlag.FAIR_TREE.bit();
    bits |= Words.contains(text, "ACCRUE_ALWAYS") ? 0x1 : 0;
    bits |= !gres && Words.contains(text, "MAX_TRES") ? 0x2 : 0;
    bits |= Words.contains(text, "SMALL_RELATIVE_TO_TIME") ? 0x4 : 0;
    bits |= oblivious ? 0x8 : 0;
    bits |= Words.contains(text, "CALCULATE_RUNNING") ? 0x10 : 0;
    bits |= Words.contains(text, "INCR_ONLY") ? 0x40 : 0;
    bits |= Words.contains(text, "NO_NORMAL_ALL") ? 0x780 : 0;
    bits |= Words.contains(text, "NO_NORMAL_ASSOC") ? 0x80 : 0;
    bits |= Words.contains(text, "NO_NORMAL_PART") ? 0x100 : 0;
    bits |= Words.contains(text, "NO_NORMAL_QOS") ? 0x200 : 0;
    bits |= Words.contains(text, "NO_NORMAL_TRES") ? 0x400 : 0;
    return bits | (gres ? 0x800 : 0);
  }

  public static int resetPeriod(String text) {
    List<String> periods =
        List.of("none", "now", "daily", "weekly", "monthly", "quarterly", "yearly");
    return Math.max(0, periods.indexOf(text.toLowerCase(Locale.ROOT)));
  }

  /** ReconfigFlags; a word that the release does not know makes them NO_VAL16, all bits but one. */
  public static int reconfigFlags(String text, Release release) {
    int bits = 0;
    for (String word : Words.of(text)) {
      int bit =
          switch (word.toLowerCase(Locale.ROOT)) {
            case "keeppartinfo" -> 0x1;
            case "keeppartstate" -> 0x2;
            case "keeppowersavesettings" ->
                Behaviour.KNOWS_KEEP_POWER_SAVE_SETTINGS.in(release) ? 0x4 : 0;
            case "keepnodestatefuture" ->
                Behaviour.KNOWS_KEEP_NODE_STATE_FUTURE.in(release) ? 0x8 : 0;
            default -> 0;
          };
      if (bit == 0) {
        return NoVal.NO_VAL16;
      }
      bits |= bit;
    }
    return bits;
  }

  /** NO_VAL if not set. */
  public static long cpuFreqDef(String text) {
    return text == null
        ? NoVal.NO_VAL
        : GOVERNORS.getOrDefault(text.toLowerCase(Locale.ROOT), NoVal.NO_VAL);
  }

  public static long cpuFreqGovernors(String text) {
    long bits = 0;
    for (String word : Words.of(text == null ? "OnDemand,Performance,UserSpace" : text)) {
      bits |= GOVERNORS.getOrDefault(word.toLowerCase(Locale.ROOT), 0L);
    }
    return bits;
  }

  public static long taskParameters(String text) {
    long bits = 0;
    for (String word : Words.of(text)) {
      bits |= TASK_PARAMETERS.getOrDefault(word.toLowerCase(Locale.ROOT), 0);
    }
    return bits;
  }
}

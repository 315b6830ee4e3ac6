package baton.controller.lua;

import static java.util.Map.entry;

import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.flag.MemoryFlag;
import baton.controller.model.job.Nice;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.setting.ConfTime;
import baton.protocol.error.SlurmError;
import baton.protocol.type.Behaviour;
import baton.protocol.type.NoVal;
import baton.protocol.type.Release;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The constants of the {@code slurm} table, and its functions except those for the log.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/lua/slurm_lua.c.
 */
final class SlurmTable {
  private static final Map<String, Number> ALWAYS =
      Map.ofEntries(
          entry("ALLOC_SID_ADMIN_HOLD", 1),
          entry("ALLOC_SID_USER_HOLD", 2),
          entry("GRES_DISABLE_BIND", 1 << 19),
          entry("GRES_ENFORCE_BIND", 1 << 4),
          entry("INFINITE", NoVal.INFINITE),
          entry("INFINITE64", NoVal.INFINITE64),
          entry("JOB_SHARED_NONE", 0),
          entry("JOB_SHARED_OK", 1),
          entry("JOB_SHARED_USER", 2),
          entry("JOB_SHARED_MCS", 3),
          entry("KILL_INV_DEP", 1),
          entry("NO_KILL_INV_DEP", 2),
          entry("MAIL_JOB_BEGIN", 1),
          entry("MAIL_JOB_END", 1 << 1),
          entry("MAIL_JOB_FAIL", 1 << 2),
          entry("MAIL_JOB_REQUEUE", 1 << 3),
          entry("MAIL_JOB_TIME100", 1 << 4),
          entry("MAIL_JOB_TIME890", 1 << 5), // misspelt in every release
          entry("MAIL_JOB_TIME80", 1 << 6),
          entry("MAIL_JOB_TIME50", 1 << 7),
          entry("MAIL_JOB_STAGE_OUT", 1 << 8),
          entry("MAIL_INVALID_DEPEND", 1 << 10),
          entry("MEM_PER_CPU", MemoryFlag.PER_CPU),
          entry("NICE_OFFSET", Nice.OFFSET),
          entry("NO_VAL", NoVal.NO_VAL),
          entry("NO_VAL8", NoVal.NO_VAL8),
          entry("NO_VAL16", NoVal.NO_VAL16),
          entry("NO_VAL64", NoVal.NO_VAL64),
          entry("SHARED_FORCE", 1 << 15),
          entry("SPREAD_JOB", 1 << 8),
          entry("SUCCESS", 0),
          entry("USE_MIN_NODES", 1 << 9));

  private static final Map<Behaviour, Map<String, Number>> LATER =
      Map.of(
          Behaviour.LUA_HAS_MCS_AND_SHARING,
          Map.of(
              "GRES_ONE_TASK_PER_SHARING", 1L << 38,
              "GRES_MULT_TASKS_PER_SHARING", 1L << 39,
              "GRES_ALLOW_TASK_SHARING", 1L << 40),
          Behaviour.LUA_HAS_DEPENDENCIES,
          Map.of("STEPMGR_ENABLED", 1L << 41),
          Behaviour.LUA_HAS_SEGMENTS,
          Map.of(
              "SPREAD_SEGMENTS", 1L << 43,
              "CONSOLIDATE_SEGMENTS", 1L << 44,
              "EXPEDITED_REQUEUE", 1L << 45));

  private static final Set<SlurmError> FIRST_ERRORS =
      EnumSet.of(
          SlurmError.ESLURM_ACCESS_DENIED,
          SlurmError.ESLURM_ACCOUNTING_POLICY,
          SlurmError.ESLURM_INVALID_ACCOUNT,
          SlurmError.ESLURM_INVALID_LICENSES,
          SlurmError.ESLURM_INVALID_NODE_COUNT,
          SlurmError.ESLURM_INVALID_TIME_LIMIT,
          SlurmError.ESLURM_JOB_MISSING_SIZE_SPECIFICATION,
          SlurmError.ESLURM_MISSING_TIME_LIMIT);

  private SlurmTable() {}

  static Map<String, Object> constants(ClusterConfig config) {
    Release release = EmulatedRelease.of(config);
    Map<String, Object> table = new HashMap<>();
    ALWAYS.forEach((name, value) -> table.put(name, LuaFields.unsigned(value.longValue())));
    LATER.forEach((behaviour, added) -> {
      if (behaviour.in(release)) {
        added.forEach((name, value) -> table.put(name, value.doubleValue()));
      }
    });
    boolean hasAllErrors = Behaviour.LUA_HAS_ALL_ERRORS.in(release);
    for (SlurmError error : SlurmError.values()) {
      if (hasAllErrors ? error.knownIn(release) : FIRST_ERRORS.contains(error)) {
        table.put(error.name(), (double) error.number());
      }
    }
    table.put("ERROR", -1.0);
    table.put("FAILURE", -1.0);
    table.put("CLUSTER_NAME", config.clusterName());
    return table;
  }

  /** The names that {@link #call} answers. */
  static List<String> functions(ClusterConfig config) {
    Release release = EmulatedRelease.of(config);
    List<String> names = new ArrayList<>(List.of("time_str2mins"));
    if (Behaviour.LUA_HAS_QOS_DETAILS.in(release)) {
      names.add("get_qos_priority");
    }
    if (Behaviour.LUA_HAS_SERIALIZERS.in(release)) {
      names.addAll(List.of("from_json", "from_yaml", "to_json", "to_yaml"));
    }
    return names;
  }

  static Object call(String name, Object argument, ClusterState state) {
    return switch (name) {
      // a signed int in C, so UNLIMITED is -1 and a bad time is -2
      case "time_str2mins" -> (double) (int) ConfTime.minutes(text(argument));
      case "get_qos_priority" ->
          state.accounting().qos(text(argument)).map(qos -> (double) qos.priority()).orElse(null);
      case "from_json" -> Serializers.fromJson(text(argument));
      case "from_yaml" -> Serializers.fromYaml(text(argument));
      case "to_json" -> Serializers.toJson(argument);
      case "to_yaml" -> Serializers.toYaml(argument);
      default -> throw new IllegalArgumentException(name);
    };
  }

  private static String text(Object argument) {
    if (argument instanceof Double number && number == Math.rint(number)) {
      return Long.toString(number.longValue());
    }
    return argument == null ? "" : argument.toString();
  }
}

package baton.shadow.preflight;

import baton.controller.clock.TimeSource;
import baton.controller.conf.ClusterConfigs;
import baton.controller.conf.SlurmConf;
import baton.controller.conf.SystemGroups;
import baton.controller.lua.LuaHost;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.rpc.submit.lua.JobSubmitLua;
import baton.controller.rpc.submit.lua.Lookups;
import baton.controller.rules.setting.JobSubmitType;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Loads job_submit.lua as a controller would. This runs its top level, but neither function. */
public final class LuaCheck implements Check {
  private static final String NAME = "job_submit";

  private final SlurmConf conf;

  public LuaCheck(SlurmConf conf) {
    this.conf = conf;
  }

  @Override
  public List<Finding> look() {
    if (conf.placedSettings().stream()
        .noneMatch(one -> one.key().equalsIgnoreCase("JobSubmitPlugins"))) {
      return List.of();
    }
    ClusterConfig config = ClusterConfigs.of(conf, new SystemGroups());
    if (!JobSubmitType.LUA.isIn(config)) {
      return List.of();
    }
    LuaHost host =
        new LuaHost(
            conf.file().toAbsolutePath(),
            Path.of(System.getProperty("java.io.tmpdir")),
            Optional.of(conf.slurmUser()),
            LuaHost.DEFAULT_MEMORY_MIB,
            ProcessBuilder::start);
    try (JobSubmitLua lua =
        new JobSubmitLua(host, Lookups.NONE, TimeSource.system(), conf::messageTimeout)) {
      return List.of(
          lua.load(ClusterState.builder().config(config).build())
              .map(LuaCheck::unloadable)
              .orElseGet(() ->
                  Finding.go(
                      NAME, "job_submit.lua loads with Lua " + lua.version().orElseThrow())));
    }
  }

  private static Finding unloadable(String problem) {
    return Finding.noGo(
        NAME,
        problem.lines().findFirst().orElse(problem),
        "Baton refuses all submissions and job updates until job_submit.lua loads.",
        "Fix the script, or install the modules that it requires, on every controller host.");
  }
}

package baton.controller.rpc.submit;

import baton.controller.clock.TimeSource;
import baton.controller.model.ClusterConfig;
import baton.controller.model.Job;
import baton.controller.rules.setting.JobSubmitType;
import baton.controller.rules.setting.Settings;
import baton.protocol.type.NoVal;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;

/**
 * Runs the plugins in the order of JobSubmitPlugins, until one refuses. The list is read from the
 * state at each call, so it follows a reconfiguration. Immutable.
 */
public final class JobSubmitChain {
  private final Map<String, JobSubmitPlugin> plugins;

  private JobSubmitChain(Map<String, JobSubmitPlugin> plugins) {
    this.plugins = Map.copyOf(plugins);
  }

  /** The plugins that need nothing outside this process. As delivered, defaults does nothing. */
  public static JobSubmitChain builtIn(TimeSource time) {
    return new JobSubmitChain(Map.of())
        .with(JobSubmitType.ALL_PARTITIONS, new AllPartitions())
        .with(JobSubmitType.DEFAULTS, call -> Verdict.accepted(call.job()).now())
        .with(JobSubmitType.LOGGING, new Logging())
        .with(JobSubmitType.PARTITION, new HighestPartition())
        .with(JobSubmitType.PBS, new Pbs())
        .with(JobSubmitType.REQUIRE_TIMELIMIT, new RequireTimeLimit())
        .with(JobSubmitType.THROTTLE, new Throttle(time));
  }

  /** A chain that knows one more plugin. */
  public JobSubmitChain with(JobSubmitType type, JobSubmitPlugin plugin) {
    return with(type.pluginName(), plugin);
  }

  /**
   * The same for any name.
   *
   * @param name as in JobSubmitPlugins, without {@code job_submit/}
   */
  public JobSubmitChain with(String name, JobSubmitPlugin plugin) {
    Map<String, JobSubmitPlugin> more = new HashMap<>(plugins);
    more.put(name, plugin);
    return new JobSubmitChain(more);
  }

  /** Whether any plugin would run. */
  public boolean isUsed(ClusterConfig config) {
    return Settings.JOB_SUBMIT_PLUGINS.in(config).stream().anyMatch(plugins::containsKey);
  }

  public CompletionStage<Verdict> submit(PluginCall call) {
    return run(call, JobSubmitPlugin::submit);
  }

  public CompletionStage<Verdict> modify(PluginCall call, Job record) {
    return run(call, (plugin, next) -> plugin.modify(next, record));
  }

  /** The site factor starts unset, so that one in the result is a plugin's. */
  private CompletionStage<Verdict> run(
      PluginCall call, BiFunction<JobSubmitPlugin, PluginCall, CompletionStage<Verdict>> ask) {
    CompletionStage<Verdict> verdict =
        Verdict.accepted(call.job().toBuilder().siteFactor(NoVal.NO_VAL).build()).now();
    for (String name : Settings.JOB_SUBMIT_PLUGINS.in(call.state().config())) {
      JobSubmitPlugin plugin = plugins.get(name);
      if (plugin != null) {
        verdict =
            verdict.thenCompose(before ->
                before.isRefusal()
                    ? before.now()
                    : ask.apply(plugin, call.about(before.job()))
                        .thenApply(next -> after(before, next)));
      }
    }
    return verdict;
  }

  /** As in slurmctld, the user sees the last message only. */
  private static Verdict after(Verdict before, Verdict next) {
    return next.message() == null ? next.withMessage(before.message()) : next;
  }
}

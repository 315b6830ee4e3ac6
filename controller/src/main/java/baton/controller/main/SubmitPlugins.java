package baton.controller.main;

import baton.controller.apply.change.Delta;
import baton.controller.host.PrivateFiles;
import baton.controller.lua.LuaHost;
import baton.controller.model.ClusterState;
import baton.controller.replication.state.StateAt;
import baton.controller.replication.state.StateFollower;
import baton.controller.rpc.handler.RpcContext;
import baton.controller.rpc.submit.JobSubmitChain;
import baton.controller.rpc.submit.lua.JobSubmitLua;
import baton.controller.rpc.submit.lua.Lookups;
import baton.controller.rules.setting.JobSubmitType;
import baton.controller.startup.LoadedConfiguration;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/**
 * Wires JobSubmitPlugins. It loads job_submit.lua before the first request needs it, and again with
 * each new slurm.conf. Thread-safe.
 */
final class SubmitPlugins implements StateFollower<ClusterState, Delta>, AutoCloseable {
  private final RpcContext context;
  private final JobSubmitLua lua;

  // guarded by this
  private boolean usesLua;
  private String confDigest;

  SubmitPlugins(RpcContext context, LoadedConfiguration configuration, Path data) {
    this.context = context;
    Path slurmConf = configuration.conf().file().toAbsolutePath();
    this.lua =
        new JobSubmitLua(
            LuaHost.of(slurmConf, data, PrivateFiles::start),
            Lookups.of(context),
            context.time(),
            () -> configuration.conf().messageTimeout());
    follow(context.snapshots().current());
  }

  JobSubmitChain chain() {
    return JobSubmitChain.builtIn(context.time()).with(JobSubmitType.LUA, lua);
  }

  MeterBinder metrics() {
    return lua;
  }

  /** After {@code scontrol reconfigure}, which may be meant for a changed module of the script. */
  synchronized void reconfigured() {
    if (usesLua) {
      lua.loadSoon(context.snapshots().current());
    }
  }

  @Override
  public void loaded(StateAt<ClusterState> current) {
    follow(current.state());
  }

  @Override
  public void changed(StateAt<ClusterState> current, List<Delta> deltas) {
    if (deltas.stream().anyMatch(Delta::config)) {
      follow(current.state());
    }
  }

  private synchronized void follow(ClusterState state) {
    boolean used = usesLua;
    boolean isNewConf = !Objects.equals(confDigest, state.facts().confDigest());
    usesLua = JobSubmitType.LUA.isIn(state.config());
    confDigest = state.facts().confDigest();
    if (usesLua && (isNewConf || !used)) {
      lua.loadSoon(state);
    } else if (used && !usesLua) {
      lua.unloadSoon();
    }
  }

  @Override
  public void close() {
    lua.close();
  }
}

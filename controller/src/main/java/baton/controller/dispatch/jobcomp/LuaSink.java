package baton.controller.dispatch.jobcomp;

import baton.controller.clock.TimeSource;
import baton.controller.lua.AssignedValue;
import baton.controller.lua.LuaCallbacks;
import baton.controller.lua.LuaHost;
import baton.controller.lua.LuaOutcome;
import baton.controller.lua.LuaPlugin;
import baton.controller.lua.LuaRecord;
import baton.controller.lua.LuaScript;
import baton.controller.model.ClusterState;
import baton.controller.rules.jobcomp.CompletedJob;
import baton.controller.rules.setting.Setting;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * jobcomp/lua: calls jobcomp.lua once for each record. Records wait while the script cannot be
 * loaded. A call that fails is not repeated, because it may have had its effect.
 */
final class LuaSink implements JobCompSink {
  static final List<Setting<?>> SETTINGS = List.of();

  static final Duration CALL_LIMIT = Duration.ofMinutes(5);

  private static final Logger LOG = LoggerFactory.getLogger(LuaSink.class);
  private static final String FUNCTION = "slurm_jobcomp_log_record";
  private static final LuaPlugin PLUGIN = new LuaPlugin("jobcomp", List.of(FUNCTION), "");
  private static final String ADMIN_COMMENT = "admin_comment";

  private final LuaScript script;
  private final Supplier<ClusterState> state;
  private final TimeSource time;
  private final Duration callLimit;
  private boolean hasWarned;

  LuaSink(LuaHost host, Supplier<ClusterState> state, TimeSource time, Duration callLimit) {
    this.script = new LuaScript(PLUGIN, host, time);
    this.state = state;
    this.time = time;
    this.callLimit = callLimit;
  }

  @Override
  public void open() throws IOException {
    Optional<String> problem = script.load(new Call(null));
    if (problem.isPresent()) {
      throw new IOException(problem.get());
    }
  }

  /** So a failover repeats one call at most. */
  @Override
  public int batchSize() {
    return 1;
  }

  @Override
  public int deliver(List<CompletedJob> records, Lead lead) throws IOException {
    Call call = new Call(records.get(0));
    Optional<String> problem = script.load(call);
    lead.require();
    LuaOutcome outcome = script.call(FUNCTION, List.of(call.argument), call, callLimit);
    if (outcome instanceof LuaOutcome.Returned returned) {
      int code = returned.number() == null ? 0 : returned.number().intValue();
      if (code == 0) {
        return 0;
      }
      LOG.error("jobcomp.lua returned {} for job {}", code, records.get(0).job().id());
      return 1;
    }
    if (outcome instanceof LuaOutcome.Unanswered && problem.isPresent()) {
      throw new IOException(problem.get()); // neither the new script nor the previous one runs
    }
    LOG.error("jobcomp.lua failed for job {}", records.get(0).job().id());
    return 1;
  }

  @Override
  public void close() {
    script.close();
  }

  /** Answers the script. The record of an earlier call, if the script kept it, has no fields. */
  private final class Call implements LuaCallbacks {
    private final ClusterState current = state.get();
    private final CompletedJobRec job;
    private final LuaRecord argument;
    private String adminComment;

    /**
     * @param completed null while the script is only loaded
     */
    Call(CompletedJob completed) {
      job = completed == null ? null : new CompletedJobRec(current, completed, time.now());
      argument =
          completed == null ? null : new LuaRecord("job_rec", completed.record().id().toString());
    }

    @Override
    public ClusterState state() {
      return current;
    }

    @Override
    public Object read(LuaRecord record, String field) {
      if (!record.equals(argument)) {
        return null;
      } else if (adminComment != null && field.equals(ADMIN_COMMENT)) {
        return adminComment.isEmpty() ? null : adminComment;
      }
      return job.read(field);
    }

    @Override
    public boolean write(LuaRecord record, String field, AssignedValue value) {
      if (!field.equals(ADMIN_COMMENT)) {
        script.log().error("job_rec." + field + " cannot be assigned");
        return true;
      }
      adminComment = value.text();
      if (!hasWarned) {
        LOG.warn("jobcomp/lua: an assigned admin_comment is not stored with the job");
        hasWarned = true;
      }
      return true;
    }
  }
}

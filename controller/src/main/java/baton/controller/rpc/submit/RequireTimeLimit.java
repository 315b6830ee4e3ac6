package baton.controller.rpc.submit;

import baton.controller.model.Job;
import baton.protocol.error.SlurmError;
import baton.protocol.type.NoVal;
import java.util.concurrent.CompletionStage;

/** job_submit/require_timelimit: every job names a time limit, and none is UNLIMITED. */
final class RequireTimeLimit implements JobSubmitPlugin {
  @Override
  public CompletionStage<Verdict> submit(PluginCall call) {
    return call.job().timeLimit() == NoVal.NO_VAL
        ? Verdict.refused(SlurmError.ESLURM_MISSING_TIME_LIMIT).now()
        : unlessUnlimited(call);
  }

  @Override
  public CompletionStage<Verdict> modify(PluginCall call, Job record) {
    return unlessUnlimited(call);
  }

  private static CompletionStage<Verdict> unlessUnlimited(PluginCall call) {
    return call.job().timeLimit() == NoVal.INFINITE
        ? Verdict.refused(SlurmError.ESLURM_INVALID_TIME_LIMIT).now()
        : Verdict.accepted(call.job()).now();
  }
}

package baton.controller.rpc.submit;

import baton.controller.model.Job;
import java.util.concurrent.CompletionStage;

/**
 * One entry of JobSubmitPlugins. It is called on any thread, event loops included, and for several
 * requests at once. So it never blocks, and it bounds how long its answer takes.
 */
@FunctionalInterface
public interface JobSubmitPlugin {
  /** Judges a new job. Defaults such as the partition and the account are still unset. */
  CompletionStage<Verdict> submit(PluginCall call);

  /**
   * Judges the update of one record. It is asked again if the record changes meanwhile.
   *
   * @param call its description holds only the fields to change, and a user id
   */
  default CompletionStage<Verdict> modify(PluginCall call, Job record) {
    return Verdict.accepted(call.job()).now();
  }
}

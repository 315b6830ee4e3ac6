package baton.controller.rpc.submit;

import baton.controller.model.flag.PartitionStateFlag;
import baton.controller.query.PartitionAnswers;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/** job_submit/all_partitions: a job that names no partition gets all that take submissions. */
final class AllPartitions implements JobSubmitPlugin {
  @Override
  public CompletionStage<Verdict> submit(PluginCall call) {
    if (call.job().partition() != null) {
      return Verdict.accepted(call.job()).now();
    }
    String open =
        PartitionAnswers.inOrder(call.state()).stream()
            .filter(partition -> PartitionStateFlag.SUBMIT.isIn(partition.stateUp()))
            .map(partition -> partition.name().value())
            .collect(Collectors.joining(","));
    return Verdict.accepted(call.job().toBuilder().partition(open.isEmpty() ? null : open).build())
        .now();
  }
}

package baton.controller.rpc.submit;

import baton.controller.model.Partition;
import baton.controller.model.flag.MemoryFlag;
import baton.controller.model.flag.PartitionStateFlag;
import baton.controller.query.PartitionAnswers;
import baton.controller.rules.fit.MemoryLimits;
import baton.controller.rules.partition.PartitionLimits;
import baton.protocol.message.JobDescription;
import baton.protocol.type.NoVal;
import java.util.concurrent.CompletionStage;

/**
 * job_submit/partition: a job that names no partition gets the first one of the highest tier that
 * its owner may use and whose memory limit it meets.
 */
final class HighestPartition implements JobSubmitPlugin {
  @Override
  public CompletionStage<Verdict> submit(PluginCall call) {
    JobDescription job = call.job();
    if (job.partition() != null) {
      return Verdict.accepted(job).now();
    }
    Partition best = null;
    for (Partition partition : PartitionAnswers.inOrder(call.state())) {
      if ((best == null || partition.priorityTier() > best.priorityTier())
          && PartitionStateFlag.SUBMIT.isIn(partition.stateUp())
          && PartitionLimits.mayUse(partition, call.caller(), job.userId(), job.groupId())
          && meetsMemoryLimit(job, partition)) {
        best = partition;
      }
    }
    return Verdict.accepted(
            best == null ? job : job.toBuilder().partition(best.name().value()).build())
        .now();
  }

  /** A request per node is not compared with a limit per CPU, nor the reverse. */
  private static boolean meetsMemoryLimit(JobDescription job, Partition partition) {
    long memory = job.minMemory();
    return partition.maxMemoryMiB() == 0
        || MemoryLimits.isUnlimited(partition.maxMemoryMiB())
        || memory == NoVal.NO_VAL64
        || ((memory & MemoryFlag.PER_CPU) != 0) != partition.maxMemoryPerCpu()
        || (memory & ~MemoryFlag.PER_CPU) <= partition.maxMemoryMiB();
  }
}

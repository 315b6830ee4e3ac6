package baton.controller.rules.tres;

import baton.controller.model.JobRequest;
import baton.controller.model.OriginalSize;

/**
 * A request as it was before MaxMemPerCPU added CPUs. As in slurmctld, an update, another partition
 * and a new limit all start from it.
 */
public final class OriginalRequest {
  private OriginalRequest() {}

  /** CPUs that were added before format 5 cannot be taken back. */
  public static JobRequest of(JobRequest request) {
    OriginalSize size = request.originalSize();
    if (size == null) {
      return request;
    }
    return TresPerTask.agreed(
        request.toBuilder()
            .minCpus(size.minCpus())
            .maxCpus(size.maxCpus())
            .cpusPerTask(size.cpusPerTask())
            .minCpusPerNode(size.minCpusPerNode())
            .memoryMiB(size.memoryMiB())
            .addedCpus(0)
            .originalSize(null)
            .build());
  }

  /** Stores the original's size in the request that a limit has made of it. */
  public static JobRequest keptIn(JobRequest shaped, JobRequest original, long limitMiB) {
    OriginalSize size =
        OriginalSize.builder()
            .minCpus(original.minCpus())
            .maxCpus(original.maxCpus())
            .cpusPerTask(original.cpusPerTask())
            .minCpusPerNode(original.minCpusPerNode())
            .memoryMiB(original.memoryMiB())
            .limitMiB(limitMiB)
            .build();
    return TresPerTask.agreed(shaped.toBuilder().originalSize(size).build());
  }
}

package baton.controller.scheduler.queue;

import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.OriginalSize;
import baton.controller.model.Partition;
import baton.controller.model.flag.KillFlag;
import baton.controller.rules.limit.NodeRanges;
import baton.controller.rules.partition.JobsPartition;
import baton.controller.rules.placement.SwitchWait;
import baton.protocol.type.NoVal;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Objects;

/**
 * What matters of a job for where and when it can run. Where one job of a shape found no place,
 * another need not be tried. There may be a million jobs, so it is compared quickly.
 */
public final class RequestShape {
  private static final long YEAR_MINUTES = 365L * 24 * 60;

  private final Duration time;
  private final OriginalSize original;
  private final long[] counts;
  private final String[] texts;
  private final int hash;

  private RequestShape(Duration time, OriginalSize original, long[] counts, String... texts) {
    this.time = time;
    this.original = original;
    this.counts = counts;
    this.texts = texts;
    this.hash =
        31 * (31 * Objects.hash(time, original) + Arrays.hashCode(counts)) + Arrays.hashCode(texts);
  }

  public static RequestShape of(Job job, Partition partition) {
    JobRequest request = job.request();
    Instant switchWaitEnd = SwitchWait.end(job);
    return new RequestShape(
        time(job, partition),
        request.originalSize(),
        new long[] {
          request.userId().value(),
          request.minCpus(),
          request.maxCpus(),
          request.minNodes(),
          request.maxNodes(),
          request.taskCount(),
          request.cpusPerTask(),
          request.tasksPerNode(),
          request.tasksPerSocket(),
          request.tasksPerCore(),
          request.socketsPerNode(),
          request.coresPerSocket(),
          request.threadsPerCore(),
          request.minCpusPerNode(),
          request.memoryMiB(),
          request.minTmpDiskMiB(),
          request.coreSpecialization(),
          request.shareMode(),
          request.taskDistribution(),
          request.bitFlags(),
          request.tasksPerGpu(),
          KillFlag.RESERVATION.isIn(request.warnFlags()) ? request.warnTimeSeconds() : -1,
          bootDelayEnd(job),
          request.segmentSize(),
          request.nodeSwitches(),
          switchWaitEnd == null ? 0 : switchWaitEnd.getEpochSecond(),
          job.qosId().value(),
          job.associationId().value(),
          job.clearedRooms().isEmpty() ? 0 : job.id().value(),
          partition.minNodes(),
          partition.maxNodes(),
          (request.contiguous() ? 1 : 0)
              + (request.overcommit() ? 2 : 0)
              + (request.memoryPerCpu() ? 4 : 0)
              + (NodeRanges.takesFewest(job) ? 8 : 0)
              + (request.reboot() ? 16 : 0)
        },
        partition.name().value(),
        request.tresPerNode(),
        request.tresPerJob(),
        request.tresPerSocket(),
        request.tresPerTask(),
        request.cpusPerTres(),
        request.memoryPerTres(),
        request.nodeCounts(),
        request.features(),
        request.requiredNodes(),
        request.excludedNodes(),
        request.reservation(),
        request.mcsLabel(),
        request.reservation() == null ? null : request.account());
  }

  /** Jobs whose --delay-boot ends at different times may use different nodes. */
  private static long bootDelayEnd(Job job) {
    long delay = job.request().features() == null ? 0 : job.request().delayBootSeconds();
    return delay == 0 || job.eligibleTime() == null
        ? delay
        : job.eligibleTime().getEpochSecond() + delay;
  }

  public Duration time() {
    return time;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof RequestShape shape
        && hash == shape.hash
        && time.equals(shape.time)
        && Objects.equals(original, shape.original)
        && Arrays.equals(counts, shape.counts)
        && Arrays.equals(texts, shape.texts);
  }

  @Override
  public int hashCode() {
    return hash;
  }

  /** How long the job may run; never less than a minute. */
  public static Duration time(Job job, Partition partition) {
    return Duration.ofMinutes(Math.max(1, minutes(job, partition)));
  }

  private static long minutes(Job job, Partition partition) {
    long minutes = JobsPartition.timeLimitMinutes(job, partition);
    if (minutes == NoVal.NO_VAL) {
      minutes = partition.defaultTimeMinutes();
    }
    if (minutes == NoVal.NO_VAL) {
      minutes = partition.maxTimeMinutes();
    }
    return Math.min(minutes, YEAR_MINUTES);
  }
}

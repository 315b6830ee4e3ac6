package baton.controller.web.events;

import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.PartitionName;
import baton.controller.model.flag.JobFlag;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobArrays;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.job.JobWords;
import baton.controller.rules.job.RunTime;
import baton.controller.rules.jobcomp.ReasonText;
import baton.protocol.type.BitString;
import baton.protocol.type.HostList;
import baton.protocol.type.NoVal;
import baton.protocol.type.WireTimes;
import java.time.Instant;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;

/** Makes a {@link JobEvent} of a job's record. */
final class JobEvents {
  private static final int MOST_TASK_CHARACTERS = 64 * 1024;
  private static final int SIGNAL_BITS = 0x7f;

  /** The others last for moments, or only steer the controller. */
  private static final List<JobFlag> SHOWN_FLAGS =
      List.of(
          JobFlag.CONFIGURING,
          JobFlag.COMPLETING,
          JobFlag.STOPPED,
          JobFlag.REQUEUE_HOLD,
          JobFlag.SPECIAL_EXIT);

  private JobEvents() {}

  static JobEvent of(Job job) {
    return of(job, job.id().value());
  }

  /** Tasks that were cancelled while {@code array} stood for them. They never get a record. */
  static JobEvent ofCancelledTasks(Job array, BitSet tasks, Instant now) {
    boolean single = tasks.cardinality() == 1;
    Job cancelled =
        Job.builder()
            .id(array.id())
            .request(array.request())
            .partition(array.partition())
            .submitTime(array.submitTime())
            .arrayJobId(array.arrayJobId())
            .arrayTaskId(NoVal.NO_VAL)
            .arrayPendingTasks(BitString.of(tasks.length(), tasks))
            .state(JobState.CANCELLED)
            .endTime(now)
            .build();
    return of(
        single ? cancelled.toBuilder().arrayTaskId(tasks.nextSetBit(0)).build() : cancelled, null);
  }

  private static JobEvent of(Job job, Long ownId) {
    boolean component = HetGroups.isComponent(job);
    boolean pending = JobLifecycle.isPending(job);
    boolean finished = JobLifecycle.isFinished(job);
    boolean ran = !pending && !job.allocation().isEmpty();
    boolean exited = finished && ran && job.exitCode() != NoVal.NO_VAL;
    return new JobEvent(
        JobWords.id(job),
        ownId,
        JobArrays.isPart(job) ? job.arrayJobId().value() : null,
        JobArrays.isTask(job) ? job.arrayTaskId() : null,
        tasks(job),
        component ? job.hetJobId().value() : null,
        component ? job.hetOffset() : null,
        job.request().name(),
        job.request().userName(),
        job.request().userId().value(),
        job.request().account(),
        partition(job),
        JobWords.state(job.state()),
        flags(job),
        JobLifecycle.isCompleted(job),
        job.reason() == JobReason.NONE ? null : ReasonText.shownFor(job),
        exited ? (int) (job.exitCode() >> Byte.SIZE & 0xff) : null,
        exited ? (int) (job.exitCode() & SIGNAL_BITS) : null,
        job.arrayHighestExit() == 0 ? null : true,
        job.restartCount(),
        seconds(job.submitTime()),
        ran ? seconds(job.startTime()) : null,
        finished ? seconds(job.endTime()) : null,
        finished && ran ? RunTime.seconds(job, WireTimes.seconds(job.endTime())) : null,
        ran ? nodes(job) : null);
  }

  /** Whether two records give the same event. Most changes of a record are of no interest here. */
  static boolean lookAlike(Job one, Job other) {
    return one.state() == other.state()
        && one.reason() == other.reason()
        && one.restartCount() == other.restartCount()
        && one.exitCode() == other.exitCode()
        && one.arrayTaskId() == other.arrayTaskId()
        && (one.stateFlags() == other.stateFlags() || flags(one).equals(flags(other)))
        && Objects.equals(one.arrayPendingTasks(), other.arrayPendingTasks())
        && Objects.equals(one.request().name(), other.request().name())
        && Objects.equals(one.request().account(), other.request().account())
        && one.request().partitions().equals(other.request().partitions())
        && one.allocation().equals(other.allocation());
  }

  private static String tasks(Job job) {
    return JobArrays.isUnsplit(job) && !job.arrayPendingTasks().isEmpty()
        ? JobArrays.text(job.arrayPendingTasks().toBitSet(), MOST_TASK_CHARACTERS)
        : null;
  }

  private static String partition(Job job) {
    String several = JobLifecycle.isPending(job) ? severalPartitions(job.request()) : null;
    return several != null || job.partition() == null ? several : job.partition().value();
  }

  /** Null unless it asks for more than one. */
  static String severalPartitions(JobRequest request) {
    List<PartitionName> asked = request.partitions();
    return asked.size() > 1
        ? asked.stream().map(PartitionName::value).collect(Collectors.joining(","))
        : null;
  }

  private static List<String> flags(Job job) {
    return job.stateFlags() == 0
        ? List.of()
        : SHOWN_FLAGS.stream().filter(flag -> flag.isIn(job.stateFlags())).map(Enum::name).toList();
  }

  private static String nodes(Job job) {
    List<String> names =
        job.allocation().get(0).nodes().stream().map(share -> share.node().value()).toList();
    return names.size() == 1 ? names.get(0) : HostList.of(names).ranged();
  }

  private static Long seconds(Instant time) {
    return time == null ? null : time.getEpochSecond();
  }
}

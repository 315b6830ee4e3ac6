package baton.client;

import baton.protocol.message.JobInfo;
import baton.protocol.type.NoVal;
import java.time.Duration;
import java.time.Instant;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/** A job, a task, or the pending tasks of an array, at the time of a call. Immutable. */
public final class Job {
  private static final long BASE_STATE = 0xff;

  private static final long COMPLETING = 1L << 15;

  /** The flags REQUEUE, REQUEUE_HOLD, SPECIAL_EXIT and COMPLETING: the job may run again. */
  private static final long UNSETTLED = 1L << 10 | 1L << 11 | 1L << 12 | COMPLETING;

  private static final int SIGNAL_OF_STATUS = 0x7f;
  private static final int CODE_OF_STATUS = 0xff;

  private final JobInfo info;

  Job(JobInfo info) {
    this.info = info;
  }

  /**
   * {@return the id as squeue prints it; for the pending tasks of an array, that of the array} To
   * cancel that id also ends the running tasks. To spare them, name each of the {@link
   * #pendingTasks()}.
   */
  public JobId id() {
    if (info.hetJobId().value() != 0) {
      return JobId.of(info.hetJobId().value()).withComponent((int) info.hetJobOffset());
    }
    if (info.arrayJobId().value() == 0) {
      return JobId.of(info.jobId().value());
    }
    JobId array = JobId.of(info.arrayJobId().value());
    return info.arrayTaskId() < NoVal.NO_VAL ? array.withTask((int) info.arrayTaskId()) : array;
  }

  /** {@return the indexes of the tasks that this entry stands for; empty for one job or task} */
  public List<Integer> pendingTasks() {
    return taskMask().stream().boxed().toList();
  }

  /**
   * {@return true if the job has ended, its nodes have cleaned up, and it is not being requeued}
   */
  public boolean isFinal() {
    return hasEnded() && (info.jobState() & UNSETTLED) == 0;
  }

  /** {@return why the job waits or failed, in the words of {@code squeue}, such as Priority} */
  public Optional<String> reason() {
    return WireValues.text(info.stateDescription())
        .or(() ->
            Optional.of(info.stateReason()).filter(code -> code != 0).map(Vocabulary::reason));
  }

  /**
   * {@return the script's exit code; empty before the end, after a signal, and if Slurm has none}
   * Only {@link #state()} tells success: a script that is cancelled may exit with 0.
   */
  public OptionalInt exitCode() {
    return hasStatus() && signal().isEmpty()
        ? OptionalInt.of((int) (info.exitCode() >> Byte.SIZE) & CODE_OF_STATUS)
        : OptionalInt.empty();
  }

  /**
   * {@return the signal that ended the script; empty if none is known} Slurm reports some failed
   * launches as signals: 53 if the output file cannot be opened.
   */
  public OptionalInt signal() {
    int signal = (int) info.exitCode() & SIGNAL_OF_STATUS;
    return hasStatus() && signal != 0 ? OptionalInt.of(signal) : OptionalInt.empty();
  }

  /** {@return the state, without flags such as COMPLETING} */
  public JobState state() {
    return JobState.of(info.jobState() & BASE_STATE);
  }

  /** {@return the name} */
  public String name() {
    return WireValues.text(info.jobName()).orElse("");
  }

  /** {@return the number of the user who owns the job} */
  public long uid() {
    return info.userId().value();
  }

  /** {@return the partition, or a list of those that a pending job may use} */
  public String partition() {
    return WireValues.text(info.partition()).orElse("");
  }

  /** {@return the account that is charged} */
  public Optional<String> account() {
    return WireValues.text(info.account());
  }

  /** {@return the QOS} */
  public Optional<String> qos() {
    return WireValues.text(info.qos());
  }

  /** {@return the user's comment} */
  public Optional<String> comment() {
    return WireValues.text(info.comment());
  }

  /** {@return the working directory on the nodes} */
  public String workDir() {
    return WireValues.text(info.workDir()).orElse("");
  }

  /** {@return the priority; 0 while the job is held or suspended} */
  public long priority() {
    return info.priority();
  }

  /** {@return the allocated nodes; empty while the job waits} */
  public List<String> nodes() {
    return WireValues.hosts(info.nodeList());
  }

  /** {@return how many nodes the job has or asks for} */
  public long nodeCount() {
    return info.numNodes();
  }

  /** {@return how many CPUs the job has or asks for} */
  public long cpuCount() {
    return info.numCpus();
  }

  /** {@return the time limit; empty if there is none, or the partition's will apply} */
  public Optional<Duration> timeLimit() {
    return WireValues.minutes(info.timeLimit());
  }

  /** {@return when the job was submitted, or last requeued} */
  public Instant submitTime() {
    return Instant.ofEpochSecond(info.submitTime());
  }

  /** {@return when the job started, or is expected to} */
  public Optional<Instant> startTime() {
    return WireValues.time(info.startTime());
  }

  /** {@return when the job ended, or reaches its time limit; a suspension moves that} */
  public Optional<Instant> endTime() {
    return WireValues.time(info.endTime());
  }

  /**
   * This entry as the answer to a question about the id. Empty if it is another task or component.
   */
  Optional<Job> narrowedTo(JobId wanted) {
    if (wanted.task().isEmpty()) {
      return Optional.of(this).filter(job -> wanted.component().isEmpty() || wanted.equals(id()));
    }
    if (wanted.equals(id())) {
      return Optional.of(this);
    }
    int task = wanted.task().getAsInt();
    return id().number() == wanted.number() && taskMask().get(task)
        ? Optional.of(new Job(info.toBuilder().arrayTaskId(task).arrayTaskString(null).build()))
        : Optional.empty();
  }

  /** This job after its nodes have cleaned up. Empty if they are not doing so. */
  Optional<Job> afterCleanup() {
    return (info.jobState() & COMPLETING) == 0
        ? Optional.empty()
        : Optional.of(new Job(info.toBuilder().jobState(info.jobState() & ~COMPLETING).build()));
  }

  /** Unlike the id, this stays the same when an array's pending tasks become its last task. */
  long recordNumber() {
    return info.jobId().value();
  }

  /** As {@link #pendingTasks()}, which boxes up to millions of numbers. */
  BitSet taskMask() {
    return WireValues.mask(info.arrayTaskString());
  }

  private boolean hasEnded() {
    return switch (state()) {
      case PENDING, RUNNING, SUSPENDED, UNKNOWN -> false;
      default -> true;
    };
  }

  /**
   * Slurm reports the status 0 for a job that was cancelled while it waited. It makes up one that
   * reads as signal 1 for a failed node, and as signal 125 for a lack of memory.
   */
  private boolean hasStatus() {
    return hasEnded()
        && state() != JobState.NODE_FAIL
        && state() != JobState.BOOT_FAIL
        && state() != JobState.OUT_OF_MEMORY
        && WireValues.text(info.nodeList()).isPresent()
        && info.exitCode() < NoVal.NO_VAL;
  }

  @Override
  public String toString() {
    return id() + " " + name() + " " + state();
  }
}

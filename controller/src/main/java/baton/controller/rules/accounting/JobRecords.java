package baton.controller.rules.accounting;

import baton.controller.model.BlobId;
import baton.controller.model.ClusterState;
import baton.controller.model.Format;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeName;
import baton.controller.model.PartitionName;
import baton.controller.model.Reservation;
import baton.controller.model.flag.DbdJobFlag;
import baton.controller.model.flag.JobFlag;
import baton.controller.model.flag.MemoryFlag;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.fit.Constraints;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobArrays;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.node.NodeLists;
import baton.controller.rules.partition.ShownSharing;
import baton.controller.rules.reservation.Reservations;
import baton.controller.rules.setting.Setting;
import baton.controller.rules.setting.StorageSettings;
import baton.controller.rules.tres.JobTres;
import baton.protocol.message.DbdJobComplete;
import baton.protocol.message.DbdJobStart;
import baton.protocol.message.DbdJobSuspend;
import baton.protocol.type.Behaviour;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import baton.protocol.type.WireTimes;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;

/**
 * What slurmdbd is told of jobs.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/plugins/accounting_storage/slurmdbd.
 */
public final class JobRecords {

  /** How slurmdbd names a digest: the number of its kind, SHA-256, and a colon. */
  private static final String DIGEST = "3:";

  private JobRecords() {}

  /** The number of the job's record; 0 while slurmdbd has not told one that it gives. */
  public static long index(ClusterState state, Job job) {
    return job.databaseIndex() == 0
            && Behaviour.CONTROLLERS_NUMBER_RECORDS.in(EmulatedRelease.of(state.config()))
        ? job.sluid().value()
        : job.databaseIndex();
  }

  /** With its number or its job's id this names the record: a job that runs again has another. */
  public static Instant submitted(Job job) {
    return job.resizeTime() == null ? job.submitTime() : job.resizeTime();
  }

  /** All that there is to know of a job as it stands. */
  public static DbdJobStart start(ClusterState state, Job job) {
    return start(state, job, job.databaseIndex() != 0);
  }

  /** The same for the record that begins as the job's size changes. */
  public static DbdJobStart startResized(ClusterState state, Job job) {
    DbdJobStart record = start(state, job, false);
    return record.toBuilder().jobState(record.jobState() | JobFlag.RESIZING.bit()).build();
  }

  /**
   * @param known whether slurmdbd has the record already
   */
  private static DbdJobStart start(ClusterState state, Job job, boolean known) {
    JobRequest request = job.request();
    boolean pending = JobLifecycle.isPending(job);
    List<NodeName> nodes = nodes(job);
    DbdJobStart.Builder record =
        DbdJobStart.builder()
            .jobId(job.id())
            .databaseIndex(index(state, job))
            .databaseFlags(flags(job, known))
            .segmentSize(request.segmentSize())
            .sluid(job.sluid().value())
            .associationId(job.associationId().value())
            .qosId(job.qosId().value())
            .account(request.account())
            .wckey(request.wckey())
            .userId(request.userId())
            .groupId(request.groupId())
            .name(request.name())
            .jobState(job.state().value() | job.stateFlags())
            .previousStateReason(job.waitedFor().value())
            .priority(job.priority())
            .partition(partitions(job, pending))
            .constraints(pending ? request.features() : Constraints.inForce(job))
            .container(request.container())
            .licenses(request.licenses())
            .mcsLabel(request.mcsLabel())
            .requestedQos(request.qos())
            .requestedCpus(request.minCpus())
            .requestedMemory(
                request.memoryMiB() | (request.memoryPerCpu() ? MemoryFlag.PER_CPU : 0))
            .requestedReservations(request.reservation())
            .reservationId(reservation(state, job))
            .restartCount(job.restartCount())
            .timeLimit(job.timeLimitMinutes())
            .submitLine(request.submitLine())
            .workDirectory(request.workDir())
            .requestedTres(TresNumbers.of(JobTres.requested(state, job)))
            .allocatedTres(held(state, job))
            .allocatedNodes(nodes.isEmpty() ? nodesOfLastRun(state, job) : nodes.size())
            .nodeList(NodeLists.ofJob(state, job, nodes))
            .nodeIndexes(ClusterRecords.indexes(state, nodes));
    if (!StorageSettings.NO_STDIO.in(state.config())) {
      record
          .standardError(request.standardError())
          .standardInput(request.standardInput())
          .standardOutput(output(job, EmulatedRelease.of(state.config())));
    }
    if (state.facts().format().atLeast(Format.V5)) {
      ShownSharing sharing = ShownSharing.of(state, job);
      record.exclusive(sharing.exclusive()).oversubscribe(sharing.oversubscribe());
    }
    times(job, record);
    array(job, record);
    if (!known) {
      record.scriptHash(scriptDigest(state, job)).environmentHash(environmentDigest(state, job));
    }
    return record.build();
  }

  private static long nodesOfLastRun(ClusterState state, Job job) {
    return Behaviour.REQUEUED_JOBS_SHOW_THEIR_RANGE.in(EmulatedRelease.of(state.config()))
        ? 0
        : job.lastRunNodes();
  }

  private static long flags(Job job, boolean known) {
    long how = 0;
    if (job.startTime() != null && !JobLifecycle.isPending(job) && !job.allocation().isEmpty()) {
      how =
          job.startTime().equals(job.submitTime()) && !job.request().batch()
              ? DbdJobFlag.STARTED_AT_SUBMISSION.bit()
              : DbdJobFlag.STARTED_LATER.bit();
    }
    return how | (known ? DbdJobFlag.START_RECEIVED.bit() : 0);
  }

  /** Tasks that wait for their likes are not eligible, or they would count as waiting. */
  private static void times(Job job, DbdJobStart.Builder record) {
    Instant eligible = job.resizeTime() == null ? job.eligibleTime() : job.resizeTime();
    record
        .submitTime(WireTimes.seconds(job.submitTime()))
        .eligibleTime(
            job.reason() == JobReason.ARRAY_TASK_LIMIT
                ? NoVal.INFINITE
                : WireTimes.seconds(eligible))
        .startTime(JobLifecycle.isPending(job) ? 0 : WireTimes.seconds(job.startTime()));
  }

  private static void array(Job job, DbdJobStart.Builder record) {
    record
        .arrayJobId(job.arrayJobId() == null ? JobId.of(0) : job.arrayJobId())
        .arrayTaskId(job.arrayTaskId())
        .hetJobId(HetGroups.leaderOf(job))
        .hetJobOffset(HetGroups.isComponent(job) ? job.hetOffset() : NoVal.NO_VAL);
    if (JobArrays.isUnsplit(job) && job.arrayPendingTasks().cardinality() > 0) {
      record
          .arrayTasks(job.arrayPendingTasks().toHex())
          .arrayTasksPending(job.arrayPendingTasks().cardinality())
          .arrayMaxTasks(job.arrayThrottle());
    }
  }

  private static String partitions(Job job, boolean pending) {
    return pending
        ? job.request().partitions().stream()
            .map(PartitionName::value)
            .collect(Collectors.joining(","))
        : job.partition().value();
  }

  private static long reservation(ClusterState state, Job job) {
    return Reservations.find(
            state.reservations(), JobLifecycle.isPending(job) ? null : job.runsIn())
        .or(() -> Reservations.namedBy(state.reservations(), job.request()).findFirst())
        .map(Reservation::id)
        .orElse(0L);
  }

  /** The default has its directory until releases name it in the job itself. */
  private static String output(Job job, Release release) {
    JobRequest request = job.request();
    if (request.standardOutput() != null || !request.batch()) {
      return request.standardOutput();
    }
    String name = JobArrays.standardOutput(job);
    return Behaviour.DEFAULT_OUTPUT_IS_NAMED.in(release) ? name : request.workDir() + "/" + name;
  }

  /** What slurmdbd files the job's script under; null if it keeps none. */
  public static String scriptDigest(ClusterState state, Job job) {
    return digest(state, StorageSettings.JOB_SCRIPT, job.request().script());
  }

  /** The same for its environment. */
  public static String environmentDigest(ClusterState state, Job job) {
    return digest(state, StorageSettings.JOB_ENV, job.request().environment());
  }

  private static String digest(ClusterState state, Setting<Boolean> what, BlobId content) {
    return content != null && what.in(state.config()) ? DIGEST + content.value() : null;
  }

  private static List<NodeName> nodes(Job job) {
    return job.allocation().isEmpty()
        ? List.of()
        : job.allocation().get(0).nodes().stream().map(NodeAllocation::node).toList();
  }

  static String held(ClusterState state, Job job) {
    return JobTres.allocated(state, job)
        .map(held -> TresNumbers.withEnergy(held, job.consumedJoules()))
        .orElse(null);
  }

  /**
   * A run of a job has ended.
   *
   * @param outcome how: PENDING for one that goes back to the queue
   */
  public static DbdJobComplete complete(ClusterState state, Job job, JobState outcome) {
    JobRequest request = job.request();
    return DbdJobComplete.builder()
        .jobId(job.id())
        .databaseIndex(index(state, job))
        .associationId(job.associationId().value())
        .adminComment(request.adminComment())
        .comment(StorageSettings.JOB_COMMENT.in(state.config()) ? request.comment() : null)
        .extra(StorageSettings.JOB_EXTRA.in(state.config()) ? request.extra() : null)
        .derivedExitCode(job.derivedExitCode())
        .exitCode(job.exitCode())
        .failedNode(job.failedNode() == null ? null : job.failedNode().value())
        .jobState(outcome == JobState.PENDING ? JobFlag.REQUEUE.bit() : outcome.value())
        .nodeList(NodeLists.ofJob(state, job, nodes(job)))
        .requestUserId(
            state.facts().format().atLeast(Format.V5)
                ? StepRecords.requester(job.requesterUid())
                : job.requesterUid())
        .submitTime(WireTimes.seconds(submitted(job)))
        .startTime(WireTimes.seconds(job.resizeTime() == null ? job.startTime() : job.resizeTime()))
        .endTime(WireTimes.seconds(job.endTime()))
        .allocatedTres(held(state, job))
        .build();
  }

  /** The end of an imported job. Without resources: its record may have its energy among them. */
  public static DbdJobComplete completeAgain(ClusterState state, Job job) {
    return complete(state, job, job.state()).toBuilder()
        .allocatedTres(null)
        .requestUserId(Uid.of(NoVal.INFINITE))
        .build();
  }

  /** Marks a closed record as requeued. Its end and resources stay, so its usage does too. */
  public static DbdJobComplete requeuedAfterEnd(ClusterState state, Job ended) {
    return complete(state, ended, JobState.PENDING).toBuilder().allocatedTres(null).build();
  }

  /** A job gives nodes back, or is given some: its record ends, and another one begins. */
  public static DbdJobComplete resized(ClusterState state, Job before, Instant now) {
    return complete(state, before, JobState.RUNNING).toBuilder()
        .jobState(JobFlag.RESIZING.bit())
        .endTime(WireTimes.seconds(now))
        .build();
  }

  /** A job stops, goes on, or ends while it is stopped. */
  public static DbdJobSuspend suspend(ClusterState state, Job job) {
    return DbdJobSuspend.builder()
        .jobId(job.id())
        .databaseIndex(index(state, job))
        .associationId(job.associationId().value())
        .jobState(job.state().value())
        .submitTime(WireTimes.seconds(submitted(job)))
        .suspendTime(WireTimes.seconds(job.suspendTime()))
        .build();
  }
}

package baton.controller.apply.update;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.FitRule;
import baton.controller.apply.change.JobUpdateRule;
import baton.controller.apply.change.NamedNodes;
import baton.controller.apply.job.Resizing;
import baton.controller.command.JobChanges;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.flag.RequestFlag;
import baton.controller.model.resource.Counts;
import baton.controller.model.resource.Licenses;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.access.Access;
import baton.controller.rules.fit.RequiredNodes;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.license.FreeLicenses;
import baton.controller.rules.node.NodeCapacity;
import baton.controller.rules.placement.ArbitraryLayout;
import baton.controller.rules.tres.TresPerTask;
import baton.protocol.error.SlurmError;
import baton.protocol.type.Behaviour;
import baton.protocol.type.NoVal;
import java.util.List;
import java.util.Objects;

/** A job's update, in slurmctld's order: the fields checked before its priority, and after. */
final class JobFields {
  private JobFields() {}

  static SlurmError beforePriority(
      Change change,
      Access caller,
      Job job,
      JobChanges wanted,
      Job.Builder next,
      JobRequest.Builder request) {
    SlurmError refusal = JobSettings.change(change, caller, job, wanted, request);
    if (job.request().nodeSwitches() == 0
        && job.priority() != 0
        && request.nodeSwitches() > 0
        && change.follows(FitRule.TOPOLOGIES_BIND_JOBS)) {
      next.switchWaitStart(change.now());
    }
    String licenses = request.licenses();
    if (!JobLifecycle.isPending(job) && !Objects.equals(licenses, job.request().licenses())) {
      next.heldLicenses(heldLicenses(change, job, licenses));
    }
    String reservation = request.reservation();
    // The reason of a held job says who may release it.
    boolean held =
        job.priority() == 0 && change.follows(JobUpdateRule.UPDATES_ARE_JUDGED_AS_A_WHOLE);
    if (JobLifecycle.isPending(job)
        && !held
        && !Objects.equals(reservation, job.request().reservation())) {
      next.reason(JobReason.NONE).stateDescription(null);
    }
    if (refusal == null && breaksArbitraryLayout(change, job.request(), wanted)) {
      refusal = SlurmError.ESLURM_NOT_SUPPORTED;
    }
    if (refusal == null) {
      refusal = nodeLists(change, job, wanted, next, request);
    }
    if (refusal == null) {
      refusal = size(change, job, wanted, next, request);
    }
    if (refusal == null && change.follows(JobUpdateRule.NEW_TASKS_GET_CPUS)) {
      NewSize.serveAllTasks(job.request(), wanted, request);
      NewSize.undoGrowth(change.state(), job, wanted, request);
    }
    if (wanted.cpusPerTask() != NoVal.NO_VAL16
        && change.follows(JobUpdateRule.TRES_FOLLOW_CPUS_PER_TASK)) {
      request.tresPerTask(TresPerTask.agreed(request.build()).tresPerTask());
    }
    if (change.follows(FitRule.NODE_COUNTS_ARE_LISTED)) {
      NewNodeCounts.dropOutdated(job, request);
      refusal =
          refusal == null ? NewNodeCounts.take(change.state(), job, wanted, request) : refusal;
    }
    if (refusal == null) {
      refusal = NewPartitions.admitted(change, caller, job, wanted, next, request);
    }
    if (refusal == null) {
      refusal = NewTimes.change(change, caller, job, wanted, next, request);
    }
    if (refusal == null && wanted.requeue() != NoVal.NO_VAL16) {
      request.requeue(wanted.requeue() != 0);
    }
    return refusal;
  }

  /** What a running job holds after an update to these licenses; null for none. */
  private static String heldLicenses(Change change, Job job, String licenses) {
    if (!change.follows(JobUpdateRule.UPDATED_LICENSES_ARE_SPELLED_OUT)) {
      return licenses;
    }
    Licenses held = Licenses.parse(licenses).orElse(Licenses.NONE);
    if (held.anyOne() && change.follows(JobUpdateRule.UPDATED_ALTERNATIVES_GIVE_ONE_LICENSE)) {
      Job asking =
          job.toBuilder().request(job.request().toBuilder().licenses(licenses).build()).build();
      held =
          FreeLicenses.of(change.state(), change.now())
              .grantAfter(List.of(job), asking, job.endTime());
    }
    return held == null ? null : held.text();
  }

  static SlurmError afterPriority(
      Change change,
      Access caller,
      Job job,
      JobChanges wanted,
      Job.Builder next,
      JobRequest.Builder request) {
    SlurmError refusal = memory(change, job, wanted, request);
    if (refusal == null) {
      refusal = JobPlacement.change(change, caller, job, wanted, next, request);
    }
    if (refusal == null && change.follows(JobUpdateRule.UPDATES_COVER_ALL_FIELDS)) {
      refusal = JobOptions.change(change, caller, job, wanted, next, request);
    }
    if (refusal == null) {
      JobPlacement.texts(change, wanted, request);
    }
    return refusal;
  }

  private static boolean breaksArbitraryLayout(Change change, JobRequest asked, JobChanges wanted) {
    return change.follows(FitRule.ARBITRARY_LISTS_ARE_KEPT)
        && ArbitraryLayout.isAskedBy(asked)
        && Behaviour.ARBITRARY_LISTS_ARE_BINDING.in(EmulatedRelease.of(change.config()))
        && (wanted.minNodes() != NoVal.NO_VAL
            || JobSettings.isChanged(wanted.requiredNodes(), asked.requiredNodes()));
  }

  private static SlurmError nodeLists(
      Change change, Job job, JobChanges wanted, Job.Builder next, JobRequest.Builder request) {
    boolean holds = JobLifecycle.isActive(job);
    if (wanted.requiredNodes() != null && holds) {
      boolean repeated =
          wanted.requiredNodes().equals(RequiredNodes.written(job.request()))
              && change.follows(JobUpdateRule.SAME_NODE_LIST_IS_NO_RESIZE)
              && Behaviour.SAME_NODE_LIST_IS_NO_RESIZE.in(EmulatedRelease.of(change.config()));
      SlurmError refusal =
          repeated ? null : Resizing.toNodes(change, job, wanted.requiredNodes(), next);
      if (refusal != null) {
        return refusal;
      }
    } else if (wanted.requiredNodes() != null) {
      SlurmError unknown = NamedNodes.known(change, orNull(wanted.requiredNodes()));
      if (unknown != null) {
        return unknown;
      }
      request.requiredNodes(orNull(wanted.requiredNodes())).writtenNodes(null);
    }
    if (JobPlacement.isChanged(change, wanted.excludedNodes(), job.request().excludedNodes())) {
      if (!JobLifecycle.isPending(job)) {
        return SlurmError.ESLURM_JOB_NOT_PENDING;
      }
      SlurmError unknown = NamedNodes.known(change, orNull(wanted.excludedNodes()));
      if (unknown != null) {
        return unknown;
      }
      request.excludedNodes(orNull(wanted.excludedNodes()));
    }
    return null;
  }

  private static SlurmError size(
      Change change, Job job, JobChanges wanted, Job.Builder next, JobRequest.Builder request) {
    boolean nodes = wanted.minNodes() != NoVal.NO_VAL || wanted.maxNodes() != NoVal.NO_VAL;
    boolean tasksGetCpus =
        change.follows(JobUpdateRule.NEW_TASKS_GET_CPUS)
            && Behaviour.NEW_TASKS_GET_CPUS.in(EmulatedRelease.of(change.config()));
    boolean asked =
        nodes
            || (tasksGetCpus
                && wanted.tasksPerNode() != NoVal.NO_VAL16
                && JobLifecycle.isPending(job))
            || wanted.minCpus() != NoVal.NO_VAL
            || wanted.maxCpus() != NoVal.NO_VAL
            || wanted.taskCount() != NoVal.NO_VAL
            || wanted.cpusPerTask() != NoVal.NO_VAL16
            || (wanted.minCpusPerNode() != NoVal.NO_VAL16 && wanted.minCpusPerNode() != 0);
    if (!asked) {
      return null;
    }
    if (!JobLifecycle.isPending(job)) {
      return change.follows(JobUpdateRule.SIZES_ARE_CHECKED_LIKE_SLURMS)
          ? NewSize.afterStart(change, wanted, next)
          : sizeAfterStart(change, wanted, nodes, next);
    }
    if (wanted.cpusPerTask() == 0
        && change.follows(JobUpdateRule.SIZES_ARE_CHECKED_LIKE_SLURMS)
        && Behaviour.TASKS_NEED_CPUS.in(EmulatedRelease.of(change.config()))) {
      return SlurmError.ESLURM_INVALID_CPU_COUNT;
    }
    JobRequest before = job.request();
    if (change.follows(JobUpdateRule.UPDATES_COVER_ALL_FIELDS)) {
      // The same update may have counted the CPUs of the job's GPUs again.
      before = before.toBuilder().minCpus(request.minCpus()).build();
    }
    if (change.follows(JobUpdateRule.IMPLIED_NODE_LIMITS_GIVE_WAY)
        && RequestFlag.IMPLICIT_MAX_NODES.isIn(before.bitFlags())) {
      before = before.toBuilder().maxNodes(0).build();
      request.bitFlags(request.build().bitFlags() & ~RequestFlag.IMPLICIT_MAX_NODES.bit());
    }
    if (wanted.taskCount() != NoVal.NO_VAL) {
      request.tasksImplied(false);
    }
    if (wanted.taskCount() != NoVal.NO_VAL
        && change.follows(FitRule.DERIVED_TASKS_ARE_NOT_GIVEN)
        && Behaviour.GIVEN_TASKS_ARE_FLAGGED.in(EmulatedRelease.of(change.config()))) {
      request.bitFlags(request.bitFlags() | RequestFlag.TASKS_GIVEN.bit());
    }
    if (tasksGetCpus) {
      return NewSize.of(before, wanted, request, EmulatedRelease.of(change.config()));
    }
    return sizeWithDerivedCpus(before, wanted, request);
  }

  /** A job that is no longer pending can change only its node count. */
  static SlurmError sizeAfterStart(
      Change change, JobChanges wanted, boolean nodes, Job.Builder next) {
    // A client may name the one size as least and most.
    boolean sameSize =
        wanted.maxNodes() == wanted.minNodes()
            && Behaviour.NEW_SIZE_MAY_BE_NAMED_TWICE.in(EmulatedRelease.of(change.config()));
    boolean more =
        (wanted.maxNodes() != NoVal.NO_VAL && !sameSize)
            || wanted.minCpus() != NoVal.NO_VAL
            || wanted.maxCpus() != NoVal.NO_VAL
            || wanted.taskCount() != NoVal.NO_VAL
            || wanted.cpusPerTask() != NoVal.NO_VAL16;
    return more || !nodes
        ? SlurmError.ESLURM_JOB_NOT_PENDING
        : Resizing.toCount(change, next.build(), wanted.minNodes(), next);
  }

  /** A pending job's new size where {@link NewSize} does not apply. */
  private static SlurmError sizeWithDerivedCpus(
      JobRequest before, JobChanges wanted, JobRequest.Builder request) {
    long tasks = or(wanted.taskCount(), before.taskCount());
    long minCpus = or(wanted.minCpus(), before.minCpus());
    int cpusPerTask =
        wanted.cpusPerTask() != NoVal.NO_VAL16
            ? wanted.cpusPerTask()
            : NodeCapacity.cpusPerTask(before);
    boolean perNode = wanted.minCpusPerNode() != NoVal.NO_VAL16 && wanted.minCpusPerNode() != 0;
    int minPerNode = perNode ? wanted.minCpusPerNode() : before.minCpusPerNode();
    boolean counts = wanted.minCpus() != NoVal.NO_VAL;
    if (wanted.minNodes() != NoVal.NO_VAL) {
      long counted = tasks == NoVal.NO_VAL ? wanted.minNodes() : tasks;
      if (counted < wanted.minNodes()) {
        tasks = wanted.minNodes();
        counted = tasks;
      }
      long least = Math.max(counted * cpusPerTask, minPerNode * wanted.minNodes());
      counts |= least > minCpus;
      minCpus = Math.max(minCpus, least);
    }
    if (perNode && !counts) {
      minCpus = minPerNode * or(wanted.minNodes(), before.minNodes());
    }
    SlurmError refusal = sized(before, wanted, request, minCpus, tasks, minPerNode);
    return refusal == null && wanted.taskCount() == 0 ? SlurmError.ESLURM_BAD_TASK_COUNT : refusal;
  }

  static SlurmError sized(
      JobRequest before,
      JobChanges wanted,
      JobRequest.Builder request,
      long minCpus,
      long tasks,
      int minPerNode) {
    long maxCpus = or(wanted.maxCpus(), before.maxCpus());
    if (minCpus < 1 || (maxCpus != NoVal.NO_VAL && maxCpus != 0 && maxCpus < minCpus)) {
      return SlurmError.ESLURM_INVALID_CPU_COUNT;
    }
    long minNodes = or(wanted.minNodes(), before.minNodes());
    long maxNodes = or(wanted.maxNodes(), before.maxNodes());
    if (minNodes < 1 || (maxNodes != 0 && maxNodes < minNodes)) {
      return SlurmError.ESLURM_INVALID_NODE_COUNT;
    }
    if (wanted.cpusPerTask() != NoVal.NO_VAL16) {
      request.cpusPerTask(wanted.cpusPerTask());
    }
    request
        .minCpus(Counts.kept(minCpus))
        .maxCpus(maxCpus)
        .minNodes(minNodes)
        .maxNodes(maxNodes)
        .taskCount(tasks)
        .minCpusPerNode(minPerNode)
        .addedCpus(0);
    return null;
  }

  private static SlurmError memory(
      Change change, Job job, JobChanges wanted, JobRequest.Builder request) {
    boolean memory = wanted.memoryMiB() != NoVal.NO_VAL64;
    boolean disk = wanted.minTmpDiskMiB() != NoVal.NO_VAL;
    if ((memory || disk) && !JobLifecycle.isPending(job)) {
      return SlurmError.ESLURM_JOB_NOT_PENDING;
    }
    JobRequest shown = change.job(job.id()).request();
    boolean same =
        wanted.memoryMiB() == shown.memoryMiB()
            && wanted.memoryPerCpu() == shown.memoryPerCpu()
            && change.follows(JobUpdateRule.NEW_MEMORY_IS_SHAPED_AGAIN);
    if (memory && !same) {
      request
          .memoryMiB(wanted.memoryMiB())
          .memoryPerCpu(wanted.memoryPerCpu() && wanted.memoryMiB() != 0)
          .bitFlags(job.request().bitFlags() | RequestFlag.MEMORY_GIVEN.bit());
      if (change.follows(JobUpdateRule.NEW_MEMORY_IS_SHAPED_AGAIN)) {
        request.addedCpus(0); // those from before format 5 would exempt it from MaxMemPerCPU
      }
    }
    if (disk) {
      request.minTmpDiskMiB(wanted.minTmpDiskMiB());
    }
    return null;
  }

  static long or(long wanted, long otherwise) {
    return wanted == NoVal.NO_VAL ? otherwise : wanted;
  }

  private static String orNull(String text) {
    return text.isEmpty() ? null : text;
  }
}

package baton.controller.apply.update;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.JobRule;
import baton.controller.apply.change.JobUpdateRule;
import baton.controller.apply.submission.RequestedGres;
import baton.controller.command.JobChanges;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.flag.PartitionFlag;
import baton.controller.model.resource.Counts;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.access.Access;
import baton.controller.rules.access.Permission;
import baton.controller.rules.fit.ImplicitNodes;
import baton.controller.rules.gres.GresCheck;
import baton.controller.rules.gres.GresCpus;
import baton.controller.rules.gres.GresRequest;
import baton.controller.rules.job.GenericResources;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.license.ClusterLicenses;
import baton.controller.rules.node.NodeCapacity;
import baton.controller.rules.reservation.ReservationAccess;
import baton.protocol.error.SlurmError;
import baton.protocol.type.Behaviour;
import baton.protocol.type.NoVal;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/**
 * A job's update: account, reservation, licences, other resources and settings that say nothing
 * about where it runs. What is the same as before is no change, and never refused.
 */
final class JobSettings {
  private static final int NO_VAL8 = 0xfe;

  private JobSettings() {}

  static SlurmError change(
      Change change, Access caller, Job job, JobChanges wanted, JobRequest.Builder request) {
    boolean pending = JobLifecycle.isPending(job);
    if (wanted.account() != null && !pending) {
      return SlurmError.ESLURM_JOB_NOT_PENDING;
    }
    SlurmError refusal = reservation(change, job, wanted, request);
    if (refusal == null) {
      refusal = resources(change, job, wanted, request);
    }
    String licenses = ClusterLicenses.withServers(change.state(), wanted.licenses());
    if (refusal == null
        && isChanged(wanted.licenses(), job.request().licenses())
        && isChanged(licenses, job.request().licenses())) {
      refusal = licenses(change, caller, job, licenses, request);
    }
    if (refusal != null) {
      return refusal;
    }
    if (wanted.nodeSwitches() != NoVal.NO_VAL) {
      request.nodeSwitches(wanted.nodeSwitches());
    }
    if (wanted.waitForSwitchesSeconds() != NoVal.NO_VAL) {
      request.waitForSwitchesSeconds(wanted.waitForSwitchesSeconds());
    }
    if (wanted.delayBootSeconds() != NoVal.NO_VAL) {
      request.delayBootSeconds(wanted.delayBootSeconds());
    }
    return change.follows(JobUpdateRule.UPDATES_ARE_JUDGED_AS_A_WHOLE)
        ? null
        : privileged(caller, job, wanted, request);
  }

  static SlurmError privileged(
      Access caller, Job job, JobChanges wanted, JobRequest.Builder request) {
    if (wanted.reboot() != NO_VAL8) {
      if (!caller.may(Permission.ADMINISTER_JOBS)) {
        return SlurmError.ESLURM_ACCESS_DENIED;
      }
      if (!JobLifecycle.isPending(job)) {
        return SlurmError.ESLURM_JOB_NOT_PENDING;
      }
      request.reboot(wanted.reboot() != 0);
    }
    if (wanted.siteFactor() != NoVal.NO_VAL) {
      if (!caller.may(Permission.FAVOUR_JOBS)) {
        return SlurmError.ESLURM_ACCESS_DENIED;
      }
      request.siteFactor(wanted.siteFactor());
    }
    return null;
  }

  private static SlurmError reservation(
      Change change, Job job, JobChanges wanted, JobRequest.Builder request) {
    if (!isChanged(wanted.reservation(), job.request().reservation())) {
      return null;
    }
    if (!JobLifecycle.isPending(job) && !JobLifecycle.isRunning(job)) {
      return SlurmError.ESLURM_JOB_NOT_PENDING_NOR_RUNNING;
    }
    request.reservation(wanted.reservation().isEmpty() ? null : wanted.reservation());
    if (request.reservation() == null && needsReservation(change, request)) {
      return SlurmError.ESLURM_ACCESS_DENIED;
    }
    return ReservationAccess.refusal(change.state(), request.build());
  }

  private static boolean needsReservation(Change change, JobRequest.Builder request) {
    return change.follows(JobUpdateRule.UPDATES_ARE_JUDGED_AS_A_WHOLE)
        && request.partitions().stream()
            .map(change::partition)
            .allMatch(one -> one != null && PartitionFlag.REQUIRES_RESERVATION.isIn(one.flags()));
  }

  /** What is said of one option takes the place of what was asked for with it; nothing ends it. */
  private static SlurmError resources(
      Change change, Job job, JobChanges wanted, JobRequest.Builder request) {
    List<String> texts =
        Arrays.asList(
            wanted.tresPerJob(),
            wanted.tresPerNode(),
            wanted.tresPerSocket(),
            wanted.tresPerTask());
    boolean allFields = change.follows(JobUpdateRule.UPDATES_COVER_ALL_FIELDS);
    boolean perGpu = allFields && (wanted.cpusPerTres() != null || wanted.memoryPerTres() != null);
    if (!perGpu && texts.stream().allMatch(Objects::isNull)) {
      return null;
    }
    if (!JobLifecycle.isPending(job)) {
      return SlurmError.ESLURM_JOB_NOT_PENDING;
    }
    if (!change.follows(JobRule.GRES_ARE_COUNTED)) {
      boolean some = texts.stream().anyMatch(GenericResources::areAsked);
      return some ? SlurmError.ESLURM_INVALID_GRES : null;
    }
    if (perGpu) {
      request
          .cpusPerTres(orBefore(wanted.cpusPerTres(), job.request().cpusPerTres()))
          .memoryPerTres(orBefore(wanted.memoryPerTres(), job.request().memoryPerTres()));
    }
    JobRequest before = request.build();
    JobRequest next =
        before.toBuilder()
            .tresPerJob(orBefore(wanted.tresPerJob(), before.tresPerJob()))
            .tresPerNode(orBefore(wanted.tresPerNode(), before.tresPerNode()))
            .tresPerSocket(orBefore(wanted.tresPerSocket(), before.tresPerSocket()))
            .tresPerTask(orBefore(wanted.tresPerTask(), before.tresPerTask()))
            .build();
    GresCheck.Checked checked = checked(change, next);
    if (checked.refusal() != null) {
      return checked.refusal();
    }
    JobRequest taken = checked.request();
    if (allFields && lacksNodeCount(change, next, wanted, taken)) {
      return SlurmError.ESLURM_INVALID_GRES;
    }
    request
        .tresPerJob(taken.tresPerJob())
        .tresPerNode(taken.tresPerNode())
        .tresPerSocket(taken.tresPerSocket())
        .tresPerTask(taken.tresPerTask())
        .taskCount(taken.taskCount())
        .minNodes(taken.minNodes())
        .maxNodes(taken.maxNodes())
        .tasksPerNode(taken.tasksPerNode())
        .cpusPerTask(taken.cpusPerTask());
    if (before.taskCount() == NoVal.NO_VAL
        && change.follows(JobUpdateRule.IMPLIED_TASKS_ARE_MARKED)) {
      request.tasksImplied(taken.taskCount() != NoVal.NO_VAL);
    }
    if (!allFields) {
      return null;
    }
    request.cpusPerTres(taken.cpusPerTres()).memoryPerTres(taken.memoryPerTres());
    JobRequest resized =
        taken.toBuilder().minNodes(JobFields.or(wanted.minNodes(), taken.minNodes())).build();
    return cpusOfGpus(change, resized, request);
  }

  /** Unlike a submission, an update does not derive the nodes from GPUs per job and per node. */
  private static boolean lacksNodeCount(
      Change change, JobRequest asked, JobChanges wanted, JobRequest taken) {
    boolean byTasks = ImplicitNodes.apply(asked, EmulatedRelease.of(change.config()));
    return asked.maxNodes() == 0
        && taken.maxNodes()
            > JobFields.or(wanted.maxNodes(), byTasks ? ImplicitNodes.limit(asked) : 0);
  }

  /**
   * A submission needs a number of tasks for resources per task. An update does not: the job has
   * the tasks that its nodes imply.
   */
  private static GresCheck.Checked checked(Change change, JobRequest asked) {
    GresCheck.Checked checked = RequestedGres.check(change, asked);
    if (checked.refusal() == null
        || asked.tresPerTask() == null
        || asked.taskCount() != NoVal.NO_VAL
        || !change.follows(JobUpdateRule.UPDATES_COVER_ALL_FIELDS)) {
      return checked;
    }
    long tasks = Counts.kept(asked.minNodes() * Math.max(1, asked.tasksPerNode()));
    return RequestedGres.check(change, asked.toBuilder().taskCount(tasks).build());
  }

  /** At submission the client counts these CPUs. Without a new count, a job could not shrink. */
  private static SlurmError cpusOfGpus(
      Change change, JobRequest taken, JobRequest.Builder request) {
    long cpus = GresCpus.ofJob(GresRequest.of(taken), taken, taken.minNodes());
    if (cpus <= 0 || !Behaviour.GPUS_RAISE_CPUS.in(EmulatedRelease.of(change.config()))) {
      return null;
    }
    if (taken.maxCpus() != NoVal.NO_VAL && taken.maxCpus() != 0 && taken.maxCpus() < cpus) {
      return SlurmError.ESLURM_INVALID_CPU_COUNT;
    }
    // The job must keep room for all of its tasks.
    long needed = NodeCapacity.cpusAsked(taken.toBuilder().minCpus(Counts.kept(cpus)).build());
    request.minCpus(Counts.kept(needed)).addedCpus(0);
    return null;
  }

  static String orBefore(String wanted, String before) {
    return wanted == null ? before : wanted.isEmpty() ? null : wanted;
  }

  /** An operator may give a running job more than are free; its owner may only do without. */
  private static SlurmError licenses(
      Change change, Access caller, Job job, String wanted, JobRequest.Builder request) {
    boolean pending = JobLifecycle.isPending(job);
    boolean none = wanted.isEmpty();
    boolean mustExist =
        pending || change.follows(JobUpdateRule.RUNNING_JOBS_GET_ONLY_EXISTING_LICENSES);
    if (!none
        && (!change.follows(JobRule.LICENSES_ARE_COUNTED)
            || ClusterLicenses.asked(change.state(), wanted, mustExist).isEmpty())) {
      return SlurmError.ESLURM_INVALID_LICENSES;
    }
    if (!pending && !JobLifecycle.isRunning(job)) {
      return SlurmError.ESLURM_JOB_NOT_PENDING_NOR_RUNNING;
    }
    if (!pending && !none && !caller.may(Permission.FAVOUR_JOBS)) {
      return SlurmError.ESLURM_ACCESS_DENIED;
    }
    request.licenses(none ? null : wanted);
    return null;
  }

  /** True if a text is given that differs from the one in force; empty is the same as none. */
  static boolean isChanged(String wanted, String before) {
    return wanted != null && !wanted.equals(before == null ? "" : before);
  }
}

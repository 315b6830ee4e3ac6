package baton.controller.apply.update;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.JobUpdateRule;
import baton.controller.command.JobChanges;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.flag.LiftedLimit;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.access.Access;
import baton.controller.rules.access.Permission;
import baton.controller.rules.accounting.JobQos;
import baton.controller.rules.fit.ImplicitNodes;

/**
 * What an operator changes of a job holds whatever limits say; what its owner changes is held to
 * them again.
 */
final class LiftedLimits {
  private LiftedLimits() {}

  /** Notes it of a job that has been changed. */
  static void change(
      Change change, Access caller, Job before, JobChanges wanted, Job.Builder next) {
    JobRequest asked = next.request();
    JobRequest was = before.request();
    boolean time =
        next.timeLimitMinutes() != before.timeLimitMinutes()
            || wanted.endTime() != null
            || wanted.deadline() != null;
    boolean cpus = asked.minCpus() != was.minCpus() || asked.maxCpus() != was.maxCpus();
    boolean nodes = asked.minNodes() != was.minNodes() || changesMaxNodes(change, was, asked);
    // A list may begin with the QOS that the job has, and still bring others. An operator may name
    // the job's own, which its association has lost.
    boolean named =
        JobQos.isList(wanted.qos()) || (wanted.qos() != null && caller.may(Permission.FAVOUR_JOBS));
    boolean qos =
        !next.qosId().equals(before.qosId())
            || (named && change.follows(JobUpdateRule.UPDATES_ARE_JUDGED_AS_A_WHOLE));
    int touched =
        (time ? LiftedLimit.TIME : 0)
            | (qos ? LiftedLimit.QOS : 0)
            | (cpus ? LiftedLimit.CPUS : 0)
            | (asked.memoryMiB() == was.memoryMiB() ? 0 : LiftedLimit.MEMORY)
            | (nodes ? LiftedLimit.NODES : 0);
    int kept = before.liftedLimits() & ~touched;
    next.liftedLimits(caller.may(Permission.FAVOUR_JOBS) ? kept | touched : kept)
        .timeLimitFollows(before.timeLimitFollows() && !time);
  }

  /** slurmctld counts only a change of a maximum that the job had, which its tasks may imply. */
  private static boolean changesMaxNodes(Change change, JobRequest was, JobRequest asked) {
    if (asked.maxNodes() == was.maxNodes()) {
      return false;
    }
    if (was.maxNodes() != 0 || !change.follows(JobUpdateRule.FIRST_MAX_NODES_LIFT_NO_LIMIT)) {
      return true;
    }
    return ImplicitNodes.apply(was, EmulatedRelease.of(change.config()))
        && asked.maxNodes() != ImplicitNodes.limit(was);
  }
}

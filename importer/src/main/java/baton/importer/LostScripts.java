package baton.importer;

import baton.controller.apply.StateMachine;
import baton.controller.apply.job.CronJobs;
import baton.controller.command.Caller;
import baton.controller.command.SignalJob;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.Ownership;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobLifecycle;
import baton.importer.read.StateDirectory;
import baton.importer.state.Fault;
import baton.importer.state.StateFormats;
import baton.protocol.type.JobId;
import baton.protocol.type.Uid;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Batch jobs whose script or environment cannot be read. slurmctld fails those that wait at its
 * next start, or ends itself when it comes to launch one; so they are cancelled. Those that run go
 * on, and are not requeued.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/job_mgr.c, job_scheduler.c.
 *
 * @param state with what becomes of them
 * @param losses those that can never start
 * @param changes all of them
 */
record LostScripts(ClusterState state, List<Fault> losses, List<Fault> changes) {

  /**
   * Looks for them.
   *
   * @param taken as it was saved
   * @param before jobs that the cluster has with their scripts already
   * @param time when the state was saved
   */
  static LostScripts of(
      ClusterState taken, ImportAhead before, StateDirectory directory, Instant time) {
    Map<JobId, List<Job>> users = new TreeMap<>();
    for (Job job : taken.jobs().values()) {
      if (needsScript(job) && before.contentOf(job).isEmpty()) {
        users.computeIfAbsent(ExportedScripts.ownerOf(job), any -> new ArrayList<>()).add(job);
      }
    }
    Map<JobId, String> lost = directory.lostJobFiles(users.keySet());
    ClusterState next = taken;
    List<Fault> losses = new ArrayList<>();
    List<Fault> changes = new ArrayList<>();
    for (Map.Entry<JobId, String> one : lost.entrySet()) {
      for (Job job : users.get(one.getKey())) {
        String name = "job " + job.id();
        if (JobLifecycle.isPending(job)) {
          losses.add(told(name + " cannot start: " + one.getValue()));
          changes.add(told(name + " cannot start, and is cancelled: " + one.getValue()));
          next = cancelled(next.with(runsOnce(job)), job.id(), time);
        } else {
          changes.add(told(name + " keeps running, but cannot be requeued: " + one.getValue()));
          next = next.with(runsOnce(job));
        }
      }
    }
    return new LostScripts(next, losses, changes);
  }

  private static Fault told(String text) {
    return Fault.of(StateFormats.JOBS.fileName(), text);
  }

  /** Of a heterogeneous job the leader alone has files. */
  private static boolean needsScript(Job job) {
    return job.request().batch()
        && !JobLifecycle.isCompleted(job)
        && (!HetGroups.isComponent(job) || HetGroups.isLeader(job));
  }

  /** The job as one that is never queued again, not by a crontab either. */
  static Job runsOnce(Job job) {
    JobRequest request = CronJobs.once(job.request()).toBuilder().requeue(false).build();
    return job.toBuilder().request(request).build();
  }

  /** Jobs end in a cluster that somebody runs; those that need this one may end with it. */
  private static ClusterState cancelled(ClusterState state, JobId job, Instant time) {
    SignalJob cancel =
        SignalJob.builder()
            .time(time)
            .caller(Caller.builder().uid(Uid.ROOT).operator(true).superUser(true).build())
            .jobId(job)
            .alone(true)
            .build();
    ClusterState judged =
        StateMachine.apply(
                state.with(state.facts().toBuilder().ownership(Ownership.ACTIVE).build()), cancel)
            .next();
    return state.toBuilder().jobs(judged.jobs()).build();
  }
}

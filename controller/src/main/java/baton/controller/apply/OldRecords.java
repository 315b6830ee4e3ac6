package baton.controller.apply;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.HetJobRule;
import baton.controller.apply.update.ArrayCommands;
import baton.controller.model.ArrayIndex;
import baton.controller.model.ClusterConfig;
import baton.controller.model.Job;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobArrays;
import baton.controller.rules.job.JobLifecycle;
import baton.protocol.type.JobId;
import java.time.Instant;
import java.util.Set;

/** Jobs that ended MinJobAge ago are forgotten, but for those that somebody has still to see. */
final class OldRecords {
  private OldRecords() {}

  /**
   * The first record of an array remembers how its other tasks ended. Whoever is still to learn how
   * a job ended finds it here.
   */
  static void forget(Change change, Job job) {
    if (isWaitedFor(change, job) || isComponentOfOneThatStays(change, job)) {
      return;
    }
    change.removeJob(job.id());
    Job head = JobArrays.isPart(job) ? change.job(job.arrayJobId()) : null;
    if (head == null) {
      return;
    }
    change.put(ArrayCommands.remember(head.toBuilder(), JobArrays.endStatus(job)));
  }

  private static boolean isWaitedFor(Change change, Job job) {
    Set<JobId> dependents = change.dependents(job.id());
    for (JobId id : change.facts().unfinished()) {
      Job one = change.job(id);
      boolean isItself = id.equals(job.id());
      if (isItself ? !dependents.isEmpty() : dependents.contains(id) || follows(one, job)) {
        return true;
      }
    }
    return false;
  }

  /** slurmctld ends what is left of a heterogeneous job that lacks a component when it starts. */
  private static boolean isComponentOfOneThatStays(Change change, Job job) {
    if (!HetGroups.isComponent(job)
        || !change.follows(HetJobRule.COMPONENTS_ARE_FORGOTTEN_TOGETHER)) {
      return false;
    }
    Job leader = change.job(HetGroups.leaderOf(job));
    return leader != null
        && HetGroups.of(change.state(), leader).stream()
            .anyMatch(one -> !isForgettable(change.config(), change.arrays(), one, change.now()));
  }

  private static boolean follows(Job component, Job leader) {
    return component != null
        && HetGroups.isComponent(component)
        && HetGroups.leaderOf(component).equals(leader.id());
  }

  static boolean isForgettable(ClusterConfig config, ArrayIndex arrays, Job job, Instant now) {
    return config.minJobAgeSeconds() != 0
        && JobLifecycle.isCompleted(job)
        && !(JobArrays.isHead(job) && arrays.hasOthers(job.id()))
        && job.endTime() != null
        && job.endTime().plusSeconds(config.minJobAgeSeconds()).isBefore(now);
  }
}

package baton.controller.apply.job;

import baton.controller.apply.change.Change;
import baton.controller.model.Job;
import baton.controller.rules.gang.Gang;

/** The order in which gang-scheduled jobs take turns. */
public final class GangOrder {
  private GangOrder() {}

  /** One command may start many jobs. Their turns follow the plan's order, and not their ids. */
  static void jobStarted(Change change, Job job) {
    if (Gang.isOn(change.state()) && Gang.manages(job)) {
      moveToBack(change, job);
    }
  }

  /** Returns the job with its new place. */
  public static Job moveToBack(Change change, Job job) {
    long place = change.facts().lastGangPlace() + 1;
    change.put(change.facts().toBuilder().lastGangPlace(place));
    change.put(job.toBuilder().gangPlace(place));
    return change.job(job.id());
  }
}

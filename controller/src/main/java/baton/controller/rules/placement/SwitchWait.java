package baton.controller.rules.placement;

import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import java.time.Instant;

/** How long a job holds out for the leaf switches that it asks for with {@code --switches}. */
public final class SwitchWait {
  private SwitchWait() {}

  /**
   * When the job accepts any number of switches; null if it always does. The wait starts when
   * slurmctld would first look for nodes: for a job that was held, when it becomes eligible.
   */
  public static Instant end(Job job) {
    if (limit(job.request()) == 0) {
      return null;
    }
    Instant start = job.switchWaitStart() != null ? job.switchWaitStart() : job.eligibleTime();
    return start == null ? Instant.MAX : start.plusSeconds(job.request().waitForSwitchesSeconds());
  }

  public static boolean isOver(Job job, Instant now) {
    Instant end = end(job);
    return end != null && !end.isAfter(now);
  }

  /** The most leaf switches that a request accepts during its wait; 0 for any number. */
  public static long limit(JobRequest request) {
    return request.waitForSwitchesSeconds() == 0 ? 0 : request.nodeSwitches();
  }
}

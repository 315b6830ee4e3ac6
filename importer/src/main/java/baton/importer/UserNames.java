package baton.importer;

import baton.controller.conf.SystemUsers;
import baton.controller.model.Job;
import baton.controller.rules.job.JobLifecycle;
import baton.protocol.type.Uid;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Names of users. slurmctld looks an owner's name up when it starts a job, and has none of jobs
 * that never ran; reservations and mail go by names. Looked up on this host, many at once.
 */
final class UserNames {
  /** For a directory that is slow. */
  static final Duration PATIENT = Duration.ofSeconds(10);

  /** While no controller answers: clients give up after MessageTimeout. */
  static final Duration IN_THE_PAUSE = Duration.ofSeconds(1);

  private final Map<Uid, String> known;

  private UserNames(Map<Uid, String> known) {
    this.known = known;
  }

  /**
   * Finds those that jobs lack.
   *
   * @param before jobs that may tell some of them
   */
  static UserNames of(Iterable<Job> jobs, Iterable<Job> before, Duration timeout) {
    Set<Uid> unknown = new HashSet<>();
    for (Job job : jobs) {
      if (isNameless(job)) {
        unknown.add(job.request().userId());
      }
    }
    Map<Uid, String> names = new HashMap<>();
    for (Job job : before) {
      String name = job.request().userName();
      if (name != null && unknown.remove(job.request().userId())) {
        names.put(job.request().userId(), name);
      }
    }
    names.putAll(new SystemUsers().names(unknown, timeout));
    return new UserNames(names);
  }

  private static boolean isNameless(Job job) {
    return job.request().userName() == null && !JobLifecycle.isCompleted(job);
  }

  /** The job with its owner's name, where the system knows it. */
  Job complete(Job job) {
    String name = isNameless(job) ? known.get(job.request().userId()) : null;
    return name == null
        ? job
        : job.toBuilder().request(job.request().toBuilder().userName(name).build()).build();
  }
}

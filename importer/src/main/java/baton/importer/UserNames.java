package baton.importer;

import baton.controller.conf.SystemGroups;
import baton.controller.conf.SystemUsers;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.query.IdentityText;
import baton.controller.rules.job.JobLifecycle;
import baton.protocol.message.Identity;
import baton.protocol.type.Gid;
import baton.protocol.type.Uid;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Names of jobs' owners and groups. slurmctld looks them up when it starts a job. It saves no
 * group's name, and no owner's for a job that never ran. Reservations and mail go by names, and
 * srun and site programs are told both. Looked up on this host, many at once.
 */
final class UserNames {
  /** For a directory that is slow. */
  static final Duration PATIENT = Duration.ofSeconds(10);

  /** While no controller answers: clients give up after MessageTimeout. */
  static final Duration IN_THE_PAUSE = Duration.ofSeconds(1);

  private final Map<Uid, String> users;
  private final Map<Gid, String> groups;

  /** Saved identities by their text: an owner's jobs share one, and parsing it is slow. */
  private final Map<String, Optional<Identity>> saved;

  private UserNames(
      Map<Uid, String> users, Map<Gid, String> groups, Map<String, Optional<Identity>> saved) {
    this.saved = saved;
    this.users = users;
    this.groups = groups;
  }

  /**
   * Finds those that jobs lack.
   *
   * @param before jobs that may tell some of them
   */
  static UserNames of(Iterable<Job> jobs, Iterable<Job> before, Duration timeout) {
    Map<String, Optional<Identity>> saved = new HashMap<>();
    Set<Uid> unknownUsers = new HashSet<>();
    Set<Gid> unknownGroups = new HashSet<>();
    for (Job job : jobs) {
      if (mayRun(job)) {
        JobRequest request = withSavedNames(job.request(), saved);
        if (request.userName() == null) {
          unknownUsers.add(request.userId());
        }
        if (request.groupName() == null) {
          unknownGroups.add(request.groupId());
        }
      }
    }
    Map<Uid, String> users = new HashMap<>();
    Map<Gid, String> groups = new HashMap<>();
    for (Job job : before) {
      JobRequest request = job.request();
      if (request.userName() != null && unknownUsers.remove(request.userId())) {
        users.put(request.userId(), request.userName());
      }
      if (request.groupName() != null && unknownGroups.remove(request.groupId())) {
        groups.put(request.groupId(), request.groupName());
      }
    }
    // side by side, so that a directory that hangs costs one timeout
    CompletableFuture<Map<Gid, String>> found =
        CompletableFuture.supplyAsync(() -> new SystemGroups().names(unknownGroups, timeout));
    users.putAll(new SystemUsers().names(unknownUsers, timeout));
    groups.putAll(found.join());
    return new UserNames(users, groups, saved);
  }

  /** A batch job that has ended can be requeued. */
  private static boolean mayRun(Job job) {
    return job.request().batch() || !JobLifecycle.isCompleted(job);
  }

  /** Under use_client_ids, only the job may know its owner. */
  private static JobRequest withSavedNames(
      JobRequest request, Map<String, Optional<Identity>> saved) {
    return saved
        .computeIfAbsent(request.identity(), text -> IdentityText.recorded(request))
        .map(owner ->
            named(
                request,
                owner.userName(),
                IdentityText.groupName(owner, request.groupId()).orElse(null)))
        .orElse(request);
  }

  private static JobRequest named(JobRequest request, String user, String group) {
    return request.toBuilder()
        .userName(request.userName() == null ? user : request.userName())
        .groupName(request.groupName() == null ? group : request.groupName())
        .build();
  }

  /** The job with the names of its owner and group, where it or the system knows them. */
  Job complete(Job job) {
    if (!mayRun(job)) {
      return job;
    }
    JobRequest request = withSavedNames(job.request(), saved);
    return job.toBuilder()
        .request(named(request, users.get(request.userId()), groups.get(request.groupId())))
        .build();
  }
}

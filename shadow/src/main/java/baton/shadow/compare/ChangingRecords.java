package baton.shadow.compare;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeName;
import baton.controller.model.Reservation;
import baton.protocol.message.JobInfo;
import baton.protocol.message.JobPriority;
import baton.protocol.message.JobStepInfo;
import baton.protocol.message.LicenseInfo;
import baton.protocol.message.NodeInfo;
import baton.protocol.message.ReservationInfo;
import baton.protocol.type.JobId;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * What was in motion between the first and the last of some states, though it may look the same in
 * each: a node that one job left and another took, a step that was not there for long.
 */
final class ChangingRecords {
  private static final Duration NOTICED_WITHIN = Duration.ofSeconds(30);

  private final Set<JobId> jobs = new HashSet<>();
  private final Set<String> nodes = new HashSet<>();
  private final Set<String> reservations = new HashSet<>();

  private ChangingRecords() {}

  /**
   * @param from when slurmctld was asked
   * @param to when it had answered
   */
  static ChangingRecords between(List<ClusterState> states, Instant from, Instant to) {
    ChangingRecords motion = new ChangingRecords();
    for (int i = 1; i < states.size(); i++) {
      motion.add(states.get(i - 1), states.get(i));
    }
    for (ClusterState state : states) {
      for (Reservation one : state.reservations().values()) {
        if (isWithin(one.start(), from, to) || isWithin(one.end(), from, to)) {
          motion.reservations.add(one.name().value());
          one.nodes().forEach(node -> motion.nodes.add(node.value()));
        }
      }
    }
    return motion;
  }

  /** slurmctld looks at the time of reservations now and then, and so does Baton. */
  private static boolean isWithin(Instant change, Instant from, Instant to) {
    return !change.isAfter(to) && change.plus(NOTICED_WITHIN).isAfter(from);
  }

  private void add(ClusterState before, ClusterState after) {
    for (Job job : after.jobs().values()) {
      if (!before.jobs().get(job.id()).filter(job::equals).isPresent()) {
        add(job);
        before.jobs().get(job.id()).ifPresent(this::add);
      }
    }
    for (Job job : before.jobs().values()) {
      if (!after.jobs().contains(job.id())) {
        add(job);
      }
    }
  }

  private void add(Job job) {
    jobs.add(job.id());
    if (!job.allocation().isEmpty()) {
      job.allocation().get(0).nodes().stream()
          .map(NodeAllocation::node)
          .map(NodeName::value)
          .forEach(nodes::add);
    }
  }

  /** Whether a question is about a job that changed, by any of the ways in which one is named. */
  boolean concerns(Object question) {
    return jobs.contains(PossibleRequesters.jobOf(question));
  }

  /** Whether slurmctld may have told of it what none of the states has. */
  boolean moves(Object record) {
    if (record instanceof JobInfo job) {
      return jobs.contains(job.jobId());
    }
    if (record instanceof JobPriority priority) {
      return jobs.contains(priority.jobId());
    }
    if (record instanceof JobStepInfo step) {
      return jobs.contains(step.stepId().jobId());
    }
    if (record instanceof NodeInfo node) {
      return nodes.contains(node.nodeName());
    }
    if (record instanceof ReservationInfo reservation) {
      return reservations.contains(reservation.name());
    }
    return record instanceof LicenseInfo && !jobs.isEmpty();
  }
}

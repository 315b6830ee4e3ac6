package baton.controller.explain;

import baton.controller.fault.Failures;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeName;
import baton.controller.model.PartitionName;
import baton.controller.model.flag.PrivateDataFlag;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobWords;
import baton.controller.scheduler.queue.Eligibility;
import baton.controller.scheduler.queue.JobQueue;
import baton.protocol.type.JobId;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** Where a job stands in the scheduler's order, among the jobs that compete for the same nodes. */
final class QueuePlaces {
  /** A job with another reason waits for something else than its turn. */
  private static final Set<JobReason> COMPETING =
      EnumSet.of(JobReason.NONE, JobReason.PRIORITY, JobReason.RESOURCES);

  private final Inquiry inquiry;
  private final Job job;
  private List<JobQueue.Entry> queue;
  private final SuitableNodes suitable;

  /**
   * A job's standing in one partition.
   *
   * @param place null if the viewer may not see others' jobs, or none of those ahead
   * @param behind null if it is the first
   */
  record Standing(Explanation.Place place, Condition behind) {}

  /** What decides {@link #mayMeet}. A long queue repeats few of these, and a list can be long. */
  private record NodeList(String nodes, long minNodes, long maxNodes) {
    static NodeList of(JobRequest request) {
      return new NodeList(request.requiredNodes(), request.minNodes(), request.maxNodes());
    }
  }

  QueuePlaces(Inquiry inquiry, Job job) {
    this.inquiry = inquiry;
    this.job = job;
    this.suitable = new SuitableNodes(inquiry.state.config(), job.request());
  }

  Standing in(PartitionName partition) {
    Map<PartitionName, Boolean> overlaps = new HashMap<>();
    Map<NodeList, Boolean> meets = new HashMap<>();
    Set<JobId> seen = new HashSet<>();
    List<JobQueue.Entry> ahead = new ArrayList<>();
    JobQueue.Entry own = null;
    boolean behindHidden = false;
    for (JobQueue.Entry entry : queue()) {
      if (entry.job().id().equals(job.id())) {
        own =
            own == null && (entry.name().equals(partition) || HetGroups.isComponent(job))
                ? entry
                : own;
      } else if (overlaps.computeIfAbsent(
              entry.name(),
              name -> name.equals(partition) || inquiry.state.overlap(name, partition))
          && meets.computeIfAbsent(
              NodeList.of(entry.job().request()), list -> mayMeet(entry.job(), partition))) {
        if (!shows(entry, partition)) {
          behindHidden |= own == null;
        } else if (seen.add(entry.job().id()) && own == null) {
          ahead.add(entry);
        }
      }
    }
    boolean isPrivate = inquiry.hides(PrivateDataFlag.JOBS);
    Explanation.Place place =
        own == null || isPrivate || (behindHidden && ahead.isEmpty())
            ? null
            : new Explanation.Place(
                partition.value(),
                ahead.size() + 1,
                seen.size() + 1,
                own.priority(),
                ahead.stream().limit(Words.MOST_LISTED).map(QueuePlaces::rival).toList());
    if (ahead.isEmpty() || isPrivate) {
      // of jobs that the viewer may not see, tell only what squeue's reason does
      boolean isBehind = !ahead.isEmpty() || (behindHidden && job.reason() == JobReason.PRIORITY);
      return new Standing(place, isBehind ? Inquiry.condition(JobReason.PRIORITY) : null);
    }
    String text =
        Words.count(ahead.size(), "job")
            + (ahead.size() == 1 ? " is" : " are")
            + " ahead of it for the same nodes.";
    return new Standing(place, Inquiry.condition(JobReason.PRIORITY, text));
  }

  /** As with {@code squeue -p}, the job's own partition may be hidden. */
  private boolean shows(JobQueue.Entry other, PartitionName own) {
    return inquiry.visibility.shows(other.job(), other.name().equals(own));
  }

  /**
   * False for a job that needs exactly some nodes which this one cannot use. A job with a choice
   * among named nodes holds up its whole partition.
   */
  private boolean mayMeet(Job other, PartitionName partition) {
    List<String> only = SuitableNodes.exactlyNamed(other.request());
    return only.isEmpty()
        || only.stream()
            .map(NodeName::of)
            .filter(name -> inquiry.state.has(partition, name))
            .flatMap(name -> inquiry.state.nodes().get(name).stream())
            .anyMatch(suitable);
  }

  private List<JobQueue.Entry> queue() {
    if (queue == null) {
      List<Job> rivals =
          inquiry.state.pendingJobs().stream()
              .filter(other -> other.id().equals(job.id()) || competes(other))
              .toList();
      queue =
          JobQueue.of(inquiry.state, rivals, inquiry.now, new Failures()).stream()
              .filter(entry -> entry.partition() != null)
              .toList();
    }
    return queue;
  }

  private boolean competes(Job other) {
    return COMPETING.contains(other.reason())
        && Objects.equals(other.request().reservation(), job.request().reservation())
        && !HetGroups.isFollower(other)
        && !HetGroups.areTogether(job, other)
        && Eligibility.reason(inquiry.state.config(), other, inquiry.now) == null;
  }

  private static Explanation.Rival rival(JobQueue.Entry entry) {
    Job other = entry.job();
    return new Explanation.Rival(
        Words.id(other),
        JobWords.user(other),
        entry.priority(),
        other.request().minNodes(),
        other.request().minCpus());
  }
}

package baton.controller.web.events;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.NodeName;
import baton.controller.model.PartitionName;
import baton.controller.query.Requester;
import baton.controller.query.Visibility;
import baton.controller.rules.access.Access;
import baton.controller.rules.access.Permission;
import baton.controller.web.ApiCall;
import baton.protocol.type.Uid;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Which events one viewer gets: those that the filter selects and {@link Visibility} allows. */
final class Sight {
  private static final int MOST_VERDICTS = 1024;

  /** All that the visibility of a job depends on. */
  private record Scope(long uid, String account, String mcsLabel, String partition, boolean ended) {
    Job asJob() {
      List<PartitionName> partitions =
          partition == null
              ? List.of()
              : Stream.of(partition.split(",", -1)).map(PartitionName::of).toList();
      return Job.builder()
          .state(ended ? JobState.COMPLETE : JobState.PENDING)
          .partition(partitions.isEmpty() ? null : partitions.get(0))
          .request(
              JobRequest.builder()
                  .userId(Uid.of(uid))
                  .account(account)
                  .mcsLabel(mcsLabel)
                  .partitions(partitions)
                  .build())
          .build();
    }
  }

  private final boolean authenticated;
  private final Requester asked;
  private final Map<Scope, Boolean> verdicts = new HashMap<>();
  private ClusterState state;
  private Visibility visibility;
  private boolean operator;

  Sight(ApiCall call) {
    this.authenticated = call.viewer().authenticated();
    this.asked = call.requester();
    update(call.state());
  }

  /** A stream lasts for days. Roles, PrivateData and partitions count as they are now. */
  @SuppressWarnings("ReferenceEquality") // what nobody has changed is the same object
  void update(ClusterState next) {
    if (next == state) {
      return;
    }
    if (state == null
        || next.config() != state.config()
        || next.accounting() != state.accounting()
        || next.partitions() != state.partitions()) {
      verdicts.clear();
      operator = authenticated && Access.of(next, asked.uid()).may(Permission.SEE_ALL);
    }
    state = next;
    visibility = null; // it would keep an old state in memory
  }

  private Visibility visibility() {
    if (visibility == null) {
      visibility =
          new Visibility(
              state,
              new Requester(
                  asked.uid(),
                  asked.gid(),
                  operator,
                  asked.release(),
                  0,
                  asked.now(),
                  asked.groups()));
    }
    return visibility;
  }

  /**
   * @param anyPartition whether the job's partition may be hidden. It must be the same in all calls
   */
  boolean shows(ShownJob job, boolean anyPartition) {
    if (operator) {
      return true;
    }
    if (verdicts.size() > MOST_VERDICTS) {
      verdicts.clear();
    }
    JobEvent event = job.event();
    String partitions = job.askedPartitions() == null ? event.partition() : job.askedPartitions();
    return verdicts.computeIfAbsent(
        new Scope(event.uid(), event.account(), job.mcsLabel(), partitions, event.isFinal()),
        scope -> visibility().shows(scope.asJob(), anyPartition));
  }

  /**
   * @param insideBatch whether the watcher resumes in the middle of the update's batch
   */
  boolean shows(Update update, EventFilter filter, boolean insideBatch) {
    boolean inDoubt = insideBatch && update.isRepeated();
    if (!update.isChanged() && !inDoubt) {
      return false;
    }
    // A record that matched before is shown once more, so that the watcher sees it leave.
    if (update instanceof Update.OfJob job) {
      return filter.wantsJobs()
          && (filter.matches(job.after.event(), inDoubt)
              || (job.before != null && filter.matches(job.before, false)))
          && shows(job.after, filter.reachesHiddenPartitions());
    }
    Update.OfNode node = (Update.OfNode) update;
    return filter.wantsNodes()
        && (inDoubt
            || filter.hasState(node.after.state(), node.after.flags())
            || (node.before != null && filter.hasState(node.before.state(), node.before.flags())))
        && shows(NodeName.of(node.after.name()), filter);
  }

  boolean shows(NodeName node, EventFilter filter) {
    return (operator || (!visibility().nodesDenied() && visibility().shows(node)))
        && (filter.partitions().isEmpty()
            || filter.partitions().stream().anyMatch(partition -> isIn(partition, node)));
  }

  private boolean isIn(String partition, NodeName node) {
    return !partition.isEmpty()
        && !visibility().partitionsDenied()
        && state
            .partitions()
            .get(PartitionName.of(partition))
            .filter(one -> visibility().shows(one) && state.has(one.name(), node))
            .isPresent();
  }
}

package baton.controller.explain;

import baton.controller.model.Allocation;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.Node;
import baton.controller.model.Partition;
import baton.controller.model.Reservation;
import baton.controller.model.accounting.QosId;
import baton.controller.model.flag.PrivateDataFlag;
import baton.controller.query.Requester;
import baton.controller.query.ReservationAnswers;
import baton.controller.query.Visibility;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.job.StartDeadline;
import baton.controller.rules.jobcomp.ReasonText;
import baton.controller.rules.reservation.ReservationAccess;
import baton.controller.scheduler.queue.RequestShape;
import baton.controller.scheduler.select.NodePool;
import baton.controller.scheduler.select.NodeSelector;
import baton.protocol.type.JobId;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** What the parts of one explanation share: the state, who asks, and what they may be told. */
final class Inquiry {
  /** Each costs node searches. The forecast follows longer chains, where it can. */
  private static final int MOST_AWAITED = 4;

  final ClusterState state;
  final Instant now;
  final Requester requester;
  final Visibility visibility;
  final AwaitedJobs awaited;
  private final String userName;
  private final Map<Key, Optional<Allocation>> prospects = new HashMap<>();
  private NodePool pool;
  private List<Job> running;

  private record Key(JobId job, QosId qos, RequestShape shape) {}

  Inquiry(ClusterState state, Requester requester, String userName) {
    this(state, requester, userName, MOST_AWAITED);
  }

  private Inquiry(ClusterState state, Requester requester, String userName, int mostAwaited) {
    this.state = state;
    this.now = requester.now();
    this.requester = requester;
    this.visibility = new Visibility(state, requester);
    this.userName = userName;
    this.awaited = new AwaitedJobs(this, mostAwaited);
  }

  /** Leaves out whether the jobs that others wait for could get nodes. */
  static Inquiry withoutAwaited(ClusterState state, Requester requester) {
    return new Inquiry(state, requester, null, 0);
  }

  NodePool pool() {
    if (pool == null) {
      pool = new NodePool(state, now);
    }
    return pool;
  }

  /** What a job would get of an idle partition. */
  Optional<Allocation> prospect(Job job, Partition partition) {
    return prospects.computeIfAbsent(
        new Key(job.id(), job.qosId(), RequestShape.of(job, partition)),
        key -> Optional.ofNullable(NodeSelector.find(pool().idle(), job, partition)));
  }

  List<Node> members(Partition partition) {
    return partition.members().stream().flatMap(name -> state.nodes().get(name).stream()).toList();
  }

  /** Those of the nodes that could be among a job's, whatever their state. */
  List<Node> suitable(Job job, List<Node> nodes) {
    return nodes.stream().filter(new SuitableNodes(state.config(), job.request())).toList();
  }

  /** The jobs that hold resources and that the viewer may see. */
  List<Job> running() {
    if (running == null) {
      running =
          state.jobs().values().stream()
              .filter(job -> JobLifecycle.isActive(job) && visibility.shows(job))
              .toList();
    }
    return running;
  }

  boolean hides(PrivateDataFlag kind) {
    return !requester.operator() && kind.isIn(state.config().privateData());
  }

  boolean isOwn(Job job) {
    return job.request().userId().equals(requester.uid());
  }

  boolean showsSettings(Partition partition) {
    return !visibility.partitionsDenied() && visibility.shows(partition);
  }

  boolean showsNodes(Partition partition) {
    return !visibility.nodesDenied() && visibility.shows(partition);
  }

  boolean shows(Reservation reservation) {
    return !ReservationAnswers.areWithheld(state, requester)
        || ReservationAccess.isFor(state, reservation, requester.uid(), userName);
  }

  /** For a job that may not start before a time: no use in waiting, if its deadline comes first. */
  static Condition notBefore(Instant earliest, Job job, Condition waits) {
    if (StartDeadline.latestStart(job).filter(earliest::isAfter).isEmpty()) {
      return waits;
    }
    String cause = waits.text().substring(0, waits.text().length() - 1);
    return condition(JobReason.DEADLINE, cause + ", too late for the job's deadline.");
  }

  /** A condition in the reason's general words. */
  static Condition condition(JobReason reason) {
    return condition(reason, ReasonSentences.of(reason).text());
  }

  static Condition condition(JobReason reason, String text) {
    ReasonSentences.Sentence general = ReasonSentences.of(reason);
    return new Condition(
        ReasonText.of(reason),
        text,
        general.remedy(),
        general.outlook(),
        null,
        null,
        null,
        List.of());
  }
}

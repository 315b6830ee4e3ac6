package baton.controller.web.metrics;

import baton.controller.fault.Failures;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.NodeState;
import baton.controller.model.PartitionName;
import baton.controller.query.LicenseAnswers;
import baton.controller.query.Requester;
import baton.controller.query.ReservationAnswers;
import baton.controller.query.ShareAnswers;
import baton.controller.query.tally.JobGroup;
import baton.controller.query.tally.JobTotals;
import baton.controller.query.tally.NodeFigures;
import baton.controller.query.tally.OccupiedNodes;
import baton.controller.query.tally.Tallies;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.jobcomp.ReasonText;
import baton.protocol.message.AssociationShares;
import baton.protocol.message.LicenseInfo;
import baton.protocol.message.ReservationInfo;
import baton.protocol.message.SharesRequest;
import baton.protocol.message.SharesResponse;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/** The figures for one scrape. It counts only what is asked for. */
final class Census {
  static final long BYTES_PER_MIB = 1 << 20;
  private static final int MOST_LISTED_JOBS = 5000;

  private final ClusterState state;
  private final Requester operator;
  private final Tallies tallies;
  private final Failures failures;
  private JobTotals jobs;
  private BoundedNames users;
  private BoundedNames accounts;

  Census(ClusterState state, Instant now, Tallies tallies, Failures failures) {
    this.state = state;
    this.operator = Tallies.operator(now);
    this.tallies = tallies;
    this.failures = failures;
  }

  ClusterState state() {
    return state;
  }

  Instant now() {
    return operator.now();
  }

  JobTotals jobs() {
    if (jobs == null) {
      jobs = tallies.jobs(state, failures);
    }
    return jobs;
  }

  String userLabel(String user) {
    if (users == null) {
      users = new BoundedNames(jobs(), JobGroup::user);
    }
    return users.label(user);
  }

  String accountLabel(String account) {
    if (accounts == null) {
      accounts = new BoundedNames(jobs(), JobGroup::account);
    }
    return accounts.label(account);
  }

  Map<String, JobTotals> jobsByUser() {
    return jobs().by(group -> userLabel(group.user()));
  }

  Map<String, JobTotals> jobsByAccount() {
    return jobs().by(group -> accountLabel(group.account()));
  }

  /** For every partition. A job that waits for several counts in each. */
  Map<String, JobTotals> jobsByPartition() {
    Map<String, JobTotals> counted = jobs().byEach(JobGroup::partitions);
    Map<String, JobTotals> all = new LinkedHashMap<>();
    for (PartitionName name : state.partitions().keys()) {
      all.put(name.value(), counted.getOrDefault(name.value(), JobTotals.NONE));
    }
    return all;
  }

  /** A job counts once: if it waits for several partitions, under the list of their names. */
  Map<String, JobTotals> jobsByPartitionList() {
    BoundedNames lists = new BoundedNames(jobs(), JobGroup::shownPartitions);
    return jobs().by(group -> lists.label(group.shownPartitions()));
  }

  Map<String, JobTotals> pendingByReason() {
    return jobs().where(JobGroup::isPending).by(group -> ReasonText.of(group.reason()));
  }

  /** For series of single jobs. Active jobs come first, then pending ones, then ended ones. */
  List<Job> listedJobs() {
    List<Job> listed = new ArrayList<>();
    for (Predicate<Job> next :
        List.<Predicate<Job>>of(
            JobLifecycle::isActive, JobLifecycle::isPending, JobLifecycle::isFinished)) {
      state.jobs().values().stream()
          .filter(next)
          .limit(MOST_LISTED_JOBS - listed.size())
          .forEach(listed::add);
    }
    return listed;
  }

  OccupiedNodes occupiedNodes() {
    return tallies.occupiedNodes(state, failures);
  }

  /** Including FUTURE nodes. */
  List<NodeFigures> definedNodes() {
    return tallies.nodes(state, failures);
  }

  /** Those that {@code sinfo} shows. */
  List<NodeFigures> nodes() {
    return definedNodes().stream().filter(node -> node.base() != NodeState.FUTURE).toList();
  }

  /** For every partition. */
  Map<String, List<NodeFigures>> byPartition(List<NodeFigures> nodes) {
    Map<String, List<NodeFigures>> all = new LinkedHashMap<>();
    state.partitions().keys().forEach(name -> all.put(name.value(), new ArrayList<>()));
    nodes.forEach(node -> node.partitions().forEach(name -> all.get(name).add(node)));
    return all;
  }

  List<LicenseInfo> licenses() {
    return LicenseAnswers.all(state, operator, failures).licenses();
  }

  List<ReservationInfo> reservations() {
    return ReservationAnswers.all(state, operator, null, failures).reservations();
  }

  List<AssociationShares> shares() {
    SharesResponse all = ShareAnswers.of(state, operator, SharesRequest.DEFAULT, failures);
    return Objects.requireNonNullElse(all.associations(), List.of());
  }

  static long count(List<NodeFigures> nodes, Predicate<NodeFigures> wanted) {
    return sum(nodes, node -> wanted.test(node) ? 1 : 0);
  }

  static long sum(List<NodeFigures> nodes, ToLongFunction<NodeFigures> value) {
    long sum = 0;
    for (NodeFigures node : nodes) {
      sum += value.applyAsLong(node);
    }
    return sum;
  }
}

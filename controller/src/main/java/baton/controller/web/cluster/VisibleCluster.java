package baton.controller.web.cluster;

import baton.controller.model.ClusterState;
import baton.controller.model.NodeName;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.flag.PartitionFlag;
import baton.controller.model.flag.PartitionStateFlag;
import baton.controller.query.PartitionAnswers;
import baton.controller.query.Requester;
import baton.controller.query.Visibility;
import baton.controller.query.tally.QueueGroup;
import baton.controller.rules.EmulatedRelease;
import baton.protocol.type.NoVal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The part of a census that one viewer may see. Made for one answer. */
public final class VisibleCluster {
  private final Census.Count count;
  private final ClusterState state;
  private final Requester requester;
  private final Visibility visibility;

  /** By place in the node order; null where the viewer sees no node. */
  private final List<NodeRow> rows = new ArrayList<>();

  VisibleCluster(Census.Count count, Requester requester) {
    this.count = count;
    this.state = count.state();
    this.requester = requester;
    this.visibility = new Visibility(state, requester);
    List<NodeName> names = state.order().names();
    for (int place = 0; place < names.size(); place++) {
      boolean shown = !visibility.nodesDenied() && visibility.shows(names.get(place));
      rows.add(shown ? count.nodes().at(place) : null);
    }
  }

  public ClusterSummary summary() {
    List<QueueGroup> jobs =
        count.jobs().stream().filter(group -> visibility.shows(group.example())).toList();
    return new ClusterSummary(
        state.config().clusterName(),
        EmulatedRelease.of(state.config()).label(),
        requester.now().getEpochSecond(),
        state.facts().ownership().name().toLowerCase(Locale.ROOT),
        summarize(IntStream.range(0, rows.size())),
        jobs.stream().map(this::counts).reduce(QueueSummary.NONE, QueueSummary::plus),
        visibility.partitionsDenied() ? null : partitionRows(jobs));
  }

  /** The nodes that match, without their partitions. */
  List<NodeRow> nodes(Optional<String> partition, Predicate<NodeRow> filter) {
    IntStream places =
        partition.isEmpty()
            ? IntStream.range(0, rows.size())
            : partitions(state, visibility).stream()
                .filter(one -> one.name().value().equals(partition.get()))
                .flatMapToInt(this::places);
    return at(places).filter(filter).toList();
  }

  List<NodeRow> withPartitions(List<NodeRow> nodes) {
    List<Partition> partitions = partitions(state, visibility);
    return nodes.stream().map(node -> withPartitions(state, partitions, node)).toList();
  }

  static NodeRow withPartitions(ClusterState state, List<Partition> partitions, NodeRow node) {
    NodeName name = NodeName.of(node.name());
    return node.in(
        partitions.stream()
            .map(Partition::name)
            .filter(partition -> state.has(partition, name))
            .map(PartitionName::value)
            .toList());
  }

  NodeGrid grid(Predicate<NodeRow> filter) {
    List<NodeRow> nodes = new ArrayList<>();
    int[] indexOfPlace = new int[rows.size()];
    for (int place = 0; place < rows.size(); place++) {
      boolean shown = rows.get(place) != null && filter.test(rows.get(place));
      indexOfPlace[place] = shown ? nodes.size() : -1;
      if (shown) {
        nodes.add(rows.get(place));
      }
    }
    List<NodeGrid.Members> groups = new ArrayList<>();
    BitSet rest = new BitSet();
    rest.set(0, nodes.size());
    for (Partition partition : partitions(state, visibility)) {
      List<Integer> members =
          places(partition).map(place -> indexOfPlace[place]).filter(i -> i >= 0).boxed().toList();
      members.forEach(rest::clear);
      groups.add(new NodeGrid.Members(partition.name().value(), members));
    }
    if (!rest.isEmpty()) {
      groups.add(new NodeGrid.Members(null, rest.stream().boxed().toList()));
    }
    return new NodeGrid(
        nodes.stream().map(NodeRow::name).toList(),
        nodes.stream().map(NodeRow::state).toList(),
        nodes.stream().map(node -> node.cpus().free()).toList(),
        nodes.stream().map(node -> node.gpus().free()).toList(),
        groups);
  }

  /** The partitions that a viewer may see, in the order of slurm.conf. */
  static List<Partition> partitions(ClusterState state, Visibility visibility) {
    return visibility.partitionsDenied()
        ? List.of()
        : PartitionAnswers.inOrder(state).stream().filter(visibility::shows).toList();
  }

  private List<PartitionRow> partitionRows(List<QueueGroup> jobs) {
    Map<PartitionName, QueueSummary> queues = new HashMap<>();
    for (QueueGroup group : jobs) {
      group.partitions().forEach(name -> queues.merge(name, counts(group), QueueSummary::plus));
    }
    return partitions(state, visibility).stream()
        .map(one -> row(one, queues.getOrDefault(one.name(), QueueSummary.NONE)))
        .toList();
  }

  private QueueSummary counts(QueueGroup group) {
    return QueueSummary.of(group, requester.now());
  }

  private PartitionRow row(Partition partition, QueueSummary jobs) {
    long minutes = partition.maxTimeMinutes();
    return new PartitionRow(
        partition.name().value(),
        PartitionStateFlag.stateName(partition.stateUp()).toLowerCase(Locale.ROOT),
        PartitionFlag.DEFAULT.isIn(partition.flags()),
        minutes >= NoVal.NO_VAL ? null : Duration.ofMinutes(minutes).toSeconds(),
        summarize(places(partition)),
        jobs);
  }

  private NodeSummary summarize(IntStream places) {
    return visibility.nodesDenied() ? null : NodeSummary.of(at(places).toList());
  }

  private IntStream places(Partition partition) {
    return state.groups().partitions().require(partition.name()).places().toBitSet().stream();
  }

  private Stream<NodeRow> at(IntStream places) {
    return places.mapToObj(rows::get).filter(Objects::nonNull);
  }
}

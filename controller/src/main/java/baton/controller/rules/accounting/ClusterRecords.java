package baton.controller.rules.accounting;

import baton.controller.model.ClusterState;
import baton.controller.model.Format;
import baton.controller.model.Holding;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.NodeOrder;
import baton.controller.model.NodeState;
import baton.controller.model.Reservation;
import baton.controller.model.TresKind;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.resource.Tres;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.node.NodeLifecycle;
import baton.controller.rules.node.NodeLists;
import baton.controller.rules.setting.StorageSettings;
import baton.controller.rules.tres.ConfiguredTres;
import baton.controller.rules.tres.NodeBilling;
import baton.controller.rules.tres.OtherTres;
import baton.controller.rules.tres.ReservedTres;
import baton.controller.rules.tres.TresId;
import baton.protocol.message.DbdClusterTres;
import baton.protocol.message.DbdNodeState;
import baton.protocol.message.DbdReservation;
import baton.protocol.message.TresRecord;
import baton.protocol.type.BasicTres;
import baton.protocol.type.Behaviour;
import baton.protocol.type.Uid;
import baton.protocol.type.WireTimes;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;

/**
 * What slurmdbd is told of the cluster, its nodes and reservations.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/plugins/accounting_storage/slurmdbd,
 * src/slurmctld/node_mgr.c.
 */
public final class ClusterRecords {
  private static final int IS_DOWN = 1;
  private static final int IS_UP = 2;
  private static final String GPUS = "gres/gpu";
  private static final List<String> USE_OF_GPUS = List.of("gres/gpumem", "gres/gpuutil");

  private ClusterRecords() {}

  /** The cluster as it is from now on. */
  public static DbdClusterTres cluster(ClusterState state, Instant now) {
    StringBuilder text = new StringBuilder();
    for (TresRecord one : tres(state)) {
      long count = one.id() == TresId.BILLING ? NodeBilling.in(state).ofCluster() : one.count();
      text.append(text.isEmpty() ? "" : ",").append(one.id()).append('=').append(count);
    }
    return DbdClusterTres.builder()
        .nodeList(NodeLists.text(state.order(), state.order().names()))
        .eventTime(now.getEpochSecond())
        .tres(text.toString())
        .build();
  }

  /**
   * What slurmdbd counts, with what the cluster has of it. Billing is given as CPUs: each node that
   * registers gets this list and reads only the names, while weights take a pass over all nodes.
   */
  public static List<TresRecord> tres(ClusterState state) {
    Tres all = ConfiguredTres.ofCluster(state);
    OtherTres others = OtherTres.all(state);
    return state.accounting().tres().stream()
        .map(kind ->
            TresRecord.builder()
                .id(kind.id())
                .type(kind.type())
                .name(kind.name())
                .count(count(all, others, kind))
                .build())
        .toList();
  }

  /** What AccountingStorageTRES names that slurmdbd does not count yet. */
  public static List<TresRecord> missingTres(ClusterState state) {
    List<TresRecord> missing = new ArrayList<>();
    for (String item : counted(state)) {
      int slash = item.indexOf('/');
      String type = slash < 0 ? item : item.substring(0, slash);
      String name = slash < 0 ? null : item.substring(slash + 1);
      if (!type.isEmpty() && state.accounting().tres(type, name).isEmpty()) {
        missing.add(TresRecord.builder().type(type).name(name).build());
      }
    }
    return missing;
  }

  /**
   * Those of slurmdbd's resources that this cluster counts. slurmdbd also lists those of other
   * clusters, and those that slurm.conf named earlier.
   */
  public static List<TresKind> counted(ClusterState state, List<TresKind> known) {
    Set<String> named = counted(state);
    named.addAll(BasicTres.NAMES);
    return known.stream()
        .filter(kind -> named.contains(OtherTres.name(kind).toLowerCase(Locale.ROOT)))
        .toList();
  }

  /** What AccountingStorageTRES names, in lower case; with GPUs, their memory and how busy. */
  public static Set<String> counted(ClusterState state) {
    Set<String> named = new TreeSet<>(StorageSettings.TRES.in(state.config()));
    if (named.contains(GPUS)
        && Behaviour.GPU_USE_IS_TRACKED.in(EmulatedRelease.of(state.config()))) {
      named.addAll(USE_OF_GPUS);
    }
    return named;
  }

  private static long count(Tres all, OtherTres others, TresKind kind) {
    return switch (kind.type().toLowerCase(Locale.ROOT)) {
      case "cpu", "billing" -> all.cpus();
      case "mem" -> all.memoryMiB();
      case "node" -> all.nodes();
      default -> others.of(kind.id());
    };
  }

  /** Where nodes stand in the list of the cluster's nodes, such as {@code 0-3,7}; null for none. */
  public static String indexes(ClusterState state, Collection<NodeName> nodes) {
    // Logs before format 5 counted in the node table, which ranks and dynamic nodes leave unsorted.
    NodeOrder order =
        state.facts().format().atLeast(Format.V5) ? state.order().asHostList() : state.order();
    String places = NodeLists.bits(order, nodes).ranges();
    return places.isEmpty() ? null : places;
  }

  /** True for a node that counts as lost: it is down, or drained and nobody is left there. */
  public static boolean isOut(ClusterState state, Node node) {
    boolean old = !state.facts().format().atLeast(Format.V5);
    return NodeLifecycle.isDown(node)
        || node.baseState() == NodeState.FUTURE
        || NodeLifecycle.has(node, NodeFlag.POWERED_DOWN)
        || (old && NodeLifecycle.hasAny(node, NodeFlag.FAIL, NodeFlag.POWERING_DOWN))
        || (NodeLifecycle.hasAny(node, NodeFlag.DRAIN, NodeFlag.FAIL) && !isUsed(state, node, old));
  }

  /**
   * @param old true before format 5, when a requeued job did not count while its node cleaned up
   */
  private static boolean isUsed(ClusterState state, Node node, boolean old) {
    for (Holding holding : state.holdingsOn(node.name())) {
      if (!old || !JobLifecycle.isPending(state.jobs().require(holding.jobId()))) {
        return true;
      }
    }
    return false;
  }

  /** A node is lost. */
  public static DbdNodeState down(ClusterState state, Node node, NodeBilling billing, Instant now) {
    return DbdNodeState.builder()
        .nodeList(node.name().value())
        .newState(IS_DOWN)
        .eventTime(now.getEpochSecond())
        .reason(node.reason())
        .reasonUserId(node.reasonUid())
        .state(node.baseState().value() | node.flags())
        .extra(node.extra())
        .tres(
            TresNumbers.ofNode(
                ConfiguredTres.ofNode(state, node.definition()),
                OtherTres.ofNodes(state.accounting(), List.of(node.definition())),
                billing.of(node.definition())))
        .build();
  }

  /** A node is back. */
  public static DbdNodeState up(Node node, Instant now) {
    return DbdNodeState.builder()
        .nodeList(node.name().value())
        .newState(IS_UP)
        .eventTime(now.getEpochSecond())
        .reasonUserId(Uid.of(0))
        .build();
  }

  /**
   * A reservation as it is.
   *
   * @param previousStart when its record began before it was changed; null for a new one
   */
  public static DbdReservation reservation(
      ClusterState state, Reservation reservation, Instant previousStart) {
    return DbdReservation.builder()
        .id(reservation.id())
        .name(reservation.name().value())
        .cluster(state.config().clusterName())
        .comment(reservation.comment())
        .flags(reservation.flags())
        .nodeList(NodeLists.text(state.order(), reservation.nodes()))
        .nodeIndexes(indexes(state, reservation.nodes()))
        .associations(ReservedAssociations.text(state, reservation))
        .startTime(WireTimes.seconds(startOfRecord(reservation)))
        .endTime(WireTimes.seconds(reservation.end()))
        .previousStartTime(WireTimes.seconds(previousStart))
        .tres(ReservedTres.of(state, reservation).byNumber())
        .build();
  }

  /**
   * A reservation is over. If it has begun by now it keeps its record, which ends now.
   *
   * @param now not null: without it slurmdbd forgets the record
   */
  public static DbdReservation reservationOver(
      ClusterState state, Reservation reservation, Instant now) {
    return reservation(state, reservation, now).toBuilder().endTime(WireTimes.seconds(now)).build();
  }

  /** When what the reservation is now began: a change while it is in force begins a record. */
  public static Instant startOfRecord(Reservation reservation) {
    return reservation.recordStart() == null ? reservation.start() : reservation.recordStart();
  }
}

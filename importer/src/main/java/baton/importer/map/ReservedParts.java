package baton.importer.map;

import baton.controller.model.Allocation;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.NodeOrder;
import baton.controller.model.NodeResources;
import baton.controller.model.Reservation;
import baton.controller.model.ReservedCores;
import baton.controller.model.resource.Resources;
import baton.controller.query.JobHoldings;
import baton.controller.query.WireGres;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.setting.Settings;
import baton.controller.rules.tres.ReservedTres;
import baton.protocol.message.GresJobState;
import baton.protocol.message.JobResources;
import baton.protocol.state.SavedReservation;
import baton.protocol.type.Behaviour;
import baton.protocol.type.NoVal;
import baton.protocol.type.Release;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Cores and generic resources of reservations that have not whole nodes. slurmctld keeps the cores
 * as those of a job, but has a place for each node of the cluster where a job's generic resources
 * have one for each of its own.
 */
final class ReservedParts {
  /** slurmctld's own flag: whole nodes are reserved. */
  static final long WHOLE_NODES = 0x4;

  private ReservedParts() {}

  static List<ReservedCores> take(SavedReservation saved, NodeOrder order, SavedGres gres) {
    JobResources held = saved.cores();
    boolean whole = (saved.controllerFlags() & WHOLE_NODES) != 0;
    if (whole || held.nodeCount() == NoVal.NO_VAL || held.nodeCount() == 0) {
      return List.of();
    }
    List<NodeName> names = NodeTable.nodes(held.nodeList(), order);
    int[] counts = Allocations.coreCounts(held, names.size());
    List<Integer> inUse = placesInUse(saved);
    List<Integer> places =
        inUse.size() == names.size() ? inUse : names.stream().map(order::indexOf).toList();
    List<ReservedCores> parts = new ArrayList<>();
    int first = 0;
    for (int i = 0; i < names.size(); i++) {
      Resources cores = Resources.ofCores(held.coreBitmap().part(first, counts[i]));
      parts.add(
          NodeResources.reserved(names.get(i), cores).toBuilder()
              .gres(gres.ofJob(saved.gresAllocated(), places.get(i)))
              .build());
      first += counts[i];
    }
    return Collections.unmodifiableList(parts);
  }

  /**
   * The places of the table at which it has generic resources. They tell where its nodes stood
   * better than the order does: a dynamic node that is deleted leaves its place empty.
   */
  private static List<Integer> placesInUse(SavedReservation saved) {
    Set<Integer> places = new TreeSet<>();
    for (GresJobState one : saved.gresAllocated()) {
      for (int i = 0; i < one.countPerNode().size(); i++) {
        if (one.countPerNode().get(i) != 0) {
          places.add(i);
        }
      }
    }
    return List.copyOf(places);
  }

  /** True if its generic resources were saved at other places than their nodes have now. */
  static boolean hasMoved(Reservation now, SavedReservation was, NodeOrder order) {
    Set<Integer> places = new HashSet<>();
    now.cores().forEach(part -> places.add(order.indexOf(part.node())));
    return !places.containsAll(placesInUse(was));
  }

  /** Writes the parts as slurmctld does. It deletes a reservation if a node's count is too high. */
  static void write(ClusterState state, Reservation now, SavedReservation.Builder saved) {
    Release release = EmulatedRelease.of(state.config());
    boolean countsThreads = Behaviour.RESERVED_CORES_ARE_SAVED_AS_THREADS.in(release);
    List<NodeAllocation> cores = new ArrayList<>();
    Map<NodeName, Resources> held = new HashMap<>();
    for (ReservedCores part : now.cores()) {
      Resources own = NodeResources.heldBy(part);
      NodeDefinition node = state.nodes().require(part.node()).definition();
      int ofNode =
          own.cores().cardinality() * (countsThreads ? Math.max(1, node.threadsPerCore()) : 1);
      cores.add(NodeResources.share(part.node(), new Resources(own.cores(), ofNode, 0)).build());
      held.put(part.node(), own);
    }
    List<NodeAllocation> everywhere = new ArrayList<>();
    for (NodeName name : state.order().names()) {
      everywhere.add(NodeResources.share(name, held.getOrDefault(name, Resources.NONE)).build());
    }
    // slurmctld looks there for nodes that come later, too
    int places = Settings.MAX_NODE_COUNT.in(state.config());
    NodeAllocation vacant = NodeResources.share(NodeName.of("vacant"), Resources.NONE).build();
    everywhere.addAll(Collections.nCopies(Math.max(0, places - everywhere.size()), vacant));
    Job likeIt =
        Job.builder()
            .partition(now.partition())
            .allocation(List.of(Allocation.builder().nodes(cores).build()))
            .build();
    ReservedTres tres = ReservedTres.of(state, now);
    saved
        .coreCount(tres.cores())
        .cores(JobHoldings.of(state, likeIt, release).toBuilder().cpuCount(tres.cpus()).build())
        .gresAllocated(WireGres.ofJob(Allocation.builder().nodes(everywhere).build()))
        .tres(tres.byNumber())
        .tresFormatted(tres.byName())
        .controllerFlags(saved.build().controllerFlags() & ~WHOLE_NODES);
  }
}

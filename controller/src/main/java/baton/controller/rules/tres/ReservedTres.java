package baton.controller.rules.tres;

import baton.controller.model.ClusterState;
import baton.controller.model.Format;
import baton.controller.model.Node;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.NodeResources;
import baton.controller.model.Reservation;
import baton.controller.model.ReservedCores;
import baton.controller.model.flag.SelectTypeParameter;
import baton.controller.model.resource.Licenses;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.gres.GresCounts;
import baton.controller.rules.node.NodeCapacity;
import baton.protocol.type.Behaviour;
import java.util.ArrayList;
import java.util.List;

/**
 * What a reservation has, counted: of all of its nodes, or of the parts that it has of them.
 *
 * @param cores cores
 * @param cpus CPUs
 * @param gres generic resources, if they are counted at all
 * @param licenses licences, likewise
 */
public record ReservedTres(long cores, long cpus, OtherTres gres, OtherTres licenses) {

  public static ReservedTres of(ClusterState state, Reservation reservation) {
    long cores = 0;
    long cpus = 0;
    boolean whole = reservation.cores().isEmpty();
    for (NodeName name : whole ? reservation.nodes() : List.<NodeName>of()) {
      NodeDefinition node = state.nodes().get(name).map(Node::definition).orElse(null);
      cores += node == null ? 0 : NodeResources.coreCount(node);
      cpus += node == null ? 0 : node.cpus();
    }
    for (ReservedCores part : reservation.cores()) {
      int own = NodeResources.heldBy(part).cores().cardinality();
      int each = state.nodes().get(part.node()).map(node -> cpusOfCore(state, node)).orElse(1);
      cores += own;
      cpus += (long) own * each;
    }
    return new ReservedTres(
        cores,
        cpus,
        OtherTres.of(
            state.accounting(),
            GresCounts.held(reservation.cores().stream().map(ReservedCores::gres).toList())),
        OtherTres.of(
            state.accounting(),
            reservation.licenses() == null
                ? Licenses.NONE
                : Licenses.parse(reservation.licenses()).orElse(Licenses.NONE)));
  }

  /**
   * A release that chooses cores as for a job counts the CPUs of that job. It asks for one thread
   * of each core, and under CR_CPU gets no more.
   */
  private static int cpusOfCore(ClusterState state, Node node) {
    // apply tells slurmdbd this count, and older logs must replay unchanged
    if (!state.facts().format().atLeast(Format.V5)
        || !Behaviour.RESERVATIONS_CHOOSE_AS_JOBS.in(EmulatedRelease.of(state.config()))) {
      return node.definition().threadsPerCore();
    }
    return SelectTypeParameter.CR_CPU.isIn(state.config().selectTypeParameters())
        ? 1
        : NodeCapacity.cpusOfCore(node.definition());
  }

  /** As clients show it: {@code cpu=4,gres/gpu=2}; null for nothing. */
  public String byName() {
    return text(true);
  }

  /** As slurmdbd is told of it: {@code 1=4,1001=2}; null for nothing. */
  public String byNumber() {
    return text(false);
  }

  private String text(boolean names) {
    List<String> all = new ArrayList<>();
    if (cpus > 0) {
      all.add((names ? "cpu" : TresId.CPU) + "=" + cpus);
    }
    all.addAll(list(gres, names));
    all.addAll(list(licenses, names));
    return all.isEmpty() ? null : String.join(",", all);
  }

  private static List<String> list(OtherTres others, boolean names) {
    List<String> all = new ArrayList<>();
    others
        .amounts()
        .forEach(
            (kind, count) -> all.add((names ? OtherTres.name(kind) : kind.id()) + "=" + count));
    return all;
  }
}

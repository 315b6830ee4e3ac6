package baton.controller.rules.gres;

import baton.controller.model.GresGroup;
import baton.controller.model.Node;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeGres;
import baton.controller.model.resource.Gres;
import baton.controller.model.resource.GresKind;
import baton.controller.model.resource.Resources;
import baton.protocol.type.BitString;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/**
 * RestrictedCoresPerGPU: cores near each GPU that jobs without GPUs do not get. No two GPUs have
 * one in common.
 *
 * <p>Source of the behaviour: 24.05-26.05 src/slurmctld/node_mgr.c and
 * src/plugins/select/cons_tres/gres_sock_list.c.
 *
 * @param kept by group of GPUs; empty if nothing is kept
 * @param fault why the node cannot keep them, as slurmctld words it; null if it can
 */
public record RestrictedCores(List<Kept> kept, String fault) {
  private static final RestrictedCores NONE = new RestrictedCores(List.of(), null);

  /**
   * Cores kept for GPUs that are near the same ones.
   *
   * @param type type of the GPUs; null for none
   * @param devices the GPUs, by their number on the node
   * @param cores for all of them together
   */
  public record Kept(String type, BitString devices, BitString cores) {}

  /** What a node keeps by what it has told of its GPUs. */
  public static RestrictedCores of(NodeDefinition node, List<NodeGres> gres) {
    int each = node.restrictedCoresPerGpu();
    if (each == 0) {
      return NONE;
    }
    NodeGres gpus =
        gres.stream().filter(one -> GresKind.isGpu(one.name())).findFirst().orElse(null);
    if (gpus == null || gpus.groups().stream().allMatch(group -> group.cores() == null)) {
      return failed(
          String.format(
              "RestrictedCoresPerGPU=%d but the gpus given don't have any topology on node %s.",
              each, node.name()));
    }
    BitSet taken = new BitSet();
    List<Kept> kept = new ArrayList<>();
    for (int i = 0; i < gpus.groups().size(); i++) {
      GresGroup group = gpus.groups().get(i);
      BitSet near = group.cores().toBitSet();
      near.andNot(taken);
      BitSet own = first(near, each * (int) group.count());
      if (own.cardinality() < each * group.count()) {
        return failed(
            String.format(
                "RestrictedCoresPerGPU: We can't restrict %d core(s) per gpu. GPU %s(%d) doesn't have"
                    + " access to that many unique cores (%d).",
                each, group.type() == null ? "(null)" : group.type(), i, own.cardinality()));
      }
      taken.or(own);
      kept.add(new Kept(group.type(), group.devices(), BitString.of(group.cores().size(), own)));
    }
    return new RestrictedCores(kept, null);
  }

  private static RestrictedCores failed(String fault) {
    return new RestrictedCores(List.of(), fault);
  }

  private static BitSet first(BitSet of, int count) {
    BitSet first = new BitSet();
    for (int i = of.nextSetBit(0);
        i >= 0 && first.cardinality() < count;
        i = of.nextSetBit(i + 1)) {
      first.set(i);
    }
    return first;
  }

  /** What of a node a job can use that may want GPUs, and does not get the whole node. */
  public static Resources open(Node node, Resources free, GresRequest asked) {
    int each = node.definition().restrictedCoresPerGpu();
    if (each == 0) {
      return free;
    }
    BitSet cores = free.cores().toBitSet();
    for (Kept group : of(node.definition(), node.gres()).kept()) {
      BitSet closed = group.cores().toBitSet();
      closed.and(cores);
      int open = each * (int) gpus(group, free.gres(), asked);
      // slurmctld, too, leaves the first ones out
      cores.andNot(first(closed, closed.cardinality() - open));
    }
    return free.withCores(BitString.of(free.cores().size(), cores));
  }

  /** How many of a group's GPUs the job may have at most. */
  private static long gpus(Kept group, Gres free, GresRequest asked) {
    long wanted = 0;
    for (GresNeed need : asked.needs()) {
      String type = need.kind().type();
      boolean meant = GresRequest.isForGpus(need) && (type == null || type.equals(group.type()));
      wanted += meant ? Math.max(need.perJob(), Math.max(need.perNode(), need.perSocket())) : 0;
    }
    long there = free.devices("gpu").and(group.devices()).cardinality();
    return Math.min(wanted, there);
  }
}

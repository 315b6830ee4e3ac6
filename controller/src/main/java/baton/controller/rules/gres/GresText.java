package baton.controller.rules.gres;

import baton.controller.model.Allocation;
import baton.controller.model.GresGroup;
import baton.controller.model.GresTypeCount;
import baton.controller.model.HeldGres;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeGres;
import baton.controller.model.resource.Gres;
import baton.controller.model.resource.GresAmount;
import baton.controller.model.resource.GresKind;
import baton.protocol.type.Behaviour;
import baton.protocol.type.BitString;
import baton.protocol.type.Release;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.StringJoiner;
import java.util.stream.IntStream;

/**
 * Generic resources as scontrol and sinfo show them.
 *
 * <p>Source of the format: 22.05 src/common/gres.c, src/slurmctld/gres_ctld.c, 23.02-26.05
 * src/interfaces/gres.c, src/stepmgr/gres_stepmgr.c.
 */
public final class GresText {
  private static final String UNITS = "KMGTP";
  private static final long UNIT = 1024;

  private GresText() {}

  /** What a node has: {@code gpu:a100:2(S:0),gpu:v100:2(S:1)}; null for nothing. */
  public static String ofNode(List<NodeGres> gres, NodeDefinition node, Release release) {
    boolean marked = Behaviour.UNCOUNTED_GRES_ARE_MARKED.in(release);
    StringJoiner text = new StringJoiner(",");
    for (NodeGres one : gres) {
      String uncounted = marked && one.uncounted() ? ":no_consume" : "";
      if (!one.groups().isEmpty()) {
        for (String type : types(one)) {
          text.add(
              new GresKind(one.name(), type)
                  + uncounted
                  + ":"
                  + scaled(countOf(one, type))
                  + sockets(one, type, node));
        }
      } else if (one.types().isEmpty()) {
        text.add(one.name() + uncounted + ":" + scaled(one.count()));
      } else {
        for (GresTypeCount type : one.types()) {
          text.add(one.name() + ":" + type.type() + uncounted + ":" + scaled(type.count()));
        }
      }
    }
    return text.length() == 0 ? null : text.toString();
  }

  /** The types of its groups, in order; null is one of them where a group has none. */
  private static Set<String> types(NodeGres gres) {
    Set<String> types = new LinkedHashSet<>();
    gres.groups().forEach(group -> types.add(group.type()));
    return types;
  }

  private static long countOf(NodeGres gres, String type) {
    return gres.groups().stream()
        .filter(group -> Objects.equals(group.type(), type))
        .mapToLong(GresGroup::count)
        .sum();
  }

  private static String scaled(long count) {
    long left = count;
    int unit = 0;
    while (left != 0 && left % UNIT == 0 && unit < UNITS.length()) {
      left /= UNIT;
      unit++;
    }
    return unit == 0 ? Long.toString(left) : left + UNITS.substring(unit - 1, unit);
  }

  private static String sockets(NodeGres gres, String type, NodeDefinition node) {
    BitString cores = BitString.EMPTY;
    for (GresGroup group : gres.groups()) {
      boolean meant = Objects.equals(group.type(), type) && group.cores() != null;
      cores = meant ? cores.or(group.cores()) : cores;
    }
    int each = node.coresPerSocket();
    BitString all = cores;
    int[] near =
        IntStream.range(0, node.sockets())
            .filter(socket -> all.cardinality(socket * each, (socket + 1) * each) > 0)
            .toArray();
    return near.length == 0 ? "" : "(S:" + BitString.ofIndices(node.sockets(), near).ranges() + ")";
  }

  /** What jobs use of a node: {@code gpu:a100:1(IDX:0)}; null for nothing to tell. */
  public static String used(
      List<NodeGres> gres, Collection<String> names, Gres used, Release release) {
    StringJoiner text = new StringJoiner(",");
    for (String name : names) {
      NodeGres one = gres.stream().filter(it -> it.name().equals(name)).findFirst().orElse(null);
      if (one != null) {
        used(one, used, release, text);
      } else if (Behaviour.MISSING_GRES_ARE_SHOWN.in(release)) {
        text.add(name + ":0");
      }
    }
    return text.length() == 0 ? null : text.toString();
  }

  private static void used(NodeGres one, Gres used, Release release, StringJoiner text) {
    if (!one.groups().isEmpty() && !one.uncounted()) {
      for (String type : types(one)) {
        text.add(usedDevices(one, type, used, release));
      }
      return;
    }
    List<String> types = one.types().stream().map(GresTypeCount::type).toList();
    for (String type : types.isEmpty() ? Arrays.asList((String) null) : types) {
      GresKind kind = new GresKind(one.name(), type);
      text.add(kind + ":" + (one.uncounted() ? 0 : used.of(kind).count()));
    }
  }

  private static String usedDevices(NodeGres one, String type, Gres used, Release release) {
    boolean unnamed = type == null && Behaviour.UNTYPED_GRES_ARE_NULL.in(release);
    String kind = new GresKind(one.name(), unnamed ? "(null)" : type).toString();
    BitString devices = BitString.EMPTY;
    long[] parts = new long[Math.toIntExact(one.deviceCount())];
    for (Map.Entry<GresKind, GresAmount> held : used.amounts().entrySet()) {
      if (held.getKey().name().equals(one.name())) {
        devices = devices.or(held.getValue().devices());
        for (int i = 0; i < Math.min(parts.length, held.getValue().perDevice().size()); i++) {
          parts[i] += held.getValue().perDevice().get(i);
        }
      }
    }
    if (GresKind.isShare(one.name()) && Behaviour.GRES_SHARES_ARE_SHOWN.in(release)) {
      BitString whole =
          Behaviour.SHARES_OF_HELD_GPUS_ARE_DASHES.in(release) ? heldGpus(used) : BitString.EMPTY;
      return kind + ":" + usedParts(one, type, parts, whole);
    }
    BitString own = BitString.EMPTY;
    for (GresGroup group : one.groups()) {
      own = Objects.equals(group.type(), type) ? own.or(group.devices()) : own;
    }
    BitString taken = own.and(devices);
    String which = taken.isEmpty() ? "N/A" : taken.ranges();
    return kind + ":" + taken.cardinality() + "(IDX:" + which + ")";
  }

  private static BitString heldGpus(Gres used) {
    return used.amounts().entrySet().stream()
        .filter(held -> GresKind.isGpu(held.getKey().name()))
        .map(held -> held.getValue().devices())
        .reduce(BitString.EMPTY, BitString::or);
  }

  /** The shares in use of each device; a dash for an otherwise unused one among {@code whole}. */
  private static String usedParts(NodeGres one, String type, long[] parts, BitString whole) {
    StringJoiner each = new StringJoiner(",");
    long sum = 0;
    for (GresGroup group : one.groups()) {
      if (Objects.equals(group.type(), type)) {
        long here = group.devices().indices().mapToLong(device -> parts[device]).sum();
        sum += here;
        boolean isTaken = here == 0 && !group.devices().and(whole).isEmpty();
        each.add((isTaken ? "-" : here) + "/" + group.count());
      }
    }
    return sum + "(" + each + ")";
  }

  /**
   * Whole nodes as select/linear shows them: with a count of 0 for the devices that the job lacks.
   *
   * @param nodes what each node of the allocation has
   */
  public static Allocation withUnheld(Allocation allocation, List<List<NodeGres>> nodes) {
    Set<String> names = new LinkedHashSet<>();
    nodes.stream()
        .flatMap(List::stream)
        .filter(one -> !one.groups().isEmpty() && !GresKind.isShare(one.name()))
        .filter(one -> !GresFlag.EXPLICIT.isIn(one.flags()))
        .forEach(one -> names.add(one.name()));
    List<NodeAllocation> shares = new ArrayList<>();
    for (int n = 0; n < allocation.nodes().size(); n++) {
      NodeAllocation share = allocation.nodes().get(n);
      List<HeldGres> shown = new ArrayList<>(share.gres());
      for (String name : names) {
        if (share.gres().stream().noneMatch(held -> held.name().equals(name))) {
          shown.addAll(noneOf(name, nodes.get(n)));
        }
      }
      shares.add(share.toBuilder().gres(shown).build());
    }
    return allocation.toBuilder().nodes(shares).build();
  }

  /** One entry for each type of the node's devices, or one without a type if it has none. */
  private static List<HeldGres> noneOf(String name, List<NodeGres> node) {
    HeldGres none = HeldGres.builder().name(name).count(0).build();
    List<HeldGres> byType =
        node.stream()
            .filter(one -> one.name().equals(name))
            .flatMap(one -> types(one).stream())
            .map(type -> none.toBuilder().type(type).devices(BitString.EMPTY).build())
            .toList();
    return byType.isEmpty() ? List.of(none) : byType;
  }

  /** All that a job has: {@code gpu:a100:4,gpu:v100:0}; null for nothing. */
  public static String total(Allocation allocation) {
    Map<GresKind, Long> totals =
        GresCounts.held(allocation.nodes().stream().map(NodeAllocation::gres).toList());
    StringJoiner text = new StringJoiner(",");
    totals.forEach((kind, count) -> text.add(kind + ":" + count));
    return text.length() == 0 ? null : text.toString();
  }

  /**
   * What it has on each node; null for nothing on one.
   *
   * @param nodes what each node of the allocation has
   */
  public static List<String> byNode(
      Allocation allocation, List<List<NodeGres>> nodes, Release release) {
    boolean parts = Behaviour.GRES_SHARES_ARE_SHOWN.in(release);
    List<String> texts = new ArrayList<>();
    for (int n = 0; n < allocation.nodes().size(); n++) {
      StringJoiner text = new StringJoiner(",");
      for (HeldGres held : allocation.nodes().get(n).gres()) {
        GresKind kind = new GresKind(held.name(), held.type());
        long count = held.count() == GresAmount.UNCOUNTED ? 0 : held.count();
        if (parts && !held.perDevice().isEmpty()) {
          text.add(kind + ":" + count + "(" + partsOf(held, nodes.get(n)) + ")");
        } else if (held.devices() != null) {
          text.add(kind + ":" + count + "(IDX:" + held.devices().ranges() + ")");
        } else if (held.count() != 0) {
          text.add(kind + "(CNT:" + count + ")");
        }
      }
      texts.add(text.length() == 0 ? null : text.toString());
    }
    return texts;
  }

  /** How much of each device: {@code 3/4,0/4}. */
  private static String partsOf(HeldGres held, List<NodeGres> node) {
    long[] all = new long[held.perDevice().size()];
    for (NodeGres one : node) {
      for (GresGroup group : one.name().equals(held.name()) ? one.groups() : List.<GresGroup>of()) {
        group.devices().indices().filter(i -> i < all.length).forEach(i -> all[i] = group.count());
      }
    }
    StringJoiner parts = new StringJoiner(",");
    for (int i = 0; i < all.length; i++) {
      parts.add(held.perDevice().get(i) + "/" + all[i]);
    }
    return parts.toString();
  }
}

package baton.controller.rules.gres;

import baton.controller.model.ClusterConfig;
import baton.controller.model.GresGroup;
import baton.controller.model.GresLine;
import baton.controller.model.GresTypeCount;
import baton.controller.model.Node;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeGres;
import baton.controller.model.NodeRegistration;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.resource.GresKind;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.node.NodeLifecycle;
import baton.protocol.type.Behaviour;
import baton.protocol.type.BitString;
import baton.protocol.type.Longs;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * What jobs may have of a node's generic resources: what slurm.conf promises, as far as the node's
 * registration bears it out.
 *
 * <p>Source of the behaviour: 22.05 src/common/gres.c, 23.02-26.05 src/interfaces/gres.c.
 */
public final class GresInventory {
  static final int MOST_DEVICES = 1024;

  private final ClusterConfig config;
  private final NodeDefinition node;
  private final List<GresLine> found;
  private final int sockets;
  private final int coresPerSocket;
  private String fault;

  /**
   * What there is.
   *
   * @param gres by resource
   * @param fault the first thing wrong, as slurmctld words it; null if nothing is
   */
  public record Taken(List<NodeGres> gres, String fault) {}

  private GresInventory(
      ClusterConfig config, NodeDefinition node, List<GresLine> found, NodeRegistration layout) {
    this.config = config;
    this.node = node;
    this.found = found;
    boolean reported = layout != null && layout.sockets() > 0 && layout.coresPerSocket() > 0;
    this.sockets = reported ? layout.sockets() : node.sockets();
    this.coresPerSocket = reported ? layout.coresPerSocket() : node.coresPerSocket();
  }

  /** As it stands, by slurm.conf and what the node told last. */
  public static Taken of(ClusterConfig config, Node node, GresInUse inUse) {
    return taken(config, node, inUse, isBelieved(node) ? node.definition() : null, null);
  }

  /** The same for a node that has just registered, with its sockets as it reports them. */
  public static Taken reported(ClusterConfig config, Node node, GresInUse inUse) {
    return taken(config, node, inUse, null, node.registration().getFirst());
  }

  /**
   * The same as {@link #of}, but any powered-down node that has never registered is believed, as a
   * cloud node is: it cannot register before a job wakes it.
   */
  public static Taken expected(ClusterConfig config, Node node, GresInUse inUse) {
    boolean believed = isBelieved(node) || isOffAndUnheard(node);
    return taken(config, node, inUse, believed ? CloudGres.checked(node.definition()) : null, null);
  }

  /**
   * @param believed what the node counts as having until it registers; null if only a promise
   * @param layout has the sockets that devices' cores must match; null for those of slurm.conf
   */
  private static Taken taken(
      ClusterConfig config,
      Node node,
      GresInUse inUse,
      NodeDefinition believed,
      NodeRegistration layout) {
    NodeDefinition defined = node.definition();
    boolean told = !node.registration().isEmpty();
    if (defined.gres() == null) {
      return new Taken(List.of(), told ? RestrictedCores.of(defined, List.of()).fault() : null);
    }
    List<GresLine> found = believed == null ? List.of() : CloudGres.of(config, believed);
    found = told ? node.registration().get(0).gres() : found;
    GresInventory inventory = new GresInventory(config, defined, found, layout);
    List<NodeGres> all = new ArrayList<>();
    for (String name : ConfiguredGres.names(config)) {
      NodeGres now = told || believed != null ? inventory.take(name) : inventory.promised(name);
      NodeGres kept = inventory.unlessUsed(name, now, node, inUse);
      if (kept != null) {
        all.add(kept);
      }
    }
    if (told) {
      String restricted = RestrictedCores.of(defined, all).fault();
      inventory.fault = restricted == null ? inventory.fault : restricted;
    }
    return new Taken(all, inventory.fault);
  }

  /** The resources that the cluster knows, in slurmctld's order. */
  public static List<String> names(ClusterConfig config) {
    return ConfiguredGres.names(config);
  }

  /**
   * Whether a node has told of its devices since it was started, imported, or upgraded from a
   * release that kept no record of them: before, jobs cannot be given any.
   */
  public static boolean isTold(Node node) {
    return node.gres().isEmpty()
        || isBelieved(node)
        || (isOffAndUnheard(node) && node.gres().stream().noneMatch(GresInventory::lacksDevices))
        || node.registration().stream().anyMatch(told -> !told.gres().isEmpty());
  }

  private static boolean isOffAndUnheard(Node node) {
    return node.registration().isEmpty() && NodeLifecycle.isOff(node);
  }

  /** GPUs that are only counted, as older formats leave them: a job would get no device. */
  private static boolean lacksDevices(NodeGres gres) {
    return GresKind.isGpu(gres.name()) && gres.deviceCount() == 0;
  }

  /**
   * The same node as if it had told of all that slurm.conf promises: for who judges a cluster that
   * others run, and hears no node.
   */
  public static Node believed(ClusterConfig config, Node node) {
    if (node.definition().gres() == null || !node.registration().isEmpty()) {
      return node;
    }
    List<GresLine> lines = CloudGres.of(config, CloudGres.checked(node.definition()));
    NodeRegistration told = NodeRegistration.builder().node(node.name()).gres(lines).build();
    Node registered = node.toBuilder().registration(List.of(told)).build();
    return registered.toBuilder().gres(of(config, registered, GresInUse.NOTHING).gres()).build();
  }

  /** Whether a node has never been there: it is started for jobs that want what it is to have. */
  private static boolean isBelieved(Node node) {
    return node.registration().isEmpty() && NodeLifecycle.has(node, NodeFlag.CLOUD);
  }

  /** Whether a node may be given this instead, by hand: all of its devices, or none. */
  public static boolean mayBecome(Node node, String gres) {
    for (NodeGres one : node.gres()) {
      long count = ConfiguredGres.of(gres, one.name()).count();
      if (one.deviceCount() > 0 && count != 0 && count != one.count()) {
        return false;
      }
    }
    return true;
  }

  /** Before the node has registered: what slurm.conf says. */
  private NodeGres promised(String name) {
    ConfiguredGres configured = ConfiguredGres.of(node.gres(), name);
    return configured.count() == 0
        ? null
        : counted(name, configured, configured.types(), 0).build();
  }

  private NodeGres unlessUsed(String name, NodeGres now, Node before, GresInUse inUse) {
    NodeGres old =
        before.gres().stream().filter(one -> one.name().equals(name)).findFirst().orElse(null);
    if (!inUse.forbids(name, old, now, node.gres())) {
      return now;
    }
    if (old != null
        && now != null
        && old.count() == now.count()
        && old.deviceCount() == now.deviceCount()) {
      return old; // only its type is new, which is no fault of the node
    }
    blame(
        String.format(
            "gres/%s count changed and jobs are using them (%d != %d)",
            name, old == null ? 0 : old.count(), now == null ? 0 : now.count()));
    return old;
  }

  /** The first fault is told. */
  private void blame(String text) {
    fault = fault == null ? text : fault;
  }

  private NodeGres take(String name) {
    ConfiguredGres configured = ConfiguredGres.of(node.gres(), name);
    List<GresLine> lines = found.stream().filter(line -> name.equals(line.name())).toList();
    long there = lines.stream().mapToLong(GresLine::count).sum();
    if (there < configured.count()) {
      blame(
          String.format(
              "gres/%s count reported lower than configured (%d < %d)",
              name, there, configured.count()));
    }
    if (configured.count() == 0) {
      return null;
    }
    long flags = lines.stream().mapToLong(GresLine::flags).reduce(0, (one, other) -> one | other);
    boolean files = GresFlag.HAS_FILE.isIn(flags);
    boolean shares = GresKind.isShare(name);
    long devices = shares ? lines.size() : Math.min(there, configured.count());
    devices = files ? Math.min(devices, MOST_DEVICES) : 0;
    Map<String, Long> types = new LinkedHashMap<>(configured.types());
    if (!files && GresFlag.HAS_TYPE.isIn(flags)) {
      lines.stream()
          .filter(line -> line.type() != null)
          .forEach(line -> types.put(line.type(), line.count()));
    }
    NodeGres.Builder taken = counted(name, configured, types, flags).deviceCount(devices);
    if (devices > 0 && (isGrouped(lines) || isShared(name))) {
      List<GresGroup> groups = groups(name, lines, (int) devices);
      taken.groups(checked(name, configured.types(), groups)).links(links(lines, (int) devices));
    }
    return taken.build();
  }

  private NodeGres.Builder counted(
      String name, ConfiguredGres configured, Map<String, Long> types, long flags) {
    return NodeGres.builder()
        .name(name)
        .flags(flags)
        .uncounted(configured.uncounted())
        .count(configured.count())
        .types(
            types.entrySet().stream()
                .map(
                    one -> GresTypeCount.builder().type(one.getKey()).count(one.getValue()).build())
                .toList());
  }

  private static boolean isGrouped(List<GresLine> lines) {
    return lines.stream().anyMatch(line -> line.cores() != null || line.type() != null);
  }

  /** GPUs of which this node gives out parts, too. */
  private boolean isShared(String name) {
    return GresKind.isShare(name)
        || (GresKind.isGpu(name)
            && ConfiguredGres.names(config).stream()
                .anyMatch(other ->
                    GresKind.isShare(other) && ConfiguredGres.of(node.gres(), other).count() > 0));
  }

  private List<GresGroup> groups(String name, List<GresLine> lines, int devices) {
    int cores = node.sockets() * node.coresPerSocket();
    boolean bound = lines.stream().anyMatch(line -> line.cores() != null);
    List<GresGroup> groups = new ArrayList<>();
    int next = 0;
    for (GresLine line : lines) {
      BitSet own = new BitSet();
      int here = GresKind.isShare(name) ? 1 : (int) Math.min(line.count(), devices - next);
      own.set(next, Math.max(next, Math.min(devices, next + here)));
      next += Math.max(0, here);
      BitString near = line.cores() == null ? null : cores(name, line.cores(), cores);
      groups.add(
          GresGroup.builder()
              .type(line.type())
              .count(line.count())
              .devices(BitString.of(devices, own))
              .cores(near == null && bound ? BitString.full(cores) : near)
              .build());
    }
    return groups;
  }

  /** Cores near a device; from 24.11 on they must be whole sockets. */
  private BitString cores(String name, String text, int count) {
    BitSet cores = new BitSet();
    for (String range : text.split(",", -1)) {
      String[] ends = range.trim().split("-", -1);
      if (ends.length > 2
          || !ends[0].matches("[0-9]{1,6}")
          || !ends[ends.length - 1].matches("[0-9]{1,6}")) {
        return null;
      }
      int first = Integer.parseInt(ends[0]);
      int last = Integer.parseInt(ends[ends.length - 1]);
      if (first > last || last >= count) {
        return null;
      }
      cores.set(first, last + 1);
    }
    int socket = coresPerSocket;
    if (Behaviour.GRES_CORES_ARE_WHOLE_SOCKETS.in(EmulatedRelease.of(config))) {
      for (int i = 0; i < sockets; i++) {
        int here = cores.get(i * socket, (i + 1) * socket).cardinality();
        if (here != 0 && here != socket) {
          blame(
              String.format(
                  "gres/%s GRES core specification %s for node %s doesn't match socket boundaries."
                      + " (Socket %d is cores %d-%d)",
                  name, text, node.name(), i, i * socket, (i + 1) * socket - 1));
        }
      }
    }
    return BitString.of(count, cores);
  }

  /** No more of a type than slurm.conf says; less is a fault. */
  private List<GresGroup> checked(String name, Map<String, Long> types, List<GresGroup> groups) {
    List<GresGroup> kept = new ArrayList<>(groups);
    for (Map.Entry<String, Long> type : types.entrySet()) {
      long left = type.getValue();
      for (int i = 0; i < kept.size(); i++) {
        GresGroup group = kept.get(i);
        if (Objects.equals(group.type(), type.getKey())) {
          long here = Math.min(group.count(), left);
          kept.set(i, group.toBuilder().count(here).build());
          left -= here;
        }
      }
      if (left > 0 && groups.size() > 1) {
        blame(
            String.format(
                "gres/%s:%s count too low (%d < %d)",
                name, type.getKey(), type.getValue() - left, type.getValue()));
      }
    }
    if (!types.isEmpty() && Behaviour.GRES_TYPES_MUST_BE_KNOWN.in(EmulatedRelease.of(config))) {
      for (GresGroup group : kept) {
        if (!types.containsKey(group.type())) {
          blame(String.format("gres/%s type (%s) reported but not configured", name, group.type()));
        }
      }
    }
    return kept;
  }

  private static Longs links(List<GresLine> lines, int devices) {
    if (lines.stream().allMatch(line -> line.links() == null)) {
      return Longs.EMPTY;
    }
    long[] links = new long[devices * devices];
    int device = 0;
    for (GresLine line : lines) {
      for (int i = 0; i < line.count() && device < devices; i++) {
        String[] numbers = line.links() == null ? new String[0] : line.links().split(",", -1);
        for (int other = 0; other < Math.min(devices, numbers.length); other++) {
          // the device itself has a number below nothing
          boolean linked = numbers[other].matches("[0-9]{1,6}");
          links[device * devices + other] = linked ? Long.parseLong(numbers[other]) : 0;
        }
        device++;
      }
    }
    return Longs.owning(links);
  }
}

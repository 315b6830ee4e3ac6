package baton.controller.query;

import baton.controller.model.Allocation;
import baton.controller.model.HeldGres;
import baton.controller.model.Job;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeName;
import baton.controller.model.Step;
import baton.controller.model.StepShare;
import baton.controller.model.resource.GresAmount;
import baton.controller.model.resource.GresKind;
import baton.controller.rules.gres.GresRequest;
import baton.protocol.message.GresJobState;
import baton.protocol.message.GresNodeBits;
import baton.protocol.message.GresPerDevice;
import baton.protocol.message.GresPrep;
import baton.protocol.message.GresResourceLayout;
import baton.protocol.message.GresStepState;
import baton.protocol.type.Behaviour;
import baton.protocol.type.BitString;
import baton.protocol.type.Longs;
import baton.protocol.type.Release;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The generic resources that a job or a step holds, as nodes are told of them: kind by kind, with a
 * place for each node of the job.
 *
 * <p>Source of the format: 22.05 src/common/gres.c, 23.02-26.05 src/interfaces/gres.c.
 */
public final class WireGres {
  private static final int BITS_OF_BYTE = 8;
  private static final int BITS_OF_WORD = 32;

  private WireGres() {}

  /** The number by which programs know a resource or a type: its letters, added up four by four. */
  public static long id(String name) {
    long id = 0;
    for (int i = 0; name != null && i < name.length(); i++) {
      id += (long) name.charAt(i) << (i * BITS_OF_BYTE % BITS_OF_WORD);
    }
    return id & 0xffffffffL;
  }

  /** Whether what is held was given for this. */
  public static boolean isMeant(GresKind asked, GresJobState held) {
    return id(asked.name()) == held.pluginId()
        && (asked.type() == null || asked.type().equals(held.typeName()));
  }

  /** What somebody holds of one kind, node by node; null on a node without. */
  private record Row(GresKind kind, List<HeldGres> byNode) {
    long total() {
      long total = 0;
      for (HeldGres held : byNode) {
        if (held != null && held.count() == GresAmount.UNCOUNTED) {
          return GresAmount.UNCOUNTED;
        }
        total += held == null ? 0 : held.count();
      }
      return total;
    }

    BitString nodes() {
      BitSet used = new BitSet();
      for (int n = 0; n < byNode.size(); n++) {
        used.set(n, byNode.get(n) != null);
      }
      return BitString.of(byNode.size(), used);
    }

    Longs counts() {
      return Longs.owning(
          byNode.stream().mapToLong(held -> held == null ? 0 : held.count()).toArray());
    }

    List<GresNodeBits> bits() {
      return byNode.stream()
          .map(held -> GresNodeBits.builder().bits(held == null ? null : held.devices()).build())
          .toList();
    }

    List<GresPerDevice> perDevice() {
      return byNode.stream()
          .map(held ->
              held == null || held.perDevice().isEmpty()
                  ? GresPerDevice.builder().build()
                  : GresPerDevice.builder().present(true).counts(held.perDevice()).build())
          .toList();
    }
  }

  private static List<Row> rows(List<List<HeldGres>> byNode) {
    Map<GresKind, List<HeldGres>> rows = new LinkedHashMap<>();
    for (int n = 0; n < byNode.size(); n++) {
      for (HeldGres held : byNode.get(n)) {
        GresKind kind = new GresKind(held.name(), held.type());
        rows.computeIfAbsent(kind, key -> nothing(byNode.size())).set(n, held);
      }
    }
    List<Row> all = new ArrayList<>();
    rows.forEach((kind, held) -> all.add(new Row(kind, held)));
    return all;
  }

  private static List<HeldGres> nothing(int nodes) {
    List<HeldGres> none = new ArrayList<>(nodes);
    for (int n = 0; n < nodes; n++) {
      none.add(null);
    }
    return none;
  }

  private static List<Row> rows(Allocation allocation) {
    return rows(allocation.nodes().stream().map(NodeAllocation::gres).toList());
  }

  /** What a job holds. */
  public static List<GresJobState> ofJob(Allocation allocation) {
    List<GresJobState> all = new ArrayList<>();
    for (Row row : rows(allocation)) {
      int nodes = row.byNode().size();
      all.add(
          GresJobState.builder()
              .pluginId(id(row.kind().name()))
              .tasksPerGres(0)
              .totalGres(row.total())
              .typeName(row.kind().type())
              .nodeCount(nodes)
              .hasCountPerNode(true)
              .countPerNode(row.counts())
              .hasBitsPerNode(true)
              .bitsPerNode(row.bits())
              .perDevice(row.perDevice())
              .stepPerDevice(nonePerDevice(nodes))
              .build());
    }
    return all;
  }

  /** For each node of a job, every kind that the job holds anywhere. */
  static Map<NodeName, List<GresResourceLayout>> layouts(Allocation allocation) {
    Map<NodeName, List<GresResourceLayout>> byNode = new HashMap<>();
    for (Row row : rows(allocation)) {
      for (int n = 0; n < row.byNode().size(); n++) {
        HeldGres held = row.byNode().get(n);
        BitString devices = held == null ? null : held.devices();
        byNode
            .computeIfAbsent(allocation.nodes().get(n).node(), node -> new ArrayList<>())
            .add(
                GresResourceLayout.builder()
                    .gresName(row.kind().name())
                    .gresType(row.kind().type())
                    .count(held == null ? 0 : held.count())
                    .hasIndexes(devices != null)
                    .indexes(devices)
                    .build());
      }
    }
    return byNode;
  }

  private static List<GresPerDevice> nonePerDevice(int nodes) {
    return Collections.nCopies(nodes, GresPerDevice.builder().build());
  }

  /** What a step holds, with a place for each node of its job. */
  public static List<GresStepState> ofStep(Allocation allocation, Step step) {
    Map<String, List<HeldGres>> own = new LinkedHashMap<>();
    for (StepShare share : step.shares()) {
      own.put(share.node().value(), share.gres());
    }
    List<List<HeldGres>> byNode = new ArrayList<>();
    for (NodeAllocation share : allocation.nodes()) {
      byNode.add(own.getOrDefault(share.node().value(), List.of()));
    }
    List<GresStepState> all = new ArrayList<>();
    for (Row row : rows(byNode)) {
      all.add(
          GresStepState.builder()
              .pluginId(id(row.kind().name()))
              .totalGres(row.total())
              .typeName(row.kind().type())
              .nodeCount(byNode.size())
              .nodesInUse(row.nodes())
              .hasCountPerNode(true)
              .countPerNode(row.counts())
              .hasBitsPerNode(true)
              .bitsPerNode(row.bits())
              .perDevice(row.perDevice())
              .build());
    }
    return all;
  }

  /**
   * What prologs and epilogs may know: up to 23.11 by what the job asked for, later by the types
   * that it got. Only devices have a plugin that tells them.
   */
  public static List<GresPrep> forScripts(Job job, Release release) {
    if (job.allocation().isEmpty()) {
      return List.of();
    }
    List<Row> held = rows(job.allocation().get(0));
    if (Behaviour.PROLOGS_KNOW_GRES_TYPES.in(release)) {
      return held.stream()
          .filter(row -> isTold(row.kind()))
          .map(row -> prep(row.kind(), List.of(row)))
          .toList();
    }
    Set<GresKind> asked = new LinkedHashSet<>();
    GresRequest.of(job.request()).needs().forEach(need -> asked.add(need.kind()));
    List<GresPrep> all = new ArrayList<>();
    for (GresKind kind : asked) {
      Predicate<Row> meant = row -> kind.includes(row.kind());
      if (isTold(kind)) {
        all.add(prep(kind, held.stream().filter(meant).toList()));
      }
    }
    return Collections.unmodifiableList(all);
  }

  private static boolean isTold(GresKind kind) {
    return GresKind.isGpu(kind.name()) || GresKind.isShare(kind.name());
  }

  private static GresPrep prep(GresKind kind, List<Row> rows) {
    int nodes = rows.isEmpty() ? 0 : rows.get(0).byNode().size();
    long[] counts = new long[nodes];
    List<GresNodeBits> bits = new ArrayList<>();
    for (int n = 0; n < nodes; n++) {
      BitString devices = null;
      for (Row row : rows) {
        HeldGres held = row.byNode().get(n);
        counts[n] += held == null ? 0 : held.count();
        if (held != null && held.devices() != null) {
          devices = devices == null ? held.devices() : devices.or(held.devices());
        }
      }
      bits.add(GresNodeBits.builder().bits(devices).build());
    }
    return GresPrep.builder()
        .pluginId(id(kind.name()))
        .nodeCount(nodes)
        .hasCountPerNode(true)
        .countPerNode(Longs.owning(counts))
        .hasBitsPerNode(true)
        .bitsPerNode(bits)
        .build();
  }
}

package baton.importer.map;

import baton.controller.model.ClusterConfig;
import baton.controller.model.HeldGres;
import baton.controller.model.Node;
import baton.controller.model.NodeAllocation;
import baton.controller.model.resource.GresKind;
import baton.controller.query.WireGres;
import baton.controller.rules.gres.ChangedGres;
import baton.controller.rules.gres.GresInUse;
import baton.controller.rules.gres.GresInventory;
import baton.controller.rules.node.NodeLifecycle;
import baton.protocol.message.GresJobState;
import baton.protocol.message.GresNodeBits;
import baton.protocol.message.GresPerDevice;
import baton.protocol.message.GresStepState;
import baton.protocol.state.GresNodeState;
import baton.protocol.state.SavedJob;
import baton.protocol.state.SavedNode;
import baton.protocol.type.BitString;
import baton.protocol.type.Longs;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.ToLongFunction;
import java.util.regex.Pattern;

/**
 * The devices that jobs and steps hold, as slurmctld saved them: by the number of a resource, with
 * a place for each node of the job. And what nodes have.
 */
final class SavedGres {
  private static final Pattern DEFAULT_OF_GPUS = Pattern.compile("(gres[:/])?gpu:[1-9][0-9]*");

  private final Map<Long, String> names = new HashMap<>();

  SavedGres(ClusterConfig config) {
    GresInventory.names(config).forEach(name -> names.put(WireGres.id(name), name));
  }

  /**
   * A node of slurm.conf as {@code scontrol update Gres=} would have left it under Baton. A
   * resource of which nothing was saved stays as slurm.conf has it.
   */
  static Node ofNode(SavedNode saved, Node node, ClusterConfig config) {
    String gres = node.definition().gres();
    for (String name : GresInventory.names(config)) {
      for (GresNodeState one : saved.gresState()) {
        // NO_VAL64 is below 0
        if (one.pluginId() == WireGres.id(name) && one.available() >= 0) {
          boolean devices = one.bitCount() > 0;
          gres =
              ChangedGres.of(
                  gres, new ChangedGres.Kept(name, one.available(), devices, saved.gres()));
        }
      }
    }
    if (Objects.equals(gres, node.definition().gres()) && !NodeLifecycle.isOff(node)) {
      return node;
    }
    Node changed =
        node.toBuilder().definition(node.definition().toBuilder().gres(gres).build()).build();
    return changed.toBuilder()
        .gres(GresInventory.expected(config, changed, GresInUse.NOTHING).gres())
        .build();
  }

  /** What a job holds of its node at this place. */
  List<HeldGres> ofJob(List<GresJobState> allocated, int place) {
    List<HeldGres> all = new ArrayList<>();
    for (GresJobState one : allocated) {
      String name = names.get(one.pluginId());
      if (name == null) {
        continue;
      }
      HeldGres held =
          held(
              name,
              one.typeName(),
              count(one.countPerNode(), place),
              bits(one.bitsPerNode(), place),
              perDevice(one.perDevice(), place));
      if (held.count() != 0 || held.devices() != null) {
        all.add(held);
      }
    }
    return all;
  }

  /**
   * What a step has there.
   *
   * @param ofJob what its job holds of the node: up to 23.11 types are not saved of steps
   */
  List<HeldGres> ofStep(List<GresStepState> allocated, int place, NodeAllocation ofJob) {
    List<HeldGres> all = new ArrayList<>();
    for (GresStepState one : allocated) {
      String name = names.get(one.pluginId());
      long count = count(one.countPerNode(), place);
      BitString bits = bits(one.bitsPerNode(), place);
      if (name != null && count != 0) {
        String type = one.typeName() == null ? type(ofJob, name, bits) : one.typeName();
        all.add(held(name, type, count, bits, perDevice(one.perDevice(), place)));
      }
    }
    return all;
  }

  private static String type(NodeAllocation ofJob, String name, BitString devices) {
    for (HeldGres held : ofJob.gres()) {
      boolean has =
          devices == null || (held.devices() != null && held.devices().intersects(devices));
      if (held.name().equals(name) && has && held.count() != 0) {
        return held.type();
      }
    }
    return null;
  }

  /** Up to 23.02 a job has parts of one device of a node, and it is not said how much. */
  private static HeldGres held(
      String name, String type, long count, BitString devices, Longs perDevice) {
    Longs parts = perDevice;
    if (GresKind.isShare(name) && parts.isEmpty() && devices != null && !devices.isEmpty()) {
      long[] own = new long[devices.size()];
      own[devices.toBitSet().nextSetBit(0)] = count;
      parts = Longs.owning(own);
    }
    return HeldGres.builder()
        .name(name)
        .type(type)
        .count(count)
        .devices(devices)
        .perDevice(parts)
        .build();
  }

  private static long count(Longs counts, int place) {
    return place < counts.size() ? counts.get(place) : 0;
  }

  private static BitString bits(List<GresNodeBits> bits, int place) {
    return place < bits.size() ? bits.get(place).bits() : null;
  }

  private static Longs perDevice(List<GresPerDevice> perDevice, int place) {
    boolean told = place < perDevice.size() && perDevice.get(place).present();
    return told ? perDevice.get(place).counts() : Longs.EMPTY;
  }

  /** The CPUs for each device that a job has asked for; null for none. */
  static String cpusAsked(SavedJob job) {
    return unlessDefault(job, job.cpusPerTres(), GresJobState::cpusPerGres);
  }

  /** The memory for each device that a job has asked for; null for none. */
  static String memoryAsked(SavedJob job) {
    return unlessDefault(job, job.memoryPerTres(), GresJobState::memoryPerGresMib);
  }

  /**
   * slurmctld writes DefCpuPerGPU and DefMemPerGPU of the partition that it tried last into a job's
   * text. The job's own value stands in its list of resources too.
   */
  private static String unlessDefault(SavedJob job, String text, ToLongFunction<GresJobState> own) {
    List<GresJobState> gpus =
        job.gresRequested().stream().filter(one -> one.pluginId() == WireGres.id("gpu")).toList();
    boolean isDefault =
        text != null
            && DEFAULT_OF_GPUS.matcher(text).matches()
            && !gpus.isEmpty()
            && gpus.stream().allMatch(one -> own.applyAsLong(one) == 0);
    return isDefault ? null : text;
  }

  /** True if two jobs asked for the same generic resources in the same words. */
  static boolean asksTheSame(SavedJob one, SavedJob other) {
    return Objects.equals(one.tresPerJob(), other.tresPerJob())
        && Objects.equals(one.tresPerNode(), other.tresPerNode())
        && Objects.equals(one.tresPerSocket(), other.tresPerSocket())
        && Objects.equals(one.tresPerTask(), other.tresPerTask())
        && Objects.equals(one.cpusPerTres(), other.cpusPerTres())
        && Objects.equals(one.memoryPerTres(), other.memoryPerTres());
  }
}

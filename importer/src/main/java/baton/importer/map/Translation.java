package baton.importer.map;

import baton.controller.model.ClusterState;
import baton.controller.model.Node;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.NodeTotals;
import baton.controller.model.resource.GresKind;
import baton.controller.query.WireGres;
import baton.controller.rules.SelectPlugin;
import baton.controller.rules.gres.GresCounts;
import baton.protocol.message.GresJobState;
import baton.protocol.message.GresPerDevice;
import baton.protocol.message.GresStepState;
import baton.protocol.message.JobResources;
import baton.protocol.state.GresNodeState;
import baton.protocol.state.SavedJob;
import baton.protocol.state.SavedJobDetails;
import baton.protocol.state.SavedNode;
import baton.protocol.state.SavedPartition;
import baton.protocol.state.SavedStep;
import baton.protocol.type.Behaviour;
import baton.protocol.type.BitString;
import baton.protocol.type.NoVal;
import baton.protocol.type.Release;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Records of one release in the form of another. What the other lacks its encoder leaves out; here
 * stands what it has beside that, and would have derived when it saved the same thing.
 */
final class Translation {
  private static final int DETAILS_MARK = 0xdddd;
  private static final long NO_SWITCH = 100;
  private static final long NARROW_FLAGS = 0xffff;

  private final ClusterState state;
  private final Release from;
  private final Release to;

  /**
   * @param from the release that saved
   * @param to the release that is to load
   */
  Translation(ClusterState state, Release from, Release to) {
    this.state = state;
    this.from = from;
    this.to = to;
  }

  SavedJob of(SavedJob saved) {
    if (from == to) {
      return saved;
    }
    boolean held = saved.resources().nodeCount() != NoVal.NO_VAL;
    SavedJob.Builder job =
        saved.toBuilder()
            .hasDetails(mark(saved))
            .details(of(saved.details()))
            .selectPluginId(SelectPlugin.idOf(state.config()))
            .gresRequested(saved.gresRequested().stream().map(Translation::of).toList())
            .gresAllocated(saved.gresAllocated().stream().map(Translation::of).toList())
            .steps(stepsOf(saved).stream().map(this::of).toList());
    if (!Behaviour.JOBS_SAVE_THEIR_NODES.in(from)) {
      List<NodeName> nodes = Conversion.nodes(saved.nodes());
      job.nodeCount(nodes.size())
          .nodeBitmap(nodes.isEmpty() ? null : bits(nodes))
          .reservedPortCount(NoVal.NO_VAL16);
    }
    if (held && saved.resources().nodeBitmap() == null) {
      JobResources resources = saved.resources();
      job.resources(
          resources.toBuilder().nodeBitmap(bits(Conversion.nodes(resources.nodeList()))).build());
    }
    if (!Behaviour.SLUIDS_ARE_SAVED_APART.in(from)) {
      job.sluid(saved.databaseIndex());
    }
    return job.build();
  }

  private static List<SavedStep> stepsOf(SavedJob saved) {
    return saved.steps() == null ? List.of() : saved.steps();
  }

  /** Up to 23.02 no shares of devices were counted: none are taken of any node. */
  private static GresJobState of(GresJobState gres) {
    List<GresPerDevice> none = Collections.nCopies((int) gres.nodeCount(), GresPerDevice.DEFAULT);
    return gres.toBuilder()
        .perDevice(gres.perDevice().isEmpty() ? none : gres.perDevice())
        .stepPerDevice(gres.stepPerDevice().isEmpty() ? none : gres.stepPerDevice())
        .build();
  }

  private static GresStepState of(GresStepState gres) {
    List<GresPerDevice> none = Collections.nCopies((int) gres.nodeCount(), GresPerDevice.DEFAULT);
    return gres.toBuilder().perDevice(gres.perDevice().isEmpty() ? none : gres.perDevice()).build();
  }

  private int mark(SavedJob saved) {
    if (saved.hasDetails() == 0) {
      return 0;
    }
    return Behaviour.DETAILS_ARE_MARKED_BY_ONE.in(to) ? 1 : DETAILS_MARK;
  }

  private BitString bits(List<NodeName> nodes) {
    BitSet set = new BitSet();
    nodes.stream().mapToInt(state.order()::indexOf).filter(index -> index >= 0).forEach(set::set);
    return BitString.of(state.order().size(), set);
  }

  private SavedJobDetails of(SavedJobDetails saved) {
    return saved == null || Behaviour.ASKED_COUNTS_ARE_SAVED_APART.in(from)
        ? saved
        : inForce(saved);
  }

  /** What was asked for is in force; up to 25.11 both had one place. */
  static SavedJobDetails inForce(SavedJobDetails saved) {
    int cpusPerTask = saved.originalCpusPerTask();
    return saved.toBuilder()
        .minCpus(saved.originalMinCpus())
        .maxCpus(saved.originalMaxCpus())
        .cpusPerTask(cpusPerTask == NoVal.NO_VAL16 ? 1 : cpusPerTask)
        .minCpusPerNode(saved.originalMinCpusPerNode())
        .minMemoryPerNode(saved.originalMinMemoryPerNode())
        .build();
  }

  private SavedStep of(SavedStep saved) {
    boolean switched = saved.hasSwitch() != 0 && saved.switchPluginId() == NO_SWITCH;
    return saved.toBuilder()
        .selectPluginId(SelectPlugin.idOf(state.config()))
        .gresRequested(saved.gresRequested().stream().map(Translation::of).toList())
        .gresAllocated(saved.gresAllocated().stream().map(Translation::of).toList())
        .hasSwitch(switched && !Behaviour.STEPS_SAVE_A_SWITCH.in(to) ? 0 : saved.hasSwitch())
        .build();
  }

  SavedNode of(SavedNode saved) {
    Node node =
        saved.nodeName() == null || saved.nodeName().isEmpty()
            ? null
            : state.nodes().get(NodeName.of(saved.nodeName())).orElse(null);
    if (from == to || node == null) {
      return saved;
    }
    NodeDefinition definition = node.definition();
    SavedNode.Builder other = saved.toBuilder();
    if (!Behaviour.NODES_SAVE_PORTS.in(from)) {
      other.port(definition.port());
    }
    if (!Behaviour.NODES_SAVE_THREADS.in(from)) {
      other.threadsPerCoreInUse(definition.threadsPerCore());
    }
    if (!Behaviour.NODES_SAVE_CORES.in(from)) {
      other.totalCores(definition.sockets() * definition.coresPerSocket());
    }
    if (!Behaviour.NODES_SAVE_SUSPEND_TIMES.in(from)) {
      other.suspendTime(definition.suspendTimeSeconds());
    }
    return other.build();
  }

  /**
   * The same for generic resources: slurmctld ends a job whose devices are of another number than
   * its node's. It counts them anew where none are told.
   */
  private static SavedNode withGres(NodeDefinition now, SavedNode was) {
    NodeDefinition before = now.toBuilder().gres(Conversion.TEXT.read(was.gres())).build();
    Map<GresKind, Long> configured = gres(now);
    Map<GresKind, Long> told = gres(before);
    if (configured.equals(told)) {
      return was;
    }
    // slurmctld crashes on a job with gres/mps whose node has no saved state for that
    List<GresNodeState> kept =
        was.gresState().stream().filter(one -> isUnchanged(one, configured, told)).toList();
    return was.toBuilder().gres(now.gres()).gresState(kept).build();
  }

  /** The saved text is slurmd's: it has types that slurm.conf leaves out, and no count for mps. */
  private static boolean isUnchanged(
      GresNodeState saved, Map<GresKind, Long> configured, Map<GresKind, Long> told) {
    Map<GresKind, Long> now = only(saved, configured);
    boolean untyped = now.size() == 1 && now.keySet().iterator().next().type() == null;
    return untyped
        ? now.containsValue(saved.available())
        : !now.isEmpty() && now.equals(only(saved, told));
  }

  private static Map<GresKind, Long> only(GresNodeState saved, Map<GresKind, Long> counts) {
    Map<GresKind, Long> own = new HashMap<>(counts);
    own.keySet().removeIf(kind -> WireGres.id(kind.name()) != saved.pluginId());
    return own;
  }

  private static Map<GresKind, Long> gres(NodeDefinition node) {
    return GresCounts.configured(NodeTotals.of(List.of(node)));
  }

  /**
   * A record with the sizes of slurm.conf, which may have changed since. With its option {@code -R}
   * slurmctld takes them from what was saved.
   */
  static SavedNode sized(NodeDefinition now, SavedNode was) {
    SavedNode like = NodeFacts.of(now);
    boolean same =
        was.cpus() == like.cpus()
            && was.boards() == like.boards()
            && was.sockets() == like.sockets()
            && was.coresPerSocket() == like.coresPerSocket()
            && was.threadsPerCore() == like.threadsPerCore()
            && was.realMemory() == like.realMemory()
            && was.restrictedCoresPerGpu() == like.restrictedCoresPerGpu()
            && was.tmpDisk() == like.tmpDisk();
    SavedNode sized = withGres(now, was);
    return same
        ? sized
        : sized.toBuilder()
            .cpus(like.cpus())
            .boards(like.boards())
            .sockets(like.sockets())
            .coresPerSocket(like.coresPerSocket())
            .totalCores(like.totalCores())
            .threadsPerCore(like.threadsPerCore())
            .threadsPerCoreInUse(like.threadsPerCoreInUse())
            .realMemory(like.realMemory())
            .restrictedCoresPerGpu(like.restrictedCoresPerGpu())
            .tmpDisk(like.tmpDisk())
            .build();
  }

  SavedPartition of(SavedPartition saved) {
    return Behaviour.PARTITIONS_SAVE_MORE_FLAGS.in(to)
        ? saved
        : saved.toBuilder().flags(saved.flags() & NARROW_FLAGS).build();
  }
}

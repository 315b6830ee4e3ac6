package baton.importer.map;

import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.Format;
import baton.controller.model.Node;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.NodeRegistration;
import baton.controller.model.NodeState;
import baton.controller.model.flag.NodeFlag;
import baton.controller.rules.gres.GresInUse;
import baton.controller.rules.gres.GresInventory;
import baton.controller.rules.node.NodeLifecycle;
import baton.controller.rules.node.PowerSaving;
import baton.controller.rules.setting.Settings;
import baton.controller.rules.topology.Topologies;
import baton.protocol.state.SavedNode;
import baton.protocol.type.Release;
import java.time.Instant;
import java.util.Objects;

/**
 * Nodes: how each was last. Its sizes are slurm.conf's, as after each start of slurmctld; what runs
 * there it tells when it registers.
 */
final class NodeFacts {

  /** What follows from jobs and reservations; it stays as it was saved. */
  private static final long DERIVED =
      NodeFlag.COMPLETING.bit()
          | NodeFlag.PLANNED.bit()
          | NodeFlag.BLOCKED.bit()
          | NodeFlag.RESERVED.bit()
          | NodeFlag.MAINTENANCE.bit();

  /** What a node is, whatever state it is in. */
  private static final long KIND = NodeFlag.CLOUD.bit() | NodeFlag.DYNAMIC_NORM.bit();

  /** slurmctld and Baton take no registration from before for the end of it. */
  private static final long BOOTING = NodeFlag.POWERING_UP.bit() | NodeFlag.REBOOT_ISSUED.bit();

  /** Where such a node is slurmctld takes from node_state, and of all others from slurm.conf. */
  private static final long SAVES_ITS_ADDRESS = KIND | NodeFlag.DYNAMIC_FUTURE.bit();

  private static final FactTable<SavedNode, SavedNode.Builder, Node, Node.Builder> TABLE =
      new FactTable<SavedNode, SavedNode.Builder, Node, Node.Builder>()
          .add(
              saved -> base(saved.nodeState()),
              (saved, state) ->
                  saved.nodeState((saved.nodeState() & ~NodeFlag.BASE_STATE) | state.value()),
              Node::baseState,
              Node.Builder::baseState)
          .add(
              saved -> saved.nodeState() & ~NodeFlag.BASE_STATE & ~DERIVED,
              (saved, flags) ->
                  saved.nodeState((saved.nodeState() & (NodeFlag.BASE_STATE | DERIVED)) | flags),
              node -> node.flags() & ~DERIVED, // earlier versions imported BLOCKED
              Node.Builder::flags)
          .add(
              Conversion.TEXT,
              SavedNode::reason,
              SavedNode.Builder::reason,
              Node::reason,
              Node.Builder::reason)
          .add(
              Conversion.TIME,
              SavedNode::reasonTime,
              SavedNode.Builder::reasonTime,
              Node::reasonTime,
              Node.Builder::reasonTime)
          .add(
              Conversion.UID,
              SavedNode::reasonUserId,
              SavedNode.Builder::reasonUserId,
              Node::reasonUid,
              Node.Builder::reasonUid)
          .add(
              Conversion.TEXT,
              SavedNode::comment,
              SavedNode.Builder::comment,
              Node::comment,
              Node.Builder::comment)
          .add(
              Conversion.TEXT,
              SavedNode::extra,
              SavedNode.Builder::extra,
              Node::extra,
              Node.Builder::extra)
          .add(
              Conversion.TEXT,
              SavedNode::instanceId,
              SavedNode.Builder::instanceId,
              Node::instanceId,
              Node.Builder::instanceId)
          .add(
              Conversion.TEXT,
              SavedNode::instanceType,
              SavedNode.Builder::instanceType,
              Node::instanceType,
              Node.Builder::instanceType)
          .add(
              Conversion.TEXT,
              SavedNode::powerAction,
              SavedNode.Builder::powerAction,
              Node::powerAction,
              Node.Builder::powerAction)
          .add(
              Conversion.TIME,
              SavedNode::resumeAfter,
              SavedNode.Builder::resumeAfter,
              Node::resumeAfter,
              Node.Builder::resumeAfter)
          .add(
              SavedNode::nextState,
              SavedNode.Builder::nextState,
              Node::nextState,
              Node.Builder::nextState)
          .add(SavedNode::weight, SavedNode.Builder::weight, Node::weight, Node.Builder::weight)
          .add(
              Conversion.TEXT,
              SavedNode::featuresAvailable,
              SavedNode.Builder::featuresAvailable,
              Node::featuresAvailable,
              Node.Builder::featuresAvailable)
          .add(
              Conversion.TEXT,
              SavedNode::featuresActive,
              SavedNode.Builder::featuresActive,
              Node::featuresActive,
              Node.Builder::featuresActive)
          .add(
              Conversion.TIME,
              SavedNode::lastBusy,
              SavedNode.Builder::lastBusy,
              Node::lastBusy,
              Node.Builder::lastBusy)
          .add(
              Conversion.TIME,
              SavedNode::lastResponse,
              SavedNode.Builder::lastResponse,
              Node::lastResponse,
              Node.Builder::lastResponse);

  private NodeFacts() {}

  /**
   * What jobs make of a node.
   *
   * @param held whether one runs there
   * @param completing whether one is being cleaned up there
   */
  record Use(boolean held, boolean completing) {}

  /**
   * The node as it was last.
   *
   * @param configured as slurm.conf has it
   * @throws Unmappable if its state is none
   */
  static Node take(SavedNode saved, Node configured) {
    Node.Builder node = configured.toBuilder();
    TABLE.take(saved, node);
    String location = Conversion.TEXT.read(saved.topology());
    node.topology(Objects.equals(location, configured.definition().topology()) ? null : location);
    node.flags(flags(node.baseState(), node.flags()));
    NodeDefinition.Builder definition =
        configured.definition().toBuilder().cpuBind(saved.cpuBind());
    boolean told =
        Conversion.TEXT.read(saved.nodeAddress()) != null && saved.nodeHostname() != null;
    if (told && (saved.nodeState() & SAVES_ITS_ADDRESS) != 0) {
      definition.address(saved.nodeAddress()).hostName(saved.nodeHostname());
    }
    return node.definition(definition.build())
        .powerTime(powerTime(saved))
        .registrationOwed(true)
        .importedProtocolVersion(
            Release.of(saved.protocolVersion()).map(Release::protocolVersion).orElse(0))
        .build();
  }

  /**
   * Without power saving, a POWERING_UP node reboots for a job. Baton times that as REBOOT_ISSUED.
   */
  static Node withReboot(ClusterState configured, Node node) {
    boolean reboots =
        NodeFlag.POWERING_UP.isIn(node.flags()) && PowerSaving.of(configured).isEmpty();
    return reboots
        ? node.toBuilder().flags(node.flags() | NodeFlag.REBOOT_ISSUED.bit()).build()
        : node;
  }

  /** Before format 5, a node is powered down once more only if it does not count as off. */
  static Node inFormat(Format format, SavedNode saved, Node node) {
    // PowerDownOnIdle marks a node before it is woken for its job.
    boolean wakes = (saved.nodeState() & NodeFlag.BASE_STATE) == NodeState.ALLOCATED.value();
    return format.atLeast(Format.V5) || wakes || !NodeFlag.POWER_DOWN.isIn(node.flags())
        ? node
        : node.toBuilder().flags(node.flags() & ~NodeFlag.POWERED_DOWN.bit()).build();
  }

  /** Without the flags that slurmctld overlooks in such a state, and that Baton would wait on. */
  private static long flags(NodeState base, long saved) {
    long gone = 0;
    if (NodeFlag.POWERING_UP.isIn(saved) && base != NodeState.DOWN) {
      gone |= NodeFlag.REBOOT_ISSUED.bit(); // 26.05 marks a reboot for a job so, too
    }
    if ((saved & (NodeFlag.POWERED_DOWN.bit() | NodeFlag.POWERING_DOWN.bit())) != 0) {
      gone |= NodeFlag.NO_RESPOND.bit(); // it was resumed or undrained
    }
    return saved & ~gone;
  }

  /**
   * The node as it was last, where slurm.conf does not have it.
   *
   * @param config says which port slurmd listens on where that was not saved (up to 23.02)
   */
  static Node take(SavedNode saved, ClusterConfig config) {
    NodeName name = NodeName.of(saved.nodeName());
    int port = Settings.SLURMD_PORT.in(config);
    NodeDefinition definition =
        NodeDefinition.builder()
            .name(name)
            .hostName(saved.nodeHostname())
            .address(saved.nodeAddress())
            .port(saved.port() == 0 ? port : saved.port())
            .cpus(saved.cpus())
            .boards(saved.boards())
            .sockets(saved.sockets())
            .coresPerSocket(saved.coresPerSocket())
            .threadsPerCore(saved.threadsPerCore())
            .coreSpecCount(saved.coreSpecCount())
            .cpuSpecList(Conversion.TEXT.read(saved.cpuSpecList()))
            .memorySpecLimitMiB(saved.memSpecLimit())
            .realMemoryMiB(saved.realMemory())
            .tmpDiskMiB(saved.tmpDisk())
            .weight(saved.weight())
            .topology(Conversion.TEXT.read(saved.topology()))
            .features(Conversion.TEXT.read(saved.featuresAvailable()))
            .gres(Conversion.TEXT.read(saved.gres()))
            .cpuBind(saved.cpuBind())
            .restrictedCoresPerGpu(saved.restrictedCoresPerGpu())
            // it may be inherited, but a restart of slurmctld makes it the node's own, too
            .suspendTimeSeconds(saved.suspendTime())
            .state(NodeState.IDLE.value() | (saved.nodeState() & KIND))
            .build();
    Node node = take(saved, Node.builder().name(name).definition(definition).build());
    // jobs for its devices would be held until it registers, and a cloud node never be woken
    return node.toBuilder()
        .gres(GresInventory.expected(config, node, GresInUse.NOTHING).gres())
        .build();
  }

  /** Since when it has been powered up or down, or has rebooted; null if it does not. */
  private static Instant powerTime(SavedNode saved) {
    if ((saved.nodeState() & BOOTING) != 0) {
      return Conversion.TIME.read(saved.bootRequestTime());
    }
    boolean down = NodeFlag.POWERING_DOWN.isIn(saved.nodeState());
    return down ? Conversion.TIME.read(saved.powerSaveRequestTime()) : null;
  }

  /**
   * The record that slurmctld is to load.
   *
   * @param use of the node by jobs
   */
  static SavedNode update(Node now, SavedNode was, Use use) {
    SavedNode.Builder saved = was.toBuilder();
    TABLE.update(now, was, saved);
    saved.cpuBind(now.definition().cpuBind()).topology(Topologies.shown(now));
    if ((now.flags() & SAVES_ITS_ADDRESS) != 0) {
      saved.nodeAddress(now.definition().address()).nodeHostname(now.definition().hostName());
    }
    if (!Objects.equals(now.powerTime(), powerTime(was))) {
      boolean up = (now.flags() & BOOTING) != 0;
      long since = Conversion.TIME.write(now.powerTime());
      saved.bootRequestTime(up ? since : 0).powerSaveRequestTime(up ? 0 : since);
    }
    if (NodeFlag.REBOOT_ISSUED.isIn(now.flags())) {
      // when slurmctld starts it gives jobs to a node that reboots, unless that is silent
      saved.nodeState(saved.nodeState() | NodeFlag.NO_RESPOND.bit());
    }
    now.registration().forEach(told -> saved.protocolVersion(told.protocolVersion()));
    now.registration().forEach(told -> hearAfterBoot(told, saved));
    long base = saved.nodeState() & NodeFlag.BASE_STATE;
    boolean held = base == NodeState.ALLOCATED.value() || base == NodeState.MIXED.value();
    if (now.baseState() == NodeState.IDLE && held != use.held()) {
      NodeState next = use.held() ? NodeState.ALLOCATED : NodeState.IDLE;
      saved.nodeState((saved.nodeState() & ~NodeFlag.BASE_STATE) | next.value());
    }
    boolean completing = NodeFlag.COMPLETING.isIn(saved.nodeState());
    if (completing != use.completing()) {
      saved.nodeState(saved.nodeState() ^ NodeFlag.COMPLETING.bit());
    }
    return saved.build();
  }

  /**
   * slurmctld sets a node down if its boot seems later than its last answer. Baton counts no launch
   * as an answer, so the last one may be from the second in which {@code slurmd -b} started.
   */
  private static void hearAfterBoot(NodeRegistration told, SavedNode.Builder saved) {
    if (told.bootTime() != null) {
      long safe = Conversion.TIME.write(told.bootTime().plus(NodeLifecycle.BOOT_DRIFT));
      saved.lastResponse(Math.max(saved.lastResponse(), safe));
    }
  }

  /** A node that was not saved: as slurm.conf has it. */
  static SavedNode of(NodeDefinition node) {
    return SavedNode.builder()
        .nodeName(node.name().value())
        .nodeHostname(node.hostName())
        .nodeAddress(node.address())
        .port(node.port())
        .cpus(node.cpus())
        .boards(node.boards())
        .sockets(node.sockets())
        .coresPerSocket(node.coresPerSocket())
        .totalCores(node.sockets() * node.coresPerSocket())
        .threadsPerCore(node.threadsPerCore())
        .threadsPerCoreInUse(node.threadsPerCore())
        .realMemory(node.realMemoryMiB())
        .memSpecLimit(node.memorySpecLimitMiB())
        .tmpDisk(node.tmpDiskMiB())
        .coreSpecCount(node.coreSpecCount())
        .cpuSpecList(node.cpuSpecList())
        .cpuBind(node.cpuBind())
        .gres(node.gres())
        .restrictedCoresPerGpu(node.restrictedCoresPerGpu())
        .suspendTime(node.suspendTimeSeconds())
        .build();
  }

  /** How much of a node is in use follows from the jobs. */
  private static NodeState base(long state) {
    try {
      NodeState base = NodeState.of(state & NodeFlag.BASE_STATE);
      return base == NodeState.ALLOCATED || base == NodeState.MIXED ? NodeState.IDLE : base;
    } catch (IllegalArgumentException e) {
      throw new Unmappable("has unknown state " + (state & NodeFlag.BASE_STATE));
    }
  }
}

package baton.controller.machine;

import baton.controller.apply.change.Reply;
import baton.controller.clock.TimeSource;
import baton.controller.clock.Worker;
import baton.controller.command.Caller;
import baton.controller.command.ChangeKeys;
import baton.controller.command.Command;
import baton.controller.command.SetMachines;
import baton.controller.command.UpdateNodes;
import baton.controller.fault.Quarantine;
import baton.controller.journal.ClusterLog;
import baton.controller.model.ClusterState;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.machine.CheckState;
import baton.controller.model.machine.ConfSource;
import baton.controller.model.machine.K3sSettings;
import baton.controller.model.machine.KeyChange;
import baton.controller.model.machine.KeyStep;
import baton.controller.model.machine.Machine;
import baton.controller.model.machine.MachineName;
import baton.controller.model.machine.MachineReport;
import baton.controller.model.machine.MachineSettings;
import baton.controller.model.machine.Machines;
import baton.controller.replication.proposal.CommitOutcome;
import baton.controller.rules.node.NodeLifecycle;
import baton.controller.rules.node.TemporaryDrain;
import baton.protocol.error.SlurmError;
import baton.protocol.type.Gid;
import baton.protocol.type.Uid;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * What the leader does for machines of itself: changes of keys go on when all machines are through
 * with a step, and Kubernetes' server follows the lead where it is to.
 */
public final class MachineReconciler implements Worker {
  private static final String TASK = "reconciling";
  private static final Pattern HARDWARE_REASON =
      Pattern.compile("gres/gpu count |Low (RealMemory|CPUs|socket)");
  private static final Duration RESUME_EVERY = Duration.ofSeconds(2);
  static final Caller ROOT =
      Caller.builder().uid(Uid.ROOT).gid(Gid.of(0)).operator(true).superUser(true).build();

  private final ClusterLog log;
  private final GroupFacts group;
  private final MachineReports reports;
  private final TimeSource time;
  private final Quarantine quarantine;
  private final BooleanSupplier leads;
  private long resumedAtNanos;
  private long checkedNodesAtNanos;

  MachineReconciler(
      ClusterLog log,
      GroupFacts group,
      MachineReports reports,
      BooleanSupplier leads,
      TimeSource time,
      Quarantine quarantine) {
    this.log = log;
    this.group = group;
    this.reports = reports;
    this.leads = leads;
    this.time = time;
    this.quarantine = quarantine;
    this.resumedAtNanos = time.monotonicNanos();
    this.checkedNodesAtNanos = resumedAtNanos;
  }

  @Override
  public String roleName() {
    return "machines";
  }

  @Override
  public int doWork() {
    Machines machines = log.state().machines();
    if (!leads.getAsBoolean() || machines.settings().version() == 0) {
      return 0;
    }
    reports.leads(group.term(), time.monotonicNanos());
    K3sSettings k3s = machines.settings().k3s();
    return attempt("the munge key", () -> moveOn(machines, machines.settings().mungeKeys(), false))
        + attempt("the mesh keys", () -> moveOn(machines, machines.settings().meshKeys(), true))
        + attempt("the K3s servers", () -> placeK3s(machines))
        + attempt("nodes with pods", () -> drainForPods(k3s))
        + attempt("nodes that are not ready", () -> drainUnready(machines))
        + attempt("nodes to resume", () -> resume(machines.settings()));
  }

  /** Looks after one thing, whatever becomes of the others. */
  private int attempt(String what, Supplier<Optional<Command>> look) {
    int[] done = new int[1];
    quarantine.attempt(
        TASK,
        what,
        null,
        () -> {
          Optional<Command> command = look.get();
          done[0] = command.isPresent() && isDone(command.get()) ? 1 : 0;
        });
    return done[0];
  }

  /**
   * Submits a command and waits for it. After a refusal this is not called again at once: the next
   * would be refused as well.
   */
  private boolean isDone(Command command) {
    CommitOutcome<Reply> outcome = log.submit(command).toCompletableFuture().join();
    if (!(outcome instanceof CommitOutcome.Committed<Reply> committed)) {
      return false;
    }
    if (committed.reply() instanceof Reply.Rejected refusal
        && refusal.error() == SlurmError.ESLURM_INTERNAL) {
      throw new IllegalStateException(
          command.getClass().getSimpleName() + " is refused: " + refusal.text());
    }
    return !(committed.reply() instanceof Reply.Rejected);
  }

  private Optional<Command> moveOn(Machines machines, KeyChange keys, boolean mesh) {
    if (keys.step() == KeyStep.SETTLED || !isThrough(machines, keys, mesh)) {
      return Optional.empty();
    }
    return Optional.of(
        ChangeKeys.builder()
            .time(log.now())
            .mesh(mesh)
            .generation(keys.generation())
            .step(keys.step().next())
            .build());
  }

  /** A silent agent may have a slurmd with jobs, so only an administrator excuses it. */
  private boolean isThrough(Machines machines, KeyChange keys, boolean mesh) {
    long now = time.monotonicNanos();
    for (Machine machine : machines.members()) {
      Optional<KeyChange> its =
          reports
              .of(machine.name())
              .map(heard -> mesh ? heard.report().meshKeys() : heard.report().mungeKeys());
      boolean isThrough =
          its.isPresent()
              && its.get().generation() == keys.generation()
              && its.get().step() == keys.step();
      boolean isMissing =
          !reports.isHeard(machine.name(), now)
              && reports.hasHeardAll(now)
              && reports.areSilentExcused(mesh);
      if (!isThrough && !isMissing) {
        return false;
      }
    }
    Duration linger = Duration.ofSeconds(keys.lingerSeconds());
    return keys.step() != KeyStep.USE || log.now().isAfter(keys.since().plus(linger));
  }

  private Optional<Command> placeK3s(Machines machines) {
    MachineSettings settings = machines.settings();
    K3sSettings k3s = settings.k3s();
    if (k3s.version() == null) {
      return Optional.empty();
    }
    Optional<MachineName> place =
        new K3sServers(machines, reports, time.monotonicNanos())
            .first(name ->
                machines.get(name).flatMap(group::memberOn).equals(Optional.of(group.id())));
    if (place.isEmpty() || place.get().equals(k3s.server())) {
      return Optional.empty();
    }
    K3sSettings moved = k3s.toBuilder().server(place.get()).build();
    return Optional.of(SetMachines.builder().time(log.now()).k3s(List.of(moved)).build());
  }

  /**
   * Nodes that run pods take no jobs where both must not be; jobs that are there already go first,
   * and pods leave.
   */
  private Optional<Command> drainForPods(K3sSettings k3s) {
    Optional<MachineReports.Heard> server =
        Optional.ofNullable(k3s.server())
            .flatMap(reports::of)
            .filter(MachineReconciler::hasListedPods);
    if (k3s.exclusive().isEmpty() || server.isEmpty() || !log.isLeader()) {
      return Optional.empty();
    }
    ClusterState state = log.state();
    Set<String> withPods = new HashSet<>(server.get().report().podNodes());
    withPods.removeAll(SharedNodes.withJobs(state, k3s.exclusive()));
    List<NodeName> toDrain = new ArrayList<>();
    List<NodeName> toResume = new ArrayList<>();
    for (String name : SharedNodes.of(state, k3s.exclusive())) {
      Optional<Node> node = state.nodes().get(NodeName.of(name));
      if (node.isEmpty()) {
        continue;
      }
      if (withPods.contains(name) && mayDrain(node.get())) {
        toDrain.add(node.get().name());
      } else if (!withPods.contains(name) && mayResume(node.get(), TemporaryDrain.PODS)) {
        toResume.add(node.get().name());
      }
    }
    return toDrain.isEmpty()
        ? update(toResume, NodeFlag.UNDRAIN.bit(), null)
        : update(toDrain, NodeFlag.DRAIN.bit(), TemporaryDrain.PODS.reason());
  }

  /** slurmd counts its GPUs only when it starts, and reaches only the nodes of its loaded file. */
  private Optional<Command> drainUnready(Machines machines) {
    long now = time.monotonicNanos();
    if (!log.isLeader() || now - checkedNodesAtNanos < RESUME_EVERY.toNanos()) {
      return Optional.empty();
    }
    checkedNodesAtNanos = now;
    return drainWhile(
            machines,
            TemporaryDrain.GPUS,
            (machine, report) -> HardwareFacts.lacksGpus(machine, report.facts().gres()))
        .or(() ->
            drainWhile(
                machines,
                TemporaryDrain.RELOAD,
                (machine, report) ->
                    report.checks().stream()
                        .anyMatch(check -> MachineWire.RELOAD_CHECK.equals(check.name()))));
  }

  private Optional<Command> drainWhile(
      Machines machines, TemporaryDrain drain, BiPredicate<Machine, MachineReport> cause) {
    List<NodeName> toDrain = new ArrayList<>();
    List<NodeName> toResume = new ArrayList<>();
    for (Machine machine : machines.members()) {
      Optional<MachineReports.Heard> heard = reports.of(machine.name());
      Node node = log.state().nodes().get(NodeName.of(machine.name().value())).orElse(null);
      // An agent that has just started reports no checks, because it has not looked.
      if (heard.isEmpty() || heard.get().report().checks().isEmpty() || node == null) {
        continue;
      }
      boolean isUnready =
          machines.settings().source() == ConfSource.GROUP
              && cause.test(machine, heard.get().report());
      if (isUnready && mayDrain(node) && !NodeLifecycle.isDown(node)) {
        toDrain.add(node.name());
      } else if (!isUnready && mayResume(node, drain)) {
        toResume.add(node.name());
      }
    }
    return toDrain.isEmpty()
        ? update(toResume, NodeFlag.UNDRAIN.bit(), null)
        : update(toDrain, NodeFlag.DRAIN.bit(), drain.reason());
  }

  /** A drain of a node that is powering up ends the job that waits for it. */
  static boolean mayDrain(Node node) {
    return (node.flags() & (NodeFlag.DRAIN.bit() | NodeFlag.FAIL.bit())) == 0
        && !NodeLifecycle.isOff(node);
  }

  /**
   * A reboot adds to the reason, and one that was ordered ASAP needs the drain until it is over.
   */
  static boolean mayResume(Node node, TemporaryDrain drain) {
    long flags =
        NodeFlag.DRAIN.bit()
            | NodeFlag.INVALID_REGISTRATION.bit()
            | NodeFlag.REBOOT_REQUESTED.bit()
            | NodeFlag.REBOOT_ISSUED.bit();
    return (node.flags() & flags) == NodeFlag.DRAIN.bit() && drain.isReasonOf(node);
  }

  /** An agent that has just started reports no pods, because it has not looked. */
  private static boolean hasListedPods(MachineReports.Heard server) {
    return !server.report().podNodes().isEmpty()
        || server.report().checks().stream()
            .anyMatch(check ->
                MachineWire.K3S_NODES_CHECK.equals(check.name())
                    && check.state() != CheckState.FAILED);
  }

  /**
   * Ends drains whose cause is gone. A slurmd may register before it has the new slurm.conf, and a
   * partition may no longer be exclusive.
   */
  private Optional<Command> resume(MachineSettings settings) {
    if (!log.isLeader() || time.monotonicNanos() - resumedAtNanos < RESUME_EVERY.toNanos()) {
      return Optional.empty();
    }
    resumedAtNanos = time.monotonicNanos();
    ClusterState state = log.state();
    Set<String> exclusive = SharedNodes.of(state, settings.k3s().exclusive());
    List<NodeName> nodes = new ArrayList<>();
    for (Node node : state.nodes().values()) {
      if ((node.flags() & (NodeFlag.DRAIN.bit() | NodeFlag.INVALID_REGISTRATION.bit()))
              != NodeFlag.DRAIN.bit()
          || node.reason() == null) {
        continue;
      }
      boolean isValidAgain =
          settings.source() == ConfSource.GROUP
              && Objects.equals(node.reasonUid(), state.config().slurmUserUid())
              && HARDWARE_REASON.matcher(node.reason()).lookingAt();
      if (isValidAgain
          || RestoredMachines.hasFoundController(node)
          || (mayResume(node, TemporaryDrain.LEAVING) && hasNodeRole(state, node))
          || (mayResume(node, TemporaryDrain.PODS) && !exclusive.contains(node.name().value()))) {
        nodes.add(node.name());
      }
    }
    return update(nodes, NodeFlag.UNDRAIN.bit(), null);
  }

  private static boolean hasNodeRole(ClusterState state, Node node) {
    String name = node.name().value();
    return MachineName.isLegal(name)
        && state.machines().get(MachineName.of(name)).filter(Machines::isNode).isPresent();
  }

  private Optional<Command> update(List<NodeName> nodes, long state, String reason) {
    return nodes.isEmpty()
        ? Optional.empty()
        : Optional.of(
            UpdateNodes.builder()
                .time(log.now())
                .caller(ROOT)
                .nodes(nodes)
                .state(state)
                .reason(reason)
                .build());
  }
}

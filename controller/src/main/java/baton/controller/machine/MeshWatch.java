package baton.controller.machine;

import baton.controller.clock.TimeSource;
import baton.controller.clock.Worker;
import baton.controller.journal.ClusterLog;
import baton.controller.model.Node;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.machine.CheckState;
import baton.controller.model.machine.Machine;
import baton.controller.model.machine.MachineName;
import baton.controller.model.machine.MachineRole;
import baton.controller.rules.node.NodeLifecycle;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Protects jobs while the leader's own agent is down. Only that agent updates the leader's
 * WireGuard peers, so a healthy node with a newer key looks unreachable. Setting it DOWN would
 * start its jobs a second time.
 */
public final class MeshWatch implements Worker {
  private static final Logger LOG = LoggerFactory.getLogger(MeshWatch.class);
  private static final long ROUND_NANOS = Duration.ofSeconds(2).toNanos();

  /** Enough for a returning agent to update the peers, and for the next ping. */
  private static final long RECOVERY_NANOS = Duration.ofMinutes(1).toNanos();

  /** A frozen follower delays a report by 15 seconds. */
  private static final Duration LATE = Duration.ofSeconds(20);

  private static final long RETRY_NANOS = Duration.ofSeconds(30).toNanos();

  private final ClusterLog log;
  private final GroupFacts group;
  private final MachineReports reports;
  private final TimeSource time;
  private final Runnable handOver;
  private long roundNanos;
  private long retryNanos;
  private volatile long recoveredNanos;

  MeshWatch(
      ClusterLog log,
      GroupFacts group,
      MachineReports reports,
      TimeSource time,
      Runnable handOver) {
    this.log = log;
    this.group = group;
    this.reports = reports;
    this.time = time;
    this.handOver = handOver;
    this.roundNanos = time.monotonicNanos();
    this.retryNanos = roundNanos;
    this.recoveredNanos = roundNanos;
  }

  @Override
  public String roleName() {
    return "mesh-watch";
  }

  @Override
  public int doWork() {
    long now = time.monotonicNanos();
    if (!log.isLeader() || !hasMesh() || now - roundNanos < 0) {
      return 0;
    }
    roundNanos = now + ROUND_NANOS;
    reports.leads(group.term(), now);
    List<Machine> controllers =
        log.state().machines().members().stream()
            .filter(machine -> machine.roles().has(MachineRole.CONTROLLER))
            .toList();
    Optional<Machine> own =
        controllers.stream()
            .filter(one -> (isLate(one, now) || !updatesMesh(one, now)) && isOwn(one))
            .findFirst();
    if (own.isEmpty()) {
      return 0;
    }
    recoveredNanos = now + RECOVERY_NANOS;
    if (updatesMesh(own.get(), now)
        || !reports.hasHeardAll(now)
        || now - retryNanos < 0
        || log.state().nodes().values().stream().noneMatch(node -> hasOnlyAgent(node, now))) {
      return 0;
    }
    retryNanos = now + RETRY_NANOS;
    LOG.warn(
        "this machine's agent does not update the mesh, and nodes that are up do not answer."
            + " Timeouts are postponed. Run: baton agent status");
    if (controllers.stream().anyMatch(one -> updatesMesh(one, now))) {
      handOver.run();
    }
    return 1;
  }

  /**
   * Whether a node may be silent only because of an outdated mesh, here or on the previous leader.
   * Any thread.
   */
  public boolean mayHide(Node node) {
    long now = time.monotonicNanos();
    if (!hasMesh() || NodeLifecycle.isDown(node) || !NodeLifecycle.has(node, NodeFlag.NO_RESPOND)) {
      return false;
    }
    reports.leads(group.term(), now);
    return !reports.hasHeardAll(now) || (now - recoveredNanos < 0 && hasOnlyAgent(node, now));
  }

  /** A short SlurmdTimeout passes before an agent counts as silent. */
  private boolean isLate(Machine machine, long now) {
    Duration limit = LATE.plusMillis(MachineOrdering.againMillis(log.state().machines()));
    return reports
        .of(machine.name())
        .filter(last -> now - last.atNanos() < limit.toNanos())
        .isEmpty();
  }

  /** The mesh check also fails for unreachable peers, which may be at fault themselves. */
  private boolean updatesMesh(Machine machine, long now) {
    return reports.isHeard(machine.name(), now)
        && reports.of(machine.name()).stream()
            .map(MachineReports.Heard::report)
            .filter(report -> report.unreachable().isEmpty())
            .flatMap(report -> report.checks().stream())
            .noneMatch(check -> "mesh".equals(check.name()) && check.state() == CheckState.FAILED);
  }

  /** Agents report outside the mesh. */
  private boolean hasOnlyAgent(Node node, long now) {
    String name = node.name().value();
    return NodeLifecycle.has(node, NodeFlag.NO_RESPOND)
        && MachineName.isLegal(name)
        && reports.isHeard(MachineName.of(name), now);
  }

  private boolean isOwn(Machine machine) {
    return group.memberOn(machine).equals(Optional.of(group.id()));
  }

  private boolean hasMesh() {
    return log.state().machines().settings().mesh() != null;
  }
}

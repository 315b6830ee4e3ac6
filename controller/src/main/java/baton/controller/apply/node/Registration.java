package baton.controller.apply.node;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.ClusterRule;
import baton.controller.apply.change.JobRule;
import baton.controller.apply.change.NodeRule;
import baton.controller.apply.change.Reply;
import baton.controller.apply.health.Draining;
import baton.controller.apply.health.FeatureReboots;
import baton.controller.apply.health.LostReboots;
import baton.controller.apply.health.NodePowerUp;
import baton.controller.apply.health.NodeReasons;
import baton.controller.apply.job.RestoredJobs;
import baton.controller.apply.job.UnsavedWork;
import baton.controller.apply.outage.LostCompletions;
import baton.controller.command.NodeRegistered;
import baton.controller.model.ClusterConfig;
import baton.controller.model.Node;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.NodeRegistration;
import baton.controller.model.NodeState;
import baton.controller.model.RunningStep;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.flag.ReservationFlag;
import baton.controller.model.machine.ConfSource;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.gres.GresInventory;
import baton.controller.rules.job.UnsavedBoot;
import baton.controller.rules.node.NodeLifecycle;
import baton.controller.rules.node.PlannedOutage;
import baton.controller.rules.node.UnknownWork;
import baton.controller.rules.reservation.Reservations;
import baton.controller.rules.setting.Setting;
import baton.controller.rules.setting.Settings;
import baton.controller.rules.setting.SlurmctldParameters;
import baton.protocol.error.SlurmError;
import baton.protocol.type.Behaviour;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** A slurmd registers: is the node what slurm.conf says, and does it run what it should? */
public final class Registration {
  private static final long NO_LONGER_STARTING =
      NodeFlag.NO_RESPOND.bit()
          | NodeFlag.POWERING_UP.bit()
          | NodeFlag.POWERED_DOWN.bit()
          | NodeFlag.POWERING_DOWN.bit()
          | NodeFlag.INVALID_REGISTRATION.bit();

  private static final int CLOUD_MEMORY_PERCENT = 90;

  private Registration() {}

  public static Reply registered(Change change, NodeRegistered received) {
    NodeRegistered command = BootTimes.corrected(change, received);
    NodeRegistration said = command.registration();
    Node node = change.node(said.node());
    if (node == null) {
      return Reply.rejected(SlurmError.ENOENT);
    }
    boolean wasWoken =
        change.follows(ClusterRule.UNSAVED_BOOTS_COUNT)
            && UnsavedBoot.mayBeAwake(change.state(), node, said.bootTime());
    if (!wasWoken && isOutdated(change, node, said)) {
      LostReboots.repeatIfInDoubt(change, node);
      return Reply.ACCEPTED;
    }
    node = FeatureReboots.end(change, node);
    String misplaced = TopologyUpdates.registered(change, node, command);
    LostCompletions.beforeContact(change, node);
    boolean askedAgain =
        ReportedWork.compare(change, node, said, received.registration().bootTime());
    Node.Builder next =
        change.node(node.name()).toBuilder()
            .registration(List.of(said))
            .slurmdSince(SlurmdStarts.toKeep(change, said))
            .registrationOwed(askedAgain)
            .cpuLoad(said.cpuLoad())
            .freeMemoryMiB(said.freeMemoryMiB())
            .energy(command.energy())
            .memoryLoadTime(change.now())
            .silentSince(null)
            .flags(node.flags() & ~NO_LONGER_STARTING);
    NodeDescriptions.register(change, node, said, command.description(), next);
    String fault = fault(change, node.definition(), said, leastMemoryPercent(change, node));
    if (change.follows(JobRule.GRES_ARE_COUNTED)) {
      GresInventory.Taken gres = NodeDevices.registered(change, next.build());
      next.gres(gres.gres());
      fault = joined(gres.fault(), fault);
    }
    fault = joined(ReportedFeatures.register(change.config(), said, next), fault);
    fault = joined(fault, misplaced);
    next.definition(NodeAddresses.registered(change, node, command, fault == null));
    if (change.follows(NodeRule.SOURCE_ADDRESSES_ARE_KEPT)) {
      next.sourceAddress(command.address());
    }
    boolean wasUp = !wasWoken && !NodeLifecycle.has(node, NodeFlag.POWERING_UP);
    boolean rebooted =
        wasUp
            && rebootedUnexpectedly(change.config(), node, said.bootTime())
            && !mayBeRebooted(change, node);
    boolean isLateNews = rebooted && UnannouncedReboot.tookJobSinceBoot(change, said);
    if (NodeLifecycle.isOff(node)
        || (node.lastBusy() == null && change.follows(NodeRule.UNUSED_NODES_ARE_IDLE))) {
      next.lastBusy(change.now());
    }
    change.put(next.lastResponse(change.now()).rejecting(false).powerTime(null).build());
    if (isLateNews) {
      UnannouncedReboot.recoverJobs(change, said);
    }
    judge(change, node, said, fault, rebooted && !isLateNews);
    spare(change, node, said);
    NodePower.cameUp(change, node.name());
    return Reply.ACCEPTED;
  }

  private static boolean isOutdated(Change change, Node node, NodeRegistration said) {
    boolean mayBeUp =
        change.follows(NodeRule.UNKNOWN_WORK_KEEPS_NODES_UP)
            && UnknownWork.mayBeUp(change.facts(), node, change.now());
    return !mayBeUp && NodePowerUp.isOutdated(change, node, said.bootTime());
  }

  /** Refuses, drains or accepts the node. {@code node} is as it was before the registration. */
  private static void judge(
      Change change, Node node, NodeRegistration said, String fault, boolean rebooted) {
    if (fault != null) {
      if (losesWaitingJobsIfInvalid(change, node)) {
        NodeFailure.endJobsOn(change, node.name());
      }
      refuse(change, node.name(), fault);
    } else if (said.status() == SlurmError.ESLURMD_PROLOG_FAILED.number()) {
      Draining.afterFailedLaunch(change, node.name(), "Prolog error");
    } else if (said.status() == SlurmError.ESLURMD_SETUP_ENVIRONMENT_ERROR.number()) {
      Draining.afterFailedLaunch(change, node.name(), "Job env setup error");
    } else {
      accept(change, node, rebooted);
    }
  }

  private static boolean losesWaitingJobsIfInvalid(Change change, Node node) {
    return NodeLifecycle.isOff(node)
        && change.follows(NodeRule.POWER_AND_REBOOT_STATES_END)
        && Behaviour.INVALID_NODES_LOSE_WAITING_JOBS.in(EmulatedRelease.of(change.config()));
  }

  private static int leastMemoryPercent(Change change, Node node) {
    boolean lenient =
        NodeLifecycle.has(node, NodeFlag.CLOUD)
            && change.follows(NodeRule.CLOUD_NODES_MAY_LACK_MEMORY);
    return lenient ? CLOUD_MEMORY_PERCENT : 100;
  }

  /** Whether this is the node's first registration since it booted, or ever. */
  static boolean followsBoot(Node node, NodeRegistration said) {
    Instant boot = said.bootTime();
    return node.lastResponse() == null
        || (node.registration().isEmpty() && node.importedProtocolVersion() == 0)
        || NodeLifecycle.isOff(node)
        || (boot != null && boot.isAfter(node.lastResponse()));
  }

  /**
   * Older releases do not save LastBusyTime. A registration sets it, but a down node is asked for
   * none.
   */
  public static Node imported(Change change, Node node) {
    boolean lacksTime =
        node.lastBusy() == null
            && NodeLifecycle.isDown(node)
            && !NodeLifecycle.isOff(node)
            && !Behaviour.LAST_BUSY_TIME_IS_SAVED.in(EmulatedRelease.of(change.config()))
            && change.follows(NodeRule.UNUSED_NODES_ARE_IDLE);
    return lacksTime ? node.toBuilder().lastBusy(change.now()).build() : node;
  }

  /** The first thing wrong with each quantity, joined as slurmctld words it; null if none is. */
  private static String fault(
      Change change, NodeDefinition defined, NodeRegistration said, int usualPercent) {
    ClusterConfig config = change.config();
    Setting<Boolean> overrides =
        change.follows(NodeRule.CONFIG_OVERRIDE_MAY_BE_SINGULAR)
            ? Settings.CONFIG_OVERRIDES
            : Settings.CONFIG_OVERRIDES_BEFORE_V5;
    if (overrides.in(config)) {
      return null;
    }
    List<String> faults = new ArrayList<>();
    int threadsFound = said.sockets() * said.coresPerSocket() * said.threadsPerCore();
    int threadsDefined = defined.sockets() * defined.coresPerSocket() * defined.threadsPerCore();
    if (threadsFound < threadsDefined) {
      faults.add("Low socket*core*thread count");
    }
    if (said.cpus() < defined.cpus()) {
      faults.add("Low CPUs");
    }
    double percent =
        SlurmctldParameters.NODE_REG_MEM_PERCENT.in(config).orElse((double) usualPercent);
    if (defined.realMemoryMiB() > 0
        && (double) said.realMemoryMiB() / defined.realMemoryMiB() * 100 < percent) {
      faults.add(
          String.format(
              Locale.ROOT,
              "Low RealMemory (reported:%d < %.2f%% of configured:%d)",
              said.realMemoryMiB(),
              percent,
              defined.realMemoryMiB()));
    }
    if (said.tmpDiskMiB() < defined.tmpDiskMiB()) {
      faults.add("Low TmpDisk");
    }
    return faults.isEmpty() ? null : String.join(", ", faults);
  }

  private static String joined(String one, String other) {
    return one == null || other == null ? (one == null ? other : one) : one + ", " + other;
  }

  private static void refuse(Change change, NodeName name, String fault) {
    Node node = change.node(name);
    Node.Builder next = node.toBuilder().flags(node.flags() | NodeFlag.INVALID_REGISTRATION.bit());
    if (losesItsReason(change, node) && !fault.equals(node.reason())) {
      next.reason(fault).reasonTime(change.now()).reasonUid(change.config().slurmUserUid());
    }
    change.put(next.build());
    if (!NodeLifecycle.isDown(node) && !NodeLifecycle.has(node, NodeFlag.FAIL)) {
      Draining.drain(change, name, fault);
    }
  }

  /**
   * A reason that names an unknown job stays: it keeps reboots and power saving off that job. So
   * does that of a drain where Baton writes slurm.conf, because it then ends drains for such
   * faults.
   */
  private static boolean losesItsReason(Change change, Node node) {
    if (NodeLifecycle.has(node, NodeFlag.DRAIN)
        && change.state().machines().settings().source() == ConfSource.GROUP) {
      return false;
    }
    return (NodeLifecycle.isDown(node) || NodeLifecycle.hasAny(node, NodeFlag.DRAIN, NodeFlag.FAIL))
        && !UnknownWork.isOn(node)
        && change.follows(NodeRule.INVALID_NODES_SHOW_THEIR_FAULT)
        && Behaviour.INVALID_NODES_SHOW_THEIR_FAULT.in(EmulatedRelease.of(change.config()));
  }

  private static void accept(Change change, Node before, boolean rebooted) {
    NodeName name = before.name();
    boolean expected = Reboots.endInService(change, change.node(name));
    Node node = change.node(name);
    if (node.baseState() == NodeState.UNKNOWN || node.baseState() == NodeState.FUTURE) {
      NodeTransitions.bring(change, node.toBuilder(), NodeState.IDLE);
    } else if (NodeLifecycle.isDown(node) && returnsToService(change.config(), before, node)) {
      boolean staysDown = PlannedOutage.staysDown(node);
      Reboots.cameBack(change, NodeHealth.returning(change, node.toBuilder()).build());
      if (staysDown) {
        return;
      }
      node = change.node(name);
      Node.Builder next = node.toBuilder();
      boolean fails =
          NodeLifecycle.has(node, NodeFlag.FAIL)
              && change.follows(NodeRule.REASONS_LAST_WITH_THEIR_STATE);
      boolean serves = !fails && !NodeLifecycle.has(node, NodeFlag.DRAIN);
      NodeTransitions.bring(change, serves ? NodeReasons.up(change, next) : next, NodeState.IDLE);
    } else if (rebooted && !expected) {
      node = Reboots.happenedAnyway(change, node);
      Node.Builder next = node.toBuilder();
      if (node.reason() == null || Draining.NOT_RESPONDING.equals(node.reason())) {
        next.reason("Node unexpectedly rebooted")
            .reasonTime(change.now())
            .reasonUid(change.config().slurmUserUid());
      }
      NodeTransitions.bring(change, next, NodeState.DOWN);
    }
  }

  private static boolean rebootedUnexpectedly(ClusterConfig config, Node node, Instant bootTime) {
    return config.returnToService() != 2
        && node.lastResponse() != null
        && bootTime != null
        && bootTime.isAfter(node.lastResponse());
  }

  /** Whether nobody minds its reboot: that of a drained or maintained node. */
  private static boolean mayBeRebooted(Change change, Node node) {
    if (!change.follows(NodeRule.DRAINED_NODES_MAY_REBOOT)
        || !Behaviour.DRAINED_NODES_MAY_REBOOT.in(EmulatedRelease.of(change.config()))) {
      return false;
    }
    boolean drained =
        NodeLifecycle.has(node, NodeFlag.DRAIN) && change.holdingsOn(node.name()).isEmpty();
    return drained
        || change.reservations().values().stream()
            .filter(one -> one.begun() && Reservations.has(one, ReservationFlag.MAINTENANCE))
            .anyMatch(one -> Reservations.hasAny(one, List.of(node.name())));
  }

  private static boolean returnsToService(ClusterConfig config, Node before, Node node) {
    if (config.returnToService() == 2 || NodeLifecycle.has(node, NodeFlag.REBOOT_ISSUED)) {
      return true;
    }
    Instant boot = node.registration().get(0).bootTime();
    return config.returnToService() == 1
        && Draining.NOT_RESPONDING.equals(node.reason())
        && (boot == null || before.lastResponse() == null || boot.isBefore(before.lastResponse()));
  }

  /** What runs there since the backup that the cluster goes on from gets no company. */
  private static void spare(Change change, Node before, NodeRegistration said) {
    for (RunningStep step : said.runningSteps()) {
      if (RestoredJobs.mayRunUnknown(change, step.jobId(), said.node())
          && !UnsavedWork.isLeftOver(change, before, said, step.jobId())) {
        boolean staysAsItIs =
            UnknownWork.isOn(change.node(said.node()))
                || (NodeLifecycle.has(before, NodeFlag.DRAIN)
                    && UnsavedWork.hasOnlyExternalStepLeft(before, said, step.jobId()));
        Draining.drain(change, said.node(), UnknownWork.reason(change.facts(), step.jobId()));
        if (!staysAsItIs && change.follows(NodeRule.UNKNOWN_WORK_IS_ALWAYS_NAMED)) {
          Node node = change.node(said.node());
          change.put(
              node.toBuilder()
                  .reason(UnknownWork.reason(change.facts(), step.jobId(), node))
                  .reasonTime(change.now())
                  .reasonUid(change.config().slurmUserUid())
                  .build());
        }
      }
    }
  }
}

package baton.controller.web.migration;

import static baton.controller.rules.SafeText.shellWord;

import baton.controller.model.ClusterState;
import baton.controller.model.Node;
import baton.controller.model.NodeState;
import baton.controller.model.Ownership;
import baton.controller.model.flag.NodeFlag;
import baton.controller.rules.MoveLease;
import baton.controller.rules.node.NodeLifecycle;
import baton.controller.web.controllers.ControllerList;
import baton.controller.web.migration.MigrationStatus.Progress;
import baton.controller.web.migration.MigrationStatus.Step;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;

/** Places a cluster on the steps of docs/admin/from-slurmctld.md. Made for one answer. */
final class MigrationGuide {
  private final ClusterState state;
  private final ControllerList group;
  private final Optional<ShadowFindings> shadow;
  private final Path shadowData;
  private final Instant now;
  private final Ownership phase;
  private final boolean moving;

  MigrationGuide(
      ClusterState state,
      ControllerList group,
      Optional<ShadowFindings> shadow,
      Path shadowData,
      Instant now) {
    this.state = state;
    this.group = group;
    this.shadow = shadow;
    this.shadowData = shadowData;
    this.now = now;
    this.phase = state.facts().ownership();
    this.moving = MoveLease.isHeld(state.facts(), now);
  }

  MigrationStatus status(String shadowProblem) {
    boolean beganHere =
        phase != Ownership.STANDBY && phase != Ownership.IMPORTING && state.facts().importId() == 0;
    return new MigrationStatus(
        now.getEpochSecond(),
        phase.name().toLowerCase(Locale.ROOT),
        summary(),
        group.quorum(),
        moving ? state.facts().mover() : null,
        shadow.orElse(null),
        shadowProblem,
        beganHere ? List.of() : List.of(compare(), standBy(), rehearse(), takeOver(), verify()),
        List.of(checkHandback(), handBack(), verifyHandback()));
  }

  private String summary() {
    return switch (phase) {
      case STANDBY -> "slurmctld runs the cluster. Baton's controllers stand by.";
      case ACTIVE -> "Baton runs the cluster.";
      case IMPORTING ->
          moving
              ? "A takeover is in progress."
              : "A takeover was interrupted. Jobs keep running, possibly without a controller.";
      case CLOSING, HANDED_BACK ->
          moving
              ? "A handback is in progress."
              : "A handback was interrupted. Jobs keep running, but Baton accepts no new work.";
    };
  }

  /** Whether no takeover has begun. */
  private boolean isPreparing() {
    return phase == Ownership.STANDBY && !moving;
  }

  /** A missing shadow does not stand in the way: it is optional, and may run on another host. */
  private boolean shadowObjects() {
    return shadow.filter(report -> !report.isReady()).isPresent();
  }

  private Step compare() {
    String title = "Compare with the shadow";
    String data = " --data " + shellWord(shadowData.toString());
    if (shadow.isEmpty()) {
      return new Step(
          title,
          Progress.PASSED,
          "This host has no report. Let a shadow watch slurmctld for at least a day.",
          List.of("baton shadow" + data));
    }
    Progress open = isPreparing() && isGroupReady() ? Progress.NEXT : Progress.PASSED;
    return new Step(
        title,
        shadowObjects() ? open : Progress.DONE,
        shadow.get().verdict(),
        List.of("baton shadow --report" + data));
  }

  private boolean isGroupReady() {
    return group.quorum() && !addresses().isEmpty();
  }

  private Step standBy() {
    String title = "Start the controllers in standby";
    if (!isPreparing() || isGroupReady()) {
      String ids =
          group.controllers().stream()
              .map(ControllerList.Member::id)
              .collect(Collectors.joining(", "));
      return new Step(title, Progress.DONE, "The group consists of " + ids + ".", List.of());
    }
    return addresses().isEmpty()
        ? new Step(
            title,
            Progress.NEXT,
            "This controller has no peer port for a takeover. Restart it with --id and --peers.",
            List.of())
        : new Step(
            title,
            Progress.NEXT,
            "The controllers have no quorum. Start those that are missing.",
            List.of(withControllers("baton cluster members")));
  }

  private Step rehearse() {
    Progress open = isGroupReady() && !shadowObjects() ? Progress.NEXT : Progress.LATER;
    return new Step(
        "Check and rehearse",
        isPreparing() ? open : Progress.PASSED,
        "Run these on the slurmctld host. They change nothing and leave no record here."
            + " When all three pass, take over.",
        List.of(
            "baton preflight",
            "baton takeover --rehearse",
            withControllers("baton takeover --dry-run")));
  }

  private Step takeOver() {
    String title = "Take over";
    List<String> command = List.of(withControllers("baton takeover"));
    if (phase != Ownership.STANDBY && phase != Ownership.IMPORTING) {
      return new Step(title, Progress.DONE, "Baton has imported slurmctld's state.", List.of());
    }
    if (moving) {
      String detail = "Parts of the state imported: " + state.facts().importedParts() + ".";
      return new Step(title, Progress.RUNNING, detail, List.of());
    }
    return phase == Ownership.IMPORTING
        ? new Step(
            title, Progress.NEXT, "Run it again, or abandon it with baton handback.", command)
        : new Step(
            title,
            Progress.LATER,
            "This stops slurmctld. Jobs keep running, and user commands pause until Baton serves.",
            command);
  }

  private Step verify() {
    String title = "Verify";
    List<String> commands = List.of("scontrol ping", "sinfo -R", "sbatch --wrap hostname");
    if (phase != Ownership.ACTIVE) {
      boolean before = phase == Ownership.STANDBY || phase == Ownership.IMPORTING;
      return new Step(
          title,
          before ? Progress.LATER : Progress.PASSED,
          "Check that all nodes respond and that a new job runs.",
          commands);
    }
    long silent = state.nodes().values().stream().filter(MigrationGuide::isSilent).count();
    return silent == 0
        ? new Step(title, Progress.DONE, "Every node that should respond does.", commands)
        : new Step(
            title,
            moving ? Progress.LATER : Progress.NEXT,
            "Nodes that do not respond: " + silent + " of " + state.nodes().size() + ".",
            commands);
  }

  /** A node that is down, drained or off is known not to work. */
  private static boolean isSilent(Node node) {
    boolean excused =
        NodeLifecycle.isDown(node)
            || NodeLifecycle.isOff(node)
            || node.baseState() == NodeState.FUTURE
            || NodeLifecycle.hasAny(node, NodeFlag.DRAIN, NodeFlag.POWERING_UP);
    return !excused
        && (node.baseState() == NodeState.UNKNOWN || NodeLifecycle.has(node, NodeFlag.NO_RESPOND));
  }

  private boolean isHandingBack() {
    return phase == Ownership.CLOSING || phase == Ownership.HANDED_BACK;
  }

  private Step checkHandback() {
    String detail = "The dry run lists what would stay behind, and changes nothing.";
    if (phase == Ownership.ACTIVE) {
      detail +=
          " Waiting now: messages for slurmdbd %d, job completion records %d."
              .formatted(state.dbdMessages().size(), state.jobCompRecords().size());
    }
    return new Step(
        "Check the way back",
        isHandingBack() ? Progress.PASSED : Progress.LATER,
        detail,
        List.of(withControllers("baton handback --dry-run")));
  }

  private Step handBack() {
    String title = "Hand back";
    List<String> command = List.of(withControllers("baton handback"));
    if (isHandingBack()) {
      return moving
          ? new Step(title, Progress.RUNNING, "Baton accepts no new work.", List.of())
          : new Step(title, Progress.NEXT, "Run it again on the slurmctld host.", command);
    }
    return new Step(
        title,
        Progress.LATER,
        addresses().isEmpty()
            ? "This controller has no peer port. First restart it with --id and --peers."
            : "Run this on the slurmctld host. All jobs return, also those submitted to Baton.",
        command);
  }

  private static Step verifyHandback() {
    return new Step(
        "Verify",
        Progress.LATER,
        "slurmctld runs the cluster again, and Baton's controllers stand by.",
        List.of("scontrol ping", "squeue"));
  }

  private String addresses() {
    return group.controllers().stream()
        .map(ControllerList.Member::address)
        .filter(Objects::nonNull)
        .collect(Collectors.joining(","));
  }

  private String withControllers(String command) {
    return addresses().isEmpty() ? command : command + " --controller " + shellWord(addresses());
  }
}

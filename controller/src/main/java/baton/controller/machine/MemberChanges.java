package baton.controller.machine;

import baton.controller.clock.TimeSource;
import baton.controller.command.ChangeRoles;
import baton.controller.command.InviteMachine;
import baton.controller.command.RemoveMachine;
import baton.controller.command.UpdateMachine;
import baton.controller.journal.ClusterLog;
import baton.controller.model.NodeName;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.machine.ConfSource;
import baton.controller.model.machine.Machine;
import baton.controller.model.machine.MachineFacts;
import baton.controller.model.machine.MachineName;
import baton.controller.model.machine.MachineRole;
import baton.controller.model.machine.MachineRoles;
import baton.controller.model.machine.Machines;
import baton.controller.replication.control.ControlField;
import baton.controller.replication.control.ControlReplies;
import baton.controller.report.Samples;
import baton.controller.rules.node.NodeLifecycle;
import baton.controller.rules.node.UnknownWork;
import baton.protocol.type.JobId;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Adds, changes and removes machines for an administrator, unless jobs or data would be lost. */
final class MemberChanges {
  private static final Duration TOKEN_LIFE = Duration.ofHours(1);
  private static final String ROLES_WANTED =
      "specify a host name without a domain, and roles from: controller, node, login,"
          + " k3s-server, k3s-agent";
  private static final Duration LONGEST_TOKEN_LIFE = Duration.ofDays(30);

  private final ClusterLog log;
  private final MachineLog commits;
  private final GroupFacts group;
  private final MachineReports reports;
  private final TimeSource time;

  MemberChanges(ClusterLog log, GroupFacts group, MachineReports reports, TimeSource time) {
    this.log = log;
    this.commits = new MachineLog(log);
    this.group = group;
    this.reports = reports;
    this.time = time;
  }

  Map<String, String> add(Map<String, String> request) throws IOException {
    String name = request.getOrDefault(MachineWire.NAME, "");
    Optional<MachineRoles> named = MachineRoles.parse(request.getOrDefault(MachineWire.ROLES, ""));
    if (!MachineName.isLegal(name) || named.isEmpty()) {
      return ControlReplies.refused(ROLES_WANTED);
    }
    Duration life =
        Duration.ofSeconds(MachineSettingsRequest.number(request, MachineWire.VALID_SECONDS));
    if (life.compareTo(LONGEST_TOKEN_LIFE) > 0) {
      return ControlReplies.refused("a token is valid for 30 days at most");
    }
    MachineName machine = MachineName.of(name);
    Optional<Machine> known = machines().get(machine);
    MachineRoles roles =
        known
            .filter(any -> request.containsKey(MachineWire.KEEP_ROLES))
            .map(Machine::roles)
            .orElse(named.get());
    if (known.filter(Machines::isMember).isPresent()) {
      if (reports.isHeard(machine, time.monotonicNanos())
          && !request.containsKey(MachineWire.REPLACE)) {
        return ControlReplies.refused(
            name + " is already in the cluster and is responding. To replace it, use --replace");
      }
      // roles count at once, and the machine that joins may have an empty disk
      Optional<String> loss =
          refusalOf(name, roles, request)
              .or(() ->
                  servers()
                      .refusalToReplace(machine)
                      .filter(any -> !request.containsKey(MachineWire.FORCE)));
      if (loss.isPresent()) {
        return ControlReplies.refused(loss.get());
      }
    }
    MachineToken token =
        MachineToken.parse(request.getOrDefault(MachineWire.TOKEN, ""))
            .orElseGet(() -> MachineToken.issue(machine, group.addresses(), group.authority()));
    return commits
        .submit(
            InviteMachine.builder()
                .time(log.now())
                .name(machine)
                .roles(roles)
                .invitation(MachineToken.digest(token.secret()))
                .until(log.now().plus(life.isZero() ? TOKEN_LIFE : life))
                .build())
        .map(ControlReplies::refused)
        .orElseGet(
            () -> Map.of(ControlField.OUTCOME, ControlField.DONE, MachineWire.TOKEN, token.text()));
  }

  Map<String, String> changeRoles(Map<String, String> request) throws IOException {
    String name = request.getOrDefault(MachineWire.NAME, "");
    Optional<MachineRoles> roles = MachineRoles.parse(request.getOrDefault(MachineWire.ROLES, ""));
    if (!MachineName.isLegal(name) || roles.isEmpty()) {
      return ControlReplies.refused(ROLES_WANTED);
    }
    MachineName machine = MachineName.of(name);
    boolean isController =
        machines().get(machine).filter(one -> one.roles().has(MachineRole.CONTROLLER)).isPresent();
    Optional<String> loss =
        refusalOf(name, roles.get(), request)
            .or(() ->
                isController || request.containsKey(MachineWire.FORCE)
                    ? Optional.empty()
                    : refusalOfController(machine, roles.get(), "use --force"))
            .or(() ->
                dataLoss(machine, request).filter(any -> !roles.get().has(MachineRole.K3S_SERVER)));
    return loss.isPresent()
        ? ControlReplies.refused(loss.get())
        : commits.answer(
            ChangeRoles.builder().time(log.now()).name(machine).roles(roles.get()).build());
  }

  Map<String, String> remove(Map<String, String> request) throws IOException {
    String name = request.getOrDefault(MachineWire.NAME, "");
    if (!MachineName.isLegal(name)) {
      return ControlReplies.refused("invalid machine name: " + name);
    }
    MachineName machine = MachineName.of(name);
    Optional<String> loss =
        refusalOf(name, MachineRoles.of(), request).or(() -> dataLoss(machine, request));
    if (loss.isPresent()) {
      return ControlReplies.refused(loss.get());
    }
    // whoever writes slurm.conf: off the mesh, its jobs would be requeued and run twice
    if (hasJobs(name) && !request.containsKey(MachineWire.FORCE)) {
      return ControlReplies.refused(drainFirst(name));
    }
    if (servers().isNeededByEtcd(machine) && !request.containsKey(MachineWire.FORCE)) {
      return ControlReplies.refused(
          name
              + " must leave etcd while it is on the mesh. Remove its k3s-server role first"
              + " (baton agent roles), and wait until its server has stopped");
    }
    reports.forget(machine);
    return commits.answer(RemoveMachine.builder().time(log.now()).name(machine).build());
  }

  /** Takes what a machine reports of its hardware, although that is less than before. */
  Map<String, String> acceptHardware(Map<String, String> request) throws IOException {
    String name = request.getOrDefault(MachineWire.NAME, "");
    Optional<MachineReports.Heard> heard =
        Optional.of(name)
            .filter(MachineName::isLegal)
            .map(MachineName::of)
            .filter(one -> reports.isHeard(one, time.monotonicNanos()))
            .flatMap(reports::of);
    if (heard.isEmpty()) {
      return ControlReplies.refused("no agent reports from " + name + ": see baton agent status");
    }
    if (runsJobs(name)) {
      return ControlReplies.refused(drainFirst(name));
    }
    return commits.answer(
        UpdateMachine.builder()
            .time(log.now())
            .name(MachineName.of(name))
            .facts(MachineOrdering.bounded(heard.get().report().facts()))
            .build());
  }

  /** A replaced machine is off the mesh, so no kill would reach its jobs after their requeue. */
  Optional<String> refusalToJoin(Machine old, MachineFacts joining) {
    String name = old.name().value();
    long now = time.monotonicNanos();
    boolean mayRun = reports.isHeard(old.name(), now) || !reports.hasHeardAll(now);
    boolean isBusy = Machines.isMember(old) && mayRun && hasJobs(name);
    return isBusy && !Objects.equals(old.hardware(), joining.hardware())
        ? Optional.of(
            "the old machine "
                + name
                + " still has jobs, which would run twice. Drain it and wait for them, or power it"
                + " off and wait a minute. Then join again with the same token")
        : Optional.empty();
  }

  /** Why a machine must try its join again later. */
  Optional<String> delayOfJoin(Machine invited) {
    return refusalOfController(
        invited.name(),
        invited.roles(),
        "join without the controller role and add it with baton agent roles --force");
  }

  private Optional<String> refusalOf(String name, MachineRoles roles, Map<String, String> request) {
    MachineName machine = MachineName.of(name);
    List<JobId> stranded =
        roles.has(MachineRole.CONTROLLER) || request.containsKey(MachineWire.FORCE)
            ? List.of()
            : StrandedJobs.without(machine, log.state());
    if (!stranded.isEmpty()) {
      return Optional.of(
          "these jobs can report only to the controller on "
              + name
              + ", and could run twice without it: "
              + Samples.of(stranded)
              + ". Wait for them or cancel them, or use --force. If that controller has already"
              + " left the group, empty its /var/lib/baton, and it rejoins");
    }
    Optional<String> member =
        group.memberOn(
            machines().get(machine).orElseGet(() -> Machine.builder().name(machine).build()));
    if (member.isPresent() && !roles.has(MachineRole.CONTROLLER)) {
      return Optional.of(
          "a controller runs on that machine. First run baton cluster remove " + member.get());
    }
    return runsJobs(name) && !roles.has(MachineRole.NODE)
        ? Optional.of(drainFirst(name))
        : Optional.empty();
  }

  /**
   * A node without its agent never gets a new controller's key, so that leader would set it DOWN.
   */
  private Optional<String> refusalOfController(
      MachineName controller, MachineRoles roles, String override) {
    long now = time.monotonicNanos();
    if (!roles.has(MachineRole.CONTROLLER)) {
      return Optional.empty();
    }
    return machines().members().stream()
        .map(Machine::name)
        .filter(name -> !name.equals(controller) && !reports.isHeard(name, now))
        .filter(name -> hasJobs(name.value()) && slurmdResponds(name))
        .findFirst()
        .map(name ->
            name
                + " runs jobs, but its agent has not reported. It would miss the new controller,"
                + " and its jobs could run twice. Start that agent and try again, or "
                + override);
  }

  private boolean slurmdResponds(MachineName name) {
    return log.state()
        .nodes()
        .get(NodeName.of(name.value()))
        .filter(node -> !NodeLifecycle.has(node, NodeFlag.NO_RESPOND))
        .isPresent();
  }

  private Optional<String> dataLoss(MachineName name, Map<String, String> request) {
    return request.containsKey(MachineWire.FORCE)
        ? Optional.empty()
        : servers().refusalToLose(name);
  }

  /** A node that slurm.conf has no more loses its jobs. */
  private boolean runsJobs(String name) {
    return machines().settings().source() == ConfSource.GROUP && hasJobs(name);
  }

  private boolean hasJobs(String name) {
    return UnknownWork.isBusy(log.state(), NodeName.of(name));
  }

  private String drainFirst(String name) {
    if (log.state().holdingsOn(NodeName.of(name)).isEmpty()) {
      return "that machine runs a job that squeue does not show: see sinfo -R. When it has ended, run scontrol update NodeName="
          + name
          + " State=RESUME";
    }
    return "jobs on that machine would be killed. First run scontrol update NodeName="
        + name
        + " State=DRAIN Reason=maintenance, and wait until squeue -w "
        + name
        + " shows no jobs";
  }

  private K3sServers servers() {
    return new K3sServers(machines(), reports, time.monotonicNanos());
  }

  private Machines machines() {
    return log.state().machines();
  }
}

package baton.controller.machine;

import baton.controller.clock.TimeSource;
import baton.controller.command.Command;
import baton.controller.command.UpdateMachine;
import baton.controller.journal.ClusterLog;
import baton.controller.model.Format;
import baton.controller.model.machine.GroupSecret;
import baton.controller.model.machine.K3sSettings;
import baton.controller.model.machine.KeyStep;
import baton.controller.model.machine.Machine;
import baton.controller.model.machine.MachineFacts;
import baton.controller.model.machine.MachineList;
import baton.controller.model.machine.MachineName;
import baton.controller.model.machine.MachineOrders;
import baton.controller.model.machine.MachineReport;
import baton.controller.model.machine.MachineRole;
import baton.controller.model.machine.MachineSettings;
import baton.controller.model.machine.MachineStatus;
import baton.controller.model.machine.Machines;
import baton.controller.model.machine.SealedSecret;
import baton.controller.replication.control.ControlField;
import baton.controller.replication.control.ControlReplies;
import baton.controller.rules.setting.Settings;
import baton.protocol.type.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.IntFunction;

/** Builds the responses to agent reports and to administrators' status requests. */
final class MachineOrdering {
  private static final int MACHINES_AT_ONCE = 80;

  /** An answer at the control endpoint has 64 KiB, including its other fields. */
  private static final int LONGEST_BODY = 60_000;

  private static final int MOST_SILENT = 100;
  private static final int STATUSES_AT_ONCE = 16;
  private static final int LONGEST_FACT = 1024;
  private static final int LEAST_MILLIS = 2000;
  private static final int CHANGING_MILLIS = 300;

  /** A healthy agent must report before it counts as silent. */
  private static final int MOST_MILLIS = 40_000;

  /** Up to 4,000 machines report at most a hundred times a second together. */
  private static final int MILLIS_PER_MACHINE = 10;

  private final ClusterLog log;
  private final GroupFacts group;
  private final SecretVault vault;
  private final MachineReports reports;
  private final TimeSource time;

  MachineOrdering(
      ClusterLog log,
      GroupFacts group,
      SecretVault vault,
      MachineReports reports,
      TimeSource time) {
    this.log = log;
    this.group = group;
    this.vault = vault;
    this.reports = reports;
    this.time = time;
  }

  /** What a machine tells goes into everybody's copy: no more of it than is sensible. */
  static MachineFacts bounded(MachineFacts facts) throws IOException {
    for (String text :
        new String[] {
          facts.hardware(),
          facts.endpoint(),
          facts.meshKey(),
          facts.nextMeshKey(),
          facts.facts(),
          facts.gres()
        }) {
      if (text != null && (text.length() > LONGEST_FACT || !text.matches("[ -~]*"))) {
        throw new IOException(
            "the machine's report has a field that is too long or not printable ASCII");
      }
    }
    return facts;
  }

  /** The command for what a machine tells otherwise than before; empty if there is nothing. */
  Optional<Command> news(Machine known, MachineReport report) throws IOException {
    MachineFacts facts = HardwareFacts.grown(known, bounded(report.facts()));
    MachineFacts before =
        MachineFacts.builder()
            .hardware(known.hardware())
            .endpoint(known.endpoint())
            .meshKey(known.meshKey())
            .nextMeshKey(known.nextMeshKey())
            .meshGeneration(facts.meshGeneration())
            .facts(known.facts())
            .gres(known.gres())
            .build();
    if (facts.equals(before) && report.nextIdentity() == null) {
      return Optional.empty();
    }
    return Optional.of(
        UpdateMachine.builder()
            .time(log.now())
            .name(known.name())
            .identity(report.nextIdentity())
            .facts(facts)
            .build());
  }

  Map<String, String> to(Machine machine, MachineReport report, Map<String, String> request)
      throws IOException {
    Machines machines = log.state().machines();
    List<Machine> changed = machines.since(report.knows());
    MachineOrders.Builder orders =
        MachineOrders.builder()
            .settings(open(machines.settings()))
            .members(machines.members().size())
            .secrets(secrets(machine, machines.settings(), report))
            .controllers(group.addresses())
            .leader(group.id())
            .nowMillis(time.now().toEpochMilli())
            .againMillis(againMillis(machines))
            .seenAt(request.getOrDefault(ControlField.SEEN_AT, ""))
            .silent(silent(machines))
            .changesK3s(
                new K3sServers(machines, reports, time.monotonicNanos()).mayRestart(machine))
            .jobNodes(jobNodes(machines.settings().k3s(), machine));
    Format format = MachineWire.format(request.getOrDefault(MachineWire.FORMAT, ""));
    IntFunction<String> first =
        count ->
            MachineWire.encode(
                orders.machines(changed.subList(0, count)).more(count < changed.size()).build(),
                format);
    Map<String, String> answer = answer(fitting(first, Math.min(changed.size(), MACHINES_AT_ONCE)));
    Settings.FIRST_SLURMCTLD_PORT
        .in(log.state().config())
        .ifPresent(port -> answer.put(MachineWire.SLURMCTLD_PORT, port));
    return answer;
  }

  /**
   * The body with as many of {@code most} machines as fit. The site's lines share the room, and an
   * answer that is too long would fail at every retry.
   */
  private static String fitting(IntFunction<String> bodyOfFirst, int most) {
    String body = bodyOfFirst.apply(most);
    return body.length() <= LONGEST_BODY || most <= 1 ? body : fitting(bodyOfFirst, most / 2);
  }

  /** While keys change each step waits for the last machine that tells of it. */
  static int againMillis(Machines machines) {
    boolean isChanging =
        machines.settings().mungeKeys().step() != KeyStep.SETTLED
            || machines.settings().meshKeys().step() != KeyStep.SETTLED;
    return Math.max(
        isChanging ? CHANGING_MILLIS : LEAST_MILLIS,
        Math.min(MOST_MILLIS, machines.members().size() * MILLIS_PER_MACHINE));
  }

  private List<String> jobNodes(K3sSettings k3s, Machine machine) {
    return machine.name().equals(k3s.server())
        ? SharedNodes.withJobs(log.state(), k3s.exclusive())
        : List.of();
  }

  private List<String> silent(Machines machines) {
    long now = time.monotonicNanos();
    return machines.members().stream()
        .filter(machine -> !reports.isHeard(machine.name(), now))
        // Controllers must fit into the list, because a mesh rotation waits for them.
        .sorted(Comparator.comparing(machine -> !machine.roles().has(MachineRole.CONTROLLER)))
        .map(Machine::name)
        .limit(MOST_SILENT)
        .map(MachineName::value)
        .toList();
  }

  private static Map<String, String> answer(String body) {
    Map<String, String> answer = new TreeMap<>(ControlReplies.done());
    answer.put(MachineWire.BODY, body);
    answer.put(MachineWire.FORMAT, Long.toString(Format.newest().value()));
    return answer;
  }

  private static MachineSettings open(MachineSettings settings) {
    return settings.toBuilder().secrets(List.of()).build();
  }

  private List<SealedSecret> secrets(
      Machine machine, MachineSettings settings, MachineReport report) throws IOException {
    List<SealedSecret> sealed = new ArrayList<>();
    for (GroupSecret wanted : report.wants()) {
      boolean ofAgents = wanted.name().equals(Secrets.K3S_AGENT_TOKEN);
      String kept = ofAgents ? Secrets.K3S_TOKEN : wanted.name();
      for (GroupSecret secret : settings.secrets()) {
        long generation = ofAgents ? Secrets.agentToken(settings.k3s()) : secret.generation();
        if (secret.name().equals(kept)
            && (wanted.generation() == 0 || generation == wanted.generation())
            && mayHave(machine, wanted.name())) {
          Bytes open = vault.open(secret);
          sealed.add(
              SealingKey.seal(
                  machine.sealing(),
                  wanted.name(),
                  generation,
                  ofAgents ? Secrets.ofAgents(open, generation) : open));
        }
      }
    }
    return sealed;
  }

  private static boolean mayHave(Machine machine, String secret) {
    return switch (secret) {
      case Secrets.MUNGE_KEY -> true;
      case Secrets.K3S_AGENT_TOKEN ->
          machine.roles().has(MachineRole.K3S_SERVER) || machine.roles().has(MachineRole.K3S_AGENT);
      case Secrets.K3S_TOKEN, Secrets.K3S_DATASTORE -> machine.roles().has(MachineRole.K3S_SERVER);
      default -> false;
    };
  }

  /** All machines, some at a time. */
  Map<String, String> status(Map<String, String> request) throws IOException {
    Machines machines = log.state().machines();
    String after = request.getOrDefault(MachineWire.AFTER, "");
    List<MachineStatus> all = new ArrayList<>();
    boolean more = false;
    var rest =
        MachineName.isLegal(after)
            ? machines.byName().from(MachineName.of(after))
            : machines.byName();
    for (Machine machine : rest.values()) {
      if (machine.removed() || machine.name().value().equals(after)) {
        continue;
      }
      if (all.size() == STATUSES_AT_ONCE) {
        more = true;
        break;
      }
      MachineStatus.Builder status = MachineStatus.builder().machine(machine);
      // The clock is read after the report, because a negative age means "never heard".
      reports
          .of(machine.name())
          .ifPresent(heard ->
              status
                  .heardMillisAgo((time.monotonicNanos() - heard.atNanos()) / 1_000_000)
                  .report(heard.report()));
      all.add(status.build());
    }
    MachineList.Builder list = MachineList.builder().settings(open(machines.settings()));
    boolean isCut = more;
    Format format = MachineWire.format(request.getOrDefault(MachineWire.FORMAT, ""));
    IntFunction<String> first =
        count ->
            MachineWire.encode(
                list.machines(all.subList(0, count)).more(isCut || count < all.size()).build(),
                format);
    Map<String, String> answer = answer(fitting(first, all.size()));
    answer.put(MachineWire.FORMAT, Long.toString(format.value())); // the command decodes by it
    return answer;
  }
}

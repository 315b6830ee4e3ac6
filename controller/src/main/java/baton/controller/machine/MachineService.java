package baton.controller.machine;

import baton.controller.clock.TimeSource;
import baton.controller.command.ChangeKeys;
import baton.controller.command.Command;
import baton.controller.command.JoinMachine;
import baton.controller.command.SetMachines;
import baton.controller.fault.Quarantine;
import baton.controller.journal.ClusterLog;
import baton.controller.model.ClusterConfig;
import baton.controller.model.Format;
import baton.controller.model.machine.ConfSource;
import baton.controller.model.machine.GroupSecret;
import baton.controller.model.machine.K3sSettings;
import baton.controller.model.machine.KeyChange;
import baton.controller.model.machine.KeyStep;
import baton.controller.model.machine.Machine;
import baton.controller.model.machine.MachineFacts;
import baton.controller.model.machine.MachineName;
import baton.controller.model.machine.MachineReport;
import baton.controller.model.machine.MachineSettings;
import baton.controller.model.machine.Machines;
import baton.controller.model.machine.SiteFile;
import baton.controller.model.machine.SiteFiles;
import baton.controller.replication.control.ControlField;
import baton.controller.replication.control.ControlReplies;
import baton.controller.replication.control.MachineHost;
import baton.controller.report.Samples;
import baton.protocol.type.Bytes;
import java.io.IOException;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Handles agent requests and machine administration on the leader. Changes go through the
 * replicated log. Thread-safe; blocks.
 */
public final class MachineService implements MachineHost {
  private static final String MUNGE = "munge";
  private static final String MESH = "mesh";

  private static final String K3S = "k3s";

  /** The first format in which secrets can be sealed anew, and K3s' tokens of agents change. */
  private static final Format FIFTH = Format.V5;

  private final ClusterLog log;
  private final MachineLog commits;
  private final MemberChanges members;
  private final GroupFacts group;
  private final SecretVault vault;
  private final MachineReports reports;
  private final MachineOrdering orders;
  private final Supplier<String> activeConf;
  private final TimeSource time;

  /** Those whose agents are of a version that does not follow when the authority is replaced. */
  private final Set<MachineName> unfollowing = ConcurrentHashMap.newKeySet();

  /** {@code activeConf} gives the text of the slurm.conf that this controller has loaded. */
  public MachineService(
      ClusterLog log, GroupFacts group, Supplier<String> activeConf, TimeSource time) {
    this.activeConf = activeConf;
    this.log = log;
    this.group = group;
    this.time = time;
    this.vault = new SecretVault(group::authorityKey, group::formerKey);
    this.reports = new MachineReports();
    this.commits = new MachineLog(log);
    this.members = new MemberChanges(log, group, reports, time);
    this.orders = new MachineOrdering(log, group, vault, reports, time);
  }

  /**
   * What the leader does of itself.
   *
   * @param leads whether this controller leads, whoever runs the cluster
   */
  public MachineReconciler reconciler(BooleanSupplier leads, Quarantine quarantine) {
    return new MachineReconciler(log, group, reports, leads, time, quarantine);
  }

  /** {@code handOver} transfers leadership, and may block for seconds. */
  public MeshWatch meshWatch(Runnable handOver) {
    return new MeshWatch(log, group, reports, time, handOver);
  }

  @Override
  public Map<String, String> answer(Map<String, String> request) throws IOException {
    String operation = request.getOrDefault(ControlField.OPERATION, "");
    if (operation.equals(ControlField.MACHINES_READY)) {
      return ready("accept a new certificate authority");
    }
    if (operation.equals(ControlField.MACHINES_SEAL)) {
      return sealAnew();
    }
    if (!log.state().facts().format().atLeast(MachineWire.FIRST)) {
      return ControlReplies.waitFor(
          "some controllers are too old to support agents: finish the rolling upgrade");
    }
    reports.leads(group.term(), time.monotonicNanos());
    return switch (operation) {
      case MachineWire.JOIN -> join(request);
      case MachineWire.REPORT -> report(request);
      case MachineWire.ADD -> members.add(request);
      case MachineWire.ROLES_OF -> warned(members.changeRoles(request));
      case MachineWire.REMOVE -> warned(members.remove(request));
      case MachineWire.ACCEPT_HARDWARE -> members.acceptHardware(request);
      case MachineWire.SET -> warned(set(request));
      case MachineWire.SET_FILE -> setFile(request);
      case MachineWire.ROTATE -> rotate(request);
      case MachineWire.STATUS -> warned(orders.status(request));
      default -> ControlReplies.refused("this controller does not support the requested operation");
    };
  }

  /** Whether all controllers, and the agents that have reported, know format 5. */
  private Map<String, String> ready(String purpose) {
    if (!log.state().facts().format().atLeast(FIFTH)) {
      return ControlReplies.waitFor(
          "some controllers are too old for this operation: finish the rolling upgrade");
    }
    List<String> old =
        unfollowing.stream()
            .filter(name -> machines().get(name).filter(Machines::isMember).isPresent())
            .map(MachineName::value)
            .sorted()
            .toList();
    return old.isEmpty()
        ? ControlReplies.done()
        : ControlReplies.refused(
            "the agents on these machines are too old to "
                + purpose
                + ". Upgrade them first: "
                + Samples.of(old));
  }

  /** Who has the old key, and a copy of the log, can read what is sealed by it. */
  private Map<String, String> sealAnew() throws IOException {
    if (machines().settings().version() == 0) {
      return ControlReplies.done();
    }
    do {
      List<GroupSecret> anew = vault.anew(machines().settings().secrets());
      // once at least: one sealed before the change, on its way still, is in the state after this
      Optional<String> refusal =
          commits.submit(SetMachines.builder().time(log.now()).resealed(anew).build());
      if (refusal.isPresent()) {
        return ControlReplies.waitFor(refusal.get());
      }
    } while (!vault.anew(machines().settings().secrets()).isEmpty());
    return ControlReplies.done();
  }

  private Map<String, String> set(Map<String, String> request) throws IOException {
    Optional<String> harm =
        MachineSettingsRequest.refusalToMoveMesh(request, log.state())
            .or(() -> servers().refusalToSet(request))
            .or(() -> MachineSettingsRequest.refusalToRewrite(request, log.state()))
            .or(() ->
                MachineSettingsRequest.refusalToReload(request, log.state(), activeConf.get()));
    return harm.isPresent() && !request.containsKey(MachineWire.FORCE)
        ? ControlReplies.refused(harm.get())
        : commits.answer(MachineSettingsRequest.settings(request, log, vault));
  }

  private Map<String, String> setFile(Map<String, String> request) throws IOException {
    String name = request.getOrDefault(MachineWire.NAME, "");
    String packed = request.get(MachineWire.BODY);
    if (!SiteFiles.NAMES.contains(name)) {
      return ControlReplies.refused(
          "the agents distribute only " + String.join(", ", SiteFiles.NAMES));
    }
    if (packed != null) {
      if (SiteFiles.unpack(packed).isEmpty()) {
        return ControlReplies.refused(name + " is damaged or larger than 1 MiB");
      }
      Map<String, String> ready = ready("distribute files");
      if (!ControlField.DONE.equals(ready.get(ControlField.OUTCOME))) {
        return ready;
      }
    } else if (machines().settings().siteFiles().isEmpty()) {
      return ControlReplies.done();
    }
    SiteFile file = SiteFile.builder().name(name).packed(packed).build();
    Map<String, String> answer =
        commits.answer(SetMachines.builder().time(log.now()).siteFiles(List.of(file)).build());
    return machines().settings().source() == ConfSource.GROUP
        ? answer
        : with(answer, MachineWire.WARNING, "the agents write files only with --conf group");
  }

  private Map<String, String> warned(Map<String, String> answer) {
    return servers().warning().map(text -> with(answer, MachineWire.WARNING, text)).orElse(answer);
  }

  private K3sServers servers() {
    return new K3sServers(machines(), reports, time.monotonicNanos());
  }

  private static Map<String, String> with(Map<String, String> answer, String name, String value) {
    Map<String, String> more = new TreeMap<>(answer);
    more.put(name, value);
    return more;
  }

  /** Who is silent would come back with old keys: an administrator must have seen that. */
  private Map<String, String> rotate(Map<String, String> request) throws IOException {
    String which = request.getOrDefault(MachineWire.KEYS, "");
    Optional<String> noQuorum = servers().refusalToRestart();
    if (noQuorum.isPresent() && (which.equals(K3S) || which.equals(MESH))) {
      return ControlReplies.refused(noQuorum.get());
    }
    if (which.equals(K3S)) {
      return rotateAgentToken();
    }
    if (!which.equals(MUNGE) && !which.equals(MESH)) {
      return ControlReplies.refused("the key to rotate must be munge, mesh or k3s");
    }
    // first, since the advice for silent machines would skip this check
    List<String> unmanaged =
        which.equals(MESH) || request.containsKey(MachineWire.WITHOUT_SILENT)
            ? List.of()
            : hostsWithoutAgent();
    if (!unmanaged.isEmpty()) {
      return ControlReplies.refused(
          "hosts without an agent would lose contact with the cluster, among them "
              + Samples.of(unmanaged)
              + ". Add them with baton agent add. To copy the new key to them yourself,"
              + " use --without-silent");
    }
    List<String> silent =
        machines().members().stream()
            .filter(machine -> !reports.isHeard(machine.name(), time.monotonicNanos()))
            .map(machine -> machine.name().value())
            .toList();
    if (!silent.isEmpty() && !request.containsKey(MachineWire.WITHOUT_SILENT)) {
      return ControlReplies.refused(
          "these machines do not respond, and would keep the old keys until they return: "
              + Samples.of(silent)
              + ". To rotate anyway, use --without-silent");
    }
    MachineSettings settings = machines().settings();
    boolean mesh = which.equals(MESH);
    KeyChange keys = mesh ? settings.meshKeys() : settings.mungeKeys();
    boolean excuses = request.containsKey(MachineWire.WITHOUT_SILENT);
    reports.excuseSilent(mesh, excuses);
    if (excuses && keys.step() != KeyStep.SETTLED) {
      return ControlReplies.done();
    }
    ChangeKeys.Builder change =
        ChangeKeys.builder()
            .time(log.now())
            .mesh(mesh)
            .generation(keys.generation())
            .step(KeyStep.PREPARE)
            .lingerSeconds(MachineSettingsRequest.number(request, MachineWire.LINGER));
    if (!mesh) {
      change.secrets(
          List.of(vault.lock(Secrets.MUNGE_KEY, keys.generation() + 1, Secrets.newMungeKey())));
    }
    return commits.answer(change.build());
  }

  private List<String> hostsWithoutAgent() {
    ClusterConfig config = log.state().config();
    UnmanagedHosts hosts = new UnmanagedHosts(machines().members());
    // where agents write slurm.conf, they also start all controllers
    ConfSource source = machines().settings().source();
    List<String> controllers =
        source == ConfSource.SITE || source == ConfSource.CONTROLLERS
            ? group.addresses()
            : List.of();
    return Stream.of(hosts.slurmdbds(config), hosts.controllers(controllers), hosts.nodes(config))
        .flatMap(names -> names)
        .distinct()
        .toList();
  }

  /** Who runs pods goes on with certificates of its own, and needs the token when it starts. */
  private Map<String, String> rotateAgentToken() throws IOException {
    K3sSettings now = machines().settings().k3s();
    if (now.version() == null) {
      return ControlReplies.refused("K3s is not enabled: run baton agent set --k3s-version");
    }
    if (!log.state().facts().format().atLeast(FIFTH)) {
      return ControlReplies.waitFor(
          "some controllers are too old for this operation: finish the rolling upgrade");
    }
    K3sSettings next = now.toBuilder().agentTokens(now.agentTokens() + 1).build();
    return commits.answer(SetMachines.builder().time(log.now()).k3s(List.of(next)).build());
  }

  private Map<String, String> join(Map<String, String> request) throws IOException {
    String proof = request.getOrDefault(ControlField.PROOF, "");
    String name = SigningKey.claimed(proof);
    Bytes identity = bytes(request, MachineWire.IDENTITY);
    if (!MachineName.isLegal(name)
        || !SigningKey.isBy(identity, proof, request.get(ControlField.DIGEST))) {
      return ControlReplies.refused("the join request has an invalid machine name or signature");
    }
    String invitation = MachineToken.digest(request.getOrDefault(MachineWire.TOKEN, ""));
    Optional<Machine> invited =
        machines().get(MachineName.of(name)).filter(known -> invitation.equals(known.invitation()));
    if (invited.isEmpty()) {
      // strangers write nothing into the log
      return ControlReplies.refused(
          "the token is not valid for "
              + name
              + ", or a newer token replaced it. Get a new one with baton agent add");
    }
    MachineFacts facts = MachineOrdering.bounded(reportOf(request).facts());
    Optional<String> busy = members.refusalToJoin(invited.get(), facts);
    if (busy.isPresent()) {
      return ControlReplies.refused(busy.get());
    }
    Optional<String> delay = members.delayOfJoin(invited.get());
    if (delay.isPresent()) {
      return ControlReplies.waitFor(delay.get());
    }
    if (invited.get().invitedUntil() != null && !handOverK3s(invited.get().name())) {
      return ControlReplies.waitFor("another K3s server must be ready first");
    }
    Optional<String> refusal =
        commits.submit(
            JoinMachine.builder()
                .time(log.now())
                .name(MachineName.of(name))
                .invitation(invitation)
                .identity(identity)
                .sealing(bytes(request, MachineWire.SEALING))
                .facts(HardwareFacts.grown(invited.get(), facts))
                .build());
    if (refusal.isPresent()) {
      return ControlReplies.refused(refusal.get());
    }
    reports.forget(MachineName.of(name));
    return ControlReplies.done();
  }

  /**
   * The first server would found another Kubernetes if it came back with an empty disk.
   *
   * @return false while a new leader cannot tell whether another server has the data
   */
  private boolean handOverK3s(MachineName joining) throws IOException {
    K3sSettings k3s = machines().settings().k3s();
    if (!joining.equals(k3s.server()) || !servers().holdsData(joining)) {
      return true;
    }
    if (servers().other(joining).isEmpty() && !reports.hasHeardAll(time.monotonicNanos())) {
      return false;
    }
    Optional<MachineName> next = servers().successorOf(joining);
    if (next.isEmpty()) {
      return true;
    }
    K3sSettings moved = k3s.toBuilder().server(next.get()).build();
    return commits
        .submit(SetMachines.builder().time(log.now()).k3s(List.of(moved)).build())
        .isEmpty();
  }

  private static MachineReport reportOf(Map<String, String> request) throws IOException {
    return MachineWire.report(
        request.getOrDefault(MachineWire.BODY, ""),
        MachineWire.format(request.getOrDefault(MachineWire.FORMAT, "")));
  }

  private static Bytes bytes(Map<String, String> request, String name) throws IOException {
    try {
      return Bytes.owning(Base64.getDecoder().decode(request.getOrDefault(name, "")));
    } catch (IllegalArgumentException e) {
      throw new IOException(name + " is not valid Base64", e);
    }
  }

  private Map<String, String> report(Map<String, String> request) throws IOException {
    String proof = request.getOrDefault(ControlField.PROOF, "");
    String name = SigningKey.claimed(proof);
    Optional<Machine> known =
        MachineName.isLegal(name)
            ? machines().get(MachineName.of(name)).filter(Machines::isMember)
            : Optional.empty();
    if (known.isEmpty()
        || !SigningKey.isBy(known.get().identity(), proof, request.get(ControlField.DIGEST))) {
      return ControlReplies.refused(
          name
              + " does not belong to the cluster with this key. To add it, run baton agent add "
              + name);
    }
    if (request.containsKey(MachineWire.AUTHORITY)) {
      unfollowing.remove(known.get().name());
    } else {
      unfollowing.add(known.get().name());
    }
    MachineReport report = reportOf(request);
    Optional<MachineReports.Doubt> doubt = reports.take(known.get(), report, time.monotonicNanos());
    if (doubt.isPresent()) {
      Map<String, String> refusal = ControlReplies.refused(doubt.get().why());
      return doubt.get().mayPass() ? with(refusal, MachineWire.MAY_PASS, "1") : refusal;
    }
    Optional<Command> news = orders.news(known.get(), report);
    if (news.isPresent()) {
      Optional<String> refusal = commits.submit(news.get());
      if (refusal.isPresent()) {
        return ControlReplies.refused(refusal.get());
      }
    }
    return with(orders.to(known.get(), report, request), MachineWire.AUTHORITY, group.authority());
  }

  private Machines machines() {
    return log.state().machines();
  }
}

package baton.agent;

import baton.agent.group.AgentIdentity;
import baton.agent.group.GroupContact;
import baton.agent.group.GroupSearch;
import baton.agent.group.LostGroups;
import baton.agent.group.Roster;
import baton.agent.group.RosterFile;
import baton.agent.health.AgentMetrics;
import baton.agent.health.MachineChanges;
import baton.agent.health.MachineHealth;
import baton.agent.host.HostFacts;
import baton.agent.k3s.K3sReconciler;
import baton.agent.mesh.MeshKeys;
import baton.agent.mesh.MeshReconciler;
import baton.agent.munge.MungeReconciler;
import baton.agent.reconcile.BackgroundReconciler;
import baton.agent.reconcile.Checks;
import baton.agent.reconcile.Reconciler;
import baton.agent.slurm.ConfReconciler;
import baton.agent.slurm.ControllerReconciler;
import baton.agent.slurm.SlurmdReconciler;
import baton.controller.machine.MachineWire;
import baton.controller.machine.RestoredMachines;
import baton.controller.machine.Secrets;
import baton.controller.model.machine.GroupSecret;
import baton.controller.model.machine.Machine;
import baton.controller.model.machine.MachineCheck;
import baton.controller.model.machine.MachineFacts;
import baton.controller.model.machine.MachineOrders;
import baton.controller.model.machine.MachineReport;
import baton.controller.model.machine.MachineSettings;
import baton.controller.model.machine.SealedSecret;
import baton.controller.replication.control.ControlField;
import baton.protocol.type.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The agent of one machine. It reports status to the controllers, receives the desired state and
 * runs each reconciler. Daemons that it starts outlive it. Not thread-safe.
 */
public final class NodeAgent implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(NodeAgent.class);
  private static final Duration RENEW_AFTER = Duration.ofDays(30);
  private static final Duration LOOK_EVERY = Duration.ofMinutes(5);
  private static final int MILLIS_ALONE = 5000;

  /** A failover is over by then. */
  private static final int ROUNDS_BEFORE_SEARCH = 3;

  /** While something is to be told still. */
  private static final int SOON_MILLIS = 250;

  private final AgentOptions options;
  private final Path state;
  private final LostGroups lost;
  private final String run = UUID.randomUUID().toString();
  private final GroupContact contact = new GroupContact();
  private final GroupSearch search = new GroupSearch(ControllerReconciler.PORT);
  private final AgentMetrics metrics = new AgentMetrics();
  private final MeshKeys meshKeys;
  private final MeshReconciler mesh;
  private final MungeReconciler munge;
  private final ConfReconciler conf;
  private final ControllerReconciler controller;
  private final SlurmdReconciler slurmd;
  private final K3sReconciler k3s;
  private final List<Reconciler> reconcilers;
  private AgentIdentity identity;
  private AgentIdentity savedIdentity;
  private Roster roster;
  private MachineSettings savedSettings;
  private MachineFacts facts;
  private long factsAtNanos;
  private long clockAheadMillis;
  private List<MachineCheck> checks = List.of();
  private final List<MachineCheck> reconciled = new ArrayList<>();
  private boolean isConfirmed;
  private long unanswered;

  /** Others see another address than this machine has: they cannot begin to speak to it. */
  private boolean isTranslated;

  /**
   * @throws AgentRefused when this machine has never joined
   */
  public NodeAgent(AgentOptions options) throws AgentRefused, IOException {
    this.options = options;
    this.state = options.paths().state();
    this.identity =
        AgentIdentity.load(state)
            .orElseThrow(() ->
                new AgentRefused(
                    "this machine has not joined a cluster: run baton agent join with a"
                        + " token"));
    this.roster = RosterFile.load(state, identity.name());
    this.savedIdentity = identity;
    this.savedSettings = roster.isWhole() ? roster.settings() : null;
    this.meshKeys = MeshKeys.in(state);
    this.mesh = new MeshReconciler(meshKeys);
    List<String> relay = new ArrayList<>(options.baton());
    relay.addAll(List.of("agent", "munge-relay"));
    this.munge = new MungeReconciler(options.paths(), relay);
    this.conf = new ConfReconciler(options.paths(), () -> identity.controllers());
    this.lost = new LostGroups(options.paths().state());
    this.controller =
        new ControllerReconciler(
            options.paths(), options.baton(), conf::digest, () -> identity.controllers(), lost);
    this.slurmd = new SlurmdReconciler(options.paths(), conf::digestOnDisk);
    this.k3s = new K3sReconciler(options.paths(), mesh::device);
    this.reconcilers =
        List.of(mesh, munge, conf, controller, slurmd, new BackgroundReconciler(k3s));
  }

  public AgentMetrics metrics() {
    return metrics;
  }

  /** How things stood after the last round. */
  public List<MachineCheck> checks() {
    return checks;
  }

  /**
   * Reports, learns, and sees to all parts.
   *
   * @return after how many milliseconds it is to be done again
   * @throws AgentRefused when the group does not know this machine as what it says to be: nothing
   *     is changed on it then, and nothing stopped
   */
  public int round() throws AgentRefused, InterruptedException {
    int again = MILLIS_ALONE;
    List<MachineCheck> found = new ArrayList<>();
    try {
      again = learn();
      isConfirmed = true;
    } catch (IOException e) {
      // A former leader must not reload: its slurm.conf may lack nodes by the time it reconnects.
      roster = roster.withoutLeader();
      // what was decided last holds on, also after a start: nodes run jobs without controllers
      found.add(Checks.warning("group", e.getMessage(), "check the controllers: baton status"));
    }
    try {
      save();
    } catch (IOException e) {
      found.add(
          Checks.failed(
              "state",
              "cannot be saved: " + e.getMessage(),
              "free up space in " + state + " before a reboot"));
    }
    if (roster.isWhole() && (isConfirmed || isSameHardware())) {
      reconciled.clear();
      for (Reconciler reconciler : reconcilers) {
        reconciled.addAll(reconciler.attempt(roster));
      }
      reconciled.addAll(MachineChanges.look(roster, facts));
      found.addAll(reconciled);
    } else if (isConfirmed) {
      // The leader would take a missing check for a finished reload, or for a stopped K3s.
      found.addAll(reconciled);
      // Without it all checks would be good, and a join would return before anything is set up.
      found.add(Checks.warning("machines", "waiting for the list of machines", null));
    }
    try {
      found.addAll(MachineHealth.look(clockAheadMillis));
    } catch (IOException e) {
      found.add(Checks.failed("disk", String.valueOf(e.getMessage()), null));
    }
    tell(found);
    return roster.isWhole() ? again : SOON_MILLIS;
  }

  /** A copied disk must do nothing in its original's name before a controller has answered. */
  private boolean isSameHardware() {
    return facts != null
        && roster.own().filter(own -> facts.hardware().equals(own.hardware())).isPresent();
  }

  private void tell(List<MachineCheck> found) {
    for (MachineCheck check : found) {
      if (checks.stream()
          .noneMatch(old -> old.name().equals(check.name()) && old.state() == check.state())) {
        LOG.info("{}: {}: {}", check.name(), check.state(), check.detail());
      }
    }
    checks = List.copyOf(found);
    metrics.told(checks, mesh.unreachable().size());
  }

  /** What a full disk has refused is written in a later round. */
  private void save() throws IOException {
    lost.save(); // first: with the old identity, a restart finds the new group again
    if (!identity.equals(savedIdentity)) {
      identity.save(state);
      savedIdentity = identity;
    }
    if (roster.isWhole() && !roster.settings().equals(savedSettings)) {
      RosterFile.save(state, roster);
      savedSettings = roster.settings();
    }
  }

  /** The group must not learn of a key that a reboot would lose. */
  private void prepareRenewal() {
    if (identity.next().isEmpty() && identity.since().plus(RENEW_AFTER).isBefore(Instant.now())) {
      try {
        AgentIdentity renewing = identity.renewing();
        renewing.save(state);
        identity = renewing;
      } catch (IOException e) {
        LOG.debug("identity key rotation failed and will be retried: {}", e.getMessage());
      }
    }
  }

  private int learn() throws IOException, AgentRefused {
    prepareRenewal();
    long began = System.currentTimeMillis();
    Map<String, String> answer = askOrSearch(report());
    if (!ControlField.DONE.equals(answer.get(ControlField.OUTCOME))) {
      throw new AgentRefused(
          answer.getOrDefault(ControlField.WHY, "refused"),
          answer.containsKey(MachineWire.MAY_PASS));
    }
    if (identity.next().isPresent()) {
      identity = identity.renewed(Instant.now());
      LOG.info("rotated this machine's identity key");
    }
    if (!contact.answered().equals(contact.spoken())) {
      // the first answer is in the oldest format, and lacks later settings
      return learn();
    }
    MachineOrders orders =
        MachineWire.orders(answer.getOrDefault(MachineWire.BODY, ""), contact.answered());
    isTranslated = !orders.seenAt().equals(contact.ownAddress());
    clockAheadMillis =
        MachineHealth.clockAheadMillis(began, orders.nowMillis(), System.currentTimeMillis());
    for (SealedSecret secret : orders.secrets()) {
      Bytes content = identity.sealing().open(secret);
      if (secret.name().equals(Secrets.MUNGE_KEY)) {
        munge.take(secret.generation(), content);
      } else {
        k3s.take(secret.name(), secret.generation(), content);
      }
    }
    // controllers of an earlier version do not tell
    String authority = answer.getOrDefault(MachineWire.AUTHORITY, identity.authority());
    if (!orders.controllers().equals(identity.controllers())
        || !authority.equals(identity.authority())) {
      identity = identity.told(authority, orders.controllers());
    }
    slurmd.controllersListenAt(answer.getOrDefault(MachineWire.SLURMCTLD_PORT, "6817"));
    roster = roster.with(orders);
    metrics.reported(System.currentTimeMillis() / 1000);
    // the secrets of K3s may be lost for long
    return munge.wants().isEmpty() ? (int) orders.againMillis() : SOON_MILLIS;
  }

  /** Another group is followed only if it knows this machine. */
  private Map<String, String> askOrSearch(Map<String, String> fields) throws IOException {
    try {
      Map<String, String> answer = ask(identity, fields);
      unanswered = 0;
      return answer;
    } catch (IOException silent) {
      if (++unanswered < ROUNDS_BEFORE_SEARCH) {
        throw silent;
      }
      AgentIdentity other = search.next(identity, roster).orElseThrow(() -> silent);
      if (lost.contains(other.authority())) {
        throw silent;
      }
      Map<String, String> answer = ask(other, fields);
      if (!ControlField.DONE.equals(answer.get(ControlField.OUTCOME))) {
        throw silent;
      }
      MachineOrders orders =
          MachineWire.orders(answer.getOrDefault(MachineWire.BODY, ""), contact.answered());
      if (RestoredMachines.restoresSince(roster.knows(), orders.settings()) > 0) {
        lost.add(identity.authority());
      }
      LOG.info("found the controllers at {}", other.controllers());
      identity = other;
      return answer;
    }
  }

  /** A key may have changed without this machine having heard so: then the other one is right. */
  private Map<String, String> ask(AgentIdentity identity, Map<String, String> fields)
      throws IOException {
    Map<String, String> answer =
        contact.ask(
            identity.controllers(),
            identity.authority(),
            identity.key().as(identity.name()),
            fields);
    if (identity.next().isPresent()
        && ControlField.REFUSED.equals(answer.get(ControlField.OUTCOME))) {
      return contact.ask(
          identity.controllers(),
          identity.authority(),
          identity.next().get().as(identity.name()),
          fields);
    }
    return answer;
  }

  private Map<String, String> report() throws IOException {
    MachineReport.Builder report =
        MachineReport.builder()
            .run(run)
            .agentVersion(options.version())
            .facts(facts())
            .nextIdentity(identity.next().map(key -> key.publicKey()).orElse(null))
            .knows(roster.knows())
            .mungeKeys(munge.done())
            .meshKeys(mesh.done())
            .wants(wants())
            .confInForce(controller.confInForce())
            .k3sVersion(k3s.version())
            .podNodes(k3s.podNodes())
            .checks(checks)
            .unreachable(mesh.unreachable().stream().limit(50).toList());
    return Map.of(
        ControlField.OPERATION,
        MachineWire.REPORT,
        MachineWire.AUTHORITY,
        identity.authority(),
        MachineWire.BODY,
        MachineWire.encode(report.build(), contact.spoken()));
  }

  private List<GroupSecret> wants() {
    List<GroupSecret> all = new ArrayList<>(munge.wants());
    all.addAll(k3s.wants());
    return all;
  }

  /** CPUs and memory hardly ever change; addresses, keys and device files do. */
  private MachineFacts facts() throws IOException {
    long now = System.nanoTime();
    if (facts == null || now - factsAtNanos > LOOK_EVERY.toNanos()) {
      facts = ClusterJoin.facts(options, meshKeys, contact, processors());
      factsAtNanos = now;
    }
    String own = contact.ownAddress();
    String endpoint = facts.endpoint();
    if (options.endpoint().isEmpty()) {
      boolean isMoved = !own.isEmpty() && !own.startsWith("127.") && !isOnMesh(own);
      endpoint = isMoved ? own : endpoint;
      endpoint = isTranslated ? null : endpoint;
    }
    facts =
        facts.toBuilder()
            .endpoint(endpoint)
            .gres(HostFacts.gpus().orElse(null))
            .meshKey(meshKeys.publicKey())
            .nextMeshKey(meshKeys.nextPublicKey().orElse(null))
            .meshGeneration(mesh.keysGeneration())
            .build();
    return facts;
  }

  /**
   * {@code slurmd -C} hangs with a broken GPU driver, and the reconcilers must run all the same.
   */
  private Optional<String> processors() {
    try {
      return HostFacts.processors();
    } catch (IOException e) {
      LOG.warn("cannot read CPUs and memory, keeping the previous values: {}", e.getMessage());
      return roster.own().map(Machine::facts);
    }
  }

  private boolean isOnMesh(String address) {
    return roster.own().filter(own -> mesh.isAddressOf(roster, own, address)).isPresent();
  }

  @Override
  public void close() {
    reconcilers.forEach(Reconciler::close);
  }
}

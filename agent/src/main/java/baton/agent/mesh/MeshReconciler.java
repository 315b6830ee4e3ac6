package baton.agent.mesh;

import baton.agent.group.Roster;
import baton.agent.reconcile.Checks;
import baton.agent.reconcile.KeyStage;
import baton.agent.reconcile.Reconciler;
import baton.controller.model.machine.KeyChange;
import baton.controller.model.machine.KeyStep;
import baton.controller.model.machine.Machine;
import baton.controller.model.machine.MachineCheck;
import baton.controller.model.machine.MachineName;
import baton.controller.model.machine.MachineRole;
import baton.controller.model.machine.MachineSettings;
import baton.controller.process.Programs;
import java.io.IOException;
import java.net.NetworkInterface;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Keeps this machine on the mesh. Key rotation uses two interfaces to avoid packet loss: both
 * receive, and the new one sends once all machines have it.
 */
public final class MeshReconciler implements Reconciler {
  /** WireGuard agrees anew every two minutes where something is sent. */
  private static final long FRESH_SECONDS = 200;

  private final MeshKeys keys;
  private final WireGuard wireGuard;
  private final Probes probes = new Probes();
  private final Map<String, String> synced = new HashMap<>();
  private KeyChange done = KeyStage.NOWHERE;
  private long keysGeneration;
  private volatile String routed = "";

  public MeshReconciler(MeshKeys keys) {
    this.keys = keys;
    this.wireGuard = new WireGuard();
  }

  @Override
  public String name() {
    return "mesh";
  }

  /** How far it is with the change of keys. */
  public KeyChange done() {
    return done;
  }

  /** Of which generation this machine's key is, also before a step is done; 0 if not known yet. */
  public long keysGeneration() {
    return keysGeneration;
  }

  /** Whether an address is a machine's on the mesh: nobody reaches the mesh by it. */
  public boolean isAddressOf(Roster roster, Machine machine, String address) {
    return roster.settings().mesh() != null
        && MeshConf.addresses(roster.settings(), machine).contains(address);
  }

  /** The interface that packets go out through; empty before there is one. */
  public String device() {
    return routed;
  }

  public List<String> unreachable() {
    return probes.lost();
  }

  @Override
  public List<MachineCheck> keep(Roster roster) throws IOException {
    MachineSettings settings = roster.settings();
    Optional<Machine> own = roster.own();
    if (settings.mesh() == null || own.isEmpty()) {
      return List.of();
    }
    KeyChange wanted = settings.meshKeys();
    takeOver(own.get(), wanted);
    long generation = wanted.generation();
    keysGeneration = generation;
    boolean accepts = KeyStage.isAt(wanted, KeyStep.ACCEPT) && own.get().nextMeshKey() != null;
    if (KeyStage.isAt(wanted, KeyStep.PREPARE)) {
      keys.prepare();
    }
    keepInterface(roster, own.get(), generation, keys.current(), false);
    if (accepts) {
      keepInterface(roster, own.get(), generation + 1, keys.next().orElseThrow(), true);
    }
    boolean uses = accepts && wanted.step() == KeyStep.USE;
    route(settings, own.get(), MeshConf.name(uses ? generation + 1 : generation));
    if (wanted.step() == KeyStep.SETTLED) {
      String old = MeshConf.name(generation + 1);
      synced.remove(old);
      wireGuard.remove(old);
    }
    List<String> blocked =
        accepts && !uses ? withoutNextHandshake(roster, generation + 1) : List.of();
    if (!blocked.isEmpty()) {
      return List.of(
          Checks.warning(
              name(),
              "the key rotation waits for a handshake with " + String.join(" ", blocked),
              "if this persists, open UDP port "
                  + MeshConf.port(settings, generation + 1)
                  + " between all machines"));
    }
    boolean isThrough =
        switch (wanted.step()) {
          case SETTLED -> true;
          case PREPARE -> own.get().nextMeshKey() != null;
          case ACCEPT, USE -> accepts;
        };
    if (isThrough) {
      done = wanted;
    }
    return List.of(look(roster, MeshConf.name(uses ? generation + 1 : generation), uses));
  }

  /**
   * The controllers that the next interface has not reached. A firewall may block only its port.
   */
  private List<String> withoutNextHandshake(Roster roster, long generation) throws IOException {
    Map<String, Long> handshakes = wireGuard.handshakes(MeshConf.name(generation));
    // A new leader lists all machines as silent, which says nothing about the port.
    boolean portWorks = handshakes.values().stream().anyMatch(seconds -> seconds != 0);
    return roster.with(MachineRole.CONTROLLER).stream()
        .filter(peer -> !peer.name().equals(roster.self()) && peer.nextMeshKey() != null)
        .filter(peer -> handshakes.getOrDefault(peer.nextMeshKey(), 0L) == 0)
        .map(peer -> peer.name().value())
        .filter(peer -> !(portWorks && roster.silent().contains(peer)))
        .toList();
  }

  /** The group says which of this machine's keys is in use. */
  private void takeOver(Machine own, KeyChange wanted) throws IOException {
    if (keys.nextPublicKey().filter(key -> key.equals(own.meshKey())).isPresent()) {
      keys.change();
      // the interface that had the next key is the one of this generation now
    } else if (wanted.step() == KeyStep.SETTLED && own.nextMeshKey() == null) {
      keys.forgetNext();
    }
  }

  private void keepInterface(Roster roster, Machine own, long generation, String key, boolean next)
      throws IOException {
    String name = MeshConf.name(generation);
    if (!synced.containsKey(name)
        && wireGuard.isThere(name)
        && !wireGuard.has(name, MeshConf.addresses(roster.settings(), own).get(0))) {
      wireGuard.remove(name); // this machine has joined again, with another number
    }
    if (!wireGuard.isThere(name)) {
      // first, so that the next round finishes what this one fails to do
      synced.remove(name);
      routed = "";
      wireGuard.create(name, MeshConf.addresses(roster.settings(), own), mtu());
    }
    String text = MeshConf.text(roster, generation, key, next);
    if (!text.equals(synced.get(name))) {
      wireGuard.sync(name, text);
      synced.put(name, text);
    }
  }

  private static int mtu() throws IOException {
    Map<String, Integer> mtus = new HashMap<>();
    for (NetworkInterface card : Collections.list(NetworkInterface.getNetworkInterfaces())) {
      mtus.put(card.getName(), card.getMTU());
    }
    return WireGuard.mtu(Programs.run("ip", "route", "show", "default").output(), mtus);
  }

  private void route(MachineSettings settings, Machine own, String name) throws IOException {
    if (routed.equals(name) && wireGuard.hasRoute(settings.mesh(), name)) {
      return;
    }
    List<String> addresses = MeshConf.addresses(settings, own);
    wireGuard.bringUp(name, addresses, mtu());
    wireGuard.route(settings.mesh(), name, addresses.get(0));
    if (settings.mesh6() != null) {
      wireGuard.route(settings.mesh6(), name, addresses.get(1));
    }
    routed = name;
  }

  private MachineCheck look(Roster roster, String name, boolean next) throws IOException {
    Map<MachineName, String> addresses = new TreeMap<>();
    Map<String, Long> handshakes = wireGuard.handshakes(name);
    long now = System.currentTimeMillis() / 1000;
    int agreed = 0;
    for (Machine machine : roster.machines().values()) {
      if (machine.name().equals(roster.self())) {
        continue;
      }
      addresses.put(machine.name(), MeshConf.addresses(roster.settings(), machine).get(0));
      String key =
          next && machine.nextMeshKey() != null ? machine.nextMeshKey() : machine.meshKey();
      agreed += key != null && now - handshakes.getOrDefault(key, 0L) < FRESH_SECONDS ? 1 : 0;
    }
    probes.round(addresses);
    List<String> lost =
        probes.lost().stream().filter(peer -> !roster.silent().contains(peer)).toList();
    String detail =
        agreed + "/" + addresses.size() + " handshakes, " + probes.lossPercent() + " % lost";
    return lost.isEmpty()
        ? Checks.good(name(), detail)
        : Checks.failed(
            name(),
            detail + ", no answer from " + String.join(" ", lost),
            "check that these machines are up, and that UDP port "
                + roster.settings().meshPort()
                + " and the next port are open between them and this machine");
  }

  @Override
  public void close() {
    probes.close();
  }
}

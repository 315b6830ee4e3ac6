package baton.agent.mesh;

import baton.agent.group.Endpoint;
import baton.agent.group.Roster;
import baton.controller.model.machine.Machine;
import baton.controller.model.machine.MachineRole;
import baton.controller.model.machine.MachineSettings;
import baton.controller.model.machine.MeshRange;
import java.util.ArrayList;
import java.util.List;

/** What wg is told of one interface. */
final class MeshConf {
  /** Beyond that many the packets that keep ways open would be a burden. */
  private static final int MOST_KEPT_OPEN = 256;

  private static final int KEPT_OPEN_SECONDS = 25;

  private MeshConf() {}

  /**
   * The interface for a generation of keys. Two of them live side by side while keys change, each
   * with a port of its own.
   */
  static String name(long generation) {
    return "baton" + generation % 2;
  }

  static long port(MachineSettings settings, long generation) {
    return settings.meshPort() + generation % 2;
  }

  /** The addresses of a machine: in IPv4, and in IPv6 where the mesh has such. */
  static List<String> addresses(MachineSettings settings, Machine machine) {
    List<String> all = new ArrayList<>();
    all.add(MeshRange.of(settings.mesh()).address(machine.host()));
    if (settings.mesh6() != null) {
      all.add(MeshRange.of(settings.mesh6()).address(machine.host()));
    }
    return all;
  }

  /** An address with the length that means it alone. */
  static String alone(String address) {
    return address + (address.contains(":") ? "/128" : "/32");
  }

  /**
   * The text for {@code wg syncconf}, which changes what differs and leaves sessions as they are.
   *
   * @param next whether machines are known by the keys that come next, where they have such
   */
  static String text(Roster roster, long generation, String privateKey, boolean next) {
    MachineSettings settings = roster.settings();
    StringBuilder text = new StringBuilder(256);
    text.append("[Interface]\nPrivateKey = ")
        .append(privateKey)
        .append("\nListenPort = ")
        .append(port(settings, generation))
        .append('\n');
    boolean isNat = roster.own().filter(own -> own.endpoint() == null).isPresent();
    boolean isKeptOpen = isNat || roster.machines().size() <= MOST_KEPT_OPEN;
    for (Machine machine : roster.machines().values()) {
      String key =
          next && machine.nextMeshKey() != null ? machine.nextMeshKey() : machine.meshKey();
      if (machine.name().equals(roster.self()) || key == null) {
        continue;
      }
      text.append("\n[Peer]\nPublicKey = ").append(key).append("\nAllowedIPs = ");
      text.append(
          String.join(", ", addresses(settings, machine).stream().map(MeshConf::alone).toList()));
      if (machine.endpoint() != null) {
        text.append("\nEndpoint = ")
            .append(Endpoint.of(machine.endpoint(), port(settings, generation)));
      }
      // Nothing else uses the next interface yet, and a rotation waits for these handshakes.
      if (isKeptOpen || (next && machine.roles().has(MachineRole.CONTROLLER))) {
        text.append("\nPersistentKeepalive = ").append(KEPT_OPEN_SECONDS);
      }
      text.append('\n');
    }
    return text.toString();
  }
}

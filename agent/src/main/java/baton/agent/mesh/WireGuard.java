package baton.agent.mesh;

import baton.controller.process.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Interfaces of WireGuard, by the programs wg and ip; the kernel's, or else wireguard-go's. */
final class WireGuard {
  /** What WireGuard adds to a packet over IPv6, the longest. */
  private static final int OVERHEAD = 80;

  private static final int ETHERNET = 1500;
  private static final int LEAST_MTU = 1280;

  private static final Path INTERFACES = Path.of("/proc/self/net/dev");

  /** Read where it is of this process's own network namespace, which /sys may not be. */
  boolean isThere(String name) throws IOException {
    try (Stream<String> interfaces = Files.lines(INTERFACES)) {
      return interfaces.anyMatch(line -> line.stripLeading().startsWith(name + ":"));
    }
  }

  /** Makes an interface that is up, with its addresses, and no peers yet. */
  void create(String name, List<String> addresses, int mtu) throws IOException {
    if (!Programs.run("ip", "link", "add", "dev", name, "type", "wireguard").succeeded()) {
      if (!Programs.isThere("wireguard-go")) {
        throw new IOException(
            "the kernel has no WireGuard: install wireguard-go, or a kernel from 5.6 on");
      }
      // With a LOG_LEVEL, the daemon would keep the pipes, and die at its first message.
      Programs.Result started =
          Programs.run(
              Map.of("WG_I_PREFER_BUGGY_USERSPACE_TO_POLISHED_KMOD", "1", "LOG_LEVEL", ""),
              List.of("wireguard-go", name));
      if (!started.succeeded()) {
        throw new IOException("wireguard-go " + name + ": " + started.line());
      }
    }
    bringUp(name, addresses, mtu);
  }

  /** Gives an interface its addresses, and sets it up. */
  void bringUp(String name, List<String> addresses, int mtu) throws IOException {
    for (String address : addresses) {
      Programs.require("ip", "address", "replace", MeshConf.alone(address), "dev", name);
    }
    Programs.require("ip", "link", "set", "dev", name, "mtu", Integer.toString(mtu), "up");
    // answers may come through the other interface while keys change
    Path filter = Path.of("/proc/sys/net/ipv4/conf", name, "rp_filter");
    if (Files.isWritable(filter)) {
      Files.writeString(filter, "2\n");
    }
  }

  void remove(String name) throws IOException {
    if (isThere(name)) {
      Programs.require("ip", "link", "delete", "dev", name);
    }
  }

  /** Changes keys and peers without dropping a session that stays. */
  void sync(String name, String text) throws IOException {
    // No file: a node with a full disk must stay in the mesh.
    Programs.requireWithInput(text, "wg", "syncconf", name, "/dev/stdin");
  }

  /** Sends what is for a network through an interface. */
  void route(String network, String name, String from) throws IOException {
    String family = network.contains(":") ? "-6" : "-4";
    Programs.require("ip", family, "route", "replace", network, "dev", name, "src", from);
  }

  /** The kernel drops the route when the interface goes down or loses its address. */
  boolean hasRoute(String network, String name) throws IOException {
    String family = network.contains(":") ? "-6" : "-4";
    return !Programs.require("ip", family, "route", "show", network, "dev", name).isBlank();
  }

  /** When each peer was last agreed with, by its public key, in epoch seconds; 0 for never. */
  Map<String, Long> handshakes(String name) throws IOException {
    Map<String, Long> all = new HashMap<>();
    for (String line : Programs.require("wg", "show", name, "latest-handshakes").split("\n", -1)) {
      String[] parts = line.split("\t", -1);
      if (parts.length == 2) {
        all.put(parts[0], Long.parseLong(parts[1].strip()));
      }
    }
    return all;
  }

  /** How long packets may be, for none to be cut in two on the way out. */
  static int mtu(String ipRoute, Map<String, Integer> mtus) {
    int under = ETHERNET;
    String[] words = ipRoute.strip().split("\\s+", -1);
    for (int i = 0; i + 1 < words.length; i++) {
      if (words[i].equals("dev")) {
        under = mtus.getOrDefault(words[i + 1], ETHERNET);
      }
    }
    return Math.max(LEAST_MTU, under - OVERHEAD);
  }

  /** Whether an interface has that address. */
  boolean has(String name, String address) throws IOException {
    return !Programs.require("ip", "-o", "address", "show", "dev", name, "to", address).isBlank();
  }
}

package baton.agent.host;

import baton.controller.process.Programs;
import baton.controller.replication.identity.Hex;
import baton.controller.snapshot.Digests;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** What a machine is. */
public final class HostFacts {
  /** Interfaces that programs make and remove. */
  private static final Pattern MADE =
      Pattern.compile("(lo|baton|cni|flannel|docker|veth|br-|virbr|tun|tap|wg|dummy).*");

  private static final Pattern FACT =
      Pattern.compile(
          "(CPUs|Boards|SocketsPerBoard|Sockets|CoresPerSocket|ThreadsPerCore|RealMemory)=[0-9]+");

  private HostFacts() {}

  /** The host name without a domain. */
  public static String name() throws IOException {
    String name = Programs.require("hostname").strip();
    int dot = name.indexOf('.');
    return dot < 0 ? name : name.substring(0, dot);
  }

  /** Processors and memory as slurm.conf writes them; empty where there is no slurmd. */
  public static Optional<String> processors() throws IOException {
    if (!Programs.isThere("slurmd")) {
      return Optional.empty();
    }
    return Optional.of(factsIn(Programs.run("slurmd", "-C").output()));
  }

  /** Of what {@code slurmd -C} says, what belongs into slurm.conf, and nothing else. */
  public static String factsIn(String said) {
    List<String> facts = new ArrayList<>();
    Matcher fact = FACT.matcher(said);
    while (fact.find()) {
      facts.add(fact.group());
    }
    return String.join(" ", facts);
  }

  /** The devices of NVIDIA's driver as gres.conf writes them. */
  public static Optional<String> gpus(Path devices) throws IOException {
    TreeSet<Integer> numbers = new TreeSet<>();
    if (!Files.isDirectory(devices)) {
      return Optional.empty();
    }
    try (DirectoryStream<Path> found = Files.newDirectoryStream(devices, "nvidia[0-9]*")) {
      for (Path device : found) {
        String number = device.getFileName().toString().substring("nvidia".length());
        if (number.matches("[0-9]{1,3}")) {
          numbers.add(Integer.valueOf(number));
        }
      }
    }
    if (numbers.isEmpty()) {
      return Optional.empty();
    }
    boolean isRow = numbers.last() - numbers.first() == numbers.size() - 1;
    String all =
        isRow && numbers.size() > 1
            ? numbers.first() + "-" + numbers.last()
            : String.join(",", numbers.stream().map(String::valueOf).toList());
    return Optional.of(
        "Name=gpu Count="
            + numbers.size()
            + " File="
            + devices
            + "/nvidia"
            + (numbers.size() > 1 ? "[" + all + "]" : all));
  }

  /** This machine's GPUs. */
  public static Optional<String> gpus() throws IOException {
    return gpus(Path.of("/dev"));
  }

  static Optional<String> board() throws IOException {
    Path file = Path.of("/sys/class/dmi/id/product_uuid");
    return Files.isReadable(file) ? Optional.of(HostFile.read(file).strip()) : Optional.empty();
  }

  /**
   * What tells this machine from one with a copy of its disk.
   *
   * @param state the agent's directory
   */
  public static String hardware(Path state) throws IOException {
    return HardwareId.read().id(state.resolve("hardware"), digest());
  }

  /** Earlier agents reported this, so an upgrade does not make a machine another. */
  private static String digest() throws IOException {
    TreeSet<String> parts = new TreeSet<>();
    board().ifPresent(parts::add);
    for (NetworkInterface card : cards()) {
      byte[] address = card.getHardwareAddress();
      if (address != null) {
        parts.add(Hex.of(address));
      }
    }
    return Digests.sha256Hex(String.join(" ", parts).getBytes(StandardCharsets.UTF_8))
        .substring(0, 32);
  }

  private static List<NetworkInterface> cards() throws SocketException {
    return Collections.list(NetworkInterface.getNetworkInterfaces()).stream()
        .filter(card -> !MADE.matcher(card.getName()).matches())
        .toList();
  }

  /** An address at which others may reach this machine: of a network card, IPv4 before IPv6. */
  public static Optional<String> address() throws IOException {
    Optional<String> six = Optional.empty();
    for (NetworkInterface card : cards()) {
      for (InetAddress address : Collections.list(card.getInetAddresses())) {
        if (address.isLoopbackAddress() || address.isLinkLocalAddress()) {
          continue;
        }
        if (address instanceof Inet4Address) {
          return Optional.of(address.getHostAddress());
        }
        six = Optional.of(address.getHostAddress().replaceFirst("%.*", ""));
      }
    }
    return six;
  }
}

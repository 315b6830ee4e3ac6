package baton.agent.host;

import baton.controller.process.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * What tells a machine from one with a copy of its disk. Bridges and tunnels are no part of it, and
 * one network card that stays is enough.
 *
 * @param board the board's UUID; empty where it has none
 * @param cards the permanent addresses of its physical network cards
 */
public record HardwareId(String board, Set<String> cards) {
  private static final Pattern LINK =
      Pattern.compile(
          "[0-9]+: ([^:@]+)[:@].* link/\\w+ ([0-9a-f:]+)(?:.* permaddr ([0-9a-f:]+))?.*");
  private static final int LINES = 3;

  public HardwareId {
    cards = Set.copyOf(cards);
  }

  /** This machine's. */
  public static HardwareId read() throws IOException {
    return new HardwareId(
        HostFacts.board().orElse(""),
        cardsIn(
            Programs.require("ip", "-o", "link"),
            // a container's card has no device
            name ->
                name.equals("eth0") || Files.exists(Path.of("/sys/class/net", name, "device"))));
  }

  /**
   * The addresses in the output of {@code ip -o link}, which lists cards without an IP address too.
   */
  static Set<String> cardsIn(String links, Predicate<String> isPhysical) {
    return links
        .lines()
        .map(LINK::matcher)
        .filter(link -> link.matches() && isPhysical.test(link.group(1)))
        .map(link -> Objects.requireNonNullElse(link.group(3), link.group(2)))
        .collect(Collectors.toSet());
  }

  /**
   * The id that the cluster knows this hardware by. It is kept in a file, with what it was seen
   * with.
   *
   * @param fresh the id to take if there is none, or if the file is of other hardware
   */
  public String id(Path file, String fresh) throws IOException {
    List<String> kept = Files.exists(file) ? HostFile.readLines(file) : List.of();
    boolean isSame =
        kept.size() == LINES
            && kept.get(1).equals(board)
            && Arrays.stream(kept.get(2).split(" ", -1)).anyMatch(cards::contains);
    String id = isSame ? kept.get(0) : fresh;
    if (!cards.isEmpty()) { // their driver may be late
      try {
        HostFile.write(
            file,
            id + "\n" + board + "\n" + String.join(" ", new TreeSet<>(cards)) + "\n",
            HostFile.SECRET);
      } catch (IOException full) {
        return id; // it is written at the next look
      }
    }
    return id;
  }
}

package baton.controller.rules.setting;

import java.util.List;

/**
 * A named program that powers nodes up or down, or reboots them.
 *
 * @param onController false if each node's slurmd runs it
 * @param command the path and the first arguments
 */
public record PowerAction(String name, boolean onController, List<String> command) {
  /** Each line has a name, a location and a command. Older versions stored only the name. */
  static List<PowerAction> parse(List<String> lines) {
    return lines.stream()
        .map(line -> List.of(line.split(" +", -1)))
        .filter(words -> words.size() > 2)
        .map(words ->
            new PowerAction(
                words.get(0), words.get(1).equals("slurmctld"), words.subList(2, words.size())))
        .toList();
  }
}

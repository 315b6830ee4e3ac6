package baton.controller.model.topology;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * One item of a node's {@code Topology=}, such as {@code racks:b1} or {@code fabric:spine:leaf7}.
 *
 * @param topology the topology's name
 * @param path a block, switches from an existing one down to a leaf, or a ring or torus with the
 *     position in it
 */
public record NodeLocation(String topology, List<String> path) {
  public static List<NodeLocation> parse(String text) {
    List<NodeLocation> locations = new ArrayList<>();
    for (String item : parts(text, ",")) {
      List<String> names = parts(item, ":");
      locations.add(
          names.isEmpty()
              ? new NodeLocation(item, names)
              : new NodeLocation(names.get(0), names.subList(1, names.size())));
    }
    return locations;
  }

  /** A position or coordinate in a path; -1 if it is no number below the limit. */
  static int position(String text, long limit) {
    return text.matches("[0-9]{1,5}") && Integer.parseInt(text) < limit
        ? Integer.parseInt(text)
        : -1;
  }

  private static List<String> parts(String text, String separator) {
    return Arrays.stream(text.split(separator, -1)).filter(part -> !part.isEmpty()).toList();
  }
}

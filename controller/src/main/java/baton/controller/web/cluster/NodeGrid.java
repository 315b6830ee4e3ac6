package baton.controller.web.cluster;

import java.util.List;

/**
 * The answer of {@code GET /api/v1/node-grid}: all matching nodes in parallel lists, which take a
 * tenth of the bytes of {@link NodeList}.
 *
 * @param partitions the last has no name if some nodes are in none that the viewer may see
 */
public record NodeGrid(
    List<String> names,
    List<String> states,
    List<Long> freeCpus,
    List<Long> freeGpus,
    List<Members> partitions) {

  /** A partition's nodes, as indexes into the lists. */
  public record Members(String name, List<Integer> nodes) {}
}

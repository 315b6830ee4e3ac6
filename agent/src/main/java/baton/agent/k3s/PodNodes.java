package baton.agent.k3s;

import java.util.List;

/** The nodes with pods, as a report names them. Pure. */
final class PodNodes {
  /** Half of a request's 16 KiB. A longer report would be rejected at every retry. */
  private static final int MOST_BYTES = 8 << 10;

  private static final int BYTES_BESIDE_NAME = 5;

  private PodNodes() {}

  /** The first of these names, as many as fit into a report. */
  static List<String> reportable(List<String> names) {
    int bytes = 0;
    for (int count = 0; count < names.size(); count++) {
      bytes += names.get(count).length() + BYTES_BESIDE_NAME;
      if (bytes > MOST_BYTES) {
        return List.copyOf(names.subList(0, count));
      }
    }
    return names;
  }
}

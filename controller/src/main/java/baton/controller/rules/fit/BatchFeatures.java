package baton.controller.rules.fit;

import baton.controller.model.JobRequest;
import baton.controller.model.NodeName;
import baton.protocol.type.Release;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/**
 * The features of the node that runs a job's script ({@code --batch}): some of those that the job's
 * constraint names. Source: 22.05-26.05 src/slurmctld/job_scheduler.c, node_scheduler.c.
 */
public final class BatchFeatures {
  private BatchFeatures() {}

  /**
   * True if they go with a list of the job's features.
   *
   * @param list its constraint or its preference
   * @param known the features that some node has
   */
  public static boolean areValid(JobRequest request, String list, Set<String> known) {
    Set<String> named = Constraints.of(list).names();
    boolean either = request.batchFeatures().indexOf('|') >= 0;
    boolean some = false;
    for (String feature : request.batchFeatures().split("[&|]", -1)) {
      if (feature.isEmpty()) {
        continue;
      }
      if (!named.contains(feature)) {
        return either && some;
      }
      if (!known.contains(feature) && !either) {
        return false;
      }
      some |= known.contains(feature);
    }
    return some || (request.batchFeatures().isEmpty() && !named.isEmpty());
  }

  /** The first of a job's nodes that has them, or else the first of all. */
  public static NodeName host(
      JobRequest request, List<NodeName> nodes, Function<NodeName, Set<String>> features) {
    return nodes.stream()
        .filter(node -> areMet(request, features.apply(node)))
        .findFirst()
        .orElse(nodes.get(0));
  }

  /**
   * True if a node with these features is to run the job's script. Validation lets operators pass
   * that join nothing, such as {@code fast&}: no node meets them.
   */
  public static boolean areMet(JobRequest request, Set<String> features) {
    String asked = request.batchFeatures();
    return Constraints.refusal(asked, null, Release.OLDEST) == null
        && Constraints.of(asked).accepts(features);
  }
}

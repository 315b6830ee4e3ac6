package baton.controller.apply.node;

import baton.controller.apply.change.Change;
import baton.controller.command.UpdateNodes;
import baton.controller.model.ClusterConfig;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.collection.LargeSets;
import baton.controller.rules.node.ChangeableFeatures;
import baton.protocol.type.NaturalOrder;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/** AvailableFeatures and ActiveFeatures in {@code scontrol update NodeName}. */
final class FeatureUpdates {
  private FeatureUpdates() {}

  static void apply(ClusterConfig config, UpdateNodes command, Node node, Node.Builder next) {
    String available = orNull(command.features(), node.featuresAvailable());
    next.featuresAvailable(available)
        .featuresActive(
            config.featureHelpers() == null
                ? orNull(command.featuresActive(), available)
                : ChangeableFeatures.replaced(
                    config, node.featuresActive(), command.featuresActive()));
  }

  static boolean areIn(UpdateNodes command) {
    return command.features() != null || command.featuresActive() != null;
  }

  /**
   * The first node that refuses the features, and all after it. If the first node of all accepts
   * AvailableFeatures, the others do too: their active features are replaced without a check. With
   * node_features/helpers they stay, so each node checks them.
   */
  static Set<NodeName> refusingNodes(Change change, UpdateNodes command) {
    if (!areIn(command)) {
      return Set.of();
    }
    List<NodeName> nodes =
        command.nodes().stream()
            .sorted(Comparator.comparing(NodeName::value, NaturalOrder::compare))
            .toList();
    for (int i = 0; i < nodes.size(); i++) {
      boolean isChecked =
          i == 0 || command.features() == null || change.config().featureHelpers() != null;
      if (isChecked && !fit(command, change.node(nodes.get(i)))) {
        return LargeSets.copyOf(nodes.subList(i, nodes.size()));
      }
    }
    return Set.of();
  }

  /** What is active must be available. */
  static boolean fit(UpdateNodes command, Node node) {
    String available = orNull(command.features(), node.featuresAvailable());
    String active = orNull(command.featuresActive(), node.featuresActive());
    return !areIn(command) || words(available).containsAll(words(active));
  }

  private static String orNull(String wanted, String otherwise) {
    if (wanted == null) {
      return otherwise;
    }
    return wanted.isEmpty() ? null : wanted;
  }

  private static Set<String> words(String features) {
    return features == null ? Set.of() : Set.copyOf(List.of(features.split(",")));
  }
}

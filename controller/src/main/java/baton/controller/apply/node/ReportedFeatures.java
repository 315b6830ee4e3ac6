package baton.controller.apply.node;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.NodeRule;
import baton.controller.model.ClusterConfig;
import baton.controller.model.Node;
import baton.controller.model.NodeRegistration;
import baton.controller.model.flag.Words;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.node.ChangeableFeatures;
import baton.protocol.type.Behaviour;
import java.util.List;

/**
 * Merges the changeable features that slurmd reports with the fixed ones of slurm.conf.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/node_mgr.c, read_config.c.
 */
public final class ReportedFeatures {
  private ReportedFeatures() {}

  /** Takes a registration's features. Returns why they make it invalid, or null. */
  static String register(ClusterConfig config, NodeRegistration said, Node.Builder next) {
    if (config.featureHelpers() == null) {
      return null;
    }
    next.featuresAvailable(
        ChangeableFeatures.replaced(config, next.featuresAvailable(), said.featuresAvailable()));
    String expected = ChangeableFeatures.changeableOf(config, next.featuresActive());
    List<String> reported =
        Words.of(ChangeableFeatures.changeableOf(config, said.featuresActive()));
    if (!reported.isEmpty()
        && !reported.containsAll(Words.of(expected))
        && Behaviour.ACTIVE_FEATURES_ARE_VALIDATED.in(EmulatedRelease.of(config))) {
      return "Reported active features (%s) are not a superset of currently active changeable features (%s)"
          .formatted(said.featuresActive(), expected);
    }
    next.featuresActive(
        ChangeableFeatures.replaced(config, next.featuresActive(), said.featuresActive()));
    return null;
  }

  /** The node may boot in any mode. Expecting its last one would make its registration invalid. */
  static String activeWhileOff(Change change, Node node) {
    return change.follows(NodeRule.POWER_DOWN_RESETS_FEATURES)
            && Behaviour.POWER_DOWN_RESETS_FEATURES.in(EmulatedRelease.of(change.config()))
        ? ChangeableFeatures.fixedOf(change.config(), node.featuresAvailable())
        : node.featuresActive();
  }

  /**
   * Returns the configured node with the changeable features that it had. One that has only now
   * become changeable is inactive until slurmd reports it.
   */
  public static Node reconfigured(
      ClusterConfig before, ClusterConfig config, Node known, Node node) {
    if (config.featureHelpers() == null || known == null) {
      return node;
    }
    String active =
        ChangeableFeatures.changeableOf(
            config, ChangeableFeatures.changeableOf(before, known.featuresActive()));
    String available = ChangeableFeatures.changeableOf(config, known.featuresAvailable());
    return node.toBuilder()
        .featuresAvailable(ChangeableFeatures.union(available, node.featuresAvailable()))
        .featuresActive(
            ChangeableFeatures.union(
                active, ChangeableFeatures.fixedOf(config, node.featuresActive())))
        .build();
  }
}

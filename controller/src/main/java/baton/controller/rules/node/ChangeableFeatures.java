package baton.controller.rules.node;

import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.FeatureHelpers;
import baton.controller.model.Format;
import baton.controller.model.Node;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.flag.Words;
import baton.protocol.type.Behaviour;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The features of helpers.conf, which a node activates on request, usually by rebooting. Lists of
 * features are comma-separated, and null if empty.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/plugins/node_features/helpers.
 */
public final class ChangeableFeatures {
  private static final long REBOOTING = NodeFlag.POWERING_UP.bit() | NodeFlag.REBOOT_ISSUED.bit();

  private ChangeableFeatures() {}

  public static boolean isChangeable(ClusterConfig config, String feature) {
    return config.featureHelpers() != null
        && config.featureHelpers().changeable().contains(feature);
  }

  /** Adds all changeable features: slurmctld still knows those that the nodes have lost. */
  public static Set<String> addedTo(ClusterConfig config, Set<String> known) {
    FeatureHelpers helpers = config.featureHelpers();
    if (helpers == null || known.containsAll(helpers.changeable())) {
      return known;
    }
    Set<String> all = new HashSet<>(known);
    all.addAll(helpers.changeable());
    return all;
  }

  /** AllowUserBoot. */
  public static boolean mayChange(ClusterConfig config, Uid user) {
    FeatureHelpers helpers = config.featureHelpers();
    return helpers != null && (helpers.bootUsers().isEmpty() || helpers.bootUsers().contains(user));
  }

  /** The node's active features, and those that it could activate. */
  public static Set<String> attainable(ClusterConfig config, Node node) {
    Set<String> features = new HashSet<>(NodeLifecycle.activeFeatures(node));
    features.addAll(Words.of(changeableOf(config, node.featuresAvailable())));
    return features;
  }

  public static String changeableOf(ClusterConfig config, String features) {
    return text(Words.of(features).stream().filter(name -> isChangeable(config, name)));
  }

  public static String fixedOf(ClusterConfig config, String features) {
    return config.featureHelpers() == null
        ? features
        : text(Words.of(features).stream().filter(name -> !isChangeable(config, name)));
  }

  /** Replaces the changeable features of a list, unless {@code replacement} is empty. */
  public static String replaced(ClusterConfig config, String features, String replacement) {
    return Words.of(replacement).isEmpty()
        ? features
        : union(replacement, fixedOf(config, features));
  }

  public static String union(String first, String second) {
    return text(Stream.concat(Words.of(first).stream(), Words.of(second).stream()));
  }

  private static String text(Stream<String> features) {
    String text = features.distinct().collect(Collectors.joining(","));
    return text.isEmpty() ? null : text;
  }

  /** A cloud node gets other features only with a new machine. */
  public static boolean canReboot(Node node) {
    return !NodeLifecycle.has(node, NodeFlag.POWERING_UP)
        && (!NodeLifecycle.has(node, NodeFlag.CLOUD)
            || NodeLifecycle.has(node, NodeFlag.POWERED_DOWN));
  }

  /** True while the node's slurmd has to reboot it for a job. */
  public static boolean isRebooting(ClusterState state, Node node) {
    return (node.flags() & REBOOTING) == REBOOTING && state.facts().format().atLeast(Format.V5);
  }

  /** The node's flags that slurmctld of this release would not have. */
  public static long hiddenFlags(ClusterState state, Node node, Release release) {
    return isRebooting(state, node) && !Behaviour.JOB_REBOOTS_ARE_ISSUED.in(release)
        ? NodeFlag.REBOOT_ISSUED.bit()
        : 0;
  }
}

package baton.controller.rules.fit;

import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.JobRequest;
import baton.controller.model.Node;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.flag.Words;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.node.ChangeableFeatures;
import baton.controller.rules.node.NodeLifecycle;
import baton.protocol.type.Behaviour;
import baton.protocol.type.Uid;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A job's constraint, with the changes of features that could satisfy it, and its --reboot.
 * Immutable.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/plugins/node_features/helpers.
 */
public final class FeatureRequest {
  private static final int MAX_COMBINATIONS = 64;

  private final ClusterConfig config;
  private final Constraints wanted;

  /** Empty if the job changes no features. */
  private final List<List<String>> combinations;

  private final boolean alwaysReboots;

  private FeatureRequest(ClusterConfig config, String expression, boolean mayChange) {
    this(config, expression, mayChange, false);
  }

  private FeatureRequest(
      ClusterConfig config, String expression, boolean mayChange, boolean alwaysReboots) {
    this.alwaysReboots = alwaysReboots;
    this.config = config;
    this.wanted = Constraints.of(expression);
    this.combinations = mayChange && namesChangeable() ? validCombinations(expression) : List.of();
  }

  public static FeatureRequest of(ClusterConfig config, JobRequest request) {
    return new FeatureRequest(
        config,
        request.features(),
        ChangeableFeatures.mayChange(config, request.userId()),
        request.reboot());
  }

  /** Whether an expression combines changeable features in a way that no user may. */
  public static boolean hasInvalidCombination(ClusterConfig config, String expression) {
    if (config.featureHelpers() == null
        || Constraints.refusal(expression, null, EmulatedRelease.of(config)) != null) {
      return false;
    }
    FeatureRequest request = new FeatureRequest(config, expression, true);
    return request.namesChangeable() && !request.mayReboot();
  }

  /** Whether helpers.conf forbids an expression that is otherwise valid. */
  public static boolean isForbidden(ClusterState state, String expression, Uid user) {
    ClusterConfig config = state.config();
    if (config.featureHelpers() == null) {
      return false;
    }
    FeatureRequest request = new FeatureRequest(config, expression, true);
    boolean isOutOfReach =
        !ChangeableFeatures.mayChange(config, user)
            && request.wanted.names().stream()
                .anyMatch(name ->
                    ChangeableFeatures.isChangeable(config, name) && !isActive(state, name));
    return request.namesChangeable() && (!request.mayReboot() || isOutOfReach);
  }

  private static boolean isActive(ClusterState state, String feature) {
    return state.nodes().values().stream()
        .anyMatch(node -> NodeLifecycle.activeFeatures(node).contains(feature));
  }

  private boolean namesChangeable() {
    return wanted.names().stream().anyMatch(name -> ChangeableFeatures.isChangeable(config, name));
  }

  private List<List<String>> validCombinations(String expression) {
    String forbidden =
        Behaviour.CHANGEABLE_FEATURES_ALLOW_OR.in(EmulatedRelease.of(config)) ? "[]*" : "[]*()|";
    if (expression.chars().anyMatch(c -> forbidden.indexOf(c) >= 0)) {
      return List.of();
    }
    List<List<String>> all = wanted.combinations(MAX_COMBINATIONS);
    return all.stream().anyMatch(this::hasExclusivePair) ? List.of() : all;
  }

  private boolean hasExclusivePair(List<String> features) {
    return config.featureHelpers().exclusive().stream()
        .anyMatch(line -> features.stream().filter(Words.of(line)::contains).count() > 1);
  }

  /** True if the job may have nodes rebooted. */
  public boolean mayReboot() {
    return alwaysReboots || !combinations.isEmpty();
  }

  /** True if the node suits the job as it is, or after a reboot. */
  public boolean accepts(Node node) {
    return wanted.isNone()
        || wanted.accepts(NodeLifecycle.activeFeatures(node))
        || (mayReboot() && firstCombination(List.of(node)).isPresent());
  }

  /**
   * True if the node must reboot for the job. --reboot spares cloud nodes, and those that are off.
   */
  public boolean needsReboot(Node node) {
    return (alwaysReboots && !NodeLifecycle.hasAny(node, NodeFlag.CLOUD, NodeFlag.POWERED_DOWN))
        || (!combinations.isEmpty() && !wanted.accepts(NodeLifecycle.activeFeatures(node)));
  }

  /** The changeable features of the first combination that all these nodes can have. */
  public Optional<String> toActivate(List<Node> nodes) {
    return firstCombination(nodes)
        .map(features -> ChangeableFeatures.changeableOf(config, String.join(",", features)));
  }

  private Optional<List<String>> firstCombination(List<Node> nodes) {
    List<Set<String>> attainable =
        nodes.stream().map(node -> ChangeableFeatures.attainable(config, node)).toList();
    return combinations.stream()
        .filter(features -> attainable.stream().allMatch(has -> has.containsAll(features)))
        .findFirst();
  }
}

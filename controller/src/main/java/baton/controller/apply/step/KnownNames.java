package baton.controller.apply.step;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.StepRule;
import baton.controller.model.NodeGroups;
import baton.controller.model.NodeName;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.node.ChangeableFeatures;
import baton.controller.rules.step.StepPlacement;
import baton.protocol.type.Behaviour;

/** The nodes and features that a step may name. */
final class KnownNames {
  private KnownNames() {}

  static StepPlacement.Names of(Change change) {
    boolean checksFeatures =
        change.follows(StepRule.UNKNOWN_FEATURES_REFUSE_STEPS)
            && Behaviour.UNKNOWN_FEATURES_REFUSE_STEPS.in(EmulatedRelease.of(change.config()));
    return new StepPlacement.Names(
        name -> isNode(change, name), name -> !checksFeatures || hasBeenActive(change, name));
  }

  /**
   * slurmctld knows the features that have been active since it read its configuration. The state
   * has no such history, but a node starts with all its defined features except changeable ones.
   */
  private static boolean hasBeenActive(Change change, String feature) {
    NodeGroups groups = change.state().groups();
    return groups.activeFeatures().contains(feature)
        || (groups.definesFeature(feature)
            && !ChangeableFeatures.isChangeable(change.config(), feature));
  }

  private static boolean isNode(Change change, String name) {
    return !name.isEmpty() && change.node(NodeName.of(name)) != null;
  }
}

package baton.controller.apply.change;

import baton.controller.model.ClusterState;
import baton.controller.model.Format;

/**
 * What commands meant otherwise in an earlier format of the log (ADR 0051). Code that carries a
 * command out asks {@link Change#follows}; where the answer is no, it does what it always did. A
 * rule goes, and the old way with it, when no data of its format is opened any more.
 */
public sealed interface FormatRule
    permits AccountingRule,
        ArrayRule,
        ClusterRule,
        DependencyRule,
        FitRule,
        HetJobRule,
        JobRule,
        JobUpdateRule,
        LaunchRule,
        NodeRule,
        PriorityRule,
        ReservationRule,
        StepRule,
        SubmissionRule {
  /** The first format in which the rule holds. */
  Format since();

  /** For code that has a state and no change, as when the leader asks what is due. */
  default boolean holdsIn(ClusterState state) {
    return state.facts().format().atLeast(since());
  }
}

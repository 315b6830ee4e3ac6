package baton.controller.apply.node;

import static baton.controller.apply.node.ReportedWork.isAfter;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.LaunchRule;
import baton.controller.apply.change.NodeRule;
import baton.controller.model.Node;
import baton.controller.model.NodeRegistration;
import baton.controller.rules.node.BootEvidence;
import java.time.Duration;
import java.time.Instant;

/**
 * When a registering slurmd started, in the cluster's time. All times are null if it does not say.
 *
 * <p>slurmd reads its clock once and repeats that time. If the node's clock is stepped back later,
 * or the controller's forward, the start seems to follow launches that this slurmd took. Their
 * scripts would count as lost while they wait for a prolog.
 */
final class SlurmdStarts {
  private SlurmdStarts() {}

  /** The value for {@link Node#slurmdSince}. Call it before the registration is stored. */
  static Instant toKeep(Change change, NodeRegistration said) {
    return change.follows(LaunchRule.SLURMD_STARTS_ARE_DATED_ONCE) ? likely(change, said) : null;
  }

  /** The best estimate: the earliest of all its registrations, because any of them may be late. */
  static Instant likely(Change change, NodeRegistration said) {
    if (said.slurmdStartTime() == null) {
      return null;
    }
    if (!change.follows(LaunchRule.SLURMD_STARTS_ARE_DATED_ONCE)) {
      return latest(change, said);
    }
    Node node = change.node(said.node());
    if (node.slurmdSince() != null
        && node.registration().stream().anyMatch(last -> BootEvidence.isSameSlurmd(said, last))) {
      Instant latest = latest(change, said);
      return latest.isBefore(node.slurmdSince()) ? latest : node.slurmdSince();
    }
    // the clock has gone back already, by an unknown amount
    boolean isStepped = isAfter(said.slurmdStartTime(), said.madeAt());
    return isStepped ? said.bootTime() : latest(change, said);
  }

  /** A clock that is ahead must not move it past a launch. Its lead is known only to a second. */
  static Instant earliest(Change change, NodeRegistration said) {
    Instant likely = likely(change, said);
    if (likely == null) {
      return null;
    }
    return said.slurmdStartTime().isAfter(likely) ? likely.minusSeconds(1) : said.slurmdStartTime();
  }

  /** By this registration alone: it may be late, or the node's clock may be behind. */
  static Instant latest(Change change, NodeRegistration said) {
    return said.madeAt() != null && change.follows(NodeRule.FAST_CLOCKS_RESTART_NO_SLURMD)
        ? said.slurmdStartTime().plus(Duration.between(said.madeAt(), change.now()))
        : said.slurmdStartTime();
  }
}

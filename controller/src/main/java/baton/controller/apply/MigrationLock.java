package baton.controller.apply;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.ClusterRule;
import baton.controller.apply.change.Reply;
import baton.controller.command.HoldMove;
import baton.controller.model.ClusterFacts;
import baton.controller.rules.MoveLease;
import baton.protocol.error.SlurmError;
import java.util.Optional;

/**
 * One move of the cluster at a time. A move has steps outside of this state, as slurmctld is
 * stopped and its files are replaced: two that are each right would undo one another. Who is not
 * heard of any more has died, and the next may go on.
 */
final class MigrationLock {
  private MigrationLock() {}

  static Reply hold(Change change, HoldMove command) {
    ClusterFacts facts = change.facts();
    boolean own = facts.move() == command.move();
    if (command.ends()) {
      if (own) {
        change.put(facts.toBuilder().move(0).mover(null).moverProcess(null).moverHeard(null));
      }
      return Reply.ACCEPTED;
    }
    // a renewal comes instead of itself
    boolean renews = command.move() != 0 && command.insteadOf() == command.move();
    if (!own && renews && change.follows(ClusterRule.LOST_MOVES_STAY_LOST)) {
      return new Reply.Rejected(
          SlurmError.ESLURM_DISABLED, obstacle(change, command.move()).orElseThrow());
    }
    if (!own && isHeld(change) && facts.move() != command.insteadOf()) {
      return new Reply.Rejected(SlurmError.ESLURM_DISABLED, told(facts));
    }
    change.put(
        facts.toBuilder()
            .move(command.move())
            .mover(command.mover())
            .moverProcess(command.process())
            .moverHeard(command.time()));
    return Reply.ACCEPTED;
  }

  /** Why a step cannot be taken: it is of another move than the one that is under way. */
  static Optional<String> obstacle(Change change, long move) {
    ClusterFacts facts = change.facts();
    if (move == 0) {
      return isHeld(change) ? Optional.of(told(facts)) : Optional.empty();
    }
    if (move == facts.move()) {
      return Optional.empty();
    }
    return Optional.of(facts.move() == 0 ? "another has moved the cluster since" : told(facts));
  }

  private static boolean isHeld(Change change) {
    return MoveLease.isHeld(change.facts(), change.now());
  }

  private static String told(ClusterFacts facts) {
    return "the cluster is being moved by " + facts.mover();
  }
}

package baton.controller.rules.share;

import baton.controller.model.PriorityConfig;
import baton.controller.model.flag.PriorityFlag;
import java.util.List;

/**
 * Fair share where PriorityFlags say NO_FAIR_TREE: the more was used beyond the shares, the less is
 * left of the factor, by halves.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/plugins/priority/multifactor/priority_multifactor.c.
 */
final class ClassicShare {

  /** How much it counts that the account above is far from its shares. */
  private static final double OF_PARENT = 5;

  private ClassicShare() {}

  static void compute(PriorityConfig config, ShareNode root, List<ShareNode> all) {
    boolean oblivious = PriorityFlag.DEPTH_OBLIVIOUS.isIn(config.flags());
    root.shares = 1;
    root.effective = 1;
    for (ShareNode one : all) {
      if (one != root) {
        one.shares = shares(one);
      }
    }
    for (ShareNode one : all) {
      if (one != root) {
        one.effective = effective(root, one, oblivious);
      }
      ShareNode counted = one.hasParentsShares() && one.sharer() != null ? one.sharer() : one;
      one.factor =
          counted.shares <= 0
              ? 0
              : StrictMath.pow(2, -(counted.effective / counted.shares / config.dampening()));
    }
  }

  /** Of all above, each has its part of the next one's. */
  private static double shares(ShareNode one) {
    if (one.hasParentsShares()) {
      return one.sharer().shares;
    }
    double own = one.levelShares == 0 ? 0 : (double) one.association().shares() / one.levelShares;
    return own * one.sharer().shares;
  }

  private static double effective(ShareNode root, ShareNode one, boolean oblivious) {
    ShareNode above = one.sharer();
    if (above == root) {
      return one.usage;
    }
    if (one.hasParentsShares()) {
      return above.effective;
    }
    if (oblivious) {
      return obliviousOfDepth(above, one);
    }
    if (one.levelShares == 0) {
      return above.effective;
    }
    double part = (double) one.association().shares() / one.levelShares;
    return one.usage + (above.effective - one.usage) * part;
  }

  private static double obliviousOfDepth(ShareNode above, ShareNode one) {
    if (one.shares == 0 || above.shares == 0 || above.effective == 0 || one.usage == 0) {
      return one.usage;
    }
    double aboves = above.effective / above.shares;
    double siblings =
        above.sharing().stream()
                .filter(other -> !other.hasParentsShares())
                .mapToDouble(other -> other.usage)
                .sum()
            / above.shares;
    double own = one.usage / one.shares / siblings;
    boolean sameSide = StrictMath.log(aboves) * StrictMath.log(own) >= 0;
    double weight = sameSide ? 1 : 1 / (1 + StrictMath.pow(OF_PARENT * StrictMath.log(aboves), 2));
    return aboves * StrictMath.pow(own, weight) * one.shares;
  }
}

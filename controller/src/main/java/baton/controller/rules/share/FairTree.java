package baton.controller.rules.share;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Ranks users by how well their account is served beside its siblings, then by how well they are
 * beside theirs.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/plugins/priority/multifactor/fair_tree.c.
 */
final class FairTree {
  private static final double NO_LEVEL = 0xfffffffeL;

  private static final Comparator<ShareNode> BEST_FIRST =
      Comparator.comparingDouble(ShareNode::level)
          .reversed()
          .thenComparing(branch -> !branch.isUser());

  private final double users;

  /** The next rank to be given, and the one that was: equals share it. */
  private long next;

  private long rank;

  private FairTree(long users) {
    this.users = users;
    this.next = users;
    this.rank = users;
  }

  static void compute(ShareNode root, List<ShareNode> all) {
    for (ShareNode one : all) {
      ShareNode counted = one.hasParentsShares() && one.sharer() != null ? one.sharer() : one;
      one.shares =
          counted.levelShares == 0
              ? 0
              : (double) counted.association().shares() / counted.levelShares;
      double above = one.sharer() == null ? 0 : one.sharer().used().billedSeconds();
      one.effective = above == 0 ? 0 : one.used().billedSeconds() / above;
      one.level = level(one);
    }
    root.level = NO_LEVEL;
    root.shares = 0;
    root.effective = 1;
    new FairTree(all.stream().filter(ShareNode::isUser).count()).rank(root, false);
  }

  private static double level(ShareNode one) {
    if (one.hasParentsShares()) {
      return one.isUser() ? Double.POSITIVE_INFINITY : NO_LEVEL;
    }
    return one.shares == 0 ? 0 : one.shares / one.effective;
  }

  /** Those below an account that is served as well as the one before begin with that one's rank. */
  private void rank(ShareNode account, boolean isTied) {
    List<ShareNode> siblings = new ArrayList<>(account.sharing());
    siblings.sort(BEST_FIRST);
    double last = NO_LEVEL;
    boolean tied = isTied;
    for (int i = 0; i < siblings.size(); i++) {
      ShareNode one = siblings.get(i);
      tied = (i == 0 && isTied) || last == one.level;
      if (one.isUser()) {
        rank = tied ? rank : next;
        one.factor = rank / users;
        next--;
      } else {
        rank(one, tied);
      }
      last = one.level;
    }
  }
}

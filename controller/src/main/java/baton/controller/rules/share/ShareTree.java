package baton.controller.rules.share;

import baton.controller.model.Association;
import baton.controller.model.AssociationUsage;
import baton.controller.model.ClusterState;
import baton.controller.model.PriorityConfig;
import baton.controller.model.Usages;
import baton.controller.model.accounting.AssociationId;
import baton.controller.model.flag.PriorityFlag;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.DoubleUnaryOperator;

/**
 * All associations with their part of what is shared and of what was used, as they stand in a
 * state.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/common/assoc_mgr.c.
 */
public final class ShareTree {

  /** Users before accounts, each by name: so the tree is told to clients. */
  private static final Comparator<ShareNode> ORDER =
      Comparator.comparing((ShareNode one) -> !one.isUser())
          .thenComparing(
              one -> one.isUser() ? one.association().user() : one.association().account())
          .thenComparing(one ->
              one.association().partition() == null ? "" : one.association().partition().value());

  private final List<ShareNode> all = new ArrayList<>();
  private final ShareNode root;

  private ShareTree(ClusterState state) {
    Map<AssociationId, ShareNode> byId = new HashMap<>();
    for (Association one : state.accounting().associations().values()) {
      byId.put(one.id(), new ShareNode(one));
    }
    ShareNode top = null;
    for (ShareNode one : byId.values()) {
      ShareNode above = byId.get(one.association().parentId());
      if (above != null) {
        one.below(above);
      } else if (one.association().parentId().equals(AssociationId.NONE)) {
        top = one;
      }
    }
    root = top;
    if (root != null) {
      order(root);
      addUsage(state);
      for (ShareNode one : all) {
        ShareNode above = one.parent();
        while (above != null && above.hasParentsShares() && above.parent() != null) {
          above = above.parent();
        }
        if (above != null) {
          one.shareFrom(above);
        }
      }
    }
  }

  /** The tree of a state, with the factors of its algorithm. */
  public static ShareTree of(ClusterState state) {
    ShareTree tree = new ShareTree(state);
    if (tree.root != null) {
      tree.compute(state.config().priority());
    }
    return tree;
  }

  /** All of it, accounts before what is below them; empty where there is no root. */
  public List<ShareNode> branches() {
    return all;
  }

  private void order(ShareNode from) {
    List<ShareNode> open = new ArrayList<>(List.of(from));
    while (!open.isEmpty()) {
      ShareNode next = open.removeLast();
      all.add(next);
      next.children().sort(ORDER);
      for (int i = next.children().size() - 1; i >= 0; i--) {
        open.add(next.children().get(i));
      }
    }
  }

  private void addUsage(ClusterState state) {
    for (int i = all.size() - 1; i >= 0; i--) {
      ShareNode one = all.get(i);
      one.used = UsageSums.plus(one.used, state.usages().of(one.association().id()));
      if (one.parent() != null) {
        one.parent().used = UsageSums.plus(one.parent().used, one.used);
      }
    }
  }

  private void compute(PriorityConfig config) {
    for (ShareNode one : all) {
      long shares =
          one.sharing().stream()
              .filter(below -> !below.hasParentsShares())
              .mapToLong(below -> below.association().shares())
              .sum();
      one.sharing().forEach(below -> below.levelShares = shares);
    }
    root.levelShares = 1;
    double allUsed = root.used().billedSeconds();
    for (ShareNode one : all) {
      one.usage = allUsed == 0 ? 0 : Math.min(1, one.used().billedSeconds() / allUsed);
    }
    if (PriorityFlag.FAIR_TREE.isIn(config.flags())) {
      FairTree.compute(root, all);
    } else {
      ClassicShare.compute(config, root, all);
    }
  }

  /** The usage of a state with the fair share factors that follow from it. */
  public static Usages ranked(ClusterState state, DoubleUnaryOperator rounding) {
    Usages usages = state.usages();
    for (ShareNode one : of(state).branches()) {
      AssociationId id = one.association().id();
      if (one.isUser()) {
        usages =
            usages.with(
                AssociationUsage.builder()
                    .association(id)
                    .usage(usages.of(id))
                    .fairShare(rounding.applyAsDouble(one.factor()))
                    .build());
      }
    }
    return usages;
  }
}

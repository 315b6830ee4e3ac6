package baton.controller.query;

import baton.controller.fault.Failures;
import baton.controller.model.Association;
import baton.controller.model.ClusterState;
import baton.controller.model.flag.PriorityFlag;
import baton.controller.rules.AccountingSettings;
import baton.controller.rules.limit.LimitUse;
import baton.controller.rules.share.ShareNode;
import baton.controller.rules.share.ShareTree;
import baton.protocol.message.AssociationShares;
import baton.protocol.message.SharesRequest;
import baton.protocol.message.SharesResponse;
import baton.protocol.type.NoVal;
import java.util.ArrayList;
import java.util.List;

/**
 * Fair share of associations, as {@code sshare} shows it.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/common/assoc_mgr.c.
 */
public final class ShareAnswers {
  private final ClusterState state;
  private final TresColumns columns;
  private final LimitUse use;

  private ShareAnswers(ClusterState state, Requester requester) {
    this.state = state;
    this.columns = new TresColumns(state.accounting().tres());
    this.use =
        AccountingSettings.enforcesLimits(state.config())
            ? LimitUse.of(state, requester.now())
            : null;
  }

  /** {@code failures} takes associations that cannot be shown. */
  public static SharesResponse of(
      ClusterState state, Requester requester, SharesRequest asked, Failures failures) {
    if (state.accounting().associations().isEmpty()) {
      return SharesResponse.builder().build();
    }
    ShareAnswers answers = new ShareAnswers(state, requester);
    ShownAssociations shown =
        new ShownAssociations(state, requester, asked.users(), asked.accounts());
    List<AssociationShares> shares = new ArrayList<>();
    failures.each(
        "showing the shares of association",
        ShareTree.of(state).branches(),
        one -> one.association().id(),
        one -> {
          if (shown.has(one.association())) {
            shares.add(answers.of(one));
          }
        });
    return SharesResponse.builder().tresNames(answers.columns.names()).associations(shares).build();
  }

  private AssociationShares of(ShareNode one) {
    Association association = one.association();
    boolean isRoot = one.parent() == null;
    return AssociationShares.builder()
        .associationId(association.id().value())
        .cluster(state.config().clusterName())
        .name(one.isUser() ? association.user() : association.account())
        .parent(
            one.isUser()
                ? association.account()
                : isRoot ? null : one.parent().association().account())
        .partition(association.partition() == null ? null : association.partition().value())
        .sharesNormalized(isRoot ? rootShares(one) : one.shares())
        .sharesRaw(isRoot ? NoVal.NO_VAL : association.shares())
        .tresRunSeconds(
            columns.amounts(kind -> use == null ? 0 : use.of(association).seconds(kind)))
        .tresGroupMinutes(columns.limits(association.groupTresMinutes()))
        .usageEffective(one.effective())
        .usageNormalized(isRoot ? NoVal.NO_VAL : one.usage())
        .usageRaw((long) one.used().billedSeconds())
        .usageTresRaw(columns.seconds(one.used()))
        .fairShareFactor(one.factor())
        .levelFairShare(one.level())
        .user(one.isUser() ? 1 : 0)
        .build();
  }

  /** With Fair Tree, slurmctld divides by the unset sum of root's level. Only JSON shows that. */
  private double rootShares(ShareNode root) {
    return PriorityFlag.FAIR_TREE.isIn(state.config().priority().flags())
        ? (double) root.association().shares() / NoVal.NO_VAL
        : root.shares();
  }
}

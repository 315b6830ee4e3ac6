package baton.controller.rules.share;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.model.Accounting;
import baton.controller.model.Association;
import baton.controller.model.AssociationUsage;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.PriorityConfig;
import baton.controller.model.Usage;
import baton.controller.model.Usages;
import baton.controller.model.accounting.AssociationId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Two accounts of 30 and 10 shares, which have used the same. */
class ShareTreeTest {
  private static final int FAIR_TREE = 0x20;
  private static final int PARENTS = 0x7fffffff;

  private Accounting accounting = Accounting.NONE;
  private Usages usages = Usages.NONE;

  ShareTreeTest() {
    add(1, 0, "root", null, 1);
    add(2, 1, "large", null, 30);
    add(3, 1, "small", null, 10);
    add(4, 2, "large", "idle", 1);
    add(5, 2, "large", "busy", 1);
    add(6, 3, "small", "alone", 5);
    use(5, 100);
    use(6, 100);
  }

  private void add(long id, long parent, String account, String user, long shares) {
    accounting =
        accounting.with(
            Association.builder()
                .id(AssociationId.of(id))
                .parentId(AssociationId.of(parent))
                .account(account)
                .user(user)
                .shares(shares)
                .build());
  }

  private void use(long id, double seconds) {
    usages =
        usages.with(
            AssociationUsage.builder()
                .association(AssociationId.of(id))
                .usage(Usage.builder().billedSeconds(seconds).build())
                .build());
  }

  private ShareTree tree(int flags) {
    PriorityConfig priority = PriorityConfig.builder().flags(flags).build();
    return ShareTree.of(
        ClusterState.builder()
            .config(ClusterConfig.builder().priority(priority).build())
            .accounting(accounting)
            .usages(usages)
            .build());
  }

  private static Map<String, Double> factors(ShareTree tree) {
    Map<String, Double> factors = new LinkedHashMap<>();
    for (ShareNode one : tree.branches()) {
      if (one.isUser()) {
        factors.put(one.association().user(), one.factor());
      }
    }
    return factors;
  }

  @Test
  void usersBeforeAccountsAndBothByName() {
    assertEquals(
        List.of(1L, 2L, 5L, 4L, 3L, 6L),
        tree(FAIR_TREE).branches().stream().map(one -> one.association().id().value()).toList());
  }

  /** The better account's users come first, however much one of them had. */
  @Test
  void fairTreeRanks() {
    assertEquals(Map.of("idle", 1.0, "busy", 2 / 3.0, "alone", 1 / 3.0), factors(tree(FAIR_TREE)));
  }

  @Test
  void accountsHaveWhatTheirUsersHad() {
    use(4, 50);
    ShareNode large = tree(FAIR_TREE).branches().get(1);
    assertEquals(150, large.used().billedSeconds());
    assertEquals(0.6, large.usage());
    assertEquals(0.75, large.shares());
    assertEquals(0.75 / 0.6, large.level());
  }

  @Test
  void whoHasTheParentsSharesIsFirstInHisAccount() {
    add(5, 2, "large", "busy", PARENTS);
    assertEquals(1.0, factors(tree(FAIR_TREE)).get("busy"));
  }

  /** 2^-(usage/shares): what one used weighs with what his siblings did. */
  @Test
  void classicHalves() {
    Map<String, Double> factors = factors(tree(0));
    assertEquals(StrictMath.pow(2, -(0.5 / 0.25)), factors.get("alone"));
    assertEquals(StrictMath.pow(2, -(0.25 / 0.375)), factors.get("idle"));
    assertEquals(StrictMath.pow(2, -(0.5 / 0.375)), factors.get("busy"));
  }

  @Test
  void nobodyThereNobodyTold() {
    accounting = Accounting.NONE;
    assertEquals(List.of(), tree(FAIR_TREE).branches());
  }
}

package baton.controller.query;

import baton.controller.model.Accounting;
import baton.controller.model.Association;
import baton.controller.model.ClusterState;
import baton.controller.model.flag.PrivateDataFlag;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Which associations a client has asked for and may see. For one answer. */
final class ShownAssociations {
  private final Requester requester;
  private final NameFilter users;
  private final NameFilter accounts;
  private final boolean isPrivate;
  private final Accounting accounting;
  private Set<String> coordinated;

  ShownAssociations(
      ClusterState state, Requester requester, List<String> users, List<String> accounts) {
    this.requester = requester;
    this.users = new NameFilter(users);
    this.accounts = new NameFilter(accounts);
    this.isPrivate =
        !requester.operator() && PrivateDataFlag.USAGE.isIn(state.config().privateData());
    this.accounting = state.accounting();
  }

  /** A list of users leaves out no account. */
  boolean has(Association one) {
    return accounts.has(one.account())
        && (one.user() == null || users.has(one.user()))
        && (!isPrivate
            || requester.uid().equals(one.userId())
            || coordinated().contains(one.account()));
  }

  /** Made on first use, so that a fault in it costs only the associations that depend on it. */
  private Set<String> coordinated() {
    if (coordinated == null) {
      Set<String> all = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
      accounting.coordinatedBy(requester.uid()).forEach(led -> all.add(led.account()));
      coordinated = all;
    }
    return coordinated;
  }
}

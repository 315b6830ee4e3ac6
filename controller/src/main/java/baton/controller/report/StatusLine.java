package baton.controller.report;

import baton.controller.model.ClusterState;
import baton.controller.replication.group.GroupView;
import baton.controller.replication.identity.MemberName;

/** A serving controller's one-line status for {@code systemctl status}. */
public final class StatusLine {
  private StatusLine() {}

  public static String of(ClusterState state, GroupView group) {
    return lead(group) + "; " + cluster(state);
  }

  private static String lead(GroupView group) {
    if (group.leads()) {
      return group.members().size() > 1 ? "leads" : "is the only controller";
    }
    return group
        .leader()
        .map(leader -> "follows " + MemberName.id(leader))
        .orElse("no leader: a quorum of the controllers must be running");
  }

  private static String cluster(ClusterState state) {
    String name = state.config().clusterName();
    int jobs = state.jobs().size();
    return switch (state.facts().ownership()) {
      case ACTIVE -> "runs cluster %s, %d %s".formatted(name, jobs, jobs == 1 ? "job" : "jobs");
      case STANDBY -> "on standby for cluster %s: run baton takeover to migrate it".formatted(name);
      case IMPORTING -> "takes over cluster " + name;
      case CLOSING, HANDED_BACK -> "hands back cluster " + name;
    };
  }
}

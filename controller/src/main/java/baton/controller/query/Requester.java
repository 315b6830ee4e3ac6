package baton.controller.query;

import baton.controller.model.flag.ShowFlag;
import baton.protocol.type.Gid;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import java.time.Instant;
import java.util.Set;

/**
 * Who asks, and how.
 *
 * @param uid the user
 * @param gid the group that he works under
 * @param operator true for an operator, SlurmUser or root, who sees everything
 * @param release what the asker speaks
 * @param showFlags the SHOW_* bits of the question
 * @param now what time it is
 * @param groups the names of the user's groups; empty unless MCS labels depend on them
 */
public record Requester(
    Uid uid,
    Gid gid,
    boolean operator,
    Release release,
    int showFlags,
    Instant now,
    Set<String> groups) {

  /** A requester whose groups do not matter. */
  public Requester(
      Uid uid, Gid gid, boolean operator, Release release, int showFlags, Instant now) {
    this(uid, gid, operator, release, showFlags, now, Set.of());
  }

  /**
   * Up to when an answer tells of changes; a client names that time when it asks what has changed
   * since. A second ago, as the clock of a controller that stamps a change may be late by as much.
   */
  public Instant asOf() {
    return now.minusSeconds(1);
  }

  /** True if hidden partitions and their jobs and nodes are asked for too. */
  boolean all() {
    return ShowFlag.ALL.isIn(showFlags);
  }

  /** True if a job's resources are asked for node by node. */
  public boolean detail() {
    return ShowFlag.DETAIL.isIn(showFlags);
  }

  /** True if nodes for later use are asked for. */
  boolean future() {
    return ShowFlag.FUTURE.isIn(showFlags);
  }
}

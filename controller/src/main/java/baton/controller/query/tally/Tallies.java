package baton.controller.query.tally;

import baton.controller.fault.Failures;
import baton.controller.model.ClusterState;
import baton.controller.model.flag.ShowFlag;
import baton.controller.query.Requester;
import baton.protocol.type.Gid;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import java.lang.ref.SoftReference;
import java.time.Instant;
import java.util.List;

/**
 * Counts jobs and nodes for all who ask. It works only when asked, and then recounts only what
 * differs from the state that it saw last. States may come in any order. Thread-safe.
 */
public final class Tallies {
  private static final class Kept {
    private final JobTally jobs = new JobTally();
    private final NodeTally nodes = new NodeTally();
  }

  /** Soft, because it keeps an old state alive after the last viewer has left. */
  private SoftReference<Kept> kept = new SoftReference<>(null);

  /** A requester who sees everything, in the newest release's terms. */
  public static Requester operator(Instant now) {
    int flags = ShowFlag.ALL.bit() | ShowFlag.FUTURE.bit();
    return new Requester(Uid.ROOT, Gid.of(0), true, Release.NEWEST, flags, now);
  }

  public synchronized JobTotals jobs(ClusterState state, Failures failures) {
    return advanced(state, failures).totals();
  }

  public synchronized List<QueueGroup> queue(ClusterState state, Failures failures) {
    return advanced(state, failures).queue();
  }

  public synchronized OccupiedNodes occupiedNodes(ClusterState state, Failures failures) {
    return advanced(state, failures).occupied();
  }

  /** All nodes in the cluster's order, including FUTURE nodes. */
  public synchronized List<NodeFigures> nodes(ClusterState state, Failures failures) {
    return kept().nodes.of(state, failures);
  }

  private JobTally advanced(ClusterState state, Failures failures) {
    JobTally jobs = kept().jobs;
    jobs.advance(state.jobs(), failures);
    return jobs;
  }

  private Kept kept() {
    Kept known = kept.get();
    if (known == null) {
      known = new Kept();
      kept = new SoftReference<>(known);
    }
    return known;
  }
}

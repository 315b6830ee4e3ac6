package baton.controller.web.cluster;

import baton.controller.clock.TimeSource;
import baton.controller.fault.Failures;
import baton.controller.fault.Quarantine;
import baton.controller.model.ClusterState;
import baton.controller.query.Requester;
import baton.controller.query.tally.QueueGroup;
import baton.controller.query.tally.Tallies;
import baton.protocol.type.Gid;
import baton.protocol.type.Uid;
import java.time.Duration;
import java.util.List;

/**
 * Counts nodes and jobs once for all viewers. On a small cluster every new state is counted. On a
 * large one a count is reused for a moment, so that counting takes at most a tenth of a core.
 * Thread-safe.
 */
public final class Census {
  private static final long REUSE_FACTOR = 10;
  private static final long LONGEST_REUSE_NANOS = Duration.ofSeconds(2).toNanos();

  private final TimeSource time;
  private final Quarantine quarantine;
  private final Tallies tallies;
  private Count last;
  private long reuseUntilNanos;

  /** The nodes and jobs of one state. */
  record Count(ClusterState state, NodeCensus nodes, List<QueueGroup> jobs) {}

  public Census(TimeSource time, Quarantine quarantine, Tallies tallies) {
    this.tallies = tallies;
    this.time = time;
    this.quarantine = quarantine;
  }

  /** What a requester may see of the state, or of one that is at most two seconds older. */
  public VisibleCluster seenBy(ClusterState state, Requester requester) {
    return new VisibleCluster(count(state, requester), requester);
  }

  @SuppressWarnings("ReferenceEquality") // an unchanged state or configuration is the same object
  private synchronized Count count(ClusterState state, Requester asker) {
    long began = time.monotonicNanos();
    if (last != null
        && (last.state() == state
            || (last.state().config() == state.config() && began - reuseUntilNanos < 0))) {
      return last;
    }
    Requester operator = new Requester(Uid.ROOT, Gid.of(0), true, asker.release(), 0, asker.now());
    Failures failures = new Failures();
    NodeCensus nodes = last == null ? NodeCensus.NONE : last.nodes();
    last = new Count(state, nodes.next(state, operator, failures), tallies.queue(state, failures));
    quarantine.failed(failures.all());
    long ended = time.monotonicNanos();
    reuseUntilNanos = ended + Math.min(LONGEST_REUSE_NANOS, (ended - began) * REUSE_FACTOR);
    return last;
  }
}

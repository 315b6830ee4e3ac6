package baton.controller.sim;

import baton.controller.sim.Timeline.Actor;
import baton.protocol.message.SuspendInternal;
import baton.protocol.type.JobId;
import java.util.HashSet;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/**
 * The orders to suspend or resume that one slurmd process has acknowledged. They die with it.
 *
 * <p>Orders for one job run one at a time, in any order. A suspension waits up to 10 s for the
 * job's launch, and is lost if the script starts later. An order does not name a run.
 *
 * <p>Source of the behaviour: 22.05 src/slurmd/slurmd/req.c, src/slurmd/slurmstepd/req.c.
 */
final class SuspendOrders {
  private static final int SUSPEND = 0;
  private static final long LAUNCH_WAIT = 10 * Timeline.SECOND;
  private static final long SIGTSTP_TO_SIGSTOP = 2 * Timeline.SECOND;
  private static final long POLL = 500 * Timeline.MILLI;

  private final Timeline timeline;
  private final Actor process;
  private final Chance chance;
  private final Predicate<JobId> isLaunched;
  private final BiConsumer<JobId, Boolean> setStopped;
  private final Set<JobId> locked = new HashSet<>();

  /** slurmd waits for a job's launch only once. */
  private final Set<JobId> awaited = new HashSet<>();

  SuspendOrders(
      Timeline timeline,
      Actor process,
      Chance chance,
      Predicate<JobId> isLaunched,
      BiConsumer<JobId, Boolean> setStopped) {
    this.timeline = timeline;
    this.process = process;
    this.chance = chance;
    this.isLaunched = isLaunched;
    this.setStopped = setStopped;
  }

  static boolean suspends(SuspendInternal order) {
    return order.operation() == SUSPEND;
  }

  void obey(SuspendInternal order) {
    JobId id = order.jobId();
    if (locked.contains(id)) {
      timeline.after(chance.between(1, POLL), process, () -> obey(order));
    } else if (suspends(order)) {
      locked.add(id);
      suspend(id, timeline.now() + LAUNCH_WAIT);
    } else {
      setStopped.accept(id, false);
    }
  }

  private void suspend(JobId id, long deadline) {
    if (isLaunched.test(id)) {
      setStopped.accept(id, true);
      timeline.after(SIGTSTP_TO_SIGSTOP, process, () -> locked.remove(id));
    } else if (timeline.now() < deadline && !awaited.contains(id)) {
      timeline.after(POLL, process, () -> suspend(id, deadline));
    } else {
      awaited.add(id);
      locked.remove(id);
    }
  }

  /** The node has cleaned up after a job. */
  void forget(JobId id) {
    awaited.remove(id);
  }
}

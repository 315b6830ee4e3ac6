package baton.controller.dispatch.node;

import baton.controller.command.LaunchesSending;
import baton.controller.dispatch.effect.EffectGuard;
import baton.controller.journal.ClusterLog;
import baton.controller.journal.Submitter;
import baton.controller.model.ClusterState;
import baton.controller.rules.job.DeferredLaunch;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.ObjLongConsumer;
import java.util.function.Predicate;

/**
 * Marks launches in the log before they are sent, all that there are in one entry. For the
 * dispatcher's thread alone.
 */
final class LaunchMarker {
  /** Told what became of a mark. */
  interface Marked {
    /**
     * Takes it up.
     *
     * @param committed false also when that is not known
     */
    void told(Launch launch, boolean committed);
  }

  private final ClusterLog log;
  private final Submitter submitter;
  private final EffectGuard guard;
  private final Predicate<Launch> known;
  private final ObjLongConsumer<Launch> later;
  private final Marked marked;
  private final Deque<Launch> fresh = new ArrayDeque<>();
  private int underWay;

  /**
   * @param known whether a launch is owed still
   * @param later given those that are to be added again at a time
   */
  LaunchMarker(
      ClusterLog log,
      Submitter submitter,
      EffectGuard guard,
      Predicate<Launch> known,
      ObjLongConsumer<Launch> later,
      Marked marked) {
    this.log = log;
    this.submitter = submitter;
    this.guard = guard;
    this.known = known;
    this.later = later;
    this.marked = marked;
  }

  void add(Launch launch) {
    fresh.add(launch);
  }

  void clear() {
    fresh.clear();
  }

  int underWay() {
    return underWay;
  }

  /** What is marked may have been sent: the cluster could not be handed back for minutes. */
  private static boolean waitsForPrologs(ClusterState state, Launch launch) {
    return state.jobs().get(launch.jobId).stream()
        .anyMatch(job -> DeferredLaunch.waits(state.config(), job));
  }

  /** Marks so many at most; returns how many it were. */
  int mark(ClusterState state, int most, long now) {
    List<Launch> batch = new ArrayList<>();
    while (!fresh.isEmpty() && batch.size() + underWay < most) {
      Launch launch = fresh.poll();
      if (known.test(launch)) {
        guard.run(
            launch.effectId,
            () -> {
              if (launch.mayBeThereStill(state, now) || waitsForPrologs(state, launch)) {
                later.accept(launch, now + JobGoneCheck.LOOK_NANOS);
              } else {
                launch.stage = Launch.Stage.MARKING;
                batch.add(launch);
              }
            });
      }
    }
    if (batch.isEmpty()) {
      return 0;
    }
    underWay += batch.size();
    submitter.submitAll(
        batch,
        launch -> launch.effectId,
        part ->
            LaunchesSending.builder()
                .time(log.now())
                .effects(part.stream().map(launch -> launch.effectId).toList())
                .sender(log.self())
                .build(),
        (part, committed) -> {
          underWay -= part.size();
          part.forEach(launch -> marked.told(launch, committed));
        },
        (launch, why) -> {
          underWay--;
          guard.failed(launch.effectId, why);
        });
    return batch.size();
  }
}

package baton.importer.map;

import baton.controller.model.Job;
import baton.controller.model.JobState;
import baton.controller.model.flag.JobFlag;
import baton.controller.model.flag.LiftedLimit;
import baton.protocol.state.SavedJob;
import baton.protocol.state.SavedLimits;
import baton.protocol.type.Ints;
import baton.protocol.type.NoVal;
import java.util.Map;

/** Which limits of a job an operator lifted, and whether its time limit follows from limits. */
final class LimitFacts {
  private static final int LIFTED = 0xffff;
  private static final int FOLLOWS = 1;

  /** Where what is counted stands in last_tres: the first few are the same everywhere. */
  private static final Map<Integer, Integer> PLACES =
      Map.of(0, LiftedLimit.CPUS, 1, LiftedLimit.MEMORY, 3, LiftedLimit.NODES);

  private LimitFacts() {}

  static int lifted(SavedLimits saved) {
    int lifted = saved.time() == LIFTED ? LiftedLimit.TIME : 0;
    lifted |= saved.qos() == LIFTED ? LiftedLimit.QOS : 0;
    for (Map.Entry<Integer, Integer> one : PLACES.entrySet()) {
      boolean known = saved.tres() != null && one.getKey() < saved.tres().size();
      lifted |= known && saved.tres().get(one.getKey()) == LIFTED ? one.getValue() : 0;
    }
    return lifted;
  }

  /** True for a job that has started with a limit that it did not ask for: a requeue drops it. */
  static boolean wasGiven(SavedJob saved) {
    return (saved.jobState() & JobFlag.BASE_STATE) != JobState.PENDING.value()
        && saved.startTime() != 0
        && saved.timeLimit() != NoVal.NO_VAL
        && saved.limitSet().time() == FOLLOWS;
  }

  /** True for a waiting job whose time limit follows from limits. */
  static boolean follows(SavedJob saved) {
    return (saved.jobState() & JobFlag.BASE_STATE) == JobState.PENDING.value()
        && saved.limitSet().time() == FOLLOWS
        && saved.timeLimit() != NoVal.NO_VAL;
  }

  /**
   * As slurmctld saves them; untouched where nothing has changed.
   *
   * @param given whether it runs with a limit that it did not ask for, of which nothing is saved
   */
  static SavedLimits of(Job now, boolean given, SavedJob saved) {
    SavedLimits was = saved.limitSet();
    boolean follows = now.timeLimitFollows() || given;
    if (lifted(was) == now.liftedLimits() && (follows(saved) || wasGiven(saved)) == follows) {
      return was;
    }
    int lifted = now.liftedLimits();
    int[] tres = new int[was.tres() == null ? 0 : was.tres().size()];
    for (int i = 0; i < tres.length; i++) {
      int limit = PLACES.getOrDefault(i, 0);
      tres[i] = limit == 0 ? was.tres().get(i) : (lifted & limit) != 0 ? LIFTED : 0;
    }
    return was.toBuilder()
        .qos((lifted & LiftedLimit.QOS) != 0 ? LIFTED : 0)
        .time((lifted & LiftedLimit.TIME) != 0 ? LIFTED : follows ? FOLLOWS : 0)
        .tres(Ints.owning(tres))
        .build();
  }
}

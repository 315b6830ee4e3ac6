package baton.controller.rules.limit;

import baton.controller.model.ClusterState;
import baton.controller.model.Format;
import baton.controller.model.Job;
import baton.controller.model.accounting.TresAmounts;
import baton.controller.model.flag.LiftedLimit;
import baton.controller.rules.tres.TresId;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;

/** Which limits of one job were set already, by a level that comes before: others do not count. */
final class LimitPrecedence {
  enum Kind {
    GROUP_JOBS,
    USER_JOBS,
    ACCOUNT_JOBS,
    WALL,
    GROUP_WALL,
    GROUP_MINUTES,
    GROUP,
    RUN_MINUTES,
    JOB_MINUTES,
    JOB,
    NODE,
    LEAST,
    ACCOUNT,
    USER,
    ACCOUNT_RUN,
    USER_RUN
  }

  /** Those that an operator lifts when he changes how much a job asks for. */
  private static final Set<Kind> OF_AMOUNTS =
      EnumSet.of(
          Kind.GROUP_MINUTES,
          Kind.GROUP,
          Kind.JOB_MINUTES,
          Kind.JOB,
          Kind.NODE,
          Kind.LEAST,
          Kind.ACCOUNT,
          Kind.USER);

  private static final Map<Integer, TresAmounts> LIFTED =
      Map.of(
          LiftedLimit.CPUS, TresAmounts.of(Map.of(TresId.CPU, 0L)),
          LiftedLimit.MEMORY, TresAmounts.of(Map.of(TresId.MEMORY, 0L)),
          LiftedLimit.NODES, TresAmounts.of(Map.of(TresId.NODE, 0L)));

  /** Whether a job is beyond a limit on a resource, which is told by its number. */
  @FunctionalInterface
  interface Test {
    boolean isBeyond(long id, long limit);
  }

  /** Takes a limit on a resource, which is told by its number. */
  @FunctionalInterface
  interface Taker {
    void take(long id, long limit);
  }

  /** The limits that were set, by what they are of. */
  private final Map<Kind, List<TresAmounts>> set = new EnumMap<>(Kind.class);

  /** What an operator lifted for a job is as if it was set before. */
  static LimitPrecedence of(Job job) {
    return lifting(job.liftedLimits());
  }

  /**
   * The same for a job of so many nodes. An operator's node count passes a limit that other jobs
   * have filled, but not one that the job exceeds alone: slurmctld checks that without exceptions.
   */
  static LimitPrecedence of(ClusterState state, LimitedJob limited, long nodes) {
    int lifted = limited.job().liftedLimits();
    // apply asks too, so the format decides (AccountingRule.TOO_WIDE_JOBS_KEEP_TO_LIMITS)
    boolean isTooWide =
        (lifted & LiftedLimit.NODES) != 0
            && state.facts().format().atLeast(Format.V5)
            && nodes > new NodeCeiling(state, limited.association(), limited.qos()).atSubmission();
    return lifting(isTooWide ? lifted & ~LiftedLimit.NODES : lifted);
  }

  private static LimitPrecedence lifting(int lifted) {
    LimitPrecedence precedence = new LimitPrecedence();
    if ((lifted & LiftedLimit.TIME) != 0) {
      precedence.add(Kind.WALL);
      precedence.add(Kind.GROUP_WALL);
    }
    LIFTED.forEach((flag, limits) -> {
      if ((lifted & flag) != 0) {
        OF_AMOUNTS.forEach(kind -> precedence.add(kind, limits));
      }
    });
    return precedence;
  }

  boolean has(Kind kind) {
    return set.containsKey(kind);
  }

  /** The first resource whose limit counts yet and is exceeded, by its number. */
  OptionalLong met(Kind kind, TresAmounts limits, Test test) {
    for (int i = 0; limits != null && i < limits.size(); i++) {
      if (counts(kind, limits, i) && test.isBeyond(limits.id(i), limits.amount(i))) {
        return OptionalLong.of(limits.id(i));
      }
    }
    return OptionalLong.empty();
  }

  /** Those limits that count yet. */
  void forEach(Kind kind, TresAmounts limits, Taker taker) {
    for (int i = 0; limits != null && i < limits.size(); i++) {
      if (counts(kind, limits, i)) {
        taker.take(limits.id(i), limits.amount(i));
      }
    }
  }

  private boolean counts(Kind kind, TresAmounts limits, int place) {
    return limits.amount(place) >= 0 && !has(kind, limits.id(place));
  }

  private boolean has(Kind kind, long id) {
    for (TresAmounts limits : set.getOrDefault(kind, List.of())) {
      if (limits.of(id, -1) >= 0) {
        return true;
      }
    }
    return false;
  }

  void add(Kind kind) {
    set.computeIfAbsent(kind, key -> new ArrayList<>(2));
  }

  /** Those resources that a limit is set on. */
  void add(Kind kind, TresAmounts limits) {
    if (limits != null && !limits.isEmpty()) {
      set.computeIfAbsent(kind, key -> new ArrayList<>(2)).add(limits);
    }
  }
}

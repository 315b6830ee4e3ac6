package baton.controller.dispatch.effect;

import baton.controller.fault.Quarantine;
import baton.controller.model.ClusterState;
import baton.controller.model.Effect;
import baton.controller.model.EffectId;
import baton.controller.model.EffectKind;
import baton.controller.model.collection.LargeSets;
import baton.protocol.type.JobId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Confines a bug to one effect. The leader discards its progress on that effect and, after a pause,
 * resumes it from the state as a new leader would. Nothing is lost and no launch is sent twice.
 * Dispatcher thread only.
 */
public final class EffectGuard {
  private static final String TASK = "dispatching";

  /** How an effect is named in the log. */
  private record Owed(EffectId id, EffectKind kind, JobId jobId) {
    static Owed of(Effect effect) {
      return new Owed(effect.id(), effect.kind(), effect.jobId());
    }

    @Override
    public String toString() {
      return kind + " of job " + jobId + " (effect " + id + ")";
    }
  }

  private final Quarantine quarantine;
  private final Supplier<ClusterState> state;
  private final Consumer<EffectId> forget;

  /** Effects that failed and are not settled yet. */
  private final Map<EffectId, Owed> known = new HashMap<>();

  /** Those of them that are set aside now. */
  private final Set<EffectId> aside = new HashSet<>();

  /**
   * @param forget lets go all that is known of an effect
   */
  public EffectGuard(
      Quarantine quarantine, Supplier<ClusterState> state, Consumer<EffectId> forget) {
    this.quarantine = quarantine;
    this.state = state;
    this.forget = forget;
  }

  /** Does something for one effect; if that throws, the effect is set aside. */
  public void run(EffectId id, Runnable work) {
    try {
      work.run();
    } catch (RuntimeException | StackOverflowError cause) {
      failed(id, cause);
    }
  }

  /** Sets an effect aside. */
  public void failed(EffectId id, Throwable cause) {
    forget.accept(id);
    Effect effect = state.get().effects().get(id).orElse(null);
    if (effect != null) {
      Owed owed = Owed.of(effect);
      known.put(id, owed);
      aside.add(id);
      quarantine.failed(TASK, owed, effect, cause);
    }
  }

  /** Those that are to be taken up again: their pause is over, or they have changed. */
  public List<EffectId> due(ClusterState now) {
    if (aside.isEmpty()) {
      return List.of();
    }
    return aside.stream()
        .filter(id -> !quarantine.holds(TASK, known.get(id), now.effects().get(id).orElse(null)))
        .toList();
  }

  public boolean isAside(EffectId id) {
    return aside.contains(id);
  }

  /** It is taken up again. */
  public void release(EffectId id) {
    aside.remove(id);
  }

  /** It is settled. */
  public void settled(EffectId id) {
    aside.remove(id);
    Owed owed = known.remove(id);
    if (owed != null) {
      quarantine.over(TASK, owed);
    }
  }

  public int count() {
    return aside.size();
  }

  /** Another leads, or did. */
  public void clear() {
    LargeSets.copyOf(known.keySet()).forEach(this::settled);
  }
}

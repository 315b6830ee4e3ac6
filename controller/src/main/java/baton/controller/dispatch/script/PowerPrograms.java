package baton.controller.dispatch.script;

import baton.controller.dispatch.effect.EffectGuard;
import baton.controller.journal.Submitter;
import baton.controller.model.ClusterState;
import baton.controller.model.Effect;
import baton.controller.model.EffectId;
import baton.controller.model.EffectKind;
import baton.controller.rules.node.PowerActions;
import baton.controller.rules.node.PowerSaving;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Runs SuspendProgram, ResumeProgram and ResumeFailProgram, each at most once a second for all that
 * is owed. They do not queue behind prologs and mail, because a node's ResumeTimeout runs while its
 * program waits. ResumeProgram also waits for power_save_min_interval. For the dispatcher's thread
 * alone.
 */
final class PowerPrograms {
  private static final int MOST_AT_ONCE = 1000;

  /** Effects for one run: their nodes must fit into one argument. */
  private static final int MOST_MERGED = 1000;

  private static final long ROUND_NANOS = Duration.ofSeconds(1).toNanos();

  private final Submitter submitter;
  private final ScriptRunner runner;
  private final EffectGuard guard;
  private final BiConsumer<EffectId, Boolean> ended;
  private final Consumer<EffectId> lost;
  private final Map<EffectId, Effect> waiting = new LinkedHashMap<>();

  /** By the effects that each pays. */
  private final Map<EffectId, Run> running = new HashMap<>();

  /**
   * The runs of programs that another leader may have run. A node's return settles its reboot, so
   * {@link #running} may no longer have them.
   */
  private final Set<Run> repeats = new LinkedHashSet<>();

  private int processes;
  private long roundNanos;
  private long nextPowerUpNanos;

  /** One process, and the effects that it pays. */
  private static final class Run {
    private final List<Effect> owed;
    private final Effect call;
    private ScriptRunner.Script program;

    Run(List<Effect> owed, Effect call) {
      this.owed = owed;
      this.call = call;
    }
  }

  /**
   * @param ended is told of each effect whose program has ended, and whether that went well
   * @param lost is told of each reboot whose program was stopped for another node
   */
  PowerPrograms(
      Submitter submitter,
      ScriptRunner runner,
      EffectGuard guard,
      BiConsumer<EffectId, Boolean> ended,
      Consumer<EffectId> lost,
      long now) {
    this.submitter = submitter;
    this.runner = runner;
    this.guard = guard;
    this.ended = ended;
    this.lost = lost;
    this.roundNanos = now;
    this.nextPowerUpNanos = now;
  }

  static boolean pays(Effect effect) {
    return effect.kind() == EffectKind.RUN_POWER_PROGRAM;
  }

  /**
   * @param old whether another leader may have run its program
   */
  void see(Effect effect, boolean old) {
    if (!running.containsKey(effect.id())) {
      // Only this leader knows that a power-down is old. A reboot is repeated by a new effect.
      boolean repeat = old && PowerCall.powersDown(effect);
      waiting.putIfAbsent(effect.id(), repeat ? effect.toBuilder().repeat(true).build() : effect);
    }
  }

  /** Its program runs on: it may pay other effects too. */
  void forget(EffectId id) {
    waiting.remove(id);
    running.remove(id);
  }

  List<EffectId> known() {
    List<EffectId> all = new ArrayList<>(waiting.keySet());
    all.addAll(running.keySet());
    return all;
  }

  int owed() {
    return waiting.size() + running.size();
  }

  int work(ClusterState state, long now) {
    if ((waiting.isEmpty() && repeats.isEmpty()) || roundNanos - now > 0) {
      return 0;
    }
    roundNanos = now + ROUND_NANOS;
    stopOvertakenRepeats(state);
    if (waiting.isEmpty() || processes >= MOST_AT_ONCE) {
      return 0;
    }
    if (nextPowerUpNanos - now > 0) {
      startOldest(state, one -> !PowerCall.powersUp(one));
      return 1;
    }
    boolean hadPowerUps = waiting.values().stream().anyMatch(PowerCall::powersUp);
    startOldest(state, any -> true);
    // Those that did not fit into this run must not wait for a second interval.
    if (hadPowerUps && waiting.values().stream().noneMatch(PowerCall::powersUp)) {
      nextPowerUpNanos =
          now + PowerSaving.of(state).map(PowerSaving::minInterval).orElse(Duration.ZERO).toNanos();
    }
    return 1;
  }

  /**
   * The first run may outlive its leader, and be done with a node before the repeat reaches it. The
   * repeat would end that node's next jobs. A power-down begins again for its other nodes. Those of
   * a reboot may be booting, so they must first show that they are not.
   */
  private void stopOvertakenRepeats(ClusterState state) {
    for (Run run : List.copyOf(repeats)) {
      if (PowerCall.isOvertaken(state, run.call)) {
        run.program.kill();
        if (PowerCall.powersDown(run.call)) {
          release(run, one -> waiting.put(one.id(), one));
        } else {
          release(run, one -> lost.accept(one.id()));
        }
      }
    }
  }

  /** Starts what waits, and forgets all; the programs run to their end. */
  void startAllAndLeave(ClusterState state) {
    while (!waiting.isEmpty()) {
      startOldest(state, any -> true);
    }
    running.clear();
    repeats.clear();
  }

  void killAll() {
    Stream.concat(running.values().stream(), repeats.stream())
        .distinct()
        .forEach(run -> run.program.kill());
    running.clear();
    repeats.clear();
    waiting.clear();
  }

  /** Runs each power program once, for the oldest effects that wait. */
  private void startOldest(ClusterState state, Predicate<Effect> isDue) {
    Map<String, List<Effect>> byProgram = new LinkedHashMap<>();
    for (Effect one : waiting.values().stream().filter(isDue).limit(MOST_MERGED).toList()) {
      waiting.remove(one.id());
      if (state.effects().contains(one.id())) {
        byProgram.computeIfAbsent(PowerCall.mergeKey(one), any -> new ArrayList<>()).add(one);
      }
    }
    for (List<Effect> owed : byProgram.values()) {
      try {
        start(state, owed);
      } catch (RuntimeException | StackOverflowError cause) {
        // the fault may be of one effect alone
        owed.forEach(one -> guard.run(one.id(), () -> start(state, List.of(one))));
      }
    }
  }

  private void start(ClusterState state, List<Effect> owed) {
    Effect call = PowerCall.merged(state, owed).orElse(null);
    List<String> command = call == null ? List.of() : PowerActions.command(state, call);
    if (command.isEmpty()) {
      owed.forEach(one -> ended.accept(one.id(), true));
      return;
    }
    Run run = new Run(owed, call);
    run.program =
        runner.run(
            Stream.concat(command.stream(), call.arguments().stream()).toList(),
            call.environment(),
            PowerSaving.of(state).flatMap(PowerSaving::programLimit).orElse(null),
            well -> submitter.post(() -> ends(run, well)));
    processes++;
    if (call.repeat()) {
      repeats.add(run);
    }
    owed.forEach(one -> running.put(one.id(), run));
  }

  private void ends(Run run, boolean well) {
    processes--;
    release(run, one -> ended.accept(one.id(), well));
  }

  /** Forgets a run, and passes on the effects that still depend on it. */
  private void release(Run run, Consumer<Effect> next) {
    repeats.remove(run);
    for (Effect one : run.owed) {
      if (running.remove(one.id(), run)) {
        next.accept(one);
      }
    }
  }
}

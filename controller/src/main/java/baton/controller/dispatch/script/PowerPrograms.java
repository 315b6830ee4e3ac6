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
  private final Set<EffectId> waiting = new LinkedHashSet<>();

  /** By the effects that each pays. */
  private final Map<EffectId, Run> running = new HashMap<>();

  /** The effects that power nodes down, and whose program another leader may have run. */
  private final Set<EffectId> repeated = new LinkedHashSet<>();

  /** A node's return settles its effect, so {@link #running} may no longer have these. */
  private final Set<Run> repeatedReboots = new LinkedHashSet<>();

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
    EffectId id = effect.id();
    if (!running.containsKey(id) && waiting.add(id) && old && PowerCall.powersDown(effect)) {
      repeated.add(id);
    }
  }

  /** Its program runs on: it may pay other effects too. */
  void forget(EffectId id) {
    waiting.remove(id);
    running.remove(id);
    repeated.remove(id);
  }

  List<EffectId> known() {
    List<EffectId> all = new ArrayList<>(waiting);
    all.addAll(running.keySet());
    return all;
  }

  int owed() {
    return waiting.size() + running.size();
  }

  int work(ClusterState state, long now) {
    boolean idle = waiting.isEmpty() && repeated.isEmpty() && repeatedReboots.isEmpty();
    if (idle || roundNanos - now > 0) {
      return 0;
    }
    roundNanos = now + ROUND_NANOS;
    stopOvertakenRepeats(state);
    stopOvertakenReboots(state);
    if (waiting.isEmpty() || processes >= MOST_AT_ONCE) {
      return 0;
    }
    Predicate<EffectId> powersUp =
        id -> state.effects().get(id).filter(PowerCall::powersUp).isPresent();
    if (nextPowerUpNanos - now > 0) {
      startOldest(state, powersUp.negate());
      return 1;
    }
    boolean hadPowerUps = waiting.stream().anyMatch(powersUp);
    startOldest(state, any -> true);
    // Those that did not fit into this run must not wait for a second interval.
    if (hadPowerUps && waiting.stream().noneMatch(powersUp)) {
      nextPowerUpNanos =
          now + PowerSaving.of(state).map(PowerSaving::minInterval).orElse(Duration.ZERO).toNanos();
    }
    return 1;
  }

  /**
   * The first run may outlive its leader, and resume a node before the second has reached it. The
   * second must end before ResumeProgram starts. It begins again for its other nodes.
   */
  private void stopOvertakenRepeats(ClusterState state) {
    for (Run run : repeated.stream().map(running::get).distinct().toList()) {
      if (run != null && PowerCall.isOvertaken(state, run.call)) {
        run.program.kill();
        release(run, waiting::add);
      }
    }
  }

  /**
   * The first run may outlive its leader. A node that it has rebooted gets jobs, which the second
   * would end. The other nodes may be booting, so they must first show that they are not.
   */
  private void stopOvertakenReboots(ClusterState state) {
    for (Run run : List.copyOf(repeatedReboots)) {
      if (PowerCall.isOvertaken(state, run.call)) {
        run.program.kill();
        repeatedReboots.remove(run);
        release(run, lost);
      }
    }
  }

  /** Starts what waits, and forgets all; the programs run to their end. */
  void startAllAndLeave(ClusterState state) {
    while (!waiting.isEmpty()) {
      startOldest(state, any -> true);
    }
    running.clear();
    repeated.clear();
    repeatedReboots.clear();
  }

  void killAll() {
    running.values().forEach(run -> run.program.kill());
    repeatedReboots.forEach(run -> run.program.kill());
    running.clear();
    repeated.clear();
    repeatedReboots.clear();
    waiting.clear();
  }

  /** Runs each power program once, for the oldest effects that wait. */
  private void startOldest(ClusterState state, Predicate<EffectId> isDue) {
    Map<String, List<Effect>> byProgram = new LinkedHashMap<>();
    for (EffectId id : waiting.stream().filter(isDue).limit(MOST_MERGED).toList()) {
      waiting.remove(id);
      state
          .effects()
          .get(id)
          .ifPresent(
              one ->
                  byProgram
                      .computeIfAbsent(
                          PowerCall.mergeKey(one) + repeated.contains(id), any -> new ArrayList<>())
                      .add(one));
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
    Effect call = PowerCall.merged(state, owed, repeated.contains(owed.get(0).id())).orElse(null);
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
      repeatedReboots.add(run);
    }
    owed.forEach(one -> running.put(one.id(), run));
  }

  private void ends(Run run, boolean well) {
    processes--;
    repeatedReboots.remove(run);
    release(run, id -> ended.accept(id, well));
  }

  /** Passes on the effects that still depend on this run. */
  private void release(Run run, Consumer<EffectId> next) {
    for (Effect one : run.owed) {
      if (running.remove(one.id(), run)) {
        next.accept(one.id());
      }
    }
  }
}

package baton.controller.dispatch.script;

import baton.controller.apply.health.LostReboots;
import baton.controller.clock.TimeSource;
import baton.controller.command.ScriptEnded;
import baton.controller.conf.value.MailProgram;
import baton.controller.dispatch.effect.EffectGuard;
import baton.controller.fault.Quarantine;
import baton.controller.journal.ClusterLog;
import baton.controller.journal.Submitter;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.Effect;
import baton.controller.model.EffectId;
import baton.controller.model.EffectKind;
import baton.controller.model.Ownership;
import baton.controller.model.collection.LargeSets;
import baton.controller.rules.setting.Settings;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;

/**
 * Runs what the controller itself owes to run: PrologSlurmctld, EpilogSlurmctld, MailProg,
 * ResvProlog, ResvEpilog, the programs that power nodes up and down, and those of strigger. A
 * leader that comes while one runs elsewhere runs it again, as slurmctld does after a restart. For
 * the dispatcher's thread alone.
 */
public final class ScriptEffects {
  private static final String TASK = "recording the script result of effect";
  private static final int MOST_AT_ONCE = 64;
  private static final long AGAIN_NANOS = Duration.ofMillis(500).toNanos();

  private enum Outcome {
    WELL,
    FAILED,
    LOST
  }

  /** One program of an effect. A killed one may report its end after the effect has begun anew. */
  private static final class Run {
    private final Effect effect;
    private final List<String> following;
    private ScriptRunner.Script program;

    Run(Effect effect, List<String> following) {
      this.effect = effect;
      this.following = following;
    }
  }

  private final ClusterLog log;
  private final Submitter submitter;
  private final ScriptRunner runner;
  private final TimeSource time;
  private final EffectGuard guard;
  private final Quarantine quarantine;
  private final Set<EffectId> waiting = new LinkedHashSet<>();

  /** They have places of their own: users may set them, and each may take minutes. */
  private final Set<EffectId> waitingTriggers = new LinkedHashSet<>();

  private final Map<EffectId, Run> running = new HashMap<>();

  /** Their next programs start in {@link #work}, because only a proven leader calls that. */
  private final Queue<Run> succeeded = new ArrayDeque<>();

  private final Map<EffectId, Outcome> ended = new HashMap<>();
  private final PowerPrograms power;
  private long tellNanos;

  public ScriptEffects(
      ClusterLog log,
      Submitter submitter,
      ScriptRunner runner,
      TimeSource time,
      EffectGuard guard,
      Quarantine quarantine) {
    this.log = log;
    this.submitter = submitter;
    this.runner = runner;
    this.time = time;
    this.guard = guard;
    this.quarantine = quarantine;
    this.tellNanos = time.monotonicNanos();
    this.power =
        new PowerPrograms(
            submitter, runner, guard, this::ends, id -> ends(id, Outcome.LOST), tellNanos);
  }

  public static boolean pays(EffectKind kind) {
    return kind == EffectKind.RUN_PROLOG
        || kind == EffectKind.RUN_EPILOG
        || kind == EffectKind.SEND_MAIL
        || kind == EffectKind.RUN_POWER_PROGRAM
        || kind == EffectKind.RUN_RESERVATION_SCRIPT
        || kind == EffectKind.RUN_TRIGGER;
  }

  /**
   * Forgets everything: another leads, or did. Where slurmctld goes on with the cluster, programs
   * that power nodes are begun if they were not, and run to their end: it does not run them again.
   */
  public void clear(ClusterState state) {
    if (state.facts().ownership() == Ownership.HANDED_BACK) {
      state.effects().values().stream().filter(PowerPrograms::pays).forEach(this::see);
      power.startAllAndLeave(state);
      leaveUnrepeated(state);
    } else {
      power.killAll();
    }
    running.values().forEach(run -> run.program.kill());
    running.clear();
    succeeded.clear();
    waiting.clear();
    waitingTriggers.clear();
    ended.clear();
  }

  /** The exported state tells slurmctld that the programs of reservations and triggers have run. */
  private void leaveUnrepeated(ClusterState state) {
    for (Effect effect : state.effects().values()) {
      if (effect.kind() == EffectKind.RUN_RESERVATION_SCRIPT || isTrigger(effect)) {
        if (!running.containsKey(effect.id()) && !ended.containsKey(effect.id())) {
          run(state.config(), effect, programs(state.config(), effect));
        }
        running.remove(effect.id());
      }
    }
  }

  /** A reboot that another leader may have begun is not repeated blindly (LostReboots). */
  public void see(Effect effect, boolean old) {
    boolean reboots = LostReboots.isReboot(effect);
    if (old && reboots && !ended.containsKey(effect.id()) && !power.known().contains(effect.id())) {
      ends(effect.id(), Outcome.LOST);
    } else {
      queue(effect, old);
    }
  }

  public void see(Effect effect) {
    queue(effect, false);
  }

  private void queue(Effect effect, boolean old) {
    EffectId id = effect.id();
    if (running.containsKey(id) || ended.containsKey(id)) {
      return;
    }
    if (PowerPrograms.pays(effect)) {
      power.see(effect, old);
    } else {
      (isTrigger(effect) ? waitingTriggers : waiting).add(id);
    }
  }

  /** It is settled; a prolog that still runs is for a job that was cancelled. */
  public void forget(EffectId id) {
    waiting.remove(id);
    waitingTriggers.remove(id);
    power.forget(id);
    ended.remove(id);
    Run run = running.remove(id);
    if (run != null) {
      run.program.kill();
    }
  }

  public Set<EffectId> known() {
    List<EffectId> all = new ArrayList<>(waiting);
    all.addAll(waitingTriggers);
    all.addAll(running.keySet());
    all.addAll(power.known());
    all.addAll(ended.keySet());
    return LargeSets.copyOf(all);
  }

  public int owed() {
    return waiting.size() + waitingTriggers.size() + running.size() + power.owed() + ended.size();
  }

  public int work(ClusterState state, long now) {
    int done = power.work(state, now) + startFollowing(state);
    if (!waiting.isEmpty() || !waitingTriggers.isEmpty()) {
      int triggers = runningTriggers(state);
      done += start(state, waiting, MOST_AT_ONCE - (running.size() - triggers));
      done += start(state, waitingTriggers, MOST_AT_ONCE - triggers);
    }
    if (!ended.isEmpty() && tellNanos - now <= 0) {
      tellNanos = now + AGAIN_NANOS;
      ended.forEach(this::tell);
    }
    return done;
  }

  private int startFollowing(ClusterState state) {
    int done = succeeded.size();
    while (!succeeded.isEmpty()) {
      Run last = succeeded.remove();
      if (running.remove(last.effect.id(), last)) {
        guard.run(last.effect.id(), () -> run(state.config(), last.effect, last.following));
      }
    }
    return done;
  }

  private int runningTriggers(ClusterState state) {
    return (int)
        running.keySet().stream()
            .filter(id -> state.effects().get(id).filter(ScriptEffects::isTrigger).isPresent())
            .count();
  }

  private static boolean isTrigger(Effect effect) {
    return effect.kind() == EffectKind.RUN_TRIGGER;
  }

  /** Starts the oldest of a queue, until so many more run. */
  private int start(ClusterState state, Set<EffectId> queue, int places) {
    int done = 0;
    int full = running.size() + places;
    while (!queue.isEmpty() && running.size() < full) {
      Iterator<EffectId> oldestFirst = queue.iterator();
      EffectId id = oldestFirst.next();
      oldestFirst.remove();
      Effect effect = state.effects().get(id).orElse(null);
      if (effect != null) {
        guard.run(id, () -> run(state.config(), effect, programs(state.config(), effect)));
        done++;
      }
    }
    return done;
  }

  /** One after the other, as long as all is well. */
  private void run(ClusterConfig config, Effect effect, List<String> programs) {
    EffectId id = effect.id();
    if (programs.isEmpty()) {
      ends(id, true);
      return;
    }
    List<String> command = new ArrayList<>();
    command.add(programs.get(0));
    command.addAll(
        effect.kind() == EffectKind.SEND_MAIL
            ? MailArguments.safe(effect.arguments())
            : effect.arguments());
    Run run = new Run(effect, programs.subList(1, programs.size()));
    run.program =
        runner.run(
            command,
            effect.environment(),
            ScriptLimits.of(config, effect).orElse(null),
            well -> submitter.post(() -> exited(run, well)));
    running.put(id, run);
  }

  private void exited(Run run, boolean well) {
    if (well && !run.following.isEmpty()) {
      succeeded.add(run);
    } else if (running.remove(run.effect.id(), run)) {
      ends(run.effect.id(), well);
    }
  }

  private void ends(EffectId id, boolean well) {
    ends(id, well ? Outcome.WELL : Outcome.FAILED);
  }

  private void ends(EffectId id, Outcome outcome) {
    ended.put(id, outcome);
    tell(id, outcome);
  }

  /**
   * Said again after a while unless the effect is gone by then. The program has run in any case.
   */
  private void tell(EffectId id, Outcome outcome) {
    tellNanos = time.monotonicNanos() + AGAIN_NANOS;
    if (quarantine.holds(TASK, id, null)) {
      return;
    }
    ScriptEnded command =
        ScriptEnded.builder()
            .time(log.now())
            .effectId(id)
            .failed(outcome == Outcome.FAILED)
            .lost(outcome == Outcome.LOST)
            .build();
    submitter.submit(command, committed -> {}, why -> quarantine.failed(TASK, id, null, why));
  }

  private static List<String> programs(ClusterConfig config, Effect effect) {
    if (effect.kind() == EffectKind.SEND_MAIL) {
      return MailArguments.haveAddress(effect.arguments())
          ? List.of(Settings.MAIL_PROG.in(config).orElseGet(MailProgram::standard))
          : List.of();
    }
    if (effect.kind() == EffectKind.RUN_TRIGGER
        || effect.kind() == EffectKind.RUN_RESERVATION_SCRIPT) {
      return List.of(effect.text());
    }
    return (effect.kind() == EffectKind.RUN_PROLOG
            ? Settings.PROLOG_SLURMCTLD
            : Settings.EPILOG_SLURMCTLD)
        .in(config);
  }
}

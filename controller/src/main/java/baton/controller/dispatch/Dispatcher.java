package baton.controller.dispatch;

import baton.controller.apply.change.Delta;
import baton.controller.clock.TimeSource;
import baton.controller.clock.WakeSignal;
import baton.controller.clock.Worker;
import baton.controller.dispatch.client.ClientChannel;
import baton.controller.dispatch.client.ClientEffects;
import baton.controller.dispatch.client.GuardedClientChannel;
import baton.controller.dispatch.effect.EffectGuard;
import baton.controller.dispatch.node.GuardedNodeChannel;
import baton.controller.dispatch.node.Launches;
import baton.controller.dispatch.node.NodeAccess;
import baton.controller.dispatch.node.NodeEffects;
import baton.controller.dispatch.script.ScriptEffects;
import baton.controller.dispatch.script.ScriptRunner;
import baton.controller.fault.Quarantine;
import baton.controller.journal.ClusterLog;
import baton.controller.journal.Submitter;
import baton.controller.journal.WorkerContext;
import baton.controller.model.ClusterState;
import baton.controller.model.Effect;
import baton.controller.model.EffectId;
import baton.controller.model.EffectKind;
import baton.controller.model.NodeName;
import baton.controller.model.Ownership;
import baton.controller.replication.state.StateAt;
import baton.controller.replication.state.StateFollower;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Sends what the state owes to nodes and to waiting clients, on the leader alone. It holds nothing
 * that a new leader would need: what it must know stands in the state (decision 6).
 *
 * <p>As a follower of the state it learns which effects changed; its work is done on its own
 * thread.
 */
public final class Dispatcher implements Worker, StateFollower<ClusterState, Delta> {
  private static final int UNKNOWN = -1;
  private static final long LOOK_MILLIS = 2;

  /** If nobody takes the lead within that time, this member goes on. */
  private static final long LEAD_CHANGES_NANOS = Duration.ofSeconds(3).toNanos();

  private final ClusterLog log;
  private final TimeSource time;
  private final WakeSignal wakeSignal;
  private final Submitter submitter;
  private final EffectGuard guard;
  private final Launches launches;
  private final NodeEffects effects;
  private final ClientEffects clients;
  private final ScriptEffects scripts;
  private volatile int owed;
  private volatile int underWay;

  /**
   * Whether the lead was lost since this agent last looked. It may lead again by then: looking up
   * an address or reading a script takes seconds where something is wrong.
   */
  private volatile boolean deposed;

  /** Launches that are marked and not answered, while this agent rests. */
  private volatile int openLaunches = UNKNOWN;

  private volatile long restUntilNanos;
  private boolean leading;
  private boolean loaded;

  // guarded by this
  private Set<EffectId> changed = new HashSet<>();
  // nodes that were heard while they are owed a fence; guarded by this
  private Set<NodeName> heard = new HashSet<>();
  // guarded by this
  private boolean all = true;

  /**
   * @param askNode asks a node to register soon; called on this agent's thread
   */
  public Dispatcher(
      WorkerContext context,
      NodeAccess nodes,
      ClientChannel clientChannel,
      ScriptRunner runner,
      WakeSignal wakeSignal,
      Consumer<NodeName> askNode) {
    Quarantine quarantine = context.quarantine();
    this.log = context.log();
    this.time = context.time();
    this.wakeSignal = wakeSignal;
    this.submitter = new Submitter(log, wakeSignal);
    this.guard = new EffectGuard(quarantine, log::state, this::forget);
    Fence fence = new Fence(this::stillLeads);
    NodeAccess fenced =
        nodes.withChannel(fence.before(new GuardedNodeChannel(nodes.channel(), quarantine)));
    this.launches = new Launches(context, submitter, fenced, askNode, guard);
    this.effects = new NodeEffects(context, submitter, fenced, askNode, guard);
    ClientChannel toClients = fence.before(new GuardedClientChannel(clientChannel, quarantine));
    this.clients = new ClientEffects(log, submitter, toClients, time, guard, quarantine);
    this.scripts = new ScriptEffects(log, submitter, runner, time, guard, quarantine);
  }

  @Override
  public String roleName() {
    return "dispatcher";
  }

  @Override
  public int doWork() {
    int done = submitter.takeUp();
    if (deposed || log.isLeader() != leading) {
      deposed = false;
      leading = log.isLeader();
      loaded = false;
      launches.clear();
      effects.clear();
      clients.clear();
      scripts.clear(log.state());
      guard.clear();
    }
    if (!leading) {
      openLaunches = 0;
      forgetChanges();
      count();
      return done;
    }
    // a process that was stopped may have been deposed meanwhile: it asks before it sends
    if (!log.mayAct(wakeSignal::ring)) {
      return done;
    }
    long now = time.monotonicNanos();
    ClusterState state = look(now);
    boolean resting = isResting(state, now);
    done += launches.work(state, resting, now);
    openLaunches = resting ? launches.open() : UNKNOWN;
    done += effects.work(state, now);
    done += clients.work(state, now);
    // the lead may have been lost during the sends above, and programs pass no Fence
    if (stillLeads()) {
      done += scripts.work(state, now);
    }
    count();
    return done;
  }

  private boolean stillLeads() {
    return !deposed && log.isLeader() && log.mayAct(wakeSignal::ring);
  }

  /** While the cluster is handed back, and while another is about to lead. */
  private boolean isResting(ClusterState state, long now) {
    return state.facts().ownership() == Ownership.CLOSING
        || (restUntilNanos != 0 && restUntilNanos - now > 0);
  }

  /**
   * This member is about to give the lead away, or to end: it begins no more launches for a while.
   * Waits until those under way are answered, so that nobody is in doubt about them. For any thread
   * but this agent's.
   *
   * @param atMost how long a node is waited for that does not answer
   */
  public void settleLaunches(Duration atMost) throws InterruptedException {
    long end = time.monotonicNanos() + atMost.toNanos();
    openLaunches = UNKNOWN;
    restUntilNanos = end + LEAD_CHANGES_NANOS;
    wakeSignal.ring();
    while (openLaunches != 0 && time.monotonicNanos() - end < 0) {
      Thread.sleep(LOOK_MILLIS);
    }
  }

  private void count() {
    owed = launches.owed() + effects.owed() + clients.owed() + scripts.owed() + guard.count();
    underWay = launches.underWay() + effects.underWay() + clients.underWay();
  }

  /** Who begins to lead looks at all effects anyway: in a year a follower hears of millions. */
  private synchronized void forgetChanges() {
    changed.clear();
    heard.clear();
  }

  /** Takes up which effects came, changed or went. */
  private ClusterState look(long now) {
    Set<EffectId> toSee;
    Set<NodeName> back;
    boolean everything;
    synchronized (this) {
      back = heard;
      heard = new HashSet<>();
      toSee = changed;
      changed = new HashSet<>();
      everything = all || !loaded;
      all = false;
    }
    loaded = true;
    // read after the changes were taken, so that it holds them
    ClusterState state = log.state();
    if (everything) {
      toSee = new HashSet<>(state.effects().keys());
      toSee.addAll(launches.known());
      toSee.addAll(effects.known());
      toSee.addAll(clients.known());
      toSee.addAll(scripts.known());
    }
    for (EffectId id : toSee) {
      Effect effect = state.effects().get(id).orElse(null);
      if (effect == null) {
        launches.jobOf(id).ifPresent(job -> effects.launchSettled(state, job, now));
        forget(id);
        guard.settled(id);
      } else if (!guard.isAside(id)) {
        see(state, effect, everything, now);
      }
    }
    for (EffectId id : guard.due(state)) {
      guard.release(id);
      state.effects().get(id).ifPresent(effect -> see(state, effect, true, now));
    }
    effects.heard(back, now);
    return state;
  }

  /**
   * An effect is there.
   *
   * @param old whether something may have been sent for it that this leader does not know of
   */
  private void see(ClusterState state, Effect effect, boolean old, long now) {
    guard.run(
        effect.id(),
        () -> {
          if (effect.kind() == EffectKind.LAUNCH_BATCH) {
            launches.see(state, effect, now);
          } else if (effect.kind().isToClient()) {
            clients.see(state, effect, !old, now);
          } else if (ScriptEffects.pays(effect.kind())) {
            scripts.see(effect, old);
          } else {
            effects.see(state, effect, old, now);
          }
        });
  }

  private void forget(EffectId id) {
    launches.forget(id);
    effects.forget(id);
    clients.forget(id);
    scripts.forget(id);
  }

  /** Effects that this leader works on; a gauge. */
  public int owed() {
    return owed;
  }

  /** Messages that were sent and not answered; a gauge. */
  public int underWay() {
    return underWay;
  }

  @Override
  public void loaded(StateAt<ClusterState> current) {
    synchronized (this) {
      all = true;
    }
    wakeSignal.ring();
  }

  @Override
  public void changed(StateAt<ClusterState> current, List<Delta> deltas) {
    boolean any = false;
    synchronized (this) {
      for (Delta delta : deltas) {
        any |= !delta.effects().isEmpty();
        changed.addAll(delta.effects());
        for (NodeName node : delta.touchedNodes()) {
          any |= current.state().isFenced(node) && heard.add(node);
        }
      }
    }
    if (any) {
      wakeSignal.ring();
    }
  }

  @Override
  public void leading(long term) {
    wakeSignal.ring();
  }

  @Override
  public void notLeading() {
    deposed = true;
    wakeSignal.ring();
  }
}

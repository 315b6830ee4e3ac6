package baton.controller.dispatch.client;

import baton.controller.clock.TimeSource;
import baton.controller.command.ClientsTold;
import baton.controller.command.Command;
import baton.controller.dispatch.effect.EffectGuard;
import baton.controller.fault.Quarantine;
import baton.controller.journal.ClusterLog;
import baton.controller.journal.Submitter;
import baton.controller.model.ClusterState;
import baton.controller.model.Effect;
import baton.controller.model.EffectId;
import baton.controller.model.EffectKind;
import baton.controller.model.Job;
import baton.controller.model.collection.LargeSets;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobLifecycle;
import baton.protocol.net.client.SendFailure;
import baton.protocol.net.client.SendOutcome;
import baton.protocol.net.frame.Message;
import baton.protocol.type.Release;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notifies waiting sruns and sallocs, and gives up as slurmctld does. An undeliverable notice is
 * dropped. A grant is retried for MessageTimeout; if the client's port stays closed or its host out
 * of reach, the job ends and frees its nodes.
 *
 * <p>That last is done only where it is certain that the client never had the grant, since it
 * closes its port when it has it: this leader saw the effect arise, and no attempt got a
 * connection. For the dispatcher's thread alone.
 */
public final class ClientEffects {
  private static final Logger LOG = LoggerFactory.getLogger(ClientEffects.class);
  private static final int MAX_UNDER_WAY = 256;
  private static final long AGAIN_NANOS = Duration.ofSeconds(1).toNanos();

  /** One effect. */
  private static final class Debt {
    private final EffectId id;
    private final long giveUpNanos;
    private boolean neverTaken;
    private boolean tried;
    private long dueNanos;

    Debt(EffectId id, boolean neverTaken, long now, long giveUpNanos) {
      this.id = id;
      this.neverTaken = neverTaken;
      this.dueNanos = now;
      this.giveUpNanos = giveUpNanos;
    }
  }

  /** What is to be told to the log; {@code gone} if its client is. */
  private record Settled(EffectId id, boolean gone) {}

  private final ClusterLog log;
  private final Submitter submitter;
  private final ClientChannel channel;
  private final TimeSource time;
  private final EffectGuard guard;
  private final Quarantine quarantine;
  private final Map<EffectId, Debt> effects = new HashMap<>();
  private final PriorityQueue<Debt> timers =
      new PriorityQueue<>(Comparator.comparingLong(debt -> debt.dueNanos));
  private List<Settled> settled = new ArrayList<>();
  private ClientPorts ports;
  private int underWay;
  private long reportNanos;

  public ClientEffects(
      ClusterLog log,
      Submitter submitter,
      ClientChannel channel,
      TimeSource time,
      EffectGuard guard,
      Quarantine quarantine) {
    this.log = log;
    this.submitter = submitter;
    this.channel = channel;
    this.time = time;
    this.guard = guard;
    this.quarantine = quarantine;
    this.reportNanos = time.monotonicNanos();
  }

  /** Forgets everything: another leads, or did. */
  public void clear() {
    effects.clear();
    timers.clear();
    settled.clear();
  }

  /**
   * An effect is there.
   *
   * @param arose true if it arose under this leader, so that nobody else can have paid it
   */
  public void see(ClusterState state, Effect effect, boolean arose, long now) {
    if (effects.containsKey(effect.id())) {
      return;
    }
    long patience = Duration.ofSeconds(state.config().messageTimeoutSeconds()).toNanos();
    Debt debt = new Debt(effect.id(), arose, now, now + patience);
    effects.put(effect.id(), debt);
    timers.add(debt);
  }

  /** It is settled. */
  public void forget(EffectId id) {
    Debt debt = effects.remove(id);
    if (debt != null) {
      timers.remove(debt);
    }
  }

  public Set<EffectId> known() {
    return LargeSets.copyOf(effects.keySet());
  }

  public int owed() {
    return effects.size();
  }

  public int underWay() {
    return underWay;
  }

  public int work(ClusterState state, long now) {
    int done = 0;
    ports = null;
    while (!timers.isEmpty() && timers.peek().dueNanos - now <= 0 && underWay < MAX_UNDER_WAY) {
      Debt debt = timers.poll();
      Effect effect = state.effects().get(debt.id).orElse(null);
      if (effect != null && effects.get(debt.id) == debt) {
        guard.run(debt.id, () -> pay(state, effect, debt));
        done++;
      }
    }
    return done + report();
  }

  private void pay(ClusterState state, Effect effect, Debt debt) {
    Job job = state.jobs().get(effect.jobId()).orElse(null);
    Release release = Release.of(effect.protocolVersion()).orElse(null);
    boolean grant = effect.kind() == EffectKind.GRANT_ALLOCATION;
    if (release == null || (grant && !isHeld(effect, job))) {
      tell(debt, false);
      return;
    }
    boolean late = !debt.neverTaken || debt.tried;
    if (late && job != null && portsOf(state).isAnothers(effect.host(), effect.port(), job)) {
      took(
          debt, effect, new SendFailure(SendFailure.Reason.REFUSED, "another client has the port"));
      return;
    }
    Message message = ClientMessages.of(state, effect, job, release);
    debt.tried = true;
    underWay++;
    channel.send(
        effect.host(),
        effect.port(),
        release,
        message,
        effect.userId(),
        grant,
        outcome -> submitter.post(() -> told(debt, effect, outcome)));
  }

  /** Gathered once for all effects that are due together. */
  private ClientPorts portsOf(ClusterState state) {
    if (ports == null) {
      ports = ClientPorts.of(state, quarantine);
    }
    return ports;
  }

  private static boolean isHeld(Effect effect, Job job) {
    return job != null && job.restartCount() == effect.restartCount() && JobLifecycle.isActive(job);
  }

  private void told(Debt debt, Effect effect, SendOutcome outcome) {
    underWay--;
    if (effects.get(debt.id) == debt) {
      guard.run(debt.id, () -> took(debt, effect, outcome));
    }
  }

  private void took(Debt debt, Effect effect, SendOutcome outcome) {
    if (!(outcome instanceof SendFailure failure)) {
      tell(debt, false);
      return;
    }
    LOG.debug("{} of job {}: {}", effect.kind(), effect.jobId(), failure);
    boolean grant = effect.kind() == EffectKind.GRANT_ALLOCATION;
    boolean nobody = failure.reason() == SendFailure.Reason.REFUSED;
    debt.neverTaken &= nobody || !failure.reason().mayHaveArrived();
    boolean hopeless =
        failure.reason().mayHaveArrived()
            || failure.reason() == SendFailure.Reason.NOT_ENCODABLE
            // a client closes its port when it has the grant, and listens until then
            || (nobody && !(grant && debt.neverTaken));
    long now = time.monotonicNanos();
    if (!hopeless && debt.giveUpNanos - now > 0) {
      debt.dueNanos = now + AGAIN_NANOS;
      timers.add(debt);
    } else if (grant && debt.neverTaken && (nobody || isOutOfReach(effect, failure))) {
      LOG.warn("job {}: no client is waiting for its allocation; ending the job", effect.jobId());
      tell(debt, true);
    } else if (nobody && effect.kind() == EffectKind.CLIENT_STEP_MISSING) {
      LOG.warn(
          "job {}: {} does not know step {}, and its srun is gone",
          effect.jobId(),
          effect.text(),
          effect.stepId());
      tell(debt, true);
    } else {
      tell(debt, false);
    }
  }

  /**
   * The client's host is off or cut off. If the client lives, it would wait for ever too. A step
   * shows that somebody has found the allocation without the grant.
   */
  private boolean isOutOfReach(Effect grant, SendFailure failure) {
    ClusterState state = log.state();
    return failure.reason() == SendFailure.Reason.UNREACHABLE
        && state.jobs().get(grant.jobId()).stream()
            .flatMap(job -> HetGroups.withOthers(state, job).stream())
            .allMatch(job -> job.nextStepId() == 0);
  }

  private void tell(Debt debt, boolean gone) {
    settled.add(new Settled(debt.id, gone));
  }

  private int report() {
    if (settled.isEmpty() || time.monotonicNanos() - reportNanos < 0) {
      return 0;
    }
    List<Settled> all = settled;
    settled = new ArrayList<>();
    submitter.submitAll(
        all,
        Settled::id,
        this::command,
        (part, committed) -> {
          if (!committed) {
            reportNanos = time.monotonicNanos() + AGAIN_NANOS;
            part.stream().filter(one -> effects.containsKey(one.id())).forEach(settled::add);
          }
        },
        (one, why) -> guard.failed(one.id(), why));
    return 1;
  }

  private Command command(List<Settled> part) {
    return ClientsTold.builder()
        .time(log.now())
        .effects(part.stream().filter(one -> !one.gone()).map(Settled::id).toList())
        .gone(part.stream().filter(Settled::gone).map(Settled::id).toList())
        .build();
  }
}

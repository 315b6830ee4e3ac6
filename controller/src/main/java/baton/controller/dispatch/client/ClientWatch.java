package baton.controller.dispatch.client;

import baton.controller.clock.TimeSource;
import baton.controller.clock.WakeSignal;
import baton.controller.clock.Worker;
import baton.controller.command.ClientsSeen;
import baton.controller.fault.Quarantine;
import baton.controller.journal.ClusterLog;
import baton.controller.journal.Submitter;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.rules.job.JobLifecycle;
import baton.protocol.message.MessageType;
import baton.protocol.net.client.SendFailure;
import baton.protocol.net.client.SendOutcome;
import baton.protocol.net.frame.Message;
import baton.protocol.type.JobId;
import baton.protocol.type.Release;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Where InactiveLimit is set, pings the sruns and sallocs of running allocations, on the leader
 * alone, and tells the log which of them are there. Every third of the limit, as slurmctld does;
 * who was heard of late is left in peace. Those who went away while there was no controller are
 * looked for in any case ({@link LostClients}).
 */
public final class ClientWatch implements Worker {
  private static final String TASK = "pinging the client of job";
  private static final long ASKED_AGAIN_NANOS = Duration.ofSeconds(2).toNanos();
  private static final long REPORT_NANOS = Duration.ofSeconds(1).toNanos();

  private final ClusterLog log;
  private final ClientChannel channel;
  private final TimeSource time;
  private final Quarantine quarantine;
  private final Submitter submitter;
  private final LostClients lostClients;
  private boolean leading;
  private List<JobId> seen = new ArrayList<>();
  private int roundLimitSeconds;
  private long roundNanos;
  private long reportNanos;

  public ClientWatch(
      ClusterLog log,
      ClientChannel channel,
      TimeSource time,
      WakeSignal wakeSignal,
      Quarantine quarantine) {
    this.log = log;
    this.channel = new GuardedClientChannel(channel, quarantine);
    this.time = time;
    this.quarantine = quarantine;
    this.submitter = new Submitter(log, wakeSignal);
    this.lostClients = new LostClients(log, this.channel, time, submitter, quarantine);
    this.roundNanos = time.monotonicNanos();
    this.reportNanos = roundNanos;
  }

  @Override
  public String roleName() {
    return "client-watch";
  }

  @Override
  public int doWork() {
    int done = submitter.takeUp();
    if (!log.isLeader()) {
      leading = false;
      seen.clear();
      return done;
    }
    if (!leading) {
      leading = true;
      lostClients.begin();
      forgiveSilence(log.state());
    }
    done += lostClients.work();
    long now = time.monotonicNanos();
    if (!seen.isEmpty() && now - reportNanos >= 0) {
      reportNanos = now + REPORT_NANOS;
      report();
      done++;
    }
    ClusterState state = log.state();
    int limitSeconds = state.config().inactiveLimitSeconds();
    if (limitSeconds != 0 && (now - roundNanos >= 0 || limitSeconds != roundLimitSeconds)) {
      roundLimitSeconds = limitSeconds;
      roundNanos = now + Duration.ofSeconds(Math.max(1, limitSeconds / 3)).toNanos();
      done += round(state, limitSeconds);
    }
    return done;
  }

  /** Without a leader, no client was pinged and none could show itself by making a step. */
  private void forgiveSilence(ClusterState state) {
    if (state.config().inactiveLimitSeconds() == 0) {
      return;
    }
    Instant now = log.now();
    quarantine.each(
        TASK,
        state.jobs().values(),
        Job::id,
        job -> {
          if (isSilent(job, now)) {
            seen.add(job.id());
          }
        });
  }

  private int round(ClusterState state, int limitSeconds) {
    long grace = limitSeconds / 3 - state.config().messageTimeoutSeconds() - 1L;
    Instant old = log.now().minusSeconds(Math.max(0, grace));
    int[] pinged = new int[1];
    quarantine.each(
        TASK,
        state.jobs().values(),
        Job::id,
        job -> {
          if (isSilent(job, old)) {
            pinged[0] += ping(job) ? 1 : 0;
          }
        });
    return pinged[0];
  }

  private static boolean isSilent(Job job, Instant old) {
    JobRequest request = job.request();
    return JobLifecycle.isRunning(job)
        && request.otherPort() != 0
        && request.responseHost() != null
        && job.clientSeen() != null
        && !job.clientSeen().isAfter(old);
  }

  /** False where its client speaks a release that nobody knows. */
  private boolean ping(Job job) {
    JobRequest request = job.request();
    Optional<Release> release = Release.of(request.submitProtocolVersion());
    release.ifPresent(spoken ->
        channel.send(
            request.responseHost(),
            request.otherPort(),
            spoken,
            Message.empty(MessageType.SRUN_PING),
            request.userId(),
            true,
            outcome -> submitter.post(() -> told(job.id(), outcome))));
    return release.isPresent();
  }

  private void told(JobId id, SendOutcome outcome) {
    // one that took the ping and closed is there, whatever it thinks of pings
    if (!(outcome instanceof SendFailure failure)
        || failure.reason() == SendFailure.Reason.CLOSED) {
      seen.add(id);
    } else if (failure.reason().isOfTheSender()) {
      // it was not asked, and a round may be a third of InactiveLimit away
      roundNanos = time.monotonicNanos() + ASKED_AGAIN_NANOS;
    }
  }

  private void report() {
    List<JobId> all = seen;
    seen = new ArrayList<>();
    // if it is not committed, the next round says the same
    submitter.submitAll(
        all,
        id -> id,
        part -> ClientsSeen.builder().time(log.now()).jobs(part).build(),
        (part, committed) -> {},
        (id, why) -> quarantine.failed(TASK, id, null, why));
  }
}

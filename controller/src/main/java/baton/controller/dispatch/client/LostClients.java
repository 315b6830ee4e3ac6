package baton.controller.dispatch.client;

import baton.controller.clock.TimeSource;
import baton.controller.command.ClientsGone;
import baton.controller.fault.Quarantine;
import baton.controller.journal.ClusterLog;
import baton.controller.journal.LostControllers;
import baton.controller.journal.Submitter;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobLifecycle;
import baton.protocol.message.MessageType;
import baton.protocol.net.client.SendFailure;
import baton.protocol.net.client.SendOutcome;
import baton.protocol.net.frame.Message;
import baton.protocol.type.JobId;
import baton.protocol.type.Release;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Looks for the allocations whose srun or salloc went away while no controller listened: one that
 * died between the commit and its answer, or was dead when the client wanted to give its allocation
 * back. Such an allocation is of no use to anybody and would hold its nodes until its time limit.
 *
 * <p>A new leader pings the clients of all allocations that it finds, also of those that wait for
 * their start, once they have it. So does a leader that has lost a follower. One is taken for gone
 * only if its port is closed for longer than a client tries to reach a controller, no step of the
 * job is there, and others on the same host were reached (else it may be a firewall that refuses);
 * and never where the user asked for an allocation without a client (salloc --no-shell). For the
 * thread of the client watch alone.
 */
final class LostClients {
  private static final int MAX_UNDER_WAY = 256;
  private static final long ROUND_NANOS = Duration.ofSeconds(4).toNanos();
  private static final long LATER_ROUND_NANOS = Duration.ofSeconds(30).toNanos();
  private static final int QUICK_ROUNDS = 10;
  private static final String TASK = "looking for the client of job";

  /** An allocation whose client has not answered this leader. */
  private static final class Suspect {
    private boolean underWay;
    private boolean refuses;
    private long refusedSinceNanos;
  }

  private final ClusterLog log;
  private final ClientChannel channel;
  private final TimeSource time;
  private final Submitter submitter;
  private final Quarantine quarantine;
  private final LostControllers lostControllers;
  private final Map<JobId, Suspect> suspects = new TreeMap<>();
  private final Set<String> reached = new HashSet<>();
  private int rounds;
  private int underWay;
  private long roundNanos;

  LostClients(
      ClusterLog log,
      ClientChannel channel,
      TimeSource time,
      Submitter submitter,
      Quarantine quarantine) {
    this.log = log;
    this.channel = channel;
    this.time = time;
    this.submitter = submitter;
    this.quarantine = quarantine;
    this.lostControllers = new LostControllers(log);
  }

  /** This controller leads from now on. */
  void begin() {
    suspects.clear();
    lostControllers.forget();
    suspectAll();
  }

  private void suspectAll() {
    // a firewall may have come since the last search
    reached.clear();
    rounds = 0;
    roundNanos = time.monotonicNanos();
    quarantine.each(
        TASK,
        log.state().jobs().values(),
        Job::id,
        job -> {
          if (isAllocation(job)) {
            suspects.computeIfAbsent(job.id(), _ -> new Suspect());
          }
        });
  }

  private static boolean isAllocation(Job job) {
    JobRequest request = job.request();
    return !request.batch()
        && !JobLifecycle.isFinished(job)
        && !HetGroups.isComponent(job)
        && request.otherPort() != 0
        && request.responseHost() != null
        && endsWithItsClient(job);
  }

  /**
   * As the command line says; getopt takes any beginning of an option that is not ambiguous. A
   * shell outlives a salloc that is killed, and may go on making steps: once it has made one, its
   * allocation is left alone.
   */
  private static boolean endsWithItsClient(Job job) {
    String line = job.request().submitLine();
    if (line == null) {
      return false;
    }
    String program = line.split(" ", 2)[0];
    boolean unused = program.endsWith("salloc") && job.nextStepId() == 0 && !job.hasStepManager();
    return program.endsWith("srun") || (unused && !line.contains("--no-s"));
  }

  int work() {
    // until then, a client that was cut off may still wait for its answer and take a ping
    if (lostControllers.isSearchDue(time.monotonicNanos(), patience(log.state()))) {
      suspectAll();
    }
    long now = time.monotonicNanos();
    if (suspects.isEmpty() || now - roundNanos < 0) {
      return 0;
    }
    roundNanos = now + (rounds < QUICK_ROUNDS ? ROUND_NANOS : LATER_ROUND_NANOS);
    rounds++;
    ClusterState state = log.state();
    report(state, now);
    ClientPorts ports = ClientPorts.of(state, quarantine);
    int before = underWay;
    quarantine.each(
        TASK,
        List.copyOf(suspects.keySet()),
        id -> id,
        id -> {
          Job job = state.jobs().get(id).orElse(null);
          if (job == null || !isAllocation(job)) {
            suspects.remove(id);
          } else if (JobLifecycle.isRunning(job)) {
            look(job, suspects.get(id), ports);
          }
        });
    return underWay - before;
  }

  private void look(Job job, Suspect suspect, ClientPorts ports) {
    int port = job.request().otherPort();
    if (ports.isPerhapsOfStep(port) || suspect.underWay || underWay >= MAX_UNDER_WAY) {
      return;
    }
    if (ports.isAnothers(job.request().responseHost(), port, job)) {
      refused(suspect);
      return;
    }
    ping(job, suspect);
  }

  private void ping(Job job, Suspect suspect) {
    JobRequest request = job.request();
    Optional<Release> release = Release.of(request.submitProtocolVersion());
    if (release.isEmpty()) {
      suspects.remove(job.id());
      return;
    }
    channel.send(
        request.responseHost(),
        request.otherPort(),
        release.get(),
        Message.empty(MessageType.SRUN_PING),
        request.userId(),
        true,
        outcome -> submitter.post(() -> told(job.id(), suspect, request.responseHost(), outcome)));
    // the answer is taken up later, on this thread
    suspect.underWay = true;
    underWay++;
  }

  private void told(JobId id, Suspect suspect, String host, SendOutcome outcome) {
    suspect.underWay = false;
    underWay--;
    if (!(outcome instanceof SendFailure failure)) {
      reached.add(host);
      suspects.remove(id, suspect);
    } else if (failure.reason() != SendFailure.Reason.REFUSED) {
      // a fault on this side is told as CLOSED too: that says nothing of the client
      suspect.refuses = false;
    } else {
      refused(suspect);
    }
  }

  private void refused(Suspect suspect) {
    if (!suspect.refuses) {
      suspect.refuses = true;
      suspect.refusedSinceNanos = time.monotonicNanos();
    }
  }

  /** What a client tries to reach a controller for, and a round. */
  private static Duration patience(ClusterState state) {
    return Duration.ofSeconds(state.config().messageTimeoutSeconds()).plusNanos(ROUND_NANOS);
  }

  private void report(ClusterState state, long now) {
    long patience = patience(state).toNanos();
    List<JobId> gone = new ArrayList<>();
    suspects.forEach((id, suspect) -> {
      Job job = state.jobs().get(id).orElse(null);
      if (job == null || !JobLifecycle.isRunning(job) || !state.stepsOf(id).isEmpty()) {
        suspect.refuses = false;
      } else if (suspect.refuses
          && now - suspect.refusedSinceNanos >= patience
          && reached.contains(job.request().responseHost())
          && !quarantine.holds(TASK, id, id)) {
        gone.add(id);
      }
    });
    if (!gone.isEmpty()) {
      // if it is not committed, the next round says the same
      submitter.submitAll(
          gone,
          id -> id,
          part -> ClientsGone.builder().time(log.now()).jobs(part).build(),
          (part, committed) -> {},
          (id, why) -> quarantine.failed(TASK, id, id, why));
    }
  }
}

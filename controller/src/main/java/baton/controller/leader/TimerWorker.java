package baton.controller.leader;

import baton.controller.apply.Deadlines;
import baton.controller.apply.accrue.AccrueTurns;
import baton.controller.apply.job.CronJobs;
import baton.controller.apply.node.NodePower;
import baton.controller.apply.node.Reboots;
import baton.controller.apply.reservation.ReservationTimes;
import baton.controller.apply.step.Steps;
import baton.controller.clock.PauseWatch;
import baton.controller.clock.TimeSource;
import baton.controller.clock.WakeSignal;
import baton.controller.clock.Worker;
import baton.controller.command.Command;
import baton.controller.command.CronStart;
import baton.controller.command.CronStarts;
import baton.controller.command.Occurrence;
import baton.controller.command.RepeatReservations;
import baton.controller.command.ResetUsage;
import baton.controller.command.TimePassed;
import baton.controller.fault.Quarantine;
import baton.controller.journal.ClusterLog;
import baton.controller.journal.Submitter;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.Node;
import baton.controller.model.Reservation;
import baton.controller.model.StepKey;
import baton.controller.model.flag.NodeFlag;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.limit.MinutesWatch;
import baton.controller.rules.node.NodeLifecycle;
import baton.controller.rules.reservation.Reservations;
import baton.controller.rules.share.UsagePeriod;
import baton.protocol.type.JobId;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Tells the log that time has passed, on the leader alone and only when something falls due by it:
 * limits, warnings, deadlines, silent nodes, records that are old enough to be forgotten. And when
 * the jobs of scrontab that have ended run next, and when reservations come again: that depends on
 * the time zone, which is a fact of a host and no part of the state.
 */
public final class TimerWorker implements Worker {
  private static final String TASK = "running the timer for";
  private static final String REPEATING = "repeating reservation";
  private static final String CRON = "computing the next run of job";
  private static final long ROUND_NANOS = Duration.ofSeconds(1).toNanos();

  /** For nodes and clients to answer again, once this controller can ask them. */
  private static final long ANSWERS_NANOS = Duration.ofSeconds(15).toNanos();

  /** A round that is so late shows a stall, which has also delayed the power programs. */
  private static final long STALL_NANOS = Duration.ofSeconds(5).toNanos();

  /** A stall that is longer may have used up most of a timeout, so it always counts. */
  private static final long LONG_STALL_NANOS = Duration.ofSeconds(30).toNanos();

  private static final long IN_MOTION =
      NodeFlag.POWERING_UP.bit() | NodeFlag.POWERING_DOWN.bit() | NodeFlag.REBOOT_ISSUED.bit();

  /** Of one command. */
  private static final int MAX_STARTS = 1000;

  /** Ended jobs of one command; the others are forgotten a second later. */
  private static final int MAX_FORGOTTEN = 10_000;

  private final ClusterLog log;
  private final TimeSource time;
  private final ZoneId zone;
  private final Quarantine quarantine;
  private final Submitter submitter;
  private final MinutesWatch minutes = new MinutesWatch();
  private final PauseWatch pauses;
  private boolean leading;
  private int underWay;
  private long roundNanos;
  private volatile boolean cutOff;
  private volatile Predicate<Node> mayBeHealthy = node -> false;
  private long heldUntilNanos;

  /** The end of the last election, takeover, pause, stall or time without munged. */
  private Instant listeningSince;

  /** When this leader began, and repeated the power programs that were pending. */
  private Instant ledSince;

  /** {@code zone} is whose wall clock crontabs mean. */
  public TimerWorker(
      ClusterLog log, TimeSource time, ZoneId zone, WakeSignal wakeSignal, Quarantine quarantine) {
    this.log = log;
    this.time = time;
    this.zone = zone;
    this.quarantine = quarantine;
    this.submitter = new Submitter(log, wakeSignal);
    this.pauses = new PauseWatch(time);
    this.roundNanos = time.monotonicNanos();
    this.heldUntilNanos = roundNanos;
  }

  /**
   * Says whether this controller can reach nobody, as when its munged is away. No limit or timeout
   * falls due meanwhile: nodes and clients would count as silent, and their jobs would be ended.
   * Any thread.
   */
  public void cutOff(boolean is) {
    cutOff = is;
  }

  /** Postpones limits and timeouts while a node that matches would be set DOWN. Any thread. */
  public void waitFor(Predicate<Node> mayBeHealthy) {
    this.mayBeHealthy = mayBeHealthy;
  }

  /** Returns whether this process has just stood still for long. Any thread. */
  public boolean isRecoveringFromPause() {
    return pauses.isRecovering();
  }

  @Override
  public String roleName() {
    return "clock";
  }

  @Override
  public int doWork() {
    int done = submitter.takeUp();
    long now = time.monotonicNanos();
    boolean recovering = pauses.isRecovering();
    boolean led = leading;
    leading = log.isLeader();
    if (leading && !led) {
      ledSince = log.now();
    }
    if (leading && (!led || cutOff || recovering)) {
      listeningSince = log.now();
    }
    if (cutOff || (leading && !led && mustAskFirst(log.state()))) {
      heldUntilNanos = now + ANSWERS_NANOS;
    }
    if (!leading || underWay > 0 || now - roundNanos < 0) {
      return done;
    }
    Instant instant = log.now();
    long lateNanos = now - roundNanos;
    if (lateNanos > LONG_STALL_NANOS
        || (lateNanos > STALL_NANOS
            && restartsTimeouts(log.state(), instant.minusNanos(lateNanos + STALL_NANOS)))) {
      listeningSince = instant;
    }
    roundNanos = now + ROUND_NANOS;
    int before = underWay;
    if (!recovering && now - heldUntilNanos >= 0) {
      attempt("limits and deadlines", () -> passTime(log.state(), instant));
    }
    attempt("crontabs", () -> startCron(log.state(), instant));
    attempt("reservations", () -> repeatReservations(log.state(), instant));
    attempt("the usage reset", () -> resetUsage(log.state(), instant));
    return done + underWay - before;
  }

  /**
   * Whether a short stall restarts the timeouts of boots and power-downs. If each did, stalls that
   * recur would let none of them end. So the nodes of the last restart finish first, unless this
   * stall may have delayed a SuspendProgram.
   *
   * @param began a time shortly before the stall
   */
  private boolean restartsTimeouts(ClusterState state, Instant began) {
    List<Node> waiting =
        state.nodes().values().stream()
            .filter(node -> node.powerTime() != null && NodeLifecycle.hasAny(node, IN_MOTION))
            .toList();
    return waiting.stream().noneMatch(node -> node.powerTime().isBefore(listeningSince))
        || waiting.stream()
            .filter(node -> NodeLifecycle.has(node, NodeFlag.POWERING_DOWN))
            .anyMatch(node -> node.powerTime().isAfter(began) || ledSince.isAfter(began));
  }

  /** Without a leader, nobody pinged silent nodes or the clients that InactiveLimit is about. */
  private boolean mustAskFirst(ClusterState state) {
    return state.config().inactiveLimitSeconds() != 0
        || isNodeDue(state, log.now().plusNanos(ANSWERS_NANOS));
  }

  /** One kind of thing that time brings; the others are looked at whatever becomes of it. */
  private void attempt(String what, Runnable look) {
    quarantine.attempt(TASK, what, null, look);
  }

  /**
   * Submits a command.
   *
   * @param failed told if a bug keeps it from being carried out: it is not said again at once
   */
  private void submit(Command command, Consumer<Throwable> failed) {
    underWay++;
    submitter.submit(
        command,
        committed -> underWay--,
        why -> {
          underWay--;
          failed.accept(why);
        });
  }

  private Consumer<Throwable> failing(String what) {
    return why -> quarantine.failed(TASK, what, null, why);
  }

  private void passTime(ClusterState state, Instant now) {
    // Apply may use a slightly later time than the command's.
    Instant soon = now.plusNanos(ANSWERS_NANOS);
    if (isAny(
        "node",
        state.timedNodes(),
        Node::name,
        node -> Deadlines.isDue(state.config(), node, soon) && mayBeHealthy.test(node))) {
      return;
    }
    boolean spent = isPerhapsDue("TRES-minute limits", () -> minutes.areSpent(state, now));
    List<JobId> due = dueJobs(state, now);
    attempt("accrue limits", () -> due.addAll(AccrueTurns.findDue(state, now)));
    boolean concernsOthers =
        isStepDue(state, now)
            || isPerhapsDue("dependencies", () -> Deadlines.isDependencyDue(state, now));
    if (spent || concernsOthers || !due.isEmpty() || isDue(state, now)) {
      // the search for due jobs is done here, so that the writer's thread need not repeat it
      submit(
          TimePassed.builder()
              .time(now)
              .limitsHold(!spent)
              .namesJobs(!concernsOthers)
              .dueJobs(due)
              .listeningSince(listeningSince)
              .build(),
          failing("limits and deadlines"));
    }
  }

  private void resetUsage(ClusterState state, Instant now) {
    Instant reset = UsagePeriod.over(state, now, zone);
    if (reset != null) {
      submit(ResetUsage.builder().time(now).since(reset).build(), failing("the usage reset"));
    }
  }

  private void repeatReservations(ClusterState state, Instant now) {
    List<Occurrence> occurrences = new ArrayList<>();
    quarantine.each(
        REPEATING,
        state.reservations().values(),
        Reservation::name,
        reservation -> {
          if (ReservationTimes.isRepeatDue(reservation, now)) {
            Reservations.Span next = Reservations.next(reservation, now, zone);
            occurrences.add(
                Occurrence.builder()
                    .reservationId(reservation.id())
                    .start(next.start())
                    .end(next.end())
                    .build());
          }
        });
    submitAll(
        occurrences,
        Occurrence::reservationId,
        part -> RepeatReservations.builder().time(now).occurrences(part).build(),
        (one, why) -> {
          for (Reservation reservation : state.reservations().values()) {
            if (reservation.id() == one.reservationId()) {
              quarantine.failed(REPEATING, reservation.name(), reservation, why);
            }
          }
        });
  }

  private void startCron(ClusterState state, Instant now) {
    List<CronStart> starts = new ArrayList<>();
    quarantine.each(
        CRON,
        state.index().subsets().cron().values(),
        Job::id,
        job -> {
          if (job.cronDue() && starts.size() < MAX_STARTS) {
            CronJobs.nextStart(state, job, now, zone)
                .ifPresent(at ->
                    starts.add(
                        CronStart.builder()
                            .jobId(job.id())
                            .restartCount(job.restartCount())
                            .begin(at)
                            .build()));
          }
        });
    submitAll(
        starts,
        CronStart::jobId,
        part -> CronStarts.builder().time(now).starts(part).build(),
        (one, why) -> quarantine.failed(CRON, one.jobId(), state.jobs().require(one.jobId()), why));
  }

  private <T> void submitAll(
      List<T> all,
      Function<T, ?> subject,
      Function<List<T>, Command> command,
      BiConsumer<T, Throwable> failed) {
    if (!all.isEmpty()) {
      underWay += all.size();
      submitter.submitAll(
          all,
          subject,
          command,
          (part, committed) -> underWay -= part.size(),
          (one, why) -> {
            underWay--;
            failed.accept(one, why);
          });
    }
  }

  private List<JobId> dueJobs(ClusterState state, Instant now) {
    List<JobId> due = new ArrayList<>();
    int ended = 0;
    for (Job job : state.index().subsets().timed().values()) {
      try {
        if (Deadlines.isDue(state, job, now)
            && (!JobLifecycle.isFinished(job) || ended++ < MAX_FORGOTTEN)) {
          due.add(job.id());
        }
      } catch (RuntimeException | StackOverflowError cause) {
        quarantine.failed("checking the timers of job", job.id(), job, cause);
        due.add(job.id()); // the state decides, or it might keep its nodes for ever
      }
    }
    return due;
  }

  private boolean isStepDue(ClusterState state, Instant now) {
    return isAny(
        "step",
        state.steps().values(),
        StepKey::of,
        step -> {
          Job job = state.jobs().get(step.jobId()).orElse(null);
          return job != null && Steps.isDue(state, step, job, now);
        });
  }

  private boolean isDue(ClusterState state, Instant now) {
    return isPerhapsDue("priorities and triggers", () -> Deadlines.isDue(state, now))
        || isNodeDue(state, now)
        || isPerhapsDue("reboots", () -> Reboots.isDue(state, now, listeningSince))
        || isPerhapsDue("active reservations", () -> ReservationTimes.isDue(state, now))
        || isPerhapsDue("power saving", () -> NodePower.isDue(state, now, listeningSince));
  }

  private boolean isNodeDue(ClusterState state, Instant now) {
    return isAny(
        "node", state.timedNodes(), Node::name, node -> Deadlines.isDue(state.config(), node, now));
  }

  /** To say that time has passed when nothing is due does no harm: so does who cannot tell. */
  private boolean isPerhapsDue(String what, BooleanSupplier isDue) {
    try {
      return isDue.getAsBoolean();
    } catch (RuntimeException | StackOverflowError cause) {
      quarantine.failed(TASK, what, null, cause);
      return true;
    }
  }

  /** Whether something is due for any of these. */
  private <T> boolean isAny(
      String kind, Iterable<T> records, Function<T, ?> subject, Predicate<T> isDue) {
    String task = "checking the timers of " + kind;
    for (T record : records) {
      try {
        if (isDue.test(record)) {
          return true;
        }
      } catch (RuntimeException | StackOverflowError cause) {
        quarantine.failed(task, subject.apply(record), record, cause);
      }
    }
    return false;
  }
}

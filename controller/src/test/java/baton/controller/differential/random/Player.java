package baton.controller.differential.random;

import baton.controller.differential.AcceptedDifferences;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.stream.Stream;

/**
 * Plays sessions to two sides in lockstep.
 *
 * <p>Waiting for slurmctld's schedulers after every change would take seconds. Instead, the player
 * continues as soon as both sides agree, and reports a difference only if it lasts.
 */
final class Player {
  static final String SUCCESS = "exit code 0";

  /**
   * slurmctld does not fully undo such an update. The command itself would make rows apply that
   * need an accepted one.
   */
  private static final Step REFUSED_RESERVATION_UPDATE =
      new Step("note refused reservation update");

  private static final List<Integer> POLL_MILLIS = List.of(150, 350, 500, 500, 1000, 1000, 1500);

  /** Baton delays a restarted job's script while another script starts on its node (NodeWatch). */
  private static final int LATE_SCRIPT_MILLIS = 3000;

  /**
   * For such a script, and for what slurmctld does only every five seconds: it sends records, and
   * marks nodes as reserved.
   */
  private static final List<Integer> SLOW_POLL_MILLIS = List.of(500, 1500, 2000, 4000);

  private static final List<Integer> QUERY_POLL_MILLIS = List.of(500, 700, 900, 1100);

  /** Both of slurmctld's schedulers run within this time. */
  private static final int SCHEDULER_MILLIS = 2200;

  /** slurmctld replaces a reservation's unusable nodes, and pings resumed ones, once a second. */
  private static final int BACKGROUND_MILLIS = 1200;

  /**
   * A down node returns when it confirms the end of its jobs. From 23.11, slurmctld reads such
   * responses every two seconds.
   */
  private static final int RESPONSE_MILLIS = 2500;

  /** slurmctld first pings its nodes three to four seconds after its start. */
  private static final int FIRST_PING_MILLIS = 4000;

  /**
   * Some results depend on whether the clock's second has changed: a job's SecsPreSuspend is 0 or
   * not, and a reservation's update overwrites its last record or adds one.
   */
  private static final int NEXT_SECOND_MILLIS = 1000;

  /** slurmctld saves its jobs at most every five seconds, and checks once a second if it may. */
  private static final int STATE_SAVE_MILLIS = 6000;

  enum Pace {
    /** Continues once both sides agree, and does not ask after a step that starts nothing. */
    FAST,
    /** Waits for the schedulers after every change, even if both sides agree. */
    CAREFUL
  }

  /**
   * @param commands how many of the session's commands were compared
   * @param finalOutput the fields that slurmctld's side printed for the session's last step; empty
   *     if that step was not played
   * @param endedByRow whether a listed difference has ended the session
   * @param stepsLeft how many steps came after the one that ended it
   * @param stepsSkipped how many steps named a job that was refused
   * @param unnamedJobs how many accepted jobs had no label, and so no comparison of their states
   */
  record Result(
      int commands,
      List<Finding> findings,
      Optional<List<String>> finalOutput,
      boolean endedByRow,
      int stepsLeft,
      int stepsSkipped,
      int unnamedJobs) {}

  /** slurmctld's side has failed, so the session says nothing about Baton. */
  static final class ReferenceFailedException extends UncheckedIOException {
    private static final long serialVersionUID = 1;

    ReferenceFailedException(IOException cause) {
      super(cause);
    }
  }

  private record Outputs(List<String> expected, List<String> actual) {}

  private interface Action {
    List<String> on(Side side) throws IOException;
  }

  private interface Chore {
    void on(Side side) throws IOException;
  }

  private final Side expected;
  private final Side actual;
  private final AcceptedDifferences accepted;
  private final Executor executor;
  private final IntConsumer sleepMillis;

  Player(
      Side expected,
      Side actual,
      AcceptedDifferences accepted,
      Executor executor,
      IntConsumer sleepMillis) {
    this.expected = expected;
    this.actual = actual;
    this.accepted = accepted;
    this.executor = executor;
    this.sleepMillis = sleepMillis;
  }

  /**
   * Skips steps that name a refused job. Stops once the two states have diverged.
   *
   * @throws UncheckedIOException if a cluster fails
   */
  Result play(Session session, Pace pace) {
    return play(session, pace, finding -> {});
  }

  /** The same, and reports each finding at once, so that a later failure does not lose it. */
  Result play(Session session, Pace pace, Consumer<Finding> listener) {
    forBoth(side -> side.prepare(session));
    Result result = new Run(session, pace, listener).play();
    // The errors of a broken cluster would repeat like a difference, and those of two would agree.
    forBoth(Side::checkHealth);
    return result;
  }

  /** One playing of a session. */
  private final class Run {
    private final Session session;
    private final Pace pace;
    private final Consumer<Finding> listener;
    private final List<Step> played = new ArrayList<>();

    /** The steps that have left a trace. A refused command about a job may have changed it. */
    private final List<Step> effective = new ArrayList<>();

    private final List<Finding> findings = new ArrayList<>();
    private List<String> lastOutput = List.of();
    private List<String> lastQueue = List.of();
    private boolean endedByRow;
    private int unnamedJobs;

    Run(Session session, Pace pace, Consumer<Finding> listener) {
      this.session = session;
      this.pace = pace;
      this.listener = listener;
    }

    private void found(Finding finding) {
      findings.add(finding);
      listener.accept(finding);
    }

    Result play() {
      int position = 0;
      boolean continues = true;
      Optional<List<String>> finalOutput = Optional.empty();
      for (; continues && position < session.steps().size(); position++) {
        Step step = session.steps().get(position);
        if (expected.jobs().containsAll(step.jobs())) {
          played.add(step);
          int earlierFindings = findings.size();
          continues = play(step) && !endedByRow;
          if (position == session.steps().size() - 1) {
            finalOutput = Optional.of(Fields.of(lastOutput));
            if (continues && findings.size() == earlierFindings) {
              checkForLateEffects(step);
            }
          }
        }
      }
      int commands = (int) played.stream().filter(step -> !step.isEvent()).count();
      return new Result(
          commands,
          findings,
          finalOutput,
          endedByRow,
          session.steps().size() - position,
          position - played.size(),
          unnamedJobs);
    }

    /**
     * A job that dies at its launch first runs on both sides. A generated session sees that in its
     * later steps, but a replay may have none.
     */
    private void checkForLateEffects(Step last) {
      if (expected.jobs().isEmpty() || (pace == Pace.FAST && !last.equals(JobStates.QUERY))) {
        return;
      }
      sleepMillis.accept(SCHEDULER_MILLIS);
      if (last.equals(JobStates.QUERY)) {
        awaitAgreement(played, Pace.FAST);
      } else if (last.isQuery()) {
        query(last);
      } else {
        awaitAgreement(append(played, JobStates.QUERY), Pace.FAST);
      }
    }

    /** Returns whether the session can continue. */
    private boolean play(Step step) {
      if (step.equals(JobStates.QUERY)) {
        return awaitAgreement(played, Pace.CAREFUL);
      }
      if (step.isQuery()) {
        int earlierFindings = findings.size();
        query(step);
        // Later queries would mostly show the same fault, and each verdict takes many minutes.
        return findings.size() == earlierFindings || !session.letsTimersExpire();
      }
      if (step.suspendsJobs() || (step.updatesReservation() && session.hasAccounting())) {
        sleepMillis.accept(NEXT_SECOND_MILLIS);
      }
      if (step.reconfigures() && mayReuseJobId()) {
        sleepMillis.accept(STATE_SAVE_MILLIS);
      }
      Outputs outputs = run(step);
      compare(played, outputs).ifPresent(this::found);
      boolean succeeded = outputs.expected().contains(SUCCESS);
      unnamedJobs += succeeded && step.leavesUnnamedJob() ? 1 : 0;
      if (succeeded || !step.isAboutNoJob() || step.updatesJobsByName()) {
        effective.add(step);
        if (!succeeded) {
          effective.add(step.refusedWith(outputs.expected()));
        }
      } else if (step.updatesReservation()) {
        effective.add(REFUSED_RESERVATION_UPDATE);
      }
      if (endedByRow
          || succeeded != outputs.actual().contains(SUCCESS)
          || !expected.jobs().equals(actual.jobs())) {
        return diverged();
      }
      if (succeeded && step.setsNodesDown() && session.returnsDownNodes()) {
        sleepMillis.accept(RESPONSE_MILLIS);
      }
      if (step.restartsController()
          && session.returnsDownNodes()
          && effective.stream().anyMatch(Step::setsNodesDown)) {
        sleepMillis.accept(FIRST_PING_MILLIS + RESPONSE_MILLIS);
      }
      if (succeeded
          && step.setsNodeState()
          && (step.resumesNodes() || effective.stream().anyMatch(Step::reservesCountOfNodes))) {
        sleepMillis.accept(BACKGROUND_MILLIS);
      }
      if (wasRefused(step)
          || session.letsTimersExpire()
          || expected.jobs().isEmpty()
          || (pace == Pace.FAST && step.startsNothing(succeeded))) {
        return true;
      }
      boolean agree = awaitAgreement(append(played, JobStates.QUERY), pace);
      lastOutput = outputs.expected();
      return agree;
    }

    /**
     * A reconfigured slurmctld 22.05 continues at the job id in its saved state. If that is old, a
     * later job gets an id that a refusal or a test has used up, and sorts before earlier jobs.
     */
    private boolean mayReuseJobId() {
      return expected.release().equals("22.05")
          && played.stream().anyMatch(step -> step.submitsUnnamedJob() || wasRefused(step));
    }

    private boolean wasRefused(Step submission) {
      return submission.label().filter(label -> !expected.jobs().contains(label)).isPresent();
    }

    /** If no finding tells why the states have diverged, rows have accepted it. */
    private boolean diverged() {
      endedByRow |=
          findings.isEmpty() || findings.getLast().session().steps().size() < played.size();
      return false;
    }

    private void query(Step step) {
      Outputs outputs = run(step);
      Optional<Finding> finding = compare(played, outputs);
      boolean hasWaited = finding.isPresent();
      boolean isSlow =
          step.program().matches("sacct.*|sreport|programs/show-(processes|runs|sizes)")
              || (step.showsNodes() && effective.stream().anyMatch(Step::changesReservation));
      for (int millis : isSlow ? SLOW_POLL_MILLIS : QUERY_POLL_MILLIS) {
        if (finding.isPresent()) {
          sleepMillis.accept(millis);
          outputs = run(step);
          finding = compare(played, outputs);
        }
      }
      if (hasWaited && !lastQueue.isEmpty()) {
        // slurmctld may have set reasons meanwhile, which rows need for this and the next command.
        lastQueue = onBoth(side -> side.run(JobStates.QUERY)).expected();
        if (finding.isPresent()) {
          finding = compare(played, outputs);
        }
      }
      finding.ifPresent(this::found);
    }

    private boolean awaitAgreement(List<Step> steps, Pace wait) {
      boolean agreedBefore = false;
      for (int poll = 0; ; poll++) {
        Outputs outputs = run(JobStates.QUERY);
        lastQueue = outputs.expected();
        JobStates theirs = new JobStates(outputs.expected());
        JobStates ours = new JobStates(outputs.actual());
        boolean isLast = poll == POLL_MILLIS.size();
        boolean agree =
            theirs.agreesWith(ours) && (isLast || !(theirs.isInProgress() || ours.isInProgress()));
        boolean mayChange = ours.hasJobThatMayStart() || theirs.hasJobThatMayStart();
        if (agree && (isLast || agreedBefore || !mayChange)) {
          noteUnfitJobs(theirs);
          return true;
        }
        if (isLast) {
          compare(steps, new Outputs(theirs.disputedBy(ours), ours.disputedBy(theirs)))
              .ifPresent(this::found);
          return diverged();
        }
        if (!agree && poll == POLL_MILLIS.size() - 1 && ours.runsShortScript()) {
          sleepMillis.accept(LATE_SCRIPT_MILLIS);
        }
        int confirmMillis = wait == Pace.CAREFUL ? SCHEDULER_MILLIS : POLL_MILLIS.get(0);
        sleepMillis.accept(agree ? confirmMillis : POLL_MILLIS.get(poll));
        agreedBefore = agree;
      }
    }

    /** slurmctld may later drop that reason by itself, and no command then shows the cause. */
    private void noteUnfitJobs(JobStates theirs) {
      theirs
          .unfitJobs()
          .map(job -> new Step("note unfit " + job))
          .filter(note -> !effective.contains(note))
          .forEachOrdered(effective::add);
    }

    private Optional<Finding> compare(List<Step> steps, Outputs outputs) {
      Session sofar = session.withSteps(steps);
      Comparison.Outcome outcome =
          new Comparison(
                  accepted,
                  sofar,
                  session.withSteps(append(effective, sofar.last())),
                  lastOutput,
                  lastQueue)
              .of(outputs.expected(), outputs.actual());
      endedByRow = outcome.endsSession();
      return outcome.finding();
    }

    private Outputs run(Step step) {
      Outputs outputs = onBoth(side -> side.run(step));
      lastOutput = outputs.expected();
      return outputs;
    }
  }

  private static List<Step> append(List<Step> steps, Step last) {
    return Stream.concat(steps.stream(), Stream.of(last)).toList();
  }

  private void forBoth(Chore chore) {
    var _ =
        onBoth(side -> {
          chore.on(side);
          return List.of();
        });
  }

  private Outputs onBoth(Action action) {
    CompletableFuture<List<String>> theirs = start(action, expected);
    CompletableFuture<List<String>> ours = start(action, actual);
    try {
      return theirs.thenCombine(ours, Outputs::new).join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof UncheckedIOException failure ? failure : e;
    }
  }

  private CompletableFuture<List<String>> start(Action action, Side side) {
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            return action.on(side);
          } catch (IOException e) {
            throw side.equals(expected)
                ? new ReferenceFailedException(e)
                : new UncheckedIOException(e);
          }
        },
        executor);
  }
}

package baton.controller.differential.random;

import baton.controller.differential.AcceptedDifferences;
import baton.controller.differential.Difference;
import baton.controller.differential.Played;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.IntConsumer;
import java.util.function.Predicate;

/**
 * Plays sessions to two sides in lockstep.
 *
 * <p>Waiting for slurmctld's schedulers after every change would take seconds. Instead, the player
 * continues as soon as both sides agree, and reports a difference only if it lasts.
 */
final class Player {
  static final String SUCCESS = "exit code 0";

  private static final List<Integer> POLL_MILLIS = List.of(150, 350, 500, 500, 1000, 1000, 1500);

  /** slurmctld sends some accounting records only every five seconds. */
  private static final List<Integer> ACCOUNTING_POLL_MILLIS = List.of(500, 1500, 2000, 4000);

  private static final List<Integer> QUERY_POLL_MILLIS = List.of(500, 700, 900, 1100);

  /** Both of slurmctld's schedulers run within this time. */
  private static final int SCHEDULER_MILLIS = 2200;

  enum Pace {
    /** Continues once both sides agree, and does not ask after a step that starts nothing. */
    FAST,
    /** Waits for the schedulers after every change, even if both sides agree. */
    CAREFUL
  }

  /**
   * @param commands how many of the session's commands were compared
   * @param lastExpected the fields that slurmctld's side printed last
   * @param endedByRow whether a listed difference has ended the session
   */
  record Result(
      int commands, List<Finding> findings, List<String> lastExpected, boolean endedByRow) {}

  private record Outputs(List<String> expected, List<String> actual) {}

  private interface Action {
    List<String> on(Side side) throws IOException;
  }

  private final Side expected;
  private final Side actual;
  private final AcceptedDifferences accepted;
  private final Executor executor;
  private final IntConsumer sleepMillis;

  private List<String> lastExpected = List.of();
  private boolean endedByRow;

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
    Outputs unused =
        onBoth(
            side -> {
              side.prepare(session);
              return List.of();
            });
    endedByRow = false;
    List<Step> played = new ArrayList<>();
    List<Finding> findings = new ArrayList<>();
    for (Step step : session.steps()) {
      if (!expected.jobs().containsAll(step.jobs())) {
        continue;
      }
      played.add(step);
      if (!playLastStep(session.withSteps(played), pace, findings) || endedByRow) {
        break;
      }
    }
    int commands = (int) played.stream().filter(step -> !step.isEvent()).count();
    return new Result(commands, findings, lastExpected, endedByRow);
  }

  /** Returns whether the session can continue. */
  private boolean playLastStep(Session played, Pace pace, List<Finding> findings) {
    Step step = played.last();
    if (step.equals(JobStates.QUERY)) {
      return awaitAgreement(played, Pace.CAREFUL, findings);
    }
    if (step.isQuery()) {
      query(played).ifPresent(findings::add);
      return true;
    }
    Outputs outputs = run(step);
    compare(played, outputs).ifPresent(findings::add);
    if (endedByRow
        || outputs.expected().contains(SUCCESS) != outputs.actual().contains(SUCCESS)
        || !expected.jobs().equals(actual.jobs())) {
      return false;
    }
    boolean wasRefused = step.label().filter(label -> !expected.jobs().contains(label)).isPresent();
    boolean succeeded = outputs.expected().contains(SUCCESS);
    if (wasRefused
        || expected.jobs().isEmpty()
        || (pace == Pace.FAST && step.startsNothing(succeeded))) {
      return true;
    }
    List<Step> withQuery = new ArrayList<>(played.steps());
    withQuery.add(JobStates.QUERY);
    return awaitAgreement(played.withSteps(withQuery), pace, findings);
  }

  private Optional<Finding> query(Session played) {
    Step step = played.last();
    Optional<Finding> finding = compare(played, run(step));
    for (int millis :
        step.program().matches("sacct.*|sreport") ? ACCOUNTING_POLL_MILLIS : QUERY_POLL_MILLIS) {
      if (finding.isPresent()) {
        sleepMillis.accept(millis);
        finding = compare(played, run(step));
      }
    }
    return finding;
  }

  private boolean awaitAgreement(Session played, Pace pace, List<Finding> findings) {
    boolean agreedBefore = false;
    for (int poll = 0; ; poll++) {
      Outputs outputs = run(JobStates.QUERY);
      JobStates theirs = new JobStates(outputs.expected());
      JobStates ours = new JobStates(outputs.actual());
      boolean isLast = poll == POLL_MILLIS.size();
      boolean agree =
          theirs.agreesWith(ours) && (isLast || !(theirs.isInProgress() || ours.isInProgress()));
      if (agree && (isLast || agreedBefore || !ours.hasJobThatMayStart())) {
        return true;
      }
      if (isLast) {
        compare(played, new Outputs(theirs.disputedBy(ours), ours.disputedBy(theirs)))
            .ifPresent(findings::add);
        return false;
      }
      int confirmMillis = pace == Pace.CAREFUL ? SCHEDULER_MILLIS : POLL_MILLIS.get(0);
      sleepMillis.accept(agree ? confirmMillis : POLL_MILLIS.get(poll));
      agreedBefore = agree;
    }
  }

  private Optional<Finding> compare(Session played, Outputs outputs) {
    String command = played.last().unlabelled();
    List<String> theirs = Fields.of(outputs.expected());
    List<String> ours = Fields.of(outputs.actual());
    if (theirs.equals(ours)) {
      return Optional.empty();
    }
    Difference whole =
        Difference.between(new Played("", command, theirs), new Played("", command, ours));
    theirs = unlisted(played, theirs);
    ours = unlisted(played, ours);
    Difference difference =
        Difference.between(new Played("", command, theirs), new Played("", command, ours));
    // another row may accept slurmctld's value of the field, and leave only Baton's
    endedByRow =
        !difference.isNone()
            && whole.expected().stream()
                .anyMatch(
                    field -> accepted.endsSession(played.linesAbout(jobsOf(field, played)), field));
    if (difference.isNone() || endedByRow) {
      return Optional.empty();
    }
    return Optional.of(
        difference.isInOrderOnly()
            ? Finding.ofOrder(played, theirs, ours)
            : new Finding(played, difference.expected(), difference.actual()));
  }

  private List<String> unlisted(Session played, List<String> fields) {
    Map<Set<String>, List<String>> contexts = new HashMap<>();
    Predicate<String> isListed =
        field ->
            accepted.acceptsAfter(
                contexts.computeIfAbsent(jobsOf(field, played), played::linesAbout), field);
    return fields.stream().filter(isListed.negate()).toList();
  }

  /** A message, or the record of an array task, belongs to the job of its command. */
  private static Set<String> jobsOf(String field, Session played) {
    Set<String> named = Step.jobsIn(field);
    return named.isEmpty()
        ? played.last().label().map(Set::of).orElse(played.last().jobs())
        : named;
  }

  private Outputs run(Step step) {
    Outputs outputs = onBoth(side -> side.run(step));
    lastExpected = Fields.of(outputs.expected());
    return outputs;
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
            throw new UncheckedIOException(e);
          }
        },
        executor);
  }
}

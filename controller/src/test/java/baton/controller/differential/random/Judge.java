package baton.controller.differential.random;

import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Replays a finding to tell a difference from chance, and shrinks it. */
final class Judge {
  /** How well the session of a judged finding shows it. */
  enum Reproduction {
    SHORTEST,
    /** Shrinking was off, ran out of time, or removed a step that new clusters need. */
    NOT_SHRUNK,
    /** New clusters do not show the finding. */
    NEEDS_EARLIER_SESSIONS
  }

  record Judgement(Verdict verdict, Finding finding, Reproduction reproduction) {}

  private final BiFunction<Session, Player.Pace, Player.Result> player;
  private final Runnable discardClusters;
  private final BooleanSupplier mayShrink;
  private final Predicate<Finding> claim;
  private final List<Finding> harms = new ArrayList<>();

  /**
   * @param player reports a failed cluster itself before it throws
   * @param claim asks for the right to shrink a confirmed difference
   */
  Judge(
      BiFunction<Session, Player.Pace, Player.Result> player,
      Runnable discardClusters,
      BooleanSupplier mayShrink,
      Predicate<Finding> claim) {
    this.claim = claim;
    this.player = player;
    this.discardClusters = discardClusters;
    this.mayShrink = mayShrink;
  }

  Judgement judge(Finding finding) {
    harms.clear();
    Judgement judgement = judge(finding, true);
    // Chance is no fault, and so must not cover one that a replay has met on its way.
    return judgement.verdict() == Verdict.CHANCE && !harms.isEmpty()
        ? new Judgement(Verdict.INTERMITTENT, harms.get(0), Reproduction.NOT_SHRUNK)
        : judgement;
  }

  private Player.Result playCarefully(Session session) {
    Player.Result result = player.apply(session, Player.Pace.CAREFUL);
    result.findings().stream().filter(finding -> finding.showsHarm(Set.of())).forEach(harms::add);
    return result;
  }

  private Judgement judge(Finding finding, boolean mayRetry) {
    Optional<List<String>> secondOutput = Optional.empty();
    List<Finding> others = List.of();
    for (Session guess : Shrinker.guesses(finding)) {
      Player.Result result = playCarefully(guess);
      if (result.findings().stream().anyMatch(finding::recursIn)) {
        // Twice in a row: with several guesses, one recurrence is too likely by chance.
        result = playCarefully(guess);
      }
      Optional<Finding> again = result.findings().stream().filter(finding::recursIn).findFirst();
      if (again.isPresent()) {
        return mayShrink.getAsBoolean() && claim.test(again.get())
            ? shrinkAndVerify(finding, again.get())
            : new Judgement(Verdict.DIFFERENCE, again.get(), Reproduction.NOT_SHRUNK);
      }
      secondOutput = result.finalOutput();
      others = result.endedByRow() || result.stepsLeft() == 0 ? List.of() : result.findings();
    }
    if (!others.isEmpty()) {
      // The careful pace has seen the states diverge sooner than the fast one.
      Finding cause = others.getLast();
      if (changes(cause) < changes(finding) || !finding.session().last().equals(JobStates.QUERY)) {
        Judgement earlier = judge(cause, false);
        if (earlier.verdict() == Verdict.DIFFERENCE) {
          return earlier;
        }
        // A race on the way says nothing about the finding itself.
        if (mayRetry) {
          return judge(finding, false);
        }
      }
    }
    // A replay that stopped early is no evidence that slurmctld varies.
    boolean isChance = secondOutput.filter(finding::isChance).isPresent();
    return new Judgement(
        isChance ? Verdict.CHANCE : Verdict.INTERMITTENT, finding, Reproduction.NOT_SHRUNK);
  }

  /**
   * A difference may survive the reset between sessions, and then every step seems needless. So the
   * session that is written must also differ on new clusters.
   */
  private Judgement shrinkAndVerify(Finding original, Finding confirmed) {
    Finding shrunk = shrink(confirmed);
    boolean isFinished = mayShrink.getAsBoolean();
    for (Finding candidate : Stream.of(shrunk, confirmed, original).distinct().toList()) {
      discardClusters.run();
      if (replay(candidate, candidate.session(), Player.Pace.CAREFUL).isPresent()) {
        boolean isShortest = isFinished && candidate.equals(shrunk);
        return new Judgement(
            Verdict.DIFFERENCE,
            candidate,
            isShortest ? Reproduction.SHORTEST : Reproduction.NOT_SHRUNK);
      }
    }
    return new Judgement(Verdict.DIFFERENCE, original, Reproduction.NEEDS_EARLIER_SESSIONS);
  }

  private static long changes(Finding finding) {
    return finding.session().steps().stream().filter(step -> !step.isQuery()).count();
  }

  /** Attempts are fast, so the result of each stage must differ once more at the careful pace. */
  private Finding shrink(Finding finding) {
    Shrinker shrinker =
        new Shrinker(session ->
            mayShrink.getAsBoolean() && replay(finding, session, Player.Pace.FAST).isPresent());
    Finding shortest = finding;
    for (UnaryOperator<Session> stage : shrinker.stages()) {
      Session shorter = stage.apply(shortest.session());
      if (!shorter.equals(shortest.session())) {
        shortest = replay(finding, shorter, Player.Pace.CAREFUL).orElse(shortest);
      }
    }
    return shortest;
  }

  private Optional<Finding> replay(Finding finding, Session session, Player.Pace pace) {
    try {
      return player.apply(session, pace).findings().stream()
          .filter(other -> other.kind().equals(finding.kind()))
          .findFirst();
    } catch (UncheckedIOException reported) {
      return Optional.empty();
    }
  }
}

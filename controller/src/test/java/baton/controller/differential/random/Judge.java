package baton.controller.differential.random;

import java.io.UncheckedIOException;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;

/** Replays a finding to tell a difference from chance, and shrinks it. */
final class Judge {
  record Judgement(Verdict verdict, Finding finding) {}

  private final BiFunction<Session, Player.Pace, Player.Result> player;
  private final BooleanSupplier mayShrink;

  Judge(BiFunction<Session, Player.Pace, Player.Result> player, BooleanSupplier mayShrink) {
    this.player = player;
    this.mayShrink = mayShrink;
  }

  Judgement judge(Finding finding) {
    List<String> secondOutput = List.of();
    for (Session guess : Shrinker.guesses(finding)) {
      Player.Result result = player.apply(guess, Player.Pace.CAREFUL);
      if (result.findings().stream().anyMatch(finding::recursIn)) {
        // Twice in a row: with several guesses, one recurrence is too likely by chance.
        result = player.apply(guess, Player.Pace.CAREFUL);
      }
      Optional<Finding> again = result.findings().stream().filter(finding::recursIn).findFirst();
      if (again.isPresent()) {
        return new Judgement(Verdict.DIFFERENCE, shrink(again.get()));
      }
      secondOutput = result.lastExpected();
    }
    boolean slurmctldRepeats =
        secondOutput.containsAll(finding.expected())
            && Collections.disjoint(secondOutput, finding.actual());
    return new Judgement(slurmctldRepeats ? Verdict.INTERMITTENT : Verdict.CHANCE, finding);
  }

  /** Attempts are fast, so the result must differ once more at the careful pace. */
  private Finding shrink(Finding finding) {
    Shrinker shrinker =
        new Shrinker(
            session ->
                mayShrink.getAsBoolean() && replay(finding, session, Player.Pace.FAST).isPresent());
    Session shrunk = shrinker.shrink(finding.session());
    return shrunk.equals(finding.session())
        ? finding
        : replay(finding, shrunk, Player.Pace.CAREFUL).orElse(finding);
  }

  private Optional<Finding> replay(Finding finding, Session session, Player.Pace pace) {
    try {
      return sameKind(finding, player.apply(session, pace));
    } catch (UncheckedIOException remainingSettingsAreInvalid) {
      return Optional.empty();
    }
  }

  private static Optional<Finding> sameKind(Finding finding, Player.Result result) {
    return result.findings().stream()
        .filter(other -> other.kind().equals(finding.kind()))
        .findFirst();
  }
}

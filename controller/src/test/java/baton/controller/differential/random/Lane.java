package baton.controller.differential.random;

import baton.controller.differential.AcceptedDifferences;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** A pair of clusters that plays one session after another. Lanes overlap each other's waits. */
final class Lane implements AutoCloseable {
  private final ClusterSide expected;
  private final ClusterSide actual;
  private final Player player;
  private final Report report;
  private Optional<Session> previous = Optional.empty();
  private boolean isFile;

  Lane(
      int number, Options options, AcceptedDifferences accepted, Report report, Executor executor) {
    // Mask knows these names. They have the same length, because clients cut columns.
    String id = "%06d%02d".formatted(ProcessHandle.current().pid() % 1_000_000, number);
    this.expected = new ClusterSide(options, "differe" + id, "slurmctld");
    this.actual = new ClusterSide(options, "differa" + id, options.against());
    this.player = new Player(expected, actual, accepted, executor, Lane::sleep);
    this.report = report;
  }

  /** Plays a session and judges what it finds. Returns false if a cluster failed. */
  boolean play(String name, Session session, Player.Pace pace, BooleanSupplier mayShrink) {
    isFile = pace == Player.Pace.CAREFUL;
    List<Finding> unjudged = new ArrayList<>();
    Consumer<Finding> keep =
        finding -> {
          unjudged.add(finding);
          report.found(fileOf(name, finding), finding);
        };
    try {
      Player.Result result = playOrReport(name, session, pace, keep, failure -> true);
      report.played(name, result, isFile);
      if (isFile) {
        copyLogs(report.logsOfFile(name));
      }
      for (Finding finding : result.findings()) {
        if (!report.countIfRepeat(finding)) {
          String file = fileOf(name, finding);
          Judge judge =
              new Judge(
                  (attempt, how) -> replay(name, attempt, how),
                  this::close,
                  mayShrink,
                  confirmed -> report.claimForShrinking(file, finding, confirmed));
          report.judged(file, finding, judge.judge(finding)).ifPresent(this::copyLogs);
        }
        unjudged.remove(finding);
        report.settled(fileOf(name, finding));
      }
      return true;
    } catch (UncheckedIOException reported) {
      for (Finding finding : unjudged) {
        report.notJudged(fileOf(name, finding), finding);
        report.settled(fileOf(name, finding));
      }
      return false;
    }
  }

  private static String fileOf(String session, Finding finding) {
    return session + "-" + finding.session().steps().size();
  }

  /** A fast attempt at shrinking may be invalid even for slurmctld. Any other failure counts. */
  private Player.Result replay(String name, Session attempt, Player.Pace pace) {
    Player.Result result =
        playOrReport(
            name + "-replay",
            attempt,
            pace,
            finding -> {},
            failure ->
                pace == Player.Pace.CAREFUL
                    || !(failure instanceof Player.ReferenceFailedException));
    report.replayed(result);
    return result;
  }

  private Player.Result playOrReport(
      String name,
      Session session,
      Player.Pace pace,
      Consumer<Finding> listener,
      Predicate<UncheckedIOException> counts) {
    // The reset undoes only what the grammar can change, and a file may change anything. Fast
    // attempts at shrinking may share clusters, because a careful one checks their result.
    if (isFile && pace == Player.Pace.CAREFUL) {
      close();
    }
    Session before = previous.orElse(session);
    previous = Optional.of(session);
    try {
      return player.play(session, pace, listener);
    } catch (UncheckedIOException failure) {
      if (counts.test(failure)) {
        Session cause = failure.getCause() instanceof Side.ResetException ? before : session;
        copyLogs(report.failed(name, cause, failure.getCause()));
      }
      close();
      throw failure;
    }
  }

  private void copyLogs(Path target) {
    try {
      expected.copyLogs(target.resolve("slurmctld"));
      actual.copyLogs(target.resolve("here"));
    } catch (IOException e) {
      report.cannotWrite(target, e);
    }
  }

  private static void sleep(int millis) {
    try {
      Thread.sleep(millis);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", e);
    }
  }

  /** Destroys both clusters. The next session gets new ones. */
  @Override
  public void close() {
    try (actual) {
      expected.close();
    } catch (IOException e) {
      report.cannotDestroy(e);
    }
  }
}

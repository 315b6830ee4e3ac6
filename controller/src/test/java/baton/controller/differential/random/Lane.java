package baton.controller.differential.random;

import baton.controller.differential.AcceptedDifferences;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/** A pair of clusters that plays one session after another. Lanes overlap each other's waits. */
final class Lane implements AutoCloseable {
  private final ClusterSide expected;
  private final ClusterSide actual;
  private final Player player;
  private final Report report;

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
  boolean play(String name, Session session, Player.Pace pace, BooleanSupplier mayShrink)
      throws IOException {
    Judge judge = new Judge(this::replay, mayShrink);
    Queue<Finding> unjudged = new ArrayDeque<>();
    try {
      unjudged.addAll(report.played(player.play(session, pace)));
      for (; !unjudged.isEmpty(); unjudged.remove()) {
        Finding finding = unjudged.element();
        report.judged(name + "-" + finding.session().steps().size(), finding, judge.judge(finding));
      }
      return true;
    } catch (UncheckedIOException e) {
      unjudged.forEach(report::forget);
      Path logs = report.failed(name, session, e.getCause());
      expected.copyLogs(logs);
      actual.copyLogs(logs);
      close();
      return false;
    }
  }

  private Player.Result replay(Session session, Player.Pace pace) {
    Player.Result result = player.play(session, pace);
    report.replayed(result);
    return result;
  }

  private static void sleep(int millis) {
    try {
      Thread.sleep(millis);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", e);
    }
  }

  @Override
  public void close() throws IOException {
    try (actual) {
      expected.close();
    }
  }
}

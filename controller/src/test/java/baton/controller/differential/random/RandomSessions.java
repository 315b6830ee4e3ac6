package baton.controller.differential.random;

import baton.controller.differential.AcceptedDifferences;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/** The program behind {@code bin/differential --random}. Its arguments are sessions to replay. */
public final class RandomSessions {
  private static final int EXIT_USAGE = 2;
  private static final int STEPS_PER_SESSION = 30;

  /** Enough to repay the start of two clusters. */
  private static final int SESSIONS_PER_SITE = 20;

  private final Options options;
  private final Grammar grammar;
  private final AcceptedDifferences accepted;
  private final Report report;
  private final AtomicLong nextSeed;
  private final Queue<Map.Entry<String, Session>> replays = new ConcurrentLinkedQueue<>();
  private final ExecutorService executor = Executors.newCachedThreadPool();
  private final long startNanos = System.nanoTime();

  private RandomSessions(Options options, List<String> files) throws IOException {
    this.options = options;
    this.grammar = Grammar.forArea(options.top().resolve("bin/comparison/grammar"), options.area());
    this.accepted =
        AcceptedDifferences.readForRandomSessions(
            options.top().resolve("docs/reference/differences.md"), options.release());
    this.report = new Report(options.results(), options.release(), System.out);
    this.nextSeed = new AtomicLong(options.seed());
    for (Map.Entry<String, Path> file : byResultName(files).entrySet()) {
      if (!options.isReleaseGiven()) {
        checkRelease(file.getValue(), options.release());
      }
      replays.add(Map.entry(file.getKey(), Session.read(file.getValue(), options.release())));
    }
  }

  /** On the default release, another release's finding would seem to be fixed. */
  static void checkRelease(Path file, String release) throws IOException {
    String found = Report.releaseOf(file).orElse(release);
    if (!found.equals(release)) {
      throw new IllegalArgumentException(
          file + " is a finding of another release; add --release " + found);
    }
  }

  /** Numbers files of the same name, whose results would overwrite each other. */
  static Map<String, Path> byResultName(List<String> files) {
    Map<String, Path> named = new LinkedHashMap<>();
    for (Path file : files.stream().map(Path::of).toList()) {
      String base = file.getFileName().toString().replace(".session", "");
      String name = base;
      for (int number = 2; named.containsKey(name); number++) {
        name = base + "." + number;
      }
      named.put(name, file);
    }
    return named;
  }

  /** Exits with the codes of bin/differential. */
  public static void main(String[] args) throws InterruptedException, ExecutionException {
    try {
      System.exit(new RandomSessions(Options.from(System.getProperties()), List.of(args)).run());
    } catch (IllegalArgumentException | IOException e) {
      System.err.println("differential: " + e.getMessage());
      System.exit(EXIT_USAGE);
    }
  }

  private int run() throws InterruptedException, ExecutionException {
    if (options.printOnly()) {
      printSessions();
      return 0;
    }
    boolean isReplay = !replays.isEmpty();
    System.out.println(
        "Slurm "
            + options.release()
            + (isReplay ? "" : ", seed " + options.seed())
            + ", results in "
            + options.results());
    List<Future<?>> lanes = new ArrayList<>();
    for (int number = 1; number <= options.lanes(); number++) {
      Lane lane = new Lane(number, options, accepted, report, executor);
      lanes.add(executor.submit(() -> work(lane, isReplay)));
    }
    for (Future<?> lane : lanes) {
      awaitWithProgress(lane);
    }
    report.printTotals(elapsed());
    return report.exitCode();
  }

  private void printSessions() {
    if (!replays.isEmpty()) {
      replays.forEach(file -> file.getValue().lines().forEach(System.out::println));
      return;
    }
    int number = 0;
    for (Session session : generate(options.seed())) {
      System.out.println("# " + options.seed() + "-" + ++number);
      session.lines().forEach(System.out::println);
    }
  }

  private List<Session> generate(long seed) {
    Generator generator = new Generator(grammar, seed, options.release(), options.area());
    return Stream.generate(() -> generator.next(STEPS_PER_SESSION))
        .limit(SESSIONS_PER_SITE)
        .toList();
  }

  /** A mistake in a rare line of the grammar may first show hours into a run. */
  private List<Session> generateOrReport(long seed) {
    try {
      return generate(seed);
    } catch (IllegalArgumentException mistake) {
      report.cannotGenerate(seed, mistake);
      return List.of();
    }
  }

  private void work(Lane lane, boolean isReplay) {
    try (lane) {
      for (Map.Entry<String, Session> file = replays.poll(); file != null; file = replays.poll()) {
        lane.play(file.getKey(), file.getValue(), Player.Pace.CAREFUL, this::mayShrink);
      }
      while (!isReplay && mayContinue()) {
        long seed = nextSeed.getAndIncrement();
        explore(lane, seed, generateOrReport(seed));
      }
    } catch (RuntimeException | Error crash) {
      // Such as a class that a rebuild has removed. The lane's Future would hide it until the end.
      report.laneCrashed(crash);
    }
  }

  private void explore(Lane lane, long seed, List<Session> sessions) {
    for (int number = 1; number <= sessions.size() && mayContinue(); number++) {
      Session session = sessions.get(number - 1);
      if (!lane.play(seed + "-" + number, session, Player.Pace.FAST, this::mayShrink)) {
        report.siteFailed(options.lanes());
        return;
      }
    }
  }

  private void awaitWithProgress(Future<?> lane) throws InterruptedException, ExecutionException {
    while (true) {
      try {
        lane.get(1, TimeUnit.MINUTES);
        return;
      } catch (TimeoutException stillPlaying) {
        report.printTotals(elapsed());
      }
    }
  }

  private boolean mayShrink() {
    return options.shrink() && mayContinue();
  }

  private boolean mayContinue() {
    return !report.isAborted() && elapsed().compareTo(options.duration()) < 0;
  }

  private Duration elapsed() {
    return Duration.ofNanos(System.nanoTime() - startNanos);
  }
}

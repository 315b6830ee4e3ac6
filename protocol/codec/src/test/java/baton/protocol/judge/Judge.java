package baton.protocol.judge;

import java.nio.file.Path;

/** Decides from a drill's files whether every job ran once, to its end. Run by bin/drills/judge. */
public final class Judge {
  private Judge() {}

  public static void main(String[] arguments) {
    Scorecard card = judge(arguments[0], Path.of(arguments[1]));
    System.out.print(card);
    System.exit(card.failedChecks().isEmpty() ? 0 : 1);
  }

  static Scorecard judge(String workload, Path directory) {
    DrillFiles files = new DrillFiles(directory);
    Scorecard card = new Scorecard();
    switch (workload) {
      case "batch" -> new BatchChecks(files, card).ofAllJobs();
      case "machines" -> new BatchChecks(files, card).ofMachines(false);
      case "nodes-were-lost" -> new BatchChecks(files, card).ofMachines(true);
      case "soak" -> new SoakChecks(files, card).run();
      default -> throw new IllegalArgumentException("unknown workload " + workload);
    }
    return card;
  }
}

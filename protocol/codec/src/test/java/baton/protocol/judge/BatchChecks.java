package baton.protocol.judge;

import baton.protocol.judge.DrillFiles.ShownJob;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Checks of drills that submit batch jobs, all of which must succeed. */
final class BatchChecks {
  private final DrillFiles files;
  private final Scorecard card;
  private final Map<String, ShownJob> known = new TreeMap<>();
  private final Map<String, Integer> acknowledged = new TreeMap<>();

  BatchChecks(DrillFiles files, Scorecard card) {
    this.files = files;
    this.card = card;
    files.jobs().forEach(job -> known.put(job.name(), job));
    files.folder("ids").values().stream()
        .flatMap(List::stream)
        .forEach(id -> acknowledged.merge(id, 1, Integer::sum));
  }

  /** All jobs of the cluster are the drill's. */
  void ofAllJobs() {
    card.atLeast(1, "jobs acknowledged to the load client", files.lines("ids/load").size());
    checkAcknowledged();
    files.checkEachRanOnce(card);
    checkCompleted(known.keySet().stream());
    none(
        "started, but unknown to the controller",
        files.started().filter(id -> !known.containsKey(id)));
  }

  /**
   * The cluster also has the jobs of earlier drills. Scripts record their restart count alone.
   *
   * @param nodesWereLost if so, their jobs may run again with the next restart count
   */
  void ofMachines(boolean nodesWereLost) {
    checkAcknowledged();
    checkCompleted(acknowledged().filter(known::containsKey));
    none(
        "the same run started or ended twice",
        files.started().filter(id -> repeats(files.starts(id)) || repeats(files.ends(id))));
    if (!nodesWereLost) {
      none(
          "restarted, although no node was lost",
          files
              .started()
              .filter(id ->
                  !Stream.concat(files.starts(id).stream(), files.ends(id).stream())
                      .allMatch("restart=0"::equals)));
    }
    if (files.has("records")) {
      Map<String, List<String>> records =
          files.lines("records").stream()
              .collect(Collectors.groupingBy(line -> line.split(" ", 2)[0]));
      none(
          "without exactly one COMPLETED record in accounting",
          acknowledged().filter(id -> !List.of(id + " COMPLETED").equals(records.get(id))));
    }
  }

  private void checkAcknowledged() {
    card.atLeast(1, "jobs acknowledged to sbatch", files.lines("ids/sbatch").size());
    card.count(
        "jobs known, but not acknowledged",
        known.keySet().stream().filter(id -> !acknowledged.containsKey(id)).count());
    card.countEach("jobs that are ", known.values().stream().map(ShownJob::result));
    none("acknowledged twice", acknowledged().filter(id -> acknowledged.get(id) > 1));
    none(
        "acknowledged, but unknown to the controller",
        acknowledged().filter(id -> !known.containsKey(id)));
    none(
        "acknowledged, but did not run to its end",
        acknowledged().filter(id -> files.starts(id).isEmpty() || files.ends(id).isEmpty()));
  }

  private void checkCompleted(Stream<String> ids) {
    none(
        "not COMPLETED with exit code 0:0",
        ids.filter(id -> !known.get(id).result().equals("COMPLETED 0:0")));
  }

  private Stream<String> acknowledged() {
    return acknowledged.keySet().stream();
  }

  private static boolean repeats(List<String> lines) {
    return Set.copyOf(lines).size() < lines.size();
  }

  private void none(String what, Stream<String> ids) {
    card.none(
        what,
        ids.map(id ->
            files.history(id) + (known.containsKey(id) ? "\n  " + known.get(id).summary() : "")));
  }
}

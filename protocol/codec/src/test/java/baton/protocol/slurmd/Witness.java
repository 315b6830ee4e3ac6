package baton.protocol.slurmd;

import baton.protocol.type.JobId;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Keeps books of what ran where, without asking any controller. On the thread of the nodes alone.
 */
final class Witness {
  private static final int MOST_NAMED = 20;

  /** What can happen, and how the sum names it. */
  enum Event {
    REGISTRATIONS("registrations"),
    PINGS("pings"),
    LAUNCHES("launches"),
    LAUNCHES_REFUSED("launchesRefused"),
    COMPLETIONS("completions"),
    RUNS_KILLED("runsKilled"),
    EPILOGS("epilogs"),
    UNKNOWN_MESSAGES("unknownMessages");

    private final String label;

    Event(String label) {
      this.label = label;
    }
  }

  private final Map<Event, Integer> counts = new EnumMap<>(Event.class);
  private final long start = System.nanoTime();
  private final long cores;
  private final int coresOfNode;
  private final PrintWriter runs;
  private final Map<JobId, Integer> lastRestart = new HashMap<>();
  private final List<Long> twice = new ArrayList<>();
  private final Map<String, Integer> coresBusy = new HashMap<>();
  private final List<List<Long>> series = new ArrayList<>();
  private int running;
  private int mostCores;
  private int mostRuns;
  private int startedTwice;
  private int nodesOverfull;
  private long busy;
  private double busySeconds;
  private double busySince;

  /**
   * @param runs gets a line for each start and end of a script, as {@link SimulatedNodes} describes
   *     it
   */
  Witness(int nodes, int coresOfNode, PrintWriter runs) {
    this.cores = (long) nodes * coresOfNode;
    this.coresOfNode = coresOfNode;
    this.runs = runs;
  }

  void count(Event event) {
    counts.merge(event, 1, Integer::sum);
  }

  /** A script starts on a node that now has that many. */
  void started(Run run, int runsOfNode) {
    count(Event.LAUNCHES);
    running++;
    mostRuns = Math.max(mostRuns, runsOfNode);
    Integer before = lastRestart.put(run.job, run.restarts);
    if (before != null && before >= run.restarts) {
      startedTwice++;
      if (twice.size() < MOST_NAMED) {
        twice.add(run.job.value());
      }
    }
    hold(run, 1);
    runs.println(
        "start "
            + run.job
            + " "
            + run.restarts
            + " "
            + System.currentTimeMillis()
            + " "
            + coresBusy.size());
  }

  void ended(Run run, int status) {
    running--;
    hold(run, -1);
    runs.println("end " + run.job + " " + run.restarts + " " + status);
  }

  private void hold(Run run, int sign) {
    double now = seconds();
    busySeconds += busy * (now - busySince);
    busySince = now;
    run.cpus.forEach((node, cpus) -> {
      int held = coresBusy.merge(node, sign * cpus, Integer::sum);
      coresBusy.remove(node, 0);
      busy += (long) sign * cpus;
      mostCores = Math.max(mostCores, held);
      if (sign > 0 && held > coresOfNode) {
        nodesOverfull++;
      }
    });
  }

  /** Notes how many cores are busy now. */
  void look() {
    series.add(List.of(Math.round(seconds()), busy));
  }

  private double seconds() {
    return (System.nanoTime() - start) / 1e9;
  }

  /** All of it, by name. */
  Map<String, Object> sum() {
    double seconds = seconds();
    Map<String, Object> sum = new HashMap<>();
    for (Event event : Event.values()) {
      sum.put(event.label, counts.getOrDefault(event, 0));
    }
    sum.put("seconds", seconds);
    sum.put("runsStartedTwice", startedTwice);
    sum.put("jobsStartedTwice", twice);
    sum.put("runsUnderWay", running);
    sum.put("mostRunsOnANode", mostRuns);
    sum.put("mostCoresOnANode", mostCores);
    sum.put("startsBeyondANodesCores", nodesOverfull);
    sum.put("cores", cores);
    sum.put("coresBusyShare", (busySeconds + busy * (seconds - busySince)) / seconds / cores);
    sum.put("coresBusy", series);
    return sum;
  }
}

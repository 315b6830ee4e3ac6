package baton.controller.apply;

import baton.controller.explain.Explainer;
import baton.controller.forecast.Forecaster;
import baton.controller.forecast.Prospects;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.ZoneOffset;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * {@code ForecastBench NODES JOBS}: processor time of a forecast with its suggestions, for jobs at
 * several places in the queue of {@link PlanBench}'s full cluster.
 */
public final class ForecastBench {
  private ForecastBench() {}

  /** See the class. */
  public static void main(String[] words) {
    int jobs = Integer.parseInt(words[1]);
    ClusterState state = PlanBench.fullCluster(Integer.parseInt(words[0]), jobs);
    List<Job> queue = List.copyOf(state.pendingJobs());
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    for (int place : new int[] {0, 0, 10, 100, 400, jobs / 2, jobs - 1}) {
      long before = threads.getCurrentThreadCpuTime();
      Prospects prospects =
          Forecaster.of(
                  state,
                  queue.get(place),
                  OptionalLong.empty(),
                  state.facts().now(),
                  ZoneOffset.UTC,
                  Explainer::waitingHelps,
                  () -> true)
              .prospects(partition -> true);
      long millis = TimeUnit.NANOSECONDS.toMillis(threads.getCurrentThreadCpuTime() - before);
      System.out.println("place " + (place + 1) + ": " + millis + " ms, " + prospects);
    }
  }
}

package baton.controller.rules.reservation.trial;

import baton.controller.model.NodeName;
import baton.controller.model.NodeOrder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToLongFunction;

/**
 * Chooses among equally good nodes as for a job: from the smallest run of adjacent nodes that is
 * long enough, so that long runs and large nodes stay free.
 *
 * <p>Source of the behaviour: 24.11-26.05 src/plugins/topology/common/eval_nodes.c.
 */
final class TightestRuns {
  private final NodeOrder order;
  private final ToLongFunction<NodeName> cpus;

  /**
   * @param cpus how many CPUs the job could use of a node
   */
  TightestRuns(NodeOrder order, ToLongFunction<NodeName> cpus) {
    this.order = order;
    this.cpus = cpus;
  }

  private record Run(List<NodeName> nodes, long cpus) {}

  /** Takes {@code count} of the nodes, which must be at least that many. */
  List<NodeName> take(List<NodeName> nodes, int count) {
    return take(nodes, count, true);
  }

  /** The same for select/linear, which takes a run's first node even if it needs only one. */
  List<NodeName> takeFirst(List<NodeName> nodes, int count) {
    return take(nodes, count, false);
  }

  private List<NodeName> take(List<NodeName> nodes, int count, boolean lastIsSmallest) {
    List<Run> runs = runs(nodes);
    List<NodeName> taken = new ArrayList<>();
    while (taken.size() < count) {
      int missing = count - taken.size();
      List<NodeName> run = runs.remove(best(runs, missing)).nodes();
      if (missing == 1 && lastIsSmallest) {
        taken.add(Collections.min(run, Comparator.comparingLong(cpus)));
      } else {
        taken.addAll(run.subList(0, Math.min(missing, run.size())));
      }
    }
    return taken;
  }

  /** As in slurmctld, a later run that is too short still wins if it has more CPUs. */
  private static int best(List<Run> runs, int missing) {
    int best = 0;
    for (int i = 1; i < runs.size(); i++) {
      Run run = runs.get(i);
      Run known = runs.get(best);
      boolean isBetter =
          run.nodes().size() >= missing
              ? known.nodes().size() < missing || run.cpus() < known.cpus()
              : run.cpus() > known.cpus();
      best = isBetter ? i : best;
    }
    return best;
  }

  private List<Run> runs(List<NodeName> nodes) {
    List<NodeName> ordered =
        nodes.stream().sorted(Comparator.comparingInt(order::indexOf)).toList();
    List<Run> runs = new ArrayList<>();
    int first = 0;
    for (int end = 1; end <= ordered.size(); end++) {
      if (end == ordered.size()
          || order.indexOf(ordered.get(end)) != order.indexOf(ordered.get(end - 1)) + 1) {
        List<NodeName> run = ordered.subList(first, end);
        runs.add(new Run(run, run.stream().mapToLong(cpus).sum()));
        first = end;
      }
    }
    return runs;
  }
}

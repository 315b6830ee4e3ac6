package baton.controller.apply.reservation.nodes;

import baton.controller.apply.change.Change;
import baton.controller.model.NodeName;
import baton.controller.model.NodeResources;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/**
 * Chooses among equally good idle nodes as for a job of whole nodes: from the smallest run of
 * adjacent nodes that is long enough, so that long runs and large nodes stay free.
 *
 * <p>Source of the behaviour: 24.11-26.05 src/plugins/topology/common/eval_nodes.c.
 */
final class TightestRuns {
  private TightestRuns() {}

  private record Run(List<NodeName> nodes, long cpus) {}

  /** Takes {@code count} of the nodes, which must be at least that many. */
  static List<NodeName> take(Change change, List<NodeName> nodes, int count) {
    List<Run> runs = runs(change, nodes);
    List<NodeName> taken = new ArrayList<>();
    while (taken.size() < count) {
      int missing = count - taken.size();
      List<NodeName> run = runs.remove(best(runs, missing)).nodes();
      if (missing == 1) {
        taken.add(Collections.min(run, Comparator.comparingLong(name -> cpus(change, name))));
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

  private static List<Run> runs(Change change, List<NodeName> nodes) {
    List<NodeName> ordered =
        nodes.stream().sorted(Comparator.comparingInt(change.order()::indexOf)).toList();
    List<Run> runs = new ArrayList<>();
    int first = 0;
    for (int end = 1; end <= ordered.size(); end++) {
      if (end == ordered.size()
          || change.order().indexOf(ordered.get(end))
              != change.order().indexOf(ordered.get(end - 1)) + 1) {
        List<NodeName> run = ordered.subList(first, end);
        runs.add(new Run(run, run.stream().mapToLong(name -> cpus(change, name)).sum()));
        first = end;
      }
    }
    return runs;
  }

  /** Specialized cores do not count, because no job gets them. */
  private static long cpus(Change change, NodeName name) {
    return NodeResources.effectiveCpus(change.node(name).definition());
  }
}

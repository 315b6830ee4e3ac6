package baton.controller.scheduler.select;

import baton.controller.model.JobRequest;
import baton.controller.model.flag.RequestFlag;
import baton.controller.rules.node.NodeCapacity;
import baton.protocol.type.NoVal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Chooses nodes among offers as select/cons_tres does: required nodes first; then sets of
 * consecutive nodes of equal weight, lightest first, and among equals the tightest that suffices.
 */
final class NodeChoice {
  /**
   * As with slurmctld, a run that follows one of another weight is of none so far: required nodes
   * at its begin do not draw in those next to them.
   */
  private static final long NO_NODES_WEIGHT = -2;

  private final JobRequest request;
  private final boolean exclusive;
  private final Set<Integer> required;
  private final int minNodes;
  private final int maxNodes;
  private final int wantedNodes;
  private final GresQuota gres;

  /** Whether a job that may have only one node gets the first that fits. */
  private final boolean firstFit;

  /** CPUs taken, by the node's place in the cluster. */
  private final Map<Integer, Integer> taken = new TreeMap<>();

  private long missingCpus;
  private long mostCpus;
  private int missingNodes;
  private int minMissingNodes;
  private int nodesLeft;

  NodeChoice(
      JobRequest request,
      boolean exclusive,
      Set<Integer> required,
      int minNodes,
      int maxNodes,
      int wantedNodes,
      boolean firstFit) {
    this.firstFit = firstFit;
    this.request = request;
    this.exclusive = exclusive;
    this.required = required;
    this.minNodes = minNodes;
    this.maxNodes = maxNodes;
    this.wantedNodes = wantedNodes;
    this.gres = new GresQuota(request);
  }

  /**
   * Chooses.
   *
   * @param offers in the cluster's node order
   * @return CPUs by place in the cluster; null if the offers do not suffice
   */
  Map<Integer, Integer> choose(List<NodeOffer> offers) {
    if (offers.size() < minNodes || !offersRequired(offers)) {
      return null;
    }
    if (attempt(offers)) {
      return taken;
    }
    if (offers.stream().anyMatch(NodeOffer::isNear)) {
      return null;
    }
    // Without its smallest nodes a set may still do: the rest fill up less quickly.
    int most = offers.stream().mapToInt(NodeOffer::cpus).max().orElse(0);
    List<NodeOffer> rest = offers;
    for (int size = 1; size < most && rest.size() > minNodes; size++) {
      int least = size;
      List<NodeOffer> larger =
          rest.stream()
              .filter(offer -> offer.cpus() > least || required.contains(offer.index()))
              .toList();
      if (larger.size() < minNodes) {
        return null;
      }
      if (larger.size() != rest.size() && attempt(larger)) {
        return taken;
      }
      rest = larger;
    }
    return null;
  }

  /**
   * Chooses among offers that stand already, for a request that only numbers matter of: no nodes
   * that it must have, nothing about which nodes stand together.
   *
   * @return CPUs by place in the cluster; null if the first choice of nodes does not do
   */
  Map<Integer, Integer> choose(ConsecutiveNodeCache offers) {
    begin();
    return chooseAmong(offers.runs()) && taken.size() >= minNodes ? taken : null;
  }

  private boolean offersRequired(List<NodeOffer> offers) {
    return required.isEmpty()
        || offers.stream().filter(offer -> required.contains(offer.index())).count()
            == required.size();
  }

  private void begin() {
    taken.clear();
    missingCpus = request.minCpus();
    mostCpus = request.maxCpus() != NoVal.NO_VAL ? request.maxCpus() : missingCpus;
    missingNodes =
        gres.isNone() ? Math.max(minNodes, wantedNodes) : Math.min(minNodes, wantedNodes);
    mostCpus = Math.max(mostCpus, gres.cpus(missingNodes));
    gres.begin();
    minMissingNodes = minNodes;
    nodesLeft = maxNodes;
  }

  private boolean attempt(List<NodeOffer> offers) {
    begin();
    if (required.size() > maxNodes) {
      return false;
    }
    for (NodeOffer offer : offers) {
      if (required.contains(offer.index())) {
        take(offer, offer.cpus());
      }
    }
    if (isMet()) {
      return true;
    }
    if (RequestFlag.SPREAD.isIn(request.bitFlags())) {
      return spread(offers);
    }
    return chooseAmong(runs(offers));
  }

  /** Uses the runs up, the best one first. */
  private boolean chooseAmong(List<ConsecutiveNodes> runs) {
    NodeOffer first = firstFit && taken.isEmpty() ? firstThatFits(runs) : null;
    if (first != null) {
      take(first, first.cpus());
    }
    while (!runs.isEmpty() && nodesLeft > 0) {
      ConsecutiveNodes best = best(runs);
      if (best == null || (request.contiguous() && !suffices(best))) {
        break;
      }
      fill(best);
      if (isMet()) {
        return true;
      }
      runs.remove(best);
    }
    return missingCpus <= 0 && gres.isMet() && enoughNodes(0);
  }

  /** Of the lightest nodes that suffice alone, the first; null if none does. */
  private NodeOffer firstThatFits(List<ConsecutiveNodes> runs) {
    NodeOffer best = null;
    for (ConsecutiveNodes run : runs) {
      if (best == null
          || NodeOffer.withoutGpus(run.weight) < NodeOffer.withoutGpus(best.weight())) {
        NodeOffer found = run.first(missingCpus, offer -> gres.suffice(List.of(offer)));
        best = found == null ? best : found;
      }
    }
    return best;
  }

  /** --spread-job: node after node, the lightest first, until each wanted one has something. */
  private boolean spread(List<NodeOffer> offers) {
    List<NodeOffer> order = new ArrayList<>(offers);
    order.removeIf(offer -> required.contains(offer.index()));
    order.sort(Comparator.comparingLong(offer -> offer.weight()));
    for (NodeOffer offer : order) {
      if (nodesLeft == 0 || isMet()) {
        break;
      }
      take(offer, offer.cpus());
    }
    return isMet() || (missingCpus <= 0 && minMissingNodes <= 0 && gres.isMet());
  }

  private boolean isMet() {
    return missingNodes <= 0 && missingCpus <= 0 && gres.isMet();
  }

  private boolean enoughNodes(int available) {
    int needed = wantedNodes > minNodes ? missingNodes + minNodes - wantedNodes : missingNodes;
    return available >= needed;
  }

  private boolean suffices(ConsecutiveNodes run) {
    return run.cpus >= missingCpus
        && enoughNodes(run.members.size())
        && (gres.isNone() || gres.suffice(run.members));
  }

  private List<ConsecutiveNodes> runs(List<NodeOffer> offers) {
    List<ConsecutiveNodes> runs = new ArrayList<>();
    ConsecutiveNodes run = new ConsecutiveNodes(new ArrayList<>());
    int previous = -2;
    for (NodeOffer offer : offers) {
      boolean gap = offer.index() != previous + 1;
      boolean heavier =
          !request.contiguous()
              && run.weight != ConsecutiveNodes.UNSET
              && offer.weight() != run.weight;
      if (gap || heavier) {
        close(runs, run);
        run = new ConsecutiveNodes(new ArrayList<>());
        run.weight = gap ? ConsecutiveNodes.UNSET : NO_NODES_WEIGHT;
      }
      previous = offer.index();
      if (required.contains(offer.index())) {
        run.firstRequired = run.firstRequired < 0 ? offer.index() : run.firstRequired;
        continue;
      }
      run.members.add(offer);
      run.cpus += offer.cpus();
      run.weight = offer.weight();
    }
    close(runs, run);
    return runs;
  }

  private static void close(List<ConsecutiveNodes> runs, ConsecutiveNodes run) {
    if (!run.members.isEmpty()) {
      runs.add(run);
    }
  }

  private ConsecutiveNodes best(List<ConsecutiveNodes> runs) {
    ConsecutiveNodes best = null;
    boolean bestSuffices = false;
    boolean together = request.contiguous() && !required.isEmpty();
    for (ConsecutiveNodes run : runs) {
      if (together && run.firstRequired < 0) {
        continue;
      }
      boolean suffices = suffices(run);
      boolean better =
          best == null
              || (best.firstRequired < 0 && run.firstRequired >= 0)
              || run.weight < best.weight;
      if (!better && run.weight == best.weight) {
        better =
            (suffices && !bestSuffices)
                || (suffices && run.cpus < best.cpus)
                || (!suffices && run.cpus > best.cpus);
      }
      if (!better && request.contiguous()) {
        better = suffices && !bestSuffices;
      }
      if (better) {
        best = run;
        bestSuffices = suffices;
      }
    }
    return together && runs.stream().filter(run -> run.firstRequired >= 0).count() > 1
        ? null
        : best;
  }

  private void fill(ConsecutiveNodes run) {
    List<NodeOffer> order = run.members;
    if (run.firstRequired >= 0) {
      order = new ArrayList<>();
      run.members.stream().filter(offer -> offer.index() > run.firstRequired).forEach(order::add);
      List<NodeOffer> below =
          run.members.stream().filter(offer -> offer.index() < run.firstRequired).toList();
      for (int i = below.size() - 1; i >= 0; i--) {
        order.add(below.get(i));
      }
    } else if (missingNodes <= 1) {
      NodeOffer alone = run.smallest(missingCpus, offer -> gres.suffice(List.of(offer)));
      order = alone == null ? order : List.of(alone);
    }
    for (NodeOffer offer : order) {
      if (nodesLeft == 0 || isMet()) {
        return;
      }
      boolean tooSmall = run.firstRequired < 0 && nodesLeft == 1 && offer.cpus() < missingCpus;
      if (!tooSmall) {
        take(offer, offer.cpus());
      }
    }
  }

  private void take(NodeOffer offer, int offered) {
    int cpus = offered;
    if (!exclusive) {
      // Each later node is to have something, too.
      long reserved =
          (long) Math.max(minMissingNodes - 1, 0)
              * NodeCapacity.usedOfCore(request, offer.node().definition());
      long left = mostCpus - reserved;
      if (cpus > left) {
        cpus = (int) Math.max(left, Math.max(1, request.minCpusPerNode()));
        cpus = Math.max(cpus, (int) Math.min(offered, gres.cpusOfNode()));
        cpus = Math.max(cpus, Math.min(offered, hasSecondThread(offer) ? 2 : 1));
        if (offer.bringsCores(request) && gres.needsAllOf(offer, minMissingNodes - 1)) {
          cpus = Math.max(cpus, Math.min(offered, offer.leastCpus()));
        }
      }
    }
    int ofDevices = gres.isNone() ? cpus : gres.take(offer, cpus);
    cpus = Math.max(ofDevices, (int) Math.min(cpus, forTasks()));
    taken.put(offer.index(), cpus);
    missingCpus -= Math.min(cpus, offer.cpusOfServedTasks(request));
    // what tasks need beyond that must not be missed by the devices of later nodes
    mostCpus -= Math.min(ofDevices, offer.cpusOfServedTasks(request));
    missingNodes--;
    minMissingNodes--;
    nodesLeft--;
  }

  /**
   * With --overcommit a node runs one task. slurmctld puts a second one on the same core if the job
   * asks for several sockets, cores or threads.
   */
  private boolean hasSecondThread(NodeOffer offer) {
    return request.overcommit()
        && NodeCapacity.cpusPerTask(request) == 1
        && NodeCapacity.cpusOfCore(offer.node().definition()) > 1
        && IntStream.of(
                request.socketsPerNode(), request.coresPerSocket(), request.threadsPerCore())
            .anyMatch(count -> count > 1 && count != NoVal.NO_VAL16);
  }

  /**
   * CPUs that a node keeps though its devices bring fewer: those of its own tasks, and once the job
   * has all its devices, all that it lacks.
   */
  private long forTasks() {
    long tasks = request.overcommit() ? 1 : NodeCapacity.tasksHere(request);
    long own = Math.max(tasks * NodeCapacity.cpusPerTask(request), request.minCpusPerNode());
    return gres.isMet() && missingNodes <= 1 ? Math.max(own, missingCpus) : own;
  }
}

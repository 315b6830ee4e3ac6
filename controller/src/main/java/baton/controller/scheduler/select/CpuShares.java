package baton.controller.scheduler.select;

import baton.controller.model.JobRequest;
import baton.controller.model.NodeDefinition;
import baton.controller.rules.node.NodeCapacity;
import baton.controller.scheduler.select.strategy.NodeOffer;
import baton.protocol.type.NoVal;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Divides a job's CPUs among its chosen nodes again, before its tasks are laid out.
 *
 * <p>As in slurmctld, each node leaves a core or socket to every later one. That can lose tasks if
 * the later nodes are small, and slurmctld then never starts the job. Baton keeps the first
 * division.
 *
 * @param offers the chosen nodes, in the order in which they get their CPUs
 * @param bySocket whether the partition allocates sockets
 */
record CpuShares(JobRequest request, List<NodeOffer> offers, int minNodes, boolean bySocket) {
  /**
   * Each node takes as many CPUs as it can.
   *
   * @param taken the first division: CPUs by place in the cluster
   */
  Map<Integer, Integer> packed(Map<Integer, Integer> taken) {
    return divide(offers.stream().mapToInt(NodeOffer::cpus).toArray(), taken);
  }

  /** The nodes take the CPUs of one task in turn. */
  Map<Integer, Integer> spread(Map<Integer, Integer> taken) {
    int perTask = NodeCapacity.cpusPerTask(request);
    int[] wanted = offers.stream().mapToInt(this::leastCpus).toArray();
    long missing = request.minCpus() - IntStream.of(wanted).asLongStream().sum();
    long before = Long.MAX_VALUE;
    while (missing > 0 && missing < before) {
      before = missing;
      for (int n = 0; n < wanted.length && missing > 0; n++) {
        int more = Math.min(perTask, offers.get(n).cpus() - wanted[n]);
        wanted[n] += more;
        missing -= more;
      }
    }
    return divide(wanted, taken);
  }

  /** A node that wants no more than is left may use all CPUs that it offers. */
  private Map<Integer, Integer> divide(int[] wanted, Map<Integer, Integer> taken) {
    Map<Integer, Integer> shares = new HashMap<>();
    long left = request.maxCpus() == NoVal.NO_VAL ? request.minCpus() : request.maxCpus();
    for (int n = 0; n < wanted.length; n++) {
      NodeOffer offer = offers.get(n);
      long most = left - (long) Math.max(0, minNodes - n - 1) * unit(offer);
      int cpus = wanted[n] <= most ? offer.cpus() : (int) Math.max(most, leastCpus(offer));
      shares.put(offer.index(), cpus);
      left -= Math.min(cpus, wanted[n]);
    }
    long needed = Math.min(cpusOfTasks(taken), NodeCapacity.cpusAsked(request));
    return cpusOfTasks(shares) < needed ? taken : shares;
  }

  private int unit(NodeOffer offer) {
    NodeDefinition node = offer.node().definition();
    return NodeCapacity.usedOfCore(request, node) * (bySocket ? node.coresPerSocket() : 1);
  }

  private int leastCpus(NodeOffer offer) {
    int ofJob = Math.max(NodeCapacity.cpusPerTask(request), request.minCpusPerNode());
    return Math.min(offer.cpus(), Math.max(ofJob, offer.leastCpus()));
  }

  private long cpusOfTasks(Map<Integer, Integer> shares) {
    int perTask = NodeCapacity.cpusPerTask(request);
    long mostTasks = request.tasksPerNode() > 0 ? request.tasksPerNode() : Long.MAX_VALUE;
    return offers.stream()
        .mapToLong(offer -> Math.min(shares.get(offer.index()), offer.cpusOfServedTasks(request)))
        .map(cpus -> Math.min(mostTasks, cpus / perTask) * perTask)
        .sum();
  }
}

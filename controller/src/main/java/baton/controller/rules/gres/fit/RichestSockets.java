package baton.controller.rules.gres.fit;

import baton.controller.model.JobRequest;
import baton.controller.model.NodeDefinition;
import baton.controller.rules.gres.GpuDefaults;
import baton.controller.rules.gres.GresNeed;
import baton.controller.rules.node.NodeCapacity;
import baton.protocol.type.Behaviour;
import baton.protocol.type.NoVal;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Keeps a bound job with --gpus on the sockets with most free devices, and among equals the last.
 * slurmctld does so even if the job then cannot run. Baton does so only if those sockets hold one
 * node's part of the job.
 *
 * <p>Source of the behaviour: 22.05-25.05 src/plugins/select, job_test.c and gres_sock_list.c
 * (gres_sched.c before 24.05).
 */
record RichestSockets(JobRequest request, NodeDefinition node, GresRules rules) {
  private static final long ALL = Long.MAX_VALUE;

  /** As {@link CoreBinding#of}; null if the job is not confined on this node. */
  CoreBinding.Bound bind(
      int cpus, BitSet cores, List<SocketGres> gres, boolean near, boolean whole) {
    if (!rules.bound() || !rules.follow(Behaviour.BOUND_CPUS_TAKE_THE_RICHEST_SOCKET)) {
      return null;
    }
    long sockets = expectedSockets(gres);
    BitSet kept = (BitSet) cores.clone();
    for (SocketGres one : gres) {
      if (one.need.perJob() > 0 && one.need.perSocket() == 0 && sockets < node.sockets()) {
        keepRichest(one, sockets, kept);
      }
    }
    if (kept.equals(cores)) {
      return null;
    }
    int left = Math.min(cpus, kept.cardinality() * NodeCapacity.usedOfCore(request, node));
    List<SocketGres> beside =
        gres.stream().map(one -> one.beside(kept, node.coresPerSocket())).toList();
    CoreBinding.Bound found = CoreBinding.of(request, node, rules, left, kept, beside, near, whole);
    return found != null && holdsItsPart(found, left) ? found : null;
  }

  /** How many sockets slurmctld expects the job to need on a node. */
  private long expectedSockets(List<SocketGres> gres) {
    long tasks = request.taskCount() == NoVal.NO_VAL ? 0 : request.taskCount();
    long cpus = Math.max(request.minCpus(), tasks * NodeCapacity.cpusPerTask(request));
    if (cpus / nodes() <= 1 && cpusOfDevices(gres, tasks) <= 1) {
      return 1;
    }
    return NodeCapacity.isLimit(request.tasksPerSocket())
        ? Math.max(1, Math.ceilDiv(tasks / nodes(), request.tasksPerSocket()))
        : ALL;
  }

  /** DefCpuPerGPU does not count. */
  private long cpusOfDevices(List<SocketGres> gres, long tasks) {
    if (!rules.follow(Behaviour.CPUS_OF_GRES_NEED_SOCKETS) || GpuDefaults.givesCpus(request)) {
      return 0;
    }
    return gres.stream().mapToLong(one -> one.need.cpusEach() * devices(one.need, tasks)).sum();
  }

  private long devices(GresNeed need, long tasks) {
    if (need.perNode() > 0) {
      return need.perNode();
    }
    if (need.perTask() > 0) {
      return need.perTask() * tasks;
    }
    return need.perSocket() > 0 ? need.perSocket() : need.perJob() / nodes();
  }

  private void keepRichest(SocketGres gres, long sockets, BitSet cores) {
    int each = node.coresPerSocket();
    IntStream.range(0, node.sockets())
        .filter(s -> gres.bySocket[s] > 0 && !cores.get(s * each, (s + 1) * each).isEmpty())
        .boxed()
        .sorted(Comparator.<Integer>comparingLong(s -> -gres.bySocket[s]).thenComparingInt(s -> -s))
        .skip(sockets)
        .toList()
        .forEach(s -> cores.clear(s * each, (s + 1) * each));
  }

  private boolean holdsItsPart(CoreBinding.Bound found, int cpus) {
    long asked = Math.ceilDiv(NodeCapacity.cpusAsked(request), nodes());
    return cpus >= Math.max(asked, request.minCpusPerNode())
        && found.gres().stream()
            .allMatch(one -> one.total >= Math.ceilDiv(one.need.perJob(), nodes()));
  }

  private long nodes() {
    return Math.max(1, request.minNodes());
  }
}

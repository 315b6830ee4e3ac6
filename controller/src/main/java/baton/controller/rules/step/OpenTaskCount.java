package baton.controller.rules.step;

import baton.controller.model.StepRequest;
import baton.controller.model.flag.StepFlag;
import baton.protocol.error.SlurmError;
import baton.protocol.type.HostList;
import baton.protocol.type.HostListException;
import baton.protocol.type.NoVal;
import java.util.BitSet;
import java.util.Comparator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A newer srun that knows CPUs per task and no number of tasks leaves that to the controller: as
 * many as fit on the job's nodes that have no other step.
 *
 * <p>Source of the behaviour: 24.11-26.05 src/stepmgr/stepmgr.c, src/srun/launch.c.
 *
 * @param request with its numbers of tasks and CPUs; as it came if it had them, or is refused
 * @param refusal null for none
 */
public record OpenTaskCount(StepRequest request, SlurmError refusal) {
  private static final Pattern CPUS = Pattern.compile("(?:^|,)cpu[:=]([1-9]\\d{0,8})(?:,|$)");

  /**
   * Counts.
   *
   * @param asked as srun sent it, without what it inherits from its job
   */
  public static OpenTaskCount of(StepResources room, StepRequest asked) {
    Matcher cpus = CPUS.matcher(asked.tresPerTask() == null ? "" : asked.tresPerTask());
    if (asked.taskCount() != NoVal.NO_VAL || !cpus.find()) {
      return new OpenTaskCount(asked, null);
    }
    int each = Integer.parseInt(cpus.group(1));
    BitSet nodes = candidates(room, asked);
    boolean allNodes = asked.minNodes() == NoVal.INFINITE;
    if (!allNodes && !StepFlag.OVERLAP.isIn(asked.flags())) {
      BitSet idle = (BitSet) nodes.clone();
      idle.andNot(room.busy());
      long needed = Math.max(1, asked.minNodes());
      if (idle.cardinality() < needed && nodes.cardinality() >= needed) {
        return new OpenTaskCount(asked, SlurmError.ESLURM_NODES_BUSY);
      }
      nodes = idle.cardinality() < needed ? nodes : idle;
    }
    long tasks =
        nodes.stream()
            .mapToObj(n -> usableCpus(room, n, asked) / each)
            .sorted(Comparator.reverseOrder())
            .limit(allNodes || asked.maxNodes() == 0 ? room.size() : asked.maxNodes())
            .mapToLong(Integer::longValue)
            .sum();
    if (tasks < 1) {
      return new OpenTaskCount(asked, SlurmError.ESLURM_TOO_MANY_REQUESTED_CPUS);
    }
    boolean overcommits = StepFlag.OVERCOMMIT.isIn(asked.flags());
    long cpuCount = overcommits ? asked.cpuCount() : tasks * each;
    return new OpenTaskCount(asked.toBuilder().taskCount(tasks).cpuCount(cpuCount).build(), null);
  }

  /** What is wrong with its lists of nodes is told when the nodes are chosen. */
  private static BitSet candidates(StepResources room, StepRequest asked) {
    BitSet nodes = room.up();
    nodes.andNot(named(room, asked.excludedNodes()));
    if (asked.relative() != NoVal.NO_VAL16) {
      nodes.clear(0, asked.relative());
    }
    BitSet wanted = named(room, asked.nodes());
    if (wanted.cardinality() >= Math.max(1, asked.minNodes())) {
      nodes.and(wanted);
    }
    return nodes;
  }

  private static BitSet named(StepResources room, String list) {
    BitSet nodes = new BitSet();
    try {
      (list == null ? HostList.empty() : HostList.parse(list))
          .hosts().stream().mapToInt(room::numberOf).filter(n -> n >= 0).forEach(nodes::set);
      return nodes;
    } catch (HostListException notHosts) {
      return nodes;
    }
  }

  private static int usableCpus(StepResources room, int n, StepRequest asked) {
    int held = room.held(n).cpus();
    int threads = room.threadsAsked(asked.threadsPerCore());
    int ofCore = Math.max(1, room.threadsUsed(n));
    return threads >= ofCore ? held : (held + ofCore - 1) / ofCore * threads;
  }
}

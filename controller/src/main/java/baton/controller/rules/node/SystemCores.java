package baton.controller.rules.node;

import baton.controller.model.ClusterConfig;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeResources;
import baton.controller.model.flag.ShareMode;
import baton.controller.rules.SelectPlugin;
import baton.controller.rules.setting.SchedulerParameters;
import baton.controller.rules.setting.Settings;
import baton.protocol.type.BitString;
import baton.protocol.type.NoVal;
import java.util.BitSet;

/**
 * Cores that are kept for the system: by CoreSpecCount or CpuSpecList of a node, and where
 * AllowSpecResourcesUsage is set by {@code --core-spec} or {@code --thread-spec} of a job.
 *
 * <p>Source of the behaviour: 22.05 src/plugins/select/cons_common/cons_common.c, 24.11-26.05
 * src/plugins/select/cons_tres, and src/common/node_conf.c.
 *
 * @param askedByJobs whether jobs may say how many (AllowSpecResourcesUsage)
 * @param fromFirst whether the first cores are kept, not the last (spec_cores_first)
 */
public record SystemCores(boolean askedByJobs, boolean fromFirst) {
  /** Marks a number of threads among numbers of cores (slurm.h, CORE_SPEC_THREAD). */
  private static final int THREADS = 0x8000;

  public static SystemCores of(ClusterConfig config) {
    return new SystemCores(mayBeAsked(config), SchedulerParameters.SPEC_CORES_FIRST.in(config));
  }

  /** True if jobs may say how many cores are kept for the system. */
  public static boolean mayBeAsked(ClusterConfig config) {
    return Settings.ALLOW_SPEC_RESOURCES_USAGE.in(config);
  }

  /** True for a job with {@code --core-spec} or {@code --thread-spec}. */
  public static boolean areAskedBy(JobRequest request) {
    return request.coreSpecialization() != NoVal.NO_VAL16;
  }

  /**
   * Makes a new or updated job ask for such cores, on nodes that are its alone. select/linear sets
   * no cores aside, so it drops the count and leaves {@code --oversubscribe} valid.
   */
  public static void ask(ClusterConfig config, JobRequest.Builder request, int count) {
    boolean linear = SelectPlugin.isLinear(config);
    request.coreSpecialization(linear ? NoVal.NO_VAL16 : count);
    if (!linear || request.shareMode() != ShareMode.SHARED) {
      request.shareMode(ShareMode.ALONE);
    }
  }

  /** The cores of a node that are not for a job; none of most. */
  public BitString keptFrom(JobRequest request, NodeDefinition node) {
    int count = NodeResources.coreCount(node);
    int asked = askedByJobs ? request.coreSpecialization() : NoVal.NO_VAL16;
    boolean ofThreads = asked != NoVal.NO_VAL16 && (asked & THREADS) != 0;
    boolean isPlain = node.coreSpecCount() == 0 && node.cpuSpecList() == null;
    if (asked == NoVal.NO_VAL16 && isPlain) {
      return BitString.EMPTY;
    }
    if (ofThreads) {
      // where a core has several threads they are taken off the number of CPUs
      asked = node.cpus() == count ? asked & ~THREADS : NoVal.NO_VAL16;
    } else if (asked != NoVal.NO_VAL16 && asked >= count) {
      return BitString.full(count);
    }
    BitSet own = ofNode(node, count);
    if (asked == NoVal.NO_VAL16) {
      return BitString.of(count, own);
    }
    BitSet kept = new BitSet(count);
    for (int core = own.nextSetBit(0); core >= 0; core = own.nextSetBit(core + 1)) {
      if (kept.cardinality() < asked) {
        kept.set(core);
      }
    }
    keep(kept, node, asked);
    return BitString.of(count, kept);
  }

  /** The cores that a node keeps itself, whatever jobs ask for. */
  public BitString keptBy(NodeDefinition node) {
    int count = NodeResources.coreCount(node);
    return BitString.of(count, ofNode(node, count));
  }

  /** Of so many CPUs those that are left to a job that keeps threads for the system. */
  public int left(JobRequest request, NodeDefinition node, int cpus) {
    int asked = request.coreSpecialization();
    boolean ofThreads = askedByJobs && asked != NoVal.NO_VAL16 && (asked & THREADS) != 0;
    int threads = asked & ~THREADS;
    return !ofThreads || cpus + threads <= node.cpus() ? cpus : Math.max(0, cpus - threads);
  }

  /** All CPUs of the cores that a node keeps itself, as CpuSpecList; null for none. */
  public String cpuListOf(NodeDefinition node) {
    if (node.cpuSpecList() == null && node.coreSpecCount() == 0) {
      return null;
    }
    int count = NodeResources.coreCount(node);
    int each = NodeResources.cpusOfKeptCore(node);
    BitSet cpus = new BitSet();
    ofNode(node, count).stream().forEach(core -> cpus.set(core * each, (core + 1) * each));
    return BitString.of(count * each, cpus).ranges();
  }

  private BitSet ofNode(NodeDefinition node, int count) {
    if (node.cpuSpecList() != null) {
      return NodeResources.listedCores(node);
    }
    BitSet own = new BitSet(count);
    keep(own, node, node.coreSpecCount());
    return own;
  }

  /** Keeps more cores until there are so many: the last of each socket, then those before them. */
  private void keep(BitSet kept, NodeDefinition node, int count) {
    int cores = node.coresPerSocket();
    for (int i = 0; i < cores; i++) {
      for (int j = 0; j < node.sockets() && kept.cardinality() < count; j++) {
        int core = fromFirst ? i : cores - 1 - i;
        int socket = fromFirst ? j : node.sockets() - 1 - j;
        kept.set(socket * cores + core);
      }
    }
  }
}

package baton.controller.rules;

import baton.controller.model.ClusterConfig;
import baton.controller.model.Partition;
import baton.controller.model.flag.SelectTypeParameter;
import baton.protocol.type.NoVal;

/** The select plugin that SelectType names. */
public final class SelectPlugin {
  private static final long CONS_RES = 101;
  private static final long LINEAR = 102;
  private static final long CONS_TRES = 109;
  private static final int PARTITION_BITS =
      SelectTypeParameter.CR_CORE.bit()
          | SelectTypeParameter.CR_SOCKET.bit()
          | SelectTypeParameter.CR_MEMORY.bit();

  private SelectPlugin() {}

  public static boolean isLinear(ClusterConfig config) {
    return "select/linear".equals(config.selectType());
  }

  /**
   * The SelectTypeParameters of a partition's jobs. The partition's word replaces the cluster's,
   * also for memory, but only if the cluster allocates cores or sockets.
   */
  public static int parameters(ClusterConfig config, Partition partition) {
    int cluster = config.selectTypeParameters();
    int own = partition.crType();
    if (own == 0 || own == NoVal.NO_VAL16 || !SelectTypeParameter.allocatesCores(cluster)) {
      return cluster;
    }
    return (cluster & ~PARTITION_BITS) | own;
  }

  /** Whether memory is allocated to a partition's jobs. */
  public static boolean allocatesMemory(ClusterConfig config, Partition partition) {
    return SelectTypeParameter.CR_MEMORY.isIn(parameters(config, partition));
  }

  /**
   * The number by which releases up to 24.11 name it in messages. slurmd 22.05 loads only the
   * configured plugin, and cannot read a message that names another.
   */
  public static long idOf(ClusterConfig config) {
    if ("select/cons_res".equals(config.selectType())) {
      return CONS_RES;
    }
    return isLinear(config) ? LINEAR : CONS_TRES;
  }
}

package baton.controller.model.flag;

import baton.protocol.type.NoVal;

/** With whom a job shares its nodes: Slurm's numbers, and one that slurmctld has in two fields. */
public final class ShareMode {
  /** {@code --exclusive}. */
  public static final int ALONE = 0;

  /** {@code --oversubscribe}. */
  public static final int SHARED = 1;

  public static final int FOR_USER = 2;
  public static final int FOR_LABEL = 3;
  public static final int FOR_TOPOLOGY = 4;

  /** {@code scontrol update OverSubscribe=no}: no core is shared, but others run beside it. */
  public static final int APART = 256;

  /** As the partition has it. */
  public static final int UNSET = NoVal.NO_VAL16;

  private ShareMode() {}

  /** The mode if it keeps nodes for one user or label; otherwise 0. */
  public static int tenancy(int mode) {
    return mode == FOR_USER || mode == FOR_LABEL ? mode : 0;
  }

  /** How a job that has started shares its nodes: the numbers of slurmctld's {@code node_req}. */
  public static final class NodeRequirement {
    /** Other jobs may share its cores. */
    public static final long AVAILABLE = 0;

    /** Other jobs may run beside it, but on other cores. */
    public static final long ONE_ROW = 1;

    /** No other job may use its nodes. */
    public static final long RESERVED = 64_000;

    private NodeRequirement() {}
  }
}

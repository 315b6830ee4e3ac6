package baton.controller.startup;

import java.util.function.BooleanSupplier;

/**
 * What answers where slurm.conf has a controller.
 *
 * @param place as {@code ctl:6817}
 * @param bootSeconds when the cluster was started by who runs it there; the same for all
 *     controllers of a group, and 0 unless it runs the cluster
 * @param proof whether it shows that it is of this cluster: answers of slurmctld from 23.02 on
 *     carry no credential. Blocks for a moment
 */
public record SeenController(String place, Role standing, long bootSeconds, BooleanSupplier proof) {
  /** What it does there. */
  public enum Role {
    /** It runs the cluster. */
    IN_CHARGE,
    /** It waits to take the cluster from who runs it. */
    STANDS_BY,
    /** Something is there, and tells nothing: it may be busy, or starting. */
    SILENT
  }
}

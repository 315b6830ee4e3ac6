package baton.controller.conf.value;

import baton.controller.model.flag.MemoryFlag;
import baton.protocol.type.NoVal;
import java.util.Optional;

/**
 * An amount of memory for each node or for each CPU of a job.
 *
 * @param mebibytes as bits of a u64; 0 is no limit (or no default), all ones UNLIMITED
 * @param perCpu for each CPU instead of each node
 */
public record MemoryLimit(long mebibytes, boolean perCpu) {

  /** No limit. */
  public static final MemoryLimit NONE = new MemoryLimit(0, false);

  /** scontrol shows a missing default as UNLIMITED, so sites copy that word into slurm.conf. */
  public Optional<String> faultAsDefault() {
    return mebibytes == NoVal.INFINITE64
        ? Optional.of(
            (perCpu ? "DefMemPerCPU" : "DefMemPerNode")
                + "=UNLIMITED is more than any node has, so jobs that ask for no memory are"
                + " refused; remove it")
        : Optional.empty();
  }

  /** As on the wire: the top bit stands for {@code perCpu}. */
  public long bits() {
    return perCpu ? mebibytes | MemoryFlag.PER_CPU : mebibytes;
  }
}

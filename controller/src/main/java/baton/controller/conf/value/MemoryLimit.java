package baton.controller.conf.value;

import baton.controller.model.flag.MemoryFlag;

/**
 * An amount of memory for each node or for each CPU of a job.
 *
 * @param mebibytes as bits of a u64; 0 is no limit (or no default), all ones UNLIMITED
 * @param perCpu for each CPU instead of each node
 */
public record MemoryLimit(long mebibytes, boolean perCpu) {

  /** No limit. */
  public static final MemoryLimit NONE = new MemoryLimit(0, false);

  /** As on the wire: the top bit stands for {@code perCpu}. */
  public long bits() {
    return perCpu ? mebibytes | MemoryFlag.PER_CPU : mebibytes;
  }
}

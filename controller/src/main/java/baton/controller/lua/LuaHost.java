package baton.controller.lua;

import baton.controller.conf.SlurmUser;
import baton.controller.process.ProcessStarter;
import java.nio.file.Path;
import java.util.Optional;

/**
 * How Lua processes start on this host.
 *
 * @param slurmConf scripts lie beside it, and their Slurm commands read it
 * @param scratch a directory that allows execution; Lua's library is unpacked there during a start
 * @param user whom the process becomes if root starts it; empty to keep the caller's identity
 * @param memoryMiB the limit on the data of the process, and of each program that it starts
 */
public record LuaHost(
    Path slurmConf,
    Path scratch,
    Optional<SlurmUser> user,
    long memoryMiB,
    ProcessStarter starter) {
  /** Enough for a script's {@code squeue} on a large cluster. */
  public static final long DEFAULT_MEMORY_MIB = 2048;

  /** For a controller, which already runs as SlurmUser. */
  public static LuaHost of(Path slurmConf, Path scratch, ProcessStarter starter) {
    return new LuaHost(slurmConf, scratch, Optional.empty(), DEFAULT_MEMORY_MIB, starter);
  }
}

package baton.controller.lua;

import baton.controller.conf.SlurmUser;
import java.io.IOException;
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
    Path slurmConf, Path scratch, Optional<SlurmUser> user, long memoryMiB, Starter starter) {
  /** Enough for a script's {@code squeue} on a large cluster. */
  public static final long DEFAULT_MEMORY_MIB = 2048;

  /** Starts a process. */
  public interface Starter {
    Process start(ProcessBuilder program) throws IOException;
  }

  /** For a controller, which already runs as SlurmUser. */
  public static LuaHost of(Path slurmConf, Path scratch, Starter starter) {
    return new LuaHost(slurmConf, scratch, Optional.empty(), DEFAULT_MEMORY_MIB, starter);
  }
}

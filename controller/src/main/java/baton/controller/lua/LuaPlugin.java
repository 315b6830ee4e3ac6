package baton.controller.lua;

import java.util.List;

/**
 * What distinguishes one of Slurm's Lua plugins from the others.
 *
 * @param type Slurm's plugin type, such as {@code job_submit}
 * @param functions the functions that the script must define
 * @param prelude Lua code that runs before the script. Its one argument is a function that calls
 *     {@link LuaCallbacks#answer}.
 */
public record LuaPlugin(String type, List<String> functions, String prelude) {
  /** The name of the script, which lies beside slurm.conf. */
  public String scriptName() {
    return type + ".lua";
  }

  @Override
  public String toString() {
    return type + "/lua";
  }
}

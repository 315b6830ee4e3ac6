package baton.controller.lua;

import baton.controller.model.ClusterState;
import java.util.List;

/** Answers a script during one call, on the caller's thread. May throw {@link LuaError}. */
public interface LuaCallbacks {
  /** The state behind {@code slurm.CLUSTER_NAME}, the release's constants and QOS priorities. */
  ClusterState state();

  /** The value of a field; null for nil. */
  Object read(LuaRecord record, String field);

  /** Assigns a field. Returns false for a read-only record: the script's table keeps the value. */
  default boolean write(LuaRecord record, String field, AssignedValue value) {
    return false;
  }

  /** Answers {@code ask(name, ...)} of the plugin's prelude. */
  default Object answer(String name, List<Object> arguments) {
    return null;
  }
}

package baton.controller.web.cluster;

import java.util.List;

/**
 * A node in a list.
 *
 * @param state one word, such as {@code mixed} or {@code drained}
 * @param flags the node's flags in lower case, such as {@code no_respond}
 * @param partitions those that the viewer may see
 * @param gpuTypes such as {@code a100}; empty if the GPUs have no type
 * @param reason why it is down or drained; null if there is none
 */
public record NodeRow(
    String name,
    String state,
    List<String> flags,
    List<String> partitions,
    Capacity cpus,
    Capacity memoryMib,
    Capacity gpus,
    List<String> gpuTypes,
    String reason) {

  NodeRow in(List<String> shown) {
    return new NodeRow(name, state, flags, shown, cpus, memoryMib, gpus, gpuTypes, reason);
  }
}

package baton.controller.web.cluster;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * What some nodes have together.
 *
 * @param states how many nodes are in each state that occurs
 */
public record NodeSummary(
    int total, Map<String, Integer> states, Capacity cpus, Capacity memoryMib, Capacity gpus) {

  static NodeSummary of(List<NodeRow> nodes) {
    Map<String, Integer> states = new TreeMap<>();
    Capacity cpus = Capacity.NONE;
    Capacity memory = Capacity.NONE;
    Capacity gpus = Capacity.NONE;
    for (NodeRow node : nodes) {
      states.merge(node.state(), 1, Integer::sum);
      cpus = cpus.plus(node.cpus());
      memory = memory.plus(node.memoryMib());
      gpus = gpus.plus(node.gpus());
    }
    return new NodeSummary(nodes.size(), states, cpus, memory, gpus);
  }
}

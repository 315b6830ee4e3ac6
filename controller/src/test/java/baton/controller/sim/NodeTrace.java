package baton.controller.sim;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.Node;
import baton.controller.model.flag.NodeFlag;
import java.util.Arrays;

/** Writes the states of nodes and jobs into a trace. Power saving sends no message to show them. */
final class NodeTrace {
  private NodeTrace() {}

  static void sayChanges(Trace trace, ClusterState before, ClusterState after) {
    for (Node node : after.nodes().values()) {
      Node was = before.nodes().get(node.name()).orElse(node);
      if (was.flags() != node.flags() || was.baseState() != node.baseState()) {
        trace.say("state:", describe(node));
      }
    }
    for (Job job : after.jobs().values()) {
      if (before.jobs().get(job.id()).orElse(job).state() != job.state()) {
        trace.say("state: job", job.id(), "is", job.state().name());
      }
    }
  }

  static String describe(Node node) {
    return node.name()
        + " is "
        + node.baseState()
        + Arrays.stream(NodeFlag.values()).filter(flag -> flag.isIn(node.flags())).toList()
        + (node.reason() == null ? "" : " (" + node.reason() + ")");
  }
}

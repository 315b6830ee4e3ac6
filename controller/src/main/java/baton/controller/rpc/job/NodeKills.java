package baton.controller.rpc.job;

import baton.controller.model.ClusterState;
import baton.controller.model.Node;
import baton.controller.model.flag.KillFlag;
import baton.controller.rules.access.Access;
import baton.controller.rules.access.Permission;
import baton.protocol.message.JobStepKill;
import baton.protocol.net.server.Request;
import baton.protocol.type.Behaviour;
import baton.protocol.type.NoVal;
import java.net.InetAddress;
import java.util.regex.Pattern;

/**
 * Tells a cancellation that slurmd asks for, as it does when it was told to end a job while it
 * started its script, from one by a person. From 23.11 on a flag tells; before that slurmd says
 * what root's scancel says, and only the address it comes from may differ.
 */
final class NodeKills {

  private static final Pattern PLAIN_NUMBER = Pattern.compile("[0-9]*");

  private NodeKills() {}

  /** Whether a node may have said so. */
  static boolean mayBe(Request request, JobStepKill asked, ClusterState state) {
    boolean marked = Behaviour.KILLS_BY_NODES_ARE_MARKED.in(request.release());
    String text = asked.jobIdString();
    return (text == null || PLAIN_NUMBER.matcher(text).matches())
        && asked.stepId().stepId() == NoVal.NO_VAL
        && (asked.flags() & ~KillFlag.FAIL_JOB.bit()) == (marked ? KillFlag.ARRAY_TASK.bit() : 0)
        && Access.of(state, request.caller().uid()).may(Permission.ACT_FOR_NODES)
        && (marked || mayBeNode(request.peer().getAddress(), state));
  }

  /**
   * Host names cannot tell: a node may send from another interface, or have a NodeName of its own,
   * and DNS may be down. In doubt it is a node, because that only makes scancel retry, whereas the
   * opposite error loses a job.
   */
  private static boolean mayBeNode(InetAddress sender, ClusterState state) {
    String address = sender.getHostAddress();
    return sender.isLoopbackAddress()
        || state.nodes().values().stream().anyMatch(node -> maySendFrom(node, address));
  }

  private static boolean maySendFrom(Node node, String address) {
    boolean hasHadSlurmd = !node.registration().isEmpty() || node.importedProtocolVersion() != 0;
    return node.sourceAddress() == null ? hasHadSlurmd : node.sourceAddress().equals(address);
  }
}

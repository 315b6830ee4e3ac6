package baton.controller.rpc.job;

import baton.controller.model.ClusterState;
import baton.controller.model.NodeName;
import baton.controller.model.flag.KillFlag;
import baton.controller.rules.access.Access;
import baton.controller.rules.access.Permission;
import baton.protocol.message.JobStepKill;
import baton.protocol.net.server.Request;
import baton.protocol.type.Behaviour;
import baton.protocol.type.NoVal;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;

/**
 * Tells a cancellation that slurmd asks for, as it does when it was told to end a job while it
 * started its script, from one by a person. From 23.11 on a flag tells; before that slurmd says
 * what root's scancel says, and only the host it comes from may differ.
 */
final class NodeKills {

  private static final Pattern PLAIN_NUMBER = Pattern.compile("[0-9]*");

  private final SubmitHosts hosts;

  NodeKills(SubmitHosts hosts) {
    this.hosts = hosts;
  }

  /** Whether a node may have said so. */
  CompletionStage<Boolean> mayBe(Request request, JobStepKill asked, ClusterState state) {
    boolean marked = Behaviour.KILLS_BY_NODES_ARE_MARKED.in(request.release());
    String text = asked.jobIdString();
    boolean alike =
        (text == null || PLAIN_NUMBER.matcher(text).matches())
            && asked.stepId().stepId() == NoVal.NO_VAL
            && (asked.flags() & ~KillFlag.FAIL_JOB.bit())
                == (marked ? KillFlag.ARRAY_TASK.bit() : 0)
            && Access.of(state, request.caller().uid()).may(Permission.ACT_FOR_NODES);
    if (!alike || marked || request.peer().getAddress().isLoopbackAddress()) {
      return CompletableFuture.completedStage(alike);
    }
    return hosts.of(request).thenApply(host -> state.nodes().get(NodeName.of(host)).isPresent());
  }
}

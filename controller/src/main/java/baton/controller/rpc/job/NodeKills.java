package baton.controller.rpc.job;

import static baton.controller.model.job.SignalNumbers.SIGKILL;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.Node;
import baton.controller.model.flag.JobFlag;
import baton.controller.model.flag.KillFlag;
import baton.controller.rpc.handler.EarlierRuns;
import baton.controller.rules.access.Access;
import baton.controller.rules.access.Permission;
import baton.controller.rules.job.JobArrays;
import baton.controller.rules.node.Loopback;
import baton.controller.rules.setting.SchedulerParameters;
import baton.protocol.message.JobRequeue;
import baton.protocol.message.JobStepKill;
import baton.protocol.net.server.Request;
import baton.protocol.type.Behaviour;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import java.net.InetAddress;
import java.util.regex.Pattern;

/**
 * Tells a cancellation that slurmd asks for, as it does when it was told to end a job while it
 * started its script, from one by a person. From 23.02.6 on a flag tells; before that slurmd says
 * what root's scancel says, and only the address it comes from may differ. The same goes for the
 * requeue after a failed launch.
 */
final class NodeKills {

  private static final Pattern PLAIN_NUMBER = Pattern.compile("[0-9]*");

  private NodeKills() {}

  /** No scancel sets this flag. */
  static boolean isMarked(JobStepKill asked) {
    return (asked.flags() & ~KillFlag.FAIL_JOB.bit()) == KillFlag.ARRAY_TASK.bit();
  }

  /** A SPANK plugin may hang, and fail the job only after its node has confirmed the run's end. */
  static boolean isOfEarlierRunsPlugin(
      Request request, JobStepKill asked, JobId id, ClusterState state) {
    return KillFlag.FAIL_JOB.isIn(asked.flags())
        && (EarlierRuns.isAboutOne(request, state, id, 0)
            || (isMarked(asked) && EarlierRuns.isFromOutsideThisRun(request, state, id)));
  }

  /**
   * Whether a node may have said so.
   *
   * @param job the one that is named; null if there is none
   */
  static boolean mayBe(Request request, JobStepKill asked, Job job, ClusterState state) {
    String text = asked.jobIdString();
    boolean alike =
        (text == null || PLAIN_NUMBER.matcher(text).matches())
            && asked.stepId().stepId() == NoVal.NO_VAL
            && asked.signal() == SIGKILL
            && mayActForNodes(request, state);
    if (!alike || isMarked(asked)) {
      return alike;
    }
    // no late kill of another job is refused, so the nodes need not be searched
    boolean isAtRisk = job != null && (job.restartCount() > 0 || JobArrays.isHead(job));
    return asked.flags() == 0
        && !Behaviour.KILLS_BY_NODES_ARE_MARKED.in(request.release())
        && (!isAtRisk || mayBeNode(request.peer().getAddress(), state));
  }

  /**
   * Whether a node asks for the requeue because it could not start the job. With
   * nohold_on_prolog_fail, slurmd 22.05 sets no flag. scontrol gives the job id as text.
   */
  static boolean isFailedLaunch(Request request, JobRequeue asked, ClusterState state) {
    if (!mayActForNodes(request, state)) {
      return false;
    }
    return JobFlag.LAUNCH_FAILED.isIn(asked.flags())
        || (asked.flags() == 0
            && asked.jobIdString() == null
            && Behaviour.NODES_DECIDE_ON_HOLDS.in(request.release())
            && SchedulerParameters.NOHOLD_ON_PROLOG_FAIL.in(state.config())
            && mayBeNode(request.peer().getAddress(), state));
  }

  private static boolean mayActForNodes(Request request, ClusterState state) {
    return Access.of(state, request.caller().uid()).may(Permission.ACT_FOR_NODES);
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

  /** A node on a controller's host reaches the other controllers from an unknown address. */
  private static boolean maySendFrom(Node node, String address) {
    String known = node.sourceAddress();
    if (known == null) {
      return !node.registration().isEmpty() || node.importedProtocolVersion() != 0;
    }
    return known.equals(address) || Loopback.is(known);
  }
}

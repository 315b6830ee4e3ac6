package baton.controller.rpc.handler;

import baton.controller.model.ClusterState;
import baton.controller.model.EffectKind;
import baton.controller.model.Holding;
import baton.controller.model.Job;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.Step;
import baton.controller.model.StepKey;
import baton.controller.model.job.Sluid;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.node.Loopback;
import baton.protocol.message.StepId;
import baton.protocol.net.server.Request;
import baton.protocol.type.Behaviour;
import baton.protocol.type.JobId;
import java.util.List;

/**
 * Recognises messages of slurmd, slurmstepd and srun about a run that is over. All runs of a job
 * have its id, and each numbers its steps from 0. In doubt a message is about the current run.
 */
public final class EarlierRuns {
  private EarlierRuns() {}

  /** For a message that names a job or step by its StepId. */
  public static boolean isAboutOne(Request request, ClusterState state, StepId named) {
    return isAboutOne(request, state, named.jobId(), named.sluid());
  }

  /** True if the message's SLUID or its sender shows that it is about an earlier run. */
  public static boolean isAboutOne(Request request, ClusterState state, JobId id, long sluid) {
    Job job = state.jobs().get(id).orElse(null);
    if (job == null || job.restartCount() == 0) {
      return false;
    }
    // slurmd names the leader of a heterogeneous job, but with its own component's SLUID
    List<Job> components = HetGroups.withOthers(state, job);
    boolean isOlder =
        Behaviour.MESSAGES_NAME_THEIR_RUN.in(request.release())
            && components.stream().allMatch(one -> Sluid.of(sluid).isOlderThan(one.sluid()));
    return isOlder || isFromFencedNode(request, state, components);
  }

  /**
   * True if the sender is none of a restarted job's nodes. This suffices only for a message that
   * nobody but those nodes sends. A loopback address may belong to any node on a controller's host.
   */
  public static boolean isFromOutsideThisRun(Request request, ClusterState state, JobId id) {
    Job job = state.jobs().get(id).orElse(null);
    String sender = request.peer().getAddress().getHostAddress();
    return job != null
        && job.restartCount() > 0
        && JobLifecycle.isActive(job)
        && !Loopback.is(sender)
        && HetGroups.withOthers(state, job).stream()
            .flatMap(one -> Holding.heldBy(one).stream())
            .map(held -> address(state, held.node()))
            .noneMatch(known -> known == null || known.equals(sender) || Loopback.is(known));
  }

  /**
   * True if a step's end is reported by a node that has no part in it or in the job's current run.
   * slurmstepd repeats its report until it is answered, which may be long after its node's fence.
   */
  public static boolean isEndOnFormerNode(Request request, ClusterState state, StepId named) {
    StepKey key = new StepKey(named.jobId(), named.stepId(), named.stepHetComponent(), 0);
    Step step = state.steps().get(key).orElse(null);
    if (step == null || !isFromOutsideThisRun(request, state, named.jobId())) {
      return false;
    }
    String sender = request.peer().getAddress().getHostAddress();
    // srun reports a failed launch from any host, and --no-kill keeps steps on a lost node
    return step.shares().stream().noneMatch(share -> sender.equals(address(state, share.node())))
        && state.nodes().values().stream().anyMatch(node -> sender.equals(node.sourceAddress()));
  }

  /** A script goes on where slurmd has died or is cut off, until the node gets its fence. */
  private static boolean isFromFencedNode(Request request, ClusterState state, List<Job> jobs) {
    String sender = request.peer().getAddress().getHostAddress();
    return jobs.stream()
            .flatMap(job -> fencedBeforeStart(state, job).stream())
            .anyMatch(node -> sender.equals(address(state, node)))
        && jobs.stream()
            .flatMap(job -> Holding.heldBy(job).stream())
            .map(held -> address(state, held.node()))
            .noneMatch(address -> address == null || address.equals(sender));
  }

  /** A node that the current run has lost (--no-kill) is fenced too, and may still report on it. */
  private static List<NodeName> fencedBeforeStart(ClusterState state, Job job) {
    return state.effectsOf(job.id()).stream()
        .filter(effect -> effect.kind() == EffectKind.ABORT_JOB)
        .filter(fence -> JobLifecycle.isActive(job) && fence.madeAt().isBefore(job.startTime()))
        .flatMap(fence -> fence.nodes().stream())
        .toList();
  }

  private static String address(ClusterState state, NodeName node) {
    return state.nodes().get(node).map(Node::sourceAddress).orElse(null);
  }
}

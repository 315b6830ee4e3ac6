package baton.controller.apply.step;

import baton.controller.apply.change.Change;
import baton.controller.command.SignalJob;
import baton.controller.model.Effect;
import baton.controller.model.EffectKind;
import baton.controller.model.Job;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.node.NodeLifecycle;
import baton.controller.rules.step.StepManagers;
import baton.protocol.type.Uid;

/**
 * What a job's step manager is told, if it has one. It alone knows the steps and their sruns, and
 * hears from the controller as an srun does: once, and without an answer that counts.
 *
 * <p>Source of the behaviour: 24.05-26.05 src/stepmgr/srun_comm.c, stepmgr.c.
 */
final class ManagerNotices {
  private ManagerNotices() {}

  static void signal(Change change, Job job, SignalJob command) {
    tell(
        change,
        job,
        Effect.builder()
            .kind(EffectKind.CLIENT_CANCEL_STEP)
            .stepId(command.stepId())
            .signal(command.signal())
            .flags(command.flags()));
  }

  static void nodeFailed(Change change, Job job, NodeName node) {
    tell(change, job, Effect.builder().kind(EffectKind.CLIENT_NODE_FAIL).text(node.value()));
  }

  static void jobEnds(Change change, Job job) {
    tell(change, job, Effect.builder().kind(EffectKind.CLIENT_JOB_COMPLETE));
  }

  private static void tell(Change change, Job job, Effect.Builder notice) {
    Node node = StepManagers.of(job).map(change::node).orElse(null);
    if (node == null) {
      return;
    }
    int usual = EmulatedRelease.of(change.config()).protocolVersion();
    change.owe(
        notice
            .jobId(job.id())
            .restartCount(job.restartCount())
            .host(node.definition().address())
            .port(node.definition().port())
            .userId(Uid.ROOT)
            .protocolVersion(NodeLifecycle.protocolVersion(node).orElse(usual)));
  }
}

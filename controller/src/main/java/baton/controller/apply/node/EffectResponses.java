package baton.controller.apply.node;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.Effects;
import baton.controller.apply.change.NodeRule;
import baton.controller.apply.change.Reply;
import baton.controller.apply.health.LostReboots;
import baton.controller.apply.job.JobEnd;
import baton.controller.apply.job.Signalling;
import baton.controller.command.EffectAnswered;
import baton.controller.model.Effect;
import baton.controller.model.EffectKind;
import baton.controller.model.Job;
import baton.controller.model.NodeName;
import baton.protocol.error.SlurmError;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.Set;

/** What nodes say to what they were owed. */
public final class EffectResponses {
  private EffectResponses() {}

  public static Reply effectAnswered(Change change, EffectAnswered command) {
    if (change.follows(NodeRule.ANSWERS_COUNT_TOGETHER)) {
      answered(change, command, new LinkedHashSet<>(command.nodes()));
    } else {
      command.nodes().forEach(node -> answered(change, command, Collections.singleton(node)));
    }
    return Reply.ACCEPTED;
  }

  private static void answered(Change change, EffectAnswered command, Set<NodeName> nodes) {
    Effect effect = change.effect(command.effectId());
    if (effect == null || nodes.isEmpty()) {
      return;
    }
    if (effect.kind() == EffectKind.ABORT_JOB) {
      // Others are also reported when they have become void and nobody was asked.
      nodes.forEach(node -> NodeHealth.heard(change, node));
    }
    if (effect.kind() == EffectKind.SIGNAL_JOB) {
      Signalling.passed(change, effect);
    }
    if (effect.kind() == EffectKind.LAUNCH_PROLOG) {
      DroppedPrologs.ordered(change, effect, nodes);
    }
    if (LostReboots.isSentOnce(change.state(), effect) && command.returnCode() != 0) {
      nodes.forEach(node -> LostReboots.doubt(change, effect, node));
    }
    if (!effect.kind().isKill()) {
      Effects.answeredBy(change, effect, nodes);
    } else if (command.returnCode() == SlurmError.ESLURMD_KILL_JOB_ALREADY_COMPLETE.number()) {
      Job job = change.job(effect.jobId());
      if (job != null) {
        JobEnd.cleanedUp(change, job, nodes);
      }
    }
    if (effect.kind() == EffectKind.ABORT_JOB && change.follows(NodeRule.FENCED_NODES_ARE_WOKEN)) {
      nodes.forEach(node -> NodePower.cameUp(change, node));
    }
  }
}

package baton.controller.apply.change;

import baton.controller.model.Effect;
import baton.controller.model.EffectKind;
import baton.controller.model.Job;
import baton.controller.model.NodeName;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.node.NodeLifecycle;
import java.util.Collections;
import java.util.List;
import java.util.Set;

/** Finding and settling effects. */
public final class Effects {
  private Effects() {}

  /** One node has answered; the effect ends when all have. */
  public static void answeredBy(Change change, Effect effect, NodeName node) {
    answeredBy(change, effect, Collections.singleton(node));
  }

  /** The same for any number of nodes, at the cost of one. */
  public static void answeredBy(Change change, Effect effect, Set<NodeName> nodes) {
    List<NodeName> left = effect.nodes().stream().filter(name -> !nodes.contains(name)).toList();
    if (left.isEmpty()) {
      change.settle(effect.id());
    } else {
      change.put(effect.toBuilder().nodes(left).build());
    }
  }

  /**
   * Owes a signal to those of a job's nodes that can take it. One that boots has no process of the
   * job yet. It would get the signal just after the launch, before the script has set its handlers.
   *
   * @param signal has the signal's number, and its flags or step
   * @return false if no node gets it
   */
  public static boolean oweSignal(
      Change change, Job job, List<NodeName> meant, Effect.Builder signal) {
    List<NodeName> nodes =
        JobLifecycle.isConfiguring(job) && change.follows(LaunchRule.SIGNALS_SKIP_BOOTING_NODES)
            ? meant.stream().filter(name -> !NodeLifecycle.isOff(change.node(name))).toList()
            : meant;
    if (nodes.isEmpty()) {
      return false;
    }
    change.owe(
        signal
            .kind(EffectKind.SIGNAL_JOB)
            .jobId(job.id())
            .restartCount(job.restartCount())
            .nodes(nodes));
    return true;
  }
}

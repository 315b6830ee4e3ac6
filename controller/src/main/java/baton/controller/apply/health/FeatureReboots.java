package baton.controller.apply.health;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.NodeRule;
import baton.controller.command.JobStart;
import baton.controller.model.Effect;
import baton.controller.model.EffectKind;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.flag.NodeFlag;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.fit.FeatureRequest;
import baton.controller.rules.node.ChangeableFeatures;
import baton.controller.rules.node.NodeLifecycle;
import baton.controller.rules.node.PowerActions;
import baton.controller.rules.node.PowerSaving;
import baton.controller.rules.node.UnknownWork;
import baton.controller.rules.setting.PowerSettings;
import baton.protocol.type.Behaviour;
import baton.protocol.type.JobId;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Reboots the nodes of a starting job that lack its features, or all of them for --reboot. They are
 * POWERING_UP until they register with a later boot time, and the job is CONFIGURING.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/job_scheduler.c.
 */
public final class FeatureReboots {
  /** Unlike null, this marks an effect as an order for a job. */
  private static final String NO_FEATURES = "";

  private FeatureReboots() {}

  /** Whether the planned nodes still suit the job, and no job is on one that must reboot. */
  public static boolean allow(Change change, Job job, JobStart start) {
    if (change.config().featureHelpers() == null && !rebootsAll(change, job)) {
      return true;
    }
    FeatureRequest features = request(change, job, start);
    return nodes(change, start).stream()
        .allMatch(node ->
            features.accepts(node) && (!features.needsReboot(node) || isFree(change, node)));
  }

  private static boolean isFree(Change change, Node node) {
    return ChangeableFeatures.canReboot(node)
        && change.holdingsOn(node.name()).isEmpty()
        && !NodeLifecycle.isBarredByFence(change.state(), node)
        && !UnknownWork.mayRunOn(change.facts(), node);
  }

  /** Orders the reboots of a start that {@link #allow} has passed. */
  public static void begin(Change change, Job job, JobStart start) {
    if (change.config().featureHelpers() == null && !rebootsAll(change, job)) {
      return;
    }
    FeatureRequest features = request(change, job, start);
    List<Node> nodes = nodes(change, start);
    Optional<String> common = features.toActivate(nodes);
    for (Node node : nodes) {
      if (features.needsReboot(node)) {
        reboot(
            change, node, common.or(() -> features.toActivate(List.of(node))).orElse(NO_FEATURES));
      }
    }
  }

  private static FeatureRequest request(Change change, Job job, JobStart start) {
    JobRequest asked = job.request();
    String features = start.preferred() ? asked.prefer() : asked.features();
    return FeatureRequest.of(
        change.config(),
        asked.toBuilder().features(features).reboot(rebootsAll(change, job)).build());
  }

  /** Without a program to reboot them, the nodes would only time out and go down. */
  private static boolean rebootsAll(Change change, Job job) {
    return job.request().reboot()
        && change.follows(NodeRule.JOBS_MAY_ASK_FOR_REBOOTS)
        && (!PowerSettings.REBOOT_PROGRAM.in(change.config()).isEmpty()
            || resumeProgramReboots(change));
  }

  private static List<Node> nodes(Change change, JobStart start) {
    return start.allocation().nodes().stream().map(share -> change.node(share.node())).toList();
  }

  private static void reboot(Change change, Node before, String features) {
    Node node =
        before.toBuilder()
            .featuresActive(
                ChangeableFeatures.replaced(change.config(), before.featuresActive(), features))
            .build();
    Node booting = NodePowerUp.comingUp(node, change.now());
    if (NodeLifecycle.has(node, NodeFlag.CLOUD)) {
      change.put(node); // It is woken as usual, with the job's features in the resume file.
    } else if (usesResumeProgram(change, node)) {
      resume(change, booting, features, false);
    } else {
      order(
          change,
          booting.toBuilder().flags(booting.flags() | NodeFlag.REBOOT_ISSUED.bit()).build(),
          features,
          false);
    }
  }

  private static boolean usesResumeProgram(Change change, Node node) {
    return NodeLifecycle.has(node, NodeFlag.POWERED_DOWN) || resumeProgramReboots(change);
  }

  private static boolean resumeProgramReboots(Change change) {
    return PowerSaving.of(change.state()).isPresent()
        && !Behaviour.JOB_REBOOTS_ARE_ISSUED.in(EmulatedRelease.of(change.config()));
  }

  private static void resume(Change change, Node node, String features, boolean repeat) {
    change.put(node.toBuilder().rebootInDoubt(false).build());
    change.owe(
        PowerActions.effect(
                PowerSettings.RESUME_PROGRAM, null, List.of(node.name().value(), features))
            .repeat(repeat));
  }

  private static void order(Change change, Node node, String features, boolean repeat) {
    change.put(node.toBuilder().registrationOwed(false).rebootInDoubt(false).build());
    change.owe(PowerActions.reboot(change.state(), node.name(), null, features).repeat(repeat));
  }

  /** True for the effects that reboot a node for a job. */
  public static boolean isOrder(Effect effect) {
    return (effect.kind() == EffectKind.REBOOT && effect.text() != null)
        || (effect.kind() == EffectKind.RUN_POWER_PROGRAM && effect.arguments().size() > 1);
  }

  /** Orders the reboot again, with the features of the first order. */
  static void repeat(Change change, Node node) {
    String features =
        Objects.requireNonNullElse(
            ChangeableFeatures.changeableOf(change.config(), node.featuresActive()), NO_FEATURES);
    if (ChangeableFeatures.isRebooting(change.state(), node)) {
      order(change, node, features, true);
    } else {
      resume(change, node, features, true);
    }
  }

  /** Ends the reboot of a node that is back or timed out, if it has one, and returns the node. */
  public static Node end(Change change, Node node) {
    if (NodeLifecycle.has(node, NodeFlag.POWERING_UP)
        && (change.config().featureHelpers() != null
            || ChangeableFeatures.isRebooting(change.state(), node))) {
      withdraw(change, node.name());
      change.put(node.toBuilder().flags(node.flags() & ~NodeFlag.REBOOT_ISSUED.bit()).build());
    }
    return change.node(node.name());
  }

  private static void withdraw(Change change, NodeName name) {
    for (Effect effect : List.copyOf(change.effectsOf(JobId.of(0)))) {
      boolean reboots =
          effect.kind() == EffectKind.REBOOT
              ? effect.nodes().contains(name)
              : isOrder(effect) && effect.arguments().get(0).equals(name.value());
      if (reboots) {
        change.settle(effect.id());
      }
    }
  }
}

package baton.controller.dispatch.monitor;

import baton.controller.fault.Quarantine;
import baton.controller.model.ClusterState;
import baton.controller.model.JobState;
import baton.controller.model.NodeName;
import baton.controller.model.Step;
import baton.controller.model.StepKey;
import baton.protocol.type.JobId;
import java.time.Duration;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Asks nodes whether the steps that others wait for still exist. Nobody reports the end of a step
 * whose srun never got the answer, or whose node has rebooted. Only a registration shows that, and
 * the next routine one may be half an hour away. For the node watch's thread alone.
 */
final class BlockingSteps {
  private static final String TASK = "looking for the steps that block step";
  private static final long LOOK_NANOS = Duration.ofSeconds(30).toNanos();
  private static final long AGAIN_NANOS = Duration.ofMinutes(2).toNanos();

  /** A job's steps as they were last seen, and when to ask if they stay so. */
  private record Stall(List<Step> steps, long askNanos) {}

  private final Quarantine quarantine;
  private final Consumer<NodeName> askNode;
  private Map<JobId, Stall> stalls = new HashMap<>();
  private long lookNanos;

  BlockingSteps(Quarantine quarantine, Consumer<NodeName> askNode, long now) {
    this.quarantine = quarantine;
    this.askNode = askNode;
    this.lookNanos = now;
  }

  /** A job whose steps come and go costs no registration. */
  void look(ClusterState state, long now) {
    if (now - lookNanos < 0) {
      return;
    }
    lookNanos = now + LOOK_NANOS;
    Map<JobId, Stall> next = new HashMap<>();
    Set<NodeName> nodes = new LinkedHashSet<>();
    quarantine.each(
        TASK,
        state.steps().values(),
        StepKey::of,
        step -> {
          if (step.state() == JobState.PENDING) {
            next.computeIfAbsent(step.jobId(), id -> look(state, id, now, nodes));
          }
        });
    stalls = next;
    nodes.forEach(askNode);
  }

  private Stall look(ClusterState state, JobId id, long now, Set<NodeName> nodes) {
    List<Step> steps =
        state.stepsOf(id).stream().filter(step -> step.state() != JobState.PENDING).toList();
    Stall stall = stalls.get(id);
    if (stall == null || !stall.steps().equals(steps)) {
      return new Stall(steps, now + LOOK_NANOS);
    }
    if (now - stall.askNanos() < 0) {
      return stall;
    }
    steps.forEach(step -> nodes.addAll(witnesses(step)));
    return new Stall(steps, now + AGAIN_NANOS);
  }

  /** The first node reports for all, so it is the only one to ask while none has ended. */
  private static List<NodeName> witnesses(Step step) {
    BitSet exited = step.exitedNodes() == null ? new BitSet() : step.exitedNodes().toBitSet();
    return IntStream.range(0, step.shares().size())
        .filter(number -> exited.isEmpty() ? number == 0 : !exited.get(number))
        .mapToObj(number -> step.shares().get(number).node())
        .toList();
  }
}

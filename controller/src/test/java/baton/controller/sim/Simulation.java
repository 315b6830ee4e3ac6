package baton.controller.sim;

import baton.controller.check.Auditor;
import baton.controller.check.Violation;
import baton.controller.model.ClusterState;
import baton.controller.model.Effect;
import baton.controller.model.EffectKind;
import baton.controller.model.Job;
import baton.controller.model.Node;
import baton.controller.model.flag.NodeFlag;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.node.NodeLifecycle;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * One run: a cluster lives for some minutes, things go wrong, all is healed, and must come to rest.
 */
final class Simulation {
  private static final long PATIENCE = 45 * 60 * Timeline.SECOND;

  /** Shares no beat with what agents do again and again, or rest would not be seen for ever. */
  private static final long LOOK = 19_370 * Timeline.MILLI;

  /**
   * What came of a run.
   *
   * @param violation null for none
   * @param digest of all that happened
   */
  record Result(
      long seed,
      Violation violation,
      long digest,
      long events,
      int jobs,
      int scripts,
      int preemptions,
      int suspensions,
      int borrowings,
      int wakes,
      int hetStarts,
      int stepStarts,
      int stepWaits,
      long seconds,
      List<String> trace) {
    String summary() {
      return String.format(
          Locale.ROOT,
          "seed %d: %s, digest %016x, %d events in %d s, %d jobs, %d scripts",
          seed,
          violation == null ? "well" : violation.invariant(),
          digest,
          events,
          seconds,
          jobs,
          scripts);
    }
  }

  private final long seed;
  private final Trace trace;
  private final Cluster cluster;
  private final PowerAdministrator administrator;
  private final long troubled;

  private Simulation(long seed, Plant plant, boolean traced, Set<Feature> features) {
    this.seed = seed;
    this.trace = new Trace(traced);
    Chance chance = new Chance(seed);
    Chance scale = chance.of("scale");
    ClusterShape shape = ClusterShape.of(chance.of("shape"), features);
    boolean savesPower = shape.savesPower();
    this.cluster = new Cluster(shape, plant, trace, chance);
    // a fault must last into the next run of a job, to mix up the steps of both
    this.troubled = scale.between(60, shape.hasSteps() ? 500 : 300) * Timeline.SECOND;
    new Disturbances(cluster, chance.of("disturbances")).plan(troubled);
    // nodes must be idle between jobs to go down
    cluster.users().plan(scale.number(5, 14), savesPower ? troubled * 3 / 4 : troubled / 3);
    this.administrator = new PowerAdministrator(cluster, chance.of("administrator"));
    if (savesPower) {
      administrator.plan(troubled);
    }
  }

  static Result run(long seed, Plant plant, boolean traced) {
    return run(seed, plant, traced, Set.of());
  }

  /** With a planted bug, a seed has only the features that the bug needs, and those forced. */
  static Result run(long seed, Plant plant, boolean traced, Set<Feature> forced) {
    Set<Feature> features = EnumSet.allOf(Feature.class);
    features.removeIf(feature ->
        !forced.contains(feature)
            && !(plant.equals(Plant.NONE) ? feature.isIn(seed) : plant.needs().contains(feature)));
    return run(new Simulation(seed, plant, traced, features));
  }

  private static Result run(Simulation simulation) {
    Auditor auditor = simulation.cluster.auditor();
    try {
      simulation.live();
    } catch (RuntimeException fault) {
      StringWriter text = new StringWriter();
      fault.printStackTrace(new PrintWriter(text));
      auditor.found("fault", text.toString());
    }
    Timeline timeline = simulation.cluster.timeline();
    return new Result(
        simulation.seed,
        auditor.violation(),
        simulation.trace.digest(),
        timeline.steps(),
        auditor.acknowledged(),
        auditor.scripts(),
        auditor.preemptions(),
        auditor.suspensions(),
        auditor.borrowings(),
        auditor.power().wakes(),
        auditor.het().starts(),
        auditor.steps().starts(),
        auditor.steps().waits(),
        timeline.now() / Timeline.SECOND,
        simulation.trace.lines());
  }

  private void live() {
    trace.say("seed", seed, cluster.shape());
    if (!passes(troubled)) {
      return;
    }
    cluster.trouble().heal();
    cluster.users().leave();
    if (!comesToRest()) {
      return;
    }
    cluster.plant().judge(cluster.auditor());
    cluster.plant().mend();
    if (!comesToRest() || (cluster.shape().savesPower() && !wakesAllNodes())) {
      return;
    }
    for (ControllerMachine machine : cluster.controllers()) {
      cluster
          .auditor()
          .compare(
              machine.name(),
              machine.life().published().position(),
              machine.life().published().state());
    }
    cluster.auditor().judge();
  }

  /** No node may have left the pool for good, or be on or off unknown to the state. */
  private boolean wakesAllNodes() {
    if (state().nodes().isEmpty()) {
      return true; // the first leader was lost before it had read slurm.conf
    }
    for (Slurmd node : cluster.nodes()) {
      cluster.auditor().power().judge(node.name(), node.isSwitchedOff());
    }
    cluster.users().submitForAllNodes();
    return passes(cluster.timeline().now() + LOOK) && comesToRest();
  }

  /** Waits until all have come to their end but those that a planted bug holds up. */
  private boolean comesToRest() {
    long end = cluster.timeline().now() + PATIENCE;
    while (!isAtRest()) {
      if (cluster.timeline().now() > end) {
        cluster.auditor().found("live", "no rest: " + unrest());
        return false;
      }
      release();
      if (!passes(cluster.timeline().now() + LOOK)) {
        return false;
      }
      cluster.auditor().healthyFor(LOOK);
    }
    return true;
  }

  /** Lets time pass; false when something is wrong. */
  private boolean passes(long until) {
    Auditor auditor = cluster.auditor();
    while (auditor.violation() == null && cluster.timeline().step(until)) {
      // one event after the other
    }
    return auditor.violation() == null;
  }

  private ClusterState state() {
    return cluster.auditor().newest();
  }

  private boolean isAtRest() {
    ClusterState state = state();
    if (state == null) {
      return false;
    }
    boolean isHeldUp = state.effects().values().stream().anyMatch(cluster.plant()::holdsUpEffect);
    for (Job job : state.jobs().values()) {
      boolean held = cluster.plant().holdsUp(job);
      isHeldUp |= held;
      if (!held && !JobLifecycle.isCompleted(job)) {
        return false;
      }
    }
    if (isHeldUp) {
      return true;
    }
    if (!state.effects().values().stream().allMatch(this::awaitsWaking)
        || !state.dbdMessages().isEmpty()
        || !inPassingStates().isEmpty()
        || !cluster.switches().isIdle()) {
      return false;
    }
    for (ControllerMachine machine : cluster.controllers()) {
      if (machine.life().published().position().index() != cluster.auditor().newestIndex()) {
        return false;
      }
    }
    return cluster.nodes().stream().allMatch(Slurmd::isIdle);
  }

  /** A node that is off answers its fence when the next job wakes it. */
  private boolean awaitsWaking(Effect effect) {
    return effect.kind() == EffectKind.ABORT_JOB
        && effect.nodes().stream()
            .allMatch(
                name -> NodeLifecycle.has(state().nodes().require(name), NodeFlag.POWERED_DOWN));
  }

  private List<Node> inPassingStates() {
    return state().nodes().values().stream()
        .filter(node -> NodeLifecycle.hasAny(node, PowerAdministrator.PASSING))
        .toList();
  }

  private String unrest() {
    StringBuilder text = new StringBuilder();
    if (state() == null) {
      return "nothing was ever committed";
    }
    for (Job job : state().jobs().values()) {
      if (!JobLifecycle.isCompleted(job)) {
        text.append("job ")
            .append(job.id())
            .append(" is ")
            .append(job.state())
            .append(" (")
            .append(job.reason())
            .append(", ")
            .append(job.launchState())
            .append(") ");
      }
    }
    text.append("owed: ").append(state().effects().values());
    cluster.nodes().stream()
        .filter(node -> !node.isIdle())
        .forEach(node -> text.append(' ').append(node.name()).append(" is busy"));
    inPassingStates().forEach(node -> text.append(' ').append(NodeTrace.describe(node)));
    text.append(" newest: ").append(cluster.auditor().newestIndex());
    for (ControllerMachine machine : cluster.controllers()) {
      text.append(' ').append(machine.name()).append(' ').append(machine.life().raft());
    }
    return text.toString();
  }

  /** The administrator lets go what was held and brings back nodes that are out of service. */
  private void release() {
    if (state() == null) {
      return;
    }
    List<Long> held = new ArrayList<>();
    for (Job job : state().jobs().values()) {
      boolean suspended = JobLifecycle.isSuspended(job);
      if (suspended) {
        cluster.users().resume(job);
      }
      if ((suspended || JobLifecycle.isPending(job)) && job.priority() == 0) {
        // its user releases a heterogeneous job as a whole
        held.add((HetGroups.isComponent(job) ? job.hetJobId() : job.id()).value());
      }
    }
    List<String> out = new ArrayList<>();
    for (Node node : state().nodes().values()) {
      if (!NodeLifecycle.isAvailable(node)
          && (!cluster.shape().savesPower() || administrator.prepareResume(node))) {
        out.add(node.name().value());
      }
    }
    cluster.users().release(held.stream().distinct().toList(), out);
  }
}

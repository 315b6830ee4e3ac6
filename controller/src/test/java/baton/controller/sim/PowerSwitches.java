package baton.controller.sim;

import baton.controller.check.PowerAudit;
import baton.controller.dispatch.script.ScriptRunner;
import baton.controller.sim.Timeline.Actor;
import baton.protocol.type.HostList;
import baton.protocol.type.HostListException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * A site's power programs, and the switches behind them. The programs are idempotent, as the manual
 * demands, and a machine is off within SuspendTimeout of its program's start.
 */
final class PowerSwitches {
  private static final long LONGEST_CALL = 3 * Timeline.SECOND;
  private static final long LONGEST_SHUTDOWN = 6 * Timeline.SECOND;

  private final Cluster cluster;
  private final Chance chance;
  private final PowerAudit audit;
  private final Actor switches = new Actor("switches");
  private final int badBootsPerMille;

  /** The boots under way, by node. */
  private final Map<String, Actor> boots = new HashMap<>();

  private final Set<String> givenUp = new HashSet<>();
  private int underWay;

  PowerSwitches(Cluster cluster, Chance chance) {
    this.cluster = cluster;
    this.chance = chance;
    this.audit = cluster.auditor().power();
    this.badBootsPerMille = chance.pick(List.of(0, 100, 400));
  }

  boolean isIdle() {
    return underWay == 0 && boots.isEmpty();
  }

  /** Whether ResumeFailProgram has switched the node off, and nothing has booted it since. */
  boolean hasGivenUp(String node) {
    return givenUp.contains(node);
  }

  /** Runs programs on a controller's machine. */
  ScriptRunner runnerOf(ControllerLife life) {
    return (command, environment, limit, told) -> {
      cluster.trace().say(life.machine().name(), "runs", command);
      Call call = new Call(life, command.get(0), nodes(command.get(1)), told);
      call.start();
      cluster.moments().programStarted(life.machine());
      return call;
    };
  }

  private List<Slurmd> nodes(String ranged) {
    try {
      List<String> names = HostList.parse(ranged).hosts();
      return cluster.nodes().stream().filter(node -> names.contains(node.name())).toList();
    } catch (HostListException e) {
      throw new IllegalArgumentException(ranged, e);
    }
  }

  private void later(long longest, Runnable work) {
    underWay++;
    cluster
        .timeline()
        .after(
            chance.between(0, longest),
            switches,
            () -> {
              underWay--;
              work.run();
            });
  }

  private void switchOff(Slurmd node) {
    cluster.trace().say(node.name(), "is switched off");
    Actor boot = boots.remove(node.name());
    if (boot != null) {
      cluster.timeline().kill(boot);
    }
    node.switchOff();
  }

  private void switchOn(Slurmd node) {
    if (!node.isSwitchedOff() || boots.containsKey(node.name())) {
      return;
    }
    long timeout = cluster.shape().power().upSeconds() * Timeline.SECOND;
    boolean bad = !cluster.trouble().isOver() && chance.perMille(badBootsPerMille);
    if (bad && chance.perMille(500)) {
      cluster.trace().say(node.name(), "fails to boot");
      return;
    }
    givenUp.remove(node.name());
    Actor boot = new Actor(node.name() + "/boot");
    boots.put(node.name(), boot);
    cluster
        .timeline()
        .after(
            bad ? chance.between(timeout - LONGEST_CALL, timeout + 2 * LONGEST_CALL) : usualBoot(),
            boot,
            () -> {
              cluster.trace().say(node.name(), "has booted");
              boots.remove(node.name());
              node.switchOn();
            });
  }

  private long usualBoot() {
    return chance.between(4 * Timeline.SECOND, 25 * Timeline.SECOND);
  }

  /** One run of a program. It goes on while its controller is paused, and may outlive it. */
  private final class Call implements ScriptRunner.Script {
    private final ControllerLife parent;
    private final String program;
    private final List<Slurmd> nodes;
    private final Consumer<Boolean> told;
    private boolean killed;

    Call(ControllerLife parent, String program, List<Slurmd> nodes, Consumer<Boolean> told) {
      this.parent = parent;
      this.program = program;
      this.nodes = nodes;
      this.told = told;
    }

    void start() {
      if (!program.equals(PowerShape.RESUME)) {
        nodes.forEach(node -> audit.aimed(parent.state(), program, node.name()));
      }
      later(LONGEST_CALL, this::act);
    }

    private void act() {
      killed |= parent.process().isDead() && (parent.machine().isOff() || chance.perMille(500));
      if (!killed) {
        nodes.forEach(this::actOn);
      }
      parent.after(chance.between(0, LONGEST_CALL), () -> told.accept(!killed));
    }

    private void actOn(Slurmd node) {
      switch (program) {
        case PowerShape.RESUME -> {
          audit.resumed(node.name());
          switchOn(node);
        }
        case PowerShape.SUSPEND ->
            later(
                LONGEST_SHUTDOWN,
                () -> {
                  audit.suspended(node.name());
                  switchOff(node);
                });
        case PowerShape.RESUME_FAIL -> {
          switchOff(node);
          givenUp.add(node.name());
        }
        default -> throw new IllegalStateException("no such program: " + program);
      }
    }

    @Override
    public void kill() {
      killed = true;
    }
  }
}

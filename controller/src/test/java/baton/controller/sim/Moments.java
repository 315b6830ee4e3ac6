package baton.controller.sim;

import baton.protocol.message.BatchJobLaunch;
import baton.protocol.message.KillJob;
import baton.protocol.message.SuspendInternal;
import baton.protocol.net.frame.Message;
import baton.protocol.type.JobId;
import java.util.List;

/**
 * What goes wrong just when it matters: while a launch, the end of a script or a kill is under way.
 * Trouble at any time hardly ever meets these moments, and what guards them would not be missed.
 */
final class Moments {
  private enum Moment {
    LAUNCH,
    END,
    KILL
  }

  private static final long MIDWAY = 50 * Timeline.MILLI;

  private final Cluster cluster;
  private final Trouble trouble;
  private final Chance chance;
  private final Chance power;
  private final Chance credentials;
  private final Chance programs;
  private final Chance steps;
  private final int perMille;
  private final Moment chosen;
  private int left;
  private int rejectionsLeft;
  private int failoversLeft;
  private int stepFaultsLeft;

  Moments(Cluster cluster, Chance chance) {
    this.cluster = cluster;
    this.trouble = cluster.trouble();
    this.chance = chance;
    this.power = chance.of("power");
    this.perMille = chance.pick(List.of(100, 300, 900));
    this.chosen = chance.pick(List.of(Moment.values()));
    this.left = chance.pick(List.of(0, 1, 1, 2, 4));
    this.programs = chance.of("programs");
    this.failoversLeft = programs.pick(List.of(0, 1, 2));
    this.steps = chance.of("steps");
    this.stepFaultsLeft = steps.pick(List.of(0, 1, 2, 4));
    this.credentials = chance.of("credentials");
    // planted bugs keep the seeds that find them
    this.rejectionsLeft =
        cluster.plant().equals(Plant.NONE) ? credentials.pick(List.of(0, 0, 0, 1, 3)) : 0;
  }

  /** Whether nothing else is to go wrong: what follows from a moment takes its time. */
  boolean areAlone() {
    return left > 0 && chance.perMille(700);
  }

  private boolean happens(int often) {
    return !trouble.isOver() && chance.perMille(often);
  }

  /** A few times in a run, at moments of one kind: more would only keep all down. */
  private boolean strikes(Moment moment) {
    boolean now = moment == chosen && left > 0 && happens(perMille);
    left -= now ? 1 : 0;
    return now;
  }

  /** A controller is about to tell a node something. */
  void telling(ControllerMachine machine, int node, Message message) {
    mayReject(cluster.nodes().get(node), message);
    if (message.body() instanceof BatchJobLaunch launch && strikes(Moment.LAUNCH)) {
      launching(machine, node, launch.jobId().value());
    } else if (message.body() instanceof KillJob && strikes(Moment.KILL)) {
      killing(node);
    } else if (message.body() instanceof SuspendInternal order && strikes(Moment.KILL)) {
      killing(node);
      if (chance.perMille(300)) {
        // the order may reach the job's next run
        cluster.users().requeue(order.jobId().value());
      }
    }
  }

  /** The node rejects this message already, or only those that follow it. */
  private void mayReject(Slurmd node, Message message) {
    int often = message.body() instanceof BatchJobLaunch ? 300 : 20;
    if (rejectionsLeft > 0 && !trouble.isOver() && credentials.perMille(often)) {
      rejectionsLeft--;
      long after = credentials.perMille(600) ? 0 : credentials.between(0, MIDWAY);
      long seconds = credentials.between(1, 2L * cluster.shape().slurmdTimeoutSeconds() + 150);
      trouble.later(after, () -> trouble.reject(node, seconds));
    }
  }

  private void launching(ControllerMachine machine, int node, long job) {
    int kind = chance.number(0, 16);
    if (kind < 2) {
      lose();
    } else if (kind < 5) {
      delay();
      if (chance.perMille(500)) {
        // the node was heard, and is not when the launch has come
        long heard = chance.between(10, 20) * Timeline.SECOND;
        trouble.later(heard, () -> trouble.bar(host(node), chance.between(20, 60)));
      }
    } else {
      if (kind > 12) {
        // it is on its way for longer than the next leader needs
        delay();
      }
      trouble.later(chance.between(0, MIDWAY), () -> midway(kind, machine, node));
    }
    if (power.perMille(250)) {
      powerFails(machine, cluster.nodes().get(node));
    }
    if (chance.perMille(200)) {
      long after = chance.between(0, 15) * Timeline.SECOND;
      trouble.later(after, () -> cluster.users().requeue(job));
    }
  }

  /** A rack loses its power when the script has begun, and the node's answer is in no log. */
  private void powerFails(ControllerMachine machine, Slurmd node) {
    trouble.depose(machine, 2);
    trouble.sicken(machine, Disk.Health.STALLED, Disk.Health.WELL, 2 * Timeline.SECOND);
    trouble.later(
        power.between(0, Timeline.SECOND),
        () -> {
          trouble.kill(machine, true, power.between(1, 30));
          trouble.powerOff(node, power.between(5, 20));
        });
  }

  private void midway(int kind, ControllerMachine machine, int number) {
    Slurmd node = cluster.nodes().get(number);
    switch (kind) {
      case 5 -> trouble.kill(machine, chance.perMille(300), chance.between(0, 20));
      case 6 -> stallOrStop(machine);
      case 7 -> trouble.crash(node, chance.between(0, 20));
      case 8 -> trouble.powerOff(node, chance.between(5, 60));
      case 9, 10 -> trouble.stop(node, silence());
      case 12 -> {
        // it finds the launch in its socket when who sent it is gone
        trouble.stop(node, chance.between(1, 8));
        trouble.kill(machine, chance.perMille(200), chance.between(0, 3));
      }
      case 13, 14 -> trouble.kill(machine, false, chance.between(0, 3));
      // who has sent it lives on, cut off from the others alone
      case 15, 16 -> trouble.depose(machine, chance.between(5, 40));
      default -> comeBackByHalves(number, silence(), chance.between(0, 60));
    }
  }

  /** What the controller decides next is not on its disk for a while, or it decides nothing. */
  private void stallOrStop(ControllerMachine machine) {
    if (chance.perMille(500)) {
      trouble.stop(machine, chance.between(1, 100));
    } else {
      long stalls = chance.between(1, 60) * Timeline.SECOND;
      trouble.sicken(machine, Disk.Health.STALLED, Disk.Health.WELL, stalls);
    }
  }

  private void killing(int node) {
    int kind = chance.number(0, 5);
    if (kind < 3) {
      delay();
    } else if (kind == 3) {
      lose();
    } else if (kind == 4) {
      trouble.stop(cluster.nodes().get(node), silence());
    } else {
      comeBackByHalves(node, silence(), chance.between(0, 60));
    }
  }

  /** A controller has started a site's program, and may be lost before that has done anything. */
  void programStarted(ControllerMachine machine) {
    if (failoversLeft == 0 || !programs.perMille(300)) {
      return;
    }
    failoversLeft--;
    long seconds = programs.between(1, 60);
    trouble.later(
        programs.between(0, 2 * Timeline.SECOND),
        () -> {
          switch (programs.number(0, 3)) {
            case 0 -> trouble.kill(machine, programs.perMille(500), seconds);
            case 1 -> cluster.controllers().forEach(each -> trouble.kill(each, true, seconds));
            case 2 -> trouble.depose(machine, seconds);
            default -> stallOrStop(machine);
          }
        });
  }

  /** A script has ended, and its node is about to say so. */
  void ended(int node) {
    if (strikes(Moment.END)) {
      int timeout = cluster.shape().slurmdTimeoutSeconds();
      comeBackByHalves(node, timeout + chance.between(5, 25), chance.between(60, 120));
    }
  }

  private boolean strikesStep(int often) {
    boolean now = stepFaultsLeft > 0 && !trouble.isOver() && steps.perMille(often);
    stepFaultsLeft -= now ? 1 : 0;
    return now;
  }

  /** An srun is about to ask for a step, and may never get the answer. */
  void creatingStep() {
    if (!strikesStep(100)) {
      return;
    }
    ControllerMachine first = cluster.controllers().get(0);
    long soon = steps.between(0, 10 * Timeline.MILLI);
    switch (steps.number(0, 3)) {
      case 0 -> lose();
      case 1 -> delay();
      case 2 ->
          trouble.later(soon, () -> trouble.kill(first, steps.perMille(500), steps.between(0, 20)));
      default -> trouble.later(soon, () -> stallOrStop(first));
    }
  }

  /** An srun is launching its step on this node, and perhaps on others. */
  void launchingStep(Slurmd node, JobId job) {
    if (!strikesStep(200)) {
      return;
    }
    int host = cluster.hostOf(node.name());
    trouble.later(
        steps.between(0, steps.pick(List.of(MIDWAY, 20 * Timeline.SECOND, 70 * Timeline.SECOND))),
        () -> {
          switch (steps.number(0, 5)) {
            case 0 -> trouble.powerOff(node, steps.between(5, 60));
            case 1 -> trouble.crash(node, silence() + steps.between(0, 200));
            case 2 -> trouble.stop(node, silence());
            case 3 -> cluster.users().requeue(job.value());
            default -> trouble.isolate(host, true, true, silence() + steps.between(0, 200));
          }
        });
  }

  /** A step's tasks have ended on a host, whose report may come in the job's next run. */
  void stepEnded(int host) {
    if (strikesStep(100)) {
      long silent = silence();
      trouble.isolate(host, true, true, silent);
      trouble.bar(host, silent + steps.between(0, 250));
    }
  }

  private int host(int node) {
    return cluster.shape().controllers() + node;
  }

  /** The message that is about to be sent is lost, or its answer, as others of these seconds. */
  private void lose() {
    trouble.disturb(new Network.Faults(600, 0, 0), chance.between(1, 3));
  }

  /** It comes late, perhaps when it has been given up. */
  private void delay() {
    trouble.disturb(new Network.Faults(0, 800, 0), chance.between(1, 3));
  }

  /** The node is cut off, answers again, and is still not heard when it speaks itself. */
  private void comeBackByHalves(int node, long silent, long unheard) {
    trouble.isolate(host(node), true, chance.perMille(500), silent);
    trouble.bar(host(node), silent + unheard);
  }

  /** Some seconds, longer than a launch is in doubt, or so long that the node is given up. */
  private long silence() {
    int timeout = cluster.shape().slurmdTimeoutSeconds();
    return switch (chance.number(0, 2)) {
      case 0 -> chance.between(1, 30);
      case 1 -> chance.between(40, 130);
      default -> chance.between(timeout, timeout + 60L);
    };
  }

  /** How long the scheduler thinks about a plan, in nanoseconds. */
  long planTakes() {
    return happens(perMille) ? chance.between(0, 5 * Timeline.SECOND) : 0;
  }

  /** How long it takes until the agents of a controller know of a change, in nanoseconds. */
  long newsTakes() {
    return happens(perMille / 20) ? chance.between(1, 3000) * Timeline.MILLI : Timeline.MILLI;
  }

  /** Who looks something up is stopped in the midst of what he does, now and then. */
  void lookedUp(ControllerLife life) {
    if (happens(perMille / 20)) {
      cluster.timeline().pause(life.process(), chance.between(1, 100) * Timeline.SECOND);
    }
  }
}

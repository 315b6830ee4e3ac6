package baton.controller.sim;

import baton.controller.sim.Timeline.Actor;

/** What can go wrong, each until it is mended by itself or with all the rest. */
final class Trouble {
  private final Cluster cluster;
  private final Actor process = new Actor("fate");
  private boolean over;

  Trouble(Cluster cluster) {
    this.cluster = cluster;
  }

  /** True once nothing goes wrong any more. */
  boolean isOver() {
    return over;
  }

  /** Plans something that goes wrong, or that mends it: void when all has been healed. */
  void later(long nanos, Runnable work) {
    cluster
        .timeline()
        .after(
            nanos,
            process,
            () -> {
              if (!over) {
                work.run();
              }
            });
  }

  private void laterSeconds(long seconds, Runnable work) {
    later(seconds * Timeline.SECOND, work);
  }

  /** The controller dies, by a power cut or not, and is started again. */
  void kill(ControllerMachine machine, boolean powerCut, long seconds) {
    say(machine.name(), powerCut ? "loses its power" : "is killed");
    machine.kill(powerCut);
    laterSeconds(seconds, machine::start);
  }

  /** The controller's process is stopped, and goes on as if nothing had been. */
  void stop(ControllerMachine machine, long seconds) {
    if (machine.life() != null) {
      stop(machine.life().process(), seconds);
    }
  }

  /** The disk of a controller does badly for a time. */
  void sicken(ControllerMachine machine, Disk.Health log, Disk.Health term, long nanos) {
    say(machine.name(), "has a bad disk: log", log, "term", term);
    machine.disk().health(log, term);
    later(nanos, () -> machine.disk().health(Disk.Health.WELL, Disk.Health.WELL));
  }

  /** slurmd is stopped: what comes waits in its socket. */
  void stop(Slurmd node, long seconds) {
    if (node.listener() != null) {
      stop(node.listener(), seconds);
    }
  }

  private void stop(Actor process, long seconds) {
    say(process, "is stopped for", seconds, "s");
    cluster.timeline().stop(process);
    laterSeconds(seconds, () -> cluster.timeline().goOn(process));
  }

  /** slurmd dies and is started again; scripts live on. */
  void crash(Slurmd node, long seconds) {
    if (node.listener() != null) {
      say("slurmd of", node.name(), "dies");
      node.crash();
      laterSeconds(seconds, node::start);
    }
  }

  /** The node dies, and all that runs there. */
  void powerOff(Slurmd node, long seconds) {
    if (node.listener() != null) {
      say(node.name(), "loses its power");
      node.powerOff();
      laterSeconds(seconds, node::boot);
    }
  }

  /** slurmd answers that it rejects the credential, and its own are refused; scripts live on. */
  void reject(Slurmd node, long seconds) {
    say(node.name(), "rejects credentials for", seconds, "s");
    node.setRejecting(true);
    laterSeconds(seconds, () -> node.setRejecting(false));
  }

  /** Messages are lost, slow and repeated. */
  void disturb(Network.Faults faults, long seconds) {
    say("the network is bad:", faults);
    cluster.network().faults(faults);
    laterSeconds(seconds, () -> cluster.network().faults(Network.Faults.NONE));
  }

  /** Nothing leaves a host, or comes to it, or neither. */
  void isolate(int host, boolean out, boolean in, long seconds) {
    say("host", host, "is cut off", out ? "out" : "", in ? "in" : "");
    isolated(host, out, in, true);
    laterSeconds(seconds, () -> isolated(host, out, in, false));
  }

  private void isolated(int host, boolean out, boolean in, boolean closed) {
    for (int other = 0; other < cluster.hosts(); other++) {
      if (other != host && out) {
        cluster.network().cut(host, other, closed);
      }
      if (other != host && in) {
        cluster.network().cut(other, host, closed);
      }
    }
  }

  /** A controller hears of no other, and they of it; nodes reach it, and it them. */
  void depose(ControllerMachine machine, long seconds) {
    say(machine.name(), "is cut off from the other controllers");
    deposed(machine, true);
    laterSeconds(seconds, () -> deposed(machine, false));
  }

  private void deposed(ControllerMachine machine, boolean closed) {
    for (ControllerMachine other : cluster.controllers()) {
      if (other != machine) {
        cluster.network().cut(machine.id(), other.id(), closed);
        cluster.network().cut(other.id(), machine.id(), closed);
      }
    }
  }

  /** A host answers, and is not heard when it speaks itself. */
  void bar(int host, long seconds) {
    say("host", host, "gets no connection");
    cluster.network().bar(host, true);
    laterSeconds(seconds, () -> cluster.network().bar(host, false));
  }

  void cut(int from, int to, long seconds) {
    say("nothing comes from", from, "to", to);
    cluster.network().cut(from, to, true);
    laterSeconds(seconds, () -> cluster.network().cut(from, to, false));
  }

  /** Everything is well from now on. */
  void heal() {
    over = true;
    say("all is healed");
    cluster.network().heal();
    for (ControllerMachine machine : cluster.controllers()) {
      machine.disk().health(Disk.Health.WELL, Disk.Health.WELL);
      machine.start();
      goOn(machine.life().process());
    }
    for (Slurmd node : cluster.nodes()) {
      node.setRejecting(false);
      node.boot();
      node.start();
      if (!node.isSwitchedOff()) {
        goOn(node.listener());
      }
    }
  }

  private void goOn(Actor stopped) {
    while (stopped.isStopped()) {
      cluster.timeline().goOn(stopped);
    }
  }

  private void say(Object... parts) {
    cluster.trace().sayAs("fate:", parts);
  }
}

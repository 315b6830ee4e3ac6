package baton.controller.sim;

import baton.controller.check.StepAudit;
import baton.controller.sim.Network.Answered;
import baton.controller.sim.Timeline.Actor;
import baton.protocol.message.MessageType;
import baton.protocol.message.StepComplete;
import java.util.BitSet;

/**
 * The slurmstepd of one step on one node, with its tasks. The step's first node gathers the ends of
 * the others, and reports them together.
 *
 * <p>Source of the behaviour: 22.05 src/slurmd/slurmstepd/mgr.c and req.c.
 */
final class Stepd {
  private static final long CHILDREN_WAIT = 63 * Timeline.SECOND;
  private static final long REPORT_RETRY = 60 * Timeline.SECOND;
  private static final int PARENT_TRIES = 5;

  private final Cluster cluster;
  private final Slurmd node;
  private final StepLaunch step;
  private final StepAudit audit;
  private final Actor process;
  private final Countdown time;
  private final int rank;
  private final BitSet ended = new BitSet();
  private boolean over;
  private boolean reporting;
  private int waitStatus;

  Stepd(Cluster cluster, Slurmd node, StepLaunch step, long nanos) {
    this.cluster = cluster;
    this.node = node;
    this.step = step;
    this.audit = cluster.auditor().steps();
    this.process = new Actor(node.name() + "/" + step.port());
    this.time = new Countdown(nanos, cluster.timeline().now());
    this.rank = step.nodes().indexOf(node.name());
  }

  StepLaunch step() {
    return step;
  }

  boolean isOver() {
    return over;
  }

  boolean isGone() {
    return process.isDead();
  }

  boolean isStopped() {
    return time.isStopped();
  }

  /** Tasks start only if their output can be connected to srun. */
  void start() {
    if (step.srun().hasExited()) {
      audit.tasksEnded(step.port(), node.name());
      end(1 << 8, false);
      return;
    }
    say("starts");
    audit.tasksStarted(step.port(), node.name(), step.coresOn(node.name()));
    awaitExit();
  }

  void setStopped(boolean stop) {
    if (!over && stop != isStopped()) {
      say(stop ? "stops" : "continues");
      time.setStopped(stop, cluster.timeline().now());
      if (!stop) {
        awaitExit();
      }
    }
  }

  private void awaitExit() {
    after(
        time.endNanos() - cluster.timeline().now(),
        () -> {
          if (!over && time.endNanos() <= cluster.timeline().now()) {
            say("has ended");
            audit.tasksEnded(step.port(), node.name());
            cluster.moments().stepEnded(cluster.hostOf(node.name()));
            end(0, false);
          }
        });
  }

  /** After an abort, it does not wait for the other nodes. It still reports. */
  void kill(int signal, boolean abort) {
    if (!over) {
      say("is killed");
      audit.tasksKilled(step.port(), node.name());
      end(signal, abort);
    }
  }

  void losePower() {
    step.diedOn(node.name());
    cluster.timeline().losePower(process);
  }

  private void end(int status, boolean abort) {
    over = true;
    waitStatus = status;
    ended.set(rank);
    tellSrun();
    if (rank > 0) {
      tellParent(PARENT_TRIES);
    } else {
      after(abort || ended.cardinality() == step.nodes().size() ? 0 : CHILDREN_WAIT, this::report);
    }
  }

  /** The connection is open, so TCP delivers this when it can. */
  private void tellSrun() {
    Srun srun = step.srun();
    Actor shell = srun.shell().process();
    if (cluster.network().connects(cluster.hostOf(node.name()), srun.shell().host())) {
      cluster.timeline().after(Timeline.MILLI, shell, () -> srun.tasksExited(node.name()));
    } else {
      cluster.timeline().after(2 * Timeline.SECOND, shell, this::tellSrun);
    }
  }

  private void tellParent(int tries) {
    Slurmd parent = cluster.node(step.nodes().get(0));
    cluster
        .network()
        .<Boolean>ask(
            cluster.hostOf(node.name()),
            process,
            cluster.hostOf(parent.name()),
            parent::listener,
            answer -> answer.accept(parent.steps().childEnded(step, rank)),
            outcome -> {
              if (outcome.equals(new Answered.Told<>(true))) {
                exit();
              } else {
                after(Timeline.SECOND, tries > 1 ? () -> tellParent(tries - 1) : this::report);
              }
            });
  }

  /** False if it waits for the other nodes no longer. */
  boolean childEnded(int child) {
    if (reporting) {
      return false;
    }
    ended.set(child);
    if (ended.cardinality() == step.nodes().size()) {
      after(0, this::report);
    }
    return true;
  }

  private void report() {
    if (!reporting) {
      reporting = true;
      report(ended.nextSetBit(0));
    }
  }

  /** One message for each range of nodes, repeated until anybody answers anything. */
  private void report(int first) {
    if (first < 0) {
      exit();
      return;
    }
    int last = ended.nextClearBit(first) - 1;
    StepComplete body =
        StepComplete.builder()
            .stepId(step.id())
            .firstNode(first)
            .lastNode(last)
            .stepReturnCode(waitStatus)
            .build();
    say("reports nodes", first, "to", last);
    node.report(
        process,
        MessageType.REQUEST_STEP_COMPLETE,
        body,
        heard -> {
          if (heard) {
            report(ended.nextSetBit(last + 1));
          } else {
            after(REPORT_RETRY, () -> report(first));
          }
        });
  }

  private void exit() {
    say("is gone");
    audit.stepdExited(step.port(), node.name());
    cluster.timeline().kill(process);
  }

  void after(long nanos, Runnable work) {
    cluster.timeline().after(nanos, process, work);
  }

  private void say(Object... parts) {
    String name = step.id().jobId() + "." + step.id().stepId();
    cluster.trace().sayAs(node.name() + " step " + name + " (" + step.port() + ")", parts);
  }
}

package baton.controller.sim;

import baton.controller.model.flag.KillFlag;
import baton.protocol.error.SlurmError;
import baton.protocol.message.SignalTasks;
import baton.protocol.message.StepId;
import baton.protocol.type.JobId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * The slurmstepds of a node's srun steps, and what slurmd does with them. They outlive slurmd.
 *
 * <p>Source of the behaviour: 22.05 src/slurmd/slurmd/req.c.
 */
final class NodeSteps {
  private final Cluster cluster;
  private final Slurmd node;
  private final Chance chance;
  private final List<Stepd> stepds = new ArrayList<>();

  NodeSteps(Cluster cluster, Slurmd node, Chance chance) {
    this.cluster = cluster;
    this.node = node;
    this.chance = chance;
  }

  private List<Stepd> where(Predicate<StepId> wanted) {
    stepds.removeIf(Stepd::isGone);
    return stepds.stream().filter(stepd -> wanted.test(stepd.step().id())).toList();
  }

  private List<Stepd> of(JobId jobId) {
    return where(id -> id.jobId().equals(jobId));
  }

  /** No message names a run. */
  private List<Stepd> named(StepId name) {
    return where(id -> id.jobId().equals(name.jobId()) && id.stepId() == name.stepId());
  }

  /** What a registration lists. */
  List<StepId> ids() {
    return where(id -> true).stream().map(stepd -> stepd.step().id()).toList();
  }

  boolean has(JobId jobId) {
    return !of(jobId).isEmpty();
  }

  boolean hasTasks(JobId jobId) {
    return !of(jobId).stream().allMatch(Stepd::isOver);
  }

  void start(StepLaunch step) {
    long nanos = chance.perMille(700) ? step.nanos() : chance.between(0, step.nanos());
    Stepd stepd = new Stepd(cluster, node, step, nanos);
    stepds.add(stepd);
    stepd.start();
  }

  boolean childEnded(StepLaunch step, int rank) {
    return named(step.id()).stream().anyMatch(one -> one.step() == step && one.childEnded(rank));
  }

  void setStopped(JobId jobId, boolean stop) {
    of(jobId).forEach(stepd -> stepd.setStopped(stop));
  }

  /** REQUEST_SIGNAL_TASKS for one step or all. Tasks ignore signals other than TERM and KILL. */
  SlurmError signal(SignalTasks asked) {
    boolean all = KillFlag.STEPS_ONLY.isIn(asked.flags()) || KillFlag.FULL_JOB.isIn(asked.flags());
    List<Stepd> meant = all ? of(asked.stepId().jobId()) : named(asked.stepId());
    meant.forEach(stepd -> signal(stepd, asked.signal()));
    return meant.isEmpty() ? SlurmError.ESLURM_INVALID_JOB_ID : SlurmError.SLURM_SUCCESS;
  }

  private void signal(Stepd stepd, int signal) {
    if (signal == StepUsers.KILL
        || (signal == StepUsers.TERM && !stepd.isStopped() && chance.perMille(700))) {
      stepd.kill(signal, false);
    }
  }

  /** slurmd sends the later SIGKILL itself, and nothing at all to a suspended step. */
  void timeOut(StepId name) {
    for (Stepd stepd : named(name)) {
      cluster.auditor().steps().gotTimeLimit(stepd.step().port(), node.name());
      if (!stepd.isStopped()) {
        terminate(stepd);
      }
    }
  }

  /** The job ends. */
  void end(JobId jobId, boolean abort) {
    for (Stepd stepd : of(jobId)) {
      if (abort || stepd.isStopped()) {
        stepd.after(chance.between(0, Timeline.SECOND), () -> stepd.kill(StepUsers.KILL, abort));
      } else {
        terminate(stepd);
      }
    }
  }

  private void terminate(Stepd stepd) {
    signal(stepd, StepUsers.TERM);
    long last = Math.max(cluster.shape().killWaitSeconds(), 5) * Timeline.SECOND;
    cluster.timeline().after(last, node.listener(), () -> signal(stepd, StepUsers.KILL));
  }

  void losePower() {
    where(id -> true).forEach(Stepd::losePower);
  }
}

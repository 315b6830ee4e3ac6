package baton.controller.sim;

import baton.controller.check.SrunBook.Wish;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.Step;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.sim.Network.Answered;
import baton.controller.sim.Timeline.Actor;
import baton.protocol.message.BatchJobLaunch;
import baton.protocol.message.JobStepKill;
import baton.protocol.message.MessageType;
import baton.protocol.message.StepId;
import baton.protocol.net.client.Delivered;
import baton.protocol.net.client.SendFailure;
import baton.protocol.net.client.SendOutcome;
import baton.protocol.net.frame.Message;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/** What users do with steps: their scripts and allocations start sruns, and they signal steps. */
final class StepUsers {
  static final int KILL = 9;
  static final int TERM = 15;
  private static final int USR1 = 10;
  private static final int FIRST_PORT = 1000;

  private final Cluster cluster;
  private final Chance chance;
  private final Actor process = new Actor("step-users");
  private final List<Srun> byPort = new ArrayList<>();
  private final Set<JobId> allocations = new HashSet<>();
  private int lastPid;

  StepUsers(Cluster cluster, Chance chance) {
    this.cluster = cluster;
    this.chance = chance;
  }

  /** Makes many jobs wide, and some of those survive a node. */
  void widen(JobRequest.Builder request) {
    if (chance.perMille(600)) {
      int nodes = chance.number(2, cluster.shape().nodes());
      request
          .minNodes(nodes)
          .maxNodes(nodes)
          .minCpus(nodes * (long) chance.number(1, 2))
          .memoryMiB(100)
          .killOnNodeFail(chance.perMille(600));
    }
  }

  /** A script starts on a node. */
  Shell shellOf(BatchJobLaunch launch, int host) {
    Shell shell = new Shell(cluster.timeline(), launch.jobId(), launch.restartCount(), host);
    if (cluster.shape().hasSteps()) {
      int nodes = (int) launch.credential().body().jobNodeCount();
      fill(shell, nodes, launch.credential().body().jobCores().cardinality());
    }
    return shell;
  }

  /** salloc waits until the nodes are up, runs its sruns, and then gives the allocation back. */
  void use(JobId id, Runnable giveBack) {
    if (allocations.add(id)) {
      awaitNodes(id, giveBack);
    }
  }

  private Job active(JobId id) {
    return cluster.auditor().newest().jobs().get(id).filter(JobLifecycle::isActive).orElse(null);
  }

  private void awaitNodes(JobId id, Runnable giveBack) {
    Job job = active(id);
    if (job == null) {
      giveBack.run();
    } else if (JobLifecycle.isConfiguring(job)) {
      cluster.timeline().after(2 * Timeline.SECOND, process, () -> awaitNodes(id, giveBack));
    } else {
      Shell shell = new Shell(cluster.timeline(), id, job.restartCount(), cluster.hosts() - 1);
      int cores =
          job.allocation().get(0).nodes().stream().mapToInt(one -> one.cores().cardinality()).sum();
      fill(shell, job.allocation().get(0).nodes().size(), cores);
      awaitSruns(shell, giveBack);
    }
  }

  private void awaitSruns(Shell shell, Runnable giveBack) {
    cluster
        .timeline()
        .after(
            chance.between(1, 10) * Timeline.SECOND,
            process,
            () -> {
              if (shell.isBusy() && active(shell.jobId()) != null) {
                awaitSruns(shell, giveBack);
              } else {
                shell.kill();
                giveBack.run();
              }
            });
  }

  private void fill(Shell shell, int nodes, int cores) {
    for (int left = chance.number(1, 4); left > 0; left--) {
      Wish wish =
          new Wish(
              chance.perMille(500) ? nodes : chance.number(1, nodes),
              chance.number(1, cores / nodes),
              chance.perMille(300),
              chance.perMille(150),
              chance.perMille(300),
              chance.perMille(250) ? 1 : 0);
      long after = chance.between(0, chance.pick(List.of(0, 1, 30, 100)) * Timeline.SECOND);
      lastPid++;
      shell.add(new Srun(cluster, shell, wish, lastPid, chance.of("srun" + lastPid)), after);
      if (chance.perMille(200)) {
        long later = after + chance.between(0, 20 * Timeline.SECOND);
        cluster.timeline().after(later, process, () -> signal(shell.jobId()));
      }
    }
    if (chance.perMille(850)) {
      shell.awaitSteps();
    }
  }

  /** scancel for a step that squeue shows, or with a signal for all steps of the job. */
  private void signal(JobId id) {
    List<Step> shown =
        cluster.auditor().newest().stepsOf(id).stream()
            .filter(step -> step.state() != JobState.PENDING)
            .toList();
    if (shown.isEmpty()) {
      return;
    }
    int signal = chance.pick(List.of(KILL, KILL, TERM, USR1));
    boolean all = signal != KILL && chance.perMille(300);
    long stepId = all ? NoVal.NO_VAL : chance.pick(shown).stepId();
    cluster.trace().say("users: signal", signal, "to step", id, stepId);
    if (signal != USR1) {
      cluster.auditor().steps().signalAsked(id.value(), stepId);
    }
    new NodeLink(cluster, cluster.hosts() - 1)
        .askAsUser(
            process,
            all ? MessageType.REQUEST_KILL_JOB : MessageType.REQUEST_CANCEL_JOB_STEP,
            JobStepKill.builder()
                .stepId(StepId.builder().jobId(id).stepId(stepId).build())
                .signal(signal)
                .build(),
            outcome -> {});
  }

  int openPort(Srun srun) {
    byPort.add(srun);
    return FIRST_PORT + byPort.size() - 1;
  }

  boolean hasOpened(int port) {
    return port >= FIRST_PORT && port < FIRST_PORT + byPort.size();
  }

  /** A controller sends a message to an srun's port. */
  void send(ControllerLife from, int port, Message message, Consumer<SendOutcome> told) {
    Srun srun = byPort.get(port - FIRST_PORT);
    cluster.trace().say(from.machine().name(), "sends", message.type(), "to srun", port);
    cluster
        .network()
        .<SendOutcome>ask(
            from.machine().id(),
            from.process(),
            srun.shell().host(),
            () -> srun.listensAt(port) ? process : null,
            answer -> {
              if (srun.listensAt(port)) {
                srun.accept(message);
                answer.accept(new Delivered());
              } else {
                answer.accept(new SendFailure(SendFailure.Reason.REFUSED, "nobody listens"));
              }
            },
            (Answered<SendOutcome> answered) -> told.accept(SimulatedChannel.outcome(answered)));
  }
}

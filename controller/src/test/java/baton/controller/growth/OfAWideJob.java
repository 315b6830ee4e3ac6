package baton.controller.growth;

import baton.controller.apply.Fixture;
import baton.controller.apply.StateMachine;
import baton.controller.command.Command;
import baton.controller.command.EffectAnswered;
import baton.controller.command.EpilogCompleted;
import baton.controller.command.NodeSilence;
import baton.controller.command.NodesSilent;
import baton.controller.command.PrologCompleted;
import baton.controller.command.SignalJob;
import baton.controller.command.TimePassed;
import baton.controller.command.UpdateNodes;
import baton.controller.model.Effect;
import baton.controller.model.EffectKind;
import baton.controller.model.NodeName;
import baton.controller.model.NodeState;
import baton.controller.rules.job.JobLifecycle;
import baton.protocol.error.SlurmError;
import baton.protocol.type.JobId;
import java.util.List;

/**
 * What happens to a job on all nodes. Its record lists the nodes that still clean up, so each
 * node's report copies that list once: it may cost that, and no more.
 */
final class OfAWideJob {
  private static final int SIGKILL = 9;
  private static final int SIGSTOP = 19;
  private static final long BEYOND_SLURMD_TIMEOUT = 1000;
  private static final int PROLOG_AT_ALLOCATION = 1;
  private static final JobId JOB = JobId.of(1);

  private OfAWideJob() {}

  static List<Event> events() {
    return List.of(
        cancelled(),
        oneEpilog(),
        allEpilogs(),
        allPrologs(),
        nothingToCleanUp(),
        signalAnswered(),
        nodesSetDown(),
        nodesTimeOut());
  }

  private static Event cancelled() {
    return Event.ofAll(
        "a job on all nodes is cancelled",
        size -> {
          Fixture cluster = running(size);
          return Events.command(cluster, kill(cluster));
        });
  }

  private static Event oneEpilog() {
    return Event.ofAll(
        "one node of a job on all nodes has cleaned up",
        size -> {
          Fixture cluster = running(size);
          cluster.apply(kill(cluster));
          return Events.command(
              cluster,
              EpilogCompleted.builder()
                  .time(cluster.now())
                  .jobId(JOB)
                  .node(NodeName.of("n" + size / 2))
                  .build());
        });
  }

  private static Event allEpilogs() {
    return Event.ofAll(
        "all nodes of a job report their epilog",
        size -> {
          Fixture cluster = running(size);
          cluster.apply(kill(cluster));
          List<NodeName> all = cluster.job(JOB).completingNodes();
          return Events.command(
              cluster,
              EpilogCompleted.builder()
                  .time(cluster.now())
                  .jobId(JOB)
                  .node(all.get(0))
                  .moreNodes(all.subList(1, size))
                  .build());
        });
  }

  private static Event allPrologs() {
    return Event.ofAll(
        "all nodes of a job report their prolog",
        size -> {
          Fixture cluster = running(size, PROLOG_AT_ALLOCATION);
          List<NodeName> all = cluster.job(JOB).prologNodes();
          return Events.command(
              cluster,
              PrologCompleted.builder()
                  .time(cluster.now())
                  .jobId(JOB)
                  .node(all.get(0))
                  .moreNodes(all.subList(1, size))
                  .build());
        });
  }

  private static Event nothingToCleanUp() {
    return Event.ofAll(
        "all nodes of a job have nothing to clean up",
        size -> {
          Fixture cluster = running(size);
          cluster.apply(kill(cluster));
          return Events.command(
              cluster,
              answerOfAll(
                  cluster, EffectKind.TERMINATE_JOB, SlurmError.ESLURMD_KILL_JOB_ALREADY_COMPLETE));
        });
  }

  private static Event signalAnswered() {
    return Event.ofAll(
        "all nodes of a job answer a signal",
        size -> {
          Fixture cluster = running(size);
          cluster.apply(kill(cluster).toBuilder().signal(SIGSTOP).build());
          return Events.command(
              cluster, answerOfAll(cluster, EffectKind.SIGNAL_JOB, SlurmError.SLURM_SUCCESS));
        });
  }

  private static Event nodesSetDown() {
    return Event.ofAll(
        "all nodes of a job are set down",
        size -> {
          Fixture cluster = running(size);
          return Events.command(
              cluster,
              UpdateNodes.builder()
                  .time(cluster.now())
                  .caller(Fixture.ROOT)
                  .nodes(List.copyOf(cluster.state().nodes().keys()))
                  .state(NodeState.DOWN.value())
                  .build());
        });
  }

  private static Event nodesTimeOut() {
    return Event.ofAll(
        "all nodes of a job time out",
        size -> {
          Fixture cluster = running(size);
          cluster.pass(10);
          List<NodeSilence> all =
              cluster.state().nodes().keys().stream()
                  .map(node -> NodeSilence.builder().node(node).askedTime(cluster.now()).build())
                  .toList();
          cluster.apply(NodesSilent.builder().time(cluster.now()).nodes(all).build());
          cluster.pass(BEYOND_SLURMD_TIMEOUT);
          Command passed = TimePassed.builder().time(cluster.now()).build();
          if (JobLifecycle.isRunning(
              StateMachine.apply(cluster.state(), passed).next().jobs().require(JOB))) {
            throw new IllegalStateException("the job runs on");
          }
          return Events.command(cluster, passed);
        });
  }

  private static EffectAnswered answerOfAll(Fixture cluster, EffectKind kind, SlurmError answer) {
    Effect owed =
        cluster.state().effects().values().stream()
            .filter(one -> one.kind() == kind)
            .findFirst()
            .orElseThrow();
    return EffectAnswered.builder()
        .time(cluster.now())
        .effectId(owed.id())
        .nodes(owed.nodes())
        .returnCode(answer.number())
        .build();
  }

  private static Fixture running(int size) {
    return running(size, 0);
  }

  private static Fixture running(int size, int prologFlags) {
    Fixture cluster = Events.cluster(size);
    cluster.configure(config -> config.prologFlags(prologFlags));
    cluster.accepted(Fixture.batch().minNodes(size).minCpus(size));
    cluster.schedule();
    if (cluster.state().index().holdings().size() != size) {
      throw new IllegalStateException("the job does not hold all nodes");
    }
    return cluster;
  }

  private static SignalJob kill(Fixture cluster) {
    return SignalJob.builder()
        .time(cluster.now())
        .caller(Fixture.ALICE)
        .jobId(JOB)
        .signal(SIGKILL)
        .build();
  }
}

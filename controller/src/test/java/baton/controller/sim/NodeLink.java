package baton.controller.sim;

import baton.controller.command.RequeueJob;
import baton.controller.command.SignalJob;
import baton.controller.model.NodeName;
import baton.controller.model.flag.JobFlag;
import baton.controller.sim.Network.Answered;
import baton.controller.sim.Timeline.Actor;
import baton.protocol.auth.Caller;
import baton.protocol.message.MessageType;
import baton.protocol.net.client.SendFailure;
import baton.protocol.net.server.Answer;
import baton.protocol.net.server.Request;
import baton.protocol.type.Gid;
import baton.protocol.type.JobId;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A host's way to the controllers: it takes the first of slurm.conf that listens; what that says,
 * or does not say, counts.
 */
final class NodeLink implements Slurmd.Surroundings {
  private static final Caller USER =
      new Caller(Users.ALICE.uid(), Users.ALICE.gid(), Optional.empty());
  private static final Caller SLURMD = new Caller(Uid.ROOT, Gid.of(0), Optional.empty());
  private static final baton.controller.command.Caller ROOT =
      baton.controller.command.Caller.builder()
          .uid(Uid.ROOT)
          .operator(true)
          .superUser(true)
          .build();

  private static final int GRACE_SECONDS = 21;
  private static final int LOOKS = 180;

  private final Cluster cluster;
  private final int host;

  NodeLink(Cluster cluster, int host) {
    this.cluster = cluster;
    this.host = host;
  }

  /** The name by which an srun on this host is reached. */
  String hostName() {
    int node = host - cluster.shape().controllers();
    return node < cluster.shape().nodes() ? ClusterShape.nodeName(node) : "login";
  }

  /**
   * Only its address tells that a step's message is about an earlier run. Without steps all hosts
   * share one, which is the harder case for scripts.
   */
  private InetSocketAddress peer() {
    int number = cluster.shape().hasSteps() ? host - cluster.shape().controllers() + 1 : 1;
    return new InetSocketAddress("10.0.0." + number, 40000);
  }

  @Override
  public void report(Actor speaker, MessageType type, Object body, Consumer<Boolean> answered) {
    ask(
        0,
        speaker,
        request(type, body, SLURMD),
        outcome ->
            answered.accept(
                outcome instanceof Answered.Told<Answer> told
                    && !told.answer().messages().isEmpty()));
  }

  void askAsUser(Actor speaker, MessageType type, Object body, Consumer<Answered<Answer>> told) {
    ask(0, speaker, request(type, body, USER), told);
  }

  private Request request(MessageType type, Object body, Caller caller) {
    return new Request(Release.V22_05, type, body, caller, peer(), Optional.empty(), 0);
  }

  private void ask(int first, Actor speaker, Request request, Consumer<Answered<Answer>> told) {
    ControllerMachine machine = cluster.controllers().get(first);
    cluster
        .network()
        .<Answer>ask(
            host,
            speaker,
            first,
            machine::listener,
            answer ->
                machine
                    .life()
                    .handle(request)
                    .whenComplete((given, fault) -> answer.accept(checked(given, fault))),
            outcome -> {
              if (isNotConnected(outcome) && first + 1 < cluster.controllers().size()) {
                ask(first + 1, speaker, request, told);
              } else {
                told.accept(outcome);
              }
            });
  }

  /** A handler's stage would swallow its exception. */
  private Answer checked(Answer given, Throwable fault) {
    if (fault != null && cluster.plant().equals(Plant.NONE)) {
      cluster.auditor().found("fault", "a handler throws " + fault);
    }
    return given;
  }

  static boolean isNotConnected(Answered<Answer> outcome) {
    return outcome instanceof Answered.Failed<Answer> failed
        && (failed.failure().reason() == SendFailure.Reason.REFUSED
            || failed.failure().reason() == SendFailure.Reason.UNREACHABLE);
  }

  @Override
  public void ended() {
    cluster.moments().ended(host - cluster.shape().controllers());
  }

  @Override
  public void say(Object... parts) {
    cluster.trace().sayAs(hostName(), parts);
  }

  @Override
  public void cancel(Actor speaker, JobId jobId) {
    for (ControllerMachine machine : cluster.controllers()) {
      if (machine.life() != null && machine.life().isLeader()) {
        SignalJob kill =
            SignalJob.builder()
                .time(machine.life().now())
                .caller(ROOT)
                .jobId(jobId)
                .alone(true)
                .ofNode(true)
                .build();
        machine.life().propose(kill);
        duplicate(speaker, jobId);
      }
    }
  }

  /** slurmd looks for a controller in charge for some minutes. */
  @Override
  public void giveUp(Actor speaker, JobId jobId) {
    giveUp(speaker, jobId, LOOKS);
  }

  private void giveUp(Actor speaker, JobId jobId, int looks) {
    for (ControllerMachine machine : cluster.controllers()) {
      if (machine.life() != null && machine.life().isLeader()) {
        duplicate(speaker, jobId);
        machine
            .life()
            .propose(
                RequeueJob.builder()
                    .time(machine.life().now())
                    .caller(ROOT)
                    .jobId(jobId)
                    .alone(true)
                    .flags(JobFlag.LAUNCH_FAILED.bit() | JobFlag.REQUEUE_HOLD.bit())
                    .build());
        return;
      }
    }
    if (looks > 1) {
      cluster.timeline().after(Timeline.SECOND, speaker, () -> giveUp(speaker, jobId, looks - 1));
    }
  }

  @Override
  public void duplicate(Actor speaker, JobId jobId) {

    for (ControllerMachine machine : cluster.controllers()) {
      if (machine.life() != null && machine.life().isLeader()) {
        machine.life().doubtLaunch(NodeName.of(hostName()), Duration.ofSeconds(GRACE_SECONDS));
      }
    }
  }
}

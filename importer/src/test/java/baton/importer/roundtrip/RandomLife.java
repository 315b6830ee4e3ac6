package baton.importer.roundtrip;

import baton.controller.apply.Fixture;
import baton.controller.command.BatchLaunchAnswered;
import baton.controller.command.EpilogCompleted;
import baton.controller.command.JobChanges;
import baton.controller.command.RequeueJob;
import baton.controller.command.SignalJob;
import baton.controller.command.SuspendJob;
import baton.controller.command.TimePassed;
import baton.controller.model.BlobId;
import baton.controller.model.Effect;
import baton.controller.model.EffectKind;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.NodeState;
import baton.controller.model.flag.NodeFlag;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.node.NodeLifecycle;
import baton.controller.scheduler.RandomCluster;
import baton.controller.scheduler.RandomSite;
import baton.protocol.type.NoVal;
import baton.protocol.type.Release;
import java.util.List;
import java.util.Random;

/** A {@link RandomCluster} with arrays, failing nodes, and jobs that users and operators change. */
final class RandomLife {
  private static final int SIGKILL = 9;
  private static final BlobId ENVIRONMENT = BlobId.of("01");

  private final RandomCluster submissions;
  private final Fixture cluster;
  private final Random random;

  RandomLife(long seed, RandomSite site) {
    this.submissions = new RandomCluster(seed, site::configure);
    this.cluster = submissions.fixture();
    this.random = new Random(~seed);
  }

  Fixture cluster() {
    return cluster;
  }

  /** Ends between two plans, so that the next one has jobs to start. */
  void goOn() {
    for (int round = 0; round < 2; round++) {
      submit();
      cluster.schedule();
      answerLaunches();
      cluster.pass(1 + random.nextInt(10));
      disturb();
    }
    submit();
    disturb();
    answerLaunches();
  }

  private void submit() {
    submissions.liveOn();
    if (random.nextInt(4) == 0) {
      submitArray();
    }
    for (Job job : List.copyOf(cluster.state().jobs().values())) {
      cluster.show(
          state -> state.with(job.toBuilder().request(asFromSbatch(job.request())).build()));
    }
  }

  private void submitArray() {
    String indexes = random.nextBoolean() ? "1-4" : "0-5%2";
    cluster.submit(
        Fixture.batch().userName("alice").timeLimitMinutes(30).arrayIndexes(indexes).build());
  }

  /** sbatch always sends an environment, and has no --segment before 24.05. */
  private JobRequest asFromSbatch(JobRequest request) {
    boolean hasSegments = EmulatedRelease.of(cluster.state().config()).atLeast(Release.V24_05);
    return request.toBuilder()
        .environment(request.script() == null ? null : ENVIRONMENT)
        .segmentSize((hasSegments ? request : JobRequest.DEFAULT).segmentSize())
        .build();
  }

  /** A handback waits for this. A job whose launch was not sent would be pending again. */
  private void answerLaunches() {
    for (Effect effect : List.copyOf(cluster.state().effects().values())) {
      if (effect.kind() == EffectKind.LAUNCH_BATCH) {
        cluster.sendLaunch(effect.jobId());
        cluster.apply(
            BatchLaunchAnswered.builder()
                .time(cluster.now())
                .effectId(effect.id())
                .jobId(effect.jobId())
                .restartCount(effect.restartCount())
                .node(effect.nodes().get(0))
                .build());
      }
    }
  }

  /** Many of these commands are refused, which changes nothing. */
  private void disturb() {
    for (Job job : List.copyOf(cluster.state().jobs().values())) {
      job.completingNodes().stream()
          .filter(node -> random.nextInt(3) > 0)
          .forEach(node -> endEpilog(job, node));
      switch (random.nextInt(25)) {
        case 0, 1, 2 -> suspendOrResume(job);
        case 3, 4 -> requeue(job);
        case 5 -> cancel(job);
        case 6 -> cluster.update(job.id(), JobChanges.builder().priority(0));
        case 7 -> cluster.update(job.id(), JobChanges.builder().priority(NoVal.INFINITE));
        case 8 -> dependOnAnother(job);
        default -> {}
      }
    }
    if (random.nextInt(10) == 0) {
      failOrResumeNode();
    }
    cluster.apply(TimePassed.builder().time(cluster.now()).listeningSince(cluster.now()).build());
  }

  private void dependOnAnother(Job job) {
    long other = 1 + random.nextLong(job.id().value());
    String kind = random.nextBoolean() ? "afterany:" : "afterok:";
    cluster.update(job.id(), JobChanges.builder().dependency(kind + other));
  }

  private void failOrResumeNode() {
    List<Node> nodes = List.copyOf(cluster.state().nodes().values());
    Node node = nodes.get(random.nextInt(nodes.size()));
    cluster.setNode(
        node.name(), NodeLifecycle.isDown(node) ? NodeFlag.RESUME.bit() : NodeState.DOWN.value());
  }

  private void endEpilog(Job job, NodeName node) {
    cluster.apply(EpilogCompleted.builder().time(cluster.now()).jobId(job.id()).node(node).build());
  }

  private void suspendOrResume(Job job) {
    cluster.apply(
        SuspendJob.builder()
            .time(cluster.now())
            .caller(Fixture.ROOT)
            .jobId(job.id())
            .resume(JobLifecycle.isSuspended(job))
            .build());
  }

  private void requeue(Job job) {
    cluster.apply(
        RequeueJob.builder().time(cluster.now()).caller(Fixture.ROOT).jobId(job.id()).build());
  }

  private void cancel(Job job) {
    cluster.apply(
        SignalJob.builder()
            .time(cluster.now())
            .caller(Fixture.ROOT)
            .jobId(job.id())
            .signal(SIGKILL)
            .build());
  }
}

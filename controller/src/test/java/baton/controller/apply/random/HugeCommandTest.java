package baton.controller.apply.random;

import static baton.controller.apply.Fixture.ALICE;
import static baton.controller.apply.Fixture.ROOT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import baton.controller.apply.Fixture;
import baton.controller.apply.StateMachine;
import baton.controller.apply.change.Outcome;
import baton.controller.apply.change.Reply;
import baton.controller.apply.random.Extremes.Variant;
import baton.controller.command.Command;
import baton.controller.command.CreateStep;
import baton.controller.command.JobChanges;
import baton.controller.command.NodeRegistered;
import baton.controller.command.NotifyJob;
import baton.controller.command.PartitionChanges;
import baton.controller.command.RebootNodes;
import baton.controller.command.RequeueJob;
import baton.controller.command.ReservationChanges;
import baton.controller.command.SetTriggers;
import baton.controller.command.SignalJob;
import baton.controller.command.StepCompleted;
import baton.controller.command.SubmitJob;
import baton.controller.command.TimePassed;
import baton.controller.command.TopJobs;
import baton.controller.command.UpdateCrontab;
import baton.controller.command.UpdateJob;
import baton.controller.command.UpdateNodes;
import baton.controller.command.UpdatePartition;
import baton.controller.command.UpdateReservation;
import baton.controller.command.UpdateStep;
import baton.controller.fault.Failure;
import baton.controller.fault.Failures;
import baton.controller.journal.StateCodec;
import baton.controller.model.ClusterState;
import baton.controller.model.CronSchedule;
import baton.controller.model.EventTrigger;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeName;
import baton.controller.model.NodeRegistration;
import baton.controller.model.PartitionName;
import baton.controller.model.RunningStep;
import baton.controller.model.StepRequest;
import baton.controller.model.flag.ReservationFlag;
import baton.controller.model.flag.StepFlag;
import baton.controller.query.AllocationAnswers;
import baton.controller.query.JobView;
import baton.controller.query.NodeAnswers;
import baton.controller.query.PartitionAnswers;
import baton.controller.query.Requester;
import baton.controller.query.ReservationAnswers;
import baton.controller.query.StepAnswers;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.scheduler.Budget;
import baton.controller.scheduler.Plan;
import baton.controller.scheduler.Scheduler;
import baton.protocol.type.Gid;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * No property of a command fills the stack or the heap, however large it is: an Error in a rule
 * stops every replica, at each start again (ADR 0004). Commands that would be accepted get one
 * extreme property each, and the cluster goes on with what they have made.
 *
 * <p>{@code -Dbaton.huge.length} plays texts of another length.
 */
@Tag("computing")
class HugeCommandTest {
  /** Garbage included. */
  private static final long MOST_MIB = 256;

  private static final int LENGTH = Integer.getInteger("baton.huge.length", 120_000);
  private static final JobId RUNNING = JobId.of(1);
  private static final JobId ARRAY = JobId.of(2);
  private static final NodeName N1 = NodeName.of("n1");

  private final Fixture cluster = busy();
  private final Instant now = cluster.now();

  private static Fixture busy() {
    Fixture cluster = Scene.withAll();
    cluster.accepted(Fixture.batch().minNodes(2).minCpus(4).tresPerNode("gres:gpu:1"));
    cluster.schedule();
    cluster.accepted(Fixture.batch().arrayIndexes("0-999").priorityAsked(0));
    cluster.createReservation(
        reservation(cluster.now().plusSeconds(1800))
            .name("r1")
            .nodes("n3")
            .flags(ReservationFlag.HOURLY.bit())
            .build());
    return cluster;
  }

  @Test
  void submissions() {
    JobRequest.Builder job = Fixture.batch().mailType(0xff);
    play(submission(job));
    playNumbers(
        submission(job.overcommit(true).taskCount(8).minNodes(2).tresPerNode("gres:gpu:1")));
    playNumbers(submission(Fixture.batch().tresPerJob("gres:gpu:2").tasksPerGpu(1)));
    play(submission(Fixture.batch().arrayIndexes("0-999")), "dependency");
    play(Fixture.together(now, ALICE, Fixture.batch(), Fixture.batch()));
    CronSchedule always = CronSchedule.builder().stars(0x3e).build();
    SubmitJob line = submission(Fixture.batch().cron(List.of(always)));
    play(
        UpdateCrontab.builder()
            .time(now)
            .caller(ALICE)
            .userId(ALICE.uid())
            .text("table")
            .entries(List.of(line))
            .build());
  }

  @Test
  void changesOfJobs() {
    UpdateJob.Builder update =
        UpdateJob.builder().time(now).caller(ROOT).changes(JobChanges.DEFAULT);
    play(update.jobId(ARRAY).arrayTasks("0-2").build());
    playNumbers(update.jobId(RUNNING).arrayTasks(null).build());
    play(SignalJob.builder().time(now).caller(ALICE).jobId(ARRAY).signal(9).build());
    play(RequeueJob.builder().time(now).caller(ALICE).jobId(RUNNING).build());
    play(NotifyJob.builder().time(now).caller(ALICE).jobId(RUNNING).text("hello").build());
    JobId waiting = cluster.accepted(Fixture.batch());
    play(TopJobs.builder().time(now).caller(ROOT).jobs(List.of(waiting.toString())).build());
  }

  @Test
  void steps() {
    play(step(RUNNING, task()));
    for (int distribution : List.of(2, 4)) {
      StepRequest.Builder over =
          task().flags(StepFlag.OVERCOMMIT.bit()).taskDistribution(distribution);
      playNumbers(step(RUNNING, over.planeSize(2)));
    }
    playNumbers(step(RUNNING, task().tresPerTask("gres:gpu:1")));
    cluster.apply(step(RUNNING, task()));
    play(StepCompleted.builder().time(now).jobId(RUNNING).stepId(0).build());
    play(UpdateStep.builder().time(now).caller(ROOT).jobId(RUNNING).stepId(0).build());
  }

  @Test
  void reservations() {
    UpdateReservation.Builder update = UpdateReservation.builder().time(now).caller(ROOT);
    play(update.changes(ReservationChanges.builder().name("r1").build()).build());
    play(update.create(true).changes(reservation(now).name("r2").nodeCount(1).build()).build());
    ReservationChanges.Builder hourly =
        reservation(now).name("r2").flags(ReservationFlag.HOURLY.bit());
    playNumbers(update.changes(hourly.nodes("n3").build()).build());
  }

  @Test
  void nodesPartitionsAndTriggers() {
    play(UpdateNodes.builder().time(now).caller(ROOT).nodes(List.of(N1)).build());
    play(RebootNodes.builder().time(now).caller(ROOT).nodes(List.of(N1)).build());
    NodeRegistration told =
        cluster.state().nodes().require(N1).registration().get(0).toBuilder()
            .gres(List.of(Scene.gpus()))
            .runningSteps(List.of(RunningStep.builder().jobId(JobId.of(77)).build()))
            .build();
    play(NodeRegistered.builder().time(now).registration(told).build());
    PartitionChanges main = PartitionChanges.builder().name(PartitionName.of("main")).build();
    play(UpdatePartition.builder().time(now).caller(ROOT).changes(main).build());
    EventTrigger trigger =
        EventTrigger.builder().resourceType(2).resource("n1").events(2).program("/bin/t").build();
    play(SetTriggers.builder().time(now).triggers(List.of(trigger)).build());
  }

  private static ReservationChanges.Builder reservation(Instant start) {
    return ReservationChanges.builder().users("alice").start(start).durationMinutes(20);
  }

  private SubmitJob submission(JobRequest.Builder job) {
    return SubmitJob.builder().time(now).caller(ALICE).request(job.build()).build();
  }

  private CreateStep step(JobId job, StepRequest.Builder request) {
    return CreateStep.builder().time(now).caller(ALICE).jobId(job).request(request.build()).build();
  }

  private static StepRequest.Builder task() {
    return StepRequest.builder()
        .userId(ALICE.uid())
        .minNodes(1)
        .taskCount(2)
        .cpuCount(2)
        .taskDistribution(1)
        .host("login")
        .port(5000);
  }

  private void play(Command usual) {
    play(usual, Extremes.of(usual, LENGTH));
  }

  /** For a command whose texts were played in another. */
  private void playNumbers(Command usual) {
    play(usual, Extremes.of(usual, 0));
  }

  private void play(Command usual, String property) {
    play(usual, Extremes.of(usual, LENGTH).filter(variant -> variant.what().contains(property)));
  }

  private void play(Command usual, Stream<Variant> variants) {
    Reply reply = StateMachine.apply(cluster.state(), usual).reply();
    assertFalse(reply instanceof Reply.Rejected, reply::toString);
    variants.forEach(variant -> {
      try {
        Cost.within(MOST_MIB, () -> goOn((Command) variant.value()));
      } catch (AssertionError e) {
        throw new AssertionError(usual.getClass().getSimpleName() + variant.what(), e);
      }
    });
  }

  /** The command, and what follows from it: plans, answers, a snapshot, the end of all jobs. */
  private ClusterState goOn(Command command) {
    Outcome first = Fixture.sound(StateMachine.apply(cluster.state(), command));
    if (first.reply() instanceof Reply.Rejected || first.reply() instanceof Reply.JobFailed) {
      return first.next();
    }
    ClusterState state = applied(first.next(), submission(Fixture.batch()));
    Plan plan = Scheduler.plan(state, now, Budget.unlimited());
    assertEquals(List.of(), plan.failures());
    state = applied(state, plan.toCommand(now));
    for (Job job : state.jobs().values()) {
      if (JobLifecycle.isRunning(job)) {
        state = applied(state, step(job.id(), task().taskCount(NoVal.NO_VAL)));
      }
    }
    answer(state);
    try {
      StateCodec.write(state, OutputStream.nullOutputStream());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return applied(state, TimePassed.builder().time(now.plusSeconds(86_400)).build());
  }

  private static ClusterState applied(ClusterState state, Command command) {
    return Fixture.sound(StateMachine.apply(state, command)).next();
  }

  private void answer(ClusterState state) {
    Requester requester = new Requester(Uid.ROOT, Gid.of(0), true, Release.NEWEST, 0x3, now);
    Failures failures = new Failures();
    for (Job job : state.jobs().values()) {
      JobView.of(state, job, requester);
      StepAnswers.of(state, requester, job.id(), NoVal.NO_VAL, failures);
      if (JobLifecycle.isRunning(job)) {
        AllocationAnswers.granted(state, job, Release.NEWEST, null);
      }
    }
    NodeAnswers.all(state, requester, failures);
    PartitionAnswers.all(state, requester, failures);
    ReservationAnswers.all(state, requester, "root", failures);
    for (Failure one : failures.all()) {
      throw new AssertionError(one.task(), one.cause());
    }
  }
}

package baton.controller.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.change.Outcome;
import baton.controller.apply.change.Reply;
import baton.controller.command.ClientsGone;
import baton.controller.command.Command;
import baton.controller.command.Configure;
import baton.controller.command.EpilogCompleted;
import baton.controller.command.ReservationChanges;
import baton.controller.command.SignalJob;
import baton.controller.command.TimePassed;
import baton.controller.model.ClusterConfig;
import baton.controller.model.Format;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.NodeName;
import baton.controller.model.Parameter;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.scheduler.Budget;
import baton.controller.scheduler.Plan;
import baton.controller.scheduler.Scheduler;
import baton.protocol.error.SlurmError;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A command for many is carried out for all but the one for whom its rule throws (ADR 0004). The
 * bug here: a job is a task of an array that nobody can read, so that no script of the site can be
 * told what it is.
 */
final class OneOfManyTest {
  private static final NodeName N1 = NodeName.of("n1");

  private final Fixture cluster = Fixture.withNodes(2);

  /** What ends two jobs at once. */
  enum End {
    TIME_LIMIT(test -> {
      test.cluster.pass(10 * 60);
      return test.timePassed();
    }),
    SILENT_NODE(test -> {
      test.cluster.pass(1);
      test.silent();
      test.cluster.pass(300);
      return test.timePassed();
    }),
    END_OF_A_RESERVATION(test -> {
      test.cluster.pass(5 * 60);
      return test.timePassed();
    }),
    NODE_THAT_SLURM_CONF_HAS_NO_MORE(test -> {
      ClusterConfig config = test.cluster.state().config();
      return Configure.builder()
          .time(test.cluster.now())
          .config(config.toBuilder().release("23.11").nodes(config.nodes().subList(1, 2)).build())
          .build();
    }),
    CLIENTS_THAT_ARE_GONE(test ->
        ClientsGone.builder()
            .time(test.cluster.now())
            .jobs(List.copyOf(test.cluster.state().jobs().keys()))
            .build());

    @SuppressWarnings("ImmutableEnumChecker") // without state
    private final Function<OneOfManyTest, Command> command;

    End(Function<OneOfManyTest, Command> command) {
      this.command = command;
    }
  }

  private Command timePassed() {
    return TimePassed.builder().time(cluster.now()).build();
  }

  private void silent() {
    cluster.apply(Fixture.silent(cluster.now(), cluster.now(), N1));
  }

  private JobRequest.Builder request(End end) {
    return Fixture.batch()
        .batch(end != End.CLIENTS_THAT_ARE_GONE)
        .requeue(false)
        .requiredNodes("n1")
        .reservation(end == End.END_OF_A_RESERVATION ? "brief" : null)
        .userName("alice")
        .timeLimitMinutes(end == End.TIME_LIMIT ? 10 : 60);
  }

  private void reserve() {
    ReservationChanges changes =
        ReservationChanges.builder()
            .name("brief")
            .users("alice")
            .nodes("n1")
            .start(cluster.now())
            .durationMinutes(5)
            .build();
    cluster.createReservation(changes);
    cluster.apply(timePassed());
  }

  private void plant(JobId job) {
    show(job, 7, "no list");
  }

  private void mend(JobId job) {
    show(job, NoVal.NO_VAL, null);
  }

  private void show(JobId id, long task, String indexes) {
    Job job = cluster.job(id);
    JobRequest request = job.request().toBuilder().arrayIndexes(indexes).build();
    cluster.show(state -> state.with(job.toBuilder().arrayTaskId(task).request(request).build()));
  }

  @BeforeEach
  void configureScripts() {
    configure("EpilogSlurmctld");
  }

  private void configure(String script) {
    Parameter program = Parameter.builder().name(script).value("/bin/true").build();
    cluster.configure(config -> config.parameters(List.of(program)));
  }

  private boolean runs(JobId job) {
    return cluster.state().jobs().get(job).filter(JobLifecycle::isRunning).isPresent();
  }

  /** Makes sure that a job runs that is to end. */
  private void start(JobId job) {
    if (!runs(job)) {
      Job waiting = cluster.job(job);
      Plan plan = Scheduler.plan(cluster.state(), cluster.now(), Budget.unlimited());
      cluster.apply(plan.toCommand(cluster.now()));
      assertTrue(runs(job), () -> waiting + " does not start");
    }
  }

  @ParameterizedTest
  @EnumSource
  void ofSeveralJobsThatEndOnlyThatGoesOnForWhichThereIsABug(End end) {
    if (end == End.END_OF_A_RESERVATION) {
      reserve();
    }
    JobId odd = cluster.accepted(request(end));
    JobId other = cluster.accepted(request(end));
    start(odd);
    start(other);
    plant(odd);
    Outcome outcome = cluster.applyWithBug(end.command.apply(this));
    assertTrue(runs(odd));
    assertFalse(runs(other));
    assertEquals(List.of(odd), outcome.passedOver().stream().map(one -> one.subject()).toList());
    cluster.pass(1);
    cluster.applyWithBug(timePassed());
    assertTrue(runs(odd), "while the bug is there");
    mend(odd);
    cluster.pass(1);
    cluster.apply(end == End.CLIENTS_THAT_ARE_GONE ? end.command.apply(this) : timePassed());
    assertFalse(runs(odd), "it ends once the bug is gone");
    assertEquals(List.of(), cluster.state().facts().unfinished());
  }

  /** What was noted for later has no place in them: the node stays, and is taken down next time. */
  @Test
  void inFormatsBeforeANodeWaitsForAllOfItsJobs() {
    JobId odd = cluster.accepted(request(End.SILENT_NODE));
    JobId other = cluster.accepted(request(End.SILENT_NODE));
    start(odd);
    start(other);
    plant(odd);
    cluster.show(state -> state.with(state.facts().toBuilder().format(Format.V4).build()));
    cluster.applyWithBug(End.SILENT_NODE.command.apply(this));
    assertTrue(runs(odd) && runs(other));
    mend(odd);
    cluster.apply(timePassed());
    assertFalse(runs(odd) || runs(other));
  }

  @Test
  void aComponentThatCannotEndWithItsLeaderEndsLater() {
    JobId leader = cluster.acceptedTogether(Fixture.batch().minCpus(1), Fixture.batch().minCpus(1));
    JobId second = JobId.of(leader.value() + 1);
    start(leader);
    plant(second);
    cluster.applyWithBug(
        SignalJob.builder()
            .time(cluster.now())
            .caller(Fixture.ALICE)
            .jobId(leader)
            .alone(true)
            .signal(9)
            .build());
    assertFalse(runs(leader));
    assertTrue(runs(second));
    assertTrue(Deadlines.isDue(cluster.state(), cluster.now()));
    NodeName node = cluster.job(leader).batchHost();
    cluster.apply(EpilogCompleted.builder().time(cluster.now()).jobId(leader).node(node).build());
    cluster.pass(20 * 60);
    cluster.applyWithBug(timePassed());
    assertEquals(JobState.CANCELLED, cluster.job(leader).state(), "it is not forgotten before");
    mend(second);
    cluster.apply(timePassed());
    assertEquals(JobState.CANCELLED, cluster.job(second).state());
  }

  @Test
  void anArrayIsCancelledButForOneTask() {
    JobId array = cluster.accepted(Fixture.batch().arrayIndexes("0-3"));
    cluster.schedule();
    Job odd = cluster.job(array);
    JobRequest request = odd.request().toBuilder().arrayIndexes("no list").build();
    cluster.show(state -> state.with(odd.toBuilder().request(request).build()));
    Outcome outcome =
        cluster.applyWithBug(
            SignalJob.builder()
                .time(cluster.now())
                .caller(Fixture.ALICE)
                .jobId(array)
                .signal(9)
                .build());
    assertEquals(new Reply.Accepted(SlurmError.ESLURM_INTERNAL), outcome.reply());
    List<JobId> running =
        cluster.state().jobs().values().stream()
            .filter(JobLifecycle::isRunning)
            .map(Job::id)
            .toList();
    assertEquals(List.of(array), running);
  }

  @Test
  void aPlanStartsAllButOne() {
    configure("PrologSlurmctld");
    JobId odd = cluster.accepted(Fixture.batch());
    JobId other = cluster.accepted(Fixture.batch());
    Plan plan = Scheduler.plan(cluster.state(), cluster.now(), Budget.unlimited());
    plant(odd);
    Outcome outcome = cluster.applyWithBug(plan.toCommand(cluster.now()));
    assertEquals(new Reply.InPart(List.of(odd)), outcome.reply());
    assertFalse(runs(odd));
    assertTrue(runs(other));
  }

  @Test
  void aJobEndsThoughNoMailCanTellOfIt() {
    configure("PrologSlurmctld");
    JobId odd = cluster.accepted(Fixture.batch().mailType(0xffff).mailUser("alice"));
    cluster.show(state -> state.with(cluster.job(odd).toBuilder().priority(0).build()));
    plant(odd);
    Outcome outcome =
        cluster.applyWithBug(
            SignalJob.builder()
                .time(cluster.now())
                .caller(Fixture.ALICE)
                .jobId(odd)
                .alone(true)
                .signal(9)
                .build());
    assertEquals(Reply.ACCEPTED, outcome.reply());
    assertEquals(JobState.CANCELLED, cluster.job(odd).state());
    assertEquals("sending mail about job", outcome.passedOver().get(0).task());
  }
}

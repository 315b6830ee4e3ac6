package baton.controller.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.command.JobChanges;
import baton.controller.command.ReservationChanges;
import baton.controller.command.SubmitJob;
import baton.controller.command.UpdateJob;
import baton.controller.fault.Failures;
import baton.controller.model.ClusterState;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.query.JobAnswers;
import baton.controller.query.Requester;
import baton.controller.rules.tres.TresOption;
import baton.protocol.error.SlurmError;
import baton.protocol.message.JobDescription;
import baton.protocol.message.JobDescriptionList;
import baton.protocol.message.JobStateQuery;
import baton.protocol.message.KillJobs;
import baton.protocol.message.KillJobsResponse;
import baton.protocol.message.MessageType;
import baton.protocol.message.UpdateNodeRequest;
import baton.protocol.net.frame.Message;
import baton.protocol.type.Gid;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Short questions with answers that filled the heap, and texts that a pattern searched for hours.
 */
final class HugeRequestTest {
  private static final Message TOO_LONG = Message.returnCode(SlurmError.ESLURM_PATHNAME_TOO_LONG);
  private static final JobId ARRAY = JobId.of(1);

  private final RpcFixture controller = new RpcFixture();

  private Message ask(MessageType type, Object body) {
    return controller.ask(Release.NEWEST, type, body, 0).messages().get(0);
  }

  /** Of a hundred records. */
  private void submitArray() {
    Instant now = controller.now();
    JobRequest job = Fixture.batch().memoryMiB(1).arrayIndexes("0-99").build();
    controller.apply(SubmitJob.builder().time(now).caller(Fixture.ALICE).request(job).build());
    JobChanges apart = JobChanges.builder().comment("apart").build();
    controller.apply(
        UpdateJob.builder()
            .time(now)
            .caller(Fixture.ALICE)
            .jobId(ARRAY)
            .arrayTasks("0-98")
            .changes(apart)
            .build());
  }

  @Test
  void aJobThatIsNamedAgainAndAgainIsNotShownAsOften() {
    submitArray();
    Requester requester =
        new Requester(Uid.ROOT, Gid.of(0), true, Release.NEWEST, 0, controller.now());
    JobStateQuery query = JobStateQuery.builder().jobId(ARRAY).arrayTaskId(NoVal.NO_VAL).build();
    ClusterState state = controller.state();
    assertEquals(
        200,
        JobAnswers.states(state, requester, Collections.nCopies(1000, query), new Failures())
            .jobs()
            .size());
    assertEquals(
        101,
        JobAnswers.named(state, requester, Collections.nCopies(1000, 1L), new Failures()).size());
  }

  @Test
  void anArrayThatIsNamedAgainAndAgainIsNotCancelled() {
    submitArray();
    KillJobs again = KillJobs.builder().jobIds(Collections.nCopies(1100, "1")).build();
    assertEquals(TOO_LONG, ask(MessageType.REQUEST_KILL_JOBS, again));
  }

  @Test
  void aLongFilterIsNotRepeatedForEachRecord() {
    submitArray();
    KillJobs other = KillJobs.builder().jobIds(List.of("1")).jobName("x".repeat(100_000)).build();
    KillJobsResponse answer = (KillJobsResponse) ask(MessageType.REQUEST_KILL_JOBS, other).body();
    assertTrue(answer.jobs().get(0).errorMessage().length() < 1000);
  }

  @Test
  void componentsAreNotGivenEachOthersNodesWithoutBound() {
    List<JobDescription> components =
        IntStream.range(0, 128)
            .mapToObj(i ->
                JobDescription.builder()
                    .userId(Uid.ROOT)
                    .groupId(Gid.of(0))
                    .script("#!/bin/sh\n")
                    .environment(List.of("PATH=/bin"))
                    .requiredNodes(i + "x".repeat(200_000))
                    .build())
            .toList();
    assertEquals(
        TOO_LONG,
        ask(
            MessageType.REQUEST_SUBMIT_BATCH_HET_JOB,
            JobDescriptionList.builder().jobs(components).build()));
  }

  @Test
  void longTextsOfAdministratorsAreReadOnce() {
    String text = "x".repeat(4_000_000);
    ask(MessageType.REQUEST_CREATE_NODE, UpdateNodeRequest.builder().extra(text).build());
    assertEquals(
        SlurmError.ESLURM_INVALID_TRES,
        TresOption.into(
                ReservationChanges.DEFAULT, "gres/a:" + text + "=x", controller.state().config())
            .refusal());
  }

  @Test
  void aLongListOfTasksIsRead() {
    submitArray();
    KillJobs listed =
        KillJobs.builder()
            .jobIds(List.of("1_" + "7,".repeat(5000) + "8"))
            .state(JobState.PENDING.value())
            .signal(9)
            .build();

    ask(MessageType.REQUEST_KILL_JOBS, listed);

    assertEquals(98, controller.state().pendingJobs().size());
  }
}

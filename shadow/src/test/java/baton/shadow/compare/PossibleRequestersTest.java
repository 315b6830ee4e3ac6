package baton.shadow.compare;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.model.ClusterState;
import baton.protocol.auth.Caller;
import baton.protocol.message.JobDescription;
import baton.protocol.message.MessageType;
import baton.protocol.message.SubmitBatchJobResponse;
import baton.protocol.type.Gid;
import baton.protocol.type.JobId;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clients from 23.11 on do not say in a submission whose it is. */
class PossibleRequestersTest {
  private static final Uid ALICE = Uid.of(2001);
  private static final JobDescription ANONYMOUS =
      JobDescription.builder().userId(Uid.of(99)).build();

  private OneNode cluster;

  @BeforeEach
  void aliceHasAJob(@TempDir Path directory) throws IOException {
    cluster = new OneNode(directory, "");
    cluster.waits(7, 1, 0);
  }

  private static ObservedRpc exchange(MessageType type, Object question, Object answer) {
    return new ObservedRpc(
        ObservedRpc.Origin.CLIENT,
        Release.V24_11,
        type,
        question,
        MessageType.RESPONSE_SLURM_RC,
        answer,
        OneNode.at(0),
        OneNode.at(0));
  }

  private List<Uid> askers(MessageType type, Object question, Object answer) {
    return PossibleRequesters.of(exchange(type, question, answer), List.of(cluster.state()))
        .stream()
        .map(Caller::uid)
        .toList();
  }

  /** Judged as localhost's, each submission to a partition with AllocNodes looked refused. */
  @Test
  void theSubmitHostIsTheOneThatSlurmctldSavedOrElseTheClientsOwnName() {
    cluster.jobs.replaceAll((id, job) ->
        job.toBuilder().request(job.request().toBuilder().submitHost("login1-ib").build()).build());
    JobDescription sent = ANONYMOUS.toBuilder().allocNode("login1").build();
    Object accepted = SubmitBatchJobResponse.builder().jobId(JobId.of(7)).build();
    List<ClusterState> states = List.of(cluster.state());
    MessageType type = MessageType.REQUEST_SUBMIT_BATCH_JOB;
    assertEquals("login1-ib", PossibleRequesters.host(exchange(type, sent, accepted), states));
    assertEquals("login1", PossibleRequesters.host(exchange(type, sent, null), states));
  }

  /** Judged as root's, each submission looked as if Baton refused its account. */
  @Test
  void aJobThatWasAcceptedTellsItsOwner() {
    Object accepted = SubmitBatchJobResponse.builder().jobId(JobId.of(7)).build();
    assertEquals(List.of(ALICE), askers(MessageType.REQUEST_SUBMIT_BATCH_JOB, ANONYMOUS, accepted));
  }

  @Test
  void oneThatWasRefusedIsJudgedOnlyIfItsEnvironmentTells() {
    JobDescription told = ANONYMOUS.toBuilder().environment(List.of("USER=alice")).build();
    assertEquals(List.of(ALICE), askers(MessageType.REQUEST_SUBMIT_BATCH_JOB, told, null));
    assertEquals(List.of(), askers(MessageType.REQUEST_SUBMIT_BATCH_JOB, ANONYMOUS, null));
  }

  @Test
  void anUpdateMayBeByTheOwner() {
    JobDescription update = ANONYMOUS.toBuilder().jobIdString("7_3").build();
    assertTrue(askers(MessageType.REQUEST_UPDATE_JOB, update, null).contains(ALICE));
  }

  @Test
  void aSubmissionForAnotherUserHasRootsGroup() {
    JobDescription job = JobDescription.builder().userId(ALICE).groupId(Gid.of(99)).build();
    ObservedRpc exchange = exchange(MessageType.REQUEST_SUBMIT_BATCH_JOB, job, null);
    assertEquals(Gid.of(0), PossibleRequesters.of(exchange, List.of(cluster.state())).get(0).gid());
  }
}

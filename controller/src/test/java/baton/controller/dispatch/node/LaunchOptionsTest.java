package baton.controller.dispatch.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import baton.controller.apply.Fixture;
import baton.controller.journal.JobText;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.protocol.message.BatchJobLaunch;
import baton.protocol.message.Identity;
import baton.protocol.message.PrologLaunch;
import baton.protocol.net.OwnHost;
import baton.protocol.type.JobId;
import baton.protocol.type.Longs;
import baton.protocol.type.Release;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What slurmctld leaves out of a launch, or replaces in it. */
class LaunchOptionsTest {
  private static final Identity ALICE =
      Identity.builder()
          .userId(Fixture.ALICE.uid())
          .groupId(Fixture.ALICE.gid())
          .userName("alice")
          .groupIds(Longs.of(2001, 3000))
          .build();

  private final Fixture cluster = Fixture.withNodes(1);

  @ParameterizedTest
  @CsvSource({
    "slurmstepd_memlock, auth/munge, '', true",
    "'slurmstepd_memlock,Disable_Send_Gids', auth/munge, '', false",
    "'disable_send_gids,enable_nss_slurm', auth/munge, '', true",
    "disable_send_gids, auth/munge, use_client_ids, false",
    "disable_send_gids, auth/slurm, '', false",
    "disable_send_gids, auth/slurm, use_client_ids, true"
  })
  void nodesMayLookUpTheOwnerThemselves(String launch, String type, String info, boolean isSent) {
    cluster.configure(config ->
        config.parameters(
            Fixture.parameters(
                "LaunchParameters=" + launch, "AuthType=" + type, "AuthInfo=" + info)));
    Job job = started(Fixture.batch());
    Identity sent = isSent ? ALICE : ALICE.toBuilder().userName(null).groupIds(Longs.of()).build();
    assertEquals(sent, launch(job).credential().body().identity());
    assertEquals(sent, prolog(job).credential().body().identity());
  }

  @ParameterizedTest
  @CsvSource({
    "22.05, 127.0.0.1, false",
    "23.02, 127.0.1.1, true",
    "24.11, 0:0:0:0:0:0:0:1, true",
    "24.11, ::1, true",
    "24.11, 192.0.2.7, false"
  })
  void aNodeIsNotSentToItsOwnLoopbackForX11(String release, String client, boolean isReplaced)
      throws IOException {
    cluster.configure(config -> config.release(release));
    Job job = started(Fixture.batch());
    JobRequest forwarding = job.request().toBuilder().x11(1).responseHost(client).build();
    assertEquals(
        isReplaced ? OwnHost.name() : client,
        prolog(job.toBuilder().request(forwarding).build()).x11AllocHost());
  }

  @Test
  void aScriptGetsNoBindingOrFrequencyOfDevices() {
    Job job = started(Fixture.batch());
    JobRequest asking =
        job.request().toBuilder().tresBind("gres/gpu:closest").tresFrequency("gpu:low").build();
    BatchJobLaunch launch = launch(job.toBuilder().request(asking).build());
    assertNull(launch.tresBind());
    assertNull(launch.tresFrequency());
  }

  private Job started(JobRequest.Builder request) {
    JobId id = cluster.accepted(request);
    cluster.schedule();
    return cluster.job(id);
  }

  private BatchJobLaunch launch(Job job) {
    byte[] environment = JobText.ofEnvironment(List.of("A=b"));
    return (BatchJobLaunch)
        NodeMessages.batchLaunch(
                cluster.state(), job, ALICE, Release.V24_11, new byte[0], environment)
            .body();
  }

  private PrologLaunch prolog(Job job) {
    return (PrologLaunch)
        NodeMessages.prologLaunch(cluster.state(), job, ALICE, Release.V24_11).body();
  }
}

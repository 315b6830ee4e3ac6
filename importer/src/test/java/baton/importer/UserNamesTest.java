package baton.importer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.protocol.type.Gid;
import baton.protocol.type.Uid;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The names that slurmctld does not save. */
final class UserNamesTest {
  private static final long STRANGER = 1_999_999_001;

  private static Job.Builder job(long id, JobRequest.Builder request) {
    return Job.builder()
        .state(JobState.PENDING)
        .request(request.userId(Uid.of(id)).groupId(Gid.of(id)).build());
  }

  private static String names(Job.Builder job, Job... before) {
    Job saved = job.build();
    JobRequest named =
        UserNames.of(List.of(saved), List.of(before), UserNames.PATIENT).complete(saved).request();
    return named.userName() + ":" + named.groupName();
  }

  @Test
  void thisHostTellsThem() {
    assertEquals("root:root", names(job(0, JobRequest.builder())));
    assertEquals("saved:root", names(job(0, JobRequest.builder().userName("saved"))));
    assertEquals("null:null", names(job(STRANGER, JobRequest.builder())));
  }

  @Test
  void aJobThatCanBeRequeuedGetsThem() {
    assertEquals(
        "root:root", names(job(0, JobRequest.builder().batch(true)).state(JobState.CANCELLED)));
  }

  @Test
  void anEarlierImportTellsThem() {
    Job earlier = job(STRANGER, JobRequest.builder().userName("eve").groupName("lab")).build();
    assertEquals("eve:lab", names(job(STRANGER, JobRequest.builder()), earlier));
  }

  @Test
  void aSavedIdentityTellsThem() {
    String identity = "eve|/home/eve|/bin/sh||7=other," + STRANGER + "=lab";
    assertEquals("eve:lab", names(job(STRANGER, JobRequest.builder().identity(identity))));
  }
}

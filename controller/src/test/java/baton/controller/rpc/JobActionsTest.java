package baton.controller.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.clock.TimeSource;
import baton.controller.command.Configure;
import baton.controller.http.HttpAnswer;
import baton.controller.model.Job;
import baton.controller.model.Parameter;
import baton.controller.rpc.submit.JobSubmitChain;
import baton.controller.rpc.submit.JobSubmitPlugin;
import baton.controller.rpc.submit.PluginCall;
import baton.controller.rpc.submit.Verdict;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.web.ApiJson;
import baton.controller.web.action.ActionResult;
import baton.controller.web.action.JobActions;
import baton.controller.web.login.Entrances;
import baton.controller.web.login.LoginSite;
import baton.protocol.error.SlurmError;
import baton.protocol.message.JobDescription;
import baton.protocol.message.JobDescriptionList;
import baton.protocol.message.MessageType;
import baton.protocol.net.server.Answer;
import baton.protocol.type.Gid;
import baton.protocol.type.JobId;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Cancel, hold and release over HTTP, down to the state. */
class JobActionsTest {
  private static final long OWNER = 2001;
  private static final long OTHER = 2002;

  private final RpcFixture controller =
      new RpcFixture(
          Optional.empty(),
          JobSubmitChain.builtIn(TimeSource.system()).with("site", new FrozenJobs()));
  private final LoginSite site = new LoginSite(new Entrances(true, false), controller::state);

  private static final class FrozenJobs implements JobSubmitPlugin {
    @Override
    public CompletionStage<Verdict> submit(PluginCall call) {
      return Verdict.accepted(call.job()).now();
    }

    @Override
    public CompletionStage<Verdict> modify(PluginCall call, Job record) {
      return "frozen".equals(record.request().comment())
          ? Verdict.refused(SlurmError.ESLURM_ACCESS_DENIED).withMessage("it is frozen").now()
          : Verdict.accepted(call.job()).now();
    }
  }

  @BeforeEach
  void start() {
    Parameter plugins = Parameter.builder().name("JobSubmitPlugins").value("site").build();
    controller.apply(
        Configure.builder()
            .time(controller.now())
            .config(
                RpcFixture.config().toBuilder()
                    .release("23.02")
                    .schedulerType("sched/backfill")
                    .parameters(List.of(plugins))
                    .build())
            .build());
    new JobActions(controller.table()).register(site.api);
  }

  @AfterEach
  void close() {
    site.close();
  }

  @Test
  void anOwnerHoldsReleasesAndCancels() throws IOException {
    submit(job());
    assertEquals(200, act(OWNER, "1/hold").status());
    assertEquals(0, stored(1).priority());
    assertEquals(200, act(OWNER, "1/release").status());
    assertNotEquals(0, stored(1).priority());
    assertEquals(200, act(OWNER, "1/cancel").status());
    assertTrue(JobLifecycle.isFinished(stored(1)));
    assertEquals("409 Job/step already completing or completed", refusal(OWNER, "1/cancel"));
  }

  @Test
  void aListOfTasksThatIsEmptyOrCutShortReachesNone() throws IOException {
    // Slurm's way of reading a list takes "[]" for task 0.
    submit(job().arrayIndexes("0-4"));
    Job before = stored(1);
    for (String tasks : List.of("", "1,3...")) {
      for (String action : List.of("cancel", "hold", "release")) {
        assertEquals(404, act(OWNER, "1_%5B" + tasks + "%5D/" + action).status());
      }
    }
    assertEquals(before, stored(1));
  }

  @Test
  void anUnconfirmedChangeDoesNotInviteARepetition() throws IOException {
    try (LoginSite silent = new LoginSite(new Entrances(true, false), controller::state)) {
      new JobActions(request -> CompletableFuture.completedStage(Answer.none()))
          .register(silent.api);
      String credential = "Authorization: Bearer " + silent.token(OWNER);
      assertEquals(
          504, silent.ask(LoginSite.TLS, "POST /api/v1/jobs/1/cancel", credential).status());
    }
  }

  @Test
  void rightsAreSlurms() throws IOException {
    submit(job());
    assertEquals("403 Access/permission denied", refusal(OTHER, "1/cancel"));
    assertEquals("403 Invalid user id", refusal(OTHER, "1/hold"));
    assertEquals(401, site.ask(LoginSite.LOOPBACK, "POST /api/v1/jobs/1/cancel").status());
    assertEquals(200, act(0, "1/hold").status());
    assertEquals("403 Access/permission denied", refusal(OWNER, "1/release"));
    assertTrue(JobLifecycle.isPending(stored(1)));
    assertEquals(0, stored(1).priority());
  }

  @Test
  void unknownIdsAreNotFound() throws IOException {
    submit(job());
    for (String id : List.of("2", "0", "x", "%20", "1,1", "99999999999", "1%2B7")) {
      assertEquals("404 Invalid job id specified", refusal(0, id + "/cancel"), id);
    }
    assertTrue(JobLifecycle.isPending(stored(1)));
  }

  @Test
  void pluginsJudgeAHold() throws IOException {
    submit(job().comment("frozen"));
    assertEquals("403 Access/permission denied: it is frozen", refusal(OWNER, "1/hold"));
  }

  @Test
  void anArrayReportsTheTasksThatDidNotChange() throws IOException {
    submit(job().arrayIndexes("1-4"));
    assertEquals(200, act(0, "1_2/hold").status());
    assertEquals(200, act(OWNER, "1_%5B3-4%5D/hold").status());
    ActionResult result = ApiJson.read(act(OWNER, "1/release").body(), ActionResult.class);
    assertEquals(List.of("1_2"), result.refused().stream().map(one -> one.job()).toList());
    assertEquals(200, act(OWNER, "1_2/cancel").status());
    assertFalse(allFinished());
    assertEquals(200, act(OWNER, "1/cancel").status());
    assertTrue(allFinished());
  }

  @Test
  void aHeterogeneousJobIsNamedWholeOrByComponent() throws IOException {
    JobDescription one = job().build();
    Object both = JobDescriptionList.builder().jobs(List.of(one, one)).build();
    controller.ask(Release.V22_05, MessageType.REQUEST_SUBMIT_BATCH_HET_JOB, both, OWNER);
    assertEquals(200, act(OWNER, "1+1/hold").status());
    assertEquals(0, stored(2).priority());
    assertEquals(200, act(OWNER, "1/cancel").status());
    assertTrue(allFinished());
  }

  @Test
  void cancellingTheFirstComponentCancelsAll() throws IOException {
    JobDescription one = job().build();
    Object both = JobDescriptionList.builder().jobs(List.of(one, one)).build();
    controller.ask(Release.V22_05, MessageType.REQUEST_SUBMIT_BATCH_HET_JOB, both, OWNER);
    assertEquals(200, act(OWNER, "1+0/cancel").status());
    assertTrue(allFinished());
  }

  private boolean allFinished() {
    return controller.state().jobs().values().stream().allMatch(JobLifecycle::isFinished);
  }

  private HttpAnswer act(long uid, String path) throws IOException {
    return site.ask(
        LoginSite.TLS, "POST /api/v1/jobs/" + path, "Authorization: Bearer " + site.token(uid));
  }

  private String refusal(long uid, String path) throws IOException {
    HttpAnswer answer = act(uid, path);
    return answer.status() + " " + ApiJson.read(answer.body(), ActionResult.Refusal.class).error();
  }

  private static JobDescription.Builder job() {
    return JobDescription.builder()
        .userId(Uid.of(OWNER))
        .groupId(Gid.of(OWNER))
        .workDir("/tmp")
        .script("#!/bin/sh\n")
        .environment(List.of("PATH=/bin"));
  }

  private void submit(JobDescription.Builder job) {
    controller.ask(Release.V22_05, MessageType.REQUEST_SUBMIT_BATCH_JOB, job.build(), OWNER);
  }

  private Job stored(long id) {
    return controller.state().jobs().require(JobId.of(id));
  }
}

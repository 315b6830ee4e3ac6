package baton.controller.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.clock.TimeSource;
import baton.controller.command.Configure;
import baton.controller.model.Job;
import baton.controller.model.Parameter;
import baton.controller.model.job.Nice;
import baton.controller.rpc.submit.JobSubmitChain;
import baton.controller.rpc.submit.JobSubmitPlugin;
import baton.controller.rpc.submit.PluginCall;
import baton.controller.rpc.submit.Verdict;
import baton.protocol.error.SlurmError;
import baton.protocol.message.JobArrayErrors;
import baton.protocol.message.JobDescription;
import baton.protocol.message.JobDescriptionList;
import baton.protocol.message.MessageType;
import baton.protocol.message.ReturnCode;
import baton.protocol.message.ReturnCodeMessage;
import baton.protocol.message.SubmitBatchJobResponse;
import baton.protocol.type.Gid;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class JobSubmitPluginsTest {
  private static final long OWNER = 1000;

  private RpcFixture controller;

  @ParameterizedTest
  @EnumSource(
      names = {"REQUEST_SUBMIT_BATCH_JOB", "REQUEST_RESOURCE_ALLOCATION", "REQUEST_JOB_WILL_RUN"})
  void aRefusalHasAnyCodeAndAMessage(MessageType type) {
    start("site", call -> Verdict.refused(4711).withMessage("no").now());
    assertEquals(refusal(4711, "no"), ask(type, job().build()));
    assertTrue(controller.state().jobs().values().isEmpty());
  }

  @Test
  void aPluginSetsWhatTheUserMayNot() {
    start(
        "site",
        call ->
            Verdict.accepted(
                    call.job().toBuilder()
                        .priority(77)
                        .nice(Nice.OFFSET - 5)
                        .adminComment("seen")
                        .siteFactor(Nice.OFFSET + 9)
                        .build())
                .withMessage("welcome")
                .now());
    assertEquals("welcome", ((SubmitBatchJobResponse) submit(job())).jobSubmitUserMessage());
    assertEquals(77, stored(1).priority());
    assertEquals(Nice.OFFSET - 5, stored(1).request().nice());
    assertEquals("seen", stored(1).request().adminComment());
    assertEquals(Nice.OFFSET + 9, stored(1).request().siteFactor());
  }

  @Test
  void theUsersRightsAreCheckedFirst() {
    List<PluginCall> calls = new ArrayList<>();
    start(
        "site",
        call -> {
          calls.add(call);
          return Verdict.accepted(call.job()).now();
        });
    assertEquals(code(SlurmError.ESLURM_INVALID_NICE), submit(job().nice(Nice.OFFSET - 1)));
    assertEquals(code(SlurmError.ESLURM_ACCESS_DENIED), submit(job().adminComment("x")));
    assertEquals(code(SlurmError.ESLURM_USER_ID_MISSING), submit(job().userId(Uid.of(1001))));
    assertEquals(code(SlurmError.ESLURM_GROUP_ID_MISSING), submit(job().groupId(Gid.of(0))));
    assertEquals(
        refusal(2002, "rebooting of nodes is only allowed for admins"), submit(job().reboot(1)));
    assertEquals(List.of(), calls);
    submit(job().priority(77).siteFactor(Nice.OFFSET + 9));
    assertEquals(NoVal.NO_VAL, stored(1).request().priorityAsked());
    assertEquals(Nice.OFFSET, stored(1).request().siteFactor());
  }

  @Test
  void pluginsRunInTheListedOrder() {
    JobSubmitPlugin site =
        call -> Verdict.accepted(call.job().toBuilder().timeLimit(5).build()).now();
    start("require_timelimit,site", site);
    assertEquals(code(SlurmError.ESLURM_MISSING_TIME_LIMIT), submit(job()));
    assertEquals(
        code(SlurmError.ESLURM_INVALID_TIME_LIMIT), submit(job().timeLimit(NoVal.INFINITE)));
    start("unknown,site,job_submit/require_timelimit", site);
    submit(job());
    assertEquals(5, stored(1).request().timeLimitMinutes());
  }

  @Test
  void aMessageComesBeforeALaterRefusal() {
    start("site", call -> Verdict.accepted(call.job()).withMessage("hello").now());
    assertEquals(
        refusal(2000, "hello\ninvalid partition specified: x"), submit(job().partition("x")));
  }

  @Test
  void messagesOfComponentsAreNumbered() {
    start(
        "site",
        call ->
            (call.hetOffset() == 0 ? Verdict.accepted(call.job()) : Verdict.refused(-1))
                .withMessage("a\nb")
                .now());
    JobDescription one = job().build();
    assertEquals(
        refusal(0xffffffffL, "0: a\n0: b\n1: a\n1: b"),
        ask(
            MessageType.REQUEST_SUBMIT_BATCH_HET_JOB,
            JobDescriptionList.builder().jobs(List.of(one, one, one)).build()));
  }

  @Test
  void anUpdateIsJudgedAgainIfAnotherCameBetween() {
    CompletableFuture<Void> asked = new CompletableFuture<>();
    CompletableFuture<Void> overtaken = new CompletableFuture<>();
    // The site allows a name or a comment, but not both.
    start(
        "site",
        onUpdate((call, record) -> {
          boolean names = call.job().jobName() != null;
          Verdict verdict =
              names && record.request().comment() != null
                  ? Verdict.refused(4711)
                  : Verdict.accepted(call.job());
          return names && asked.complete(null)
              ? overtaken.thenApply(late -> verdict)
              : verdict.now();
        }));
    submit(job());
    CompletableFuture<Object> slow =
        CompletableFuture.supplyAsync(
            () -> update(changes("1").jobName("late")), task -> new Thread(task).start());
    asked.join();
    assertEquals(code(SlurmError.SLURM_SUCCESS), update(changes("1").comment("first")));
    overtaken.complete(null);
    assertEquals(ReturnCode.builder().returnCode(4711).build(), slow.join());
    assertNotEquals("late", stored(1).request().name());
  }

  @Test
  void eachRecordOfAnArrayHasItsVerdict() {
    start(
        "site",
        onUpdate((call, record) ->
            ("locked".equals(record.request().comment())
                    ? Verdict.refused(4711).withMessage("no")
                    : Verdict.accepted(call.job()).withMessage("yes"))
                .now()));
    submit(job().arrayIndexes("1-4"));
    update(changes("1_2").comment("locked"));
    List<String> outcomes =
        ((JobArrayErrors) update(changes("1").jobName("new")))
            .results().stream()
                .map(one -> one.jobIdString() + " " + one.errorCode() + " " + one.errorMessage())
                .toList();
    assertEquals(List.of("1_1,3-4 0 yes", "1_2 4711 no"), outcomes);
    assertEquals("new", stored(1).request().name());
    assertNotEquals("new", stored(2).request().name());
  }

  @Test
  void aPluginThatCannotJudgeIsNotAskedAboutEachRecordOfAnArray() {
    List<JobId> asked = new ArrayList<>();
    start(
        "site",
        onUpdate((call, record) -> {
          boolean hangs = call.job().jobName() != null && asked.add(record.id());
          return (hangs ? Verdict.outage(SlurmError.EAGAIN) : Verdict.accepted(call.job())).now();
        }));
    submit(job().arrayIndexes("1-4"));
    update(changes("1_2-3").comment("split"));
    JobArrayErrors told = (JobArrayErrors) update(changes("1").jobName("new"));
    assertEquals("1_1-4", told.results().get(0).jobIdString());
    assertEquals(SlurmError.EAGAIN.wireNumber(), told.results().get(0).errorCode());
    assertEquals(1, asked.size());
    assertNotEquals("new", stored(3).request().name());
  }

  @Test
  void theWaitForALeaderCountsAgainstASubmissionsTime() {
    List<Duration> spent = new ArrayList<>();
    start(
        "site",
        call -> {
          spent.add(call.spent());
          return Verdict.accepted(call.job()).now();
        });
    controller.delayRequests(Duration.ofHours(1));
    submit(job());
    assertEquals(1, spent.get(0).toHours());
  }

  @Test
  void theComponentsOfAJobShareItsTime() {
    List<Duration> spent = new ArrayList<>();
    start(
        "site",
        call -> {
          spent.add(call.spent());
          return Verdict.accepted(call.job()).now();
        });
    JobDescription one = job().build();
    ask(
        MessageType.REQUEST_SUBMIT_BATCH_HET_JOB,
        JobDescriptionList.builder().jobs(List.of(one, one)).build());
    assertTrue(spent.get(1).compareTo(spent.get(0)) > 0);
  }

  @Test
  void inAnUpdateAPluginSetsOnlyTheAdminCommentAndTheSiteFactor() {
    start(
        "site",
        onUpdate((call, record) ->
            Verdict.accepted(
                    call.job().toBuilder()
                        .adminComment("seen")
                        .siteFactor(7)
                        .nice(call.job().jobName() == null ? NoVal.NO_VAL : Nice.OFFSET - 1)
                        .build())
                .now()));
    submit(job());
    assertEquals(code(SlurmError.ESLURM_ACCESS_DENIED), update(changes("1").jobName("nicer")));
    assertEquals(code(SlurmError.ESLURM_ACCESS_DENIED), update(changes("1").adminComment("seen")));
    assertEquals(code(SlurmError.ESLURM_ACCESS_DENIED), update(changes("1").siteFactor(7)));
    assertNull(stored(1).request().adminComment());
    assertEquals(code(SlurmError.SLURM_SUCCESS), update(changes("1").comment("x")));
    assertEquals("seen", stored(1).request().adminComment());
    assertEquals(7, stored(1).request().siteFactor());
  }

  @Test
  void pbsReleasesAJobOnceAllItsPredecessorsAreKnown() {
    start("pbs", call -> Verdict.refused(1).now());
    submit(job().dependency("on:2"));
    submit(job().dependency("beforeok:1"));
    assertEquals(0, stored(1).priority());
    submit(job().dependency("beforeany:1,unknown"));
    assertNotEquals(0, stored(1).priority());
    assertEquals("on:0,stdout=/tmp/slurm-1.out", stored(1).request().comment());
    assertEquals(
        "afterok:2(unfulfilled),afterany:3(unfulfilled)", stored(1).request().dependency());
  }

  @Test
  void pbsSeesEachComponent() {
    start("pbs", call -> Verdict.refused(1).now());
    submit(job().dependency("on:1"));
    List<JobDescription> components =
        List.of(job().dependency("beforeok:1").build(), job().build());
    ask(
        MessageType.REQUEST_SUBMIT_BATCH_HET_JOB,
        JobDescriptionList.builder().jobs(components).build());
    assertEquals("afterok:2(unfulfilled)", stored(1).request().dependency());
    assertNotEquals(0, stored(1).priority());
    assertEquals("stdout=/tmp/slurm-3.out", stored(3).request().comment());
  }

  private static JobSubmitPlugin onUpdate(
      BiFunction<PluginCall, Job, CompletionStage<Verdict>> rule) {
    return new JobSubmitPlugin() {
      @Override
      public CompletionStage<Verdict> submit(PluginCall call) {
        return Verdict.accepted(call.job()).now();
      }

      @Override
      public CompletionStage<Verdict> modify(PluginCall call, Job record) {
        return rule.apply(call, record);
      }
    };
  }

  private static JobDescription.Builder changes(String jobs) {
    return JobDescription.builder().jobIdString(jobs);
  }

  private Object update(JobDescription.Builder changes) {
    return ask(MessageType.REQUEST_UPDATE_JOB, changes.build());
  }

  private void start(String plugins, JobSubmitPlugin site) {
    controller =
        new RpcFixture(
            Optional.empty(), JobSubmitChain.builtIn(TimeSource.system()).with("site", site));
    Parameter key = Parameter.builder().name("JobSubmitPlugins").value(plugins).build();
    controller.apply(
        Configure.builder()
            .time(controller.now())
            .config(
                RpcFixture.config().toBuilder()
                    .release("23.02")
                    .schedulerType("sched/backfill")
                    .parameters(List.of(key))
                    .build())
            .build());
  }

  private static JobDescription.Builder job() {
    return JobDescription.builder()
        .userId(Uid.of(OWNER))
        .groupId(Gid.of(OWNER))
        .workDir("/tmp")
        .script("#!/bin/sh\n")
        .environment(List.of("PATH=/bin"));
  }

  private Job stored(long id) {
    return controller.state().jobs().require(JobId.of(id));
  }

  private Object submit(JobDescription.Builder job) {
    return ask(MessageType.REQUEST_SUBMIT_BATCH_JOB, job.build());
  }

  private Object ask(MessageType type, Object body) {
    return controller.ask(Release.V22_05, type, body, OWNER).messages().get(0).body();
  }

  private static ReturnCode code(SlurmError error) {
    return ReturnCode.builder().returnCode(error.wireNumber()).build();
  }

  private static ReturnCodeMessage refusal(long code, String text) {
    return ReturnCodeMessage.builder().returnCode(code).errorMessage(text).build();
  }
}

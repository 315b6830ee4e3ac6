package baton.controller.explain;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.command.JobChanges;
import baton.controller.command.UpdateJob;
import baton.controller.forecast.Forecaster;
import baton.controller.forecast.Suggestion;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.Parameter;
import baton.controller.model.Partition;
import baton.controller.model.flag.RequestFlag;
import baton.controller.query.Requester;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.job.JobLifecycle;
import baton.protocol.type.JobId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Following a remedy must work, end no job that runs, and run none twice. */
class RemediesTest {
  private final Fixture cluster = Fixture.withNodes(1);

  @Test
  void shorteningTheWaitingTasksLeavesThoseThatRunAlone() {
    JobId array = cluster.accepted(job().arrayIndexes("1-9"));
    cluster.schedule();
    cluster.pass(30 * 60);
    assertTrue(cluster.state().jobs().values().stream().anyMatch(JobLifecycle::isRunning));
    Partition partition = cluster.state().partitions().require(cluster.job(array).partition());
    Partition shorter = partition.toBuilder().maxTimeMinutes(20).build();
    cluster.show(state ->
        state.toBuilder().partitions(state.partitions().with(shorter.name(), shorter)).build());
    String remedy = remedies(array);
    Matcher named = Pattern.compile("JobId='?\\d+(?:_\\[(.*)]')? TimeLimit").matcher(remedy);
    assertTrue(named.find(), remedy);
    cluster.apply(
        UpdateJob.builder()
            .time(cluster.now())
            .caller(Fixture.ALICE)
            .jobId(array)
            .arrayTasks(named.group(1))
            .changes(JobChanges.builder().timeLimitMinutes(10).build())
            .build());
    for (Job task : cluster.state().jobs().values()) {
      assertEquals(JobLifecycle.isPending(task) ? 10 : 60, task.timeLimitMinutes(), remedy);
    }
  }

  @Test
  void aLongListOfTasksIsLeftToTheUser() {
    JobId array =
        cluster.accepted(job().arrayIndexes("1-999:2").beginTime(cluster.now().plusSeconds(600)));
    assertTrue(remedies(array).contains("JobId='" + array + "_[WAITING_TASKS]' "), remedies(array));
  }

  @Test
  void aHeldJobIsToldOfItsDeadlineAndCanStillBeShortened() {
    JobId id = cluster.accepted(job().priorityAsked(0).deadline(cluster.now().plusSeconds(4800)));
    assertTrue(explain(id).summary().endsWith("start within 20 min."), explain(id).summary());

    cluster.pass(1800);
    assertFalse(explain(id).summary().contains("within"), explain(id).summary());
    assertTrue(remedies(id).contains("Shorten it before it fails"), remedies(id));
  }

  @Test
  void aScrontabJobIsNotSentToScontrol() {
    JobId id = cluster.accepted(job().beginTime(cluster.now().plusSeconds(600)));
    JobRequest request =
        cluster.job(id).request().toBuilder().bitFlags(RequestFlag.CRON_JOB.bit()).build();
    change(id, job -> job.request(request));
    assertFalse(remedies(id).contains("scontrol"), remedies(id));
    assertTrue(remedies(id).contains("scrontab"), remedies(id));
  }

  @Test
  void aJobThatMayHaveRunIsNotSimplyReleased() {
    JobId id = cluster.accepted(job());
    change(id, job -> job.priority(0).reason(JobReason.HELD_BY_USER));
    assertEquals(1, suggestions(id).size());
    for (String doubt :
        List.of(
            "slurmctld may have run it before it ended; release it if it has not",
            "slurmctld may have started it before it died",
            "restored from a backup: it may have run since")) {
      change(id, job -> job.stateDescription(doubt));
      assertTrue(remedies(id).startsWith("It may have run already."), remedies(id));
      assertEquals(List.of(), suggestions(id));
    }
  }

  @Test
  void aJobThatCouldStillStartIsCancelledBeforeItIsSubmittedAgain() {
    for (JobReason reason :
        List.of(
            JobReason.BAD_CONSTRAINTS,
            JobReason.MAX_MEMORY_PER_LIMIT,
            JobReason.BURST_BUFFER_RESOURCES)) {
      assertTrue(
          ReasonSentences.of(reason).remedy().startsWith("Cancel " + Remedies.WHAT_WAITS),
          reason.name());
    }
  }

  @Test
  void noRemedyReachesTheOtherTasksOfAnArray() {
    JobId array = cluster.accepted(job().arrayIndexes("1-9"));
    cluster.schedule();
    Pattern tooWide =
        Pattern.compile(
            "(?i)cancel(?! only what waits| --state=PENDING '1_\\[3-9]')|submit(?! only those tasks)"
                + "|\\b1\\b(?! ArrayTaskThrottle=)|[{}]");
    List<String> unsafe =
        Stream.concat(
                Stream.of(JobReason.values()).map(reason -> ReasonSentences.of(reason).remedy()),
                Stream.of(Advice.values()).map(Advice::text))
            .map(remedy -> Remedies.addressed(remedy, cluster.job(array)))
            .filter(remedy -> tooWide.matcher(remedy).find())
            .toList();
    assertEquals(List.of(), unsafe);
  }

  @Test
  void cancellingAnArrayLeavesTheTasksThatRunAlone() {
    JobId array = cluster.accepted(job().arrayIndexes("1-9"));
    cluster.schedule();
    assertTrue(cluster.state().jobs().values().stream().anyMatch(JobLifecycle::isRunning));
    int first = cluster.job(array).arrayPendingTasks().toBitSet().nextSetBit(0);
    String cancel = "(scancel --state=PENDING '%s_[%d-9]')".formatted(array, first);
    JobRequest huge = cluster.job(array).request().toBuilder().minCpus(100_000).build();
    change(array, job -> job.request(huge));
    assertTrue(remedies(array).contains(cancel + ", and submit only those tasks"), remedies(array));
  }

  @Test
  void onlyTheTaskThatFailedIsSubmittedAgain() {
    JobId array = cluster.accepted(job().arrayIndexes("1-2"));
    cluster.schedule();
    cluster.end(array, 253);
    assertTrue(
        explain(array).summary().endsWith("Submit only that task with a larger --mem."),
        explain(array).summary());
  }

  @Test
  void askingForFewerLicensesKeepsTheOthers() {
    Parameter licenses = Parameter.builder().name("Licenses").value("a:2,b:2").build();
    cluster.configure(config -> config.parameters(List.of(licenses)));
    cluster.accepted(job().licenses("a:1"));
    cluster.schedule();
    JobId id = cluster.accepted(job().licenses("a:2,b"));
    assertTrue(remedies(id).endsWith(" Licenses='a:2,b:1'"), remedies(id));

    cluster.accepted(job().licenses("b:2"));
    cluster.schedule();
    String single = remedies(cluster.accepted(job().licenses("b")));
    assertTrue(single.startsWith("Wait for the license"), single);
  }

  private void change(JobId id, UnaryOperator<Job.Builder> change) {
    Job changed = change.apply(cluster.job(id).toBuilder()).build();
    cluster.show(state -> state.toBuilder().jobs(state.jobs().with(id, changed)).build());
  }

  private String remedies(JobId id) {
    return String.join("\n", explain(id).conditions().stream().map(Condition::remedy).toList());
  }

  private Explanation explain(JobId id) {
    Requester owner =
        new Requester(
            Fixture.ALICE.uid(),
            Fixture.ALICE.gid(),
            false,
            EmulatedRelease.of(cluster.state().config()),
            0,
            cluster.now());
    return Explainer.of(cluster.state(), owner, null, cluster.job(id));
  }

  private List<Suggestion> suggestions(JobId id) {
    return Forecaster.of(
            cluster.state(),
            cluster.job(id),
            OptionalLong.empty(),
            cluster.now(),
            ZoneOffset.UTC,
            Explainer::waitingHelps,
            () -> true)
        .prospects(partition -> true)
        .suggestions();
  }

  private static JobRequest.Builder job() {
    return Fixture.batch().minCpus(2).timeLimitMinutes(60).memoryPerCpu(true);
  }
}

package baton.controller.forecast;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.apply.StateMachine;
import baton.controller.apply.change.Outcome;
import baton.controller.apply.change.Reply;
import baton.controller.command.Command;
import baton.controller.command.SubmitHetJob;
import baton.controller.command.SubmitJob;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobState;
import baton.controller.model.accounting.AssociationId;
import baton.controller.model.flag.EnforceFlag;
import baton.controller.rules.AccountingSettings;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.share.UsageSums;
import baton.controller.rules.tres.JobTres;
import baton.controller.rules.tres.TresId;
import baton.controller.scheduler.Plan;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;

/**
 * Fails if usage differs from what jobs have run, or if limits end a job or refuse a submission
 * wrongly. Usage must not decay.
 */
final class BudgetAudit implements TimedCluster.Observer, Fixture.Witness {
  private final Map<AssociationId, Long> cpuSeconds = new HashMap<>();
  private ClusterState seen;
  private Instant seenAt;

  BudgetAudit(Fixture fixture) {
    seen = fixture.state();
    seenAt = fixture.now();
    fixture.onCommand(this);
  }

  @Override
  public void saw(ClusterState before, Command command, Outcome outcome) {
    meter(outcome.next(), command.time());
    if (command instanceof SubmitJob || command instanceof SubmitHetJob) {
      checkSubmission(before, command, outcome);
    }
  }

  private static void checkSubmission(ClusterState before, Command command, Outcome outcome) {
    ClusterConfig.Builder unlimited = before.config().toBuilder();
    unlimited.accountingStorageEnforce(EnforceFlag.ASSOCIATIONS.bit() | EnforceFlag.QOS.bit());
    ClusterState free = before.toBuilder().config(unlimited.build()).build();
    List<Job> wanted = added(before, StateMachine.apply(free, command).next());
    List<Job> queue = new ArrayList<>(unfinished(before));
    List<String> overfull = new ArrayList<>();
    for (Job job : wanted) {
      overfull.addAll(LimitAudit.overfull(before, command.time(), job, queue));
      queue.add(job);
    }
    if (!added(before, outcome.next()).isEmpty()) {
      assertEquals(List.of(), overfull, "accepted");
    } else if (!wanted.isEmpty() && outcome.reply() instanceof Reply.Rejected refusal) {
      boolean isForCount = refusal.text() != null && refusal.text().contains("Submit");
      assertFalse(isForCount && overfull.isEmpty(), () -> "refused below the limit: " + refusal);
    }
  }

  private static List<Job> added(ClusterState before, ClusterState after) {
    return unfinished(after).stream().filter(job -> !before.jobs().contains(job.id())).toList();
  }

  private static List<Job> unfinished(ClusterState state) {
    return state.jobs().values().stream().filter(job -> !JobLifecycle.isFinished(job)).toList();
  }

  @Override
  public void planned(ClusterState before, Plan plan, ClusterState after, Instant now) {
    meter(after, now);
  }

  @Override
  public void rests(ClusterState state, Instant now) {
    meter(state, now);
    Map<AssociationId, Long> counted = new HashMap<>(cpuSeconds);
    charge(counted, state, job -> -LimitAudit.uncountedSeconds(state, job, now));
    counted.forEach((id, seconds) ->
        assertEquals(
            (double) seconds,
            UsageSums.of(state.usages().of(id), TresId.CPU),
            "CPU seconds of association " + id));
  }

  private void meter(ClusterState state, Instant now) {
    charge(cpuSeconds, seen, job -> Duration.between(seenAt, now).toSeconds());
    seen = state;
    seenAt = now;
  }

  /** As in slurmctld, suspended jobs are charged too. */
  private static void charge(
      Map<AssociationId, Long> accounts, ClusterState state, ToLongFunction<Job> seconds) {
    for (Job job : state.jobs().values()) {
      if (JobLifecycle.isActive(job)) {
        long cpus = (long) JobTres.held(state, job).of(TresId.CPU);
        accounts.merge(job.associationId(), cpus * seconds.applyAsLong(job), Long::sum);
      }
    }
  }

  @Override
  public void timePassed(ClusterState before, ClusterState after, Instant now) {
    boolean isSafe = AccountingSettings.enforcesSafely(before.config());
    for (Job job : before.jobs().values()) {
      if (JobLifecycle.isRunning(job) && job.endTime().isAfter(now) && job.preemptTime() == null) {
        boolean isEnded = after.jobs().require(job.id()).state() == JobState.TIMEOUT;
        if (!isSafe && LimitAudit.isSpent(before, now, job)) {
          assertFalse(
              JobLifecycle.isActive(after.jobs().require(job.id())),
              () -> "job " + job.id() + " runs beyond its budget");
        } else if (isEnded && job.request().reservation() == null && !HetGroups.isComponent(job)) {
          // jobs that have just ended may have used up the rest
          assertTrue(
              !isSafe && LimitAudit.isSpent(after, now, job),
              () -> "job " + job.id() + " is ended early");
        }
      }
    }
  }
}

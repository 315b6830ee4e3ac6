package baton.controller.rules.jobcomp;

import baton.controller.model.Job;
import baton.controller.model.JobCompRecord;
import baton.controller.model.JobRequest;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobArrays;
import baton.protocol.type.Behaviour;
import baton.protocol.type.NoVal;
import baton.protocol.type.Release;
import baton.protocol.type.WireTimes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;

/**
 * The variables that the program of jobcomp/script gets, except those of the controller's host.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/plugins/jobcomp/script.
 */
public final class JobCompEnvironment {
  private final List<String> variables = new ArrayList<>();

  private JobCompEnvironment() {}

  /** Each as NAME=value. */
  public static List<String> of(CompletedJob completed, Release release) {
    JobCompEnvironment all = new JobCompEnvironment();
    all.identity(completed, release);
    all.run(completed, release);
    all.request(completed, release);
    return List.copyOf(all.variables);
  }

  private void identity(CompletedJob completed, Release release) {
    Job job = completed.job();
    add("JOBID", job.id().value());
    if (Behaviour.JOB_COMP_HAS_SLUIDS.in(release)) {
      add("SLUID", completed.record().sluid().text());
      optional("ORIGINAL_SLUID", job.sluid().isNone() ? null : job.sluid().text());
    }
    add("ARRAYJOBID", job.arrayJobId() == null ? 0 : job.arrayJobId().value());
    add("ARRAYTASKID", job.arrayTaskId());
    if (HetGroups.isComponent(job)) {
      add("PACKJOBID", job.hetJobId().value());
      add("PACKJOBOFFSET", job.hetOffset());
      add("HETJOBID", job.hetJobId().value());
      add("HETJOBOFFSET", job.hetOffset());
    }
    add("UID", job.request().userId().value());
    add("GID", job.request().groupId().value());
    add("USERNAME", completed.userName());
    add("GROUPNAME", completed.groupName());
  }

  private void run(CompletedJob completed, Release release) {
    JobCompRecord record = completed.record();
    Job job = completed.job();
    add("JOBSTATE", completed.stateName());
    add("EXITCODE", completed.exitCode());
    add("DERIVED_EC", completed.derivedExitCode());
    add("START", WireTimes.seconds(record.startTime()));
    add("END", WireTimes.seconds(record.endTime()));
    add("SUBMIT", WireTimes.seconds(job.submitTime()));
    if (Behaviour.JOB_COMP_SCRIPTS_KNOW_ELIGIBILITY.in(release)) {
      add("ELIGIBLE", WireTimes.seconds(job.eligibleTime()));
    }
    add("PROCS", record.totalCpus());
    add("NODECNT", record.nodeCount());
    add("NODES", record.nodes());
    add("PARTITION", record.partition());
    add("LIMIT", limit(record.timeLimitMinutes()));
    add("DB_FLAGS", scheduler(job));
    add("STATEREASONPREV", ReasonText.of(job.waitedFor()));
  }

  private void request(CompletedJob completed, Release release) {
    JobRequest request = completed.request();
    add("BATCH", request.batch() ? "yes" : "no");
    add("CLUSTER", completed.record().cluster());
    add("CONSTRAINTS", request.features());
    add("ACCOUNT", request.account());
    add("JOBNAME", request.name());
    add("QOS", completed.record().qos());
    add("DEPENDENCY", completed.job().givenDependency());
    add("WORK_DIR", Objects.requireNonNullElse(request.workDir(), "unknown"));
    add("RESERVATION", request.reservation());
    optional("STDIN", request.standardInput());
    optional("STDOUT", JobArrays.standardOutput(completed.job(), release));
    optional("STDERR", request.standardError());
  }

  /** Baton has one scheduler, so no job is SchedBackfill. */
  private static String scheduler(Job job) {
    if (job.allocation().isEmpty()) {
      return "None";
    }
    return !job.request().batch() && job.submitTime().equals(job.startTime())
        ? "SchedSubmit"
        : "SchedMain";
  }

  private static String limit(long minutes) {
    if (minutes == NoVal.INFINITE) {
      return "UNLIMITED";
    }
    Duration limit = Duration.ofMinutes(minutes);
    String time =
        String.format(Locale.ROOT, "%02d:%02d:00", limit.toHoursPart(), limit.toMinutesPart());
    return limit.toDays() == 0 ? time : limit.toDays() + "-" + time;
  }

  private void add(String name, Object value) {
    variables.add(name + "=" + Objects.toString(value, ""));
  }

  private void optional(String name, String value) {
    if (value != null) {
      add(name, value);
    }
  }
}

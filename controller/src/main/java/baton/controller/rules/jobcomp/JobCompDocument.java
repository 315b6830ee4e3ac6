package baton.controller.rules.jobcomp;

import baton.controller.model.ClusterConfig;
import baton.controller.model.Job;
import baton.controller.model.JobCompRecord;
import baton.controller.model.JobRequest;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobArrays;
import baton.controller.rules.setting.JobCompSettings;
import baton.protocol.type.Behaviour;
import baton.protocol.type.NoVal;
import baton.protocol.type.Release;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * The JSON document of jobcomp/elasticsearch and jobcomp/kafka, with slurmctld's keys in its order.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/plugins/jobcomp/common and elasticsearch.
 */
public final class JobCompDocument {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss", Locale.ROOT).withZone(ZoneOffset.UTC);

  private final ObjectNode json = JsonNodeFactory.instance.objectNode();
  private final CompletedJob completed;
  private final JobCompRecord record;
  private final Job job;
  private final JobRequest request;
  private final Release release;

  /** Whether times that are unknown or make no sense are left out. */
  private final boolean checksTimes;

  private JobCompDocument(CompletedJob completed, Release release) {
    this.completed = completed;
    this.record = completed.record();
    this.job = completed.job();
    this.request = job.request();
    this.release = release;
    this.checksTimes = Behaviour.JOB_COMP_OMITS_UNKNOWN_TIMES.in(release);
  }

  /** The document as UTF-8. Bytes of a job's texts that are not UTF-8 become question marks. */
  public static byte[] of(CompletedJob completed, ClusterConfig config) {
    if (completed.job() == null) {
      return completed.record().document().getBytes(StandardCharsets.UTF_8);
    }
    JobCompDocument document = new JobCompDocument(completed, EmulatedRelease.of(config));
    document.identity();
    document.run();
    document.groups();
    document.queueing();
    document.request();
    document.resources();
    document.texts(JobCompSettings.SEND_COMMENT.in(config));
    return document.json.toString().getBytes(StandardCharsets.UTF_8);
  }

  private void identity() {
    json.put("jobid", job.id().value());
    if (Behaviour.JOB_COMP_HAS_SLUIDS.in(release)) {
      json.put("sluid", record.sluid().text());
      optional("original_sluid", job.sluid().isNone() ? null : job.sluid().text());
    }
    json.put("container", orMissing(request.container()))
        .put("username", completed.userName())
        .put("user_id", request.userId().value())
        .put("groupname", completed.groupName())
        .put("group_id", request.groupId().value());
  }

  private void run() {
    boolean ended = !record.started();
    time("@start", record.startTime());
    if (ended) {
      time("@end", record.endTime());
      json.put("elapsed", elapsedSeconds());
    }
    json.put("partition", record.partition())
        .put("alloc_node", orMissing(request.submitHost()))
        .put("nodes", orMissing(record.nodes()))
        .put("total_cpus", record.totalCpus())
        .put("total_nodes", record.totalNodes());
    if (!ended) {
      json.putNull("state");
      return;
    }
    json.put("derived_ec", completed.derivedExitCode())
        .put("exit_code", completed.exitCode())
        .put("state", completed.stateName());
    if (Behaviour.JOB_COMP_HAS_FAILED_NODES.in(release)) {
      json.put("failed_node", job.failedNode() == null ? null : job.failedNode().value());
    }
    // slurmctld divides in single precision
    json.put("cpu_hours", (double) ((float) (elapsedSeconds() * record.totalCpus()) / 3600f));
  }

  /** From the job's start, whatever its resizes. For a resize it is the time until its limit. */
  private long elapsedSeconds() {
    return job.startTime() == null || job.endTime() == null
        ? 0
        : Math.max(0, Duration.between(job.startTime(), job.endTime()).toSeconds());
  }

  private void groups() {
    if (job.arrayTaskId() != NoVal.NO_VAL) {
      json.put("array_job_id", job.arrayJobId().value()).put("array_task_id", job.arrayTaskId());
    }
    long leader = HetGroups.leaderOf(job).value();
    if (!record.started()) {
      json.put("pack_job_id", leader).put("pack_job_offset", job.hetOffset());
    }
    json.put("het_job_id", leader).put("het_job_offset", job.hetOffset());
  }

  private void queueing() {
    if (Behaviour.JOB_COMP_HAS_PRIORITIES.in(release)) {
      json.put("priority", job.priority());
    }
    time("@submit", job.submitTime());
    if (job.eligibleTime() == null) {
      return;
    }
    time("@eligible", job.eligibleTime());
    if (job.startTime() != null && !(checksTimes && job.startTime().isBefore(job.eligibleTime()))) {
      json.put("@queue_wait", Duration.between(job.eligibleTime(), job.startTime()).toSeconds());
    }
  }

  private void request() {
    optional("work_dir", request.workDir());
    optional("std_err", request.standardError());
    optional("std_in", request.standardInput());
    optional("std_out", JobArrays.standardOutput(job, release));
    optional("cluster", record.cluster());
    optional("qos", record.qos());
    json.put("ntasks", request.taskCount() == NoVal.NO_VAL ? 0 : request.taskCount())
        .put("ntasks_per_node", orElse(request.tasksPerNode(), 0))
        .put("ntasks_per_tres", orElse(request.tasksPerGpu(), 0))
        .put("cpus_per_task", orElse(request.cpusPerTask(), 1));
    optional("orig_dependency", job.givenDependency());
    optional("excluded_nodes", request.excludedNodes());
    if (Behaviour.JOB_COMP_HAS_FEATURES.in(release)) {
      optional("features", request.features());
    }
    if (record.timeLimitMinutes() != NoVal.INFINITE) {
      json.put("time_limit", record.timeLimitMinutes() * 60);
    }
    optional("job_name", request.name());
    optional("reservation_name", request.reservation());
    optional("wc_key", request.wckey());
  }

  private void resources() {
    boolean byId = Behaviour.JOB_COMP_HAS_TRES_IDS.in(release);
    optional("tres_req_raw", byId ? record.requestedTresIds() : null);
    optional("tres_req", record.requestedTres());
    optional("tres_alloc_raw", byId ? record.allocatedTresIds() : null);
    optional("tres_alloc", record.allocatedTres());
  }

  private void texts(boolean sendsComment) {
    optional("account", request.account());
    if (Behaviour.JOB_COMP_HAS_COMMENTS.in(release)) {
      optional("admin_comment", request.adminComment());
      optional("comment", sendsComment ? request.comment() : null);
    }
    optional("script", completed.script());
    optional("parent_accounts", record.parentAccounts());
  }

  private String orMissing(String text) {
    return text == null && Behaviour.JOB_COMP_HAS_NO_NULLS.in(release) ? "" : text;
  }

  private static int orElse(int value, int otherwise) {
    return value == NoVal.NO_VAL16 ? otherwise : value;
  }

  private void time(String key, Instant time) {
    if (time != null) {
      json.put(key, TIME.format(time));
    } else if (!checksTimes) {
      json.put(key, "Unknown");
    }
  }

  private void optional(String key, String text) {
    if (text != null && !text.isEmpty()) {
      json.put(key, text);
    }
  }
}

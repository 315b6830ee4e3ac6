package baton.controller.rpc.submit;

import baton.controller.model.Job;
import baton.protocol.message.JobDescription;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;

/**
 * job_submit/pbs: variables, dependencies and the output path, as the Torque wrappers expect them.
 * {@code PbsJobs} does the rest once the job has an id.
 */
final class Pbs implements JobSubmitPlugin {
  private static final Pattern KNOWN_TERM = Pattern.compile("after|before|expand|singleton");

  @Override
  public CompletionStage<Verdict> submit(PluginCall call) {
    JobDescription job = withDependencies(call.job());
    List<String> environment = new ArrayList<>(job.environment());
    if (!environment.isEmpty() && job.account() != null) {
      environment.add("PBS_ACCOUNT=" + job.account());
    }
    if (!environment.isEmpty() && job.partition() != null) {
      environment.add("PBS_QUEUE=" + job.partition());
    }
    String output = Objects.requireNonNullElse(job.standardOutput(), "slurm-%j.out");
    String comment = withOutput(job.comment(), job.workDir(), output);
    return Verdict.accepted(job.toBuilder().environment(environment).comment(comment).build())
        .now();
  }

  /** A new output path goes into the comment only. */
  @Override
  public CompletionStage<Verdict> modify(PluginCall call, Job record) {
    JobDescription job = withDependencies(call.job());
    if (job.standardOutput() == null) {
      return Verdict.accepted(job).now();
    }
    String output = job.standardOutput().replaceFirst("%j", Long.toString(record.id().value()));
    String comment =
        job.comment() != null
            ? job.comment()
            : withOutput(record.request().comment(), record.request().workDir(), output);
    return Verdict.accepted(job.toBuilder().standardOutput(null).comment(comment).build()).now();
  }

  /** {@code on:N} holds the job until N others have named it. Unknown terms are dropped. */
  private static JobDescription withDependencies(JobDescription job) {
    if (job.dependency() == null || job.dependency().isEmpty()) {
      return job;
    }
    JobDescription.Builder next = job.toBuilder();
    List<String> kept = new ArrayList<>();
    List<String> comment = new ArrayList<>();
    if (job.comment() != null) {
      comment.add(job.comment());
    }
    for (String term : job.dependency().split(",", -1)) {
      if (KNOWN_TERM.matcher(term).lookingAt()) {
        kept.add(term);
      } else if (term.startsWith("on:")) {
        comment.add(term);
        next.priority(0);
      }
    }
    return next.dependency(joined(kept)).comment(joined(comment)).build();
  }

  private static String joined(List<String> items) {
    return items.isEmpty() ? null : String.join(",", items);
  }

  private static String withOutput(String comment, String workDir, String output) {
    String path = output.startsWith("/") || workDir == null ? output : workDir + "/" + output;
    return (comment == null ? "" : comment + ",") + "stdout=" + path;
  }
}

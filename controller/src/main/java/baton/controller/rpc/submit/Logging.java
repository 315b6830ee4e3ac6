package baton.controller.rpc.submit;

import baton.controller.model.Job;
import baton.protocol.message.JobDescription;
import java.util.Locale;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** job_submit/logging: one line for each request, in slurmctld's form, which sites parse. */
final class Logging implements JobSubmitPlugin {
  private static final Logger LOG = LoggerFactory.getLogger(Logging.class);
  private static final int MOST_CHARACTERS = 1024;

  @Override
  public CompletionStage<Verdict> submit(PluginCall call) {
    LOG.info("Job submit request: {} user_id:{}", fields(call, ""), call.job().userId().value());
    return Verdict.accepted(call.job()).now();
  }

  @Override
  public CompletionStage<Verdict> modify(PluginCall call, Job record) {
    LOG.info("Job modify request: {}", fields(call, " job_id:" + record.id().value()));
    return Verdict.accepted(call.job()).now();
  }

  private static String fields(PluginCall call, String jobId) {
    JobDescription job = call.job();
    return String.format(
        Locale.ROOT,
        "account:%s begin_time:%d dependency:%s%s name:%s partition:%s qos:%s submit_uid:%d time_limit:%d",
        shown(job.account()),
        job.beginTime(),
        shown(job.dependency()),
        jobId,
        shown(job.jobName()),
        shown(job.partition()),
        shown(job.qos()),
        call.caller().value(),
        job.timeLimit());
  }

  /** A user's text must neither flood the log nor forge a line of it. */
  private static String shown(String text) {
    return text == null
        ? "(null)"
        : text.substring(0, Math.min(text.length(), MOST_CHARACTERS)).replaceAll("\\p{Cntrl}", "?");
  }
}

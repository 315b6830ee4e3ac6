package baton.controller.rpc.handler;

import baton.controller.journal.JobText;
import baton.controller.model.ClusterConfig;
import baton.controller.rules.setting.SchedulerParameters;
import baton.protocol.error.SlurmError;
import baton.protocol.message.JobDescription;
import java.util.stream.Stream;

/**
 * How long the texts of a job may be, in bytes: slurmctld's limits, so that nobody fills the
 * controller's memory. Source: 22.05-26.05 src/slurmctld/job_mgr.c.
 */
public final class TextLimits {
  private static final int WORDS = 1 << 10;
  private static final int ARRAY = 4 << 10;
  private static final int PATH = 4 << 10;
  private static final int BURST_BUFFER = 8 << 10;
  private static final int LIST = 128 << 10;

  /** A character takes no more bytes than this. */
  private static final int MOST_BYTES = 3;

  private TextLimits() {}

  /** Null if all texts of a submission or an update are short enough. */
  public static SlurmError refusal(JobDescription asked, ClusterConfig config) {
    boolean fits =
        fit(WORDS, words(asked))
            && fit(WORDS, resources(asked))
            && fit(PATH, paths(asked))
            && fit(LIST, Stream.of(asked.cpuBind(), asked.memoryBind(), asked.dependency()))
            && fit(ARRAY, Stream.of(asked.arrayIndexes()))
            && fit(BURST_BUFFER, Stream.of(asked.burstBuffer()))
            && fit(
                SchedulerParameters.MAX_SUBMIT_LINE_SIZE.in(config), Stream.of(asked.submitLine()))
            && fit(SchedulerParameters.MAX_SCRIPT_SIZE.in(config), Stream.of(asked.script()));
    return fits ? null : SlurmError.ESLURM_PATHNAME_TOO_LONG;
  }

  private static Stream<String> words(JobDescription asked) {
    return Stream.of(
        asked.account(),
        asked.allocNode(),
        asked.clusterFeatures(),
        asked.comment(),
        asked.extra(),
        asked.features(),
        asked.jobName(),
        asked.mailUser(),
        asked.mcsLabel(),
        asked.network(),
        asked.partition(),
        asked.prefer(),
        asked.qos(),
        asked.reservation(),
        asked.wckey());
  }

  private static Stream<String> resources(JobDescription asked) {
    return Stream.of(
        asked.accountingFrequency(),
        asked.cpusPerTres(),
        asked.licenses(),
        asked.memoryPerTres(),
        asked.tresBind(),
        asked.tresFrequency(),
        asked.tresPerJob(),
        asked.tresPerNode(),
        asked.tresPerSocket(),
        asked.tresPerTask());
  }

  private static Stream<String> paths(JobDescription asked) {
    return Stream.of(
        asked.standardError(), asked.standardInput(), asked.standardOutput(), asked.workDir());
  }

  private static boolean fit(long most, Stream<String> texts) {
    return texts.allMatch(text -> text == null || fits(most, text));
  }

  private static boolean fits(long most, String text) {
    return (long) text.length() * MOST_BYTES <= most
        || (text.length() <= most && JobText.ofScript(text).length <= most);
  }
}

package baton.controller.apply.submission;

import baton.controller.model.ClusterConfig;
import baton.controller.model.JobRequest;
import baton.controller.rules.setting.Settings;
import baton.protocol.type.NoVal;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * {@code --acctg-freq}: nodes see by their samples how much memory a job has, so that one with a
 * limit cannot do without, nor have them less often than slurm.conf says.
 *
 * <p>Source of the behaviour: 22.05 src/common/slurm_acct_gather.c, 26.05
 * src/interfaces/acct_gather.c.
 */
final class SamplingIntervals {
  private static final Pattern PLAIN = Pattern.compile("\\s*([+-]?\\d{1,9})");
  private static final Pattern OF_TASKS =
      Pattern.compile("task=\\s*([+-]?\\d{1,9})", Pattern.CASE_INSENSITIVE);

  private SamplingIntervals() {}

  static boolean areTooLong(ClusterConfig config, JobRequest request) {
    if (request.samplingIntervals() == null
        || request.memoryMiB() == 0
        || request.memoryMiB() == NoVal.NO_VAL64) {
      return false;
    }
    long most = ofTasks(Settings.JOB_ACCT_GATHER_FREQUENCY.in(config)).orElse(Long.MAX_VALUE);
    OptionalLong asked = ofTasks(request.samplingIntervals());
    return most != 0 && asked.isPresent() && (asked.getAsLong() == 0 || asked.getAsLong() > most);
  }

  /** Seconds between two samples of a task; nothing if the text does not say. */
  private static OptionalLong ofTasks(String intervals) {
    Matcher plain = PLAIN.matcher(intervals);
    if (plain.lookingAt()) {
      return OptionalLong.of(Long.parseLong(plain.group(1)));
    }
    Matcher named = OF_TASKS.matcher(intervals);
    return named.find() ? OptionalLong.of(Long.parseLong(named.group(1))) : OptionalLong.empty();
  }
}

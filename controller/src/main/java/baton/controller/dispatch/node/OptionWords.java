package baton.controller.dispatch.node;

import baton.controller.model.JobRequest;
import baton.protocol.type.NoVal;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Options of a job in the words that srun reads from its environment.
 *
 * <p>Source of the behaviour: 24.05-26.05 src/common/cpu_frequency.c, and
 * src/interfaces/acct_gather_profile.c.
 */
final class OptionWords {
  private static final long NAMED_FREQUENCY = 0x80000000L;
  private static final Map<Long, String> FREQUENCIES =
      Map.of(
          0x80000001L, "Low",
          0x80000002L, "Medium",
          0x80000003L, "High",
          0x80000004L, "Highm1",
          0x88000000L, "Conservative",
          0x84000000L, "OnDemand",
          0x82000000L, "Performance",
          0x81000000L, "PowerSave",
          0x80800000L, "UserSpace",
          0x80400000L, "SchedUtil");

  private static final long NO_PROFILE = 0x1;
  private static final List<Map.Entry<Long, String>> PROFILES =
      List.of(
          Map.entry(0x2L, "Energy"),
          Map.entry(0x8L, "Lustre"),
          Map.entry(0x10L, "Network"),
          Map.entry(0x4L, "Task"));

  private OptionWords() {}

  /** The value of {@code --cpu-freq}; null if the job has none. */
  static String cpuFrequency(JobRequest request) {
    String least = frequency(request.cpuFrequencyMin());
    String most = frequency(request.cpuFrequencyMax());
    String governor = frequency(request.cpuFrequencyGovernor());
    if (least == null || most == null) {
      return most == null ? governor : most;
    }
    return least + "-" + most + (governor == null ? "" : ":" + governor);
  }

  private static String frequency(long value) {
    if (value == 0 || value == NoVal.NO_VAL) {
      return null;
    }
    return (value & NAMED_FREQUENCY) == 0
        ? Long.toString(value)
        : FREQUENCIES.getOrDefault(value, "Unknown");
  }

  /** The value of {@code --profile}; null if the job has none. */
  static String profile(JobRequest request) {
    long bits = request.profile();
    if (bits == 0) {
      return null;
    }
    return bits == NO_PROFILE
        ? "None"
        : PROFILES.stream()
            .filter(kind -> (bits & kind.getKey()) != 0)
            .map(Map.Entry::getValue)
            .collect(Collectors.joining(","));
  }
}

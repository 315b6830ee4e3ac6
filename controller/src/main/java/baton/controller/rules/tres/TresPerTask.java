package baton.controller.rules.tres;

import baton.controller.model.JobRequest;
import baton.protocol.type.NoVal;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Newer clients say a task's CPUs twice: as a number, and as {@code cpu=N} among its TRES. srun
 * refuses to start in a job where the two differ.
 */
public final class TresPerTask {
  private static final Pattern CPUS = Pattern.compile("((?:^|,)cpu[:=])\\d+(?=,|$)");

  private static final Pattern LICENSE = Pattern.compile("license[/:]([^:=]+)(?:[:=](\\d{1,9}))?");

  private TresPerTask() {}

  /**
   * A job's licenses with those of its tasks, as in {@code --tres-per-task=license/a=2}.
   *
   * @param licenses those of the job itself; null for none
   * @param tasks NO_VAL counts as one
   */
  public static String withLicenses(String licenses, String tres, long tasks) {
    StringJoiner all = new StringJoiner(",");
    if (licenses != null && !licenses.isEmpty()) {
      all.add(licenses);
    }
    for (String item : tres == null ? new String[0] : tres.split(",", -1)) {
      Matcher license = LICENSE.matcher(item);
      if (license.matches()) {
        long each = license.group(2) == null ? 1 : Long.parseLong(license.group(2));
        all.add(license.group(1) + ":" + each * (tasks == NoVal.NO_VAL ? 1 : tasks));
      }
    }
    return all.length() == 0 ? licenses : all.toString();
  }

  /** True if an item is written as {@code cpu=2} or {@code cpu}, which older releases refuse. */
  public static boolean lacksColon(String tres) {
    return tres != null
        && Stream.of(tres.split(",")).anyMatch(item -> !item.isEmpty() && !item.contains(":"));
  }

  /** The request with its number of CPUs in its TRES, if they name CPUs. */
  public static JobRequest agreed(JobRequest request) {
    String tres = request.tresPerTask();
    int cpus = request.cpusPerTask();
    if (tres == null || cpus == 0 || cpus == NoVal.NO_VAL16) {
      return request;
    }
    String same = CPUS.matcher(tres).replaceFirst(found -> found.group(1) + cpus);
    return same.equals(tres) ? request : request.toBuilder().tresPerTask(same).build();
  }
}

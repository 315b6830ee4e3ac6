package baton.controller.lifecycle.tres;

import baton.controller.model.JobRequest;
import baton.protocol.type.NoVal;
import java.util.regex.Pattern;

/**
 * Newer clients say a task's CPUs twice: as a number, and as {@code cpu=N} among its TRES. srun
 * refuses to start in a job where the two differ.
 */
public final class TresPerTask {
  private static final Pattern CPUS = Pattern.compile("((?:^|,)cpu[:=])\\d+(?=,|$)");

  private TresPerTask() {}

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

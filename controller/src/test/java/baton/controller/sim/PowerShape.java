package baton.controller.sim;

import java.util.ArrayList;
import java.util.List;

/**
 * How a simulated site saves power.
 *
 * @param release the one that the controllers stand in for
 * @param idleSeconds SuspendTime
 * @param downSeconds SuspendTimeout
 * @param upSeconds ResumeTimeout
 * @param returnToService ReturnToService
 * @param keepsOneUp whether SuspendExcNodes names n1
 * @param options SlurmctldParameters
 */
record PowerShape(
    String release,
    int idleSeconds,
    int downSeconds,
    int upSeconds,
    int returnToService,
    boolean keepsOneUp,
    String options) {
  static final String SUSPEND = "/sbin/suspend";
  static final String RESUME = "/sbin/resume";
  static final String RESUME_FAIL = "/sbin/resume-fail";
  static final String KEPT_UP = ClusterShape.nodeName(0);

  static PowerShape of(Chance chance, boolean preempts) {
    String release = chance.pick(List.of("22.05", "24.11", "26.05"));
    return new PowerShape(
        preempts ? "22.05" : release, // the audit of preemption knows no other
        chance.pick(List.of(1, 5, 15, 40)),
        chance.pick(List.of(15, 30)),
        chance.pick(List.of(40, 60, 150)),
        chance.pick(List.of(0, 1, 2, 2)),
        chance.perMille(150),
        chance.pick(List.of("", "", "idle_on_node_suspend", "power_save_min_interval=8")));
  }

  /** Its lines of slurm.conf. */
  List<String> lines() {
    List<String> lines =
        new ArrayList<>(
            List.of(
                "SuspendProgram=" + SUSPEND,
                "ResumeProgram=" + RESUME,
                "ResumeFailProgram=" + RESUME_FAIL,
                "SuspendTime=" + idleSeconds,
                "SuspendTimeout=" + downSeconds,
                "ResumeTimeout=" + upSeconds,
                "SlurmctldParameters=" + options));
    if (keepsOneUp) {
      lines.add("SuspendExcNodes=" + KEPT_UP);
    }
    return lines;
  }
}

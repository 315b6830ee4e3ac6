package baton.controller.sim;

import baton.controller.sim.Timeline.Actor;
import baton.protocol.type.JobId;
import java.util.ArrayList;
import java.util.List;

/** The sruns of one script or allocation. They stop and die together with it. */
final class Shell {
  private final Timeline timeline;
  private final Actor process;
  private final JobId jobId;
  private final int run;
  private final int host;
  private final List<Srun> sruns = new ArrayList<>();
  private boolean waits;

  /** {@code host} is its place in the network. */
  Shell(Timeline timeline, JobId jobId, int run, int host) {
    this.timeline = timeline;
    this.process = new Actor("shell/" + jobId);
    this.jobId = jobId;
    this.run = run;
    this.host = host;
  }

  Actor process() {
    return process;
  }

  JobId jobId() {
    return jobId;
  }

  int run() {
    return run;
  }

  int host() {
    return host;
  }

  /** Starts an srun in the background after a while. */
  void add(Srun srun, long nanos) {
    sruns.add(srun);
    timeline.after(nanos, process, srun::create);
  }

  /** The script ends with {@code wait}. */
  void awaitSteps() {
    waits = true;
  }

  boolean isBusy() {
    return waits && !sruns.stream().allMatch(Srun::hasExited);
  }

  void setStopped(boolean stop) {
    if (stop) {
      timeline.stop(process);
    } else {
      timeline.goOn(process);
    }
  }

  /** Tasks outlive their srun. */
  void kill() {
    timeline.kill(process);
    sruns.forEach(Srun::exit);
  }
}

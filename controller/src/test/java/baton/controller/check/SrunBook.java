package baton.controller.check;

import java.time.Instant;

/** One srun, from its start until it exits. */
public final class SrunBook {
  /**
   * What it asks for. Each task needs one core.
   *
   * @param whole it wants all of the job's cores on its nodes
   * @param overlaps {@code --overlap}
   * @param noKill {@code --no-kill}
   * @param limitMinutes 0 for none
   */
  public record Wish(
      int nodes,
      int tasksPerNode,
      boolean whole,
      boolean overlaps,
      boolean noKill,
      int limitMinutes) {}

  final long job;
  final int run;
  final Wish wish;

  /** The port of its latest request; 0 once it has exited. */
  int port;

  boolean hasStep;

  /** For how long it has waited while its job had room. */
  long roomNanos;

  /** Its job's last suspension or resumption, when the auditor last looked. */
  Instant switched;

  /** {@code run} is the restart count of the script that started it. */
  public SrunBook(long job, int run, Wish wish) {
    this.job = job;
    this.run = run;
    this.wish = wish;
  }

  boolean waits() {
    return port != 0 && !hasStep;
  }

  @Override
  public String toString() {
    return "srun at port " + port + " of job " + job + ", run " + run;
  }
}

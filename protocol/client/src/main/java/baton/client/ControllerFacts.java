package baton.client;

import baton.protocol.type.Behaviour;
import baton.protocol.type.Release;
import java.time.Duration;

/**
 * What a controller says about itself when the client first talks to it.
 *
 * @param minJobAge zero if it never forgets a job
 */
record ControllerFacts(
    Release release, int selectTypeParameters, String mpiParams, Duration minJobAge) {
  /** Until a controller has answered. */
  static final ControllerFacts ASSUMED =
      new ControllerFacts(Release.NEWEST, 0, "", Duration.ofMinutes(5));

  private static final Duration LONGEST_PAUSE = Duration.ofSeconds(10);
  private static final int ENFORCE_BINDING_GRES = 0x40;
  private static final int ONE_TASK_PER_SHARING_GRES = 0x80;
  private static final long JOB_ENFORCES_BINDING = 1L << 4;
  private static final long JOB_HAS_ONE_TASK_PER_SHARING = 1L << 38;

  /** The site's default for --gres-flags. The controller leaves it to sbatch to apply. */
  long gresFlags() {
    return when(ENFORCE_BINDING_GRES, JOB_ENFORCES_BINDING)
        | when(ONE_TASK_PER_SHARING_GRES, JOB_HAS_ONE_TASK_PER_SHARING);
  }

  /** Whether mpirun's Hydra is told to launch with srun, if the user has chosen no launcher. */
  boolean hydraUsesSrun() {
    return !mpiParams.contains("disable_slurm_hydra_bootstrap");
  }

  /** Until then, the controller shows every job that ends from now on. */
  Deadline firstForgotten() {
    return minJobAge.isZero() ? Deadline.never() : Deadline.after(surelyShownFor());
  }

  /** Between questions about a job, so that it cannot end and be forgotten meanwhile. */
  Duration longestPause() {
    Duration half = surelyShownFor().dividedBy(2);
    boolean hasNoBound = half.isNegative() || half.isZero();
    return hasNoBound || half.compareTo(LONGEST_PAUSE) > 0 ? LONGEST_PAUSE : half;
  }

  /** The controller counts whole seconds. Its least MinJobAge is two. */
  private Duration surelyShownFor() {
    return minJobAge.minusSeconds(1);
  }

  private long when(int parameter, long flag) {
    boolean isSet = (selectTypeParameters & parameter) != 0;
    return isSet && Behaviour.SELECT_PARAMETERS_COVER_GRES.in(release) ? flag : 0;
  }
}

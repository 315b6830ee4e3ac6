package baton.controller.rpc.handler;

import static java.util.Map.entry;

import baton.protocol.error.SlurmError;
import java.util.Map;
import java.util.Optional;

/** What Slurm's commands print for the errors of cancel, hold and release. */
public final class ErrorTexts {
  private static final Map<SlurmError, String> OF_SIGNALS =
      Map.of(
          SlurmError.ESLURM_INVALID_JOB_ID, "Invalid job id specified",
          SlurmError.ESLURM_ALREADY_DONE, "Job/step already completing or completed",
          SlurmError.ESLURM_ACCESS_DENIED, "Access/permission denied",
          SlurmError.ESLURM_JOB_SCRIPT_MISSING, "Job script not specified",
          SlurmError.ESLURM_TRANSITION_STATE_NO_UPDATE,
              "Job can not be altered now, try again later",
          SlurmError.ESLURM_NOT_WHOLE_HET_JOB,
              "Operation not permitted on individual component of heterogeneous job",
          SlurmError.ESLURM_CANNOT_CANCEL_CRON_JOB,
              "Cannot cancel scrontab jobs without --cron flag.",
          SlurmError.ESLURM_JOB_SIGNAL_FAILED, "Cannot signal job");

  private static final Map<SlurmError, String> OTHERS =
      Map.ofEntries(
          entry(SlurmError.SLURM_ERROR, "Unspecified error"),
          entry(SlurmError.ESLURM_USER_ID_MISSING, "Invalid user id"),
          entry(SlurmError.ESLURM_JOB_FINISHED, "Job has already finished"),
          entry(SlurmError.ESLURM_JOB_NOT_PENDING, "Job is no longer pending execution"),
          entry(
              SlurmError.ESLURM_NOT_SUPPORTED, "Requested operation not supported on this system"),
          entry(SlurmError.ESLURM_IN_STANDBY_MODE, "Slurm backup controller in standby mode"));

  private ErrorTexts() {}

  /** The text that the answer to scancel carries; empty if it carries none. */
  public static Optional<String> ofSignal(SlurmError error) {
    return Optional.ofNullable(OF_SIGNALS.get(error));
  }

  /** Empty for a rare error. */
  public static Optional<String> of(SlurmError error) {
    return ofSignal(error).or(() -> Optional.ofNullable(OTHERS.get(error)));
  }
}

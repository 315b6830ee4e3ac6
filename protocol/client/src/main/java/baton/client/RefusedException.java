package baton.client;

import baton.protocol.error.SlurmError;

/** The controller refused a request. The message is what Slurm's commands print. */
public final class RefusedException extends SlurmException {
  private static final long serialVersionUID = 1;

  /** Slurm's number. */
  private final int code;

  /** Slurm's name. */
  private final String errorName;

  RefusedException(String message, int code, String errorName) {
    super(message);
    this.code = code;
    this.errorName = errorName;
  }

  /** {@return Slurm's number for the error, such as 2000} */
  public int code() {
    return code;
  }

  /** {@return Slurm's name for the error, such as {@code ESLURM_INVALID_PARTITION_NAME}} */
  public String errorName() {
    return errorName;
  }

  boolean is(SlurmError error) {
    return errorName.equals(error.name());
  }
}

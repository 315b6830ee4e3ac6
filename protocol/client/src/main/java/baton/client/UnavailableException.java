package baton.client;

/**
 * No controller answered, or munged did not. The call is safe to repeat: a submission or an update
 * has had no effect.
 */
public final class UnavailableException extends SlurmException {
  private static final long serialVersionUID = 1;

  /** Whether a controller is up, and seems to reject the credential. */
  private final boolean isRejection;

  UnavailableException(String message) {
    this(message, false);
  }

  UnavailableException(String message, boolean isRejection) {
    super(message);
    this.isRejection = isRejection;
  }

  boolean isRejection() {
    return isRejection;
  }
}

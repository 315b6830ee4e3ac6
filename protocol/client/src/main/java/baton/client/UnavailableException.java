package baton.client;

/**
 * No controller answered, or munged did not. The call is safe to repeat: a submission or an update
 * has had no effect.
 */
public final class UnavailableException extends SlurmException {
  private static final long serialVersionUID = 1;

  UnavailableException(String message) {
    super(message);
  }
}

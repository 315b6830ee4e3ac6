package baton.client;

/**
 * A submission or an update was sent, and no reply came. It may have taken effect, or may yet do
 * so. Submitting again can run the job twice, so first look for it by its name or comment in {@link
 * Slurm#jobsOfUser}. {@link Slurm#jobs()} omits hidden partitions.
 */
public final class OutcomeUnknownException extends SlurmException {
  private static final long serialVersionUID = 1;

  OutcomeUnknownException(String cause) {
    super("The request may have taken effect, so check before you repeat it: " + cause);
  }
}

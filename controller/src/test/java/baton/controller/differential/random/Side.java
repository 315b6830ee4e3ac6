package baton.controller.differential.random;

import java.io.IOException;
import java.util.List;
import java.util.Set;

/** One of the two clusters that a session is played to. */
interface Side {
  /** What the previous session did to the cluster cannot be undone. */
  final class ResetException extends IOException {
    private static final long serialVersionUID = 1;

    ResetException(IOException cause) {
      super(cause.getMessage(), cause);
    }
  }

  /** Provides an idle cluster with the session's configuration. */
  void prepare(Session session) throws IOException;

  /** Returns the masked output: standard output, standard error, then the exit code. */
  List<String> run(Step step) throws IOException;

  /** Throws if a daemon has ended or does not answer, or if a job ran twice. */
  void checkHealth() throws IOException;

  /** The labels of the jobs that were accepted since {@link #prepare}. */
  Set<String> jobs();

  /** The release of Slurm's programs, such as {@code 22.05}. */
  String release();
}

package baton.controller.check;

import baton.controller.model.JobState;
import java.util.HashMap;
import java.util.Map;

/** What the auditor knows of one job, by itself and by what was committed. */
final class JobBook {
  final long id;
  final String token;
  JobState state = JobState.PENDING;
  int restartCount;

  /** When its run began, plus the time that it was suspended. */
  long runningSinceNanos;

  long suspendedSinceNanos;
  long limitSeconds = Long.MAX_VALUE;

  /** A node of its present run was down while it ran. */
  boolean nodeFailed;

  /** It has got nodes that are not up yet. */
  boolean awaitsBoot;

  /** False with {@code --no-requeue}. */
  boolean mayRunAgain;

  /** Its script has started since the job was last held as one that may have run. */
  boolean hasStarted;

  /** How often the script of each run was started. */
  final Map<Integer, Integer> starts = new HashMap<>();

  /** How the script of a run ended by itself. */
  final Map<Integer, Integer> exits = new HashMap<>();

  /** Who sent the launch of each run. */
  final Map<Integer, String> senders = new HashMap<>();

  JobBook(long id, String token) {
    this.id = id;
    this.token = token;
  }

  boolean isActive() {
    return state == JobState.RUNNING || state == JobState.SUSPENDED;
  }

  boolean isFinished() {
    return state.value() > JobState.SUSPENDED.value();
  }

  @Override
  public String toString() {
    return "job " + id + " (" + token + ")";
  }
}

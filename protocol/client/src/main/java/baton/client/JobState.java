package baton.client;

import java.util.stream.Stream;

/** A job's state, by the names of {@code squeue}. */
public enum JobState {
  /** Waits for its start. */
  PENDING(0),
  /** Has its allocation. */
  RUNNING(1),
  /** Has its allocation, with its processes stopped. */
  SUSPENDED(2),
  /** Ended with exit code 0. */
  COMPLETED(3),
  /** Ended by a user or an administrator. */
  CANCELLED(4),
  /** Ended with another exit code, or could not be launched. */
  FAILED(5),
  /** Ended at its time limit. */
  TIMEOUT(6),
  /** Ended because a node failed. */
  NODE_FAIL(7),
  /** Ended to make room for another job. */
  PREEMPTED(8),
  /** Ended because a node did not boot. */
  BOOT_FAIL(9),
  /** Ended because it could not meet its deadline. */
  DEADLINE(10),
  /** Ended because it ran out of memory. */
  OUT_OF_MEMORY(11),
  /** A state that is newer than this library. */
  UNKNOWN(-1);

  private final int number;

  JobState(int number) {
    this.number = number;
  }

  static JobState of(long number) {
    return Stream.of(values()).filter(state -> state.number == number).findFirst().orElse(UNKNOWN);
  }
}

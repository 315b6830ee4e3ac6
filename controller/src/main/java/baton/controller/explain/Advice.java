package baton.controller.explain;

import static baton.controller.explain.Remedies.ACCOUNT_OR_QOS;
import static baton.controller.explain.Remedies.JOB;
import static baton.controller.explain.Remedies.WHAT_WAITS;

/**
 * Remedies that replace a reason's general one. With {@link ReasonSentences}, these are all that an
 * explanation can give, so a test can check each. {@code %s} takes an argument.
 */
enum Advice {
  CORRECT_AND_RELEASE("Correct its request, then: scontrol release " + JOB),
  MAY_HAVE_RUN(
      "It may have run already. Check its output and sacct. If it has, cancel "
          + WHAT_WAITS
          + ". If not: %s"),
  EXPLAIN_OTHER_JOB("See why that job waits: baton explain %s"),
  REQUEUE_FAILED_TASKS(
      "Requeue such tasks before MinJobAge passes or the array ends, or change the dependency."
          + " To find them: sacct -X -j %s"),
  RESUBMIT_FAILED_TASKS(
      "Run only those tasks again, and change the dependency. For their states: sacct -X -j %s"),
  EXCEEDS_LIMIT_ALONE(
      "It exceeds the limit by itself. Ask for less, or use another " + ACCOUNT_OR_QOS + "."),
  SET_TIME_LIMIT("Give it a time limit: scontrol update JobId=" + JOB + " TimeLimit=TIME"),
  SHORTEN_FOR_DEADLINE(
      "Shorten it before it fails: scontrol update JobId=" + JOB + " TimeLimit=TIME"),
  LIMIT_OF_ZERO(
      "The limit is 0, so no such job can start. Use another "
          + ACCOUNT_OR_QOS
          + ", or ask an administrator."),
  COMPONENTS_EXCEED_LIMIT("Use fewer or smaller components, or another " + ACCOUNT_OR_QOS + "."),
  COMPONENTS_LACK_NODES("Use fewer or smaller components, or other partitions."),
  AWAIT_LICENSE("Wait for the license, or ask an administrator about it."),
  WAIT("Wait: the scheduler is expected to start the job all the same."),
  CHECK_DEPENDENCIES("Explain the jobs that it waits for. If they can start, change this one."),
  CHANGE_REQUEST(
      "Ask for less, a shorter time or other nodes, or show this answer to an administrator."),
  AVOID_RESERVED_NODES("Wait for the reservation to end, or ask for other nodes."),
  AVOID_ENDLESS_RESERVATION("Ask for other nodes, or ask an administrator about the reservation."),
  FIT_INTO_GAP(
      "Ask for other nodes, or shorten it: scontrol update JobId=" + JOB + " TimeLimit=TIME"),
  END_BEFORE_RESERVATION(
      "Wait for the reservation to end, or shorten the job so that it ends before.");

  private final String text;

  Advice(String text) {
    this.text = text;
  }

  String text() {
    return text;
  }
}

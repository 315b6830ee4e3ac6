package baton.shadow.takeover;

import java.io.IOException;

/**
 * Handles Ctrl-C during a migration. While a controller runs the cluster, the command exits at
 * once. Otherwise it first rolls back, as after a failure; a second Ctrl-C exits anyway.
 * Thread-safe.
 */
public final class Interruption {
  private String stands = "nothing has been changed";
  private boolean nobodyRuns;
  private boolean asked;
  private boolean goesBack;
  private Runner runner = Runner.NOBODY;

  /** Who is to run the cluster after the move, and what is due then; null once it is done. */
  private Duty duty;

  /** Who runs a cluster. */
  public enum Runner {
    SLURMCTLD("slurmctld runs"),
    CONTROLLERS("the controllers run"),
    NOBODY("no controller runs");

    private final String runs;

    Runner(String runs) {
      this.runs = runs;
    }
  }

  private record Duty(Runner after, Runnable work) {}

  /**
   * What a signal leads to.
   *
   * @param text for the administrator
   * @param ends whether the process is to end now
   */
  public record Reply(String text, boolean ends) {}

  /**
   * Nobody runs the cluster from now on.
   *
   * @param before who did, and will if this is interrupted
   */
  synchronized void leaves(String before) {
    stands = "the cluster goes back to " + before;
    nobodyRuns = true;
    runner = Runner.NOBODY;
  }

  /** The move has ended with this runner. */
  public synchronized void arrives(Runner now) {
    stands = now.runs + " the cluster";
    runner = now;
    nobodyRuns = false;
  }

  /** Names work that must follow the move, even if the command fails or is interrupted later. */
  public synchronized void owes(Runner after, Runnable work) {
    duty = new Duty(after, work);
  }

  /** Does that work, once, if the cluster has moved. */
  public synchronized void settle() {
    if (duty != null && duty.after() == runner) {
      Runnable work = duty.work();
      duty = null;
      work.run();
    }
  }

  /**
   * Goes before each step that can still be left out.
   *
   * @throws IOException once, if a signal came: the move is to be undone
   */
  synchronized void check() throws IOException {
    if (asked && nobodyRuns && !goesBack) {
      goesBack = true;
      throw new IOException("it was interrupted");
    }
  }

  /** A signal came that asks for the end of this process. */
  public synchronized Reply signal() {
    if (!nobodyRuns) {
      settle();
      return new Reply("interrupted: " + stands, true);
    }
    if (asked) {
      return new Reply(
          "No controller is running this cluster. Run baton takeover to start Baton, or"
              + " baton handback to start slurmctld. Running jobs continue.",
          true);
    }
    asked = true;
    return new Reply(
        "interrupted: "
            + stands
            + ". Please wait. (A second Ctrl-C exits at once and leaves the cluster without a"
            + " controller.)",
        false);
  }
}

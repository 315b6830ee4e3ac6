package baton.shadow.takeover;

import java.io.IOException;

/**
 * What Ctrl-C does to a move. Before and after the moments in which nobody runs the cluster the
 * command ends at once. In between it goes back to who ran the cluster before, by the same way as
 * after a failure; a second Ctrl-C ends it there all the same. Thread-safe.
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
    NOBODY("nobody runs");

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
          "NOBODY RUNS THE CLUSTER: run baton takeover to let Baton run it, or baton handback for"
              + " slurmctld. Jobs that run go on.",
          true);
    }
    asked = true;
    return new Reply(
        "interrupted: "
            + stands
            + ", wait for that. (Ctrl-C again ends this command at once, and leaves the cluster to"
            + " nobody.)",
        false);
  }
}

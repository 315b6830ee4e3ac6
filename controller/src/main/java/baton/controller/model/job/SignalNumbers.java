package baton.controller.model.job;

/** The signals that the controller treats specially. The wire carries Linux's numbers. */
public final class SignalNumbers {
  public static final int SIGKILL = 9;
  public static final int SIGTERM = 15;
  public static final int SIGCONT = 18;
  public static final int SIGSTOP = 19;

  private SignalNumbers() {}
}

package baton.controller.replication.control;

import java.util.Map;

/** Answers at the control endpoint. */
public final class ControlReplies {
  private ControlReplies() {}

  public static Map<String, String> done() {
    return Map.of(ControlField.OUTCOME, ControlField.DONE);
  }

  public static Map<String, String> waitFor(String why) {
    return Map.of(ControlField.OUTCOME, ControlField.WAIT, ControlField.WHY, why);
  }

  /** The lead is changing. Nothing was begun, or the next leader can do it all again. */
  public static Map<String, String> leaderless() {
    return Map.of(
        ControlField.OUTCOME,
        ControlField.WAIT,
        ControlField.LEADERLESS,
        "1",
        ControlField.WHY,
        "there is no leader at the moment: run this again");
  }

  /** Tells whether the same question is to be asked again in a moment. */
  public static boolean isLeaderless(Map<String, String> answer) {
    return answer.containsKey(ControlField.LEADERLESS);
  }

  public static Map<String, String> refused(String why) {
    return Map.of(ControlField.OUTCOME, ControlField.REFUSED, ControlField.WHY, why);
  }
}

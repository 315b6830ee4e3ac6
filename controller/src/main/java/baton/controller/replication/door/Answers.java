package baton.controller.replication.door;

import java.util.Map;

/** Answers at the door. */
public final class Answers {
  private Answers() {}

  public static Map<String, String> done() {
    return Map.of(DoorField.OUTCOME, DoorField.DONE);
  }

  public static Map<String, String> waitFor(String why) {
    return Map.of(DoorField.OUTCOME, DoorField.WAIT, DoorField.WHY, why);
  }

  /** The lead is changing. Nothing was begun, or the next leader can do it all again. */
  public static Map<String, String> leaderless() {
    return Map.of(
        DoorField.OUTCOME,
        DoorField.WAIT,
        DoorField.LEADERLESS,
        "1",
        DoorField.WHY,
        "no controller leads now: run this again");
  }

  /** Tells whether the same question is to be asked again in a moment. */
  public static boolean isLeaderless(Map<String, String> answer) {
    return answer.containsKey(DoorField.LEADERLESS);
  }

  public static Map<String, String> refused(String why) {
    return Map.of(DoorField.OUTCOME, DoorField.REFUSED, DoorField.WHY, why);
  }
}

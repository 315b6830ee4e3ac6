package baton.controller.replication.control;

import baton.controller.replication.group.FailureText;
import baton.controller.replication.identity.Trust;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Explains a lost quorum by listing unreachable members. Blocks for a few seconds at most. */
final class MissingMajority {
  private static final Duration ANSWER_WITHIN = Duration.ofSeconds(2);

  private MissingMajority() {}

  /**
   * Asks all of them.
   *
   * @param status of any member, which names all
   * @return empty if a majority answers: then one will lead in a moment
   */
  static Optional<String> look(Map<String, String> status, Trust trust) {
    List<String> members = addresses(status);
    List<String> silent = new ArrayList<>();
    for (String address : members) {
      try {
        Map<String, String> probe = Map.of(ControlField.OPERATION, ControlField.PROBE);
        var _ = ControlClient.ask(address, probe, trust, ANSWER_WITHIN);
      } catch (IOException e) {
        silent.add(address + " (" + FailureText.of(e) + ")");
      }
    }
    int needed = members.size() / 2 + 1;
    int answering = members.size() - silent.size();
    return members.isEmpty() || answering >= needed
        ? Optional.empty()
        : Optional.of(
            "%d of %d controllers %s, and a quorum needs %d. Start baton at %s"
                .formatted(
                    answering,
                    members.size(),
                    answering == 1 ? "answers" : "answer",
                    needed,
                    String.join(", ", silent)));
  }

  private static List<String> addresses(Map<String, String> status) {
    List<String> addresses = new ArrayList<>();
    for (int i = 0; status.containsKey("member." + i + ".address"); i++) {
      addresses.add(status.get("member." + i + ".address"));
    }
    return addresses;
  }
}

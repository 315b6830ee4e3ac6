package baton.controller.replication.control;

import baton.controller.replication.identity.Trust;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/**
 * How a group stands, as one of its controllers has told it.
 *
 * @param address of the controller that was asked
 */
public record StatusAnswer(String address, Map<String, String> fields) {
  private static final Map<String, String> QUESTION =
      Map.of(ControlField.OPERATION, ControlField.STATUS);
  private static final Duration FIRST_WITHIN = Duration.ofSeconds(40);

  /** There is an answer by then, and a controller that hangs is not to hold it up. */
  private static final Duration FURTHER_WITHIN = Duration.ofSeconds(3);

  /**
   * Asks in the order given until a controller knows a leader: one that is starting or cut off
   * cannot speak for the group. If none does, the first that knows the members counts. Blocks.
   *
   * @throws IOException when none answers, with the reasons
   */
  static StatusAnswer best(Collection<String> addresses, Trust trust) throws IOException {
    StatusAnswer best =
        ControllerConnector.any(addresses, address -> at(address, trust, FIRST_WITHIN));
    List<String> all = List.copyOf(addresses);
    for (String address : all.subList(all.indexOf(best.address) + 1, all.size())) {
      if (best.isLed()) {
        break;
      }
      try {
        StatusAnswer next = at(address, trust, FURTHER_WITHIN);
        if (next.isLed() || (next.isDone() && !best.isDone())) {
          best = next;
        }
      } catch (IOException silent) {
        if (silent instanceof InterruptedIOException
            && !(silent instanceof SocketTimeoutException)) {
          throw silent;
        }
      }
    }
    return best;
  }

  private static StatusAnswer at(String address, Trust trust, Duration atMost) throws IOException {
    return new StatusAnswer(address, ControlClient.ask(address, QUESTION, trust, atMost).fields());
  }

  boolean isLed() {
    return !fields.getOrDefault("leader", "").isEmpty();
  }

  private boolean isDone() {
    return ControlField.DONE.equals(fields.get(ControlField.OUTCOME));
  }
}

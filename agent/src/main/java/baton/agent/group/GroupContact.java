package baton.agent.group;

import baton.controller.machine.MachineWire;
import baton.controller.model.Format;
import baton.controller.replication.control.ControlClient;
import baton.controller.replication.control.ControlField;
import baton.controller.replication.control.ControlMessage;
import baton.controller.replication.control.MachineSigner;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import javax.net.ssl.SSLSocket;

/**
 * Asks the controllers as a machine: whichever answers, starting with any of them, so that all have
 * their share. Blocks; for one thread.
 */
public final class GroupContact {
  private static final Duration ANSWER_WITHIN = Duration.ofSeconds(15);

  private Format spoken = MachineWire.FIRST;
  private Format answered = MachineWire.FIRST;
  private String ownAddress = "";

  /**
   * Asks one thing.
   *
   * @param authority SHA-256 of the cluster's authority, in hex
   * @return the answer of the first that has one, also when it is a refusal
   * @throws IOException when none answers, with the reasons
   */
  public Map<String, String> ask(
      List<String> controllers, String authority, MachineSigner machine, Map<String, String> fields)
      throws IOException {
    Map<String, String> all = new TreeMap<>(fields);
    all.put(MachineWire.FORMAT, Long.toString(spoken.value()));
    List<String> shuffled = new ArrayList<>(controllers);
    Collections.shuffle(shuffled);
    StringBuilder reasons = new StringBuilder();
    for (String address : shuffled) {
      String why;
      try (SSLSocket socket = ControlClient.connect(address, Optional.empty(), ANSWER_WITHIN)) {
        ownAddress = socket.getLocalAddress().getHostAddress();
        ControlMessage answer = ControlClient.ask(socket, all, authority, machine);
        if (!answer.get(ControlField.OUTCOME).equals(ControlField.WAIT)) {
          String format = answer.get(MachineWire.FORMAT);
          Format known = format.isEmpty() ? spoken : Format.upTo(Long.parseLong(format));
          answered = known.atLeast(spoken) ? spoken : known;
          spoken = known;
          return answer.fields();
        }
        why = answer.get(ControlField.WHY);
      } catch (IOException e) {
        why = e.getMessage() == null ? e.toString() : e.getMessage();
      }
      reasons.append(reasons.isEmpty() ? "" : "; ").append(address).append(": ").append(why);
    }
    throw new IOException("no controller answers: " + reasons);
  }

  /** The format for the next question: the newest that the last controller knew. */
  public Format spoken() {
    return spoken;
  }

  /** The format of the last answer: that of its question, unless the controller is older. */
  public Format answered() {
    return answered;
  }

  /** This machine's address, as it was when it asked last; empty before. */
  public String ownAddress() {
    return ownAddress;
  }
}

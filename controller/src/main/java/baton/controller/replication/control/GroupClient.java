package baton.controller.replication.control;

import baton.controller.clock.Pause;
import baton.controller.replication.group.FailureText;
import baton.controller.replication.identity.MemberIdentity;
import baton.controller.replication.identity.Trust;
import baton.controller.replication.storage.StoredLog;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;

/** Asks a running group as an administrator; blocks. */
public final class GroupClient {
  private static final Duration ANSWER_WITHIN = Duration.ofSeconds(40);
  private static final Duration LED_WITHIN = Duration.ofSeconds(15);

  /** After the death of a leader another leads by then. */
  private static final Duration LED_SOON = Duration.ofSeconds(2);

  private static final long AGAIN_MILLIS = 250;

  private GroupClient() {}

  /**
   * Returns where the members are that a data directory knows.
   *
   * @throws IOException when its record cannot be read
   */
  public static Collection<String> addresses(Path data) throws IOException {
    Optional<MemberIdentity> identity = MemberIdentity.load(data);
    if (identity.isEmpty()) {
      throw new IOException(whyUnknown(data));
    }
    return identity.get().peers().values();
  }

  /** What is to be done where a data directory names no controllers. */
  private static String whyUnknown(Path data) throws IOException {
    if (!Files.exists(data)) {
      return "Baton has not run on this host: "
          + data
          + " does not exist. Start it (systemctl start baton), or specify a running"
          + " controller: --controller HOST:PORT";
    }
    if (!Files.isExecutable(data)) {
      return data + " is readable only by root and SlurmUser: run this as root";
    }
    if (hasLog(data)) {
      return data
          + " belongs to a single controller that has not been started with --peers, so"
          + " it has no peer port for this command. Restart it with --id 0 --peers"
          + " 0=HOST:6900, or as the service (systemctl start baton). Jobs keep running"
          + " during the restart";
    }
    return "the controller on this host belongs to no group yet. If it is running, it is"
        + " waiting for the other controllers: see systemctl status baton. Otherwise run:"
        + " systemctl start baton";
  }

  /** One that waits for its group has no log yet. */
  private static boolean hasLog(Path data) throws IOException {
    try (Stream<Path> all = Files.list(data)) {
      return all.anyMatch(StoredLog::isBegun);
    }
  }

  /**
   * Waits until a controller leads, for some seconds; not where too few of them run.
   *
   * @return how the group stands then
   * @throws IOException when none leads, with the reason
   */
  public static Map<String, String> awaitLeader(Collection<String> addresses, Trust trust)
      throws IOException {
    return awaitLed(addresses, trust).fields();
  }

  /** As {@link #awaitLeader}, and tells which controller knew the leader. */
  public static StatusAnswer awaitLed(Collection<String> addresses, Trust trust)
      throws IOException {
    long end = System.nanoTime() + LED_WITHIN.toNanos();
    while (true) {
      StatusAnswer answer = StatusAnswer.best(addresses, trust);
      if (answer.isLed()) {
        return answer;
      }
      Map<String, String> status = answer.fields();
      Optional<String> missing = MissingMajority.look(status, trust);
      if (missing.isPresent()) {
        throw new IOException("there is no leader: " + missing.get());
      }
      if (System.nanoTime() - end > 0) {
        throw new IOException(
            "there is no leader: "
                + status.getOrDefault(ControlField.WHY, "the election has not finished"));
      }
      Pause.ofMillis(AGAIN_MILLIS);
    }
  }

  /** Why no controller leads, as far as others do not answer; empty if one does, or will soon. */
  public static Optional<String> missing(Map<String, String> status, Trust trust) {
    return status.getOrDefault("leader", "").isEmpty()
        ? MissingMajority.look(status, trust)
        : Optional.empty();
  }

  /**
   * Asks whichever answers first in the order given; any passes the question on to the leader.
   * While there is none, as after the last one's death, it is asked again for some seconds.
   *
   * @param fields {@link ControlField#OPERATION} and what belongs to it
   * @throws IOException when none answers, with the reasons
   */
  public static Map<String, String> ask(
      Collection<String> addresses, Map<String, String> fields, Trust trust) throws IOException {
    Map<String, String> answer = askOnce(addresses, fields, trust);
    // not before: the last leader may have worked on it for long
    long began = System.nanoTime();
    boolean looked = false;
    while (true) {
      long waited = System.nanoTime() - began;
      if (!ControlReplies.isLeaderless(answer) || waited > LED_WITHIN.toNanos()) {
        return answer;
      }
      if (!looked && waited > LED_SOON.toNanos()) {
        looked = true;
        Map<String, String> status =
            askOnce(addresses, Map.of(ControlField.OPERATION, ControlField.STATUS), trust);
        Optional<String> missing = missing(status, trust);
        if (missing.isPresent()) {
          Map<String, String> explained = new TreeMap<>(answer);
          explained.put(ControlField.WHY, "there is no leader: " + missing.get());
          return explained;
        }
      }
      Pause.ofMillis(AGAIN_MILLIS);
      answer = askOnce(addresses, fields, trust);
    }
  }

  private static Map<String, String> askOnce(
      Collection<String> addresses, Map<String, String> fields, Trust trust) throws IOException {
    if (ControlField.STATUS.equals(fields.get(ControlField.OPERATION))) {
      return StatusAnswer.best(addresses, trust).fields();
    }
    try (SSLSocket controller =
        ControllerConnector.any(
            addresses,
            address -> ControlClient.connect(address, Optional.empty(), ANSWER_WITHIN))) {
      return ControlClient.ask(controller, fields, trust).fields();
    } catch (SocketException | SSLException | EOFException | SocketTimeoutException e) {
      throw new IOException(
          "the reply was cut off, but the controller may still carry out the request."
              + " Check the result before you retry ("
              + FailureText.of(e)
              + ")",
          e);
    }
  }
}

package baton.controller.replication.control;

import baton.controller.replication.group.FailureText;
import baton.controller.replication.identity.Trust;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.Optional;
import javax.net.ssl.SSLSocket;

/**
 * An administrator's connection to a running controller, for questions that are long or many; what
 * they mean is no matter of the transport. It is over TLS, and both ends have proven themselves by
 * munge. Blocks; for one thread.
 */
public final class GroupSession implements AutoCloseable {
  private static final Duration ANSWER_WITHIN = Duration.ofSeconds(60);
  private static final int LONGEST_ANSWER_BYTES = 32 << 20;

  private final String address;
  private final SSLSocket socket;

  private GroupSession(String address, SSLSocket socket) {
    this.address = address;
    this.socket = socket;
  }

  /**
   * Comes to the first of the controllers that lets an administrator in.
   *
   * @param addresses as of {@code --peers}
   * @throws IOException when none does, with the reasons
   */
  public static GroupSession open(Collection<String> addresses, Trust trust) throws IOException {
    return ControllerConnector.any(addresses, address -> open(address, trust));
  }

  private static GroupSession open(String address, Trust trust) throws IOException {
    SSLSocket socket = ControlClient.connect(address, Optional.empty(), ANSWER_WITHIN);
    boolean entered = false;
    try {
      ControlClient.enter(socket, trust);
      entered = true;
      return new GroupSession(address, socket);
    } finally {
      if (!entered) {
        socket.close();
      }
    }
  }

  /** Which of the controllers it is with. */
  public String address() {
    return address;
  }

  /**
   * Asks one thing.
   *
   * @throws IOException with its address and its words, when it does not answer
   */
  public byte[] ask(byte[] question) throws IOException {
    try {
      return ControlClient.ask(socket, Frame.Kind.QUESTION, question, LONGEST_ANSWER_BYTES);
    } catch (IOException e) {
      throw new IOException("the controller at " + address + ": " + FailureText.of(e), e);
    }
  }

  @Override
  public void close() throws IOException {
    try (SSLSocket closing = socket) {
      if (!closing.isClosed()) {
        // TLS waits for the other end's last word, as long as for an answer
        closing.setSoTimeout(1);
      }
    }
  }
}

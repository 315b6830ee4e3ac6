package baton.controller.access;

import baton.controller.auth.plugin.Authentication;
import baton.controller.clock.Pause;
import baton.controller.command.Command;
import baton.controller.command.HoldMove;
import baton.controller.command.ImportState;
import baton.controller.host.StartRefused;
import baton.controller.journal.CommandCodec;
import baton.controller.journal.StateCodec;
import baton.controller.model.BlobId;
import baton.controller.model.ClusterState;
import baton.controller.model.Format;
import baton.controller.replication.control.ControlField;
import baton.controller.replication.control.GroupClient;
import baton.controller.replication.control.GroupSession;
import baton.controller.replication.control.StatusAnswer;
import baton.controller.replication.identity.Trust;
import baton.protocol.type.Release;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.zip.InflaterInputStream;

/** Peer port access to running controllers, for root or SlurmUser. */
public final class RunningControllers implements ClusterAccess {
  private static final Duration ANSWERED_WITHIN = Duration.ofSeconds(30);
  private static final Duration AGREED_WITHIN = Duration.ofSeconds(10);
  private static final long REST_MILLIS = 200;

  /** In the order in which they are asked: who has failed comes last. */
  private final List<String> addresses;

  private final Trust trust;
  private final Runnable closeTrust;
  private final Duration patience;
  private GroupSession session;
  private Format format;

  /**
   * @param patience how long a question is asked again
   */
  public RunningControllers(
      Collection<String> addresses, Trust trust, Runnable closeTrust, Duration patience) {
    this.addresses = new CopyOnWriteArrayList<>(addresses);
    this.trust = trust;
    this.closeTrust = closeTrust;
    this.patience = patience;
  }

  /**
   * Comes to one of them; it speaks for all. Too few of them could do nothing.
   *
   * @param addresses as of {@code --peers}
   * @param slurmConf tells how munge is reached, and as whom controllers run
   * @throws IOException when none answers, or none leads
   */
  public static RunningControllers open(
      Collection<String> addresses, Path slurmConf, Release release)
      throws StartRefused, IOException {
    Trust trust = Authentication.trust(slurmConf, release);
    return open(addresses, trust, trust::close);
  }

  /** The same where the cluster's release is not known. */
  public static RunningControllers open(Collection<String> addresses, Path slurmConf)
      throws StartRefused, IOException {
    Trust trust = Authentication.trust(slurmConf);
    return open(addresses, trust, trust::close);
  }

  public static RunningControllers open(
      Collection<String> addresses, Trust trust, Runnable closeTrust) throws IOException {
    RunningControllers controllers =
        new RunningControllers(addresses, trust, closeTrust, ANSWERED_WITHIN);
    boolean opened = false;
    try {
      var _ = controllers.awaitLeader();
      controllers.session = GroupSession.open(controllers.addresses, trust);
      opened = true;
      return controllers;
    } finally {
      if (!opened) {
        controllers.close();
      }
    }
  }

  /**
   * Returns how the group stands. The controller that knew the leader is asked first from now on.
   */
  private synchronized Map<String, String> awaitLeader() throws IOException {
    StatusAnswer led = GroupClient.awaitLed(addresses, trust);
    Collections.rotate(addresses, -addresses.indexOf(led.address()));
    return led.fields();
  }

  /**
   * After one has failed, the next question goes to another. Who holds a move says so between the
   * questions of others.
   *
   * @param isFailure tells refusals that are this controller's own, and no word of the group
   */
  private synchronized byte[] ask(byte[] question, Predicate<String> isFailure) throws IOException {
    if (session == null) {
      session = GroupSession.open(addresses, trust);
    }
    boolean answered = false;
    try {
      byte[] answer = session.ask(question);
      Optional<String> failure = AdministratorWire.refusal(answer).filter(isFailure);
      if (failure.isPresent()) {
        throw new IOException("the controller at " + session.address() + ": " + failure.get());
      }
      answered = true;
      return answer;
    } finally {
      if (!answered) {
        passOver();
      }
    }
  }

  private synchronized void passOver() throws IOException {
    if (session != null) {
      addresses.remove(session.address());
      addresses.add(session.address());
      drop();
    }
  }

  /** A question that may be asked twice. */
  @FunctionalInterface
  private interface Question<T> {
    T ask() throws IOException;
  }

  /**
   * Asks until it is answered, by this controller or the next: for a while, and at least a majority
   * of them, as one that is cut off from the others takes all of that time to say so.
   */
  private <T> T insist(Question<T> question) throws IOException {
    long end = System.nanoTime() + patience.toNanos();
    for (int asked = 1; ; asked++) {
      try {
        return question.ask();
      } catch (InterruptedIOException stopped) {
        throw stopped;
      } catch (IOException e) {
        if (System.nanoTime() - end > 0 && 2 * asked > addresses.size()) {
          throw e;
        }
        Pause.ofMillis(REST_MILLIS);
      }
    }
  }

  @Override
  public ClusterState state() throws IOException {
    return insist(this::readState);
  }

  private ClusterState readState() throws IOException {
    try (InputStream state =
        new BufferedInputStream(new InflaterInputStream(new Pieces()), 1 << 16)) {
      return StateCodec.read(state);
    }
  }

  @Override
  public Optional<String> carryOut(Command command) throws IOException {
    if (command instanceof HoldMove) {
      awaitMoves();
    }
    byte[] question = AdministratorWire.carryOut(CommandCodec.encode(command, format()));
    Question<byte[]> once =
        () -> ask(question, why -> why.startsWith(AdministratorWire.NOT_COMMITTED));
    // a part of an import that has arrived already would not be the next one
    return AdministratorWire.refusal(command instanceof ImportState ? once.ask() : insist(once));
  }

  /** A group that has just formed needs a moment until it writes the format that all know. */
  private void awaitMoves() throws IOException {
    long end = System.nanoTime() + AGREED_WITHIN.toNanos();
    while (!format().atLeast(Format.V2)) {
      if (System.nanoTime() - end > 0) {
        throw new IOException("some controllers run an older Baton: upgrade them first");
      }
      format = null;
      Pause.ofMillis(REST_MILLIS);
    }
  }

  /** Which format they all know: they may be of an earlier Baton than this process. */
  private Format format() throws IOException {
    if (format == null) {
      format = insist(this::formatInForce);
    }
    return format;
  }

  /** Only the leader's word counts: a controller that is starting has not read its log yet. */
  private Format formatInForce() throws IOException {
    String told = awaitLeader().get(ControlField.FORMAT);
    if (told == null) {
      throw new IOException("the leader is still starting: run this again");
    }
    return Format.of(Long.parseLong(told));
  }

  /**
   * The full version that the controllers announce, which the state does not hold.
   *
   * @param release the cluster's; its first version stands in if they name none of that release
   */
  public String slurmVersion(Release release) throws IOException {
    String told = awaitLeader().getOrDefault(ControlField.SLURM_VERSION, "");
    return told.startsWith(release + ".") ? told : release + ".0";
  }

  @Override
  public Optional<byte[]> blob(BlobId id) throws IOException {
    byte[] answer =
        insist(() -> ask(AdministratorWire.readBlob(id), AdministratorWire.NOT_CURRENT::equals));
    Optional<String> refusal = AdministratorWire.refusal(answer);
    if (refusal.isEmpty()) {
      return Optional.of(Arrays.copyOfRange(answer, 1, answer.length));
    }
    if (refusal.get().equals(AdministratorWire.NO_BLOB)) {
      return Optional.empty();
    }
    passOver(); // another may have it whole
    throw new IOException("blob " + id + ": " + refusal.get());
  }

  @Override
  public void close() throws IOException {
    try {
      drop();
    } finally {
      closeTrust.run();
    }
  }

  private synchronized void drop() throws IOException {
    GroupSession last = session;
    session = null;
    if (last != null) {
      last.close();
    }
  }

  /** The state's bytes as they come, asked for as they are needed. */
  private final class Pieces extends InputStream {
    private ByteBuffer piece = ByteBuffer.allocate(0);
    private long reading;
    private long offset;
    private long total = Long.MAX_VALUE;

    private boolean isAtEnd() throws IOException {
      if (!piece.hasRemaining() && offset < total) {
        byte[] answer = ask(AdministratorWire.readState(reading, offset), why -> true);
        AdministratorWire.Piece next = AdministratorWire.piece(answer);
        reading = next.reading();
        total = next.total();
        piece = next.bytes();
        offset += piece.remaining();
      }
      return !piece.hasRemaining();
    }

    @Override
    public int read() throws IOException {
      return isAtEnd() ? -1 : Byte.toUnsignedInt(piece.get());
    }

    @Override
    public int read(byte[] into, int from, int length) throws IOException {
      if (length == 0) {
        return 0;
      }
      if (isAtEnd()) {
        return -1;
      }
      int count = Math.min(length, piece.remaining());
      piece.get(into, from, count);
      return count;
    }
  }
}

package baton.protocol.net.client;

import baton.protocol.auth.Audience;
import baton.protocol.auth.AuthSection;
import baton.protocol.auth.Authenticator;
import baton.protocol.auth.DigestType;
import baton.protocol.auth.SealOutcome;
import baton.protocol.buffer.WireException;
import baton.protocol.message.MessageHeader;
import baton.protocol.message.MessageType;
import baton.protocol.message.PersistInitRequest;
import baton.protocol.message.PersistReturnCode;
import baton.protocol.net.frame.Message;
import baton.protocol.net.frame.OutgoingMessage;
import baton.protocol.net.frame.PersistentMessage;
import baton.protocol.type.Bytes;
import baton.protocol.type.Release;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * An open connection to slurmdbd: one message after the other, each with its answer, and only the
 * first with a credential. Its calls wait, so it is for one thread; any other may close it, which
 * ends a call that waits.
 */
public final class DbdConnection implements Closeable {
  /** Flags of the first message's header: the key of all clusters, and that it is for slurmdbd. */
  private static final int TO_SLURMDBD = 0x3;

  private static final int IS_CONTROLLER = 1;
  private static final int MOST_BYTES = 1 << 30;

  private final Socket socket;
  private final Release release;
  private final DataInputStream in;
  private final DataOutputStream out;

  private DbdConnection(Socket socket, Release release) throws IOException {
    this.socket = socket;
    this.release = release;
    this.in = new DataInputStream(socket.getInputStream());
    this.out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
  }

  /**
   * Opens one, as the controller of a cluster.
   *
   * @param release that the controller speaks; slurmdbd must know it
   * @param authenticator its global key must be slurmdbd's
   * @param within time for this alone
   * @throws IOException if slurmdbd is not there or does not want to talk, with its words
   */
  public static DbdConnection open(
      InetSocketAddress peer,
      Release release,
      String cluster,
      Authenticator authenticator,
      Duration within)
      throws IOException {
    Socket socket = new Socket();
    DbdConnection connection = null;
    try {
      socket.setTcpNoDelay(true);
      socket.connect(peer, Math.toIntExact(within.toMillis()));
      connection = new DbdConnection(socket, release);
      connection.introduce(cluster, authenticator, within);
      return connection;
    } catch (IOException | RuntimeException failed) {
      socket.close();
      throw failed;
    }
  }

  private void introduce(String cluster, Authenticator authenticator, Duration within)
      throws IOException {
    PersistInitRequest who =
        PersistInitRequest.builder()
            .version(release.protocolVersion())
            .clusterName(cluster)
            .persistType(IS_CONTROLLER)
            .build();
    MessageType type = MessageType.REQUEST_PERSIST_INIT;
    ByteBuf body = OutgoingMessage.body(ByteBufAllocator.DEFAULT, new Message(type, who), release);
    try {
      AuthSection credential =
          credential(type.number(release), body, authenticator.withGlobalKey(), within);
      MessageHeader.Builder header =
          MessageHeader.builder().messageType(type.number(release)).flags(TO_SLURMDBD);
      ByteBuf head =
          OutgoingMessage.head(
              ByteBufAllocator.DEFAULT,
              release,
              header,
              Optional.of(credential),
              body.readableBytes());
      try {
        int bytes = head.readInt();
        out.writeInt(bytes + Short.BYTES);
        out.writeShort(type.number(release));
        out.write(ByteBufUtil.getBytes(head));
        out.write(ByteBufUtil.getBytes(body));
      } finally {
        head.release();
      }
    } finally {
      body.release();
    }
    Message answer = answer(read(within));
    if (!(answer.body() instanceof PersistReturnCode told) || told.returnCode() != 0) {
      throw new IOException("slurmdbd refuses the connection: " + words(answer));
    }
  }

  private static AuthSection credential(
      int type, ByteBuf body, Authenticator authenticator, Duration within) throws IOException {
    try {
      SealOutcome sealed =
          authenticator
              .seal(type, OutgoingMessage.pieces(body), Audience.anyone(), DigestType.K12)
              .toCompletableFuture()
              .get(within.toMillis(), TimeUnit.MILLISECONDS);
      if (sealed instanceof AuthSection section) {
        return section;
      }
      throw new IOException("no credential: " + sealed);
    } catch (ExecutionException | TimeoutException failed) {
      throw new IOException("no credential", failed);
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("stopped");
    }
  }

  private static String words(Message answer) {
    if (answer.body() instanceof PersistReturnCode told) {
      return told.comment() == null || told.comment().isEmpty()
          ? "error " + told.returnCode()
          : told.comment() + " (error " + told.returnCode() + ")";
    }
    return String.valueOf(answer.type());
  }

  /** Sends a packed message and waits for its answer. */
  public Bytes call(Bytes message, Duration within) throws IOException {
    out.writeInt(message.length());
    out.write(message.toByteArray());
    return read(within);
  }

  private Message answer(Bytes bytes) throws IOException {
    try {
      return PersistentMessage.decode(bytes, release);
    } catch (WireException malformed) {
      throw new IOException("slurmdbd's answer cannot be read", malformed);
    }
  }

  private Bytes read(Duration within) throws IOException {
    out.flush();
    socket.setSoTimeout(Math.toIntExact(within.toMillis()));
    int length = in.readInt();
    if (length < Short.BYTES || length > MOST_BYTES) {
      throw new IOException("invalid reply length: " + Integer.toUnsignedString(length) + " bytes");
    }
    byte[] bytes = in.readNBytes(length); // takes memory as bytes come, not as they are announced
    if (bytes.length < length) {
      throw new IOException("slurmdbd closed the connection");
    }
    return Bytes.owning(bytes);
  }

  /** False once slurmdbd has closed it. Only between calls: slurmdbd says nothing of its own. */
  public boolean isOpen() {
    try {
      socket.setSoTimeout(1);
      return in.read() >= 0;
    } catch (SocketTimeoutException silent) {
      return true;
    } catch (IOException broken) {
      return false;
    }
  }

  public Release release() {
    return release;
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}

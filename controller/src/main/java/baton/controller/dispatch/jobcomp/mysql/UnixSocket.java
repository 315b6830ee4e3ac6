package baton.controller.dispatch.jobcomp.mysql;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import org.mariadb.jdbc.client.socket.impl.UnixDomainSocket;

/**
 * The driver's Unix socket, with timeouts. The driver sends a password to PAM only over TLS or a
 * socket of that class. One thread.
 */
@SuppressWarnings("UnsynchronizedOverridesSynchronized")
final class UnixSocket extends UnixDomainSocket {
  private final SocketChannel channel;
  private final Selector selector;
  private int timeoutMillis;

  private UnixSocket(Path path, SocketChannel channel) throws IOException {
    super(path.toString());
    // Its own channel stays unused.
    super.close();
    this.channel = channel;
    this.selector = Selector.open();
  }

  /** Never waits: Linux connects at once, or refuses if the server's backlog is full. */
  static UnixSocket connect(Path path) throws IOException {
    SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX);
    try {
      channel.configureBlocking(false);
      if (!channel.connect(UnixDomainSocketAddress.of(path))) {
        throw new SocketException("the server accepts no connections");
      }
      return new UnixSocket(path, channel);
    } catch (IOException e) {
      channel.close();
      throw e;
    }
  }

  @Override
  public InputStream getInputStream() {
    return new InputStream() {
      @Override
      public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
      }

      @Override
      public int read(byte[] bytes, int start, int length) throws IOException {
        ByteBuffer room = ByteBuffer.wrap(bytes, start, length);
        int count = channel.read(room);
        while (count == 0 && length > 0) {
          await(SelectionKey.OP_READ);
          count = channel.read(room);
        }
        return count;
      }
    };
  }

  @Override
  public OutputStream getOutputStream() {
    return new OutputStream() {
      @Override
      public void write(int one) throws IOException {
        write(new byte[] {(byte) one}, 0, 1);
      }

      @Override
      public void write(byte[] bytes, int start, int length) throws IOException {
        ByteBuffer rest = ByteBuffer.wrap(bytes, start, length);
        while (rest.hasRemaining()) {
          if (channel.write(rest) == 0) {
            await(SelectionKey.OP_WRITE);
          }
        }
      }
    };
  }

  private void await(int operation) throws IOException {
    channel.register(selector, operation);
    if (selector.select(ready -> {}, timeoutMillis) == 0) {
      throw new SocketTimeoutException("the server does not answer");
    }
  }

  @Override
  public void setSoTimeout(int millis) {
    timeoutMillis = millis;
  }

  @Override
  public boolean isConnected() {
    return true;
  }

  @Override
  public boolean isClosed() {
    return !channel.isOpen();
  }

  @Override
  public void close() throws IOException {
    try (channel) {
      selector.close();
    }
  }
}

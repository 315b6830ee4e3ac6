package baton.controller.dispatch.jobcomp;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.List;

/** A database server that takes one connection and agrees to everything until a ping. */
final class MockMysql {
  private static final int PATIENCE_MILLIS = 20_000;
  private static final byte PING = 14;
  private static final byte[] OK = {0, 0, 0, 2, 0, 0, 0};
  private static final byte[] END = {(byte) 0xfe, 0, 0, 2, 0};
  private static final byte[] FULL_LOGIN = {1, 4};

  /** A result with one column of text. */
  private static final List<byte[]> NO_ROWS =
      List.of(
          new byte[] {1},
          "\3def\0\0\0\1c\0\14\55\0\0\1\0\0\375\0\0\0\0\0".getBytes(ISO_8859_1),
          END,
          END);

  /** Protocol 10, with the capabilities PROTOCOL_41, SECURE_CONNECTION and PLUGIN_AUTH. */
  private static final byte[] GREETING =
      ("\n8.0.0\0\1\0\0\0saltsalt\0\1\202\55\2\0\10\0\25"
              + "\0".repeat(10)
              + "saltsaltsalt\0mysql_native_password\0")
          .getBytes(ISO_8859_1);

  private MockMysql() {}

  /** Whether the client gave up on its ping. */
  static boolean hangAtPing(ServerSocket port) throws IOException {
    try (Socket client = port.accept()) {
      serveUntilPing(port, client);
      return hangsUp(client.getInputStream());
    }
  }

  /** Answers the ping, and hangs up at the request that follows. */
  static String requestAfterPing(ServerSocket port) throws IOException {
    try (Socket client = port.accept()) {
      serveUntilPing(port, client);
      send(client.getOutputStream(), 1, OK);
      return body(client.getInputStream());
    }
  }

  /**
   * Asks for another login, and hangs up at the ping. MySQL's caching_sha2_password finds nothing
   * in its cache, as after each start.
   *
   * @return what the client sent in place of a password
   */
  static String passwordFor(String plugin, ServerSocketChannel socket) throws IOException {
    try (SocketChannel client = socket.accept()) {
      socket.close();
      InputStream in = Channels.newInputStream(client);
      OutputStream out = Channels.newOutputStream(client);
      send(out, 0, GREETING);
      body(in);
      send(out, 2, ("\376" + plugin + "\0" + "salt".repeat(5) + "\0").getBytes(ISO_8859_1));
      int sequence = 4;
      if (plugin.equals("caching_sha2_password")) {
        body(in);
        send(out, sequence, FULL_LOGIN);
        sequence += 2;
      }
      String password = body(in);
      send(out, sequence, OK);
      agreeUntilPing(in, out);
      return password;
    }
  }

  private static String body(InputStream in) throws IOException {
    return new String(in.readNBytes(header(in) & 0xffffff), ISO_8859_1);
  }

  /** Closes the port, so that the client cannot come again. */
  private static void serveUntilPing(ServerSocket port, Socket client) throws IOException {
    port.close();
    client.setSoTimeout(PATIENCE_MILLIS);
    send(client.getOutputStream(), 0, GREETING);
    agreeUntilPing(client.getInputStream(), client.getOutputStream());
  }

  private static void agreeUntilPing(InputStream in, OutputStream out) throws IOException {
    while (true) {
      int header = header(in);
      byte[] request = in.readNBytes(header & 0xffffff);
      if (request.length == 1 && request[0] == PING) {
        return;
      }
      int sequence = header >>> 24;
      boolean wantsRows = new String(request, ISO_8859_1).contains("show columns");
      for (byte[] packet : wantsRows ? NO_ROWS : List.of(OK)) {
        send(out, ++sequence, packet);
      }
    }
  }

  private static int header(InputStream in) throws IOException {
    return ByteBuffer.wrap(in.readNBytes(4)).order(ByteOrder.LITTLE_ENDIAN).getInt();
  }

  private static boolean hangsUp(InputStream in) throws IOException {
    try {
      in.transferTo(OutputStream.nullOutputStream());
      return true;
    } catch (SocketTimeoutException stillWaiting) {
      return false;
    }
  }

  private static void send(OutputStream out, int sequence, byte[] body) throws IOException {
    ByteBuffer packet = ByteBuffer.allocate(4 + body.length).order(ByteOrder.LITTLE_ENDIAN);
    out.write(packet.putInt(sequence << 24 | body.length).put(body).array());
  }
}

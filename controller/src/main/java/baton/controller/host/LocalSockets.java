package baton.controller.host;

import com.sun.jna.LastErrorException;
import com.sun.jna.Native;
import com.sun.jna.NativeLong;
import com.sun.jna.Platform;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;

/**
 * Unix sockets with peer credentials, by which munged and sack identify their clients. Java
 * identifies peers by name only, and connects only as the process's user.
 */
public final class LocalSockets {
  private static final int AF_UNIX = 1;
  private static final int SOCK_STREAM = 1;
  private static final int CLOSE_ON_EXEC = 0x80000;
  private static final int SOL_SOCKET = 1;
  private static final int SO_PEERCRED = 17;
  private static final int SO_RCVTIMEO = 20;
  private static final int SO_SNDTIMEO = 21;
  private static final int SHUT_RDWR = 2;
  private static final int PATH_BYTES = 108;
  private static final int TIMEOUT_SECONDS = 15;
  private static final int BACKLOG = 1024;
  private static final int NO_SIGNAL = 0x4000;

  static {
    Native.register(LocalSockets.class, "c");
  }

  private LocalSockets() {}

  /** Who is at the other end. */
  public record Peer(int uid, int gid) {}

  static native int socket(int domain, int type, int protocol) throws LastErrorException;

  static native int bind(int socket, byte[] address, int length) throws LastErrorException;

  static native int listen(int socket, int backlog) throws LastErrorException;

  static native int accept(int socket, byte[] address, int[] length) throws LastErrorException;

  static native int connect(int socket, byte[] address, int length) throws LastErrorException;

  static native int getsockopt(int socket, int level, int name, int[] value, int[] length)
      throws LastErrorException;

  static native int setsockopt(int socket, int level, int name, long[] value, int length)
      throws LastErrorException;

  static native NativeLong recv(int socket, byte[] buffer, NativeLong length, int flags)
      throws LastErrorException;

  static native NativeLong send(int socket, byte[] buffer, NativeLong length, int flags)
      throws LastErrorException;

  public static native int close(int socket) throws LastErrorException;

  static native int shutdown(int socket, int how) throws LastErrorException;

  static native NativeLong syscall(
      NativeLong number, NativeLong first, NativeLong second, NativeLong third)
      throws LastErrorException;

  private static byte[] address(String path) throws IOException {
    byte[] name = path.getBytes(StandardCharsets.UTF_8);
    if (name.length >= PATH_BYTES) {
      throw new IOException("socket path is too long: " + path);
    }
    ByteBuffer address =
        ByteBuffer.allocate(Short.BYTES + PATH_BYTES).order(ByteOrder.nativeOrder());
    return address.putShort((short) AF_UNIX).put(name).array();
  }

  /** Listens at a path, at which nothing may be yet. */
  public static int listenAt(String path) throws IOException {
    int socket = socket(AF_UNIX, SOCK_STREAM | CLOSE_ON_EXEC, 0);
    byte[] address = address(path);
    try {
      bind(socket, address, address.length);
      listen(socket, BACKLOG);
      return socket;
    } catch (LastErrorException e) {
      close(socket);
      throw e;
    }
  }

  /** Refuses further connections, and makes a waiting {@link #next} fail. */
  public static void stopListening(int listening) {
    shutdown(listening, SHUT_RDWR);
  }

  /** Waits for the next one that connects. */
  public static int next(int listening) {
    int socket = accept(listening, null, null);
    limit(socket);
    return socket;
  }

  private static void limit(int socket) {
    long[] time = {TIMEOUT_SECONDS, 0};
    setsockopt(socket, SOL_SOCKET, SO_RCVTIMEO, time, 2 * Long.BYTES);
    setsockopt(socket, SOL_SOCKET, SO_SNDTIMEO, time, 2 * Long.BYTES);
  }

  public static Peer peer(int socket) {
    int[] credentials = new int[3];
    int[] length = {credentials.length * Integer.BYTES};
    getsockopt(socket, SOL_SOCKET, SO_PEERCRED, credentials, length);
    return new Peer(credentials[1], credentials[2]);
  }

  /**
   * Connects as a user. The kernel takes the identity of the thread that connects, and the calls
   * below change that of this thread alone, unlike the C library's. Between them nothing else may
   * be done here.
   */
  public static int connectAs(Peer user, String path) throws IOException {
    int socket = socket(AF_UNIX, SOCK_STREAM | CLOSE_ON_EXEC, 0);
    byte[] address = address(path);
    try {
      limit(socket);
      become(Numbers.SET_GROUP, user.gid());
      become(Numbers.SET_USER, user.uid());
      try {
        connect(socket, address, address.length);
      } finally {
        become(Numbers.SET_USER, 0);
        become(Numbers.SET_GROUP, 0);
      }
      return socket;
    } catch (LastErrorException e) {
      close(socket);
      throw new IOException(path + ": " + e.getMessage(), e);
    }
  }

  /** The effective identity; real and saved ones stay, for the way back. */
  private static void become(NativeLong call, int id) {
    syscall(call, Numbers.SAME, new NativeLong(id), Numbers.SAME);
  }

  /** Whether the calls are known that change one thread's identity. */
  public static boolean isPossible() {
    return Platform.is64Bit() && (Platform.isIntel() || Platform.isARM());
  }

  /** Numbers of system calls, and arguments that are made before they are needed. */
  private static final class Numbers {
    static final NativeLong SAME = new NativeLong(-1);
    static final NativeLong SET_USER = new NativeLong(Platform.isARM() ? 147 : 117);
    static final NativeLong SET_GROUP = new NativeLong(Platform.isARM() ? 149 : 119);

    private Numbers() {}
  }

  /**
   * Reads so many bytes.
   *
   * @throws IOException when they do not come
   */
  public static byte[] read(int socket, int length) throws IOException {
    byte[] all = new byte[length];
    int filled = 0;
    while (filled < length) {
      byte[] part = filled == 0 ? all : new byte[length - filled];
      int count;
      try {
        count = recv(socket, part, new NativeLong(length - filled), 0).intValue();
      } catch (LastErrorException e) {
        throw new IOException(e.getMessage(), e);
      }
      if (count <= 0) {
        throw new IOException("the peer closed the connection");
      }
      if (filled > 0) {
        System.arraycopy(part, 0, all, filled, count);
      }
      filled += count;
    }
    return all;
  }

  public static void write(int socket, byte[] content) throws IOException {
    int done = 0;
    while (done < content.length) {
      byte[] rest =
          done == 0 ? content : java.util.Arrays.copyOfRange(content, done, content.length);
      try {
        done += send(socket, rest, new NativeLong(rest.length), NO_SIGNAL).intValue();
      } catch (LastErrorException e) {
        throw new IOException(e.getMessage(), e);
      }
    }
  }
}

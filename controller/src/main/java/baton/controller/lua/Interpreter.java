package baton.controller.lua;

import baton.controller.conf.SlurmUser;
import baton.controller.host.Privileges;
import baton.controller.host.StartRefused;
import baton.protocol.type.Uid;
import com.sun.jna.Pointer;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.concurrent.locks.LockSupport;
import party.iroiro.luajava.JFunction;
import party.iroiro.luajava.Lua;
import party.iroiro.luajava.lua51.Lua51;
import party.iroiro.luajava.lua54.Lua54;

/** The main class of a Lua process. It confines the process and then runs interpreter.lua. */
public final class Interpreter {
  private static final LibC C = LibC.INSTANCE;
  private static final Duration PARENT_CHECK = Duration.ofMillis(250);

  private Interpreter() {}

  /** Arguments: the parent's pid, the version, MiB of memory, and optionally a user and its uid. */
  public static void main(String[] arguments) throws IOException, StartRefused {
    // In a process group of its own, one signal also ends everything that the script started.
    if (C.setsid() < 0) {
      throw new IOException("cannot create a session");
    }
    endWith(Integer.parseInt(arguments[0]));
    Lua lua = LuaVersion.valueOf(arguments[1]) == LuaVersion.V5_1 ? new Lua51() : new Lua54();
    // C modules expect to find Lua's functions in the process.
    lua.getLuaNatives().loadAsGlobal();
    lua.openLibraries();
    limitMemory(Long.parseLong(arguments[2]) << 20);
    load(lua, "posix.lua");
    push(lua, Interpreter::openPipe);
    push(lua, Interpreter::closePipe);
    push(lua, _ -> closeOnExec());
    lua.pCall(3, 0);
    load(lua, "interpreter.lua");
    push(lua, _ -> detach(arguments));
    lua.pCall(1, 0);
    C.kill(0, LibC.SIGKILL);
  }

  /** A script in an endless loop never notices that its pipe has closed. */
  private static void endWith(int parent) {
    Thread watch =
        new Thread(
            () -> {
              while (C.getppid() == parent) {
                LockSupport.parkNanos(PARENT_CHECK.toNanos());
              }
              C.kill(0, LibC.SIGKILL);
            },
            "parent-watch");
    watch.setDaemon(true);
    watch.start();
  }

  private static void limitMemory(long bytes) {
    // This fails only if the inherited limit is lower.
    C.setrlimit(LibC.RLIMIT_DATA, new long[] {bytes, bytes});
    try {
      Files.writeString(Path.of("/proc/self/oom_score_adj"), "1000");
    } catch (IOException readOnly) {
      System.err.println("cannot ask the kernel to kill this process before the controller");
    }
  }

  private static void load(Lua lua, String resource) throws IOException {
    try (InputStream in = Interpreter.class.getResourceAsStream(resource)) {
      byte[] code = in.readAllBytes();
      lua.load(ByteBuffer.allocateDirect(code.length).put(code).flip(), "=" + resource);
    }
  }

  /** Lua.push is overloaded for several functional interfaces. */
  private static void push(Lua lua, JFunction function) {
    lua.push(function);
  }

  /**
   * Lua has opened the controller's pipes a second time. The standard streams are now free for the
   * script: it reads nothing, and its output goes to the controller's log.
   */
  private static int detach(String[] arguments) {
    C.dup2(C.open("/dev/null", LibC.O_RDONLY), 0);
    C.dup2(2, 1);
    if (arguments.length > 3 && C.getuid() == 0) {
      try {
        Privileges.become(new SlurmUser(arguments[3], Uid.of(Long.parseLong(arguments[4]))));
      } catch (StartRefused refused) {
        throw new IllegalStateException(refused);
      }
    }
    return closeOnExec();
  }

  private static int closeOnExec() {
    for (String name : new File("/proc/self/fd").list()) {
      int descriptor = Integer.parseInt(name);
      if (descriptor > 2) {
        C.fcntl(descriptor, LibC.F_SETFD, LibC.FD_CLOEXEC);
      }
    }
    return 0;
  }

  /** Takes a command in hexadecimal and a mode. Returns a stream and its file name, or nothing. */
  private static int openPipe(Lua lua) {
    byte[] command = HexFormat.of().parseHex(lua.toString(1));
    Pointer stream = C.popen(Arrays.copyOf(command, command.length + 1), lua.toString(2) + "e");
    if (stream == null) {
      return 0;
    }
    lua.push(Long.toString(Pointer.nativeValue(stream)));
    lua.push("/proc/self/fd/" + C.fileno(stream));
    return 2;
  }

  /** Takes a stream, and returns the wait status of its command. */
  private static int closePipe(Lua lua) {
    lua.push((long) C.pclose(new Pointer(Long.parseLong(lua.toString(1)))));
    return 1;
  }
}

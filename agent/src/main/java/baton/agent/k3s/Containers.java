package baton.agent.k3s;

import baton.controller.clock.Pause;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** The containers that K3s has started on this machine. They outlive K3s. */
final class Containers {
  /** Each pod has such a parent. Those of Docker and of other runtimes have another path. */
  private static final Pattern SHIM =
      Pattern.compile("/[^\0]*/k3s/data/[^/\0]+/bin/containerd-shim");

  /** 20 seconds: after 40, Kubernetes starts the pods of a silent node elsewhere. */
  private static final int GRACE_LOOKS = 100;

  private static final int LOOK_MILLIS = 200;

  private Containers() {}

  /** Sends SIGTERM to each container, and SIGKILL to what is left after a grace period. Blocks. */
  static void stopAll() throws IOException {
    List<ProcessHandle> shims = ProcessHandle.allProcesses().filter(Containers::isShim).toList();
    List<ProcessHandle> containers = shims.stream().flatMap(ProcessHandle::children).toList();
    containers.forEach(ProcessHandle::destroy);
    for (int i = 0; i < GRACE_LOOKS && containers.stream().anyMatch(ProcessHandle::isAlive); i++) {
      Pause.ofMillis(LOOK_MILLIS);
    }
    for (ProcessHandle shim : shims) {
      shim.descendants().forEach(ProcessHandle::destroyForcibly);
      shim.destroyForcibly();
    }
  }

  /** The agent lacks the capability to read /proc/PID/exe. */
  private static boolean isShim(ProcessHandle process) {
    Path commandLine = Path.of("/proc", Long.toString(process.pid()), "cmdline");
    try {
      return SHIM.matcher(Files.readString(commandLine, StandardCharsets.ISO_8859_1)).lookingAt()
          && process.info().user().filter("root"::equals).isPresent();
    } catch (IOException ended) {
      return false;
    }
  }
}

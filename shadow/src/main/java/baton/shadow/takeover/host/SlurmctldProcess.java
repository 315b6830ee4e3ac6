package baton.shadow.takeover.host;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** The slurmctld that runs on this host. */
public final class SlurmctldProcess {
  private static final String NAME = "slurmctld";

  private final ProcessHandle process;

  private SlurmctldProcess(ProcessHandle process) {
    this.process = process;
  }

  /** The one that SlurmctldPidFile names; empty if there is none, or another has its number. */
  public static Optional<SlurmctldProcess> of(Path pidFile) {
    try {
      return ProcessHandle.of(Long.parseLong(Files.readString(pidFile).strip()))
          .map(SlurmctldProcess::new)
          .filter(SlurmctldProcess::isSlurmctld);
    } catch (IOException | NumberFormatException noneThere) {
      return Optional.empty();
    }
  }

  /** The path of its program is another once an upgrade has replaced that; its name stays. */
  private boolean isSlurmctld() {
    return process.info().command().orElse("").endsWith("/" + NAME)
        || status().startsWith(pid() + " (" + NAME + ") ");
  }

  public long pid() {
    return process.pid();
  }

  /** False for a zombie, too: in a container nobody may ever collect it. */
  public boolean runs() {
    String status = status();
    return process.isAlive() && !status.startsWith(") Z", status.lastIndexOf(')'));
  }

  /** Begins with its number, its name in brackets, and its state; empty if it is gone. */
  private String status() {
    try {
      return Files.readString(Path.of("/proc/" + pid() + "/stat"), StandardCharsets.ISO_8859_1);
    } catch (IOException gone) {
      return "";
    }
  }
}

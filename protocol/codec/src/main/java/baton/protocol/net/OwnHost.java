package baton.protocol.net;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The host on which this runs. */
public final class OwnHost {
  private static final Path NAME = Path.of("/proc/sys/kernel/hostname");

  private OwnHost() {}

  /** Asks the kernel. Java's own way looks the name up, and fails when the name service does. */
  public static String name() throws IOException {
    return Files.readString(NAME).strip();
  }
}

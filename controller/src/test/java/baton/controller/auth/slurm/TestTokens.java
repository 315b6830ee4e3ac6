package baton.controller.auth.slurm;

import baton.controller.clock.TimeSource;
import baton.protocol.type.Gid;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Map;

/** Key files, and the tokens of a controller that has them. */
public final class TestTokens {
  /** The recorded cluster had it too. */
  public static final String KEY = "a key that is only for these tests";

  public static final Uid SLURM = Uid.of(64030);

  private TestTokens() {}

  public static void write(Path file, String content) throws IOException {
    Files.writeString(file, content);
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
  }

  public static SlurmTokens withKey(Path directory, String key, TimeSource time)
      throws IOException {
    write(directory.resolve("slurm.key"), key);
    return in(directory, time);
  }

  static SlurmTokens in(Path directory, TimeSource time) {
    return new SlurmTokens(
        new KeyRing(directory.resolve("slurm.conf"), Map.of()),
        new SlurmTokens.Issuer(
            SLURM, Gid.of(64030), "ctl", "recorded", Release.V26_05, Duration.ofSeconds(60)),
        time);
  }
}

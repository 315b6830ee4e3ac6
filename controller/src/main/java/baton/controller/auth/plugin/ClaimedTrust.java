package baton.controller.auth.plugin;

import baton.controller.replication.identity.Trust;
import java.io.IOException;
import java.util.HexFormat;

/**
 * For auth/none, where hosts share no secret: controllers and commands are who they say they are.
 * Whoever reaches such a cluster can run jobs as root anyway.
 */
record ClaimedTrust(long self, long slurmUser) implements Trust {
  private static final String PREFIX = "none";

  @Override
  public String seal(byte[] payload, long reader) {
    return PREFIX + ":" + self + ":" + HexFormat.of().formatHex(payload);
  }

  @Override
  public Opened open(String sealed) throws IOException {
    String[] parts = sealed.split(":", -1);
    if (parts.length != 3 || !parts[0].equals(PREFIX)) {
      throw new IOException("this cluster uses auth/none, but the credential does not");
    }
    try {
      return new Opened(Long.parseLong(parts[1]), HexFormat.of().parseHex(parts[2]));
    } catch (IllegalArgumentException malformed) {
      throw new IOException("the credential is malformed", malformed);
    }
  }
}

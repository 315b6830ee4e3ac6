package baton.controller.machine;

import baton.controller.model.machine.MachineName;
import baton.controller.replication.identity.Hex;
import baton.controller.replication.identity.PeerAddress;
import baton.controller.snapshot.Digests;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/**
 * What lets machines join that were invited with it: the name of the first, where to ask, whom to
 * believe, and a secret of which the group keeps the digest alone.
 *
 * @param authority SHA-256 of the cluster's authority, in hex
 */
public record MachineToken(
    MachineName name, List<String> controllers, String authority, String secret) {
  private static final String PREFIX = "batonm1.";
  private static final int PARTS = 4;
  private static final int SECRET_BYTES = 24;
  private static final int MOST_CONTROLLERS = 16;
  private static final SecureRandom RANDOM = new SecureRandom();

  public MachineToken {
    controllers = List.copyOf(controllers);
  }

  /** Makes one with a new secret. */
  public static MachineToken issue(MachineName name, List<String> controllers, String authority) {
    byte[] secret = new byte[SECRET_BYTES];
    RANDOM.nextBytes(secret);
    return new MachineToken(name, controllers, authority, Hex.of(secret));
  }

  /** What the group knows the secret by. */
  public static String digest(String secret) {
    return Digests.sha256Hex(secret.getBytes(StandardCharsets.UTF_8));
  }

  public String text() {
    String all = String.join("|", name.value(), String.join(",", controllers), authority, secret);
    return PREFIX
        + Base64.getUrlEncoder()
            .withoutPadding()
            .encodeToString(all.getBytes(StandardCharsets.UTF_8));
  }

  /** Reads one as it was printed, also when it was copied with spaces or broken into lines. */
  public static Optional<MachineToken> parse(String text) {
    String whole = text.replaceAll("[\\s\\u00a0\\ufeff\"']", "");
    if (!whole.startsWith(PREFIX)) {
      return Optional.empty();
    }
    try {
      byte[] bytes = Base64.getUrlDecoder().decode(whole.substring(PREFIX.length()));
      String[] parts = new String(bytes, StandardCharsets.UTF_8).split("\\|", -1);
      if (parts.length != PARTS || !MachineName.isLegal(parts[0])) {
        return Optional.empty();
      }
      List<String> controllers = List.of(parts[1].split(",", -1));
      return controllers.size() <= MOST_CONTROLLERS
              && controllers.stream().allMatch(PeerAddress::isValid)
          ? Optional.of(new MachineToken(MachineName.of(parts[0]), controllers, parts[2], parts[3]))
          : Optional.empty();
    } catch (IllegalArgumentException notOne) {
      return Optional.empty();
    }
  }
}

package baton.controller.conf;

import baton.protocol.auth.AuthPlugin;
import baton.protocol.type.Behaviour;
import baton.protocol.type.Release;
import java.util.Locale;
import java.util.Optional;

/**
 * The plugins that AuthType and CredType name.
 *
 * @param auth authenticates messages
 * @param cred signs what users carry to nodes
 */
public record AuthPlugins(AuthPlugin auth, AuthPlugin cred) {
  /** Munge stands in for a plugin that Baton lacks: a misspelling never opens the cluster. */
  public static AuthPlugins of(SlurmConf conf) {
    return new AuthPlugins(
        named(conf.authType(), conf).orElse(AuthPlugin.MUNGE),
        named(credType(conf), conf).orElse(AuthPlugin.MUNGE));
  }

  /** The key, AuthType or CredType, that names a plugin which Baton or the release lacks. */
  public static Optional<String> unsupportedKey(SlurmConf conf) {
    if (named(conf.authType(), conf).isEmpty()) {
      return Optional.of("AuthType");
    }
    return named(credType(conf), conf).isEmpty() ? Optional.of("CredType") : Optional.empty();
  }

  public boolean uses(AuthPlugin plugin) {
    return auth == plugin || cred == plugin;
  }

  private static String credType(SlurmConf conf) {
    String old = conf.values().set("CryptoType");
    return old == null || conf.values().isSet("CredType")
        ? conf.values().text("CredType", conf.release())
        : old;
  }

  private static Optional<AuthPlugin> named(String type, SlurmConf conf) {
    return named(type, conf.release());
  }

  /** Empty if Baton or the release lacks the plugin. */
  public static Optional<AuthPlugin> named(String type, Release release) {
    return switch (type.toLowerCase(Locale.ROOT).replaceFirst("^(auth|cred|crypto)/", "")) {
      case "munge" -> Optional.of(AuthPlugin.MUNGE);
      case "none" -> Optional.of(AuthPlugin.NONE);
      case "slurm" ->
          Optional.of(AuthPlugin.SLURM).filter(any -> Behaviour.HAS_AUTH_SLURM.in(release));
      default -> Optional.empty();
    };
  }
}

package baton.protocol.auth;

import baton.protocol.buffer.WireReader;
import baton.protocol.buffer.WireWriter;
import baton.protocol.type.Gid;
import baton.protocol.type.Uid;
import java.util.Objects;
import java.util.Optional;

/**
 * The auth section of a message: who vouches, and the proof.
 *
 * <p>On the wire: u32 plugin id, then the plugin's part: for munge and slurm the token, for jwt the
 * token and the user that it speaks for, for none the sender's uid, gid and host. The same from
 * 22.05 to 26.05 (src/interfaces/auth.c, src/plugins/auth/).
 *
 * @param plugin the way of authentication
 * @param token the proof: a munge credential or a JSON web token, ASCII; never null
 * @param user the user a JSON web token speaks for, when it says so apart from the token
 * @param claimed who the sender says it is; only for auth/none
 */
public record AuthSection(
    AuthPlugin plugin, String token, Optional<String> user, Optional<Caller> claimed)
    implements SealOutcome {
  /** Ten times what munge or a token needs. */
  private static final int MAX_TOKEN_BYTES = 1 << 16;

  private static final int MAX_USER_BYTES = 1 << 10;
  private static final int MAX_HOST_BYTES = 1 << 8;

  public AuthSection {
    Objects.requireNonNull(plugin, "plugin");
    Objects.requireNonNull(token, "token");
    Objects.requireNonNull(user, "user");
  }

  public AuthSection(AuthPlugin plugin, String token, Optional<String> user) {
    this(plugin, token, user, Optional.empty());
  }

  static AuthSection claiming(Caller sender) {
    return new AuthSection(AuthPlugin.NONE, "", Optional.empty(), Optional.of(sender));
  }

  public static AuthSection munge(String credential) {
    return new AuthSection(AuthPlugin.MUNGE, credential, Optional.empty());
  }

  /**
   * Reads a section; fails with WireException on bytes that are none.
   *
   * @return empty for a plugin that we cannot read, and then nothing says where the section ends
   */
  public static Optional<AuthSection> decode(WireReader in) {
    Optional<AuthPlugin> plugin = AuthPlugin.of(in.u32("auth.plugin"));
    if (plugin.isEmpty()) {
      return Optional.empty();
    }
    if (plugin.get() == AuthPlugin.NONE) {
      Uid uid = Uid.of(in.u32("auth.uid"));
      Gid gid = Gid.of(in.u32("auth.gid"));
      return Optional.of(claiming(Caller.onHost(uid, gid, in.string("auth.host", MAX_HOST_BYTES))));
    }
    String token = in.string("auth.token", MAX_TOKEN_BYTES);
    String user = plugin.get() == AuthPlugin.JWT ? in.string("auth.user", MAX_USER_BYTES) : null;
    return Optional.of(
        new AuthSection(plugin.get(), token == null ? "" : token, Optional.ofNullable(user)));
  }

  /** Writes the section. */
  public void encode(WireWriter out) {
    out.u32("auth.plugin", plugin.id());
    if (claimed.isPresent()) {
      out.u32("auth.uid", claimed.get().uid().value());
      out.u32("auth.gid", claimed.get().gid().value());
      out.string("auth.host", claimed.get().hostName().orElse(null), MAX_HOST_BYTES);
      return;
    }
    out.string("auth.token", token.isEmpty() ? null : token, MAX_TOKEN_BYTES);
    if (plugin == AuthPlugin.JWT) {
      out.string("auth.user", user.orElse(null), MAX_USER_BYTES);
    }
  }

  /** Tells no secret. */
  @Override
  public String toString() {
    return plugin + " section of " + token.length() + " characters";
  }
}

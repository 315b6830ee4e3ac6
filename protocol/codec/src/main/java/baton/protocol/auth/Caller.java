package baton.protocol.auth;

import baton.protocol.type.Gid;
import baton.protocol.type.Uid;
import java.net.InetAddress;
import java.util.Optional;

/**
 * Who sent a message, as its verified credential says; never what the body claims.
 *
 * @param uid the user
 * @param gid the user's primary group
 * @param host where the credential was made, when the credential tells; not proven
 * @param hostName the same, when the credential tells it by name
 */
public record Caller(Uid uid, Gid gid, Optional<InetAddress> host, Optional<String> hostName) {
  public Caller(Uid uid, Gid gid, Optional<InetAddress> host) {
    this(uid, gid, host, Optional.empty());
  }

  /** A caller whose credential names its host; null or empty if it does not. */
  public static Caller onHost(Uid uid, Gid gid, String name) {
    return new Caller(
        uid, gid, Optional.empty(), Optional.ofNullable(name).filter(text -> !text.isEmpty()));
  }
}

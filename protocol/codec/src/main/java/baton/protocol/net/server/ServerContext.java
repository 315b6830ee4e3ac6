package baton.protocol.net.server;

import baton.protocol.auth.Authenticator;
import baton.protocol.net.frame.ByteBudget;
import baton.protocol.net.frame.HeaderFlags;
import baton.protocol.type.Uid;

/** What all connections of one server share. */
public record ServerContext(
    Authenticator authenticator,
    MessageHandler handler,
    ServerLimits limits,
    ServerCounters counters,
    ByteBudget budget,
    BoundedCounter<Uid> users,
    UnknownVersions unknownVersions) {
  public ServerContext(Authenticator authenticator, MessageHandler handler, ServerLimits limits) {
    this(
        authenticator,
        handler,
        limits,
        new ServerCounters(),
        new ByteBudget(limits.maxBytesInFlight()),
        new BoundedCounter<>(limits.maxRequestsPerUid()),
        new UnknownVersions());
  }

  /** The one for a request with these header flags, and for its reply. */
  Authenticator authenticator(int flags) {
    return (flags & HeaderFlags.GLOBAL_AUTH_KEY) == 0
        ? authenticator
        : authenticator.withGlobalKey();
  }
}

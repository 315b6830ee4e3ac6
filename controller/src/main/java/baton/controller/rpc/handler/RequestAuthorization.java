package baton.controller.rpc.handler;

import baton.controller.command.Caller;
import baton.controller.model.ClusterFacts;
import baton.controller.model.ClusterState;
import baton.controller.query.Requester;
import baton.controller.rules.access.Access;
import baton.controller.rules.access.Privilege;
import baton.protocol.net.server.Request;
import baton.protocol.type.Uid;
import java.time.Instant;

/** Who sent a request, and what that lets him do. */
public final class RequestAuthorization {
  private RequestAuthorization() {}

  /** The caller of a command, with what slurmdbd lets him do. */
  public static Caller caller(Request request, ClusterState state) {
    return caller(request, request.caller().uid(), state);
  }

  /** The same for a request that is made with this user's rights. */
  public static Caller caller(Request request, Uid uid, ClusterState state) {
    Access access = Access.of(state, uid);
    return Caller.builder()
        .uid(uid)
        .gid(request.caller().gid())
        .operator(access.isAtLeast(Privilege.OPERATOR))
        .superUser(access.isAtLeast(Privilege.ADMINISTRATOR))
        .build();
  }

  /**
   * True if nothing has changed since the asker's last answer, so that no data need be sent.
   *
   * @param lastUpdate what that answer carried ({@link Requester#asOf})
   * @param changes the last change of each thing that it told of, each null if there was none
   */
  public static boolean isCurrent(long lastUpdate, ClusterFacts facts, Instant... changes) {
    // a shadow may not know when slurmctld was started
    long last = facts.bootTime() == null ? 0 : facts.bootTime().getEpochSecond();
    for (Instant change : changes) {
      last = change == null ? last : Math.max(last, change.getEpochSecond());
    }
    return lastUpdate - 1 >= last;
  }
}

package baton.controller.web;

import baton.controller.http.HttpRequest;
import baton.controller.model.ClusterState;
import baton.controller.query.Requester;
import baton.protocol.type.Bytes;
import baton.protocol.type.Gid;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Calls of endpoints, without a server. */
public final class Calls {
  public static final Uid ALICE = Uid.of(2001);
  public static final Uid BOB = Uid.of(2002);

  private Calls() {}

  /**
   * A GET by a user who has logged in.
   *
   * @param pairs names and values, each both a parameter and a variable of the path
   */
  public static ApiCall by(Uid user, ClusterState state, Instant now, String... pairs) {
    Map<String, List<String>> query = new HashMap<>();
    Map<String, String> variables = new HashMap<>();
    for (int i = 0; i < pairs.length; i += 2) {
      query.put(pairs[i], List.of(pairs[i + 1]));
      variables.put(pairs[i], pairs[i + 1]);
    }
    Gid group = Gid.of(user.value());
    return new ApiCall(
        new HttpRequest("GET", "/", "/", query, Map.of(), Bytes.EMPTY, null, variables),
        new Viewer(user, group, true),
        state,
        new Requester(user, group, user.equals(Uid.ROOT), Release.NEWEST, 0, now));
  }
}

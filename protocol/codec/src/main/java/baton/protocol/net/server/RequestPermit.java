package baton.protocol.net.server;

import baton.protocol.type.Uid;
import java.util.Set;

/**
 * The place among its user's requests that one connection takes, and gives back when it ends. It
 * may end before its request is judged. Any thread.
 */
final class RequestPermit {
  private final BoundedCounter<Uid> users;
  private final Set<Uid> unlimited;
  private Uid holder;
  private boolean ended;

  /** What came of asking for a place. */
  enum Grant {
    ADMITTED,
    /** The user has as many requests as one may. */
    FULL,
    /** Nobody waits for an answer any more. */
    ENDED
  }

  /**
   * @param unlimited users who need no place
   */
  RequestPermit(BoundedCounter<Uid> users, Set<Uid> unlimited) {
    this.users = users;
    this.unlimited = unlimited;
  }

  synchronized Grant ask(Uid uid) {
    if (ended) {
      return Grant.ENDED;
    }
    if (unlimited.contains(uid)) {
      return Grant.ADMITTED;
    }
    if (!users.tryTake(uid)) {
      return Grant.FULL;
    }
    holder = uid;
    return Grant.ADMITTED;
  }

  synchronized void end() {
    ended = true;
    if (holder != null) {
      users.giveBack(holder);
      holder = null;
    }
  }
}

package baton.controller.dispatch.credential;

import baton.protocol.message.Identity;
import baton.protocol.type.Gid;
import baton.protocol.type.Uid;

/** Tells what a node needs to know of a user in order to run something in his name. */
@FunctionalInterface
public interface IdentitySource {
  /**
   * Looks a user up; may block on the name service.
   *
   * @param group the group that his job runs under
   * @return his entry, or what little can be said of a user that the name service does not know
   */
  Identity identity(Uid user, Gid group);

  /** Answers that are kept are old from now on; they count until there are new ones. */
  default void askAgain() {}
}

package baton.controller.rpc.handler;

/**
 * The log has not taken a client's command, or not for certain. That is no bug: it happens to every
 * request that is under way while the group has no leader.
 */
public final class NotCommitted extends RuntimeException {
  /**
   * @param why in words for the administrator
   */
  public NotCommitted(String why) {
    super(why, null, false, false);
  }
}

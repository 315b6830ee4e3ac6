package baton.controller.replication.leadership;

import org.apache.ratis.protocol.RaftPeerId;

/**
 * Who leads, as far as is known here.
 *
 * @param leader the member that leads; null when none is known
 * @param term the term of its lead
 * @param own whether it is this member, and it has applied all that was committed before
 */
public record Leadership(RaftPeerId leader, long term, boolean own) {
  public static final Leadership NONE = new Leadership(null, -1, false);

  public boolean isKnown() {
    return leader != null;
  }
}

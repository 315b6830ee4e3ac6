package baton.controller.web.events;

import java.util.List;

/**
 * A node's state at one moment: the data of the event {@code node}.
 *
 * @param state such as {@code IDLE}, {@code MIXED} or {@code DOWN}; {@link #REMOVED} once the node
 *     is no longer part of the cluster
 * @param flags such as {@code DRAIN}
 * @param reason why it is down or drained; null for none
 */
public record NodeEvent(String name, String state, List<String> flags, String reason) {
  public static final String REMOVED = "REMOVED";
}

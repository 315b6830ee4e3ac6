package baton.controller.web.controllers;

import baton.controller.clock.TimeSource;
import baton.controller.replication.control.ControlField;
import baton.controller.replication.group.GroupView;
import baton.controller.replication.identity.MemberName;
import baton.controller.replication.membership.ControllerGroup;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * How the controller group stands. However many viewers there are, the leader is asked at most once
 * a second. Thread-safe.
 */
public final class GroupStanding {
  private static final long REUSE_NANOS = Duration.ofSeconds(1).toNanos();

  private final Optional<ControllerGroup> group;
  private final Supplier<GroupView> view;
  private final BooleanSupplier hasQuorum;
  private final TimeSource time;
  private ControllerList last;
  private long lastNanos;

  /**
   * @param group empty for a controller that was started without peers
   * @param hasQuorum may block for a moment
   */
  public GroupStanding(
      Optional<ControllerGroup> group,
      Supplier<GroupView> view,
      BooleanSupplier hasQuorum,
      TimeSource time) {
    this.group = group;
    this.view = view;
    this.hasQuorum = hasQuorum;
    this.time = time;
  }

  /** Blocks for up to two seconds if the leader is silent. */
  public synchronized ControllerList get() {
    if (last == null || time.monotonicNanos() - lastNanos >= REUSE_NANOS) {
      boolean quorum = hasQuorum.getAsBoolean();
      last =
          group
              .map(one ->
                  of(quorum ? one.leaderStatus() : one.status(), one.id(), quorum, time.now()))
              .orElseGet(() -> alone(view.get(), quorum, time.now()));
      lastNanos = time.monotonicNanos();
    }
    return last;
  }

  /** Reads the fields that {@code baton cluster members} gets. */
  static ControllerList of(Map<String, String> status, String self, boolean quorum, Instant now) {
    List<ControllerList.Member> members = new ArrayList<>();
    while (status.containsKey("member." + members.size() + ".id")) {
      String key = "member." + members.size() + ".";
      members.add(
          new ControllerList.Member(
              status.get(key + "id"),
              field(status, key + "address").orElse(null),
              field(status, key + "lag").map(Long::valueOf).orElse(null),
              field(status, key + "heard-millis").map(Long::valueOf).orElse(null),
              field(status, key + ControlField.CONF).orElse(null)));
    }
    members.sort(Comparator.comparing(ControllerList.Member::id));
    return new ControllerList(
        now.getEpochSecond(),
        self,
        quorum,
        field(status, "leader").orElse(null),
        Long.parseLong(status.get("term")),
        Long.parseLong(status.get("committed")),
        field(status, "failover-at")
            .map(at ->
                new ControllerList.Failover(
                    Instant.parse(at).getEpochSecond(),
                    Long.parseLong(status.get("failover-millis"))))
            .orElse(null),
        members);
  }

  static ControllerList alone(GroupView view, boolean quorum, Instant now) {
    String id = MemberName.id(view.self());
    return new ControllerList(
        now.getEpochSecond(),
        id,
        quorum,
        view.leads() ? id : null,
        view.term(),
        view.committed(),
        null,
        List.of(new ControllerList.Member(id, null, 0L, 0L, null)));
  }

  private static Optional<String> field(Map<String, String> status, String name) {
    return Optional.ofNullable(status.get(name)).filter(value -> !value.isEmpty());
  }
}

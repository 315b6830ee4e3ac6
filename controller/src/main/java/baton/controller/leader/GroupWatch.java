package baton.controller.leader;

import baton.controller.clock.TimeSource;
import baton.controller.clock.Worker;
import baton.controller.command.Caller;
import baton.controller.command.Command;
import baton.controller.command.PartitionChanges;
import baton.controller.command.ReservationChanges;
import baton.controller.command.UpdatePartition;
import baton.controller.command.UpdateReservation;
import baton.controller.conf.ClusterConfigs.GroupLookup;
import baton.controller.conf.GroupMembers;
import baton.controller.conf.GroupUpdates;
import baton.controller.conf.KnownMembers;
import baton.controller.conf.NameServiceFailure;
import baton.controller.fault.Quarantine;
import baton.controller.journal.ClusterLog;
import baton.controller.model.ClusterState;
import baton.controller.model.Format;
import baton.controller.model.Partition;
import baton.controller.model.Reservation;
import baton.controller.rules.EmulatedRelease;
import baton.protocol.type.Gid;
import baton.protocol.type.Longs;
import baton.protocol.type.Uid;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Updates access when Unix group membership changes. Membership depends on the host, so only the
 * leader looks it up, every GroupUpdateTime, and commits the changes.
 */
public final class GroupWatch implements Worker {
  private static final Logger LOG = LoggerFactory.getLogger(GroupWatch.class);

  /** When it is looked again for what could not be looked up. */
  private static final Duration AGAIN = Duration.ofMinutes(1);

  /**
   * A name service that is down may say that there is no such group. Its members stay for so long.
   */
  private static final Duration BELIEVED_AFTER = Duration.ofHours(1);

  private static final Caller ROOT =
      Caller.builder().uid(Uid.ROOT).gid(Gid.of(0)).operator(true).superUser(true).build();

  private final ClusterLog log;
  private final GroupLookup lookup;
  private final Supplier<GroupUpdates> updates;
  private final LongSupplier groupsChanged;
  private final TimeSource time;
  private final Quarantine quarantine;
  private final Map<String, Long> emptySince = new HashMap<>();

  /** Lists of which the name service knew no group at the last look. */
  private final Set<String> withoutIds = new HashSet<>();

  private long lookedNanos;
  private long seenChange;

  /** Whether something could not be looked at the last time. */
  private boolean isOpen;

  /**
   * @param lookup who is in a group
   * @param groupsChanged when the host's own list of groups was last changed, as any number
   */
  public GroupWatch(
      ClusterLog log,
      GroupLookup lookup,
      Supplier<GroupUpdates> updates,
      LongSupplier groupsChanged,
      TimeSource time,
      Quarantine quarantine) {
    this.log = log;
    this.lookup = lookup;
    this.updates = updates;
    this.groupsChanged = groupsChanged;
    this.time = time;
    this.quarantine = quarantine;
    this.lookedNanos = time.monotonicNanos();
    this.seenChange = groupsChanged.getAsLong();
  }

  @Override
  public String roleName() {
    return "groups";
  }

  @Override
  public int doWork() {
    if (!log.isLeader()) {
      return 0;
    }
    GroupUpdates wanted = updates.get();
    isOpen |= log.state().partitions().values().stream().anyMatch(KnownMembers::areUnknown);
    isOpen |= log.state().reservations().values().stream().anyMatch(KnownMembers::areUnknown);
    isOpen |=
        hasGroupIds(log.state())
            && log.state().partitions().values().stream().anyMatch(this::lacksGroupIds);
    boolean isSoon = isOpen && (wanted.every().isZero() || wanted.every().compareTo(AGAIN) > 0);
    Duration pause = isSoon ? AGAIN : wanted.every();
    long now = time.monotonicNanos();
    if (pause.isZero() || now - lookedNanos < pause.toNanos()) {
      return 0;
    }
    lookedNanos = now;
    long changed = groupsChanged.getAsLong();
    if (!wanted.always() && changed == seenChange && !isOpen) {
      return 0;
    }
    seenChange = changed;
    return look();
  }

  private static boolean hasGroupIds(ClusterState state) {
    return state.facts().format().atLeast(Format.V5);
  }

  /** As after an upgrade, or a takeover of groups that scontrol has set. */
  private boolean lacksGroupIds(Partition partition) {
    return partition.allowGroups() != null
        && partition.allowGids().isEmpty()
        && !withoutIds.contains(partition.allowGroups());
  }

  private int look() {
    ClusterState seen = log.state();
    Map<String, Optional<List<Long>>> known = new HashMap<>();
    Function<String, Optional<List<Long>>> members =
        groups -> known.computeIfAbsent(groups, this::members);
    Map<String, List<Long>> ids = new HashMap<>();
    withoutIds.clear();
    int[] count = new int[1];
    boolean all =
        quarantine.each(
            "resolving the groups of partition",
            seen.partitions().values(),
            Partition::name,
            partition -> {
              if (partition.allowGroups() != null) {
                Optional<List<Long>> found = members.apply(partition.allowGroups());
                List<Long> groups = ids.computeIfAbsent(partition.allowGroups(), this::groupIds);
                count[0] += submit(changed(partition, found, groups));
              }
            });
    all &=
        quarantine.each(
            "resolving the groups of reservation",
            seen.reservations().values(),
            Reservation::name,
            reservation -> {
              if (reservation.groups() != null) {
                Optional<List<Long>> found = members.apply(reservation.groups());
                count[0] += submit(found.flatMap(users -> changed(reservation, users)));
              }
            });
    isOpen = !all || known.containsValue(Optional.<List<Long>>empty());
    return count[0];
  }

  /** Empty where the name service does not answer: who was in these groups stays there. */
  private Optional<List<Long>> members(String groups) {
    try {
      List<Long> found = lookup.members(List.of(groups.split(",", -1)));
      if (!found.isEmpty()) {
        emptySince.remove(groups);
        return Optional.of(found);
      }
      long now = time.monotonicNanos();
      long since = emptySince.computeIfAbsent(groups, first -> now);
      if (since == now) {
        LOG.warn(
            "The groups {} have no members. If they stay empty, their former members lose"
                + " access in an hour",
            groups);
      }
      return now - since < BELIEVED_AFTER.toNanos() ? Optional.empty() : Optional.of(found);
    } catch (NameServiceFailure failure) {
      LOG.warn(
          "Cannot look up the members of {}; keeping the last known members: {}",
          groups,
          failure.getMessage());
      return Optional.empty();
    }
  }

  /** None where the name service does not answer: those that were known stay. */
  private List<Long> groupIds(String groups) {
    if (!hasGroupIds(log.state())) {
      return List.of();
    }
    try {
      List<Long> found = lookup.ids(List.of(groups.split(",", -1)));
      if (found.isEmpty()) {
        withoutIds.add(groups);
      }
      return found;
    } catch (NameServiceFailure silent) {
      return List.of(); // the look-up of their members has told the log
    }
  }

  private int submit(Optional<? extends Command> command) {
    command.ifPresent(log::submit);
    return command.isPresent() ? 1 : 0;
  }

  /** Somebody may name other groups until this is committed; the first format cannot tell it. */
  private static String before(ClusterState state, String groups) {
    return state.facts().format().atLeast(Format.V2) ? groups : null;
  }

  /** Looking up took a while: what is for other groups by now is left as it is. */
  private Optional<UpdatePartition> changed(
      Partition seen, Optional<List<Long>> found, List<Long> ids) {
    ClusterState state = log.state();
    Partition known = state.partitions().get(seen.name()).orElse(seen);
    Longs groups = ids.isEmpty() ? known.allowGids() : Longs.copyOf(ids);
    Longs users =
        found
            .map(members -> GroupMembers.ofPartition(members, state.config().slurmUserUid()))
            .orElse(known.allowUids());
    return state
        .partitions()
        .get(seen.name())
        .filter(now -> seen.allowGroups().equals(now.allowGroups()))
        .filter(now -> !users.equals(now.allowUids()) || !groups.equals(now.allowGids()))
        .map(now ->
            UpdatePartition.builder()
                .time(log.now())
                .caller(ROOT)
                .changes(
                    PartitionChanges.builder()
                        .name(now.name())
                        .allowGroups(now.allowGroups())
                        .allowUids(users)
                        .allowGids(groups)
                        .groupsBefore(before(state, now.allowGroups()))
                        .build())
                .build());
  }

  private Optional<UpdateReservation> changed(Reservation seen, List<Long> found) {
    ClusterState state = log.state();
    Longs users =
        GroupMembers.ofReservation(
            found, state.config().slurmUserUid(), EmulatedRelease.of(state.config()));
    return state
        .reservations()
        .get(seen.name())
        .filter(now -> seen.groups().equals(now.groups()))
        .filter(now -> !users.equals(now.memberIds()))
        .map(now ->
            UpdateReservation.builder()
                .time(log.now())
                .caller(ROOT)
                .changes(
                    ReservationChanges.builder()
                        .name(now.name().value())
                        .groups(now.groups())
                        .memberIds(users)
                        .groupsBefore(before(state, now.groups()))
                        .build())
                .build());
  }
}

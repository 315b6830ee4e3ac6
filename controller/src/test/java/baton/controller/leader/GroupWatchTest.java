package baton.controller.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.command.Caller;
import baton.controller.command.Configure;
import baton.controller.command.PartitionChanges;
import baton.controller.command.ReservationChanges;
import baton.controller.command.UpdatePartition;
import baton.controller.command.UpdateReservation;
import baton.controller.conf.ClusterConfigs.GroupLookup;
import baton.controller.conf.GroupUpdates;
import baton.controller.conf.NameServiceFailure;
import baton.controller.dispatch.HandTime;
import baton.controller.dispatch.LocalLog;
import baton.controller.fault.Quarantine;
import baton.controller.fault.RecordingFaultHandler;
import baton.controller.model.ClusterConfig;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.Reservation;
import baton.protocol.type.Gid;
import baton.protocol.type.Longs;
import baton.protocol.type.Uid;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Who came into a Unix group may use what is for it, and who left it may not. */
final class GroupWatchTest {
  private static final PartitionName OPEN = PartitionName.of("open");
  private static final PartitionName CHEMISTS = PartitionName.of("chemists");
  private static final long SLURM = 64030;

  private final HandTime time = new HandTime();
  private final LocalLog log = new LocalLog(time);
  private final Map<String, List<Long>> groups = new HashMap<>();
  private GroupUpdates updates = new GroupUpdates(Duration.ofMinutes(10), true);
  private long groupsChanged;
  private List<Long> groupIds = List.of(500L);
  private int lookUps;
  private boolean isSilent;
  private String odd = "";
  private final Quarantine quarantine =
      new Quarantine(new RecordingFaultHandler(), time::monotonicNanos);
  private GroupWatch watch;

  @BeforeEach
  void configure() {
    NodeName node = NodeName.of("n1");
    Partition open = Partition.builder().name(OPEN).members(List.of(node)).build();
    ClusterConfig config =
        ClusterConfig.builder()
            .clusterName("test")
            .release("24.11")
            .slurmUserUid(Uid.of(SLURM))
            .nodes(List.of(NodeDefinition.builder().name(node).cpus(4).build()))
            .partitions(
                List.of(
                    open,
                    open.toBuilder()
                        .name(CHEMISTS)
                        .allowGroups("chem,phys")
                        .allowUids(Longs.of(0, 7, SLURM))
                        .allowGids(Longs.of(500))
                        .build()))
            .build();
    log.apply(Configure.builder().time(time.now()).config(config).start(true).build());
    groups.put("chem", List.of(7L));
    watch =
        new GroupWatch(log, new Directory(), () -> updates, () -> groupsChanged, time, quarantine);
  }

  private final class Directory implements GroupLookup {
    @Override
    public List<Long> members(List<String> names) {
      return GroupWatchTest.this.members(names);
    }

    @Override
    public List<Long> ids(List<String> names) {
      return groupIds;
    }
  }

  private List<Long> members(List<String> names) {
    lookUps++;
    if (isSilent) {
      throw new NameServiceFailure("planted");
    }
    if (names.contains(odd)) {
      throw new IllegalStateException("planted");
    }
    return names.stream()
        .flatMap(name -> groups.getOrDefault(name, List.of()).stream())
        .sorted()
        .toList();
  }

  private Longs allowed() {
    return log.state().partitions().require(CHEMISTS).allowUids();
  }

  private void later(Duration duration) {
    time.pass(duration);
    watch.doWork();
  }

  @Test
  void aChangeCountsFromTheNextGroupUpdateTimeOn() {
    groups.put("phys", List.of(3L));
    later(Duration.ofMinutes(9));
    assertEquals(Longs.of(0, 7, SLURM), allowed());
    later(Duration.ofMinutes(1));
    assertEquals(Longs.of(0, 3, 7, SLURM), allowed());
    groups.remove("chem");
    later(Duration.ofMinutes(10));
    assertEquals(Longs.of(0, 3, SLURM), allowed());
    assertEquals("chem,phys", log.state().partitions().require(CHEMISTS).allowGroups());
    assertEquals(Longs.EMPTY, log.state().partitions().require(OPEN).allowUids());
  }

  /** The groups that scontrol named in the meantime are not taken back. */
  @Test
  void aChangeForGroupsThatThePartitionHasNoMoreIsNone() {
    groups.put("phys", List.of(3L));
    later(Duration.ofMinutes(10));
    assertEquals(Longs.of(0, 3, 7, SLURM), allowed());
    UpdatePartition late = (UpdatePartition) log.commands().getLast();
    PartitionChanges others =
        PartitionChanges.builder().name(CHEMISTS).allowGroups("bio").allowUids(Longs.of(9)).build();
    log.apply(late.toBuilder().changes(others).build());
    log.apply(late);
    assertEquals(Longs.of(9), allowed());
    assertEquals("bio", log.state().partitions().require(CHEMISTS).allowGroups());
  }

  @Test
  void aGroupThatCannotBeLookedUpKeepsNoOtherFromBeing() {
    Partition other =
        log.state().partitions().require(CHEMISTS).toBuilder()
            .name(PartitionName.of("biologists"))
            .allowGroups("bio")
            .build();
    log.show(state -> state.with(other));
    odd = "bio";
    groups.put("chem", List.of(7L, 8L));
    later(Duration.ofMinutes(11));
    assertEquals(Longs.of(0, 7, 8, SLURM), allowed());
    assertEquals(Map.of("resolving the groups of partition", 1), quarantine.counts());
  }

  @Test
  void whoIsInAGroupStaysWhileTheNameServiceIsSilent() {
    isSilent = true;
    groups.remove("chem");
    later(Duration.ofMinutes(10));
    assertEquals(Longs.of(0, 7, SLURM), allowed());
    assertEquals(Map.of(), quarantine.counts(), "it is no bug");
    isSilent = false;
    groups.put("phys", List.of(3L));
    later(Duration.ofMinutes(1));
    assertEquals(Longs.of(0, 3, SLURM), allowed());
  }

  /** So says getent where sssd is stopped. */
  @Test
  void whoIsInAGroupThatIsGoneStaysForAnHour() {
    groups.remove("chem");
    later(Duration.ofMinutes(10));
    assertEquals(Longs.of(0, 7, SLURM), allowed());
    later(Duration.ofMinutes(59));
    assertEquals(Longs.of(0, 7, SLURM), allowed());
    later(Duration.ofMinutes(1));
    assertEquals(Longs.of(0, SLURM), allowed());
  }

  /** As after a start while the name service did not answer. */
  @Test
  void whoIsInAGroupIsLookedUpSoonWhereNobodyIsKnown() {
    Partition unknown =
        log.state().partitions().require(CHEMISTS).toBuilder().allowUids(Longs.EMPTY).build();
    ClusterConfig config = log.state().config().toBuilder().partitions(List.of(unknown)).build();
    log.apply(Configure.builder().time(time.now()).config(config).build());
    assertEquals(Longs.EMPTY, allowed());
    later(Duration.ofMinutes(1));
    assertEquals(Longs.of(0, 7, SLURM), allowed());
  }

  @Test
  void whatHasNotChangedIsNotWritten() {
    int before = log.commands().size();
    later(Duration.ofMinutes(10));
    assertEquals(1, lookUps);
    assertEquals(before, log.commands().size());
  }

  @Test
  void aReservationFollowsItsGroupToo() {
    reserve(Longs.of(0, 7, SLURM));
    groups.put("chem", List.of(7L, 8L));
    later(Duration.ofMinutes(10));
    assertEquals(Longs.of(0, 7, 8, SLURM), reserved());
  }

  /** As after a takeover while the name service was away. */
  @Test
  void aReservationWithoutMembersIsLookedUpAlsoWithoutGroupUpdateTime() {
    updates = new GroupUpdates(Duration.ZERO, false);
    reserve(Longs.of(7));
    Reservation made = log.state().reservations().values().iterator().next();
    log.show(state -> state.with(made.toBuilder().memberIds(Longs.EMPTY).build()));
    later(Duration.ofMinutes(1));
    log.show(state -> state);
    assertEquals(Longs.of(0, 7, SLURM), reserved());
  }

  private Longs reserved() {
    return log.state().reservations().values().iterator().next().memberIds();
  }

  private void reserve(Longs members) {
    Caller root = Caller.builder().uid(Uid.ROOT).gid(Gid.of(0)).operator(true).build();
    ReservationChanges made =
        ReservationChanges.builder()
            .name("exam")
            .start(time.now())
            .durationMinutes(60)
            .nodes("n1")
            .groups("chem")
            .memberIds(members)
            .build();
    log.apply(
        UpdateReservation.builder()
            .time(time.now())
            .caller(root)
            .create(true)
            .changes(made)
            .build());
  }

  @Test
  void withoutForceOnlyAChangeOfTheFileCounts() {
    updates = new GroupUpdates(Duration.ofMinutes(10), false);
    groups.put("chem", List.of(7L, 8L));
    later(Duration.ofMinutes(10));
    assertEquals(Longs.of(0, 7, SLURM), allowed());
    groupsChanged++;
    later(Duration.ofMinutes(10));
    assertEquals(Longs.of(0, 7, 8, SLURM), allowed());
  }

  @Test
  void onlyTheLeaderLooksAndNeverIfTheTimeIsZero() {
    groups.put("chem", List.of());
    log.lead(false);
    later(Duration.ofMinutes(10));
    log.lead(true);
    updates = new GroupUpdates(Duration.ZERO, true);
    later(Duration.ofDays(1));
    assertEquals(0, lookUps);
  }

  @Test
  void theIdsOfGroupsAreFollowedAndOutliveAnOutage() {
    groupIds = List.of(500L, 600L);
    later(Duration.ofMinutes(10));
    assertEquals(Longs.of(500, 600), log.state().partitions().require(CHEMISTS).allowGids());
    groupIds = List.of();
    later(Duration.ofMinutes(10));
    assertEquals(Longs.of(500, 600), log.state().partitions().require(CHEMISTS).allowGids());
  }

  @Test
  void groupsWithoutIdsAreAskedForOnceAndThenAsAllOthers() {
    PartitionChanges other =
        PartitionChanges.builder().name(CHEMISTS).allowGroups("chem").allowUids(allowed()).build();
    log.apply(
        UpdatePartition.builder().time(time.now()).caller(Fixture.ROOT).changes(other).build());
    groupIds = List.of();
    later(Duration.ofMinutes(1));
    later(Duration.ofMinutes(1));
    assertEquals(1, lookUps);
  }
}

package baton.shadow.forecast;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.StateMachine;
import baton.controller.apply.change.Reply;
import baton.controller.command.AccountingChanged;
import baton.controller.command.Caller;
import baton.controller.command.Command;
import baton.controller.command.Configure;
import baton.controller.command.NodeRegistered;
import baton.controller.command.SubmitHetJob;
import baton.controller.command.SubmitJob;
import baton.controller.model.Association;
import baton.controller.model.BlobId;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.Format;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.NodeRegistration;
import baton.controller.model.NodeState;
import baton.controller.model.Parameter;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.Reservation;
import baton.controller.model.ReservationName;
import baton.controller.model.TresKind;
import baton.controller.model.accounting.AssociationId;
import baton.controller.model.accounting.TresAmounts;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.flag.ReservationFlag;
import baton.controller.scheduler.Budget;
import baton.controller.scheduler.Scheduler;
import baton.protocol.type.Gid;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import baton.protocol.type.Uid;
import java.time.Duration;
import java.time.Instant;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What becomes of jobs on a node of two cores. */
final class ForecastTest {
  private static final Instant NOW = Instant.ofEpochSecond(1_700_000_000);
  private static final NodeName NODE = NodeName.of("n1");

  private ClusterState state;

  @BeforeEach
  void configure() {
    ClusterState empty = ClusterState.empty();
    state = empty.with(empty.facts().toBuilder().format(Format.newest()).build());
    Partition partition =
        Partition.builder()
            .name(PartitionName.of("main"))
            .members(List.of(NODE))
            .nodes("n1")
            .flags(1)
            .build();
    NodeDefinition node =
        NodeDefinition.builder().name(NODE).cpus(2).coresPerSocket(2).realMemoryMiB(1000).build();
    carryOut(
        Configure.builder()
            .time(NOW)
            .start(true)
            .config(
                ClusterConfig.builder()
                    .clusterName("one")
                    .nodes(List.of(node))
                    .partitions(List.of(partition))
                    .selectTypeParameters(0x14)
                    .build())
            .build());
    carryOut(
        NodeRegistered.builder()
            .time(NOW)
            .registration(
                NodeRegistration.builder()
                    .node(NODE)
                    .cpus(2)
                    .sockets(1)
                    .coresPerSocket(2)
                    .threadsPerCore(1)
                    .realMemoryMiB(1000)
                    .build())
            .build());
  }

  private Reply carryOut(Command command) {
    var outcome = StateMachine.apply(state, command);
    state = outcome.next();
    return outcome.reply();
  }

  private JobId submit(JobRequest.Builder request) {
    Reply reply =
        carryOut(
            SubmitJob.builder()
                .time(NOW)
                .caller(Caller.builder().uid(Uid.of(2001)).gid(Gid.of(2001)).build())
                .request(request.build())
                .build());
    return ((Reply.JobAccepted) reply).jobId();
  }

  private static JobRequest.Builder job() {
    return JobRequest.builder()
        .name("job")
        .userId(Uid.of(2001))
        .groupId(Gid.of(2001))
        .userName("alice")
        .batch(true)
        .script(BlobId.of("00"))
        .minCpus(2)
        .memoryMiB(100)
        .timeLimitMinutes(60);
  }

  private Forecast.Outlook look() {
    return Forecast.of(state, NOW, Budget::unlimited);
  }

  /** A slurmctld that was just started has saved its nodes before they registered. */
  @Test
  void nodesThatWereNotHeardYetWillBe() {
    submit(job());
    state =
        state.with(
            state.nodes().require(NODE).toBuilder()
                .baseState(NodeState.UNKNOWN)
                .flags(NodeFlag.NO_RESPOND.bit())
                .build());
    assertEquals(Map.of(), look().strange());
    assertEquals(1, look().started());
  }

  @Test
  void jobsStartOneAfterTheOther() {
    submit(job());
    JobId second = submit(job());
    submit(job().dependency("afterok:" + second));
    Forecast.Outlook outlook = look();
    assertEquals(Map.of(), outlook.strange());
    assertEquals(3, outlook.started());
    assertTrue(outlook.whole());
    assertTrue(outlook.until().isAfter(NOW.plus(Duration.ofHours(3).minusSeconds(1))));
  }

  /** slurmctld has planned the second job for when the first is over, and the third at once. */
  @Test
  void whatSlurmctldHasPlannedIsCompared() {
    JobId first = submit(job());
    JobId second = submit(job());
    JobId third = submit(job());
    plan(second, NOW.plus(Duration.ofHours(1)));
    plan(third, NOW);
    List<Forecast.Planned> planned = look().planned();
    assertEquals(List.of(second, third), planned.stream().map(Forecast.Planned::job).toList());
    assertEquals(List.of(0, 1), planned.stream().map(one -> one.compare(NOW)).toList());
    assertTrue(look().strange().isEmpty(), first::toString);
  }

  /** slurmctld had not looked at it yet, for its dependency. */
  @Test
  void aJobThatAPartitionsLimitKeepsWaitingIsNamed() {
    JobId first = submit(job());
    JobId second = submit(job().timeLimitMinutes(600).dependency("afterok:" + first));
    Partition main = state.partitions().require(PartitionName.of("main"));
    state = state.with(main.toBuilder().maxTimeMinutes(120).build());
    assertEquals(Map.of(JobReason.PARTITION_TIME_LIMIT, List.of(second)), look().left());
  }

  private void plan(JobId id, Instant start) {
    state = state.with(state.jobs().require(id).toBuilder().expectedStart(start).build());
  }

  private void reserve(String users) {
    state =
        state.with(
            Reservation.builder()
                .name(ReservationName.of("course"))
                .id(1)
                .start(NOW.plusSeconds(600))
                .end(NOW.plusSeconds(20_000))
                .nodes(List.of(NODE))
                .users(users)
                .build());
  }

  /** A job in a reservation for alice, as an import has named its owner. */
  private JobId reservedFor(String owner) {
    reserve("alice");
    JobId id = submit(job().reservation("course"));
    assertEquals(Map.of(), look().strange());
    Job job = state.jobs().require(id);
    state =
        state.with(
            job.toBuilder()
                .reason(JobReason.RESERVATION)
                .request(job.request().toBuilder().userName(owner).build())
                .build());
    return id;
  }

  @Test
  void aJobThatIsNotLetIntoItsReservationIsFound() {
    JobId id = reservedFor("bob");
    assertEquals(List.of(id), List.copyOf(look().strange().keySet()), () -> "" + look());
  }

  /** As after a takeover while the name service was away. */
  @Test
  void aJobWhoseOwnerHasNoNameStartsInItsReservation() {
    reservedFor(null);
    assertEquals(Map.of(), look().strange());
    assertEquals(1, look().started());
  }

  /** The rehearsal failed on a healthy cluster. */
  @Test
  void aJobThatWaitsForAFailureIsNotStrange() {
    JobId first = submit(job());
    int killed = 1; // --kill-on-invalid-dep=yes
    JobId repair = submit(job().dependency("afternotok:" + first).bitFlags(killed));
    submit(job().dependency("afterok:" + repair).bitFlags(killed));
    assertEquals(Map.of(), look().strange());
  }

  @Test
  void aJobThatNeedsADrainedNodeIsNotBatonsFault() {
    JobId id = submit(job());
    state = state.with(state.nodes().require(NODE).toBuilder().flags(NodeFlag.DRAIN.bit()).build());
    Forecast.Outlook outlook = Forecast.of(state, NOW, Budget::unlimited);
    assertEquals(Map.of(), outlook.strange());
    assertEquals(Map.of(JobReason.NODE_NOT_AVAILABLE, List.of(id)), outlook.left());
  }

  @Test
  void aSuspendedJobMayKeepTheMemoryThatAnotherNeeds() {
    JobId first = submit(job().memoryMiB(900));
    carryOut(Scheduler.plan(state, NOW, Budget.unlimited()).toCommand(NOW));
    state =
        state.with(
            state.jobs().require(first).toBuilder()
                .state(JobState.SUSPENDED)
                .suspendTime(NOW)
                .build());
    submit(job().memoryMiB(900));
    assertEquals(Map.of(), Forecast.of(state, NOW, Budget::unlimited).strange());
  }

  @Test
  void aJobWithoutATimeLimitMayKeepALicence() {
    Parameter licences = Parameter.builder().name("Licenses").value("mat:1").build();
    state =
        state.toBuilder()
            .config(state.config().toBuilder().parameters(List.of(licences)).build())
            .build();
    for (int i = 0; i < 4; i++) {
      submit(job().minCpus(1).licenses("mat:1").timeLimitMinutes(NoVal.INFINITE));
    }
    Forecast.Outlook outlook = Forecast.of(state, NOW, Budget::unlimited);
    assertEquals(Map.of(), outlook.strange());
    assertEquals(Set.of(JobReason.LICENSES), outlook.left().keySet());
  }

  @Test
  void slurmctldsPlanIsComparedOnlyUpToAWaitingArray() {
    List<JobId> ids = List.of(submit(job()), submit(job().arrayIndexes("1-30")), submit(job()));
    for (JobId id : ids) {
      state =
          state.with(
              state.jobs().require(id).toBuilder()
                  .expectedStart(NOW.plusSeconds(600 * id.value()))
                  .build());
    }
    assertEquals(ids.subList(0, 1), look().planned().stream().map(Forecast.Planned::job).toList());
  }

  @Test
  void aQueueMayHoldMoreThanItsAccountCanPayFor() {
    Parameter slurmdbd =
        Parameter.builder()
            .name("AccountingStorageType")
            .value("accounting_storage/slurmdbd")
            .build();
    int safeLimits = 0x13;
    state =
        state.toBuilder()
            .config(
                state.config().toBuilder()
                    .parameters(List.of(slurmdbd))
                    .priorityType("priority/multifactor")
                    .accountingStorageEnforce(safeLimits)
                    .build())
            .build();
    Association root = Association.builder().id(AssociationId.of(1)).account("root").build();
    Association hers =
        root.toBuilder()
            .id(AssociationId.of(2))
            .parentId(root.id())
            .user("alice")
            .userId(Uid.of(2001))
            .isDefault(true)
            .groupTresMinutes(TresAmounts.of("1=150"))
            .build();
    carryOut(
        AccountingChanged.builder()
            .time(NOW)
            .tres(List.of(TresKind.builder().id(1).type("cpu").build()))
            .associations(List.of(root, hers))
            .build());
    submit(job());
    JobId second = submit(job());
    Forecast.Outlook outlook = look();
    assertEquals(Map.of(), outlook.strange());
    assertEquals(List.of(List.of(second)), List.copyOf(outlook.left().values()));

    Association poorer = hers.toBuilder().groupTresMinutes(TresAmounts.of("1=10")).build();
    carryOut(AccountingChanged.builder().time(NOW).associations(List.of(root, poorer)).build());
    plan(second, NOW.plusSeconds(600));
    assertEquals(0, look().started());
    assertEquals(Map.of(), look().strange(), "slurmctld checks that limit only at the start");
  }

  @Test
  void aDailyReservationComesAgain() {
    JobId tooLong = submit(job().timeLimitMinutes(3000));
    reserve("alice");
    state =
        state.with(
            state.reservations().values().iterator().next().toBuilder()
                .flags(ReservationFlag.DAILY.bit())
                .build());
    for (int i = 0; i < 10; i++) {
      submit(job().reservation("course"));
    }
    Forecast.Outlook outlook = look();
    assertEquals(Map.of(), outlook.strange());
    assertEquals(10, outlook.started());
    assertEquals(List.of(List.of(tooLong)), List.copyOf(outlook.left().values()));
  }

  @Test
  void aMaintenanceMayHaveNoEnd() {
    JobId id = submit(job());
    reserve("root");
    state =
        state.with(
            state.reservations().values().iterator().next().toBuilder()
                .end(NOW.plus(Duration.ofDays(367)))
                .build());
    assertEquals(List.of(List.of(id)), List.copyOf(look().left().values()));
  }

  @Test
  void componentsEndWithTheScriptOfTheirLeader() {
    NodeDefinition first = state.config().nodes().get(0);
    NodeDefinition second = first.toBuilder().name(NodeName.of("n2")).build();
    Partition both =
        state.config().partitions().get(0).toBuilder()
            .nodes("n[1-2]")
            .members(List.of(NODE, second.name()))
            .build();
    carryOut(
        Configure.builder()
            .time(NOW)
            .config(
                state.config().toBuilder()
                    .nodes(List.of(first, second))
                    .partitions(List.of(both))
                    .build())
            .build());
    SubmitJob.Builder part =
        SubmitJob.builder()
            .time(NOW)
            .caller(Caller.builder().uid(Uid.of(2001)).gid(Gid.of(2001)).build());
    carryOut(
        SubmitHetJob.builder()
            .time(NOW)
            .components(
                List.of(
                    part.request(job().timeLimitMinutes(5).build()).build(),
                    part.request(job().build()).build()))
            .build());
    Forecast.Outlook outlook = look();
    assertEquals(2, outlook.started());
    assertEquals(Map.of(), outlook.strange());

    List.copyOf(state.jobs().keys()).forEach(id -> plan(id, NOW.plusSeconds(600)));
    Iterator<Budget> budgets = List.of(() -> false, Budget.unlimited()).iterator();
    assertEquals(2, state.pendingJobs().size());
    assertEquals(Map.of(), Forecast.of(state, NOW, budgets::next).strange(), "while they wait");
  }

  @Test
  void aJobMayBeLongerThanItsReservation() {
    reserve("alice");
    submit(job().reservation("course").timeLimitMinutes(3000));
    assertEquals(Map.of(), look().strange());
  }

  @Test
  void aJobThatFitsNoNodeIsFoundBehindOneWithoutATimeLimit() {
    submit(job().timeLimitMinutes(NoVal.INFINITE));
    JobId id = submit(job());
    Job job = state.jobs().require(id);
    state =
        state.with(job.toBuilder().request(job.request().toBuilder().minCpus(99).build()).build());
    assertEquals(Map.of(), look().strange(), "slurmctld has not examined it either");
    plan(id, NOW.plusSeconds(600));
    assertEquals(Set.of(id), look().strange().keySet());
    Iterator<Budget> budgets = List.of(() -> false, Budget.unlimited()).iterator();
    assertEquals(Set.of(id), Forecast.of(state, NOW, budgets::next).strange().keySet());
  }

  @Test
  void aJobMayBeWiderThanItsReservation() {
    JobId id = reservedFor("alice");
    Job job = state.jobs().require(id);
    state =
        state.with(job.toBuilder().request(job.request().toBuilder().minCpus(99).build()).build());
    assertEquals(Map.of(), look().strange());
    assertEquals(List.of(List.of(id)), List.copyOf(look().left().values()));
  }

  @Test
  void aJobBehindOneThatItsReservationCutsShortIsListed() {
    reserve("alice");
    JobId first = submit(job().reservation("course").timeLimitMinutes(3000));
    int killed = 1; // --kill-on-invalid-dep=yes
    JobId second = submit(job().dependency("afterok:" + first).bitFlags(killed));
    assertEquals(Map.of(), look().strange());
    assertEquals(1, look().started());
    assertEquals(Map.of(JobReason.DEPENDENCY_NEVER_SATISFIED, List.of(second)), look().left());
  }

  @Test
  void aJobThatWouldMissItsDeadlineIsListed() {
    submit(job());
    JobId late = submit(job().deadline(NOW.plusSeconds(4000)));
    assertEquals(List.of(List.of(late)), List.copyOf(look().left().values()));
  }
}

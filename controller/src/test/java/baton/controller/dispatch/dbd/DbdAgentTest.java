package baton.controller.dispatch.dbd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import baton.controller.apply.Fixture;
import baton.controller.apply.change.Reply;
import baton.controller.command.AccountingChanged;
import baton.controller.command.BatchScriptCompleted;
import baton.controller.command.Configure;
import baton.controller.command.DbdAnswered;
import baton.controller.command.LaunchesSending;
import baton.controller.command.NodeRegistered;
import baton.controller.command.ReservationChanges;
import baton.controller.command.SignalJob;
import baton.controller.command.SubmitJob;
import baton.controller.conf.NameServiceFailure;
import baton.controller.dispatch.HandTime;
import baton.controller.dispatch.LocalLog;
import baton.controller.fault.Quarantine;
import baton.controller.fault.RecordingFaultHandler;
import baton.controller.journal.JobText;
import baton.controller.journal.WorkerContext;
import baton.controller.model.Association;
import baton.controller.model.ClusterConfig;
import baton.controller.model.CoordinatedAccount;
import baton.controller.model.DbdMessage;
import baton.controller.model.Effect;
import baton.controller.model.EffectId;
import baton.controller.model.NodeName;
import baton.controller.model.NodeRegistration;
import baton.controller.model.Parameter;
import baton.controller.model.Qos;
import baton.controller.model.TresKind;
import baton.controller.model.accounting.AssociationId;
import baton.controller.model.accounting.DbdMessageId;
import baton.controller.model.accounting.QosId;
import baton.controller.model.flag.JobFlag;
import baton.controller.model.flag.QosFlag;
import baton.controller.rules.AccountingSettings;
import baton.controller.scheduler.Budget;
import baton.controller.scheduler.Scheduler;
import baton.protocol.message.AccountedJob;
import baton.protocol.message.AccountingUpdate;
import baton.protocol.message.AssociationRecord;
import baton.protocol.message.CoordinatorRecord;
import baton.protocol.message.DbdJobComplete;
import baton.protocol.message.DbdJobHeavy;
import baton.protocol.message.DbdJobList;
import baton.protocol.message.DbdJobStart;
import baton.protocol.message.DbdStepStart;
import baton.protocol.message.MessageType;
import baton.protocol.message.QosRecord;
import baton.protocol.message.TresRecord;
import baton.protocol.message.UserDetail;
import baton.protocol.message.UserRecord;
import baton.protocol.net.frame.Message;
import baton.protocol.net.frame.PersistentMessage;
import baton.protocol.type.Bytes;
import baton.protocol.type.JobId;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What slurmdbd hears of a controller that leads, whatever breaks between them. */
class DbdAgentTest {
  private static final long SLURM_ERROR = 0xffffffffL;
  private static final long DATABASE_IS_AWAY = 7000;

  private final HandTime time = new HandTime();
  private final LocalLog log = new LocalLog(time);
  private final FakeSlurmdbd slurmdbd = new FakeSlurmdbd();
  private final RecordingFaultHandler faults = new RecordingFaultHandler();
  private final Quarantine quarantine = new Quarantine(faults, time::monotonicNanos);
  private boolean stopped;
  private boolean isSilent;
  private Executor background = Runnable::run;
  private final DbdAgent agent =
      new DbdAgent(
          new WorkerContext(log, time, quarantine),
          slurmdbd,
          this::uid,
          () -> 6817,
          () -> stopped = true,
          read -> background.execute(read));

  private OptionalLong uid(String name) {
    if (isSilent) {
      throw new NameServiceFailure("planted");
    }
    if (name.equals("nobody")) {
      throw new IllegalStateException("planted");
    }
    return OptionalLong.of(2001);
  }

  @BeforeEach
  void configure() {
    Configure.Builder configure = Configure.builder().time(time.now()).start(true);
    log.apply(configure.config(Fixture.withNodes(2).accounted().state().config()).build());
  }

  private JobId submit() {
    Reply reply =
        log.apply(
            SubmitJob.builder()
                .time(time.now())
                .caller(Fixture.ALICE)
                .request(Fixture.batch().build())
                .build());
    return ((Reply.JobAccepted) reply).jobId();
  }

  private void cancel(JobId job) {
    log.apply(SignalJob.builder().time(time.now()).caller(Fixture.ALICE).jobId(job).build());
  }

  private void work() {
    time.pass(Duration.ofSeconds(11));
    while (agent.doWork() > 0) {
      assertTrue(slurmdbd.told.size() < 1000, "it comes to an end");
    }
  }

  @Test
  void registersReadsAndThenTellsInOrder() {
    JobId job = submit();
    cancel(job);
    work();
    assertEquals(MessageType.DBD_REGISTER_CTLD, slurmdbd.told.get(0).type());
    assertEquals(
        List.of(MessageType.DBD_JOB_START, MessageType.DBD_JOB_COMPLETE), slurmdbd.records());
    assertTrue(log.state().dbdMessages().isEmpty());
    assertEquals(101, log.state().jobs().require(job).databaseIndex());
  }

  @Test
  void waitsForSlurmdbdAndLosesNothing() {
    slurmdbd.isAway = true;
    submit();
    work();
    submit();
    assertEquals(2, log.state().dbdMessages().size());
    slurmdbd.isAway = false;
    work();
    assertEquals(List.of(JobId.of(1), JobId.of(2)), started());
  }

  /** Where that is asked for, no record is given up, and the controller ends. */
  @Test
  void endsRatherThanForgets() {
    Parameter exit =
        Parameter.builder().name("SlurmctldParameters").value("max_dbd_msg_action=exit").build();
    ClusterConfig config = log.state().config();
    List<Parameter> parameters = new ArrayList<>(config.parameters());
    parameters.add(exit);
    parameters.add(Parameter.builder().name("MaxDBDMsgs").value("10000").build());
    log.apply(
        Configure.builder()
            .time(time.now())
            .config(config.toBuilder().parameters(parameters).maxJobCount(20_000).build())
            .build());
    slurmdbd.isAway = true;
    submit();
    work();
    assertFalse(stopped);
    long most = AccountingSettings.mostMessages(log.state());
    while (log.state().dbdMessages().size() <= most) {
      submit();
    }
    work();
    assertTrue(stopped);
    assertEquals(0, log.state().facts().dbdMessagesDropped());
  }

  private List<JobId> started() {
    return slurmdbd.told.stream()
        .map(Message::body)
        .filter(DbdJobStart.class::isInstance)
        .map(body -> ((DbdJobStart) body).jobId())
        .toList();
  }

  @Test
  void repeatsFromTheFirstMessageWithoutAnAnswer() {
    submit();
    submit();
    slurmdbd.breaksAfter = MessageType.DBD_JOB_START;
    work();
    work();
    assertEquals(List.of(JobId.of(1), JobId.of(1), JobId.of(2)), started());
    assertTrue(log.state().dbdMessages().isEmpty());
  }

  /** slurmdbd exits if it gets one while its database connection is closed. */
  @Test
  void aReservationWaitsUntilSlurmdbdReachesItsDatabase() {
    slurmdbd.associations.add(AssociationRecord.builder().id(7).account("physics").build());
    // until the second registration is over, which reads all lists
    for (int i = 0; i < 3; i++) {
      work();
    }
    slurmdbd.refused.put(MessageType.DBD_GET_TRES, DATABASE_IS_AWAY);
    submit();
    ReservationChanges changes =
        ReservationChanges.builder()
            .name("r")
            .users("root")
            .nodes("n2")
            .start(time.now())
            .durationMinutes(60)
            .build();
    log.apply(Fixture.creation(time.now(), changes));
    submit();
    for (int i = 0; i < 10; i++) {
      work();
    }
    assertEquals(List.of(MessageType.DBD_JOB_START), slurmdbd.records());

    slurmdbd.refused.clear();
    work();
    assertEquals(
        List.of(MessageType.DBD_JOB_START, MessageType.DBD_ADD_RESV, MessageType.DBD_JOB_START),
        slurmdbd.records());
  }

  @Test
  void whatIsRefusedHoldsUpNobody() {
    JobId first = submit();
    cancel(first);
    slurmdbd.refused.put(MessageType.DBD_JOB_COMPLETE, SLURM_ERROR);
    JobId second = submit();
    for (int i = 0; i < 10; i++) {
      work();
    }
    assertEquals(1, log.state().facts().dbdMessagesRefused());
    assertTrue(log.state().dbdMessages().isEmpty());
    assertTrue(started().contains(second));
  }

  @Test
  void severalRefusedJobsInARowHoldUpNobody() {
    slurmdbd.refusedJobs.addAll(List.of(submit(), submit(), submit()));
    submit();
    for (int i = 0; i < 30; i++) {
      work();
    }
    assertEquals(3, log.state().facts().dbdMessagesRefused());
    assertTrue(log.state().dbdMessages().isEmpty());
  }

  /** slurmctld keeps all until a database that is read-only for a while takes it. */
  @Test
  void whatADatabaseCannotWriteWaitsForIt() {
    cancel(submit());
    submit();
    long error = SLURM_ERROR;
    slurmdbd.refused.putAll(
        Map.of(MessageType.DBD_JOB_START, error, MessageType.DBD_JOB_COMPLETE, error));
    int waiting = log.state().dbdMessages().size();
    for (int i = 0; i < 20; i++) {
      work();
    }
    assertEquals(waiting, log.state().dbdMessages().size());
    slurmdbd.refused.clear();
    slurmdbd.told.clear();
    work();
    assertEquals(List.of(JobId.of(1), JobId.of(2)), started());
    assertTrue(log.state().dbdMessages().isEmpty());
    assertEquals(0, log.state().facts().dbdMessagesRefused());
  }

  @Test
  void stepsWaitWhileOnlyTheirTableIsFull() {
    registerNode();
    startScript();
    startScript();
    slurmdbd.refused.put(MessageType.DBD_STEP_START, SLURM_ERROR);
    for (int i = 0; i < 20; i++) {
      work();
    }
    assertEquals(0, log.state().facts().dbdMessagesRefused());
    slurmdbd.refused.clear();
    slurmdbd.told.clear();
    work();
    assertEquals(2, timesTold(MessageType.DBD_STEP_START));
  }

  @Test
  void aStepThatIsTooLargeIsStoredWithoutItsCommandLine() {
    registerNode();
    submit();
    DbdStepStart step =
        DbdStepStart.builder().name("large").submitLine(FakeSlurmdbd.NO_ROOM).build();
    DbdMessage first = log.state().dbdMessages().values().iterator().next();
    DbdMessage large = packed(first.id(), MessageType.DBD_STEP_START, step);
    log.show(state -> state.dbdMessages().contains(first.id()) ? state.with(large) : state);
    startScript();
    for (int i = 0; i < 10; i++) {
      work();
    }
    assertTrue(log.state().dbdMessages().isEmpty());
    assertEquals(0, log.state().facts().dbdMessagesRefused());
    assertTrue(
        slurmdbd.told.stream()
            .anyMatch(told ->
                told.body() instanceof DbdStepStart one
                    && "large".equals(one.name())
                    && one.submitLine() == null));
  }

  @Test
  void aResizeBeforeSlurmdbdsAnswerEndsTheRightRecord() {
    JobId job = submit();
    cancel(job);
    DbdJobComplete resize =
        DbdJobComplete.builder().jobId(job).jobState(JobFlag.RESIZING.bit()).submitTime(50).build();
    DbdMessage end =
        packed(log.state().facts().lastDbdMessage(), MessageType.DBD_JOB_COMPLETE, resize);
    log.show(state -> state.dbdMessages().contains(end.id()) ? state.with(end) : state);
    AccountedJob earlier =
        AccountedJob.builder().jobId(job).submitTime(40).databaseIndex(6).build();
    AccountedJob open = earlier.toBuilder().submitTime(50).databaseIndex(7).build();
    AccountedJob otherTask =
        open.toBuilder().jobId(JobId.of(job.value() + 1)).databaseIndex(8).build();
    slurmdbd.jobs = DbdJobList.builder().jobs(List.of(otherTask, earlier, open)).build();
    work();
    List<MessageType> types = slurmdbd.told.stream().map(Message::type).toList();
    assertEquals(
        resize.toBuilder().databaseIndex(7).build(),
        slurmdbd.told.get(types.indexOf(MessageType.DBD_JOB_COMPLETE)).body());
    assertTrue(
        types.indexOf(MessageType.DBD_JOB_START) < types.indexOf(MessageType.DBD_GET_JOBS_COND));
  }

  private static DbdMessage packed(DbdMessageId id, MessageType type, Object body) {
    return DbdMessage.builder()
        .id(id)
        .protocolVersion(Release.V22_05.protocolVersion())
        .message(PersistentMessage.encode(new Message(type, body), Release.V22_05))
        .build();
  }

  private void registerNode() {
    log.apply(
        NodeRegistered.builder()
            .time(time.now())
            .registration(
                NodeRegistration.builder()
                    .node(NodeName.of("n1"))
                    .cpus(4)
                    .sockets(1)
                    .coresPerSocket(4)
                    .threadsPerCore(1)
                    .realMemoryMiB(1000)
                    .build())
            .build());
  }

  private void startScript() {
    JobId job = submit();
    log.apply(Scheduler.plan(log.state(), time.now(), Budget.unlimited()).toCommand(time.now()));
    List<EffectId> launch = log.state().effectsOf(job).stream().map(Effect::id).toList();
    log.apply(LaunchesSending.builder().time(time.now()).effects(launch).build());
    log.apply(
        BatchScriptCompleted.builder()
            .time(time.now())
            .jobId(job)
            .node(NodeName.of("n1"))
            .caller(Fixture.ROOT)
            .build());
  }

  /** slurmdbd asks for a script only in its first answer. */
  @Test
  void aScriptIsStoredThoughTheAnswerThatAskedForItWasLost() {
    storeScripts();
    submit();
    submit();
    slurmdbd.breaksAfter = MessageType.DBD_JOB_START;
    work();
    work();
    assertEquals(1, timesTold(MessageType.DBD_JOB_HEAVY), "once for both");
    submit();
    work();
    assertEquals(1, timesTold(MessageType.DBD_JOB_HEAVY), "later only if it asks");
  }

  /** It asks for each script once, so no later job with that script had it either. */
  @Test
  void aScriptThatTheDatabaseHasNoRoomForIsSentUntilItIsStored() {
    storeScripts();
    slurmdbd.refused.put(MessageType.DBD_JOB_HEAVY, SLURM_ERROR);
    submit();
    slurmdbd.breaksAfter = MessageType.DBD_JOB_START;
    settle();
    assertTrue(log.state().dbdMessages().isEmpty(), "records do not wait for it");

    slurmdbd.refused.clear();
    slurmdbd.told.clear();
    slurmdbd.restarts++;
    settle();
    settle();

    assertEquals(1, timesTold(MessageType.DBD_JOB_HEAVY));
  }

  /** While the old one ran on, it got all records, and changes in the new one were not heard of. */
  @ParameterizedTest
  @CsvSource({
    "AccountingStorageHost, db2, 1",
    "AccountingStoragePort, 7031, 1",
    "AccountingStorageBackupHost, db2, 1",
    "AccountingStoreFlags, job_comment, 0"
  })
  void registersAgainWhenSlurmdbdHasMoved(String key, String value, int registrations) {
    settle();
    slurmdbd.told.clear();

    set(key, value);
    work();

    assertEquals(registrations, timesTold(MessageType.DBD_REGISTER_CTLD));
  }

  /** It was added only after the next change by sacctmgr, and records lacked it until then. */
  @Test
  void aTresIsAddedWhenSlurmConfNamesIt() {
    settle();
    slurmdbd.told.clear();

    set("AccountingStorageTRES", "license/matlab");
    work();

    assertEquals(1, timesTold(MessageType.DBD_ADD_TRES));

    time.pass(Duration.ofSeconds(2));
    agent.doWork();
    assertEquals(1, timesTold(MessageType.DBD_ADD_TRES), "it was not stored, and waits");
    work();
    assertEquals(2, timesTold(MessageType.DBD_ADD_TRES));
  }

  /** Limits on a resource of another cluster, or of an earlier slurm.conf, held jobs back. */
  @Test
  void onlyWhatSlurmConfNamesIsCounted() {
    slurmdbd.tres =
        List.of(
            TresRecord.builder().id(1).type("cpu").build(),
            TresRecord.builder().id(1001).type("gres").name("gpu").build(),
            TresRecord.builder().id(1002).type("license").name("matlab").build());
    set("AccountingStorageTRES", "License/Matlab");
    settle();
    assertEquals(List.of(1L, 1002L), countedTres());

    configure();
    work();
    assertEquals(List.of(1L), countedTres());
  }

  private List<Long> countedTres() {
    return log.state().accounting().tres().stream().map(TresKind::id).toList();
  }

  private void set(String key, String value) {
    ClusterConfig config = log.state().config();
    Parameter more = Parameter.builder().name(key).value(value).build();
    List<Parameter> parameters =
        Stream.concat(config.parameters().stream(), Stream.of(more)).toList();
    log.apply(
        Configure.builder()
            .time(time.now())
            .config(config.toBuilder().parameters(parameters).build())
            .build());
  }

  private void storeScripts() {
    set("AccountingStoreFlags", "job_script");
    log.put(Fixture.batch().build().script(), JobText.ofScript("#!/bin/sh\n"));
    work();
  }

  @Test
  void soIsOneWhoseAnswerCameBehindARefusal() {
    storeScripts();
    submit();
    slurmdbd.refusedJobs.add(submit());
    submit();
    work();
    slurmdbd.refusedJobs.clear();
    work();
    assertEquals(1, timesTold(MessageType.DBD_JOB_HEAVY));
  }

  /** As one that slurmctld had queued at a takeover. */
  @Test
  void aScriptIsStoredUnderTheDigestThatItsStartHad() {
    storeScripts();
    JobId job = submit();
    work();
    DbdJobStart start = DbdJobStart.builder().jobId(job).scriptHash("2:0e59").build();
    DbdMessage queued = packed(DbdMessageId.of(99), MessageType.DBD_JOB_START, start);
    log.show(state -> timesTold(MessageType.DBD_JOB_HEAVY) == 0 ? state.with(queued) : state);
    slurmdbd.restarts++;
    work();
    work();
    assertEquals(
        List.of("2:0e59"),
        slurmdbd.told.stream()
            .filter(message -> message.type() == MessageType.DBD_JOB_HEAVY)
            .map(message -> ((DbdJobHeavy) message.body()).scriptHash())
            .toList());
  }

  @Test
  void whoDoesNotLeadSaysNothing() {
    submit();
    log.lead(false);
    work();
    assertEquals(List.of(), slurmdbd.told);
    assertTrue(agent.listsChanged(List.of()).toCompletableFuture().isDone(), "sacctmgr goes on");
  }

  @Test
  void readsAgainWhenSomethingWasChangedThere() {
    work();
    slurmdbd.associations.add(
        AssociationRecord.builder().id(7).account("physics").user("alice").isDefault(1).build());
    CompletableFuture<Void> counted = agent.listsChanged(List.of()).toCompletableFuture();
    assertFalse(counted.isDone());
    work();
    assertTrue(counted.isDone());
    Association association = log.state().accounting().associations().require(AssociationId.of(7));
    assertEquals(Uid.of(2001), association.userId());
    assertEquals(List.of(association), log.state().accounting().of(Uid.of(2001)));
    JobId job = submit();
    assertEquals("physics", log.state().jobs().require(job).request().account());
    slurmdbd.associations.clear();
    agent.listsChanged(List.of());
    work();
    assertTrue(log.state().accounting().of(Uid.of(2001)).isEmpty());
  }

  /** Of thousands of users, those alone are read that slurmdbd names. */
  @Test
  void readsWhatWasChangedAlone() {
    AssociationRecord alice =
        AssociationRecord.builder().id(7).account("physics").user("alice").build();
    AssociationRecord bob = alice.toBuilder().id(8).user("bob").build();
    slurmdbd.associations.addAll(List.of(alice, bob));
    settle();
    slurmdbd.associations.clear();
    slurmdbd.associations.add(alice.toBuilder().maxJobs(3).build());
    AccountingUpdate changed =
        AccountingUpdate.builder()
            .type(5)
            .associations(List.of(AssociationRecord.builder().id(7).build()))
            .build();
    CompletableFuture<Void> counted = agent.listsChanged(List.of(changed)).toCompletableFuture();
    work();
    assertTrue(counted.isDone());
    assertEquals(3, association(7).map(Association::maxJobs).orElseThrow());
    assertTrue(association(8).isPresent(), "it was not asked for");
    agent.listsChanged(
        List.of(AccountingUpdate.builder().type(7).associations(List.of(bob)).build()));
    work();
    assertTrue(association(8).isEmpty());
    assertTrue(association(7).isPresent());
    slurmdbd.associations.add(bob);
    AssociationRecord account = AssociationRecord.builder().id(3).account("physics").build();
    agent.listsChanged(
        List.of(AccountingUpdate.builder().type(5).associations(List.of(account)).build()));
    work();
    assertTrue(association(8).isPresent(), "what is below an account is not named");
  }

  /** sacctmgr modify account science set MaxJobs=3 */
  @Test
  void readsAChangedAccountWithAllBelowItAndNoOther() {
    AssociationRecord science =
        AssociationRecord.builder().id(2).parentId(1).account("science").build();
    AssociationRecord physics = science.toBuilder().id(3).parentId(2).account("physics").build();
    AssociationRecord alice = physics.toBuilder().id(7).parentId(3).user("alice").build();
    AssociationRecord carol = alice.toBuilder().id(9).user("carol").build();
    AssociationRecord bob = science.toBuilder().id(8).account("arts").user("bob").build();
    slurmdbd.associations.addAll(List.of(science, physics, alice, carol, bob));
    settle();
    slurmdbd.associations.removeAll(List.of(alice, carol, bob));
    slurmdbd.associations.add(alice.toBuilder().maxJobs(3).build());
    push(
        AccountingUpdate.builder()
            .type(5)
            .associations(List.of(AssociationRecord.builder().id(2).build())));
    assertEquals(3, association(7).map(Association::maxJobs).orElseThrow());
    assertTrue(association(9).isEmpty(), "it is gone from an account that was read");
    assertTrue(association(8).isPresent(), "it was not asked for");
  }

  /** Among thousands of accounts the pause after a reading of all lasts a minute. */
  @Test
  void whatIsNamedDoesNotWaitForTheNextReadingOfAll() {
    AssociationRecord alice =
        AssociationRecord.builder().id(7).account("physics").user("alice").build();
    slurmdbd.associations.add(alice);
    slurmdbd.whileListing = () -> time.pass(Duration.ofHours(1));
    work();
    slurmdbd.whileListing = () -> {};
    slurmdbd.associations.remove(alice);
    slurmdbd.associations.add(alice.toBuilder().maxJobs(3).build());
    slurmdbd.associations.add(alice.toBuilder().id(8).user("bob").build());
    agent.listsChanged(List.of());
    agent.listsChanged(
        List.of(AccountingUpdate.builder().type(5).associations(List.of(alice)).build()));
    work();
    assertEquals(3, association(7).map(Association::maxJobs).orElseThrow());
    assertTrue(association(8).isEmpty(), "all is not read yet");
    time.pass(Duration.ofHours(3));
    work();
    assertTrue(association(8).isPresent());
  }

  /** Among thousands of accounts a full read lasts a minute. */
  @Test
  void recordsAndNamedChangesDoNotWaitForAFullRead() {
    AssociationRecord alice =
        AssociationRecord.builder().id(7).account("physics").user("alice").build();
    slurmdbd.associations.add(alice);
    settle();
    List<Runnable> reads = new ArrayList<>();
    background = reads::add;
    agent.listsChanged(List.of());
    work();

    JobId job = submit();
    slurmdbd.associations.set(0, alice.toBuilder().maxJobs(3).build());
    push(AccountingUpdate.builder().type(5).associations(List.of(alice)));

    assertEquals(1, reads.size());
    assertEquals(List.of(job), started());
    assertEquals(3, association(7).map(Association::maxJobs).orElseThrow());
  }

  @Test
  void aFullReadUndoesNoChangeThatHasOvertakenIt() {
    AssociationRecord alice =
        AssociationRecord.builder().id(7).account("physics").user("alice").build();
    AssociationRecord bob = alice.toBuilder().id(8).user("bob").build();
    AssociationRecord carol = alice.toBuilder().id(9).user("carol").build();
    AssociationRecord dave = alice.toBuilder().id(10).user("dave").build();
    slurmdbd.associations.addAll(List.of(alice, bob));
    settle();
    List<Runnable> reads = new ArrayList<>();
    background = reads::add;
    agent.listsChanged(List.of());
    work();
    List<AssociationRecord> after = List.of(alice.toBuilder().maxJobs(3).build(), carol, dave);
    slurmdbd.keep(after);
    push(AccountingUpdate.builder().type(5).associations(List.of(alice)));
    push(AccountingUpdate.builder().type(7).associations(List.of(bob)));
    push(AccountingUpdate.builder().type(2).associations(List.of(carol)));

    slurmdbd.keep(List.of(alice, bob, dave));
    reads.get(0).run();
    slurmdbd.keep(after);
    work();

    assertEquals(3, association(7).map(Association::maxJobs).orElseThrow());
    assertTrue(association(8).isEmpty(), "bob was removed");
    assertTrue(association(9).isPresent(), "carol was added");
    assertTrue(association(10).isPresent(), "only the full read has dave");
  }

  @Test
  void aFullReadOfAnEarlierSessionCountsForNothing() {
    AssociationRecord alice =
        AssociationRecord.builder().id(7).account("physics").user("alice").build();
    slurmdbd.associations.add(alice);
    List<Runnable> reads = new ArrayList<>();
    background = reads::add;
    work();
    reads.get(0).run();
    log.lead(false);
    work();

    slurmdbd.keep(List.of(alice.toBuilder().id(8).build()));
    log.lead(true);
    work();
    reads.get(1).run();
    work();

    assertEquals(
        List.of(AssociationId.of(8)), List.copyOf(log.state().accounting().associations().keys()));
  }

  /** Where each group leader coordinates an account, they were too many for a quick read. */
  @Test
  void aChangedAccountCountsAtOnceAmongManyCoordinators() {
    AssociationRecord lab = AssociationRecord.builder().id(2).account("lab").build();
    slurmdbd.associations.add(lab);
    for (int i = 0; i < 600; i++) {
      UserDetail other = coordinator("group" + i).detail().toBuilder().name("u" + i).build();
      slurmdbd.users.add(UserRecord.builder().detail(other).build());
    }
    settle();
    background = read -> fail("a full read");

    slurmdbd.keep(List.of(lab.toBuilder().maxJobs(3).build()));
    push(AccountingUpdate.builder().type(5).associations(List.of(lab)));

    assertEquals(3, association(2).map(Association::maxJobs).orElseThrow());
  }

  @Test
  void aUserWaitsForHisAccountAndItsLimits() {
    AssociationRecord root = AssociationRecord.builder().id(1).account("root").build();
    AssociationRecord lab = root.toBuilder().id(2).parentId(1).account("lab").build();
    AssociationRecord alice = lab.toBuilder().id(7).parentId(2).user("alice").build();
    slurmdbd.keep(List.of(root));
    settle();
    List<Runnable> reads = new ArrayList<>();
    background = reads::add;
    slurmdbd.keep(List.of(root, lab, alice));
    agent.listsChanged(List.of());

    push(AccountingUpdate.builder().type(2).associations(List.of(alice)));
    assertTrue(association(7).isEmpty());

    reads.get(0).run();
    work();
    assertTrue(association(7).isPresent());
  }

  /** Its answer asks for the records of all reservations, which name associations. */
  @Test
  void theClusterIsToldWhenAssociationsAreKnown() {
    List<Runnable> reads = new ArrayList<>();
    background = reads::add;
    work();
    assertEquals(0, timesTold(MessageType.DBD_CLUSTER_TRES));

    reads.get(0).run();
    work();
    assertEquals(1, timesTold(MessageType.DBD_CLUSTER_TRES));
  }

  /** Their usage went with them, and their users were refused until the next failover. */
  @ParameterizedTest
  @CsvSource({"true, 1", "true, 5", "false, 1", "false, 5"})
  void anAbortedQueryRemovesNoAssociation(boolean isNamed, int aborted) {
    AssociationRecord root = AssociationRecord.builder().id(1).account("root").build();
    AssociationRecord lab = root.toBuilder().id(2).parentId(1).account("lab").build();
    slurmdbd.keep(List.of(root, lab));
    settle();
    slurmdbd.keep(List.of(root, lab.toBuilder().maxJobs(3).build()));
    slurmdbd.abortedQueries = aborted;

    AccountingUpdate change = AccountingUpdate.builder().type(5).associations(List.of(lab)).build();
    agent.listsChanged(isNamed ? List.of(change) : List.of());
    for (int i = 0; i < 10; i++) {
      work();
    }

    assertEquals(3, association(2).map(Association::maxJobs).orElseThrow());
    assertTrue(
        log.commands().stream()
            .noneMatch(one ->
                one instanceof AccountingChanged read && !read.removedAssociations().isEmpty()));
  }

  /** A quick read that was never believed kept all records and changes from being handled. */
  @Test
  void aQuickReadThatIsNotBelievedHoldsNothingUp() {
    UserDetail alice = coordinator("lab").detail();
    for (String name : List.of("a001", "alice", "root")) {
      slurmdbd.users.add(UserRecord.builder().detail(alice.toBuilder().name(name).build()).build());
    }
    slurmdbd.associations.add(AssociationRecord.builder().id(1).account("root").build());
    settle();
    List<Runnable> reads = new ArrayList<>();
    background = reads::add;
    slurmdbd.users.clear();
    slurmdbd.users.add(UserRecord.builder().detail(alice.toBuilder().name("bob").build()).build());

    push(AccountingUpdate.builder().type(6).users(List.of(coordinator())));
    JobId job = submit();
    work();
    assertEquals(List.of(job), started());

    reads.get(0).run();
    work();
    assertEquals(Set.of("bob"), log.state().accounting().users().keys());
  }

  /** Fifteen seconds on the wrong database erased all fair share. */
  @Test
  void anEmptyDatabaseIsTakenOverOnlyWhenAnAccountIsAddedToIt() {
    AssociationRecord root = AssociationRecord.builder().id(1).account("root").build();
    AssociationRecord lab = root.toBuilder().id(7).parentId(1).account("lab").build();
    slurmdbd.keep(List.of(root, lab));
    settle();

    slurmdbd.restarts++;
    slurmdbd.keep(List.of(root));
    JobId job = submit();
    settle();
    settle();
    assertTrue(association(7).isPresent());
    assertEquals(List.of(), started(), "it would number their records from 1");

    slurmdbd.keep(List.of(root, lab.toBuilder().id(3).account("arts").build()));
    settle();
    assertTrue(association(7).isEmpty());
    assertTrue(association(3).isPresent());
    assertEquals(List.of(job), started());
  }

  @Test
  void aRelativeFlagAppliesAtTheStartAndOtherwiseWaits() {
    Qos normal = Qos.builder().id(QosId.of(1)).name("normal").build();
    log.apply(AccountingChanged.builder().time(time.now()).qos(List.of(normal)).build());
    setQosFlags(QosFlag.RELATIVE.bit());
    settle();
    assertEquals(0, laggingLimits());

    setQosFlags(0);
    settle();
    assertNotEquals(0, laggingLimits());

    long commands = log.state().facts().commandsApplied();
    setQosFlags(0);
    settle();
    assertEquals(commands, log.state().facts().commandsApplied());
  }

  @Test
  void aReconfigurationAppliesARelativeFlagThatIsReadLater() {
    setQosFlags(0);
    settle();
    slurmdbd.isAway = true;
    setQosFlags(QosFlag.RELATIVE.bit());
    settle();
    reconfigureUnchanged();
    settle();

    slurmdbd.isAway = false;
    settle();

    assertTrue(QosFlag.RELATIVE.isIn(log.state().accounting().qos().require(QosId.of(1)).flags()));
    assertEquals(0, laggingLimits());
  }

  @Test
  void aReconfigurationDuringAReadIsNotLost() {
    setQosFlags(0);
    settle();
    reconfigureUnchanged();
    slurmdbd.afterListingQos =
        () -> {
          setQosFlags(QosFlag.RELATIVE.bit());
          reconfigureUnchanged();
        };
    settle();

    assertTrue(QosFlag.RELATIVE.isIn(log.state().accounting().qos().require(QosId.of(1)).flags()));
    assertEquals(0, laggingLimits());
  }

  @Test
  void aReconfigurationAppliesNoLaterRelativeFlag() {
    setQosFlags(0);
    settle();
    reconfigureUnchanged();
    settle();

    setQosFlags(QosFlag.RELATIVE.bit());
    settle();

    assertNotEquals(0, laggingLimits());
  }

  @ParameterizedTest
  @CsvSource({"1, 1", "2, 2", "5, 3"})
  void aReconfigurationAppliesNoLaterFlagAfterAbortedQueries(int aborted, int reads) {
    // without an association, full reads would be repeated anyway
    slurmdbd.keep(List.of(AssociationRecord.builder().id(1).account("root").build()));
    setQosFlags(0);
    settle();
    slurmdbd.abortedQosQueries = aborted;
    reconfigureUnchanged();
    for (int i = 0; i < reads; i++) {
      work();
    }
    slurmdbd.abortedQosQueries = 0;

    setQosFlags(QosFlag.RELATIVE.bit());
    settle();

    assertNotEquals(0, laggingLimits());
  }

  @Test
  void aFailoverAppliesNoRelativeFlag() {
    setQosFlags(0);
    settle();
    setQosFlags(QosFlag.RELATIVE.bit());
    settle();
    agent.onClose();

    DbdAgent successor =
        new DbdAgent(
            new WorkerContext(log, time, quarantine),
            slurmdbd,
            this::uid,
            () -> 6817,
            () -> {},
            Runnable::run);
    assertEquals(1, successor.doWork());

    assertNotEquals(0, laggingLimits());
  }

  private void setQosFlags(long flags) {
    slurmdbd.keepQos(QosRecord.builder().id(1).name("normal").flags(flags).build());
    agent.listsChanged(List.of());
  }

  private void reconfigureUnchanged() {
    log.apply(Configure.builder().time(time.now()).config(log.state().config()).build());
  }

  private int laggingLimits() {
    return log.state().accounting().qos().require(QosId.of(1)).laggingLimits();
  }

  @Test
  void anEmptyListOfQosRemovesNone() {
    Qos normal = Qos.builder().id(QosId.of(1)).name("normal").build();
    log.apply(AccountingChanged.builder().time(time.now()).qos(List.of(normal)).build());

    settle();

    assertTrue(log.state().accounting().qos().contains(normal.id()));
  }

  @Test
  void aUserWaitsForAnAccountThatIsNewerThanTheFullRead() {
    AssociationRecord root = AssociationRecord.builder().id(1).account("root").build();
    AssociationRecord lab = root.toBuilder().id(2).parentId(1).account("lab").build();
    AssociationRecord alice = lab.toBuilder().id(7).parentId(2).user("alice").build();
    slurmdbd.keep(List.of(root));
    settle();
    List<Runnable> reads = new ArrayList<>();
    background = reads::add;
    agent.listsChanged(List.of());
    work();
    slurmdbd.keep(List.of(root, lab, alice));
    push(AccountingUpdate.builder().type(2).associations(List.of(alice)));

    slurmdbd.keep(List.of(root));
    reads.get(0).run();
    slurmdbd.keep(List.of(root, lab, alice));
    work();

    assertTrue(association(7).isEmpty());
  }

  @Test
  void aFullReadThatFailsIsMadeAgain() {
    settle();
    slurmdbd.associations.add(AssociationRecord.builder().id(1).account("root").build());
    slurmdbd.breaksAfter = MessageType.DBD_GET_ASSOCS;

    agent.listsChanged(List.of());
    work();
    assertTrue(association(1).isEmpty());
    work();

    assertTrue(association(1).isPresent());
  }

  @Test
  void aRenamedUserKeepsHisAssociations() {
    AssociationRecord misspelt =
        AssociationRecord.builder().id(7).account("physics").user("alcie").build();
    slurmdbd.associations.add(misspelt);
    work();
    slurmdbd.associations.remove(misspelt);
    slurmdbd.associations.add(misspelt.toBuilder().user("alice").build());
    UserDetail renamed = UserDetail.builder().name("alice").oldName("alcie").build();
    push(
        AccountingUpdate.builder()
            .type(4)
            .users(List.of(UserRecord.builder().detail(renamed).build())));
    work();
    assertEquals("alice", association(7).map(Association::user).orElseThrow());
  }

  /** slurmdbd 24.11 has the old coordinators until all clusters have answered its push. */
  @Test
  void coordinatorsAreReadAgainAfterTheAnswer() {
    slurmdbd.users.add(coordinator("lab"));
    work();
    push(AccountingUpdate.builder().type(8).users(List.of(coordinator())));
    work();
    assertEquals(List.of("lab"), coordinated(), "another cluster is slow");
    slurmdbd.users.set(0, coordinator());
    work();
    assertEquals(List.of(), coordinated());
    push(AccountingUpdate.builder().type(3).users(List.of(coordinator("lab"))));
    slurmdbd.users.set(0, coordinator("lab"));
    work();
    assertEquals(List.of("lab"), coordinated());
  }

  @Test
  void aNewAccountGetsTheCoordinatorsAboveItAndThenReadingEnds() {
    slurmdbd.associations.add(AssociationRecord.builder().id(1).account("root").build());
    slurmdbd.associations.add(AssociationRecord.builder().id(2).parentId(1).account("lab").build());
    slurmdbd.users.add(coordinator("lab"));
    settle();
    AssociationRecord below =
        AssociationRecord.builder().id(9).parentId(2).account("bench").build();
    slurmdbd.associations.add(below);
    push(AccountingUpdate.builder().type(2).associations(List.of(below)));
    slurmdbd.users.set(0, coordinator("lab", "bench"));
    for (int i = 0; i < 20; i++) {
      work();
    }
    assertEquals(List.of("lab", "bench"), coordinated());
    slurmdbd.users.set(0, coordinator());
    time.pass(Duration.ofMinutes(10));
    work();
    assertEquals(List.of("lab", "bench"), coordinated(), "nothing was pushed");
  }

  @Test
  void aRenamedCoordinatorKeepsHisAccounts() {
    slurmdbd.associations.add(AssociationRecord.builder().id(1).account("root").build());
    UserDetail before = coordinator("lab").detail().toBuilder().name("alcie").build();
    slurmdbd.users.add(UserRecord.builder().detail(before).build());
    settle();
    slurmdbd.users.set(0, coordinator());
    UserDetail renamed = UserDetail.builder().name("alice").oldName("alcie").build();
    push(
        AccountingUpdate.builder()
            .type(4)
            .users(List.of(UserRecord.builder().detail(renamed).build())));

    slurmdbd.users.set(0, coordinator("lab"));
    settle();

    assertEquals(List.of("lab"), coordinated());
  }

  private void push(AccountingUpdate.Builder change) {
    CompletableFuture<Void> answered =
        agent.listsChanged(List.of(change.build())).toCompletableFuture();
    work();
    assertTrue(answered.isDone());
  }

  private static UserRecord coordinator(String... accounts) {
    List<CoordinatorRecord> led =
        Stream.of(accounts).map(name -> CoordinatorRecord.builder().name(name).build()).toList();
    return UserRecord.builder()
        .detail(UserDetail.builder().name("alice").coordinatedAccounts(led).build())
        .build();
  }

  private List<String> coordinated() {
    return log.state().accounting().users().require("alice").coordinates().stream()
        .map(CoordinatedAccount::account)
        .toList();
  }

  private Optional<Association> association(long id) {
    return log.state().accounting().associations().get(AssociationId.of(id));
  }

  /** Nobody could submit a job else while LDAP is down. */
  @Test
  void usersKeepTheirIdsWhileTheNameServiceIsSilent() {
    AssociationRecord alice =
        AssociationRecord.builder().id(7).account("physics").user("alice").build();
    slurmdbd.associations.add(alice);
    work();
    isSilent = true;
    slurmdbd.associations.set(0, alice.toBuilder().isDefault(1).build());
    agent.listsChanged(List.of());
    work();
    Association changed = log.state().accounting().associations().require(AssociationId.of(7));
    assertEquals(Uid.of(2001), changed.userId());
    assertTrue(changed.isDefault());
    assertEquals(List.of(), faults.reportedFaults(), "it is no bug");
  }

  @Test
  void aMessageThatCannotBeSentIsLeftOutAndTheOthersComeInOrder() {
    JobId job = submit();
    cancel(job);
    DbdMessage odd =
        DbdMessage.builder()
            .id(DbdMessageId.of(0))
            .protocolVersion(1)
            .message(Bytes.of((byte) 7))
            .build();
    log.show(state ->
        log.commands().stream().anyMatch(DbdAnswered.class::isInstance) ? state : state.with(odd));
    work();
    assertEquals(List.of(), slurmdbd.records(), "it may be well in a moment");
    for (int i = 0; i < 5; i++) {
      work();
    }
    assertEquals(
        List.of(MessageType.DBD_JOB_START, MessageType.DBD_JOB_COMPLETE), slurmdbd.records());
    assertEquals(1, log.state().facts().dbdMessagesRefused());
  }

  @Test
  void aUserWhoCannotBeLookedUpKeepsNobodyElseOut() {
    for (String user : List.of("alice", "nobody", "bob")) {
      slurmdbd.associations.add(
          AssociationRecord.builder()
              .id(7 + slurmdbd.associations.size())
              .account("physics")
              .user(user)
              .build());
    }
    work();
    assertEquals(2, log.state().accounting().associations().size());
    assertEquals(1, faults.reportedFaults().size());
  }

  @Test
  void anAssociationThatCannotBeTakenOverKeepsNoOtherOut() {
    for (int i = 0; i < 9; i++) {
      slurmdbd.associations.add(
          AssociationRecord.builder().id(7 + i).account("physics").user("u" + i).build());
    }
    log.fail(command -> command.toString().contains("user=u4"));
    work();
    assertEquals(8, log.state().accounting().associations().size());
    assertEquals(1, faults.reportedFaults().size());
  }

  /** Of changes in quick succession all but the first were lost, withdrawn rights among them. */
  @Test
  void seesAChangeThoughSlurmdbdDelaysItsCommits() {
    slurmdbd.delaysCommits = true;
    work();
    slurmdbd.associations.add(
        AssociationRecord.builder().id(7).account("physics").user("alice").build());
    agent.listsChanged(List.of());
    work();
    assertTrue(association(7).isPresent());
  }

  /** On an idle cluster no change by sacctmgr counted until the next job came. */
  @Test
  void registersAgainWithASlurmdbdThatWasRestarted() {
    work();
    slurmdbd.restarts++;
    slurmdbd.associations.add(
        AssociationRecord.builder().id(7).account("physics").user("alice").build());
    work();
    work();
    assertTrue(association(7).isPresent());
  }

  /** Until then, it would start jobs against limits that are set meanwhile. */
  @ParameterizedTest
  @CsvSource({"true", "false"})
  void registersAtOnceWhenSlurmdbdAsks(boolean outageWasNoticed) {
    work();
    if (outageWasNoticed) {
      slurmdbd.isAway = true;
      work();
      work();
      slurmdbd.isAway = false;
    }
    slurmdbd.restarts++;
    slurmdbd.told.clear();

    agent.registrationRequested();
    workInSteps(3);

    assertEquals(1, timesTold(MessageType.DBD_REGISTER_CTLD));
  }

  @Test
  void triesOnlyAFewTimesIfSlurmdbdAsksButDoesNotListen() {
    slurmdbd.isAway = true;
    work();
    slurmdbd.missedConnections = 0;

    agent.registrationRequested();
    workInSteps(90);

    assertEquals(3, slurmdbd.missedConnections);
  }

  private void workInSteps(int tenthsOfSeconds) {
    for (int i = 0; i < tenthsOfSeconds; i++) {
      time.pass(Duration.ofMillis(100));
      agent.doWork();
    }
  }

  /** In an idle group the proof could be stale at each look. */
  @Test
  void looksAgainSoonAfterItHasAskedForAProofOfItsLead() {
    work();
    long usual = agent.restNanos();
    log.prove(false);
    work();
    assertTrue(agent.restNanos() < usual);
  }

  @Test
  void readsAgainWhileANewClusterHasNoAssociation() {
    work();
    slurmdbd.associations.add(AssociationRecord.builder().id(1).account("root").build());
    work();
    assertTrue(association(1).isPresent());
  }

  /** The close of the last controller's connection wiped it out, and no change was pushed. */
  @Test
  void registersASecondTimeAndNoMore() {
    for (int i = 0; i < 9; i++) {
      work();
    }
    assertEquals(
        2,
        slurmdbd.told.stream().filter(one -> one.type() == MessageType.DBD_REGISTER_CTLD).count());
  }

  /** Until the registration is confirmed, which reads all once more. */
  private void settle() {
    work();
    work();
    work();
  }

  /** It counted as told, and sreport kept the cluster's old size. */
  @Test
  void theClusterIsToldAgainAfterARefusal() {
    slurmdbd.refused.put(MessageType.DBD_CLUSTER_TRES, SLURM_ERROR);
    work();
    assertEquals(1, timesTold(MessageType.DBD_CLUSTER_TRES));
    slurmdbd.refused.clear();
    work();
    work();
    assertEquals(2, timesTold(MessageType.DBD_CLUSTER_TRES));
  }

  private long timesTold(MessageType type) {
    return slurmdbd.told.stream().filter(message -> message.type() == type).count();
  }
}

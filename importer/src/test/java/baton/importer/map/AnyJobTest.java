package baton.importer.map;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.StateMachine;
import baton.controller.command.Caller;
import baton.controller.command.JobChanges;
import baton.controller.command.SubmitJob;
import baton.controller.command.UpdateJob;
import baton.controller.journal.wire.JobRequestCodec;
import baton.controller.model.BlobId;
import baton.controller.model.ClusterState;
import baton.controller.model.Format;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.Parameter;
import baton.controller.model.PartitionName;
import baton.controller.model.Qos;
import baton.controller.model.accounting.QosId;
import baton.controller.model.flag.KillFlag;
import baton.controller.model.flag.RequestFlag;
import baton.controller.model.job.LaunchState;
import baton.controller.model.job.Sluid;
import baton.controller.rules.job.JobArrays;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.placement.ArbitraryLayout;
import baton.importer.Fixture;
import baton.importer.map.JobImport.Blobs;
import baton.protocol.buffer.WireReader;
import baton.protocol.buffer.WireWriter;
import baton.protocol.message.QosRecord;
import baton.protocol.state.JobStateHeader;
import baton.protocol.state.SavedArray;
import baton.protocol.state.SavedJob;
import baton.protocol.type.Behaviour;
import baton.protocol.type.BitString;
import baton.protocol.type.Gid;
import baton.protocol.type.JobId;
import baton.protocol.type.Longs;
import baton.protocol.type.NoVal;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import baton.protocol.wire.SavedJobCodec;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Whatever a job asks for, and whatever slurmctld saved of one, it is the same after a way there
 * and back. {@code -Djobs.random=N} plays N of them, in place of a thousand.
 */
class AnyJobTest {
  private static final int RUNS = Integer.getInteger("jobs.random", 1000);
  private static final long SEED = 22_05;
  private static final int MOST_CHANGED = 4;
  private static final int MCS = 3;
  private static final long NO_FACTOR = 0x80000000L;
  private static final BlobId SCRIPT = BlobId.of("a".repeat(64));
  private static final BlobId ENVIRONMENT = BlobId.of("b".repeat(64));

  /** Flags that follow from where a job stands. */
  private static final long DERIVED =
      RequestFlag.PARTITION_ASSIGNED.bit()
          | RequestFlag.DEPENDENT.bit()
          | RequestFlag.GRACE_PREEMPT.bit()
          | RequestFlag.WAS_RUNNING.bit()
          | RequestFlag.USAGE_ADDED_UP.bit();

  private static final Caller ROOT =
      Caller.builder().uid(Uid.ROOT).gid(Gid.of(0)).operator(true).superUser(true).build();

  private static final JobRequest PLAIN =
      JobRequest.builder()
          .name("any")
          .userId(Uid.of(2001))
          .groupId(Gid.of(2001))
          .userName("alice")
          .partitions(List.of(PartitionName.of("main")))
          .partitionGiven(true)
          .workDir("/home/alice")
          .submitHost("login")
          .batch(true)
          .script(SCRIPT)
          .environment(ENVIRONMENT)
          .waitAllNodes(0)
          .qos("normal")
          .build();

  /** A list of node counts needs a most that goes with it, which chance would hardly bring. */
  private static final JobRequest LISTED =
      PLAIN.toBuilder().nodeCounts("1,3").minNodes(1).maxNodes(3).build();

  /** What is said there, beside what nobody would. */
  private static final Map<String, List<?>> USUAL =
      Map.ofEntries(
          Map.entry("account", List.of("physics")),
          Map.entry("addedEnvironment", List.of(List.of("A=b", "C=d e"))),
          Map.entry("arrayIndexes", List.of("0-3", "1,5,9%2")),
          Map.entry("dependency", List.of("afterany:40", "singleton", "afterok:40?afternotok:41")),
          Map.entry("excludedNodes", List.of("n3", "n[2-3]")),
          Map.entry("features", List.of("fast", "fast|slow", "slow&ssd")),
          Map.entry("memoryMiB", List.of(512L, 1536L, 2560L)),
          Map.entry("minTmpDiskMiB", List.of(1L, 1000L)),
          Map.entry("nodeCounts", List.of("1,3", "2,4", "1-2,4")),
          Map.entry("prefer", List.of("ssd")),
          Map.entry("qos", List.of("normal")),
          Map.entry("requiredNodes", List.of("n1", "n[1-2]")),
          Map.entry("samplingIntervals", List.of("30", "task=10,energy=5")),
          Map.entry("standardOutput", List.of("slurm-%j.out", "%x.%A_%a")),
          Map.entry("tasksPerGpu", List.of(1, 2)));

  private final Random random = new Random(SEED);
  private final RandomRecord records = new RandomRecord(random, USUAL);

  private static SavedJob asRead(SavedJob job, Release release) {
    ByteBuf bytes = Unpooled.buffer();
    SavedJobCodec.encode(job, new WireWriter(bytes), release);
    return SavedJobCodec.decode(new WireReader(bytes), release);
  }

  private static ClusterState imported(ImportedFixture fixture, SavedJob saved) {
    StateImport taken = new StateImport(fixture.configured());
    fixture.nodes().records().forEach(taken::accept);
    fixture.partitions().records().forEach(taken::accept);
    JobStateHeader header = fixture.jobs().header().orElseThrow();
    taken.jobs(header, Map.of(1L, "normal"), owner -> new Blobs(SCRIPT, ENVIRONMENT)).accept(saved);
    return taken.end(header);
  }

  private static StateExport export(ClusterState state, Release release) {
    QosRecord normal = QosRecord.builder().id(1).name("normal").build();
    return new StateExport(
        state,
        release,
        new StateExport.Background(
            release, List.of(), List.of(), List.of(normal), OptionalInt.empty()));
  }

  @ParameterizedTest
  @ValueSource(strings = {"24.11", "26.05"})
  void aQosKeepsItsSpellingInBothDirections(String label) {
    ImportedFixture fixture = ImportedFixture.of(label);
    SavedJob unnamed = fixture.saved(fixture.job("held")).toBuilder().qosId(1).build();
    SavedJob spelled =
        unnamed.toBuilder()
            .details(unnamed.details().toBuilder().qosRequested("Normal").build())
            .build();
    ClusterState state = imported(fixture, spelled);
    assertEquals("Normal", state.jobs().get(spelled.jobId()).orElseThrow().request().qos());

    // A cluster that began on Baton has its QOS only in the state, not in slurmctld's files.
    Qos normal = Qos.builder().id(QosId.of(1)).name("normal").build();
    StateExport export =
        fixture.export(state.toBuilder().accounting(state.accounting().with(normal)).build());
    export.note(unnamed);
    assertEquals("Normal", export.of(unnamed).get(0).details().qosRequested());

    // Updates to another QOS and back may leave the plain name.
    export = fixture.export(imported(fixture, unnamed));
    export.note(spelled);
    assertEquals("normal", export.of(spelled).get(0).details().qosRequested());
  }

  @Test
  void emptiedCommentsStayEmpty() {
    ImportedFixture fixture = ImportedFixture.of("22.05");
    SavedJob saved =
        fixture.saved(fixture.job("held")).toBuilder().comment("").adminComment("").build();
    JobRequest request = imported(fixture, saved).jobs().require(saved.jobId()).request();
    assertEquals("", request.comment());
    assertEquals("", request.adminComment());
  }

  @ParameterizedTest
  @FieldSource(Fixture.EACH_RELEASE)
  void whatSlurmctldSavedGoesBackAsItWas(String label) {
    Release release = Release.ofLabel(label).orElseThrow();
    ImportedFixture fixture = ImportedFixture.of(label);
    List<SavedJob> all = fixture.jobs().records();
    int taken = 0;
    for (int i = 0; i < RUNS; i++) {
      SavedJob was = all.get(random.nextInt(all.size()));
      SavedJob job =
          records.of(
              was,
              1 + random.nextInt(MOST_CHANGED),
              one -> SavedJobCodec.encode(one, new WireWriter(Unpooled.buffer()), release));
      SavedJob saved =
          asRead(
              job.toBuilder()
                  // what it holds, and which run that is, must agree with the rest
                  .jobState(was.jobState())
                  .batchFlag(was.batchFlag())
                  .startTime(was.startTime())
                  .restartCount(was.restartCount())
                  .preemptTime(was.preemptTime())
                  .jobId(was.jobId())
                  .hetJobId(was.hetJobId())
                  .hasDetails(was.hasDetails())
                  // some releases name it where it was not named
                  .details(
                      job.details().toBuilder()
                          .standardOutput(was.details().standardOutput())
                          .build())
                  // other tasks of its array are not there
                  .arrayJobId(JobId.of(0))
                  .arrayTaskId(NoVal.NO_VAL)
                  .arrayTasks(SavedArray.DEFAULT)
                  .build(),
              release);
      ClusterState state = imported(fixture, saved);
      if (state.jobs().contains(saved.jobId())) {
        taken++;
        StateExport export = export(state, release);
        export.note(saved);
        List<SavedJob> back = export.of(saved);
        assertEquals(List.of(), export.takeFailures());
        assertEquals(1, back.size());
        assertEquals(
            Map.of(),
            RandomRecord.differences(saved, back.get(0)),
            () -> "of a record with " + RandomRecord.differences(was, saved));
      }
    }
    assertTrue(taken > RUNS / 2, "only " + taken + " were taken");
  }

  @ParameterizedTest
  @FieldSource(Fixture.EACH_RELEASE)
  void whatWasSubmittedComesOutTheSame(String label) {
    Release release = Release.ofLabel(label).orElseThrow();
    ImportedFixture fixture = ImportedFixture.of(label);
    ClusterState state = fixture.state();
    JobId id = state.facts().nextJobId();
    int accepted = 0;
    for (int i = 0; i < RUNS; i++) {
      JobRequest asked =
          records.of(
              i % 10 == 0 ? LISTED : PLAIN,
              1 + random.nextInt(MOST_CHANGED),
              one ->
                  JobRequestCodec.encode(one, new WireWriter(Unpooled.buffer()), Format.newest()));
      if (ArbitraryLayout.isAskedBy(asked) && asked.requiredNodes() == null) {
        continue; // slurmctld would not load it; it goes back in blocks (OddRecordsTest)
      }
      SubmitJob submit =
          SubmitJob.builder().time(state.facts().now()).caller(ROOT).request(asked).build();
      ClusterState next = StateMachine.apply(state, submit).next();
      if (next.jobs().contains(id)) {
        accepted++;
        Job job = next.jobs().require(id);
        StateExport export = export(next, release);
        SavedJob saved = asRead(export.of(job).orElseThrow(), release);
        assertEquals(List.of(), export.takeFailures());
        Job back = imported(fixture, saved).jobs().require(id);
        assertEquals(
            Map.of(),
            RandomRecord.differences(
                comparable(withSavedTrial(job), release), comparable(back, release)),
            () -> "of request " + asked);
      }
    }
    assertTrue(accepted > RUNS / 2, "only " + accepted + " were accepted");
  }

  @ParameterizedTest
  @CsvSource({
    "auth/slurm, use_client_ids, 100, true",
    "slurm, use_client_ids, 100, true",
    "auth/slurm, ttl=60, 100, false",
    "auth/slurm, use_client_ids, 99, false",
    "auth/munge, use_client_ids, 100, false"
  })
  void anOwnerFromATokenGoesBackAndForth(
      String authType, String authInfo, long group, boolean kept) {
    Release release = Release.V24_11;
    ImportedFixture fixture = ImportedFixture.of("24.11");
    String owner = "alice|/home/alice|/bin/sh|Alice|100=users,7=lab";
    JobId id = fixture.state().facts().nextJobId();
    SubmitJob submit =
        SubmitJob.builder()
            .time(fixture.state().facts().now())
            .caller(ROOT)
            .request(PLAIN.toBuilder().groupId(Gid.of(group)).identity(owner).build())
            .build();
    ClusterState next = StateMachine.apply(fixture.state(), submit).next();
    List<Parameter> settings =
        List.of(
            Parameter.builder().name("AuthType").value(authType).build(),
            Parameter.builder().name("AuthInfo").value(authInfo).build());
    next = next.toBuilder().config(next.config().toBuilder().parameters(settings).build()).build();
    SavedJob saved =
        asRead(export(next, release).of(next.jobs().require(id)).orElseThrow(), release);
    assertEquals(
        kept ? owner : null, imported(fixture, saved).jobs().require(id).request().identity());

    SavedJob ofAnother = saved.toBuilder().userId(Uid.of(4711)).build();
    assertNull(imported(fixture, ofAnother).jobs().require(id).request().identity());
  }

  @ParameterizedTest
  @ValueSource(strings = {"23.11", "24.05", "24.11", "25.05", "25.11", "26.05"})
  void aListOfNodeCountsGoesBackAsItIsNow(String label) {
    Release release = Release.ofLabel(label).orElseThrow();
    ImportedFixture fixture = ImportedFixture.of(label);
    ClusterState state = fixture.state();
    JobId id = state.facts().nextJobId();
    SubmitJob submit =
        SubmitJob.builder().time(state.facts().now()).caller(ROOT).request(LISTED).build();
    ClusterState next = StateMachine.apply(state, submit).next();
    SavedJob saved = export(next, release).of(next.jobs().require(id)).orElseThrow();
    assertEquals(BitString.ofIndices(4, 1, 3), saved.details().jobSizes());

    JobChanges one = JobChanges.builder().minNodes(1).maxNodes(1).build();
    UpdateJob update =
        UpdateJob.builder().time(state.facts().now()).caller(ROOT).jobId(id).changes(one).build();
    StateExport export =
        export(StateMachine.apply(imported(fixture, saved), update).next(), release);
    export.note(saved);
    assertNull(export.of(saved).get(0).details().jobSizes());
  }

  @Test
  void aJobInNoPartitionCostsThatJobAlone() {
    ImportedFixture fixture = ImportedFixture.of("24.11");
    SavedJob saved = fixture.saved(fixture.job("later")).toBuilder().partition(",").build();
    assertEquals(0, imported(fixture, saved).jobs().size());
  }

  @Test
  void aJobWhoseNumberSlurmdbdHadNotToldYetHasNone() {
    ImportedFixture fixture = ImportedFixture.of("22.05");
    SavedJob saved =
        fixture.saved(fixture.job("held")).toBuilder().databaseIndex(NoVal.NO_VAL64).build();
    assertEquals(0, imported(fixture, saved).jobs().require(saved.jobId()).databaseIndex());
  }

  /** slurmctld sets JOB_UPDATE_DB when tasks leave an array, and tells slurmdbd seconds later. */
  @Test
  void aJobWhoseRecordIsOutOfDateIsToldAgain() {
    ImportedFixture fixture = ImportedFixture.of("22.05");
    SavedJob held = fixture.saved(fixture.job("held"));
    SavedJob saved = held.toBuilder().databaseIndex(7).jobState(held.jobState() | 0x200).build();
    assertEquals(0, imported(fixture, saved).jobs().require(saved.jobId()).databaseIndex());
  }

  private static SavedJob handedBack(ImportedFixture fixture, Job now, SavedJob was) {
    StateExport export = fixture.export(fixture.state().with(now));
    export.note(was);
    return export.of(was).getFirst();
  }

  /** sacct shows it as the job's Reason. */
  @ParameterizedTest
  @FieldSource(Fixture.EACH_RELEASE)
  void theLastReasonToWaitGoesBothWays(String release) {
    ImportedFixture fixture = ImportedFixture.of(release);
    SavedJob was =
        fixture.saved(fixture.job("two")).toBuilder()
            .stateReasonPreviouslyRecorded(JobReason.DEPENDENCY.value())
            .build();
    Job job = imported(fixture, was).jobs().require(was.jobId());
    assertEquals(JobReason.DEPENDENCY, job.waitedFor());

    Job held = job.toBuilder().waitedFor(JobReason.HELD_BY_USER).build();
    assertEquals(
        JobReason.HELD_BY_USER.value(),
        handedBack(fixture, held, was).stateReasonPreviouslyRecorded());
  }

  /** slurmctld adds MailDomain only to an address that it fills in, also when it loads a job. */
  @Test
  void aMailAddressGoesBothWaysAsItIs() {
    ImportedFixture fixture = ImportedFixture.of("24.11");
    SavedJob named =
        fixture.saved(fixture.job("later")).toBuilder().userName("alice").mailUser("alice").build();
    Job job = imported(fixture, named).jobs().require(named.jobId());
    assertEquals("alice", job.request().mailUser());

    SavedJob filledIn = named.toBuilder().mailUser("alice@example.org").build();
    Job cleared = job.toBuilder().request(job.request().toBuilder().mailUser(null).build()).build();
    assertNull(handedBack(fixture, cleared, filledIn).mailUser());
  }

  private static JobRequest sayable(JobRequest asked, Release release) {
    JobRequest.Builder said = asked.toBuilder();
    if (!release.atLeast(Release.V23_02)) {
      said.extra(null).containerId(null).nodeCounts(null);
    }
    if (!release.atLeast(Release.V24_05)) {
      said.segmentSize(0);
    }
    if (!release.atLeast(Release.V24_11)) {
      said.tasksPerGpu(NoVal.NO_VAL16).x11(0).x11MagicCookie(null).x11Target(null).x11TargetPort(0);
      said.oomKillStep(NoVal.NO_VAL16);
    }
    return said.build();
  }

  /**
   * Without what slurmctld does not save, or what follows from the rest; with one word for none.
   */
  private static Job comparable(Job job, Release release) {
    JobRequest asked = sayable(job.request(), release);
    boolean array = JobArrays.isPart(job);
    return job.toBuilder()
        .version(0)
        .databaseIndex(0)
        .qosId(QosId.NONE)
        .priorityFactors(Longs.of())
        .preferred(false)
        .switchWaitStart(null)
        .startMaxShare(NoVal.NO_VAL16)
        .sluid(Behaviour.CLUSTERS_HAVE_A_NUMBER.in(release) ? job.sluid() : Sluid.NONE)
        .launchState(JobLifecycle.isFinished(job) ? LaunchState.NONE : job.launchState())
        .launchTime(null)
        .launchAnswerTime(null)
        .request(
            asked.toBuilder()
                .addedCpus(0)
                .originalSize(null)
                .writtenNodes(null)
                .tasksImplied(false)
                .addedEnvironment(
                    asked.addedEnvironment().stream()
                        .filter(variable -> !array && variable.indexOf('=') > 0)
                        .toList())
                .arrayIndexes(null)
                .bitFlags(asked.bitFlags() & ~DERIVED)
                .boardsPerNode(orNone(asked.boardsPerNode()))
                .command(null)
                .cpusPerTask(orNone(asked.cpusPerTask()))
                .cronSpecification(null)
                .delayBootSeconds(
                    asked.delayBootSeconds() == NoVal.NO_VAL ? 0 : asked.delayBootSeconds())
                .environment(asked.batch() ? asked.environment() : null)
                .groupName(null)
                .identity(null)
                .maxCpus(asked.maxCpus() == 0 ? NoVal.NO_VAL : asked.maxCpus())
                .minCpusPerNode(Math.min(asked.minCpusPerNode(), NoVal.NO_VAL16 - 1))
                .minTmpDiskMiB(asked.minTmpDiskMiB() == NoVal.NO_VAL ? 0 : asked.minTmpDiskMiB())
                .partitionGiven(true)
                .waitAllNodes(asked.waitAllNodes() == NoVal.NO_VAL16 ? 0 : asked.waitAllNodes())
                .warnFlags(asked.warnFlags() & ~KillFlag.WARN_SENT.bit())
                .planeSize(orNone(asked.planeSize()))
                .priorityAsked(asked.priorityAsked() == 0 ? NoVal.NO_VAL : asked.priorityAsked())
                .qos(null)
                .script(asked.batch() ? asked.script() : null)
                .shareMode(asked.shareMode() > MCS ? NoVal.NO_VAL16 : asked.shareMode())
                .siteFactor(asked.siteFactor() == NoVal.NO_VAL ? NO_FACTOR : asked.siteFactor())
                .socketsPerBoard(orNone(asked.socketsPerBoard()))
                .standardOutput(JobArrays.standardOutput(job, release))
                .taskCount(asked.taskCount() == 0 ? NoVal.NO_VAL : asked.taskCount())
                .tasksPerGpu(orNone(asked.tasksPerGpu()))
                .timeMinMinutes(asked.timeMinMinutes() == NoVal.NO_VAL ? 0 : asked.timeMinMinutes())
                .build())
        .build();
  }

  private static int orNone(int count) {
    return count == 0 ? NoVal.NO_VAL16 : count;
  }

  /** A trial is exported only if it found more nodes than the job asks for. */
  private static Job withSavedTrial(Job job) {
    return job.trialNodes() > job.request().minNodes()
        ? job
        : job.toBuilder().trialNodes(0).build();
  }
}

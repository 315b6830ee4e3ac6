package baton.controller.rpc.submit.lua;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import baton.controller.apply.Fixture;
import baton.controller.clock.TimeSource;
import baton.controller.lua.AssignedValue;
import baton.controller.lua.JobRec;
import baton.controller.lua.LuaHost;
import baton.controller.lua.LuaLog;
import baton.controller.lua.LuaRecord;
import baton.controller.model.Job;
import baton.controller.model.JobState;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.flag.JobFlag;
import baton.controller.rpc.submit.PluginCall;
import baton.controller.rpc.submit.Verdict;
import baton.protocol.error.SlurmError;
import baton.protocol.message.JobDescription;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import baton.protocol.type.Release;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.Logger;
import org.slf4j.event.EventRecordingLogger;
import org.slf4j.event.SubstituteLoggingEvent;
import org.slf4j.helpers.SubstituteLogger;

/** The script of these tests runs the job's comment as Lua code. */
class JobSubmitLuaTest {
  private static final String SCRIPT =
      """
      -- baton: lua 5.1
      function slurm_job_submit(job_desc, part_list, uid)
        job, parts = job_desc, part_list
        return assert(loadstring(job.comment, "=comment"))()
      end
      function slurm_job_modify(job_desc, job_rec, part_list, uid)
        rec = job_rec
        return slurm_job_submit(job_desc, part_list, uid)
      end
      """;
  private static final Duration MESSAGE_TIMEOUT = Duration.ofMinutes(2);
  private static final String COUNT_JOBS =
      "local n = 0 for _ in pairs(slurm.jobs) do n = n + 1 end return n";
  private static final int OBJECT = 0;
  private static final int NAME = 1;
  private static final int READ = 2;
  private static final int WRITE = 3;
  private static final int VALUE = 4;

  @TempDir Path directory;
  private final Fixture cluster = Fixture.withNodes(2);
  private final AtomicLong nanos = new AtomicLong();
  private final CompletableFuture<String> userName = new CompletableFuture<>();
  private final TimeSource time =
      new TimeSource() {
        @Override
        public Instant now() {
          return Instant.EPOCH.plusNanos(nanos.get());
        }

        @Override
        public long monotonicNanos() {
          return nanos.get();
        }
      };
  private JobSubmitLua plugin;

  @BeforeEach
  void create() throws IOException {
    Files.writeString(directory.resolve("job_submit.lua"), SCRIPT);
    LuaHost host = LuaHost.of(directory.resolve("slurm.conf"), directory, ProcessBuilder::start);
    Lookups lookups =
        new Lookups((user, group) -> userName.join(), job -> null, earlier -> cluster.state());
    plugin = new JobSubmitLua(host, lookups, time, () -> MESSAGE_TIMEOUT);
  }

  @AfterEach
  void close() {
    plugin.close();
  }

  private void emulate(Release release) {
    cluster.configure(config -> config.release(release.label()));
  }

  private PluginCall call(String code) {
    JobDescription job =
        JobDescription.builder()
            .userId(Fixture.ALICE.uid())
            .groupId(Fixture.ALICE.gid())
            .environment(List.of("A=\u00ff"))
            .comment(code)
            .build();
    return new PluginCall(job, job.userId(), cluster.state());
  }

  private Verdict submit(String code) {
    return plugin.submit(call(code)).toCompletableFuture().join();
  }

  private Verdict modify(Job job, String code) {
    return plugin.modify(call(code), job).toCompletableFuture().join();
  }

  /** The rows of names.tsv for an object whose column includes the release. */
  private static List<String[]> rows(String object, int column, Release release)
      throws IOException {
    try (InputStream in = JobSubmitLuaTest.class.getResourceAsStream("names.tsv")) {
      return new String(in.readAllBytes(), UTF_8)
          .lines()
          .map(line -> line.split("\t", -1))
          .filter(row -> row[OBJECT].equals(object) && includes(row[column], release.label()))
          .toList();
    }
  }

  private static boolean includes(String releases, String label) {
    if (releases.equals("all") || releases.equals("-")) {
      return releases.equals("all");
    }
    return label.compareTo(releases.substring(0, 5)) >= 0
        && (releases.endsWith("+") || label.compareTo(releases.substring(6)) <= 0);
  }

  private static Set<String> names(String object, int column, Release release) throws IOException {
    return rows(object, column, release).stream()
        .map(row -> row[NAME])
        .collect(Collectors.toCollection(TreeSet::new));
  }

  @ParameterizedTest
  @EnumSource
  void hasTheFieldsOfEachRelease(Release release) throws IOException {
    assertEquals(names("job_desc", READ, release), JobDescFields.READABLE.names(release));
    assertEquals(names("job_rec", READ, release), JobRec.FIELDS.names(release));
    assertEquals(names("partition", READ, release), ClusterFields.PARTITION.names(release));
    assertEquals(names("reservation", READ, release), ClusterFields.RESERVATION.names(release));
    Set<String> writable = names("job_desc", READ, Release.NEWEST);
    writable.addAll(names("job_desc", READ, release));
    writable.removeIf(name -> !JobDescFields.isWritable(name, release));
    assertEquals(names("job_desc", WRITE, release), writable);
  }

  @ParameterizedTest
  @EnumSource
  void hasTheConstantsAndFunctionsOfEachRelease(Release release) throws IOException {
    emulate(release);
    Set<String> present = names("slurm", READ, release);
    StringBuilder code = new StringBuilder();
    for (String[] row : rows("slurm", READ, Release.NEWEST)) {
      String holds = row[VALUE].equals("-") ? "~= nil" : "== " + row[VALUE];
      code.append(complain("slurm." + row[NAME], present.contains(row[NAME]) ? holds : "== nil"));
    }
    names("global", READ, release).forEach(name -> code.append(complain(name, "~= nil")));
    code.append(
        complain("slurm.ESLURM_INVALID_QOS", release == Release.V22_05 ? "== nil" : "== 2066"));
    Verdict verdict = submit(code + "return slurm.ESLURM_INVALID_ACCOUNT");
    assertEquals(Verdict.refused(2045), verdict);
  }

  private static String complain(String name, String holds) {
    return "if not (%s %s) then slurm.log_user('%s') end ".formatted(name, holds, name);
  }

  @Test
  void changesTheDescriptionAsCWould() {
    JobDescription job =
        submit(
                """
                job.time_limit = "90.7" job.name = 12 job.comment = "" job.requeue = -1
                job.gres = "gpu:1,gres:mic" job.pn_min_memory = slurm.NO_VAL64 job.user_id = 0
                job.environment.B = job.environment.A .. "\\0cut" job.site_factor = -5
                """)
            .job();
    assertEquals(90, job.timeLimit());
    assertEquals("12", job.jobName());
    assertNull(job.comment());
    assertEquals(NoVal.INFINITE16, job.requeue());
    assertEquals("gres:gpu:1,gres:mic", job.tresPerNode());
    assertEquals(NoVal.NO_VAL64, job.minMemory());
    assertEquals(Fixture.ALICE.uid(), job.userId());
    assertEquals(List.of("B=\u00ff", "A=\u00ff"), job.environment());
    assertEquals((1L << 31) - 5, job.siteFactor());
  }

  @Test
  void anErrorAdmitsTheJobUntilSlurmctldRefusesItButADeadProcessNever() {
    String failing = "job.name = 'kept' slurm.log_user('a') job.qos = nil";
    emulate(Release.V25_11);
    Verdict admitted = submit(failing);
    assertEquals("kept", admitted.job().jobName());
    assertEquals("a", admitted.message());
    emulate(Release.V26_05);
    assertEquals(
        Verdict.refused(7405)
            .withMessage("comment:1: bad argument #3 to '?' (string expected, got nil)"),
        submit(failing));
    emulate(Release.V25_11);
    assertEquals(-1, submit("os.exit(0)").code());
  }

  /** Asks about a job while the script is busy with another, and waits for the verdict. */
  private Verdict queued(String code, Runnable meanwhile) {
    var _ = plugin.submit(call("_ = job.user_name"));
    CompletionStage<Verdict> waiting = plugin.submit(call(code));
    meanwhile.run();
    userName.complete("alice");
    return waiting.toCompletableFuture().join();
  }

  @Test
  void aWaitingRequestSeesTheJobsAcceptedMeanwhile() {
    assertEquals(1, queued(COUNT_JOBS, () -> cluster.accepted(Fixture.batch())).code());
  }

  @Test
  void aRequestThatHasWaitedLongIsNotBegun() {
    assertEquals(
        Verdict.outage(SlurmError.EAGAIN),
        queued("return 0", () -> nanos.addAndGet(MESSAGE_TIMEOUT.dividedBy(2).toNanos())));
    assertEquals(0, submit("return 0").code());
  }

  @Test
  void aComponentIsNotAcceptedOnceItsClientHasGivenUp() {
    PluginCall first = call("return 0");
    PluginCall late =
        new PluginCall(first.job(), first.caller(), first.state(), 1, MESSAGE_TIMEOUT);
    assertEquals(
        Verdict.outage(SlurmError.EAGAIN), plugin.submit(late).toCompletableFuture().join());
  }

  @Test
  void readsEveryFieldOfAJobAndListsTheCurrentJobs() {
    emulate(Release.NEWEST);
    assertEquals(0, submit(COUNT_JOBS).code());
    Job job =
        cluster.job(cluster.accepted(Fixture.batch().comment("{\"a\":[1,\"\u00c3\u00a4\"]}")));
    assertEquals(1, submit(COUNT_JOBS).code());
    String reads =
        JobRec.FIELDS.names(Release.NEWEST).stream()
            .map(name -> "_ = rec." + name + " ")
            .collect(Collectors.joining());
    String echo =
        "slurm.user_msg(slurm.to_json(slurm.from_yaml(slurm.to_yaml(slurm.from_json(rec.comment)))))";
    assertEquals("{\"a\":[1.0,\"\u00c3\u00a4\"]}", modify(job, reads + echo).message());
    emulate(Release.V22_05);
    assertNull(modify(job, "slurm.log_user('dropped')").message());
  }

  @Test
  void countsTheNodesThatAJobHolds() {
    JobId id = cluster.accepted(Fixture.batch().minNodes(2).maxNodes(2).minCpus(2));
    assertEquals(0, modify(cluster.job(id), "return rec.total_nodes").code());
    cluster.schedule();
    assertEquals(2, modify(cluster.job(id), "return rec.total_nodes").code());
  }

  /** What the script reads in a field of a job's record. */
  private String read(JobId id, String field) {
    return modify(cluster.job(id), "job.name = tostring(rec." + field + ")").job().jobName();
  }

  @Test
  void aStartedJobKeepsItsOtherPartitionsBehindItsOwn() {
    Partition main = cluster.state().config().partitions().get(0);
    List<Partition> asked =
        List.of(
            main.toBuilder().name(PartitionName.of("low")).priorityTier(1).build(),
            main.toBuilder().name(PartitionName.of("high")).priorityTier(2).build());
    cluster.configure(config -> config.partitions(asked));
    JobId id =
        cluster.accepted(Fixture.batch().partitions(asked.stream().map(Partition::name).toList()));
    cluster.schedule();
    assertEquals("high,low", read(id, "partition"));
  }

  @Test
  void theRecordWithAnArraysIdCountsTasksEvenAsTheLast() {
    JobId id = cluster.accepted(Fixture.batch().arrayIndexes("1-2"));
    assertEquals("2", read(id, "array_task_cnt"));
    cluster.schedule();
    assertEquals("0", read(id, "array_task_cnt"));
    assertEquals("nil", read(JobId.of(id.value() + 1), "array_task_cnt"));
  }

  @Test
  void aCompletingJobKeepsTheNodesAndCpusThatAreFreeAgain() {
    JobId id = cluster.accepted(Fixture.batch().minNodes(2).maxNodes(2).minCpus(2));
    cluster.schedule();
    Job running = cluster.job(id);
    Job completing =
        running.toBuilder()
            .state(JobState.CANCELLED)
            .stateFlags(JobFlag.COMPLETING.bit())
            .completingNodes(List.of(running.batchHost()))
            .build();
    String code = "job.name = rec.nodes .. ' ' .. rec.total_cpus";
    assertEquals(modify(running, code).job().jobName(), modify(completing, code).job().jobName());
  }

  @Test
  void aPendingJobHasTheStartThatBackfillExpects() {
    Job pending = cluster.job(cluster.accepted(Fixture.batch()));
    assertEquals(0, modify(pending, "return rec.start_time").code());
    Job planned = pending.toBuilder().expectedStart(Instant.ofEpochSecond(900)).build();
    assertEquals(900, modify(planned, "return rec.start_time").code());
  }

  @Test
  void mistakenAssignmentsCountAgainstTheLimitOfTheLog() {
    Queue<SubstituteLoggingEvent> events = new ArrayDeque<>();
    Logger recorded = new EventRecordingLogger(new SubstituteLogger("", events, false), events);
    ScriptCall call =
        ScriptCall.withoutJob(cluster.state(), null, new LuaLog(recorded, time), time.now());
    AssignedValue value = new AssignedValue("string", "a", null);
    for (int i = 0; i < 2_000; i++) {
      call.write(new LuaRecord("job_desc", ""), "user_id", value);
      call.write(ScriptCall.ENVIRONMENT, "A", value);
    }
    assertEquals(3_000, events.size());
  }
}

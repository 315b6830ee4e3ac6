package baton.dist;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.clock.TimeSource;
import baton.controller.command.Caller;
import baton.controller.command.Command;
import baton.controller.command.RequeueJob;
import baton.controller.command.TimePassed;
import baton.controller.fault.ProcessFaultHandler;
import baton.controller.journal.ReplicatedCluster;
import baton.controller.journal.ReplicatorLog;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobState;
import baton.controller.replication.Replicator;
import baton.controller.replication.group.ReplicationSettings;
import baton.dist.console.ExitCode;
import baton.protocol.type.Gid;
import baton.protocol.type.JobId;
import baton.protocol.type.Uid;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** What real slurmctlds left behind goes through a controller's log, and comes out again. */
@Execution(ExecutionMode.CONCURRENT)
final class ExportCommandTest {
  private static final Path FIXTURES = Path.of("../importer/src/test/state");

  private static final int SAVED_AT = Integer.BYTES + "PROTOCOL_VERSION ".length() + Short.BYTES;

  @TempDir Path directory;

  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  private int run(String... arguments) {
    CommandLine commandLine = Baton.commandLine();
    commandLine.setOut(new PrintWriter(out));
    commandLine.setErr(new PrintWriter(err));
    return commandLine.execute(arguments);
  }

  /** The fixtures' own slurm.conf, for a cluster of that name, and for whoever runs this. */
  private String conf(String release) throws IOException {
    String text =
        Files.readString(FIXTURES.resolve("slurm.conf"))
            .replaceAll("(?m)^ClusterName=.*$", "ClusterName=state" + release.replace(".", ""))
            .replaceAll("(?m)^SlurmUser=.*$", "SlurmUser=" + System.getProperty("user.name"));
    return Files.writeString(directory.resolve("slurm.conf"), text).toString();
  }

  private static List<Path> files(Path root) throws IOException {
    try (Stream<Path> all = Files.walk(root)) {
      return all.filter(Files::isRegularFile).map(root::relativize).sorted().toList();
    }
  }

  /** What a file holds, without the time when it was saved, which stands behind tag and version. */
  private static byte[] bytes(Path file) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    if (Set.of("job_state", "node_state", "part_state").contains(file.getFileName().toString())) {
      Arrays.fill(bytes, SAVED_AT, SAVED_AT + Long.BYTES, (byte) 0);
    }
    return bytes;
  }

  /** Exports the fixture of 24.11 after slurm.conf was changed; returns what is printed. */
  private String exportAfter(UnaryOperator<String> edit, String... options) throws IOException {
    String conf = conf("24.11");
    String data = directory.resolve("data").toString();
    if (!Files.exists(Path.of(data))) {
      String from = FIXTURES.resolve("24.11").toString();
      assertEquals(
          ExitCode.DONE,
          run("import", "--slurm-conf", conf, "--state", from, "--data", data),
          err::toString);
    }
    Files.writeString(Path.of(conf), edit.apply(Files.readString(Path.of(conf))));
    Path back = Files.createTempDirectory(directory, "back");
    List<String> export = new ArrayList<>(List.of("export", "--slurm-conf", conf, "--data", data));
    export.addAll(List.of("--slurm-release", "24.11", "--state", back.toString()));
    export.addAll(List.of(options));
    out.getBuffer().setLength(0);
    assertEquals(ExitCode.DONE, run(export.toArray(String[]::new)), err::toString);
    assertEquals(files(FIXTURES.resolve("24.11")), files(back));
    return out.toString();
  }

  /** Commits a time to a stopped controller of the 24.11 fixture, and returns the new state. */
  private static ClusterState commit(Path data, Function<ReplicatorLog, Instant> time)
      throws Exception {
    return commit(
        data, "24.11", log -> TimePassed.builder().time(time.apply(log)).namesJobs(true).build());
  }

  private static ClusterState commit(
      Path data, String release, Function<ReplicatorLog, Command> command) throws Exception {
    try (var replicator =
        Replicator.start(
            ReplicationSettings.alone(data, "state" + release.replace(".", "")),
            new ReplicatedCluster(),
            new ProcessFaultHandler())) {
      assertTrue(replicator.awaitLeading(Duration.ofMinutes(2)));
      ReplicatorLog log = new ReplicatorLog(replicator, TimeSource.system());
      log.submit(command.apply(log)).toCompletableFuture().join();
      return log.state();
    }
  }

  /** The procedure of docs/admin/high-availability.md. */
  @Test
  void anExportAndImportBringBackATimeThatIsYearsAhead() throws Exception {
    String conf = conf("24.11");
    Path data = directory.resolve("data");
    Path fresh = directory.resolve("fresh");
    String saved = Files.createDirectory(directory.resolve("saved")).toString();
    String from = FIXTURES.resolve("24.11").toString();
    assertEquals(
        ExitCode.DONE,
        run("import", "--slurm-conf", conf, "--state", from, "--data", data.toString()));
    Instant wrong = Instant.now().plus(Duration.ofDays(5 * 365)).truncatedTo(ChronoUnit.SECONDS);
    commit(data, log -> wrong);
    ClusterState stuck = commit(data, ReplicatorLog::now);
    assertFalse(stuck.facts().now().isBefore(wrong));

    assertEquals(
        ExitCode.DONE,
        run(
            "export",
            "--slurm-conf",
            conf,
            "--data",
            data.toString(),
            "--slurm-release",
            "24.11",
            "--state",
            saved),
        err::toString);
    assertEquals(
        ExitCode.DONE,
        run("import", "--slurm-conf", conf, "--state", saved, "--data", fresh.toString()),
        err::toString);
    ClusterState cured = commit(fresh, ReplicatorLog::now);
    assertTrue(cured.facts().now().isBefore(wrong));
    assertFalse(jobStates(stuck).isEmpty());
    assertEquals(jobStates(stuck), jobStates(cured));
  }

  private static Map<JobId, JobState> jobStates(ClusterState state) {
    return state.jobs().values().stream().collect(Collectors.toMap(Job::id, Job::state));
  }

  @Test
  void jobsThatSlurmctldWouldEndAreWrittenAndNamed() throws IOException {
    String whole = exportAfter(conf -> conf);
    assertFalse(whole.contains("BEFORE"), whole);
    UnaryOperator<String> withoutNode =
        conf ->
            conf.replaceAll("(?m)^NodeName=n1 .*$", "")
                .replaceAll("Nodes=n(1|\\[1-3])", "Nodes=n2");
    String text = exportAfter(withoutNode);
    assertTrue(
        text.matches(
            "(?s).*BEFORE.*jobs [0-9,]+: [^\n]*have node n1 any more\n *-> put that back.*only then.*"),
        text);
    String json = exportAfter(withoutNode, "--json").replaceAll("\\s", "");
    assertTrue(
        json.matches(
            "\\{\"jobs\":\\d+,\"behind\":\\[],\"dangers\":\\[\\{\"jobs\":\\[\\d.*noden1.*"),
        json);
    String partition = exportAfter(conf -> conf.replaceAll("(?m)^PartitionName=main .*$", ""));
    assertTrue(
        partition.contains("without -R: slurm.conf does not have partition main"), partition);
  }

  /** No node registers here. */
  @Test
  void nodesThatHaveNotReportedSinceACrashAreNamed() throws IOException {
    String from = FIXTURES.resolve("24.11").toString();
    List<String> crashed = new ArrayList<>(List.of("import", "--hold-pending", "--state", from));
    crashed.addAll(List.of("--slurm-conf", conf("24.11")));
    crashed.addAll(List.of("--data", directory.resolve("data").toString()));
    assertEquals(ExitCode.DONE, run(crashed.toArray(String[]::new)), err::toString);
    String reason = "nodes? n1[^\n\"]* not registered since slurmctld died";
    String text = exportAfter(conf -> conf);
    assertTrue(
        text.matches("(?s).*BEFORE.*\n  " + reason + "[^\n]*\n *-> start slurmd.*only then.*"),
        text);
    String json = exportAfter(conf -> conf, "--json").replaceAll("\\s", "");
    String danger = "\\{\"jobs\":\\[],\"reason\":\"" + reason.replace(" ", "");
    assertTrue(json.matches(".*\"dangers\":\\[.*" + danger + ".*"), json);
  }

  @ParameterizedTest
  @CsvSource({"25.05, false", "25.11, true"})
  void aRequeuedHetJobIsNamedWhereSlurmctldCouldCancelIt(String release, boolean isNamed)
      throws Exception {
    String conf = conf(release);
    Path data = directory.resolve("data");
    String from = FIXTURES.resolve(release).toString();
    assertEquals(
        ExitCode.DONE,
        run("import", "--slurm-conf", conf, "--state", from, "--data", data.toString()));
    JobId leader = hetLeader(commit(data, release, ExportCommandTest::requeueOfTheHetJob));
    String back = Files.createDirectory(directory.resolve("back")).toString();
    List<String> export = new ArrayList<>(List.of("export", "--slurm-conf", conf, "--state", back));
    export.addAll(List.of("--data", data.toString(), "--slurm-release", release));
    assertEquals(ExitCode.DONE, run(export.toArray(String[]::new)), err::toString);
    String warning =
        "jobs %d,%d: slurmctld could cancel a heterogeneous job"
            .formatted(leader.value(), leader.value() + 1);
    assertEquals(isNamed, out.toString().contains(warning), out::toString);
  }

  /** No node reports here, so the job stays COMPLETING. */
  private static Command requeueOfTheHetJob(ReplicatorLog log) {
    Caller root = Caller.builder().uid(Uid.ROOT).gid(Gid.of(0)).operator(true).build();
    return RequeueJob.builder().time(log.now()).caller(root).jobId(hetLeader(log.state())).build();
  }

  private static JobId hetLeader(ClusterState state) {
    return state.jobs().values().stream()
        .filter(job -> "het".equals(job.request().name()))
        .findFirst()
        .orElseThrow()
        .hetJobId();
  }

  @ParameterizedTest
  @ValueSource(strings = {"22.05", "23.02", "23.11", "24.05", "24.11", "25.05", "25.11", "26.05"})
  void whatNobodyChangedComesBackAsItWas(String release) throws IOException {
    Path fixture = FIXTURES.resolve(release);
    String conf = conf(release);
    String data = directory.resolve("data").toString();
    String from = fixture.toString();
    assertEquals(
        ExitCode.DONE,
        run("import", "--slurm-conf", conf, "--state", from, "--data", data),
        err::toString);
    assertTrue(out.toString().contains("everything was taken over"), out::toString);
    assertEquals(
        ExitCode.UNSAFE,
        run("import", "--slurm-conf", conf, "--state", from, "--data", data),
        "it has jobs already");
    Path back = Files.createDirectory(directory.resolve("back"));
    String[] export = {
      "export",
      "--slurm-conf",
      conf,
      "--data",
      data,
      "--slurm-release",
      release,
      "--state",
      back.toString()
    };
    assertEquals(ExitCode.DONE, run(export), err::toString);
    assertEquals(files(fixture), files(back));
    for (Path file : files(fixture)) {
      assertArrayEquals(bytes(fixture.resolve(file)), bytes(back.resolve(file)), file::toString);
    }
    assertEquals(ExitCode.UNSAFE, run(export), "there is something in the directory");
  }
}

package baton.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.dist.console.ExitCode;
import baton.importer.read.StateDirectory;
import baton.importer.read.StateSource;
import baton.importer.state.StateFormats;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** What {@code baton import} says of states that real slurmctlds left behind, whole and damaged. */
final class ImportCommandTest {
  private static final Path FIXTURES = Path.of("../importer/src/test/state");

  @TempDir Path directory;

  private StringWriter out;
  private StringWriter err;
  private Path conf;

  @BeforeEach
  void configure() throws IOException {
    conf = directory.resolve("slurm.conf");
    configure("state2411");
  }

  private void configure(String cluster) throws IOException {
    Files.writeString(
        conf,
        "ClusterName="
            + cluster
            + "\nSlurmctldHost=ctl\nSlurmUser=root\nNodeName=n[1-4]\n"
            + "PartitionName=main Nodes=ALL\n");
  }

  private int run(Path state, String... more) {
    out = new StringWriter();
    err = new StringWriter();
    CommandLine commandLine = Baton.commandLine();
    commandLine.setOut(new PrintWriter(out));
    commandLine.setErr(new PrintWriter(err));
    String[] first = {"import", "--slurm-conf", conf.toString(), "--state", state.toString()};
    return commandLine.execute(
        Stream.concat(Arrays.stream(first), Arrays.stream(more)).toArray(String[]::new));
  }

  private Path copy(String release) throws IOException {
    Path from = FIXTURES.resolve(release);
    Path to = directory.resolve("state");
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file).toString()));
      }
    }
    return to;
  }

  @Test
  void whatIsWholeIsCounted() {
    assertEquals(ExitCode.DONE, run(FIXTURES.resolve("24.11"), "--strict"), () -> "" + err + out);
    String text = out.toString();
    assertTrue(text.contains("cluster: state2411\nrelease: 24.11\n"), text);
    assertTrue(
        text.contains("2 arrays, 2 cancelled, 6 complete, 1 failed, 2 heterogeneous, 45 jobs"),
        text);
    assertTrue(text.contains("5 partitions"), text);
    assertTrue(text.contains("2 reservations"), text);
    assertTrue(text.contains("38 environments, 38 scripts"), text);
    assertTrue(text.contains("1 crontabs"), text);
    assertTrue(text.contains("no damage was found"), text);
  }

  @Test
  void theSameForPrograms() {
    assertEquals(ExitCode.DONE, run(FIXTURES.resolve("24.11"), "--json"));
    String text = out.toString();
    assertTrue(text.startsWith("{\"cluster\": \"state2411\", \"release\": \"24.11\""), text);
    assertTrue(text.contains("{\"file\": \"resv_state\", \"release\": \"24.11\""), text);
    assertTrue(text.endsWith("\"faults\": []}" + System.lineSeparator()), text);
  }

  @Test
  void damageIsToldAndRefusedIfStrict() throws IOException {
    Path state = copy("24.11");
    byte[] jobs = Files.readAllBytes(state.resolve("job_state"));
    Files.write(state.resolve("job_state"), Arrays.copyOf(jobs, 5_000));
    assertEquals(ExitCode.DONE, run(state));
    assertTrue(out.toString().contains("  job_state at byte "), out::toString);
    assertTrue(out.toString().contains("script: belongs to no job"), out::toString);
    assertEquals(ExitCode.UNSAFE, run(state, "--strict"));
  }

  /** Jobs would be lost: no controller can start there. */
  @Test
  void damagedJobsAreNotImported() throws IOException {
    Path state = copy("24.11");
    byte[] jobs = Files.readAllBytes(state.resolve("job_state"));
    Files.write(state.resolve("job_state"), Arrays.copyOf(jobs, jobs.length - 1));
    Path data = directory.resolve("data");
    assertEquals(ExitCode.UNSAFE, run(state, "--data", data.toString()));
    assertTrue(err.toString().startsWith("nothing was imported: job_state at byte "), "" + err);
    assertFalse(Files.exists(data));
  }

  private String imported(String logged, String... options) throws IOException {
    Path log = Files.writeString(directory.resolve("slurmctld.log"), logged);
    Files.writeString(
        conf,
        Files.readString(FIXTURES.resolve("slurm.conf"))
                .replaceAll("(?m)^ClusterName=.*$", "ClusterName=state2411")
                .replaceAll("(?m)^SlurmUser=.*$", "SlurmUser=" + System.getProperty("user.name"))
            + "SlurmctldLogFile=%s\n".formatted(log));
    Stream<String> data = Stream.of("--data", directory.resolve("data").toString());
    String[] all = Stream.concat(data, Arrays.stream(options)).toArray(String[]::new);
    assertEquals(ExitCode.DONE, run(FIXTURES.resolve("24.11"), all), err::toString);
    return out.toString();
  }

  private static String endsOfAllJobs() {
    return IntStream.range(1, 100)
        .mapToObj("_job_complete: JobId=%d done\n"::formatted)
        .collect(Collectors.joining());
  }

  @Test
  void aRunThatOnlyTheLogHasIsHeld() throws IOException {
    String said = imported(endsOfAllJobs());
    assertTrue(said.contains("is held: slurmctld's log has a run that it did not save"), said);
  }

  /** The lines as slurmctld writes them, so many seconds after the fixture's save. */
  private static String at(int seconds, String lines) throws IOException {
    long saved =
        StateDirectory.open(StateSource.of(FIXTURES.resolve("24.11")))
            .flatMap(state -> state.header(StateFormats.JOBS))
            .orElseThrow()
            .savedAt();
    String time =
        DateTimeFormatter.ofPattern("'['uuuu-MM-dd'T'HH:mm:ss.SSS'] '")
            .format(Instant.ofEpochSecond(saved + seconds).atZone(ZoneId.systemDefault()));
    return lines.lines().map(line -> time + line + "\n").collect(Collectors.joining());
  }

  private static void assertOnlyLoggedRunsAreHeld(String said) {
    assertTrue(said.contains("is held: slurmctld's log has a run that it did not save"), said);
    assertFalse(said.contains("pending jobs or arrays are held"), said);
  }

  @Test
  void aRunIsFoundHoweverMuchWasLoggedAfterIt() throws IOException {
    String noise = at(2, "debug:  " + "x".repeat(1000)).repeat(17_000);
    assertOnlyLoggedRunsAreHeld(imported(at(-1, "saved") + at(1, endsOfAllJobs()) + noise));
  }

  @ParameterizedTest
  @ValueSource(strings = {".1.gz", "-20270101", "-20270101.gz", ".2"})
  void aRunIsFoundInARotatedLog(String suffix) throws IOException {
    try (OutputStream file = Files.newOutputStream(directory.resolve("slurmctld.log" + suffix));
        OutputStream log = suffix.endsWith(".gz") ? new GZIPOutputStream(file) : file) {
      log.write((at(-1, "saved") + at(1, endsOfAllJobs())).getBytes(StandardCharsets.UTF_8));
    }
    assertOnlyLoggedRunsAreHeld(imported(at(2, "Logrotate signal (SIGUSR2) received")));
  }

  @Test
  void allPendingJobsAreHeldIfTheLogBeginsAfterTheLastSave() throws IOException {
    String said = imported(at(5, "_job_complete: JobId=1000 done"));
    assertTrue(said.contains("SlurmctldLogFile does not reach back to the last save"), said);
    assertTrue(said.contains("pending jobs or arrays are held"), said);
  }

  @Test
  void aLogThatCannotShowHowSlurmctldEndedIsNamed() throws IOException {
    String said = imported(at(5, "Logrotate signal (SIGUSR2) received"));
    assertTrue(said.contains("A crash of slurmctld may go unnoticed"), said);
    assertFalse(said.contains(" held"), said);
  }

  @Test
  void aMissingLogIsNamedThoughTheFilesShowNoCrash() throws IOException {
    String said = imported("");
    assertTrue(err.toString().contains("a crash of slurmctld may go unnoticed"), err::toString);
    assertFalse(said.contains(" held"), said);
  }

  @Test
  void theLogOfACleanShutdownHoldsNothing() throws IOException {
    String said = imported(endsOfAllJobs() + "Saving all slurm state\n");
    assertFalse(said.contains(" held"), said);
    assertFalse(err.toString().contains("unnoticed"), err::toString);
  }

  @Test
  void allPendingJobsAreHeldOnRequest() throws IOException {
    String said = imported("", "--hold-pending");
    assertTrue(said.contains("pending jobs or arrays are held"), said);
  }

  @Test
  void anotherClusterIsTold() throws IOException {
    configure("other");
    assertEquals(ExitCode.UNSAFE, run(FIXTURES.resolve("24.11"), "--strict"));
    assertTrue(
        out.toString()
            .contains("clustername: belongs to cluster state2411, but slurm.conf names other"),
        out::toString);
  }

  @Test
  void whatCannotBeRead() throws IOException {
    assertEquals(ExitCode.FAILED, run(directory.resolve("nowhere")));
    assertEquals(ExitCode.FAILED, run(Files.createDirectory(directory.resolve("empty"))));
    Files.writeString(conf, "ClusterName=state2411\nSlurmctldHost=ctl\nNodeName=n1 CPUs=none\n");
    assertEquals(ExitCode.USAGE, run(FIXTURES.resolve("24.11")));
    assertTrue(err.toString().contains(conf + ":3: error"), err::toString);
    assertFalse(out.toString().contains("FILE"), out::toString);
    assertEquals(ExitCode.USAGE, Baton.commandLine().execute("import", "--data", "d"));
  }
}

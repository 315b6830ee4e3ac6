package baton.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.dist.console.ExitCode;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import picocli.CommandLine;

/**
 * What {@code baton preflight} says of saved states and settings where nothing runs; beside real
 * daemons see {@code bin/migration/preflight-check}.
 */
@Execution(ExecutionMode.CONCURRENT) // each waits for a munged that is not there
final class PreflightCommandTest {
  private static final Path FIXTURES = Path.of("../importer/src/test/state");

  @TempDir Path directory;

  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  private int run(String conf, String... more) throws IOException {
    Path file = directory.resolve("slurm.conf");
    Files.writeString(file, conf);
    CommandLine commandLine = Baton.commandLine();
    commandLine.setOut(new PrintWriter(out));
    commandLine.setErr(new PrintWriter(err));
    String[] first = {"preflight", "--slurm-conf", file.toString()};
    return commandLine.execute(
        Stream.concat(Arrays.stream(first), Arrays.stream(more)).toArray(String[]::new));
  }

  private static String conf(String cluster, String more) {
    return "ClusterName="
        + cluster
        + "\nSlurmctldHost=localhost\nSlurmctldPort=1\nSlurmUser=root\n"
        + "AuthInfo=socket=/nowhere\nNodeName=n[1-4] NodeAddr=127.0.0.1\nPartitionName=main Nodes=ALL\n"
        + more;
  }

  private void says(String text) {
    assertTrue(out.toString().contains(text), () -> "not there: " + text + "\n" + out + err);
  }

  @Test
  void jobsAreCountedByWhatTheyWouldNotGet() throws IOException {
    String few = conf("state2411", "").replace("n[1-4]", "n[1-2]");
    int code = run(few, "--state", FIXTURES.resolve("24.11").toString());
    assertEquals(ExitCode.UNSAFE, code, () -> "" + out + err);
    says("is from Slurm 24.11; unfinished jobs: ");
    says("no-go  jobs       cannot be taken over: ");
    says("job 3 held [n4], not in slurm.conf: now COMPLETE");
  }

  @Test
  void withoutMungeNothingCanBeTakenOver() throws IOException {
    assertEquals(ExitCode.UNSAFE, run(conf("c", "")));
    says("no-go  munge      munged cannot encode a credential at /nowhere");
  }

  @Test
  void theStateOfAnotherClusterIsTold() throws IOException {
    run(conf("other", ""), "--state", FIXTURES.resolve("26.05").toString());
    says("no-go  state      the state belongs to cluster state2605, but slurm.conf names other");
  }

  @Test
  void jobSubmitLuaIsLoaded() throws IOException {
    Path script = directory.resolve("job_submit.lua");
    Files.writeString(script, "require('not_installed')");
    run(conf("c", "JobSubmitPlugins=job_submit/lua\n"));
    says("no-go  job_submit ");
    says("module 'not_installed' not found");
    Files.writeString(
        script,
        "-- baton: lua 5.4\nfunction slurm_job_submit() end function slurm_job_modify() end");
    run(conf("c", "JobSubmitPlugins=lua\n"));
    says("job_submit.lua loads with Lua 5.4");
  }

  @Test
  void hierarchicalResourcesGiveAWarning() throws IOException {
    run(conf("c", ""));
    assertFalse(out.toString().contains("resources.yaml"), out::toString);
    Path resources = Files.writeString(directory.resolve("resources.yaml"), "- resource: power\n");
    run(conf("c", ""));
    says("warn   settings   " + resources + " exists");
  }

  @Test
  void oneObjectForPrograms() throws IOException {
    run(
        conf("c", "SchedulerParameters=no_backup_scheduling\n"),
        "--json",
        "--data",
        directory.resolve("data").toString());
    assertTrue(out.toString().startsWith("{\"verdict\": \"no-go\", \"findings\": [{\"check\": "));
    says("{\"check\": \"settings\", \"verdict\": \"warn\", \"found\": \"" + directory);
    says("{\"check\": \"data\", ");
  }

  /** slurmctld runs on, and does not start again. */
  @Test
  void keysForWhichSlurmRefusesTheFileAreNoGo() throws IOException {
    run(conf("c", "SchedulerTyp=sched/backfill\nNodeName=n9 NodeAddr=127.0.0.1 RealMemry=4000\n"));
    says("no-go  settings   " + directory + "/slurm.conf:8 SchedulerTyp=sched/backfill");
    says("-> Did you mean SchedulerType? Correct it or remove it.");
    says("no-go  settings   " + directory + "/slurm.conf:9 RealMemry=4000");
  }

  @Test
  void aWrongConfigurationIsNamedByLine() throws IOException {
    assertEquals(ExitCode.USAGE, run("ClusterName=c\nSlurmctldHost=ctl\nNodeName=n1 CPUs=none\n"));
    assertTrue(err.toString().contains("slurm.conf:3: error"), err::toString);
  }
}

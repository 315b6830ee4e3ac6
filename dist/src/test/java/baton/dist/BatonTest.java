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
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** What the command line says, and its exit codes. */
final class BatonTest {
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  private int run(String... arguments) {
    return run(Baton.commandLine(), arguments);
  }

  private int run(CommandLine commandLine, String... arguments) {
    commandLine.setOut(new PrintWriter(out));
    commandLine.setErr(new PrintWriter(err));
    return commandLine.execute(arguments);
  }

  @Test
  void everyCommandExplainsItself() {
    assertEquals(ExitCode.DONE, run("--help"));
    assertTrue(out.toString().contains("controller"), out::toString);
    assertEquals(ExitCode.DONE, run("controller", "--help"));
    assertTrue(out.toString().contains("--slurm-conf"), out::toString);
  }

  @Test
  void aTokenComesWithWhatToDoWithIt() {
    ClusterCommand.printToken(
        new PrintWriter(out), new PrintWriter(err), "token", "d", "ctl4:6900");
    assertEquals("token\n", out.toString());
    assertTrue(err.toString().contains("then add d=ctl4:6900"), err::toString);
    assertTrue(err.toString().contains("--join-file FILE"), err::toString);
  }

  @Test
  void aCommandAloneIsTheSameAsAmongAll() {
    for (String name : Baton.commandLine().getSubcommands().keySet()) {
      run(name, "--help");
      String among = out.toString();
      out.getBuffer().setLength(0);
      run(Baton.commandLine(name), name, "--help");
      assertEquals(among, out.toString());
      assertTrue(among.contains("baton " + name), among);
      out.getBuffer().setLength(0);
    }
  }

  @Test
  void aConfigurationIsCheckedWithoutAStart(@TempDir Path directory) throws IOException {
    Path conf = directory.resolve("slurm.conf");
    Files.writeString(
        conf,
        """
        ClusterName=test
        SlurmctldHost=ctl
        SlurmUser=root
        NodeName=n1
        PartitionName=p Nodes=n1
        """);
    String data = directory.resolve("data").toString();
    String file = conf.toString();
    assertEquals(ExitCode.DONE, run("controller", "--check", "--slurm-conf", file, "--data", data));
    assertTrue(out.toString().contains("cluster test, data in " + data), out::toString);
    assertFalse(Files.exists(Path.of(data)));
    String peers = "a=ctl1:6900,b=ctl2";
    assertEquals(
        ExitCode.USAGE,
        run(
            "controller",
            "--check",
            "--slurm-conf",
            file,
            "--data",
            data,
            "--id",
            "a",
            "--peers",
            peers));
    assertTrue(err.toString().contains("not " + peers), err::toString);
  }

  @Test
  void eachCommandPrintsTheVersionOfTheBuild() throws IOException {
    String revision = Files.readString(Path.of("../pom.xml")).split("</?revision>", -1)[1];
    assertEquals(ExitCode.DONE, run("cluster", "add", "--version"));
    assertEquals("baton " + revision, out.toString().strip());
  }

  @Test
  void theVersionIsACommandToo() {
    assertEquals(ExitCode.DONE, run("--version"));
    String version = out.toString();
    out.getBuffer().setLength(0);
    assertEquals(ExitCode.DONE, run("version"));
    assertEquals(version, out.toString());
  }

  @Test
  void whatIsWrongIsNotHiddenAboveTheWholeUsage() {
    assertEquals(ExitCode.USAGE, run("controller", "--data", "d", "--stand-by"));
    assertEquals(
        List.of("Unknown option: '--stand-by'", "See: baton controller --help"),
        err.toString().lines().filter(line -> !line.startsWith("Possible")).toList());
  }

  @Test
  void wrongUsageIsSaid() {
    assertEquals(ExitCode.USAGE, run());
    assertEquals(ExitCode.USAGE, run("controller"));
    assertEquals(ExitCode.USAGE, run("controller", "--data", "d", "--http", "nonsense"));
    assertEquals(ExitCode.USAGE, run("controller", "--data", "d", "--slurm-version", "17.11.1"));
    assertTrue(err.toString().contains("17.11.1"), err::toString);
  }

  @Test
  void aWrongConfigurationIsSaidWithFileAndLine(@TempDir Path directory) throws IOException {
    Path conf = directory.resolve("slurm.conf");
    Files.writeString(conf, "ClusterName=test\nSlurmctldHost=ctl\nNodeName=n1 CPUs=nonsense\n");
    int code =
        run(
            "controller",
            "--standby",
            "--slurm-conf",
            conf.toString(),
            "--data",
            directory.resolve("data").toString());
    assertEquals(ExitCode.USAGE, code);
    assertEquals(1, err.toString().lines().count(), "said once: " + err);
    assertTrue(err.toString().contains(conf + ":3: error"), err::toString);
  }

  @Test
  void aBackupNamesTheDirectoryThatIsNotThere(@TempDir Path directory) {
    Path missing = directory.resolve("backups");
    assertEquals(ExitCode.USAGE, run("backup", missing.resolve("cluster").toString()));
    assertTrue(err.toString().contains("there is no directory " + missing), err::toString);
  }

  @Test
  void aRestoreNamesTheFileThatIsNotThere(@TempDir Path directory) {
    String file = directory.resolve("backup").toString();
    assertEquals(
        ExitCode.FAILED, run("restore", file, "--data", directory.resolve("data").toString()));
    assertEquals(
        "nothing was restored: " + file + ": no such file or directory", err.toString().strip());
  }
}

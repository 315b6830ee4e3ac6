package baton.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.protocol.program.TestProgram;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the Debian package's scripts do with the jobs of a cluster, below another root. */
final class PackageScriptsTest {
  private static final Path SCRIPTS = Path.of("debian").toAbsolutePath();

  @TempDir private Path root;
  private Path data;
  private String said;

  @BeforeEach
  void install() throws IOException, InterruptedException {
    data = Files.createDirectories(root.resolve("var/lib/baton"));
    Files.createDirectories(root.resolve("run/systemd/system"));
    Files.createDirectories(root.resolve("var/lib/baton-shadow"));
    program("systemctl", "test -e \"$DPKG_ROOT/active\"");
    program("deb-systemd-invoke", "rm -f \"$DPKG_ROOT/active\"");
    Files.createFile(root.resolve("active"));
  }

  private void program(String name, String line) throws IOException, InterruptedException {
    Path file = Files.createDirectories(root.resolve("bin")).resolve(name);
    TestProgram.write(file, "#!/bin/sh\n" + line + "\n");
  }

  private int run(String script, String... arguments) throws IOException, InterruptedException {
    ProcessBuilder shell = new ProcessBuilder("/bin/sh", SCRIPTS.resolve(script).toString());
    shell.command().addAll(List.of(arguments));
    shell.environment().put("DPKG_ROOT", root.toString());
    shell.environment().put("BATON_CONF", root.resolve("etc/baton/baton.yaml").toString());
    shell.environment().remove("JAVA_HOME");
    shell.environment().remove("BATON_HOME");
    shell.environment().put("PATH", root.resolve("bin") + ":/usr/bin:/bin");
    Process process = shell.redirectErrorStream(true).start();
    said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    return process.waitFor();
  }

  private boolean isActive() {
    return Files.exists(root.resolve("active"));
  }

  @Test
  void theControllerThatRunsTheClusterIsNotRemoved() throws Exception {
    Files.writeString(data.resolve("runs-cluster"), "fresh\n");
    assertEquals(1, run("baton.prerm", "remove"));
    assertTrue(said.contains("it runs the cluster fresh here"), said);
    assertTrue(said.contains("baton handback"), said);
    assertTrue(isActive());
    Files.delete(root.resolve("active"));
    assertEquals(0, run("baton.prerm", "remove"), said);
  }

  @ParameterizedTest
  @ValueSource(strings = {"/srv/jobs", "/srv/jobs  # the SSD", "\"/srv/jobs\"", "'/srv/jobs' "})
  void itsDataMayStandElsewhere(String value) throws Exception {
    Path elsewhere = Files.createDirectories(root.resolve("srv/jobs"));
    Files.writeString(elsewhere.resolve("runs-cluster"), "fresh\n");
    Files.writeString(
        Files.createDirectories(root.resolve("etc/baton")).resolve("baton.yaml"),
        "# ours\ndata: " + value + "\n");
    assertEquals(1, run("baton.prerm", "remove"));
    assertTrue(isActive());
  }

  @Test
  void oneThatStandsByIsStoppedAndUpgradesAreNotHeldUp() throws Exception {
    assertEquals(0, run("baton.prerm", "remove"), said);
    assertFalse(isActive());
    Files.writeString(data.resolve("runs-cluster"), "fresh\n");
    Files.createFile(root.resolve("active"));
    assertEquals(0, run("baton.prerm", "upgrade"), said);
    assertTrue(isActive());
  }

  @Test
  void aPurgeKeepsTheOnlyCopyOfTheJobs() throws Exception {
    Files.writeString(data.resolve("runs-cluster"), "fresh\n");
    assertEquals(0, run("baton.postrm", "purge"), said);
    assertTrue(said.contains("/var/lib/baton is kept"), said);
    assertTrue(Files.exists(data));
    assertFalse(Files.exists(root.resolve("var/lib/baton-shadow")));
    Files.delete(data.resolve("runs-cluster"));
    assertEquals(0, run("baton.postrm", "purge"), said);
    assertFalse(Files.exists(data));
  }

  @Test
  void aPurgeKeepsADataDirectoryBelowTheUsualOne() throws Exception {
    Path mark = Files.createDirectories(data.resolve("data")).resolve("runs-cluster");
    Files.writeString(mark, "fresh\n");
    assertEquals(0, run("baton.postrm", "purge"), said);
    assertTrue(Files.exists(mark));
    assertTrue(said.contains("the cluster fresh,"), said);
  }

  /** With a condition on /etc/slurm/slurm.conf, systemctl start said 0 and started nothing. */
  @ParameterizedTest
  @ValueSource(strings = {"baton.service", "baton.baton-shadow.service"})
  void aUnitStartsWhereverSlurmConfIs(String unit) throws IOException {
    List<String> lines = Files.readAllLines(SCRIPTS.resolve(unit));
    assertEquals(List.of(), lines.stream().filter(line -> line.startsWith("Condition")).toList());
    assertTrue(lines.contains("EnvironmentFile=-/etc/default/baton"));
    assertTrue(Files.readString(SCRIPTS.resolve("baton.default")).contains("SLURM_CONF="));
  }

  /** bin/package installs no build-essential, which dpkg-buildpackage asks for by default. */
  @Test
  void packingNeedsOnlyTheDeclaredTools() throws Exception {
    Path script = root.resolve("pack");
    Files.writeString(
        script,
        """
        cd "$DPKG_ROOT" && mkdir staged
        printf 'Package: %s\\nStatus: install ok installed\\nVersion: 13\\nArchitecture: all\\n\\n' \\
          debhelper-compat bash-completion asciidoctor >status
        bash -ec '
          sources=$0 work=$PWD staged=staged version=1 SOURCE_DATE_EPOCH=1
          . "$sources/bin/packaging/debian.sh"
          stage() { :; }
          quietly() { "${@:2}" --admindir="$work" --rules-file=true --rules-target=none; }
          build_deb' "$1"
        """);
    assertEquals(0, run(script.toString(), SCRIPTS.getParent().getParent().toString()), said);
  }

  /** A prolog or jobcomp script that gets systemd's SIGTERM would count as failed. */
  @Test
  void aStopSignalsOnlyTheController() throws IOException {
    assertTrue(Files.readAllLines(SCRIPTS.resolve("baton.service")).contains("KillMode=mixed"));
  }

  /** After an update of Java's package, jspawnhelper refuses a JVM that still runs. */
  @ParameterizedTest
  @CsvSource({"controller, -v, VFORK", "shadow, -v, VFORK", "agent, run, FORK"})
  void aServiceStartsProgramsWithoutJavasHelper(String command, String next, String mechanism)
      throws Exception {
    program("java", "echo \"$@\"");
    assertEquals(0, run("../src/main/bin/baton", command, next), said);
    assertTrue(said.contains("-Djdk.lang.Process.launchMechanism=" + mechanism), said);
  }

  /** An upgrade took the cluster over from a slurmctld that was stopped for maintenance. */
  @Test
  void onlyAnAdministratorsStartTakesTheClusterOver() throws Exception {
    program(
        "systemctl",
        "case $1 in is-active) echo inactive;; show) cat \"$DPKG_ROOT/restarts\";; esac");
    program("baton", "echo \"$1\" '\"phase\": \"standby\", \"slurmctld\": null'");
    String script = "../src/main/bin/take-over-if-stopped";
    Files.writeString(root.resolve("restarts"), "1");
    assertEquals(0, run(script, ""), said);
    assertEquals("", said);
    Files.writeString(root.resolve("restarts"), "0");
    Files.createFile(root.resolve("run/baton-upgrading"));
    assertEquals(0, run(script, ""), said);
    assertEquals("", said);
    assertEquals(0, run("baton.postinst", "configure"), said);
    assertEquals(0, run(script, ""), said);
    assertTrue(said.startsWith("takeover"), said);
  }
}

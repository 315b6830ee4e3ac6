package baton.shadow.takeover;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import baton.controller.conf.ConfOutcome;
import baton.controller.conf.SlurmConf;
import baton.protocol.message.ClusterConfiguration;
import baton.protocol.type.Release;
import baton.shadow.running.RunningController;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How slurmctld is stopped. */
final class SlurmctldTest {
  @TempDir Path directory;

  /** With these lines in slurm.conf. */
  static Site site(Path directory, String lines, Optional<String> stop) throws IOException {
    Path conf =
        Files.writeString(
            directory.resolve("slurm.conf"),
            """
            ClusterName=one
            SlurmctldHost=ctl(127.0.0.1)
            %s
            SlurmUser=root
            NodeName=n1 CPUs=2
            PartitionName=main Nodes=n1
            """
                .formatted(lines));
    SlurmConf.Host host = new SlurmConf.Host("ctl", name -> OptionalLong.of(0));
    ConfOutcome.Loaded loaded =
        assertInstanceOf(ConfOutcome.Loaded.class, SlurmConf.load(conf, Release.V24_11, host));
    return new Site(loaded.conf(), Release.V24_11, directory, stop, Optional.empty(), false);
  }

  static RunningController nobody() {
    return new RunningController(Instant.now(), Instant.now(), List.of(), Optional.empty());
  }

  /** A slurmctld that only sleeps. */
  private String program() throws Exception {
    String program = directory.resolve("slurmctld").toString();
    // a copy of this process's own would be busy while another thread starts something
    assertEquals(0, new ProcessBuilder("cp", "/bin/sleep", program).start().waitFor());
    return program;
  }

  private void stop(ProcessHandle slurmctld, String command) throws Exception {
    Path pidFile = Files.writeString(directory.resolve("pid"), slurmctld.pid() + "\n");
    Site site = site(directory, "SlurmctldPidFile=" + pidFile, Optional.of(command));
    new Slurmctld(site, SlurmctldTest::nobody).stop();
  }

  /** Linux names no program of a process that has ended, collected or not. */
  private static boolean runs(ProcessHandle process) {
    return Files.exists(Path.of("/proc/" + process.pid() + "/exe"));
  }

  /** It saves its state last, after it has closed its port. */
  @Test
  void itIsWaitedForWhereTheCommandDoesNot() throws Exception {
    ProcessHandle slurmctld = new ProcessBuilder(program(), "1").start().toHandle();
    stop(slurmctld, "true");
    assertFalse(runs(slurmctld));
  }

  /** Its package was upgraded since it started. */
  @Test
  void itIsWaitedForWhereItsProgramWasReplaced() throws Exception {
    String program = program();
    ProcessHandle slurmctld = new ProcessBuilder(program, "2").start().toHandle();
    Files.delete(Path.of(program));
    stop(slurmctld, "true");
    assertFalse(runs(slurmctld));
  }

  /** In a container whose first process collects no children. */
  @Test
  void aZombieHasEnded() throws Exception {
    Process parent =
        new ProcessBuilder("/bin/sh", "-c", "\"$0\" 600 & exec sleep 600", program()).start();
    try {
      assertTimeoutPreemptively(
          Duration.ofMinutes(1),
          () -> {
            ProcessHandle slurmctld = slurmctldOf(parent);
            stop(slurmctld, "kill " + slurmctld.pid());
          });
    } finally {
      parent.children().forEach(ProcessHandle::destroy);
      parent.destroy();
    }
  }

  private static ProcessHandle slurmctldOf(Process parent) throws InterruptedException {
    while (true) {
      Optional<ProcessHandle> child =
          parent
              .children()
              .filter(one -> one.info().command().orElse("").endsWith("/slurmctld"))
              .findFirst();
      if (child.isPresent() && parent.info().command().orElse("").endsWith("/sleep")) {
        return child.get();
      }
      Thread.sleep(10);
    }
  }

  /** It had forgotten the signal, accepted jobs for 20 s, and was killed without saving them. */
  @Test
  void oneThatComesUpDuringItsStopIsAskedAgain() throws Exception {
    Path up = directory.resolve("up");
    String command =
        "touch '%1$s'; for i in $(seq 600); do [ -e '%1$s' ] || break; sleep 0.1; done"
            .formatted(up);
    InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 6817);
    RunningController.Response live =
        new RunningController.Response(
            "ctl:6817",
            address,
            Release.V24_11,
            Optional.of(ClusterConfiguration.DEFAULT),
            Optional.empty(),
            false);
    RunningController serves =
        new RunningController(Instant.now(), Instant.now(), List.of(live), Optional.empty());
    Site site = site(directory, "", Optional.of(command));
    new Slurmctld(site, () -> Files.exists(up) ? serves : nobody())
        .stopStarting(asked -> Files.delete(up));
    assertFalse(Files.exists(up));
  }
}

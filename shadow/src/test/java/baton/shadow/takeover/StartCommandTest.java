package baton.shadow.takeover;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.protocol.program.TestProgram;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** slurmctld is started so that it keeps the partitions and settings that scontrol has made. */
class StartCommandTest {
  @TempDir Path directory;

  private final List<String> run = new ArrayList<>();

  private StartCommand command(String line) {
    return new StartCommand(
        line,
        Optional.empty(),
        process ->
            run.add(
                process.command().get(2) + "|" + process.environment().get("SLURMCTLD_OPTIONS")));
  }

  @ParameterizedTest
  @CsvSource({
    "slurmctld, slurmctld -R",
    "/opt/slurm/sbin/slurmctld -f /etc/slurm.conf, /opt/slurm/sbin/slurmctld -R -f /etc/slurm.conf",
    "/usr/sbin/slurmctld -iR, /usr/sbin/slurmctld -iR",
    "ssh ctl slurmctld $SLURMCTLD_OPTIONS, ssh ctl slurmctld $SLURMCTLD_OPTIONS",
  })
  void theOptionIsGiven(String line, String done) throws Exception {
    assertTrue(command(line).keepsAll());
    command(line).run();
    assertEquals(List.of(done + "|-R"), run);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "/etc/init.d/slurmctld start",
        "ssh ctl systemctl start slurmctld",
        "test -x /usr/sbin/slurmctld && start-it"
      })
  void othersAreRunAsTheyAre(String line) throws Exception {
    assertFalse(command(line).keepsAll());
    command(line).run();
    assertEquals(List.of(line + "|-R"), run);
  }

  /** A systemctl that tells what it is asked, and shows the drop-in that is there then. */
  private Optional<SlurmctldUnit> unit(String command, String file) throws Exception {
    Path unit = Files.writeString(directory.resolve("unit"), file);
    Path systemctl =
        TestProgram.write(
            directory.resolve("systemctl"),
            """
            #!/bin/sh
            [ "$1" != cat ] || exec cat '%s'
            echo "$*" >>'%s/asked'
            [ "$1" = daemon-reload ] || cat '%2$s/'*.service.d/* >>'%2$s/asked'
            """
                .formatted(unit, directory));
    return SlurmctldUnit.of(command, systemctl.toString(), directory);
  }

  @Test
  void aUnitIsGivenTheOptionForOneStart() throws Exception {
    Optional<SlurmctldUnit> unit =
        unit(
            "systemctl start slurmctld",
            """
            # /lib/systemd/system/slurmctld.service
            [Service]
            ExecStart=/usr/sbin/slurmctld -D
            # /etc/systemd/system/slurmctld.service.d/override.conf
            [Service]
            ExecStart=
            ExecStart=/opt/sbin/slurmctld --systemd \\
              $SLURMCTLD_OPTIONS
            """);
    StartCommand start =
        new StartCommand(
            "systemctl start slurmctld",
            unit,
            process -> assertEquals(0, process.start().waitFor()));
    assertTrue(start.keepsAll());
    start.run();
    assertEquals(
        """
        daemon-reload
        start slurmctld.service
        [Service]
        ExecStart=
        ExecStart=/opt/sbin/slurmctld --systemd    $SLURMCTLD_OPTIONS -R
        daemon-reload
        """,
        Files.readString(directory.resolve("asked")));
    assertEquals(0, directory.resolve("slurmctld.service.d").toFile().list().length);
  }

  /** ResumeProgram runs on when slurmctld ends, and systemd would kill it. */
  @Test
  void aUnitIsStoppedWithoutWhatItHasStarted() throws Exception {
    Optional<SlurmctldUnit> unit =
        unit("systemctl stop slurmctld", "[Service]\nExecStart=/usr/sbin/slurmctld -D\n");
    unit.orElseThrow().stop(process -> assertEquals(0, process.start().waitFor()));
    assertEquals(
        """
        daemon-reload
        stop slurmctld.service
        [Service]
        KillMode=process
        daemon-reload
        """,
        Files.readString(directory.resolve("asked")));
  }

  @Test
  void aUnitThatRunsSomethingElseIsLeftAlone() throws Exception {
    String wrapped = "[Service]\nExecStart=/usr/local/bin/start-it\n";
    assertEquals(Optional.empty(), unit("systemctl start slurmctld", wrapped));
    String plain = "[Service]\nExecStart=/usr/sbin/slurmctld -D\n";
    assertEquals(Optional.empty(), unit("systemctl start slurmctld && echo", plain));
  }
}

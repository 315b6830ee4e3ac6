package baton.dist.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.protocol.program.TestProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Who is started after a reboot, by a systemctl that keeps the state of each unit in a file. */
final class BootUnitsTest {
  @TempDir private Path units;
  private BootUnits boot;

  @BeforeEach
  void begin() throws IOException, InterruptedException {
    Path systemctl =
        TestProgram.write(
            units.resolve("systemctl"),
            """
            #!/bin/sh
            cd "$(dirname "$0")"
            case $1 in
              is-enabled) cat "$2" 2>/dev/null ;;
              *) echo "$1"d >"$2" ;;
            esac
            """);
    boot = new BootUnits(systemctl.toString());
  }

  private void set(String slurmctld, String baton) throws IOException {
    Files.writeString(units.resolve("slurmctld.service"), slurmctld + "\n");
    Files.writeString(units.resolve("baton.service"), baton + "\n");
  }

  private String states() throws IOException {
    return Files.readString(units.resolve("slurmctld.service")).strip()
        + " "
        + Files.readString(units.resolve("baton.service")).strip();
  }

  @Test
  void theNextBootStartsWhoRunsTheClusterNow() throws Exception {
    set("disabled", "enabled");
    assertEquals(
        List.of("At the next boot systemd starts slurmctld, and not baton."),
        boot.move("baton", "slurmctld", true));
    assertEquals("enabled disabled", states());
    assertEquals(List.of(), boot.move("baton", "slurmctld", true), "nothing is left to do");
    assertEquals(1, boot.move("slurmctld", "baton", true).size());
    assertEquals("disabled enabled", states());
  }

  @Test
  void whatItCannotDoItSays() throws Exception {
    set("disabled", "enabled");
    assertEquals(
        List.of("For the next boot, type: systemctl enable slurmctld; systemctl disable baton"),
        boot.move("baton", "slurmctld", false));
    assertEquals("disabled enabled", states());
    set("disabled", "disabled");
    String neither = boot.move("baton", "slurmctld", true).get(0);
    assertTrue(neither.endsWith("systemctl enable slurmctld"), neither);
    assertEquals("disabled disabled", states(), "the site may start it by other means");
    Files.delete(units.resolve("slurmctld.service"));
    String missing = boot.move("baton", "slurmctld", true).get(0);
    assertTrue(missing.contains("no unit slurmctld.service"), missing);
  }
}

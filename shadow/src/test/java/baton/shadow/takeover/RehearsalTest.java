package baton.shadow.takeover;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.process.Programs;
import baton.protocol.type.Release;
import com.sun.jna.Native;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What keeps a rehearsal away from the real cluster. */
final class RehearsalTest {
  @Test
  void itSaysWhichRightItLacks() {
    String why =
        assertThrows(MigrationRefused.class, () -> Rehearsal.requireNamespaces(List.of("false")))
            .getMessage();
    assertTrue(why.contains("needs the right to make network and mount namespaces"), why);
    assertDoesNotThrow(() -> Rehearsal.requireNamespaces(List.of("true")));
  }

  /** Loads the libraries that use native code and sun.misc.Unsafe. */
  public static void main(String[] arguments) {
    System.out.println(Native.POINTER_SIZE > 0 && ByteString.copyFromUtf8("x").isValidUtf8());
  }

  @Test
  void itsJvmsPrintNoWarnings(@TempDir Path work) throws IOException {
    Path command = work.resolve("baton");
    Matcher options =
        Pattern.compile("(?m)^libraries='(.*)'$")
            .matcher(Files.readString(Path.of("../dist/src/main/bin/baton")));
    assertTrue(options.find());
    Rehearsal.writeCommand(command, RehearsalTest.class, options.group(1), work);
    Programs.Result ran =
        Programs.run(Duration.ofMinutes(5), Map.of(), List.of("sh", command.toString()), "");
    assertEquals("true", ran.line());
  }

  /** From 24.05 on a later PrologSlurmctld adds to an earlier one. */
  @Test
  void itRunsNoProgramOfTheSite(@TempDir Path etc, @TempDir Path elsewhere) throws IOException {
    Files.writeString(
        elsewhere.resolve("one.conf"), "SuspendProgram=\\\n/opt/site/suspend # off\n");
    Path conf = etc.resolve("slurm.conf");
    Files.write(
        conf,
        List.of(
            "PrologSlurmctld=/opt/site/prolog",
            "epilogslurmctld = \"/opt/site/epilog --all\"",
            "Include " + elsewhere + "/%c.conf",
            "Prolog=/opt/site/node\\#1 ResumeProgram=/opt/site/resume"));
    assertEquals(
        List.of(
            "PrologSlurmctld=/bin/true",
            "epilogslurmctld=/bin/true",
            "SuspendProgram=/bin/true",
            "Prolog=/opt/site/node\\#1 ResumeProgram=/bin/true"),
        Rehearsal.withoutPrograms(conf, "one", Release.V24_11).lines().map(String::strip).toList());
  }

  /** slurmctld exits if job_submit.lua cannot open its log or reach its database as it loads. */
  @Test
  void itLoadsNoJobSubmitPlugin(@TempDir Path etc) throws IOException {
    Path conf = etc.resolve("slurm.conf");
    Files.write(
        conf, List.of("JobSubmitPlugins=lua", "jobsubmitplugins = \"lua,pbs\" MinJobAge=60"));
    assertEquals("MinJobAge=60", Rehearsal.withoutPrograms(conf, "one", Release.V24_11).strip());
  }
}

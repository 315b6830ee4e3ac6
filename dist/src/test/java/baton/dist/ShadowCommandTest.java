package baton.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.dist.console.ExitCode;
import baton.shadow.IgnoredSetting;
import baton.shadow.Report;
import baton.shadow.ReportFile;
import baton.shadow.compare.Comparison;
import baton.shadow.compare.Decisions;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The exit code of {@code baton shadow --report}, by which scripts decide. */
final class ShadowCommandTest {
  private final StringWriter said = new StringWriter();

  @TempDir private Path data;

  private int report(List<IgnoredSetting> settings, String option) throws IOException {
    Comparison same = new Comparison(50, 1, 400, 0, List.of());
    Report report =
        new Report(
            "one",
            "24.11",
            Instant.EPOCH,
            Instant.EPOCH,
            new Report.Load(0, 0, 0),
            new Report.Memory(300, 2048),
            same,
            same,
            Decisions.NONE,
            0,
            List.of(),
            settings);
    Files.write(data.resolve("report.json"), new ReportFile(data).text(report));
    PrintWriter out = new PrintWriter(said);
    return Baton.commandLine()
        .setOut(out)
        .setErr(out)
        .execute("shadow", "--report", "--data", data.toString(), option);
  }

  @Test
  void anIgnoredSettingCountsLikeADifference() throws IOException {
    IgnoredSetting preemption =
        new IgnoredSetting("PreemptType", "slurm.conf:7", "No job is preempted.", false, false);
    assertEquals(ExitCode.DONE, report(List.of(), "--json"));
    assertEquals(ExitCode.DIFFERENT, report(List.of(preemption), "--json"));
  }

  @Test
  void aDayInTheFutureIsRefused() throws IOException {
    assertEquals(ExitCode.USAGE, report(List.of(), "--since=2999-01-01"));
    assertTrue(said.toString().contains("would hide every difference"), said::toString);
  }
}

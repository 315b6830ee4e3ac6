package baton.dist;

import baton.controller.host.StartRefused;
import baton.dist.console.ExitCode;
import baton.dist.console.HostPort;
import baton.dist.console.Progress;
import baton.dist.console.Signals;
import baton.dist.console.Version;
import baton.shadow.AcceptedDifferences;
import baton.shadow.Playback;
import baton.shadow.Readiness;
import baton.shadow.Report;
import baton.shadow.ReportFile;
import baton.shadow.ReportPage;
import baton.shadow.Shadow;
import baton.shadow.ShadowOptions;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code baton shadow}. */
@Command(
    name = "shadow",
    mixinStandardHelpOptions = true,
    description = {
      "Runs next to a live slurmctld and compares Baton's responses with slurmctld's.",
      "It changes nothing: it reads StateSaveLocation and sends client queries. Run it as"
          + " SlurmUser on the slurmctld host. Prints a line that starts with 'ready'. SIGTERM"
          + " stops it."
    })
final class ShadowCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @Mixin private ConfOption slurmConf;

  @Option(
      names = "--data",
      paramLabel = "DIR",
      required = true,
      description = "Directory that keeps the report across restarts; created if missing.")
  private Path data;

  @Option(
      names = "--http",
      paramLabel = "HOST:PORT",
      defaultValue = "127.0.0.1:8080",
      description = {
        "Address for the report, /healthz, /metrics and /api/v1/shadow.",
        "Default: ${DEFAULT-VALUE}."
      })
  private String http;

  @Option(
      names = "--relay",
      paramLabel = "HOST:PORT",
      description = {
        "Listen on this address, forward requests to slurmctld unchanged, and compare the"
            + " responses too. To use it, point SlurmctldHost and SlurmctldPort in the clients'"
            + " slurm.conf here."
      })
  private String relay;

  @Option(
      names = "--questions",
      paramLabel = "NUMBER",
      description = {
        "Maximum job, node and partition queries to slurmctld per minute. The rate drops while"
            + " slurmctld is slow.",
        "Default: " + ShadowOptions.QUESTIONS_PER_MINUTE + "."
      })
  private int questions = ShadowOptions.QUESTIONS_PER_MINUTE;

  @Option(
      names = "--record",
      paramLabel = "DAYS",
      description = "Record slurmctld's saved state for --replay, and keep it for DAYS days.")
  private int recordedDays;

  @Option(
      names = "--replay",
      description = {
        "Replay the recording in --data through Baton's scheduler, then exit.",
        "Prints when and where Baton would have started the jobs, compared with slurmctld."
      })
  private boolean replay;

  @Option(names = "--report", description = "Print the report in --data, then exit.")
  private boolean report;

  @Option(names = "--json", description = "With --report: print the same JSON as /api/v1/shadow.")
  private boolean json;

  @Option(
      names = "--since",
      paramLabel = "DATE",
      description = "With --report: omit differences last seen before DATE.")
  private LocalDate since;

  @Option(
      names = "--accept",
      paramLabel = "NAME",
      description = {
        "Accept a kind of difference or an ignored setting, then exit. Copy NAME from the"
            + " report, such as JobInfo.comment or AuthAltTypes."
      })
  private String accepted;

  @Override
  public Integer call() throws InterruptedException {
    PrintWriter out = spec.commandLine().getOut();
    PrintWriter err = spec.commandLine().getErr();
    try {
      if (replay) {
        return play(out, err);
      }
      if (accepted != null) {
        return accept(accepted.strip(), out, err);
      }
      if (!report && (json || since != null)) {
        throw new ParameterException(spec.commandLine(), "--json and --since require --report");
      }
      return report ? print(out) : run(out);
    } catch (StartRefused refused) {
      refused.lines().forEach(err::println);
      return refused.isWrongConfiguration() ? ExitCode.USAGE : ExitCode.FAILED;
    } catch (IOException e) {
      err.println(e.getMessage());
      return ExitCode.FAILED;
    } finally {
      out.flush();
      err.flush();
    }
  }

  private int play(PrintWriter out, PrintWriter err) throws IOException {
    PrintWriter terminal = Progress.isTerminal() ? err : new PrintWriter(Writer.nullWriter());
    Playback played =
        Playback.of(
            data,
            left ->
                terminal
                    .printf(
                        "\r%d h %d min of the recording are left\033[K",
                        left.toHours(), left.toMinutesPart())
                    .flush());
    terminal.append("\r\033[K").flush();
    if (played.states() == 0) {
      err.println(data + " has no recorded state yet. Run the shadow with --record DAYS first");
      return ExitCode.FAILED;
    }
    out.print(ReportPage.text(played));
    return ExitCode.DONE;
  }

  private Report lastReport() throws IOException {
    return new ReportFile(data)
        .read()
        .orElseThrow(() -> new IOException("there is no report in " + data));
  }

  private int accept(String name, PrintWriter out, PrintWriter err) throws IOException {
    AcceptedDifferences differences = new AcceptedDifferences(data);
    Report last = lastReport();
    if (!differences.add(name, last)) {
      err.println(
          "the report has no difference or setting "
              + name
              + " that can be accepted; copy the name from baton shadow --report");
      return ExitCode.FAILED;
    }
    printVerdict(out, differences.in(last).readiness());
    return ExitCode.DONE;
  }

  private void printVerdict(PrintWriter out, Readiness readiness) {
    String colour =
        switch (readiness.stage()) {
          case READY -> "green";
          case NOT_KNOWN -> "yellow";
          case NOT_READY -> "red";
        };
    out.println(
        spec.commandLine()
            .getColorScheme()
            .ansi()
            .string("@|bold," + colour + " " + readiness.sentence() + "|@"));
  }

  private int print(PrintWriter out) throws IOException {
    Report all = new AcceptedDifferences(data).in(lastReport());
    if (since != null && since.isAfter(LocalDate.now(ZoneId.systemDefault()))) {
      throw new ParameterException(
          spec.commandLine(),
          "--since " + since + " is in the future, and would hide every difference");
    }
    Report shown =
        since == null ? all : all.since(since.atStartOfDay(ZoneId.systemDefault()).toInstant());
    if (json) {
      out.println(new String(new ReportFile(data).text(shown), StandardCharsets.UTF_8));
    } else {
      printVerdict(out, shown.readiness());
      out.print(ReportPage.details(shown));
    }
    return shown.hasCompared()
            && shown.unexplained() == 0
            && !Readiness.waitsMayBeLonger(shown.decisions())
            && shown.readiness().stage() != Readiness.Stage.NOT_READY
        ? ExitCode.DONE
        : ExitCode.DIFFERENT;
  }

  private int run(PrintWriter out) throws StartRefused, IOException, InterruptedException {
    if (questions < 1) {
      throw new ParameterException(
          spec.commandLine(), "--questions must be 1 or more, not " + questions);
    }
    if (recordedDays < 0) {
      throw new ParameterException(
          spec.commandLine(), "--record must be a number of days, not " + recordedDays);
    }
    ShadowOptions options =
        new ShadowOptions(
            slurmConf.file(),
            data.toAbsolutePath(),
            HostPort.parse(spec, "--http", http),
            HostPort.parse(spec, "--relay", relay),
            questions,
            recordedDays);
    CountDownLatch stopped = new CountDownLatch(1);
    AtomicInteger code = new AtomicInteger(ExitCode.DONE);
    Runnable failed =
        () -> {
          code.set(ExitCode.FAILED);
          stopped.countDown();
        };
    try (Shadow shadow = Shadow.start(options, failed)) {
      Signals.on("TERM", stopped::countDown);
      Signals.on("INT", stopped::countDown);
      LoggerFactory.getLogger(ShadowCommand.class)
          .info("the shadow of Baton {} has started", Version.NUMBER);
      out.println("ready: " + shadow.description());
      out.flush();
      stopped.await();
      return shadow.hasEnded() ? ExitCode.DONE : code.get();
    }
  }
}

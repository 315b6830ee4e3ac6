package baton.dist;

import baton.controller.conf.SlurmConf;
import baton.controller.host.StartRefused;
import baton.controller.replication.group.FailureText;
import baton.controller.startup.ControllerOptions;
import baton.dist.console.ExitCode;
import baton.dist.console.Progress;
import baton.importer.LeftBehind;
import baton.importer.read.CachedScripts;
import baton.importer.read.DamagedState;
import baton.importer.read.StateDirectory;
import baton.importer.read.StateFiles;
import baton.importer.read.StateSource;
import baton.protocol.type.Release;
import baton.shadow.preflight.Finding;
import baton.shadow.preflight.JobNeeds;
import baton.shadow.preflight.SettingsCheck;
import baton.shadow.preflight.TakenState;
import baton.shadow.takeover.ClusterImport;
import baton.shadow.takeover.host.SlurmctldLog;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code baton import}. */
@Command(
    name = "import",
    mixinStandardHelpOptions = true,
    description = {
      "Reads slurmctld's saved state. Reports each file's contents, any damage, and what will"
          + " differ under Baton.",
      "With --data it imports the state into a data directory for a new controller.",
      "The state directory is only read. Stop slurmctld first, or use a copy."
    },
    footer = {
      "",
      "Exit codes: 0 done, 1 failed, 2 wrong usage or configuration, 4 refused. With --data it"
          + " refuses another cluster's state, unreadable jobs or job data, and a data"
          + " directory that has jobs. With --strict it refuses any damage."
    })
final class ImportCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @Mixin private ConfOption slurmConf;

  @Option(
      names = "--state",
      paramLabel = "DIR",
      required = true,
      description = "StateSaveLocation, or a copy of it.")
  private Path directory;

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description = "Controller data directory to create. It must not contain jobs.")
  private Path data;

  @Option(
      names = "--slurm-version",
      paramLabel = "VERSION",
      description = {
        "With --data: the Slurm version to emulate, such as 24.11.5.",
        "Default: the first version of the release that saved the state."
      })
  private String slurmVersion;

  @Option(names = "--strict", description = "Refuse, with exit code 4, if anything is damaged.")
  private boolean strict;

  @Option(
      names = "--without-lost",
      description =
          "With --data: proceed even if jobs or reservations cannot be imported. Such jobs are"
              + " killed if running.")
  private boolean withoutLost;

  @Option(
      names = "--hold-pending",
      description =
          "With --data: assume that slurmctld crashed, and hold all pending batch jobs. It may"
              + " have run them without saving or logging it.")
  private boolean holdPending;

  @Option(names = "--json", description = "Print JSON.")
  private boolean json;

  @Override
  public Integer call() throws InterruptedException {
    PrintWriter err = spec.commandLine().getErr();
    if (!Files.isDirectory(directory) || !Files.isReadable(directory)) {
      return fail(err, ExitCode.FAILED, directory + " is not a readable directory");
    }
    Progress progress = Progress.on(Progress.isTerminal() ? err : null, directory);
    StateSource source =
        new CachedScripts(
            progress.watch(StateSource.of(directory)), Runtime.getRuntime().maxMemory() / 8);
    Optional<StateDirectory> state = StateDirectory.open(source);
    if (state.isEmpty()) {
      return fail(
          err,
          ExitCode.FAILED,
          directory + " contains no state file from a supported Slurm release");
    }
    Optional<SlurmConf> conf = slurmConf.load(state.get().release());
    if (conf.isEmpty()) {
      return ExitCode.USAGE;
    }
    JobNeeds needs = new JobNeeds(conf.get());
    SavedState saved = SavedState.read(state.get(), needs);
    progress.end();
    boolean others = saved.isOfAnother(conf.get().clusterName());
    boolean refused = (strict && !saved.faults().isEmpty()) || (data != null && others);
    Optional<ClusterImport> made = Optional.empty();
    if (data != null && !refused) {
      try {
        DamagedState.refuse(state.get());
        String version = version(state.get().release());
        ClusterImport.Manner manner =
            new ClusterImport.Manner(true, withoutLost)
                .holdingPending(holdPending)
                .afterUnseenEnd(conf.get(), state.get().release());
        made = Optional.of(DataImport.run(source, slurmConf.file(), data, version, manner));
        if (!made.get().died() && SlurmctldLog.isMissing(conf.get(), state.get().release())) {
          err.println("warning: " + SlurmctldLog.MISSING);
        }
      } catch (DataImport.NotEmpty e) {
        return fail(err, ExitCode.UNSAFE, e.getMessage());
      } catch (StartRefused e) {
        return fail(
            err, e.isWrongConfiguration() ? ExitCode.USAGE : ExitCode.FAILED, e.getMessage());
      } catch (DamagedState | LeftBehind e) {
        err.println("nothing was imported: " + FailureText.of(e));
        refused = true;
      } catch (IOException e) {
        return fail(
            err, ExitCode.FAILED, "the import did not finish, run it again: " + FailureText.of(e));
      }
    }
    List<Finding> differences =
        new ArrayList<>(new SettingsCheck(conf.get().placedSettings()).differences());
    if (made.isEmpty() || withoutLost) { // otherwise the import has shown that nothing is lost
      differences.addAll(TakenState.losses(conf.get(), state.get(), StateFiles.read(state.get())));
    }
    differences.addAll(needs.differences());
    report(saved, differences, made);
    return refused ? ExitCode.UNSAFE : ExitCode.DONE;
  }

  private void report(SavedState saved, List<Finding> differences, Optional<ClusterImport> made) {
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      SavedStateReport.json(out, saved, differences, made);
    } else {
      SavedStateReport.table(out, saved, differences);
      made.ifPresent(result -> SavedStateReport.made(out, result, data));
    }
    out.flush();
  }

  private String version(Release saved) {
    if (slurmVersion == null) {
      return saved + ".0";
    }
    if (!ControllerOptions.releaseOf(slurmVersion).equals(Optional.of(saved))) {
      throw new ParameterException(
          spec.commandLine(),
          "--slurm-version: the state was saved by " + saved + ", not by " + slurmVersion);
    }
    return slurmVersion;
  }

  private static int fail(PrintWriter err, int code, String why) {
    err.println(why);
    err.flush();
    return code;
  }
}

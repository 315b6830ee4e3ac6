package baton.dist;

import baton.controller.access.ClusterAccess;
import baton.controller.access.RunningControllers;
import baton.controller.access.StoppedController;
import baton.controller.fault.ProcessFaultHandler;
import baton.controller.host.StartRefused;
import baton.controller.model.ClusterState;
import baton.controller.model.Node;
import baton.controller.model.Ownership;
import baton.controller.replication.group.FailureText;
import baton.controller.rules.node.UnknownWork;
import baton.dist.console.ExitCode;
import baton.importer.SavedFiles;
import baton.importer.StateExporter;
import baton.importer.WrittenScripts;
import baton.importer.state.Fault;
import baton.protocol.type.Release;
import baton.shadow.takeover.ClusterContents;
import baton.shadow.takeover.StrandedJobs;
import baton.shadow.takeover.danger.Danger;
import baton.shadow.takeover.danger.DisplacedScripts;
import baton.shadow.takeover.danger.RebootingAllocations;
import baton.shadow.takeover.danger.RequeuedHetJobs;
import baton.shadow.takeover.danger.UnreportedWork;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code baton export}. */
@Command(
    name = "export",
    mixinStandardHelpOptions = true,
    description = {
      "Writes the cluster's state as a StateSaveLocation that slurmctld can load. It contains"
          + " all jobs, including those submitted to Baton, and slurmctld's other saved state.",
      "The export is a copy. Do not start slurmctld on it while the controllers run the cluster"
          + " or may restart. To migrate a cluster, use baton handback.",
      "Jobs that slurmctld would kill at startup do not stop the export. It lists them with a"
          + " fix."
    },
    footer = {
      "",
      "Exit codes: 0 done, 1 failed, 2 wrong usage or configuration, 4 refused: the directory is"
          + " not empty."
    })
final class ExportCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @Mixin private ConfOption slurmConf;

  @ArgGroup(exclusive = true, multiplicity = "1")
  private Source source;

  /** Where the state is. */
  private static final class Source {
    @Option(
        names = "--data",
        paramLabel = "DIR",
        description = "Data directory of the only controller, which must be stopped.")
    private Path data;

    @Option(
        names = "--controller",
        paramLabel = "HOST:PORT",
        split = ",",
        description = "Running controllers, as in --peers. The first to respond is used.")
    private List<String> controllers;
  }

  @Option(
      names = "--slurm-release",
      paramLabel = "RELEASE",
      required = true,
      description = "Release of the slurmctld that will load the state, such as 24.11.")
  private String slurmRelease;

  @Option(
      names = "--state",
      paramLabel = "DIR",
      required = true,
      description = "An empty output directory. Its owner will own the files.")
  private Path directory;

  @Option(names = "--json", description = "Print JSON.")
  private boolean json;

  @Override
  public Integer call() throws InterruptedException {
    PrintWriter err = spec.commandLine().getErr();
    Release release =
        Release.ofLabel(slurmRelease)
            .orElseThrow(() ->
                new ParameterException(
                    spec.commandLine(),
                    "--slurm-release: unsupported Slurm release " + slurmRelease));
    if (isFilled(directory)) {
      return fail(err, ExitCode.UNSAFE, directory + " is not empty: it may be slurmctld's own");
    }
    try (ClusterAccess cluster = open(release)) {
      ClusterState state = cluster.state();
      ClusterContents contents = new ClusterContents(cluster::blob);
      SavedFiles kept = new SavedFiles(state.facts().savedFiles(), contents);
      List<Fault> behind =
          StateExporter.export(
              state, kept, contents, release, new WrittenScripts(), directory.toAbsolutePath());
      List<Danger> dangers = dangers(state, kept, release);
      PrintWriter out = spec.commandLine().getOut();
      if (json) {
        SavedStateReport.exportedJson(out, state.jobs().size(), behind, dangers);
      } else {
        SavedStateReport.exported(out, state.jobs().size(), behind, dangers, directory);
      }
      out.flush();
      return ExitCode.DONE;
    } catch (StartRefused e) {
      e.lines().forEach(err::println);
      err.flush();
      return e.isWrongConfiguration() ? ExitCode.USAGE : ExitCode.FAILED;
    } catch (IOException e) {
      return fail(err, ExitCode.FAILED, "nothing was written: " + FailureText.of(e));
    }
  }

  /** What a handback is refused for. The state is written by now, and nothing here undoes that. */
  private List<Danger> dangers(ClusterState state, SavedFiles kept, Release release) {
    List<Danger> all = new ArrayList<>();
    Ownership owner = state.facts().ownership();
    if (owner == Ownership.STANDBY || owner == Ownership.IMPORTING) {
      all.add(
          new Danger(
              List.of(),
              "these controllers do not run the cluster, so the export is not its state:"
                  + " slurmctld would kill the missing jobs and run others again",
              "start slurmctld on its own StateSaveLocation; after an interrupted takeover, run"
                  + " baton handback"));
    }
    for (Node node : state.nodes().values()) {
      if (UnknownWork.isOn(node)) {
        all.add(
            new Danger(
                List.of(),
                "node %s %s: slurmctld would kill it".formatted(node.name(), node.reason()),
                "wait until that work has finished on the node"));
      }
    }
    try {
      all.addAll(UnreportedWork.of(state));
      DisplacedScripts.of(state, kept, release).ifPresent(all::add);
      RebootingAllocations.of(state).ifPresent(all::add);
      RequeuedHetJobs.of(state, release).ifPresent(all::add);
      all.addAll(
          slurmConf
              .load(release)
              .map(conf -> StrandedJobs.dangers(state, conf))
              .orElseGet(() -> unchecked("the file cannot be loaded")));
    } catch (RuntimeException bug) {
      all.addAll(unchecked("internal error in Baton: " + bug));
    }
    return all;
  }

  private static List<Danger> unchecked(String why) {
    return List.of(
        new Danger(
            List.of(),
            "the jobs were not compared with slurm.conf: " + why,
            "make sure that it has the partitions, nodes and GPUs of all jobs"));
  }

  private ClusterAccess open(Release release)
      throws StartRefused, IOException, InterruptedException {
    if (source.controllers != null) {
      return RunningControllers.open(source.controllers, slurmConf.file(), release);
    }
    if (!Files.isDirectory(source.data)) {
      throw new IOException(source.data + " is not a directory");
    }
    return StoppedController.open(
        DataImport.options(slurmConf.file(), source.data, slurmRelease + ".0"),
        new ProcessFaultHandler());
  }

  private static boolean isFilled(Path directory) {
    String[] names = directory.toFile().list();
    return names != null && names.length > 0;
  }

  private static int fail(PrintWriter err, int code, String why) {
    err.println(why);
    err.flush();
    return code;
  }
}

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
      "Writes the state of a cluster as a StateSaveLocation that slurmctld loads at its start: all"
          + " jobs, those that Baton accepted too, and all that slurmctld had saved beside them.",
      "It is a copy: as long as the controllers run the cluster, or may be started again, slurmctld"
          + " must not be started on it. baton handback moves a cluster.",
      "Jobs that slurmctld would end at its start do not stop it: they are named, with what to do"
          + " first."
    },
    footer = {
      "",
      "Exit codes: 0 done, 1 failed, 2 wrong usage or configuration, 4 refused: there is something"
          + " in the directory already."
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
        description = "The data directory of the only controller, which does not run.")
    private Path data;

    @Option(
        names = "--controller",
        paramLabel = "HOST:PORT",
        split = ",",
        description = "Controllers that run, the first that answers: addresses of --peers.")
    private List<String> controllers;
  }

  @Option(
      names = "--slurm-release",
      paramLabel = "RELEASE",
      required = true,
      description = "The release of the slurmctld that is to load it, such as 24.11.")
  private String slurmRelease;

  @Option(
      names = "--state",
      paramLabel = "DIR",
      required = true,
      description = "An empty directory; what is written belongs to its owner.")
  private Path directory;

  @Option(names = "--json", description = "Print JSON.")
  private boolean json;

  @Override
  public Integer call() throws InterruptedException {
    PrintWriter err = spec.commandLine().getErr();
    Release release =
        Release.ofLabel(slurmRelease)
            .orElseThrow(
                () ->
                    new ParameterException(
                        spec.commandLine(),
                        "--slurm-release: no release that Baton knows is " + slurmRelease));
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
              "these controllers do not have the cluster, so this is not its state: slurmctld would"
                  + " kill the jobs that are missing, and run others again",
              "start slurmctld on its own StateSaveLocation; after a takeover that ended on the"
                  + " way, run baton handback"));
    }
    for (Node node : state.nodes().values()) {
      if (UnknownWork.isOn(node)) {
        all.add(
            new Danger(
                List.of(),
                "node %s %s: slurmctld would kill it".formatted(node.name(), node.reason()),
                "wait until it has ended there"));
      }
    }
    try {
      DisplacedScripts.of(state, kept, release).ifPresent(all::add);
      all.addAll(
          slurmConf
              .load(release)
              .map(conf -> StrandedJobs.dangers(state, conf))
              .orElseGet(() -> unchecked("it cannot be used")));
    } catch (RuntimeException bug) {
      all.addAll(unchecked("a fault of Baton: " + bug));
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
      throw new IOException(source.data + " is no directory");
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

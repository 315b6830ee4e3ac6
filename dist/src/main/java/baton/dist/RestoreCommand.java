package baton.dist;

import baton.agent.AgentOptions;
import baton.agent.AgentRefused;
import baton.agent.ClusterRestore;
import baton.agent.host.Daemon;
import baton.controller.access.StoppedController;
import baton.controller.command.RestoreCluster;
import baton.controller.fault.ProcessFaultHandler;
import baton.controller.host.StartRefused;
import baton.controller.journal.StateCodec;
import baton.controller.machine.RestoredMachines;
import baton.controller.model.ClusterState;
import baton.controller.model.machine.Machines;
import baton.controller.replication.group.FailureText;
import baton.controller.replication.identity.MemberIdentity;
import baton.controller.snapshot.BackupFile;
import baton.controller.startup.SlurmVersion;
import baton.dist.console.ExitCode;
import baton.dist.console.Json;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code baton restore}. */
@Command(
    name = "restore",
    mixinStandardHelpOptions = true,
    description = {
      "Creates the first controller's data directory from a backup. Other controllers then join"
          + " it.",
      "On a machine with an agent it restores the whole cluster: machines, mesh and munge key.",
      "Use it only if all controllers are lost. A surviving one has newer state than any backup.",
      "Changes since the backup are lost. Jobs that were pending are held with a reason: run"
          + " scontrol release for those that have not run. Jobs that were running continue or"
          + " have ended. Nodes that run newer jobs are drained, and those jobs keep running."
    },
    footer = {
      "",
      "Exit codes: 0 done, 1 failed, 2 wrong usage or configuration, 4 refused: the data directory"
          + " is not empty."
    })
final class RestoreCommand implements Callable<Integer> {
  /** More than a cluster gives between two backups, and few of the 67 million that there are. */
  private static final int IDS_SKIPPED = 100_000;

  private static final int MOST_IDS_SKIPPED = 10_000_000;
  private static final String START = "start baton controller there";

  @Spec private CommandSpec spec;

  @Mixin private ConfOption slurmConf;

  @Parameters(paramLabel = "FILE", description = "A file written by baton backup.")
  private Path file;

  @Option(
      names = "--data",
      paramLabel = "DIR",
      required = true,
      description = "Data directory to create. If it exists, it must be empty.")
  private Path data;

  @Option(
      names = "--nothing-since",
      description = "Assume that nothing changed since the backup: jobs stay pending or running.")
  private boolean nothingSince;

  @Option(
      names = "--skip-ids",
      paramLabel = "COUNT",
      defaultValue = "" + IDS_SKIPPED,
      description = {
        "Maximum number of job ids issued since the backup; default: ${DEFAULT-VALUE}.",
        "Running jobs with later ids are killed. Count ids skipped by earlier restores of this"
            + " backup too."
      })
  private int skipIds;

  @Option(names = "--json", description = "Print JSON.")
  private boolean json;

  @Override
  public Integer call() throws InterruptedException {
    PrintWriter err = spec.commandLine().getErr();
    if (skipIds < 1 || skipIds > MOST_IDS_SKIPPED) {
      throw new ParameterException(
          spec.commandLine(), "--skip-ids must be 1 to " + MOST_IDS_SKIPPED + ", not " + skipIds);
    }
    String[] there = data.toFile().list((directory, name) -> !name.equals("lost+found"));
    if (there != null && there.length > 0) {
      return fail(
          err,
          ExitCode.UNSAFE,
          data
              + " is not empty and may contain a controller's data. If a restore was"
              + " interrupted, empty it");
    }
    try {
      BackupFile backup = BackupFile.open(file);
      ClusterState state;
      try (InputStream in = backup.state()) {
        state = StateCodec.read(in);
      }
      return ClusterRestore.isFor(data, ServiceConf.installedPaths())
          ? restoreWithAgents(backup, state, err)
          : restoreAlone(backup, state, err);
    } catch (AgentRefused e) {
      return fail(err, ExitCode.UNSAFE, "nothing was restored: " + e.getMessage());
    } catch (StartRefused e) {
      return fail(err, e.isWrongConfiguration() ? ExitCode.USAGE : ExitCode.FAILED, e.getMessage());
    } catch (IOException e) {
      return fail(err, ExitCode.FAILED, "nothing was restored: " + FailureText.of(e));
    }
  }

  private int restoreAlone(BackupFile backup, ClusterState state, PrintWriter err)
      throws StartRefused, IOException, InterruptedException {
    if (!state.machines().members().isEmpty()) {
      err.println(
          "warning: the cluster has agents, and they will not trust this controller. To keep"
              + " them, restore into "
              + ServiceConf.installedPaths().data()
              + " on a machine that still has its agent");
      err.flush();
    }
    ClusterState plain = state.toBuilder().machines(Machines.NONE).build();
    report(plant(backup, plain, Optional.empty(), skipIds), START);
    return ExitCode.DONE;
  }

  private int restoreWithAgents(BackupFile backup, ClusterState state, PrintWriter err)
      throws AgentRefused, StartRefused, IOException, InterruptedException {
    AgentOptions options = AgentHost.options(spec, Optional.empty());
    ClusterRestore restoring = ClusterRestore.of(options, state);
    Daemon agent = AgentHost.agent(options);
    agent.stop();
    ClusterState restored;
    try {
      restoring.configure(options.paths(), backup.slurmVersion());
      ClusterState amended = state.toBuilder().machines(restoring.machines()).build();
      // each earlier restore of this backup has skipped ids too
      long restores =
          RestoredMachines.restoresSince(
              state.machines().settings().version(), restoring.machines().settings());
      restored = plant(backup, amended, Optional.of(restoring), skipIds * Math.max(1, restores));
      restoring.finish();
    } finally {
      agent.start();
    }
    report(
        restored,
        restoring.startsController()
            ? "the agents now start the controllers (baton agent status)"
            : START);
    restoring.advice().ifPresent(err::println);
    err.flush();
    return ExitCode.DONE;
  }

  private ClusterState plant(
      BackupFile backup, ClusterState state, Optional<ClusterRestore> agents, long idsSkipped)
      throws StartRefused, IOException, InterruptedException {
    Optional<MemberIdentity> member = agents.map(ClusterRestore::member);
    String version = backup.slurmVersion();
    try (StoppedController controller =
        StoppedController.restore(
            DataImport.options(slurmConf.file(), data, version),
            backup,
            state,
            member,
            new ProcessFaultHandler())) {
      controller.configure();
      if (!nothingSince) {
        require(
            controller.carryOut(
                RestoreCluster.builder()
                    .idsSkipped(idsSkipped)
                    .keepsMachines(member.isPresent())
                    .build()));
      }
      if (agents.filter(ClusterRestore::startsController).isPresent()) {
        require(controller.drainUntilInformed());
      }
      SlurmVersion.remember(data, version);
      controller.takeSnapshot();
      if (member.isPresent()) {
        member.get().save(data);
      }
      return controller.state();
    }
  }

  private static void require(Optional<String> refusal) throws IOException {
    if (refusal.isPresent()) {
      throw new IOException(refusal.get());
    }
  }

  private void report(ClusterState state, String then) {
    int jobs = state.jobs().size();
    long next = state.facts().nextJobId().value();
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      Json.print(
          out,
          fields -> {
            fields.writeNumberProperty("jobs", jobs);
            fields.writeNumberProperty("next_job_id", next);
          });
    } else {
      out.printf("%d jobs are in %s: %s. New jobs begin with %d.%n", jobs, data, then, next);
    }
    out.flush();
  }

  private static int fail(PrintWriter err, int code, String why) {
    err.println(why);
    err.flush();
    return code;
  }
}

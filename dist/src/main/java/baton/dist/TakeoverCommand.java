package baton.dist;

import baton.controller.conf.ControllerHost;
import baton.shadow.takeover.Migration;
import baton.shadow.takeover.StandbyTakeover;
import baton.shadow.takeover.Takeover;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code baton takeover}. */
@Command(
    name = "takeover",
    mixinStandardHelpOptions = true,
    description = {
      "Migrates a cluster from slurmctld to the standby controllers (baton controller"
          + " --standby). Jobs keep running.",
      "It stops slurmctld and imports its saved state. If a step fails before the controllers"
          + " own the cluster, it restarts slurmctld. You can rerun this command at any time."
    },
    footer = {
      "",
      "Run it as root or SlurmUser on the host with slurmctld's StateSaveLocation.",
      "Exit codes: 0 the controllers run the cluster, 1 failed, 2 wrong usage or configuration, 4"
          + " refused as unsafe."
    })
final class TakeoverCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @Mixin private MovedCluster cluster;

  @Option(
      names = "--wait",
      paramLabel = "HOST",
      description = {
        "Act as slurmctld's backup on HOST, and take over on 'scontrol takeover'.",
        "HOST is any SlurmctldHost except the first. slurmctld is shut down over the network."
      })
  private String waitAt;

  @Option(
      names = "--when-silent",
      description =
          "With --wait: also take over if slurmctld does not respond for SlurmctldTimeout and"
              + " its heartbeat in StateSaveLocation has stopped.")
  private boolean whenSilent;

  @Option(
      names = "--without-lost",
      description =
          "Proceed even if jobs or reservations cannot be imported. Such jobs are killed if"
              + " running.")
  private boolean withoutLost;

  @Option(
      names = "--hold-pending",
      description =
          "Hold all pending batch jobs, unless this command sees slurmctld shut down cleanly. A"
              + " crashed slurmctld may have run them without saving or logging it.")
  private boolean holdPending;

  @Option(
      names = "--rehearse",
      description =
          "Simulate whether all jobs would start and finish. Then rehearse takeover and handback"
              + " with a real slurmctld on copies of the state and configuration, isolated from"
              + " the cluster's nodes and files. Needs no running controllers.")
  private boolean rehearse;

  @Override
  public Integer call() throws InterruptedException {
    if (rehearse) {
      return cluster.rehearse(withoutLost);
    }
    if (waitAt == null) {
      return cluster.takeOver((move, dryRun) ->
          new Takeover(move, withoutLost).holdingPending(holdPending).run(dryRun));
    }
    return cluster.takeOverFromAfar((move, dryRun) -> {
      if (dryRun) {
        new Takeover(move, withoutLost).holdingPending(holdPending).run(true);
      } else {
        new StandbyTakeover(move, index(move), whenSilent, withoutLost, holdPending).run();
      }
    });
  }

  private int index(Migration move) {
    List<String> hosts =
        move.site().conf().controllers().stream().map(ControllerHost::name).toList();
    int index = hosts.indexOf(waitAt);
    if (index < 1) {
      throw new ParameterException(
          spec.commandLine(),
          "--wait must name a SlurmctldHost after the first, not "
              + waitAt
              + "; slurm.conf lists "
              + hosts);
    }
    return index;
  }
}

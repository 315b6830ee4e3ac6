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
      "Moves a cluster from slurmctld to the controllers that stand by (baton controller --standby),"
          + " with its jobs running.",
      "slurmctld is stopped, and what it saved is given to the controllers. If anything fails before"
          + " they own the cluster, slurmctld is started again. It can be run again at any time."
    },
    footer = {
      "",
      "To be run as root or SlurmUser where slurmctld's StateSaveLocation is.",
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
        "Stand there as slurmctld's backup, and take over when 'scontrol takeover' says so.",
        "A SlurmctldHost of slurm.conf, but the first; slurmctld is asked to end over the network."
      })
  private String waitAt;

  @Option(
      names = "--when-silent",
      description =
          "With --wait: take over also when slurmctld is silent for SlurmctldTimeout, and leaves no"
              + " heartbeat in StateSaveLocation any more.")
  private boolean whenSilent;

  @Option(
      names = "--without-lost",
      description = "Also if jobs or reservations cannot be taken over. Those that run are killed.")
  private boolean withoutLost;

  @Option(
      names = "--rehearse",
      description =
          "Look ahead whether all jobs would start and end, then play takeover and handback with"
              + " copies of state and configuration, and slurmctld itself, where neither nodes nor"
              + " files can be reached; no controllers are needed.")
  private boolean rehearse;

  @Override
  public Integer call() throws InterruptedException {
    if (rehearse) {
      return cluster.rehearse(withoutLost);
    }
    if (waitAt == null) {
      return cluster.takeOver((move, dryRun) -> new Takeover(move, withoutLost).run(dryRun));
    }
    return cluster.takeOverFromAfar(
        (move, dryRun) -> {
          if (dryRun) {
            new Takeover(move, withoutLost).run(true);
          } else {
            new StandbyTakeover(move, index(move), whenSilent, withoutLost).run();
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
          "--wait: no SlurmctldHost after the first is " + waitAt + "; they are " + hosts);
    }
    return index;
  }
}

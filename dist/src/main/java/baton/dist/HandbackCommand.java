package baton.dist;

import baton.shadow.takeover.Handback;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code baton handback}. */
@Command(
    name = "handback",
    mixinStandardHelpOptions = true,
    description = {
      "Moves a cluster back to slurmctld, with all jobs, those that were submitted meanwhile too.",
      "The controllers stop serving, slurmctld is given their state, and started. If it does not"
          + " answer, the controllers go on. It can be run again at any time."
    },
    footer = {
      "",
      "To be run as root or SlurmUser where slurmctld's StateSaveLocation is. What stood there is"
          + " kept beside it.",
      "Exit codes: 0 slurmctld runs the cluster, 1 failed, 2 wrong usage or configuration, 4"
          + " refused as unsafe."
    })
final class HandbackCommand implements Callable<Integer> {
  @Mixin private MovedCluster cluster;

  @Option(
      names = "--without-slurmdbd",
      description =
          "Goes on while slurmdbd is down. Associations and QOS that were added since the"
              + " takeover lose their usage.")
  private boolean withoutSlurmdbd;

  @Option(names = "--in-rehearsal", hidden = true, description = "Waits for no node.")
  private boolean inRehearsal;

  @Override
  public Integer call() throws InterruptedException {
    return cluster.handBack(
        (move, dryRun) -> {
          Handback handback = new Handback(move, withoutSlurmdbd);
          (inRehearsal ? handback.withoutNodes() : handback).run(dryRun);
        });
  }
}

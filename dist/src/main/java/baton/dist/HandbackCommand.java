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
      "Migrates a cluster back to slurmctld with all jobs, including those submitted to Baton.",
      "The controllers stop serving, and slurmctld starts with their state. If slurmctld does"
          + " not respond, the controllers resume. You can rerun this command at any time."
    },
    footer = {
      "",
      "Run it as root or SlurmUser on the host with slurmctld's StateSaveLocation. The previous"
          + " state is kept next to it.",
      "Exit codes: 0 slurmctld runs the cluster, 1 failed, 2 wrong usage or configuration, 4"
          + " refused as unsafe."
    })
final class HandbackCommand implements Callable<Integer> {
  @Mixin private MovedCluster cluster;

  @Option(
      names = "--without-slurmdbd",
      description =
          "Proceed even if slurmdbd is down. Associations and QOS added since the takeover lose"
              + " their usage.")
  private boolean withoutSlurmdbd;

  @Option(
      names = "--force",
      description =
          "Proceed even if preempted jobs lose the rest of their grace time, suspended jobs on"
              + " unresponsive nodes may stay stopped, jobs that no node has reported since a crash"
              + " or restore may be killed, or job completion records are lost.")
  private boolean force;

  @Option(names = "--in-rehearsal", hidden = true, description = "Do not wait for nodes.")
  private boolean inRehearsal;

  @Override
  public Integer call() throws InterruptedException {
    return cluster.handBack((move, dryRun) -> {
      Handback handback = new Handback(move, withoutSlurmdbd).forced(force);
      (inRehearsal ? handback.withoutNodes() : handback).run(dryRun);
    });
  }
}

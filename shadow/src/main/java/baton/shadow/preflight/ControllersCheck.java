package baton.shadow.preflight;

import baton.controller.conf.ControllerHost;
import baton.controller.conf.SlurmConf;
import baton.controller.startup.ControllerOptions;
import baton.protocol.message.ClusterConfiguration;
import baton.protocol.net.client.SendFailure;
import baton.protocol.type.NoVal;
import baton.protocol.type.Release;
import baton.shadow.running.RunningController;
import baton.shadow.running.RunningController.Response;
import java.util.ArrayList;
import java.util.List;

/** The slurmctld that runs now: its release, configuration, clock and backups. */
public final class ControllersCheck implements Check {
  private static final String NAME = "slurmctld";

  /** Munge refuses what is five minutes off; NTP keeps hosts within milliseconds. */
  private static final long MOST_SKEW_SECONDS = 5;

  private final SlurmConf conf;
  private final RunningController running;

  /**
   * @param conf read as the running release reads it
   */
  public ControllersCheck(SlurmConf conf, RunningController running) {
    this.conf = conf;
    this.running = running;
  }

  @Override
  public List<Finding> look() {
    List<Finding> findings = new ArrayList<>();
    if (running.live().isPresent()) {
      Response live = running.live().get();
      ClusterConfiguration configuration = live.configuration().orElseThrow();
      findings.add(release(live.place(), configuration.version()));
      findings.add(sameFile(configuration));
      running.nodes().ifPresent(nodes -> findings.add(clocks(nodes.lastUpdate())));
    } else {
      running.answers().forEach(answer -> findings.add(silent(answer)));
    }
    if (conf.controllers().size() > 1) {
      findings.add(backups());
    }
    return findings;
  }

  private static Finding release(String place, String version) {
    return ControllerOptions.releaseOf(version == null ? "" : version).isPresent()
        ? Finding.go(
            NAME,
            version
                + " answers at "
                + place
                + "; baton controller --slurm-version "
                + version
                + " emulates it")
        : Finding.noGo(
            NAME,
            version + " answers at " + place,
            "Baton emulates only releases " + Release.OLDEST + " to " + Release.NEWEST + ".",
            "Install a supported Slurm release first.");
  }

  private Finding sameFile(ClusterConfiguration configuration) {
    boolean told = configuration.hashValue() != NoVal.NO_VAL;
    if (!told || configuration.hashValue() == Integer.toUnsignedLong(conf.hash())) {
      return Finding.go(NAME, "slurmctld runs with the current " + conf.file());
    }
    return Finding.warn(
        NAME,
        "slurmctld loaded a slurm.conf that differs from " + conf.file(),
        "Baton would start with settings that the cluster does not run with yet.",
        "Run scontrol reconfigure or restart slurmctld, then check that the cluster is"
            + " healthy.");
  }

  /** What was told between question and answer agrees, however long a busy host took for it. */
  private Finding clocks(long toldSeconds) {
    long sinceAsked = toldSeconds - running.askedAt().getEpochSecond();
    long sinceAnswered = toldSeconds - running.answeredAt().getEpochSecond();
    long ahead = Math.max(sinceAnswered, Math.min(sinceAsked, 0));
    return Math.abs(ahead) <= MOST_SKEW_SECONDS
        ? Finding.go(NAME, "its clock and that of this host agree")
        : Finding.warn(
            NAME,
            "its clock is "
                + Math.abs(ahead)
                + " s "
                + (ahead > 0 ? "ahead of" : "behind")
                + " that of this host",
            "Munge rejects credentials that are expired or dated in the future, so nodes"
                + " stop responding.",
            "Synchronize the clocks of all hosts with NTP.");
  }

  private static Finding silent(Response answer) {
    SendFailure why = answer.silence().orElseThrow();
    String found = "no slurmctld answers at " + answer.place() + ": " + why.detail();
    return why.reason().mayHaveArrived()
        ? Finding.noGo(
            NAME,
            found,
            "The process on that port is not slurmctld, or does not trust this host."
                + " Baton could not take over the port.",
            "See what it is (ss -ltnp), and whether munge has the cluster's key.")
        : Finding.warn(
            NAME,
            found,
            "The release, nodes and clocks were not checked.",
            "Run this command on slurmctld's host while slurmctld is running.");
  }

  /** Baton's controllers need such lines too: a backup is who answers there. */
  private Finding backups() {
    if (running.standbys().isEmpty()) {
      List<String> names = conf.controllers().stream().skip(1).map(ControllerHost::name).toList();
      return Finding.go(
          NAME, "no backup is running on " + String.join(", ", names) + ": do not start one");
    }
    return Finding.warn(
        NAME,
        "a backup is running at " + String.join(", ", running.standbys()),
        "When the first slurmctld is stopped, a backup takes the cluster, and two controllers would"
            + " run it.",
        "Stop and disable slurmctld on the backup hosts first.");
  }
}

package baton.dist;

import baton.controller.replication.control.ControlField;
import baton.protocol.type.Release;
import baton.shadow.running.RunningController;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code baton status}. */
@Command(
    name = "status",
    mixinStandardHelpOptions = true,
    description =
        "Shows whether Baton or slurmctld runs the cluster, the leader, replication lag and the"
            + " last failover.")
final class StatusCommand implements Callable<Integer> {
  @Mixin private GroupAccess access;

  @Override
  public Integer call() {
    return access.ask(
        Map.of(ControlField.OPERATION, ControlField.STATUS),
        (out, answer) -> {
          Map<String, String> status = new TreeMap<>(answer);
          if (status.getOrDefault(GroupReport.PHASE, "").equals(GroupReport.STANDBY)) {
            status.put(GroupReport.SLURMCTLD, slurmctld().orElse(""));
          }
          if (access.json()) {
            GroupReport.json(out, status);
          } else {
            GroupReport.status(out, status);
          }
        });
  }

  /** Controllers that stand by know only that they do not run the cluster, not who does. */
  private Optional<String> slurmctld() {
    return access
        .slurmConf()
        .loadAny()
        .flatMap(conf -> RunningController.look(conf, Release.OLDEST).live())
        .map(RunningController.Response::place);
  }
}

package baton.shadow.preflight;

import baton.controller.apply.StateMachine;
import baton.controller.command.Configure;
import baton.controller.conf.ClusterConfigs;
import baton.controller.conf.SlurmConf;
import baton.controller.model.ClusterState;
import baton.controller.report.Samples;
import baton.importer.ImportAhead;
import baton.importer.StateImporter;
import baton.importer.read.StateDirectory;
import baton.importer.read.StateFiles;
import baton.importer.state.Fault;
import java.io.IOException;
import java.time.Instant;
import java.util.List;

/** Finds the jobs and reservations that a takeover would lose, by a trial import. */
public final class TakenState {
  private static final String NAME = "jobs";
  private static final int MOST_NAMED = 3;

  private TakenState() {}

  /** What would be lost; nothing where the files are damaged, which others tell. */
  public static List<Finding> losses(SlurmConf conf, StateDirectory state, StateFiles files) {
    Configure configure =
        Configure.builder()
            .time(Instant.EPOCH)
            .config(ClusterConfigs.of(conf, groups -> List.of()))
            .start(true)
            .build();
    ClusterState configured = StateMachine.apply(ClusterState.empty(), configure).next();
    StateImporter importer =
        new StateImporter(state, files, ImportAhead.none(0), part -> {}, true, List.of());
    try {
      importer.read(configured);
    } catch (IOException damaged) {
      return List.of();
    }
    return importer.losses().isEmpty() ? List.of() : List.of(finding(importer.losses()));
  }

  private static Finding finding(List<Fault> losses) {
    List<String> reasons = losses.stream().map(Fault::reason).toList();
    String found = "cannot be taken over: ";
    return new Finding(
        NAME,
        Verdict.NO_GO,
        found + Samples.withSemicolons(reasons, reasons.size()),
        found + Samples.withSemicolons(reasons, MOST_NAMED),
        "baton takeover refuses. With --without-lost it continues, and any of these jobs"
            + " that are running are killed.",
        "Let them end first, or give slurm.conf the nodes and partitions that they need.");
  }
}

package baton.importer.roundtrip;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.apply.change.Reply;
import baton.controller.command.ChangeOwnership;
import baton.controller.command.Command;
import baton.controller.command.Configure;
import baton.controller.model.BlobId;
import baton.controller.model.ClusterState;
import baton.controller.model.Holding;
import baton.controller.model.Job;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.Ownership;
import baton.controller.model.RunningStep;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.job.JobLifecycle;
import baton.importer.ImportAhead;
import baton.importer.SavedFiles;
import baton.importer.SlurmctldEnd;
import baton.importer.StateExporter;
import baton.importer.StateImporter;
import baton.importer.WrittenScripts;
import baton.importer.read.StateDirectory;
import baton.importer.read.StateFiles;
import baton.importer.read.StateSource;
import baton.importer.state.Fault;
import baton.protocol.type.StepId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Hands a cluster back and takes it over again, with no slurmctld in between. */
final class Migrations {
  private final Fixture cluster;
  private final Path directory;
  private StateSource kept = new SavedFiles(List.of(), id -> Optional.empty());

  Migrations(Fixture cluster, Path directory) {
    this.cluster = cluster;
    this.directory = directory;
  }

  /**
   * Replaces the cluster's state. The first export builds every record, and later ones write over
   * the records of the one before.
   *
   * @return what the export and the import reported
   */
  List<Fault> thereAndBack() throws IOException {
    ClusterState before = cluster.state();
    Path target = Files.createTempDirectory(directory, "state");
    List<Fault> reported =
        new ArrayList<>(
            StateExporter.export(
                before,
                kept,
                id -> Optional.of(content(before, id)),
                EmulatedRelease.of(before.config()),
                new WrittenScripts(),
                target));
    kept = StateSource.of(target);
    standBy(before);
    reported.addAll(takeOver());
    // A resumed node gets no jobs until it registers, so its registration would change the plan.
    before.nodes().values().stream()
        .filter(node -> !node.registrationOwed())
        .forEach(node -> register(before, node));
    return reported;
  }

  private static byte[] content(ClusterState state, BlobId id) {
    boolean isScript =
        state.jobs().values().stream().anyMatch(job -> id.equals(job.request().script()));
    return (isScript ? "#!/bin/sh\n" : "A=1\0").getBytes(StandardCharsets.UTF_8);
  }

  private void standBy(ClusterState before) {
    ClusterState empty = ClusterState.empty();
    cluster.show(
        any -> empty.with(empty.facts().toBuilder().format(before.facts().format()).build()));
    accept(Configure.builder().time(cluster.now()).config(before.config()).start(true).build());
    accept(ChangeOwnership.builder().time(cluster.now()).ownership(Ownership.STANDBY).build());
  }

  private List<Fault> takeOver() throws IOException {
    StateDirectory files = StateDirectory.open(kept).orElseThrow();
    StateImporter importer =
        new StateImporter(
                files,
                StateFiles.read(files),
                ImportAhead.none(1),
                part -> accept(part.toBuilder().time(cluster.now()).build()),
                false,
                List.of())
            .after(SlurmctldEnd.ORDERLY);
    importer.run(cluster.state(), false);
    List<Fault> reported = new ArrayList<>(importer.faults());
    reported.addAll(importer.changes());
    return reported;
  }

  private void register(ClusterState before, Node node) {
    List<RunningStep> scripts = scriptsOn(before, node.name());
    cluster.register(
        node.name(), usual -> node.registration().get(0).toBuilder().runningSteps(scripts));
  }

  private static List<RunningStep> scriptsOn(ClusterState state, NodeName node) {
    return state.holdingsOn(node).stream()
        .map(Holding::jobId)
        .map(state.jobs()::require)
        .filter(job -> JobLifecycle.isActive(job) && job.request().batch())
        .filter(job -> node.equals(job.batchHost()))
        .map(Job::id)
        .map(id -> RunningStep.builder().jobId(id).stepId(StepId.BATCH.value()).build())
        .toList();
  }

  private void accept(Command command) {
    assertEquals(Reply.ACCEPTED, cluster.apply(command).reply());
  }
}

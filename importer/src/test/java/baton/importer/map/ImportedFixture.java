package baton.importer.map;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import baton.controller.apply.StateMachine;
import baton.controller.command.Configure;
import baton.controller.conf.ClusterConfigs;
import baton.controller.conf.ConfOutcome;
import baton.controller.conf.SlurmConf;
import baton.controller.model.BlobId;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.importer.Fixture;
import baton.importer.StateExporter;
import baton.importer.WrittenScripts;
import baton.importer.read.StateDirectory;
import baton.importer.read.StateFile;
import baton.importer.read.StateSource;
import baton.importer.state.Fault;
import baton.importer.state.JobFiles;
import baton.importer.state.StateFormats;
import baton.protocol.state.JobStateHeader;
import baton.protocol.state.NodeStateHeader;
import baton.protocol.state.PartitionStateHeader;
import baton.protocol.state.SavedJob;
import baton.protocol.state.SavedNode;
import baton.protocol.state.SavedPartition;
import baton.protocol.type.Bytes;
import baton.protocol.type.JobId;
import baton.protocol.type.Release;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.OptionalLong;

/** The saved state of a fixture, and what the import makes of it. */
record ImportedFixture(
    ClusterState configured,
    ClusterState state,
    List<Fault> faults,
    List<Fault> changes,
    StateFile<NodeStateHeader, SavedNode> nodes,
    StateFile<PartitionStateHeader, SavedPartition> partitions,
    StateFile<JobStateHeader, SavedJob> jobs) {

  private static final String ENVIRONMENT = "e";

  static ImportedFixture of(String release) {
    return of(Fixture.of(release));
  }

  static ImportedFixture of(StateSource source) {
    return of(source, Fixture.ROOT.resolve("slurm.conf"));
  }

  /** As it is taken where slurm.conf is that one. */
  static ImportedFixture of(StateSource source, Path slurmConf) {
    StateDirectory directory = StateDirectory.open(source).orElseThrow();
    StateFile<NodeStateHeader, SavedNode> nodes = directory.read(StateFormats.NODES);
    StateFile<PartitionStateHeader, SavedPartition> partitions =
        directory.read(StateFormats.PARTITIONS);
    StateFile<JobStateHeader, SavedJob> jobs = directory.read(StateFormats.JOBS);
    JobStateHeader header = jobs.header().orElseThrow();
    ClusterState configured = configured(slurmConf, directory.release(), header.savedAt());
    StateImport taken = new StateImport(configured);
    nodes.records().forEach(taken::accept);
    partitions.records().forEach(taken::accept);
    directory.read(StateFormats.RESERVATIONS).records().forEach(taken::accept);
    StateImport.Jobs mapper = taken.jobs(header, Map.of(1L, "normal"), ImportedFixture::blobs);
    jobs.records().forEach(mapper::accept);
    return new ImportedFixture(
        configured, taken.end(header), taken.faults(), taken.changes(), nodes, partitions, jobs);
  }

  private static JobImport.Blobs blobs(JobId owner) {
    return new JobImport.Blobs(
        BlobId.of(String.format("%064x", owner.value())),
        BlobId.of(ENVIRONMENT + String.format("%063x", owner.value())));
  }

  /** What the blobs hold, from the fixture's own files. */
  static StateExporter.Contents contents(String release) {
    StateDirectory directory = StateDirectory.open(Fixture.of(release)).orElseThrow();
    return blob -> {
      JobId owner = JobId.of(Long.parseLong(blob.value().substring(1), 16));
      JobFiles files = directory.jobFiles(owner);
      if (!blob.value().startsWith(ENVIRONMENT)) {
        return files.script().map(Bytes::toByteArray);
      }
      return files
          .environment()
          .map(variables -> {
            ByteArrayOutputStream all = new ByteArrayOutputStream();
            variables.forEach(one -> {
              all.writeBytes(one.toByteArray());
              all.write(0);
            });
            return all.toByteArray();
          });
    };
  }

  /** What slurmctld would have saved of what the fixture's state has become. */
  static StateSource saved(String release, ClusterState now, Path directory) throws IOException {
    StateExporter.export(
        now,
        Fixture.of(release),
        contents(release),
        Release.ofLabel(release).orElseThrow(),
        new WrittenScripts(),
        directory);
    return StateSource.of(directory);
  }

  private static ClusterState configured(Path slurmConf, Release release, long savedAt) {
    SlurmConf.Host host = new SlurmConf.Host("ctl", name -> OptionalLong.of(64030));
    ConfOutcome.Loaded loaded =
        assertInstanceOf(ConfOutcome.Loaded.class, SlurmConf.load(slurmConf, release, host));
    ClusterConfig config =
        ClusterConfigs.of(loaded.conf(), groups -> List.of(2001L)).toBuilder()
            .clusterName("state" + release.label().replace(".", ""))
            .build();
    Configure configure =
        Configure.builder().time(Instant.ofEpochSecond(savedAt)).config(config).start(true).build();
    return StateMachine.apply(ClusterState.empty(), configure).next();
  }

  /** The way back to the release that saved, from what the state has become. */
  StateExport export(ClusterState now) {
    return new StateExport(
        now,
        jobs.release().orElseThrow(),
        new StateExport.Background(
            jobs.release().orElseThrow(),
            nodes.records(),
            List.of(),
            List.of(),
            OptionalInt.empty()));
  }

  /** The job of that name. */
  Job job(String name) {
    return state.jobs().values().stream()
        .filter(job -> name.equals(job.request().name()))
        .findFirst()
        .orElseThrow(() -> new AssertionError("no job " + name));
  }

  SavedJob saved(Job job) {
    return jobs.records().stream()
        .filter(saved -> saved.jobId().equals(job.id()))
        .findFirst()
        .orElseThrow();
  }
}

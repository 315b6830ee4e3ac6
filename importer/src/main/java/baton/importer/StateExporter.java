package baton.importer;

import baton.controller.apply.job.CronJobs;
import baton.controller.fault.Failure;
import baton.controller.journal.JobText;
import baton.controller.model.BlobId;
import baton.controller.model.ClusterState;
import baton.controller.model.Crontab;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.LineRange;
import baton.controller.rules.AccountingSettings;
import baton.controller.rules.Instants;
import baton.importer.map.StateExport;
import baton.importer.map.trigger.TriggerMap;
import baton.importer.read.StateDirectory;
import baton.importer.read.StateFile;
import baton.importer.read.StateSource;
import baton.importer.state.ClusterName;
import baton.importer.state.Fault;
import baton.importer.state.JobFiles;
import baton.importer.state.StateFormats;
import baton.importer.write.StateWriter;
import baton.protocol.message.QosRecord;
import baton.protocol.state.JobStateHeader;
import baton.protocol.state.NodeStateHeader;
import baton.protocol.state.PartitionStateHeader;
import baton.protocol.state.ReservationStateHeader;
import baton.protocol.state.SavedJob;
import baton.protocol.state.SavedNode;
import baton.protocol.state.SavedPartition;
import baton.protocol.state.SavedReservation;
import baton.protocol.state.SavedTres;
import baton.protocol.state.SavedTrigger;
import baton.protocol.state.TriggerStateHeader;
import baton.protocol.type.Bytes;
import baton.protocol.type.Release;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Writes the state of a cluster as a StateSaveLocation that slurmctld loads: what Baton knows as it
 * is now, everything else as slurmctld had saved it. What did not change comes out with the same
 * bytes. The kept jobs are read as a stream, twice; beside the state one record is in memory.
 *
 * <p>A record that cannot be written whole is written without the part that cannot, named, and kept
 * aside ({@link SetAside}): no user's words, and no bug about one record, may keep a cluster from
 * going back. For one thread.
 */
public final class StateExporter {

  /** Content of a blob by its id; empty if there is none. */
  @FunctionalInterface
  public interface Contents {
    /**
     * Reads it.
     *
     * @throws UnreadableContent if this one is lost, which costs no more than its job
     * @throws IOException if none can be read now, which ends an export
     */
    Optional<byte[]> read(BlobId id) throws IOException;
  }

  private final ClusterState state;
  private final StateDirectory kept;
  private final Release release;
  private final StateWriter target;
  private final StateExport export;
  private final SetAside aside;
  private final ExportedFile files;
  private final ExportedAccounting accounting;

  private StateExporter(
      ClusterState state,
      StateDirectory kept,
      Release release,
      StateWriter target,
      SetAside aside) {
    this.state = state;
    this.kept = kept;
    this.release = release;
    this.target = target;
    this.aside = aside;
    this.export = new StateExport(state, release, background());
    this.files = new ExportedFile(kept, release, target, aside);
    this.accounting = new ExportedAccounting(state, files);
  }

  /**
   * Writes it all, or nothing.
   *
   * @param state the cluster now; it must not run on after this
   * @param kept the files that slurmctld had saved when the cluster was imported; none for a
   *     cluster that never had one
   * @param contents scripts and environments of jobs, in the form of {@link JobText}
   * @param release the release of the slurmctld that is to load
   * @param written what an earlier export wrote, and this one writes
   * @param target an empty directory
   * @return what could not be told in that release, or stays behind
   */
  public static List<Fault> export(
      ClusterState state,
      StateSource kept,
      Contents contents,
      Release release,
      WrittenScripts written,
      Path target)
      throws IOException {
    try (StateWriter writer = new StateWriter(target, release)) {
      StateDirectory saved = StateDirectory.of(kept, release);
      SetAside aside = new SetAside();
      ClusterState given =
          new ExportedScripts(state, contents, writer, aside).write(written, target);
      StateExporter exporter =
          new StateExporter(withCronTimes(given), saved, release, writer, aside);
      exporter.write(contents);
      writer.commit();
      return exporter.faults();
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  /** A job of a crontab that has just ended has no next time yet: slurmctld would not give one. */
  private static ClusterState withCronTimes(ClusterState state) {
    ClusterState next = state;
    for (Job job : state.jobs().values()) {
      Optional<Instant> begin =
          job.cronDue() && !job.request().cron().isEmpty()
              ? CronJobs.nextStart(state, job, knownUntil(state, job), ZoneId.systemDefault())
              : Optional.empty();
      if (begin.isPresent()) {
        JobRequest request = job.request().toBuilder().beginTime(begin.get()).build();
        next = next.with(job.toBuilder().request(request).eligibleTime(begin.get()).build());
      }
    }
    return next;
  }

  /** After a restore or a takeover, a job may have run for times long after its submission. */
  private static Instant knownUntil(ClusterState state, Job job) {
    return Instants.later(job.submitTime(), state.facts().now());
  }

  private List<Fault> faults() {
    // job_state was read twice
    Set<Fault> all = new LinkedHashSet<>(kept.faults());
    all.addAll(export.faults());
    all.addAll(aside.faults());
    return List.copyOf(all);
  }

  private StateExport.Background background() {
    List<QosRecord> qos =
        kept.read(StateFormats.ASSOCIATIONS).records().stream()
            .filter(section -> section.qos() != null)
            .flatMap(section -> section.qos().stream())
            .toList();
    OptionalInt cluster = kept.clusterName().map(ClusterName::id).orElse(OptionalInt.empty());
    return new StateExport.Background(
        kept.release(),
        kept.read(StateFormats.NODES).records(),
        kept.read(StateFormats.TRES).records(),
        qos,
        cluster);
  }

  private void write(Contents contents) throws IOException {
    nodes();
    partitions();
    reservations();
    triggers();
    jobs();
    Set<String> own = crontabs();
    own.addAll(ExportedJobComp.write(state, contents, target, aside));
    boolean isAccounted = AccountingSettings.isOn(state.config());
    if (isAccounted) {
      own.add(accounting.messages());
    }
    Optional<SavedTres> tres = export.tres();
    if (tres.isPresent()) {
      own.add(accounting.tres(tres.get()));
    }
    if (state.facts().usageResetAt() != null) {
      own.addAll(accounting.usage());
    }
    new PassThroughFiles(kept, release, target, aside)
        .write(state.config().clusterName(), state.facts().clusterNumber(), isAccounted, own);
    aside.writeTo(target);
  }

  /** Returns their paths. */
  private Set<String> crontabs() throws IOException {
    Set<String> paths = new HashSet<>();
    for (Crontab crontab : state.crontabs().values()) {
      String path = JobFiles.crontabPath(crontab.userId());
      paths.add(path);
      String disabled =
          crontab.disabledLines().stream().map(StateExporter::text).collect(Collectors.joining());
      byte[] file;
      try {
        file = JobFiles.crontabFile(Bytes.of(JobText.ofScript(crontab.text())), disabled);
      } catch (RuntimeException thrown) {
        aside.add(path, "stays behind", crontab, thrown);
        continue;
      }
      target.write(path, file);
    }
    return paths;
  }

  private static String text(LineRange lines) {
    return lines.first() + "-" + lines.last() + ",";
  }

  private long now() {
    return state.facts().now().getEpochSecond();
  }

  private void nodes() throws IOException {
    StateFile<NodeStateHeader, SavedNode> was = kept.read(StateFormats.NODES);
    List<SavedNode> nodes = export.nodes(was.records());
    tell(StateFormats.NODES.fileName(), "node");
    NodeStateHeader saved = was.header().orElse(NodeStateHeader.DEFAULT);
    NodeStateHeader configured = PowerExceptions.exported(saved, state, release);
    if (configured.equals(saved) && files.copied(was, StateFormats.NODES.fileName(), nodes)) {
      return;
    }
    NodeStateHeader header =
        configured.toBuilder()
            .protocolVersion(release.protocolVersion())
            .savedAt(now())
            .nodeCount(StateExport.tableSize(nodes))
            .build();
    files.write(StateFormats.NODES, header, nodes, node -> "node " + node.nodeName());
  }

  private void partitions() throws IOException {
    StateFile<PartitionStateHeader, SavedPartition> was = kept.read(StateFormats.PARTITIONS);
    List<SavedPartition> partitions = export.partitions(was.records());
    tell(StateFormats.PARTITIONS.fileName(), "partition");
    UnsavedSettings.of(state).forEach(line -> aside.name(StateFormats.PARTITIONS.fileName(), line));
    if (files.copied(was, StateFormats.PARTITIONS.fileName(), partitions)) {
      return;
    }
    PartitionStateHeader header =
        PartitionStateHeader.builder()
            .protocolVersion(release.protocolVersion())
            .savedAt(now())
            .build();
    files.write(StateFormats.PARTITIONS, header, partitions, one -> "partition " + one.name());
  }

  private void reservations() throws IOException {
    StateFile<ReservationStateHeader, SavedReservation> was = kept.read(StateFormats.RESERVATIONS);
    List<SavedReservation> reservations = export.reservations(was.records());
    tell(StateFormats.RESERVATIONS.fileName(), "reservation");
    if (files.copied(was, StateFormats.RESERVATIONS.fileName(), reservations)) {
      return;
    }
    ReservationStateHeader header =
        was.header().orElse(ReservationStateHeader.DEFAULT).toBuilder()
            .protocolVersion(release.protocolVersion())
            .savedAt(now())
            .lastSuffix(state.facts().lastReservationId())
            .build();
    files.write(
        StateFormats.RESERVATIONS, header, reservations, one -> "reservation " + one.name());
  }

  /** From 26.05 on slurmctld does not start where the file is missing. */
  private void triggers() throws IOException {
    StateFile<TriggerStateHeader, SavedTrigger> was = kept.read(StateFormats.TRIGGERS);
    List<SavedTrigger> triggers =
        TriggerMap.saved(
            state, was.records(), reason -> aside.name(StateFormats.TRIGGERS.fileName(), reason));
    if (files.copied(was, StateFormats.TRIGGERS.fileName(), triggers)) {
      return;
    }
    TriggerStateHeader header =
        was.header().orElse(TriggerStateHeader.DEFAULT).toBuilder()
            .protocolVersion(release.protocolVersion())
            .savedAt(now())
            .build();
    files.write(StateFormats.TRIGGERS, header, triggers, one -> "trigger " + one.triggerId());
  }

  private void jobs() throws IOException {
    StateFile<JobStateHeader, SavedJob> was = kept.scan(StateFormats.JOBS, export::note);
    JobStateHeader header =
        was.header().orElse(JobStateHeader.DEFAULT).toBuilder()
            .protocolVersion(release.protocolVersion())
            .savedAt(now())
            .nextJobId(state.facts().nextJobId())
            .build();
    target.write(
        StateFormats.JOBS,
        header,
        out -> {
          Consumer<SavedJob> write =
              job -> {
                accounting.note(job);
                files.write(StateFormats.JOBS, job, out, StateExporter::name);
              };
          kept.scan(StateFormats.JOBS, saved -> export.of(saved).forEach(write));
          for (Job job : export.others()) {
            export.of(job).ifPresent(write);
          }
        });
    tell(StateFormats.JOBS.fileName(), "job");
  }

  private static String name(SavedJob job) {
    return "job " + job.jobId();
  }

  /** What records of a file are written without. */
  private void tell(String file, String kind) {
    for (Failure failure : export.takeFailures()) {
      aside.add(file, kind, failure);
    }
  }
}

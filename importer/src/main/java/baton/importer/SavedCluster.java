package baton.importer;

import baton.controller.apply.StateMachine;
import baton.controller.apply.change.Outcome;
import baton.controller.apply.change.Reply;
import baton.controller.command.Command;
import baton.controller.command.Configure;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.Crontab;
import baton.controller.model.Format;
import baton.controller.model.Job;
import baton.controller.model.Partition;
import baton.controller.model.Reservation;
import baton.controller.model.ReservationName;
import baton.controller.model.collection.OrderedTable;
import baton.controller.model.collection.SortedTable;
import baton.controller.rules.AccountingSettings;
import baton.importer.map.JobImport.Blobs;
import baton.importer.map.StateImport;
import baton.importer.read.StateDirectory;
import baton.importer.read.StateFile;
import baton.importer.read.StateFiles;
import baton.importer.state.Fault;
import baton.importer.state.StateFormat;
import baton.importer.state.StateFormats;
import baton.protocol.state.JobStateHeader;
import baton.protocol.state.SavedJob;
import baton.protocol.type.JobId;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * The cluster as slurmctld saved it last, with all that a takeover would read but the contents of
 * files. For who only looks: nothing is taken over, and slurmctld runs on.
 *
 * @param faults what could not be taken
 */
public record SavedCluster(ClusterState state, List<Fault> faults) {

  /**
   * Reads it.
   *
   * @param config what slurm.conf says
   * @param before the state that was read last: it knows users' names
   * @param blobs names a job's script and environment, by the job or array that owns them
   * @param told users, accounts and QOS as slurmctld has told them since; empty for those that it
   *     has saved
   * @return empty if a file that slurmctld always writes is not there, or just being replaced; with
   *     slurmdbd also until it has saved users and accounts, some minutes after its first start
   */
  public static Optional<SavedCluster> read(
      StateDirectory from,
      ClusterConfig config,
      Optional<ClusterState> before,
      Function<JobId, Blobs> blobs,
      Optional<QueriedAccounting> told) {
    StateFile<JobStateHeader, SavedJob> jobs = from.read(StateFormats.JOBS);
    StateFiles saved = StateFiles.read(from);
    StateFiles files = told.map(known -> known.in(saved)).orElse(saved);
    boolean whole =
        jobs.header().isPresent()
            && files.nodes().header().isPresent()
            && (files.partitions().header().isPresent() || isMissing(from, StateFormats.PARTITIONS))
            && !(AccountingSettings.isOn(config) && lacksAccounting(from, told.isPresent()));
    if (!whole) {
      return Optional.empty();
    }
    JobStateHeader header = jobs.header().get();
    ClusterState known = withoutJobs(from, files, config, header);
    StateImport taken = StateImporter.withoutJobs(known, files);
    StateImport.Jobs mapper = taken.jobs(header, StateImporter.qosNames(files), blobs);
    jobs.records().forEach(mapper::accept);
    List<Fault> faults = new ArrayList<>(from.faults());
    faults.addAll(taken.faults());
    ClusterState state = complete(taken.end(header), before);
    for (Crontab crontab : SavedCrontabs.of(from, from.pathsBesideScripts())) {
      state = state.with(crontab);
    }
    if (told.isPresent()) {
      state =
          told.get().withLicenses(state).toBuilder()
              .usages(told.get().ranked(state.usages()))
              .build();
    }
    return Optional.of(new SavedCluster(state, faults));
  }

  /** Which resources are counted is saved alone, and told to nobody. */
  private static boolean lacksAccounting(StateDirectory from, boolean isTold) {
    return isMissing(from, StateFormats.TRES)
        || (!isTold && isMissing(from, StateFormats.ASSOCIATIONS));
  }

  /** slurmctld saves its partitions some minutes after its first start: they are slurm.conf's. */
  private static boolean isMissing(StateDirectory from, StateFormat<?, ?> format) {
    try {
      from.open(format.fileName()).close();
      return false;
    } catch (IOException e) {
      return true;
    }
  }

  /** Accounting, usage, triggers and counters, in the way in which a controller takes them. */
  private static ClusterState withoutJobs(
      StateDirectory from, StateFiles files, ClusterConfig config, JobStateHeader header) {
    Instant savedAt = Instant.ofEpochSecond(header.savedAt());
    ClusterState empty = ClusterState.empty();
    ClusterState configured =
        apply(
            empty.with(empty.facts().toBuilder().format(Format.newest()).build()),
            Configure.builder().time(savedAt).config(config).start(true).build());
    AuxiliaryState beside = AuxiliaryState.of(from, files, configured);
    return apply(
        configured,
        beside.counters().toBuilder()
            .time(savedAt)
            .nextJobId(header.nextJobId())
            .accounting(beside.accounting())
            .associationUsage(beside.associationUsage())
            .qosUsage(beside.qosUsage())
            .build());
  }

  private static ClusterState apply(ClusterState state, Command command) {
    Outcome outcome = StateMachine.apply(state, command);
    if (outcome.reply() instanceof Reply.Rejected refusal) {
      throw new IllegalStateException("an empty cluster takes anything: " + refusal.text());
    }
    return outcome.next();
  }

  /** With what slurmctld does not save, as this host alone knows it. */
  private static ClusterState complete(ClusterState state, Optional<ClusterState> before) {
    UserNames users =
        UserNames.of(
            state.jobs().values(),
            before.map(last -> List.copyOf(last.jobs().values())).orElse(List.of()),
            UserNames.PATIENT);
    TreeMap<JobId, Job> jobs = new TreeMap<>();
    state.jobs().values().forEach(job -> jobs.put(job.id(), users.complete(job)));
    OrderedTable<ReservationName, Reservation> reservations = OrderedTable.empty();
    GroupUsers groups = new GroupUsers(Map.of());
    for (Reservation one : groups.ofReservations(state)) {
      reservations = reservations.with(one.name(), one);
    }
    ClusterState next =
        state.toBuilder().jobs(SortedTable.copyOf(jobs)).reservations(reservations).build();
    for (Partition partition : groups.ofPartitions(state)) {
      next = next.with(partition);
    }
    return next;
  }
}

package baton.controller.access;

import baton.controller.apply.change.Delta;
import baton.controller.apply.change.Reply;
import baton.controller.clock.TimeSource;
import baton.controller.command.Command;
import baton.controller.command.Configure;
import baton.controller.command.UpdateNodes;
import baton.controller.conf.SlurmUser;
import baton.controller.dispatch.credential.NameService;
import baton.controller.fault.FaultHandler;
import baton.controller.host.PrivateFiles;
import baton.controller.host.Privileges;
import baton.controller.host.StartRefused;
import baton.controller.journal.ReplicatedCluster;
import baton.controller.journal.ReplicatorLog;
import baton.controller.machine.RestoredMachines;
import baton.controller.model.BlobId;
import baton.controller.model.ClusterState;
import baton.controller.model.Format;
import baton.controller.replication.PlantedState;
import baton.controller.replication.Replicator;
import baton.controller.replication.group.FailureText;
import baton.controller.replication.group.ReplicationSettings;
import baton.controller.replication.identity.MemberIdentity;
import baton.controller.replication.proposal.CommitOutcome;
import baton.controller.snapshot.BackupFile;
import baton.controller.startup.ControllerOptions;
import baton.controller.startup.FormatAdoption;
import baton.controller.startup.LoadedConfiguration;
import baton.protocol.type.Gid;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * Opens a stopped single controller or one-member group for commands that read or fill its data
 * directory. It uses no network. Closing it makes SlurmUser the owner of all files. Not
 * thread-safe.
 */
public final class StoppedController implements ClusterAccess {
  private static final Duration LEAD_WITHIN = Duration.ofMinutes(5);

  private final Path data;
  private final LoadedConfiguration configuration;
  private final Replicator<ClusterState, Reply, Delta> replicator;
  private final ReplicatorLog log;

  private StoppedController(
      Path data,
      LoadedConfiguration configuration,
      Replicator<ClusterState, Reply, Delta> replicator) {
    this.data = data;
    this.configuration = configuration;
    this.replicator = replicator;
    this.log = new ReplicatorLog(replicator, TimeSource.system());
  }

  /**
   * Opens a data directory; it is made if it is not there.
   *
   * @throws StartRefused if slurm.conf cannot be used, a controller runs there, or it is one of
   *     several
   */
  public static StoppedController open(ControllerOptions options, FaultHandler faults)
      throws StartRefused, InterruptedException {
    LoadedConfiguration configuration =
        LoadedConfiguration.read(options.slurmConf(), options.slurmVersion());
    try {
      return open(
          options,
          configuration,
          settings(options.data(), configuration.conf().clusterName()),
          faults);
    } catch (IOException e) {
      throw refused(FailureText.of(e));
    }
  }

  private static StoppedController open(
      ControllerOptions options,
      LoadedConfiguration configuration,
      ReplicationSettings alone,
      FaultHandler faults)
      throws StartRefused, InterruptedException {
    Replicator<ClusterState, Reply, Delta> replicator = null;
    try {
      PrivateFiles.keep(options.data());
      replicator = Replicator.start(alone, new ReplicatedCluster(), faults);
      // the file member learns of a new member a moment after the log
      if (replicator.group().view().members().size() > 1) {
        throw oneOfSeveral(options.data());
      }
      if (replicator.awaitLeading(LEAD_WITHIN)) {
        StoppedController opened = new StoppedController(options.data(), configuration, replicator);
        replicator = null;
        return opened;
      }
      throw refused(
          options.data() + ": its log cannot be read within " + LEAD_WITHIN.toSeconds() + " s");
    } catch (IOException e) {
      throw refused(FailureText.of(e));
    } finally {
      if (replicator != null) {
        replicator.close();
      }
    }
  }

  /**
   * Begins a data directory with what a backup holds, and opens it.
   *
   * @param options with a data directory that is empty, or not there yet
   * @param state the backup's, perhaps amended
   * @param member the only member of the new group; empty for a controller without a group. The
   *     caller saves it once the state may be served
   * @throws StartRefused as {@link #open}
   * @throws IOException if the backup cannot be read
   */
  public static StoppedController restore(
      ControllerOptions options,
      BackupFile backup,
      ClusterState state,
      Optional<MemberIdentity> member,
      FaultHandler faults)
      throws StartRefused, IOException, InterruptedException {
    LoadedConfiguration configuration =
        LoadedConfiguration.read(options.slurmConf(), options.slurmVersion());
    ReplicationSettings alone =
        ReplicationSettings.alone(options.data(), configuration.conf().clusterName());
    PrivateFiles.keep(options.data());
    ReplicationSettings settings = member.map(own -> asOnlyMember(alone, own)).orElse(alone);
    PlantedState.plant(settings, new ReplicatedCluster(), state, backup, faults);
    return open(options, configuration, settings, faults);
  }

  /** A log that is not found would be begun anew, and pass for a cluster without jobs. */
  private static ReplicationSettings settings(Path data, String clusterName)
      throws StartRefused, IOException {
    ReplicationSettings alone = ReplicationSettings.alone(data, clusterName);
    Optional<MemberIdentity> member = MemberIdentity.load(data);
    if (member.isEmpty()) {
      Optional<Path> other = Replicator.anotherGroup(data, alone.group());
      if (other.isPresent()) {
        throw refused(
            other.get()
                + " is not the state of a single controller of cluster "
                + clusterName
                + ":",
            "restore the file 'member' if it is missing, or ClusterName if it has changed"
                + " in slurm.conf.");
      }
      return alone;
    }
    MemberIdentity own = member.get();
    if (!isOnlyMember(own)) {
      throw oneOfSeveral(data);
    }
    if (!Replicator.isBegun(data, own.group())) {
      throw refused(data + " has the file 'member' but no log, so it holds no cluster state");
    }
    return asOnlyMember(alone, own);
  }

  private static ReplicationSettings asOnlyMember(ReplicationSettings alone, MemberIdentity own) {
    return alone.inGroup(own.group(), own.name(), List.of(own.name()), alone.network());
  }

  /** Peers may be expected and never have come; they count only while no voters are recorded. */
  private static boolean isOnlyMember(MemberIdentity own) {
    Collection<String> members = own.voters().isEmpty() ? own.peers().keySet() : own.voters();
    return members.stream().allMatch(own.id()::equals);
  }

  private static StartRefused oneOfSeveral(Path data) {
    return refused(
        data + " belongs to one of several controllers, and the others may have newer state:",
        "connect to a running controller with --controller HOST:PORT.");
  }

  private static StartRefused refused(String... lines) {
    return new StartRefused(false, List.of(lines));
  }

  @Override
  public ClusterState state() {
    return replicator.state();
  }

  /** Puts slurm.conf in force, as a start does. */
  public void configure() throws IOException {
    new FormatAdoption(log, Format::newest, TimeSource.system()).adopt();
    submit(Configure.builder().time(log.now()).config(configuration.config()).start(true).build());
  }

  @Override
  public Optional<String> carryOut(Command command) throws IOException {
    return submit(ClusterAccess.at(log.now(), command));
  }

  /** Drains each node until it has found this controller; returns why that failed, if it did. */
  public Optional<String> drainUntilInformed() throws IOException {
    Optional<UpdateNodes> drain = RestoredMachines.drainUntilInformed(state(), log.now());
    return drain.isPresent() ? submit(drain.get()) : Optional.empty();
  }

  private Optional<String> submit(Command command) throws IOException {
    CommitOutcome<Reply> submission = log.submit(command).toCompletableFuture().join();
    if (submission instanceof CommitOutcome.Committed<Reply> committed) {
      return committed.reply() instanceof Reply.Rejected rejected
          ? Optional.of(String.valueOf(rejected.text()))
          : Optional.empty();
    }
    throw new IOException("the change cannot be committed: " + submission);
  }

  @Override
  public Optional<byte[]> blob(BlobId id) throws IOException {
    return replicator.blob(id);
  }

  /** Writes a snapshot, so that the next start need not read all that was submitted here. */
  public void takeSnapshot() {
    replicator.takeSnapshot().toCompletableFuture().join();
  }

  @Override
  public void close() throws IOException {
    replicator.close();
    SlurmUser user = configuration.conf().slurmUser();
    NameService names = new NameService(TimeSource.system());
    Privileges.leave(user, names.groupOf(user.uid()).map(Gid::value).orElse(0L), data);
  }
}

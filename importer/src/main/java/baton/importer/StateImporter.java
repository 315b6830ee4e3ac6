package baton.importer;

import baton.controller.command.ImportState;
import baton.controller.model.BlobId;
import baton.controller.model.ClusterState;
import baton.controller.model.Crontab;
import baton.controller.model.Format;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.Node;
import baton.controller.model.Step;
import baton.controller.model.collection.SortedTable;
import baton.controller.rules.AccountingSettings;
import baton.controller.rules.setting.JobCompSettings;
import baton.controller.rules.setting.JobCompType;
import baton.importer.map.JobImport.Blobs;
import baton.importer.map.PartitionFacts;
import baton.importer.map.StateImport;
import baton.importer.map.log.LogSource;
import baton.importer.map.log.LoggedRuns;
import baton.importer.map.log.UnloggedRuns;
import baton.importer.read.DamagedState;
import baton.importer.read.StateDirectory;
import baton.importer.read.StateFiles;
import baton.importer.read.UnsavedSubmissions;
import baton.importer.state.ElasticsearchState;
import baton.importer.state.Fault;
import baton.importer.state.JobFiles;
import baton.importer.state.StateFormats;
import baton.importer.unsupported.PromisedStepManagers;
import baton.importer.unsupported.UnsupportedNodes;
import baton.protocol.message.NodeInfoResponse;
import baton.protocol.message.PartitionInfo;
import baton.protocol.message.QosRecord;
import baton.protocol.state.AccountingSection;
import baton.protocol.state.Heartbeat;
import baton.protocol.state.JobStateHeader;
import baton.protocol.state.NodeStateHeader;
import baton.protocol.state.PartitionStateHeader;
import baton.protocol.state.ReservationStateHeader;
import baton.protocol.type.Bytes;
import baton.protocol.type.JobId;
import java.io.ByteArrayOutputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Gives a cluster what slurmctld had saved: all that Baton understands as its state, and the files
 * themselves, so that they can go back (ADR 0037, 0038). In memory are the jobs, not their scripts.
 * For one thread.
 */
public final class StateImporter {
  /** Who takes the parts: a cluster that has no jobs. */
  @FunctionalInterface
  public interface Target {
    /**
     * Takes the next part, and may return before it is committed; its time is for the target to
     * set.
     *
     * @throws IOException if one is not committed; the import can only be begun anew then
     */
    void take(ImportState part) throws IOException;
  }

  /** slurmctld may save jobs once more while it saves the rest. */
  private static final int SAVING_SECONDS = 10;

  /** Its heartbeat goes on while it waits for slurmdbd and for programs that power nodes. */
  private static final int ENDING_SECONDS = 30;

  /** It saves all files this often, or a little later if it is busy. */
  private static final int PERIOD_SECONDS = 300;

  private final StateDirectory directory;
  private final StateFiles files;
  private final ImportAhead before;
  private final GroupUsers groups;
  private final Target target;
  private final List<Fault> faults = new ArrayList<>();
  private final List<Fault> changes = new ArrayList<>();
  private final List<Fault> losses = new ArrayList<>();
  private final boolean withoutLost;
  private final List<PartitionInfo> told;
  private JobReview review = JobReview.NONE;
  private SlurmctldEnd end = SlurmctldEnd.UNKNOWN;
  private Optional<NodeInfoResponse> shown = Optional.empty();
  private LogSource log = LogSource.NONE;
  private boolean holdsPending;
  private Instant savedAt = Instant.EPOCH;
  private boolean unfinished;
  private Predicate<Job> hasEnded = _ -> false;
  private AuxiliaryState beside;
  private JobId lastOwner;
  private BlobId lastScript;
  private BlobId lastEnvironment;

  /**
   * @param files what of the directory was read already
   * @param before what the target was given ahead, or {@link ImportAhead#none}
   * @param target who takes it
   * @param withoutLost whether to go on without jobs and reservations that cannot be taken
   * @param told partitions as slurmctld showed them last: it does not save all of them
   */
  public StateImporter(
      StateDirectory directory,
      StateFiles files,
      ImportAhead before,
      Target target,
      boolean withoutLost,
      List<PartitionInfo> told) {
    this.directory = directory;
    this.files = files;
    this.before = before;
    this.groups = new GroupUsers(before.groupMembers());
    this.target = target;
    this.withoutLost = withoutLost;
    this.told = List.copyOf(told);
  }

  /** Lets somebody see the saved jobs as they are read, and refuse the import. */
  public StateImporter reviewedBy(JobReview reviewer) {
    review = reviewer;
    return this;
  }

  /** Says how slurmctld ended, which decides whether its files tell all that it did. */
  public StateImporter after(SlurmctldEnd known) {
    end = known;
    return this;
  }

  /** Gives slurmctld's log, in case it died before it saved all runs. */
  public StateImporter knowing(LogSource written) {
    log = written;
    return this;
  }

  /** Says whether to hold every waiting script if slurmctld died, whatever its log has. */
  public StateImporter holdingPending(boolean all) {
    holdsPending = all;
    return this;
  }

  /** Gives the nodes as slurmctld showed them last, in case it has not saved them since. */
  public StateImporter showing(Optional<NodeInfoResponse> nodes) {
    shown = nodes;
    return this;
  }

  /**
   * Imports all but what went ahead and is the same still. What cannot be taken, and nobody would
   * miss, is left out and told.
   *
   * @param configured the target's state, as slurm.conf alone makes it
   * @param beforeStart true if no controller runs on the target yet
   * @return how many records of jobs were taken
   * @throws DamagedState if a file cannot be read; the target was given nothing then
   * @throws LeftBehind if a job or reservation would be lost; likewise
   * @throws IOException if the target did not take a part, or a file cannot be read any more
   */
  public int run(ClusterState configured, boolean beforeStart) throws IOException {
    ClusterState taken = read(configured);
    ClusterState state = withUnsent(taken);
    ImportParts parts = new ImportParts(target, before, false);
    parts.begin(
        inOrder(state),
        groups.ofPartitions(state),
        before.jobs().keys().stream().filter(job -> !state.jobs().contains(job)).toList());
    add(state, parts);
    Set<String> paths = new TreeSet<>(directory.pathsBesideScripts());
    for (Crontab crontab : SavedCrontabs.of(directory, paths)) {
      String path = JobFiles.crontabPath(crontab.userId());
      if (parts.add(crontab)) {
        // a crontab that the cluster has is the cluster's to change, and to delete
        paths.remove(path);
      } else {
        faults.add(Fault.of(path, "is too large for scrontab to show; its jobs continue"));
      }
    }
    takeJobComp(configured, paths, parts);
    keep(paths, parts);
    if (AccountingSettings.isOn(configured.config())) {
      parts.addAccounting(beside.accounting());
      parts.add(directory.dbdMessages());
      parts.addUsage(beside.associationUsage(), beside.qosUsage());
    }
    parts.end(
        beside.counters().toBuilder()
            .nextJobId(state.facts().nextJobId())
            .keepsPartitions(beforeStart)
            .unsaved(unfinished),
        groups.ofReservations(state),
        configured.facts().format());
    return state.jobs().size();
  }

  /**
   * Gives the target what is most of an import, while slurmctld runs on: jobs, their scripts, and
   * what the files consist of.
   *
   * @throws IOException as for {@link #run}
   */
  public ImportAhead runAhead(ClusterState configured) throws IOException {
    ClusterState state = read(configured);
    ImportParts parts = new ImportParts(target, before, true);
    SortedTable<JobId, Job> jobs = add(state, parts);
    keep(directory.pathsBesideScripts(), parts);
    return parts.endAhead(jobs, state.steps(), groups.ahead(state));
  }

  /** The file is not kept, or a handback would have slurmctld send its documents again. */
  private void takeJobComp(ClusterState configured, Set<String> paths, ImportParts parts)
      throws IOException {
    if (JobCompSettings.TYPE.in(configured.config()).orElse(null) != JobCompType.ELASTICSEARCH
        || !configured.facts().format().atLeast(Format.V5)) {
      return;
    }
    byte[] file = directory.whole(ElasticsearchState.FILE).orElse(null);
    if (file == null) {
      return;
    }
    paths.remove(ElasticsearchState.FILE);
    for (String document : ElasticsearchState.parse(file, faults).documents()) {
      if (!parts.addJobCompDocument(document)) {
        faults.add(Fault.of(ElasticsearchState.FILE, "has a document that is too large to take"));
      }
    }
  }

  /** Nodes that slurm.conf does not have are counted in the order in which they come. */
  private static List<Node> inOrder(ClusterState state) {
    return state.order().names().stream()
        .flatMap(name -> state.nodes().get(name).stream())
        .toList();
  }

  /**
   * Looks what would come of an import; nobody is given anything.
   *
   * @return the state that the cluster would have
   * @throws IOException as for {@link #run}
   */
  public ClusterState read(ClusterState configured) throws IOException {
    beside = AuxiliaryState.of(directory, files, configured);
    StateImport taken = withoutJobs(configured, files);
    JobStateHeader header = directory.header(StateFormats.JOBS).orElse(JobStateHeader.DEFAULT);
    savedAt = Instant.ofEpochSecond(header.savedAt());
    StateImport.Jobs mapper = taken.jobs(header, qosNames(files), owner -> Blobs.NONE);
    directory.scan(StateFormats.JOBS, review.and(mapper::accept));
    DamagedState.refuse(directory);
    review.end();
    RemovedNodes removed = RemovedNodes.of(taken.end(header), header.savedAt());
    ImportParts.checkRoom(removed.state().reservations().values(), configured.facts().format());
    faults.addAll(taken.faults());
    changes.addAll(taken.changes());
    changes.addAll(PowerExceptions.notices(files.nodes(), configured.config()));
    changes.addAll(removed.changes());
    losses.addAll(taken.losses());
    losses.addAll(removed.changes());
    LostScripts scripts = LostScripts.of(removed.state(), before, directory, savedAt);
    changes.addAll(scripts.changes());
    losses.addAll(scripts.losses());
    List<Fault> odd = UnsupportedNodes.lost(scripts.state());
    changes.addAll(odd);
    losses.addAll(odd);
    List<Fault> unlaunched = new ArrayList<>(PromisedStepManagers.of(scripts.state()));
    unlaunched.addAll(SavedReboots.awaited(scripts.state(), configured.facts().format()));
    changes.addAll(unlaunched);
    if (stillRuns()) {
      losses.addAll(unlaunched); // only then does it help to wait
    }
    if (!losses.isEmpty() && !withoutLost) {
      throw new LeftBehind(losses);
    }
    ClusterState state = withShownNodes(PartitionFacts.withUnsaved(scripts.state(), told));
    LoggedRuns logged = LoggedRuns.of(log, state, savedAt);
    unfinished =
        end == SlurmctldEnd.UNKNOWN
            ? logged.showsDeath() || filesShowDeath()
            : end == SlurmctldEnd.DIED;
    if (!hasDied()) {
      UnloggedRuns.doubt(logged).ifPresent(changes::add);
      return state;
    }
    UnsavedSubmissions.of(directory, header.nextJobId(), state.jobs()::contains)
        .ifPresent(changes::add);
    return SavedReboots.withoutRequests(withHolds(logged), changes::add);
  }

  /** Whether the state that was read is that of a slurmctld which has crashed. */
  public boolean hasDied() {
    return unfinished && !stillRuns();
  }

  private ClusterState withHolds(LoggedRuns logged) {
    hasEnded = logged::showsEnd;
    ClusterState state = logged.hold(changes::add);
    if (holdsPending) {
      return UnloggedRuns.hold(state, changes::add);
    }
    Optional<String> gap = logged.gap();
    if (gap.isPresent()) {
      return UnloggedRuns.holdFor(gap.get(), state, changes::add);
    }
    UnloggedRuns.warning(state, logged).ifPresent(changes::add);
    return state;
  }

  /** Whether slurmctld has just answered, and has not been stopped since. */
  private boolean stillRuns() {
    return end == SlurmctldEnd.UNKNOWN && !told.isEmpty();
  }

  /** What a cluster takes before its jobs: they refer to nodes, partitions and reservations. */
  static StateImport withoutJobs(ClusterState configured, StateFiles files) {
    StateImport taken = new StateImport(configured);
    files.nodes().records().forEach(taken::accept);
    files.partitions().records().forEach(taken::accept);
    files.reservations().records().forEach(taken::accept);
    return taken;
  }

  private ClusterState withUnsent(ClusterState taken) {
    if (end == SlurmctldEnd.ORDERLY) {
      return UnsentScripts.afterGoodOrder(taken, savedAt);
    }
    return UnsentScripts.toBeSeen(UnsentScripts.afterDeath(taken, unfinished), savedAt, hasEnded);
  }

  /**
   * Whether slurmctld died, and may have done more than it had saved. One that ends saves all files
   * one after the other, and jobs first; else it saves each when that changes, or after minutes. It
   * saves them all every five minutes, too: a heartbeat or the period tells that from an end.
   */
  private boolean filesShowDeath() {
    long jobs = savedAt.getEpochSecond();
    long partitions = files.partitions().header().map(PartitionStateHeader::savedAt).orElse(0L);
    long reservations =
        files.reservations().header().map(ReservationStateHeader::savedAt).orElse(jobs);
    long alive = directory.header(StateFormats.HEARTBEAT).map(Heartbeat::time).orElse(0L);
    return Math.min(partitions, reservations) + SAVING_SECONDS < jobs
        || jobs + ENDING_SECONDS < alive
        || isLastSavePeriodic();
  }

  /**
   * Only a save of all files writes last_tres, and at once. That of a shutdown comes before the
   * period is over. A much longer gap spans a time in which slurmctld did not run.
   *
   * <p>Source: 22.05-26.05 src/slurmctld/controller.c.
   */
  private boolean isLastSavePeriodic() {
    return directory
        .header(StateFormats.TRES)
        .flatMap(last ->
            directory.previousHeader(StateFormats.TRES).map(old -> last.savedAt() - old.savedAt()))
        .filter(gap -> gap >= PERIOD_SECONDS && gap <= PERIOD_SECONDS + ENDING_SECONDS)
        .isPresent();
  }

  private ClusterState withShownNodes(ClusterState state) {
    long saved = files.nodes().header().map(NodeStateHeader::savedAt).orElse(0L);
    return shown
        .filter(nodes -> end == SlurmctldEnd.DIED && nodes.lastUpdate() >= saved)
        .map(nodes -> QueriedNodes.over(state, nodes.nodes()))
        .orElse(state);
  }

  private SortedTable<JobId, Job> add(ClusterState state, ImportParts parts) throws IOException {
    TreeMap<JobId, Job> jobs = new TreeMap<>();
    // after an import ahead, only owners of the last seconds' jobs are new
    Duration timeout = before.parts() == 0 ? UserNames.PATIENT : UserNames.IN_THE_PAUSE;
    UserNames users = UserNames.of(state.jobs().values(), before.jobs().values(), timeout);
    for (Job taken : state.jobs().values()) {
      Job job = withContents(users.complete(taken), parts);
      jobs.put(job.id(), job);
      List<Step> steps = List.copyOf(state.stepsOf(job.id()));
      boolean same =
          before.jobs().get(job.id()).filter(job::equals).isPresent()
              && steps.equals(List.copyOf(before.stepsOf(job.id())));
      if (!same) {
        parts.add(job, steps);
      }
    }
    return SortedTable.copyOf(jobs);
  }

  /** What could not be read, and costs the cluster nothing; of scripts, the jobs tell. */
  public List<Fault> notes() {
    return directory.faults().stream()
        .filter(fault -> !fault.file().startsWith(JobFiles.SCRIPTS))
        .toList();
  }

  /** What could not be taken. */
  public List<Fault> faults() {
    return Collections.unmodifiableList(faults);
  }

  /** Of that, and of what was taken: what somebody would miss. */
  public List<Fault> losses() {
    return Collections.unmodifiableList(losses);
  }

  /** What was taken, and is otherwise from now on. */
  public List<Fault> changes() {
    return Collections.unmodifiableList(changes);
  }

  /** Names of QOS by their numbers. */
  static Map<Long, String> qosNames(StateFiles files) {
    Map<Long, String> names = new HashMap<>();
    for (AccountingSection section : files.associations().records()) {
      if (section.qos() != null) {
        for (QosRecord qos : section.qos()) {
          names.put(qos.id(), qos.name());
        }
      }
    }
    return names;
  }

  /**
   * The job with its script and environment, which go with it or before it. slurmctld writes them
   * once, when the job is submitted. Tasks of an array, which have the same, stand together.
   */
  private Job withContents(Job job, ImportParts parts) throws IOException {
    if (!job.request().batch()) {
      return job;
    }
    Optional<JobRequest> known = before.contentOf(job);
    if (known.isPresent()) {
      return named(job, known.get().script(), known.get().environment());
    }
    JobId owner = ExportedScripts.ownerOf(job);
    if (!owner.equals(lastOwner)) {
      lastOwner = owner;
      JobFiles saved = directory.jobFiles(owner);
      if (saved.areTooLarge()) {
        saved = new JobFiles(Optional.empty(), Optional.empty()); // LostScripts has named it
      }
      parts.makeRoom(saved.bytes());
      lastScript = content(saved.script().map(Bytes::toByteArray), parts);
      lastEnvironment = content(saved.environment().map(StateImporter::environment), parts);
    }
    return named(job, lastScript, lastEnvironment);
  }

  private static Job named(Job job, BlobId script, BlobId environment) {
    JobRequest request = job.request().toBuilder().script(script).environment(environment).build();
    return job.toBuilder().request(request).build();
  }

  /** The name of a content, which the target has from now on; null if there is none. */
  private static BlobId content(Optional<byte[]> content, ImportParts parts) {
    return content.filter(bytes -> bytes.length > 0).map(parts::add).orElse(null);
  }

  /** As Baton keeps it: each variable with a NUL behind it. */
  private static byte[] environment(List<Bytes> variables) {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    for (Bytes variable : variables) {
      all.writeBytes(variable.toByteArray());
      all.write(0);
    }
    return all.toByteArray();
  }

  private void keep(Set<String> paths, ImportParts parts) throws IOException {
    for (String path : paths) {
      if (SavedFiles.isKept(path, paths)) {
        keep(path, parts);
      }
    }
  }

  private void keep(String path, ImportParts parts) throws IOException {
    try (InputStream in = directory.open(path)) {
      ContentChunks chunks = new ContentChunks(in);
      byte[] chunk = chunks.next();
      do {
        parts.add(path, chunk);
        chunk = chunks.next();
      } while (chunk.length > 0);
    } catch (FileNotFoundException gone) {
      if (!parts.goAhead()) {
        throw gone;
      }
      // slurmctld runs on, and replaces its files: this one comes with the rest
    }
  }
}

package baton.dist;

import baton.controller.model.JobState;
import baton.controller.model.flag.JobFlag;
import baton.controller.model.flag.NodeFlag;
import baton.importer.read.ConsistencyCheck;
import baton.importer.read.StateDirectory;
import baton.importer.read.StateFile;
import baton.importer.read.StateFiles;
import baton.importer.state.ClusterName;
import baton.importer.state.DbdMessages;
import baton.importer.state.Fault;
import baton.importer.state.StateFormat;
import baton.importer.state.StateFormats;
import baton.protocol.state.AccountingSection;
import baton.protocol.state.JobStateHeader;
import baton.protocol.state.SavedJob;
import baton.protocol.type.JobId;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import baton.shadow.preflight.TakeoverMark;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Summarizes a StateSaveLocation: counts by file, and faults. Jobs are read one at a time. */
final class SavedState {
  private static final Pattern SCRIPT =
      Pattern.compile("hash\\.\\d/job\\.(\\d{1,9})/(script|environment)");
  private static final Pattern CRONTAB = Pattern.compile("crontab/crontab\\.(\\d{1,9})");
  private static final List<String> NODE_STATES =
      List.of("unknown", "down", "idle", "allocated", "error", "mixed", "future");

  private final Release release;
  private final Map<String, Map<String, Long>> counts = new TreeMap<>();
  private final Map<String, Release> releases = new TreeMap<>();
  private final List<Fault> faults = new ArrayList<>();
  private String cluster = "";

  private SavedState(Release release) {
    this.release = release;
  }

  /**
   * Reads all files. Blocks.
   *
   * @param more is given each job, too
   */
  static SavedState read(StateDirectory state, Consumer<SavedJob> more) {
    SavedState saved = new SavedState(state.release());
    StateFiles files = StateFiles.read(state);
    Set<String> paths = state.paths();
    saved.cluster = files.clusterName().map(ClusterName::name).orElse("");
    ConsistencyCheck check = new ConsistencyCheck(files, state.release(), paths);
    StateFile<JobStateHeader, SavedJob> jobs =
        state.scan(
            StateFormats.JOBS,
            job -> {
              saved.add(job);
              check.accept(job);
              more.accept(job);
            });
    saved.note(StateFormats.JOBS, jobs);
    saved.others(state, files);
    saved.small(state, paths);
    saved.faults.addAll(state.faults());
    saved.faults.addAll(check.end(jobs.header().orElse(JobStateHeader.DEFAULT)));
    return saved;
  }

  private void count(String file, String what, long number) {
    counts.computeIfAbsent(file, any -> new TreeMap<>()).merge(what, number, Long::sum);
  }

  private void note(StateFormat<?, ?> format, StateFile<?, ?> file) {
    file.release().ifPresent(of -> releases.put(format.fileName(), of));
  }

  private void add(SavedJob job) {
    String file = StateFormats.JOBS.fileName();
    count(file, "jobs", 1);
    count(file, jobState(job.jobState() & JobFlag.BASE_STATE), 1);
    count(file, "steps", job.steps().size());
    if (job.arrayJobId().equals(job.jobId())) {
      count(file, "arrays", 1);
    }
    if (job.hetJobId().equals(job.jobId())) {
      count(file, "heterogeneous", 1);
    }
  }

  private static String jobState(long number) {
    return number < JobState.values().length
        ? JobState.of(number).name().toLowerCase(Locale.ROOT)
        : "state " + number;
  }

  private void others(StateDirectory state, StateFiles files) {
    for (var node : files.nodes().records()) {
      int number = (int) (node.nodeState() & NodeFlag.BASE_STATE);
      count(
          "node_state",
          number < NODE_STATES.size() ? NODE_STATES.get(number) : "state " + number,
          1);
    }
    counted(StateFormats.NODES, files.nodes(), "nodes");
    counted(StateFormats.PARTITIONS, files.partitions(), "partitions");
    counted(StateFormats.RESERVATIONS, files.reservations(), "reservations");
    counted(StateFormats.TRIGGERS, files.triggers(), "triggers");
    counted(StateFormats.ASSOCIATION_USAGE, files.associationUsage(), "associations");
    counted(StateFormats.QOS_USAGE, files.qosUsage(), "QOS");
    note(StateFormats.TRES, files.tres());
    files.tres().records().forEach(record -> count("last_tres", "TRES", record.tres().size()));
    note(StateFormats.ASSOCIATIONS, files.associations());
    for (AccountingSection section : files.associations().records()) {
      count("assoc_mgr_state", "users", size(section.users()));
      count("assoc_mgr_state", "QOS", size(section.qos()));
      count("assoc_mgr_state", "associations", size(section.associations()));
    }
    for (StateFormat<?, ?> format :
        List.of(
            StateFormats.CONFIG,
            StateFormats.FEDERATION,
            StateFormats.DECAY,
            StateFormats.HEARTBEAT)) {
      note(format, state.read(format));
    }
  }

  private static long size(List<?> records) {
    return records == null ? 0 : records.size();
  }

  private void counted(StateFormat<?, ?> format, StateFile<?, ?> file, String what) {
    note(format, file);
    if (file.header().isPresent()) {
      count(format.fileName(), what, file.count());
    }
  }

  private void small(StateDirectory state, Set<String> paths) {
    if (paths.contains(DbdMessages.FILE)) {
      count(DbdMessages.FILE, "messages", state.dbdMessages().messages().size());
    }
    Set<JobId> owners = new LinkedHashSet<>();
    for (String path : paths) {
      Matcher script = SCRIPT.matcher(path);
      Matcher crontab = CRONTAB.matcher(path);
      if (script.matches()) {
        count("hash.*", script.group(2) + "s", 1);
        owners.add(JobId.of(Long.parseLong(script.group(1))));
      } else if (crontab.matches()) {
        count("crontab", "crontabs", 1);
        state.crontab(Uid.of(Long.parseLong(crontab.group(1))));
      }
    }
    state.checkJobFiles(owners);
  }

  /** True, and told, if the state is of another cluster than slurm.conf. */
  boolean isOfAnother(String configured) {
    boolean other = !cluster.isEmpty() && !cluster.equalsIgnoreCase(configured);
    if (other) {
      String why =
          TakeoverMark.of(cluster, configured)
              .map(mark -> mark.meaning() + ". " + mark.remedy())
              .orElse("belongs to cluster " + cluster + ", but slurm.conf names " + configured);
      faults.add(Fault.of(ClusterName.FILE, why));
    }
    return other;
  }

  Release release() {
    return release;
  }

  String cluster() {
    return cluster;
  }

  /** What each file holds, by name; files that hold no records have no counts. */
  Map<String, Map<String, Long>> counts() {
    return counts;
  }

  /** The release that wrote each file. */
  Map<String, Release> releases() {
    return releases;
  }

  List<Fault> faults() {
    return faults;
  }
}

package baton.importer.map;

import baton.controller.model.Allocation;
import baton.controller.model.BlobId;
import baton.controller.model.CronSchedule;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.NodeOrder;
import baton.controller.model.accounting.AssociationId;
import baton.controller.model.accounting.QosId;
import baton.controller.model.job.DependencyExpression;
import baton.controller.model.job.DependencyTerm;
import baton.controller.model.job.Sluid;
import baton.controller.query.CronEntries;
import baton.controller.rules.accounting.JobQos;
import baton.controller.rules.gres.GresRequest;
import baton.controller.rules.job.Cron;
import baton.protocol.message.GresJobState;
import baton.protocol.state.SavedJob;
import baton.protocol.state.SavedJobDetails;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/** Builds a job from its saved record, without steps and array-wide data. */
public final class JobImport {
  /** {@code --prefer} and not {@code --constraint} chose the nodes. */
  private static final int PREFERRED = 2;

  /** The script and environment of a job, or of its array; null for one that has none. */
  public record Blobs(BlobId script, BlobId environment) {
    public static final Blobs NONE = new Blobs(null, null);
  }

  private final NodeOrder order;
  private final SavedGres gres;
  private final Instant savedAt;
  private final Map<Long, String> qosNames;

  /**
   * @param order the cluster's nodes as slurmctld counts them
   * @param savedAt when the state was saved
   * @param qosNames names of QOS by their numbers
   */
  JobImport(NodeOrder order, SavedGres gres, Instant savedAt, Map<Long, String> qosNames) {
    this.gres = gres;
    this.order = order;
    this.savedAt = savedAt;
    this.qosNames = qosNames;
  }

  /**
   * The job.
   *
   * @throws Unmappable if it cannot be one; the reason follows on "job N"
   */
  Job of(SavedJob saved, Blobs blobs) {
    Job.Builder job = Job.builder();
    JobFacts.take(saved, job);
    JobRequest request = request(saved, blobs);
    boolean waits = (saved.jobState() & 0xff) == JobState.PENDING.value();
    boolean interactive = !request.batch() && !waits;
    List<Allocation> allocation = Allocations.of(saved, order, gres);
    return job.request(request)
        .arrayPendingTasks(ArrayFacts.pendingTasks(saved.arrayTasks(), saved.arrayTaskId()))
        .allocation(allocation)
        .sluid(sluid(saved))
        .requestedTres(SavedTresIds.count(saved.tresRequested()))
        .lastRunTres(allocation.isEmpty() ? SavedTresIds.count(saved.tresAllocated()) : null)
        .lastRunNodes(allocation.isEmpty() ? lastRunNodes(saved, request) : 0)
        .trialNodes(trialNodes(saved, request, allocation))
        .startMaxShare(allocation.isEmpty() ? NoVal.NO_VAL16 : Allocations.startMaxShare(saved))
        .associationId(AssociationId.of(saved.associationId()))
        .qosId(QosId.of(saved.qosId()))
        .liftedLimits(LimitFacts.lifted(saved.limitSet()))
        .timeLimitFollows(LimitFacts.follows(saved))
        .heldLicenses(heldLicenses(saved))
        .consumedJoules(waits ? NoVal.NO_VAL64 : SavedTresIds.joules(saved.tresAllocated()))
        .preferred(!waits && saved.details().featuresInUse() == PREFERRED)
        .dependencySatisfied(request.dependency() == null)
        .expands(expanded(request.dependency()))
        // who waits for it may have been heard last just then
        .clientSeen(interactive && request.responseHost() != null ? savedAt : null)
        .build();
  }

  /**
   * From 23.02 a requeue clears the count. The minimum then stands in for it, because a job that
   * has run shows that run's sharing.
   */
  private static long lastRunNodes(SavedJob saved, JobRequest request) {
    if (saved.restartCount() == 0) {
      return 0;
    }
    return saved.totalNodes() == 0 ? Math.max(1, request.minNodes()) : saved.totalNodes();
  }

  /** A shrunk job saves only the nodes that are left. After a requeue it asks for all again. */
  private static long trialNodes(SavedJob saved, JobRequest request, List<Allocation> allocation) {
    return allocation.isEmpty() || saved.resizeTime() == 0
        ? saved.totalNodes()
        : Math.max(saved.totalNodes(), request.minNodes());
  }

  /** A requeued job holds them until its cleanup ends. Up to 24.11 they are those it asked for. */
  static String heldLicenses(SavedJob saved) {
    if (JobFacts.awaitsRun(saved.jobState())) {
      return null;
    }
    String held = Conversion.TEXT.read(saved.licensesAllocated());
    return held == null ? Conversion.TEXT.read(saved.licenses()) : held;
  }

  private JobRequest request(SavedJob saved, Blobs blobs) {
    SavedJobDetails details = saved.details();
    JobRequest.Builder request = JobRequest.builder();
    RequestFacts.take(saved, request);
    DetailFacts.take(details, request);
    // up to 24.05 --ntasks-per-gpu is saved only with the generic resources that it stands for
    if (!saved.gresRequested().isEmpty() && GresRequest.of(request.build()).isNone()) {
      saved.gresRequested().stream()
          .mapToInt(GresJobState::tasksPerGres)
          .filter(tasks -> tasks != 0 && tasks != NoVal.NO_VAL16)
          .findFirst()
          .ifPresent(request::tasksPerGpu);
    }
    Instant begin = Conversion.TIME.read(details.beginTime());
    boolean later = begin != null && begin.isAfter(savedAt);
    List<CronSchedule> cron = cron(details);
    return request
        .script(blobs.script())
        .environment(blobs.environment())
        .dependency(DependencyItems.words(details))
        .beginTime(later ? begin : null)
        .qos(qos(saved))
        .cron(cron)
        .cronSpecification(cron.isEmpty() ? null : Cron.specification(cron.get(0)))
        .addedEnvironment(
            details.supplementaryEnvironment().stream()
                .filter(variable -> variable != null && variable.indexOf('=') > 0)
                .toList())
        .build();
  }

  /** A pending job shows its QOS in the spelling that it asked with. */
  private String qos(SavedJob saved) {
    String asked = saved.details().qosRequested();
    String name = qosNames.get(saved.qosId());
    boolean isSpelling = asked != null && asked.equalsIgnoreCase(name);
    return isSpelling || JobQos.isList(asked) || saved.qosId() == 0 ? asked : name;
  }

  private static List<CronSchedule> cron(SavedJobDetails details) {
    if (details.cronEntry() == null || !details.cronEntry().set()) {
      return List.of();
    }
    return List.of(
        CronEntries.schedule(details.cronEntry())
            .filter(Cron::isValid)
            .orElseThrow(() -> new Unmappable("has an invalid crontab schedule")));
  }

  /** Up to 25.05 it stands only as the index in the database; a count from before 24.11 is none. */
  static Sluid sluid(SavedJob saved) {
    long value = saved.sluid() == 0 ? saved.databaseIndex() : saved.sluid();
    return value == NoVal.NO_VAL64 ? Sluid.NONE : Sluid.ofDatabaseIndex(value);
  }

  private static JobId expanded(String dependency) {
    return DependencyExpression.parse(dependency).terms().stream()
        .filter(term -> term.kind() == DependencyTerm.Kind.EXPAND)
        .map(term -> JobId.of(term.jobId()))
        .findFirst()
        .orElse(JobId.of(0));
  }
}

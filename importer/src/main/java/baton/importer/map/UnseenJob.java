package baton.importer.map;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.query.CronEntries;
import baton.controller.rules.SelectPlugin;
import baton.controller.rules.job.Dependencies;
import baton.controller.rules.job.JobArrays;
import baton.protocol.message.MultiCoreData;
import baton.protocol.state.SavedJob;
import baton.protocol.state.SavedJobDetails;
import baton.protocol.state.SavedLimits;
import baton.protocol.type.Behaviour;
import baton.protocol.type.Ints;
import baton.protocol.type.NoVal;
import baton.protocol.type.Release;
import java.util.List;
import java.util.Map;

/**
 * What the record of a job that slurmctld never saw begins as, and what only such a record needs.
 */
final class UnseenJob {
  /** Stands before the details of a job up to 24.05; since then it is a plain yes. */
  private static final int DETAILS_MARK = 0xdddd;

  /** What slurmdbd gives to whom it gives no other. */
  private static final String USUAL_QOS = "normal";

  private static final int PRESENT = 0xff;

  private final ClusterState state;
  private final Release release;
  private final Map<String, Long> qosIds;

  UnseenJob(ClusterState state, Release release, Map<String, Long> qosIds) {
    this.state = state;
    this.release = release;
    this.qosIds = qosIds;
  }

  /**
   * As slurmctld has it where nothing was said.
   *
   * @param tresCount how many kinds of trackable resources there are
   */
  SavedJob blank(Job job, int tresCount) {
    MultiCoreData layout =
        MultiCoreData.builder().mark(PRESENT).boardsPerNode(0).socketsPerBoard(0).build();
    return SavedJob.builder()
        .jobId(job.id())
        .partition(RequestFacts.text(job.request().partitions()))
        .selectPluginId(SelectPlugin.idOf(state.config()))
        .siteFactor(RequestFacts.NICE_OFFSET)
        .limitSet(SavedLimits.builder().tres(Ints.owning(new int[tresCount])).build())
        .hasDetails(Behaviour.DETAILS_ARE_MARKED_BY_ONE.in(release) ? 1 : DETAILS_MARK)
        .details(
            SavedJobDetails.builder()
                .originalMaxCpus(NoVal.NO_VAL)
                .originalCpusPerTask(NoVal.NO_VAL16)
                .originalMinCpusPerNode(1)
                .reservedPortCount(0)
                .featuresInUse(JobExport.FEATURES)
                .multiCore(layout)
                .build())
        .qosId(qosIds.getOrDefault(USUAL_QOS, 0L))
        .reservedPortCount(NoVal.NO_VAL16)
        .build();
  }

  /** With what slurmctld saves when a job is submitted, and Baton has in other places. */
  SavedJob complete(Job job, SavedJob saved) {
    JobRequest request = job.request();
    SavedJobDetails.Builder details =
        saved.details().toBuilder()
            .originalDependency(Dependencies.narrowed(state, request.dependency()))
            .supplementaryEnvironment(environment(job));
    if (!request.cron().isEmpty()) {
      details.cronEntry(CronEntries.of(request.cron().get(0), request.cronSpecification()));
    }
    SavedJob.Builder complete = saved.toBuilder().details(details.build());
    boolean noSay = request.waitAllNodes() == NoVal.NO_VAL16;
    return complete.waitAllNodes(noSay ? 0 : request.waitAllNodes()).build();
  }

  private static List<String> environment(Job job) {
    String indexes = job.request().arrayIndexes();
    return JobArrays.isPart(job) && indexes != null
        ? JobArrays.environment(indexes)
        : job.request().addedEnvironment();
  }
}

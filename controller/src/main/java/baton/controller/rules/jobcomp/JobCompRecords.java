package baton.controller.rules.jobcomp;

import baton.controller.model.Association;
import baton.controller.model.ClusterState;
import baton.controller.model.Format;
import baton.controller.model.Job;
import baton.controller.model.JobCompRecord;
import baton.controller.model.JobState;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeName;
import baton.controller.model.Partition;
import baton.controller.model.job.Sluid;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.accounting.JobQos;
import baton.controller.rules.accounting.JobRecords;
import baton.controller.rules.accounting.TresNumbers;
import baton.controller.rules.node.NodeLists;
import baton.controller.rules.partition.TierOrder;
import baton.controller.rules.setting.JobCompSettings;
import baton.controller.rules.setting.JobCompType;
import baton.controller.rules.tres.JobTres;
import baton.controller.rules.tres.TresText;
import baton.protocol.type.Behaviour;
import baton.protocol.type.NoVal;
import baton.protocol.type.Release;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Makes the job completion records, without their numbers.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/plugins/jobcomp.
 */
public final class JobCompRecords {
  private JobCompRecords() {}

  /**
   * A run has ended, or a job that was waiting.
   *
   * @param outcome how: PENDING for one that goes back to the queue
   */
  public static JobCompRecord.Builder ended(ClusterState state, Job job, JobState outcome) {
    Instant start = job.resizeTime() == null ? job.startTime() : job.resizeTime();
    boolean isKnown = start != null && job.endTime() != null && !start.isAfter(job.endTime());
    return of(state, job).state(outcome).startTime(isKnown ? start : null).endTime(job.endTime());
  }

  /** A job gives nodes back, or is given some. */
  public static JobCompRecord.Builder resized(ClusterState state, Job before, Instant now) {
    Instant since = before.resizeTime() == null ? before.startTime() : before.resizeTime();
    boolean instant = Behaviour.JOB_COMP_RESIZES_TAKE_NO_TIME.in(release(state));
    return of(state, before).resized(true).startTime(instant ? now : since).endTime(now);
  }

  public static JobCompRecord.Builder started(ClusterState state, Job job) {
    return of(state, job).started(true).startTime(job.startTime());
  }

  /**
   * What a job keeps of its dependency for its record, because the request forgets fulfilled parts.
   *
   * @param shown as squeue shows it at first; null if it was fulfilled at once
   */
  public static String keptDependency(ClusterState state, String given, String shown) {
    if (!state.facts().format().atLeast(Format.V5)
        || JobCompSettings.TYPE.in(state.config()).isEmpty()) {
      return null;
    }
    return shown == null && given != null && !given.isEmpty() ? given : shown;
  }

  private static JobCompRecord.Builder of(ClusterState state, Job job) {
    List<NodeName> nodes =
        job.allocation().stream()
            .flatMap(held -> held.nodes().stream())
            .map(NodeAllocation::node)
            .toList();
    JobTres asked = JobTres.requested(state, job);
    Optional<JobTres> held = JobTres.allocated(state, job);
    Association association =
        state.accounting().associations().get(job.associationId()).orElse(null);
    boolean showsLastRun = !Behaviour.REQUEUED_JOBS_SHOW_THEIR_RANGE.in(release(state));
    return JobCompRecord.builder()
        .job(job)
        .state(job.state())
        .partition(partition(state, job))
        .timeLimitMinutes(timeLimit(state, job))
        .nodes(nodes.isEmpty() ? null : NodeLists.ofJob(state, job, nodes))
        .nodeCount(nodes.size())
        .totalNodes(nodes.isEmpty() && showsLastRun ? job.lastRunNodes() : nodes.size())
        .totalCpus(nodes.isEmpty() ? 0 : JobTres.held(state, job).tres().cpus())
        .cluster(association == null ? null : state.config().clusterName())
        .qos(JobQos.name(state, job))
        .parentAccounts(association == null ? null : accounts(state, association))
        .requestedTres(TresText.of(asked))
        .requestedTresIds(TresNumbers.of(asked))
        .allocatedTres(held.map(TresText::of).orElse(null))
        .allocatedTresIds(
            held.map(all -> TresNumbers.withEnergy(all, job.consumedJoules())).orElse(null))
        .sluid(Sluid.of(JobRecords.index(state, job)))
        .script(sendsScripts(state) ? job.request().script() : null);
  }

  private static String partition(ClusterState state, Job job) {
    if (Behaviour.JOB_COMP_NAMES_ONE_PARTITION.in(release(state))) {
      return job.partition() == null ? null : job.partition().value();
    }
    return TierOrder.asText(job, !job.allocation().isEmpty());
  }

  private static long timeLimit(ClusterState state, Job job) {
    return job.timeLimitMinutes() == NoVal.NO_VAL && job.partition() != null
        ? state
            .partitions()
            .get(job.partition())
            .map(Partition::maxTimeMinutes)
            .orElse(NoVal.NO_VAL)
        : job.timeLimitMinutes();
  }

  /** A user's association repeats the name of its account. */
  private static String accounts(ClusterState state, Association own) {
    StringBuilder path = new StringBuilder();
    for (Association one = own; one != null; one = state.accounting().above(one)) {
      path.insert(0, "/" + one.account());
    }
    return path.toString();
  }

  private static boolean sendsScripts(ClusterState state) {
    Optional<JobCompType> type = JobCompSettings.TYPE.in(state.config());
    return type.filter(JobCompType::sendsScripts).isPresent()
        && (type.get() == JobCompType.LUA
            || JobCompSettings.SEND_SCRIPT.in(state.config())
            || !Behaviour.JOB_COMP_SCRIPTS_ARE_OPTIONAL.in(release(state)));
  }

  private static Release release(ClusterState state) {
    return EmulatedRelease.of(state.config());
  }
}

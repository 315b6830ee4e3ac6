package baton.controller.web.jobs;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.query.JobView;
import baton.controller.query.LargestNodes;
import baton.controller.query.Requester;
import baton.controller.rules.job.Dependencies;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.job.JobWords;
import baton.controller.rules.job.RunTime;
import baton.controller.rules.jobcomp.ReasonText;
import baton.controller.rules.tres.JobTres;
import baton.protocol.message.JobInfo;
import baton.protocol.type.NoVal;
import baton.protocol.type.WireTimes;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Makes the API's records from what squeue would get, so that both agree. For one answer. */
final class JobRows {
  private static final int SECONDS_PER_MINUTE = 60;
  private static final long SIGNAL_OF_STATUS = 0x7f;
  private static final long CODE_OF_STATUS = 0xff;

  private final ClusterState state;
  private final Requester requester;
  private final LargestNodes largestNodes;

  JobRows(ClusterState state, Requester requester) {
    this.state = state;
    this.requester = requester;
    this.largestNodes = new LargestNodes(state);
  }

  JobRow row(Job job) {
    return row(JobWords.id(job), job, null);
  }

  JobRow row(ArrayRow array) {
    return row(array.id(), array.lead(), array.tasks());
  }

  private JobRow row(String id, Job job, Map<String, Long> tasks) {
    JobInfo info = JobView.of(state, job, requester, largestNodes);
    boolean pending = JobLifecycle.isPending(job);
    // a cancelled job has exit code 0 until its script has ended
    boolean exited = JobLifecycle.isCompleted(job) && job.exitCode() < NoVal.NO_VAL;
    return new JobRow(
        id,
        Objects.requireNonNullElse(info.jobName(), ""),
        JobWords.user(job),
        job.request().userId().equals(requester.uid()),
        text(info.account()),
        text(info.partition()),
        text(info.qos()),
        JobWords.state(job),
        job.reason() == JobReason.NONE ? null : ReasonText.shownFor(job),
        info.priority(),
        info.numNodes(),
        info.numCpus(),
        JobTres.allocated(state, job)
            .filter(held -> !pending)
            .orElseGet(() -> JobTres.requested(state, job))
            .tres()
            .memoryMiB(),
        gres(info),
        text(info.nodeList()),
        info.submitTime(),
        pending ? null : time(info.startTime()),
        // for a held job, squeue shows its begin time
        pending && !Dependencies.isHeldOrHopeless(job) ? time(info.startTime()) : null,
        pending ? null : time(info.endTime()),
        RunTime.seconds(job, WireTimes.seconds(requester.now())),
        info.timeLimit() < NoVal.NO_VAL ? info.timeLimit() * SECONDS_PER_MINUTE : null,
        exited ? (int) ((job.exitCode() >> Byte.SIZE) & CODE_OF_STATUS) : null,
        exited ? (int) (job.exitCode() & SIGNAL_OF_STATUS) : null,
        tasks);
  }

  JobDetail.Submission submission(Job job) {
    JobInfo info = JobView.of(state, job, requester, largestNodes);
    return new JobDetail.Submission(
        text(info.command()),
        text(info.workDir()),
        text(info.standardOutput()),
        text(info.standardError()),
        text(info.allocNode()),
        text(info.dependency()),
        text(info.reservation()),
        text(info.features()),
        text(info.licenses()),
        text(info.comment()),
        text(info.tresAllocated() == null ? info.tresRequested() : info.tresAllocated()),
        info.restartCount());
  }

  /** What the job holds in all, or else what it asks for. */
  private static String gres(JobInfo info) {
    if (info.gresTotal() != null) {
      return text(info.gresTotal());
    }
    return text(
        Stream.of(
                asked(info.tresPerJob(), ""),
                asked(info.tresPerNode(), " per node"),
                asked(info.tresPerSocket(), " per socket"),
                asked(info.tresPerTask(), " per task"))
            .flatMap(part -> part)
            .collect(Collectors.joining(",")));
  }

  /** Releases write {@code gres:gpu:2} or {@code gres/gpu:2}, and list CPUs in the same field. */
  private static Stream<String> asked(String tres, String unit) {
    return Stream.ofNullable(tres)
        .flatMap(list -> Stream.of(list.split(",", -1)))
        .filter(part -> part.startsWith("gres:") || part.startsWith("gres/"))
        .map(part -> part.substring("gres/".length()) + unit);
  }

  private static String text(String value) {
    return value == null || value.isEmpty() ? null : value;
  }

  private static Long time(long seconds) {
    return seconds == 0 ? null : seconds;
  }
}

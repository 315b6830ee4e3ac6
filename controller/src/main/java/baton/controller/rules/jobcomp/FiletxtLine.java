package baton.controller.rules.jobcomp;

import baton.controller.model.Job;
import baton.controller.model.JobCompRecord;
import baton.controller.model.JobRequest;
import baton.controller.rules.job.HetGroups;
import baton.protocol.type.NoVal;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Objects;

/**
 * The line of jobcomp/filetxt, which {@code sacct -c} reads.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/plugins/jobcomp/filetxt.
 */
public final class FiletxtLine {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss", Locale.ROOT);

  private final StringBuilder text = new StringBuilder();

  private FiletxtLine() {}

  /** The line with its newline, and with times in that zone. */
  public static String of(CompletedJob completed, ZoneId zone) {
    JobCompRecord record = completed.record();
    Job job = completed.job();
    JobRequest request = job.request();
    FiletxtLine line =
        new FiletxtLine()
            .add("JobId", job.id().value())
            .add("UserId", printed(completed.userName()) + "(" + request.userId().value() + ")")
            .add("GroupId", printed(completed.groupName()) + "(" + request.groupId().value() + ")")
            .add("Name", printed(request.name()))
            .add("JobState", completed.stateName())
            .add("Partition", printed(record.partition()))
            .add("TimeLimit", completed.timeLimit())
            .add("StartTime", time(record.startTime(), zone, "Unknown"))
            .add("EndTime", time(record.endTime(), zone, "Unknown"))
            .add("NodeList", printed(record.nodes()))
            .add("NodeCnt", record.nodeCount())
            .add("ProcCnt", record.totalCpus())
            .add("WorkDir", Objects.requireNonNullElse(request.workDir(), "unknown"))
            .add("ReservationName", request.reservation())
            .add("Tres", record.requestedTres())
            .add("Account", request.account())
            .add("QOS", record.qos())
            .add("WcKey", request.wckey())
            .add("Cluster", Objects.requireNonNullElse(record.cluster(), "unknown"))
            .add("SubmitTime", time(job.submitTime(), zone, "unknown"))
            .add("EligibleTime", time(job.eligibleTime(), zone, "unknown"));
    if (job.arrayTaskId() != NoVal.NO_VAL) {
      line.add("ArrayJobId", job.arrayJobId().value()).add("ArrayTaskId", job.arrayTaskId());
    }
    if (HetGroups.isComponent(job)) {
      line.add("HetJobId", job.hetJobId().value()).add("HetJobOffset", job.hetOffset());
    }
    line.add("DerivedExitCode", completed.derivedExitCode()).add("ExitCode", completed.exitCode());
    return line.text + "\n";
  }

  /** A newline in a job's name would let its owner forge records. */
  private FiletxtLine add(String key, Object value) {
    text.append(key).append('=').append(Objects.toString(value, "").replace('\n', ' ')).append(' ');
    return this;
  }

  /** As the C library prints a text that may be missing. */
  private static String printed(String value) {
    return value == null ? "(null)" : value;
  }

  private static String time(Instant time, ZoneId zone, String otherwise) {
    return time == null ? otherwise : TIME.format(time.atZone(zone));
  }
}

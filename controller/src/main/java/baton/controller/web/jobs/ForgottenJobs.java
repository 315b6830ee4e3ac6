package baton.controller.web.jobs;

import baton.controller.rules.job.ArrayLead;
import baton.controller.rules.job.ArrayLead.Phase;
import baton.controller.rules.job.JobArrays;
import baton.controller.rules.job.JobSelector;
import baton.controller.web.ApiCall;
import baton.controller.web.events.JobEvent;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/** Rows for jobs that have left the queue, made from their last events. These have no sizes. */
final class ForgottenJobs {
  private static final Comparator<JobEvent> LEAD_FIRST =
      ArrayLead.order(
          event -> event.state().equals("COMPLETED") ? Phase.COMPLETED : Phase.UNSUCCESSFUL,
          event -> Objects.requireNonNullElse(event.arrayTaskId(), ArrayLead.SEVERAL_TASKS));

  private ForgottenJobs() {}

  static Optional<JobRow> row(ApiCall call, JobSelector id, List<JobEvent> events) {
    if (events.isEmpty()) {
      return Optional.empty();
    }
    JobEvent job = Collections.min(events, LEAD_FIRST);
    boolean array = id.task() == null && Objects.equals(job.arrayJobId(), id.job().value());
    boolean lacksFailedTask =
        array
            && job.state().equals("COMPLETED")
            && events.stream().anyMatch(event -> Boolean.TRUE.equals(event.arrayFailed()));
    return Optional.of(
        new JobRow(
            array || id.task() != null ? id.toString() : job.id(),
            Objects.requireNonNullElse(job.name(), ""),
            Objects.requireNonNullElse(job.user(), Long.toString(job.uid())),
            job.uid() == call.viewer().uid().value(),
            job.account(),
            job.partition(),
            /* qos= */ null,
            lacksFailedTask ? "FAILED" : job.state(),
            job.reason(),
            /* priority= */ 0,
            /* nodes= */ 0,
            /* cpus= */ 0,
            /* memoryMib= */ 0,
            /* gres= */ null,
            job.nodes(),
            Objects.requireNonNullElse(job.submitTime(), 0L),
            job.startTime(),
            /* expectedStart= */ null,
            job.endTime(),
            Objects.requireNonNullElse(job.elapsedSeconds(), 0L),
            /* timeLimitSeconds= */ null,
            lacksFailedTask ? null : job.exitCode(),
            lacksFailedTask ? null : job.signal(),
            array ? tasks(events) : null));
  }

  private static Map<String, Long> tasks(List<JobEvent> events) {
    Map<String, Long> tasks = new TreeMap<>();
    for (JobEvent event : events) {
      BitSet several =
          event.arrayTasks() == null
              ? null
              : JobArrays.tasks(event.arrayTasks(), Integer.MAX_VALUE);
      tasks.merge(event.state(), several == null ? 1L : several.cardinality(), Long::sum);
    }
    return tasks;
  }
}

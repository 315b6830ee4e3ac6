package baton.controller.web.jobs;

import baton.controller.clock.TimeSource;
import baton.controller.fault.Failures;
import baton.controller.fault.Quarantine;
import baton.controller.http.HttpAnswer;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobState;
import baton.controller.query.Visibility;
import baton.controller.rules.job.JobSelector;
import baton.controller.web.Api;
import baton.controller.web.ApiCall;
import baton.controller.web.ApiError;
import baton.controller.web.ApiJson;
import baton.controller.web.events.JobEvent;
import baton.protocol.type.NoVal;
import java.lang.ref.SoftReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/** <code>GET /api/v1/jobs</code> and <code>GET /api/v1/jobs/{id}</code>. Thread-safe. */
public final class JobsApi {
  private static final int DEFAULT_ROWS = 100;
  private static final int MOST_ROWS = 10_000;
  private static final long SELECTIONS_PART_OF_HEAP = 16;

  /** A character may take six bytes in an answer, which is copied once: a sixteenth of the heap. */
  private static final long HEAP_PER_CHARACTER = 16 * 6 * 2;

  private static final long MOST_CHARACTERS = 16L << 20;

  private static final String[] LIST_PARAMETERS = {
    "state",
    "user",
    "account",
    "partition",
    "node",
    "reservation",
    "mine",
    "q",
    "array",
    "sort",
    "offset",
    "limit",
    "format"
  };

  private final long heapBytes;
  private final TimeSource time;
  private final Quarantine quarantine;
  private final BiFunction<ApiCall, JobSelector, List<JobEvent>> finalStates;

  /** Soft, because it keeps an old state alive after the last viewer has left. */
  private SoftReference<QueueSnapshot> latest = new SoftReference<>(null);

  /**
   * @param finalStates finds the visible jobs that an id selects among those that the state has
   *     forgotten
   */
  public JobsApi(
      TimeSource time,
      Quarantine quarantine,
      BiFunction<ApiCall, JobSelector, List<JobEvent>> finalStates) {
    this(time, quarantine, finalStates, Runtime.getRuntime().maxMemory());
  }

  JobsApi(
      TimeSource time,
      Quarantine quarantine,
      BiFunction<ApiCall, JobSelector, List<JobEvent>> finalStates,
      long heapBytes) {
    this.heapBytes = heapBytes;
    this.finalStates = finalStates;
    this.time = time;
    this.quarantine = quarantine;
  }

  public void register(Api api) {
    api.onlyOnBaton().taking(LIST_PARAMETERS).get("/api/v1/jobs", this::list);
    api.onlyOnBaton().get("/api/v1/jobs/{id}", call -> ApiJson.answer(detail(call)));
  }

  HttpAnswer list(ApiCall call) {
    return switch (call.request().parameter("format").orElse("json")) {
      case "json" -> ApiJson.answer(page(call, DEFAULT_ROWS));
      case "csv" -> JobsCsv.answer(page(call, MOST_ROWS));
      default -> throw new ApiError(HttpAnswer.BAD_REQUEST, "The format must be json or csv.");
    };
  }

  private JobPage page(ApiCall call, int defaultRows) {
    int offset = call.number("offset", 0, Integer.MAX_VALUE);
    int limit = call.number("limit", defaultRows, MOST_ROWS);
    Optional<JobOrder> order = call.request().parameter("sort").map(JobOrder::parse);
    JobFilter filter = JobFilter.of(call);
    QueueSnapshot queue = snapshot(call.state());
    Selection selection = queue.select(call.requester(), filter, order.orElse(JobOrder.DEFAULT));
    List<Job> jobs =
        order.isPresent()
            ? selection.page(offset, limit)
            : selection.page(offset, limit, call.viewer().uid());
    JobRows maker = new JobRows(queue.state(), call.requester());
    List<JobRow> rows = new ArrayList<>();
    Failures failures = new Failures();
    failures.each(
        "listing job",
        jobs,
        Job::id,
        job -> rows.add(selection.arrayOf(job).map(maker::row).orElseGet(() -> maker.row(job))));
    quarantine.failed(failures.all());
    requireRoom(rows);
    return new JobPage(
        now(call),
        queue.isBehind(call.state()),
        selection.size(),
        offset,
        limit,
        selection.states(),
        rows);
  }

  /** Users choose these texts, so the number of rows does not bound an answer. */
  private void requireRoom(List<JobRow> rows) {
    long left = Math.min(MOST_CHARACTERS, heapBytes / HEAP_PER_CHARACTER);
    for (int fitting = 0; fitting < rows.size(); fitting++) {
      JobRow row = rows.get(fitting);
      left -=
          Stream.of(row.name(), row.account(), row.partition(), row.gres(), row.nodeList())
              .filter(Objects::nonNull)
              .mapToLong(String::length)
              .sum();
      if (left < 0 && fitting > 0) {
        throw new ApiError(
            HttpAnswer.BAD_REQUEST,
            "This page is too large for the controller's memory. Ask with limit=%d."
                .formatted(fitting));
      }
    }
  }

  private synchronized QueueSnapshot snapshot(ClusterState state) {
    QueueSnapshot queue = latest.get();
    if (queue == null || !queue.serves(state, time.monotonicNanos())) {
      queue = new QueueSnapshot(state, time.monotonicNanos(), heapBytes / SELECTIONS_PART_OF_HEAP);
      latest = new SoftReference<>(queue);
    }
    return queue;
  }

  JobDetail detail(ApiCall call) {
    JobSelector id =
        JobSelector.parse(call.request().variable("id")).orElseThrow(ApiError::malformedJobId);
    Visibility visibility = new Visibility(call.state(), call.requester());
    List<Job> records = id.records(call.state()).stream().filter(visibility::showsOwner).toList();
    if (records.isEmpty()) {
      return ForgottenJobs.row(call, id, finalStates.apply(call, id))
          .map(row -> new JobDetail(now(call), row, null))
          .orElseThrow(() -> unknown(id));
    }
    Job first = records.get(0);
    JobRows maker = new JobRows(call.state(), call.requester());
    if (id.task() != null || !id.job().equals(first.arrayJobId())) {
      return new JobDetail(now(call), maker.row(first), maker.submission(first));
    }
    ArrayRow array = withForgottenTasks(ArrayRow.of(records, true), records);
    return new JobDetail(now(call), maker.row(array), maker.submission(array.lead()));
  }

  /** An array counts as completed only if the tasks that have left the queue did too. */
  private static ArrayRow withForgottenTasks(ArrayRow array, List<Job> records) {
    if (array.lead().state() != JobState.COMPLETE
        || records.stream().allMatch(job -> job.arrayHighestExit() == 0)) {
      return array;
    }
    Job failed = array.lead().toBuilder().state(JobState.FAILED).exitCode(NoVal.NO_VAL).build();
    return new ArrayRow(array.id(), failed, array.tasks());
  }

  /** A hidden job gets the same answer, so that its existence stays private. */
  private static ApiError unknown(JobSelector id) {
    return new ApiError(
        HttpAnswer.NOT_FOUND,
        "Job %s never existed, is not visible to you, or ended too long ago. Try sacct."
            .formatted(id));
  }

  private static long now(ApiCall call) {
    return call.requester().now().getEpochSecond();
  }
}

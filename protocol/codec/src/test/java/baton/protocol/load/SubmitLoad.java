package baton.protocol.load;

import static java.nio.charset.StandardCharsets.UTF_8;

import baton.protocol.load.Arguments.UsageException;
import baton.protocol.load.JobShapes.Span;
import baton.protocol.message.JobDescription;
import baton.protocol.message.MessageType;
import baton.protocol.message.SubmitBatchJobResponse;
import baton.protocol.net.client.Replied;
import baton.protocol.net.client.SendFailure;
import baton.protocol.net.client.SendOutcome;
import baton.protocol.net.frame.Message;
import baton.protocol.type.JobId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;

/**
 * Submits batch jobs. Acknowledged is what the controller gave a job id for; a submission whose
 * answer was lost may or may not have become a job, and is counted as unknown.
 */
final class SubmitLoad {
  private static final int RETRY_MILLIS = 200;

  private final Peer peer;
  private final Supplier<JobDescription> jobs;
  private final boolean retry;
  private final Optional<Path> ids;
  private final Stopwatch acknowledged = new Stopwatch();
  private final LongAdder refused = new LongAdder();
  private final LongAdder unknown = new LongAdder();
  private final LongAdder notSent = new LongAdder();

  private SubmitLoad(Peer peer, Arguments arguments, Supplier<JobDescription> jobs) {
    this.peer = peer;
    this.jobs = jobs;
    this.retry = arguments.has("retry");
    this.ids = arguments.path("ids");
  }

  static Map<String, Number> run(Arguments arguments) throws Exception {
    Optional<Path> file = arguments.path("script");
    String script = file.isPresent() ? Files.readString(file.get()) : "#!/bin/sh\ntrue\n";
    JobDescription job =
        BatchJobs.wrapped(
            script,
            arguments.text("work-dir").orElse("/tmp"),
            arguments.number("user", 2001),
            arguments.has("hold"));
    Supplier<JobDescription> jobs = arguments.has("tasks") ? varied(arguments, job) : () -> job;
    // in a drill the controller may be down, and nothing is measured
    try (Peer peer = arguments.has("retry") ? Peer.of(arguments) : Peer.of(arguments).warmedUp()) {
      SubmitLoad load = new SubmitLoad(peer, arguments, jobs);
      Crew.of(arguments).run(load::submit);
      Map<String, Number> result = load.acknowledged.result();
      result.put("refused", load.refused.sum());
      result.put("unknown", load.unknown.sum());
      result.put("notSent", load.notSent.sum());
      return result;
    }
  }

  /** Each of another size and length, whoever of the clients submits it. */
  private static Supplier<JobDescription> varied(Arguments arguments, JobDescription job)
      throws UsageException {
    boolean likeUsers = arguments.has("like-users");
    JobShapes shapes =
        new JobShapes(
            arguments.number("seed", 1),
            Span.of(arguments.required("tasks")),
            likeUsers ? new Span(1, 1) : Span.of(arguments.required("limit")),
            Span.of(arguments.required("sleep")));
    int gpuEvery = arguments.number("gpu-every", Integer.MAX_VALUE);
    AtomicInteger made = new AtomicInteger();
    return () -> {
      JobShapes.Shape shape = likeUsers ? shapes.nextOfUser() : shapes.next();
      return job.toBuilder()
          .script("#!/bin/sh\nsleep " + shape.sleepSeconds() + "\n")
          .tresPerNode(made.incrementAndGet() % gpuEvery == 0 ? "gres:gpu:1" : null)
          .minCpus(shape.tasks())
          .numTasks(shape.tasks())
          .timeLimit(shape.limitMinutes())
          .build();
    };
  }

  private void submit(Crew crew) throws IOException, InterruptedException {
    Message submission = new Message(MessageType.REQUEST_SUBMIT_BATCH_JOB, jobs.get());
    long begun = System.nanoTime();
    SendOutcome outcome = peer.askNext(submission);
    while (retry
        && outcome instanceof SendFailure failure
        && !failure.reason().mayHaveArrived()
        && !crew.ended()) {
      Thread.sleep(RETRY_MILLIS);
      outcome = peer.askNext(submission);
    }
    if (outcome instanceof Replied reply) {
      if (reply.body() instanceof SubmitBatchJobResponse accepted) {
        acknowledged.answered(begun);
        keep(accepted.jobId());
      } else {
        tellOnce(refused, "refused: " + reply);
      }
    } else if (outcome instanceof SendFailure failure && !failure.reason().mayHaveArrived()) {
      tellOnce(notSent, "not sent: " + failure);
    } else {
      tellOnce(unknown, "no answer: " + outcome);
    }
  }

  private void tellOnce(LongAdder counter, String what) {
    counter.increment();
    if (counter.sum() == 1) {
      System.err.println("load: " + what);
    }
  }

  private synchronized void keep(JobId id) throws IOException {
    if (ids.isPresent()) {
      Files.writeString(
          ids.get(),
          id.value() + "\n",
          UTF_8,
          StandardOpenOption.CREATE,
          StandardOpenOption.APPEND);
    }
  }
}

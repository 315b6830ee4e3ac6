package baton.controller.rpc.node;

import baton.controller.model.NodeName;
import baton.protocol.type.JobId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;

/**
 * Puts the same report from many nodes of a job into one command. Each command copies the job's
 * list of nodes, so a command for each node would cost their square, and fill the log's queue. One
 * command for a job is under way at a time; what comes meanwhile goes together in the next. A lone
 * report waits for nobody. Thread-safe.
 *
 * @param <T> what a command comes to
 */
final class GatheredReports<T> {
  private final BiFunction<JobId, List<NodeName>, CompletionStage<T>> submit;

  /** For each job with a command under way: the next one. Guarded by this; connections bound it. */
  private final Map<JobId, Batch<T>> next = new HashMap<>();

  private static final class Batch<T> {
    private final List<NodeName> nodes = new ArrayList<>();
    private final CompletableFuture<T> outcome = new CompletableFuture<>();
  }

  GatheredReports(BiFunction<JobId, List<NodeName>, CompletionStage<T>> submit) {
    this.submit = submit;
  }

  /** Completes with the outcome of the command that has this report. */
  CompletionStage<T> add(JobId job, NodeName node) {
    Batch<T> batch;
    boolean isFirst;
    synchronized (this) {
      isFirst = !next.containsKey(job);
      batch = next.computeIfAbsent(job, any -> new Batch<>());
      batch.nodes.add(node);
    }
    if (isFirst) {
      submitNext(job);
    }
    return batch.outcome;
  }

  private void submitNext(JobId job) {
    Batch<T> batch;
    synchronized (this) {
      batch = next.remove(job);
      if (batch.nodes.isEmpty()) {
        return;
      }
      next.put(job, new Batch<>());
    }
    var _ =
        CompletableFuture.completedStage(batch.nodes)
            .thenCompose(nodes -> submit.apply(job, nodes))
            .whenComplete((outcome, failure) -> {
              submitNext(job);
              if (failure == null) {
                batch.outcome.complete(outcome);
              } else {
                batch.outcome.completeExceptionally(failure);
              }
            });
  }
}

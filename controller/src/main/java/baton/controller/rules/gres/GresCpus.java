package baton.controller.rules.gres;

import baton.controller.model.JobRequest;
import baton.protocol.type.NoVal;
import java.util.function.ToLongFunction;

/** CPUs and memory that come with the generic resources of a job. */
public final class GresCpus {
  private GresCpus() {}

  /** The fewest CPUs of one node; 0 for no say. */
  public static long ofNode(GresRequest gres, JobRequest request) {
    return most(
        gres,
        need -> {
          if (need.perNode() > 0) {
            return need.perNode();
          }
          if (need.perSocket() > 0) {
            return need.perSocket() * sockets(request);
          }
          return need.perTask() > 0 ? need.perTask() * request.tasksPerNode() : 1;
        });
  }

  /** The fewest of the whole job on so many nodes; 0 for no say. */
  public static long ofJob(GresRequest gres, JobRequest request, long nodes) {
    long tasks = request.taskCount() == NoVal.NO_VAL ? 0 : request.taskCount();
    return most(
        gres,
        need -> {
          if (need.perJob() > 0) {
            return need.perJob();
          }
          if (need.perNode() > 0) {
            return need.perNode() * nodes;
          }
          return need.perSocket() > 0
              ? need.perSocket() * nodes * sockets(request)
              : need.perTask() * tasks;
        });
  }

  /** The fewest sockets that a job has of each node. */
  public static long sockets(JobRequest request) {
    return request.socketsPerNode() == NoVal.NO_VAL16 ? 1 : Math.max(1, request.socketsPerNode());
  }

  /** Types of one resource add up. */
  private static long most(GresRequest gres, ToLongFunction<GresNeed> count) {
    long most = 0;
    for (GresNeed need : gres.needs()) {
      long sum =
          gres.needs().stream()
              .filter(other -> other.kind().name().equals(need.kind().name()))
              .mapToLong(count)
              .sum();
      most = Math.max(most, need.cpusEach() * sum);
    }
    return most;
  }
}

package baton.controller.rules.limit;

import baton.controller.model.Accounting;
import baton.controller.model.Association;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.Qos;
import java.util.List;
import java.util.Objects;

/**
 * A limit of an association or a QOS that holds a job.
 *
 * @param tres the resource's number; {@link #NO_TRES} for a limit on jobs or wall time
 * @param used what counts against the limit without this job
 * @param needed what the job adds
 */
public record ExceededLimit(
    JobReason reason, Rule rule, long tres, long limit, long used, long needed, Relief relief) {
  public static final long NO_TRES = 0;

  /** What a limit counts. */
  public enum Measure {
    JOBS,
    AMOUNT,
    AMOUNT_PER_NODE,
    LEAST_AMOUNT,
    /** Amount times time limit, of one job or of what is left to running jobs. */
    PROMISED_MINUTES,
    /** Amount times time, of all jobs so far. */
    SPENT_MINUTES,
    WALL,
    SPENT_WALL;

    /** True if past use counts, so that the limit lifts only as usage decays or is reset. */
    public boolean isSpent() {
      return this == SPENT_MINUTES || this == SPENT_WALL;
    }
  }

  /** Whose jobs a limit counts together. */
  public enum Scope {
    JOB,
    USER,
    ACCOUNT,
    ALL
  }

  /** What takes the job below the limit. */
  public enum Relief {
    JOBS_END,
    USAGE_DECAYS,
    /** It exceeds the limit alone on the nodes that it would get, but other nodes may do. */
    OTHER_NODES,
    NONE
  }

  /**
   * Which limit it is. Either the QOS or the association is null.
   *
   * @param name as sacctmgr calls it
   */
  public record Rule(String name, Measure measure, Scope scope, Qos qos, Association association) {
    /** True if a running job counts against the limit that holds another. */
    public boolean counts(ClusterState state, Job running, Job held) {
      Accounting accounting = state.accounting();
      if (association != null) {
        return scope != Scope.JOB
            && accounting.isWithin(running.associationId(), association.id()::equals);
      }
      boolean together =
          switch (scope) {
            case JOB -> false;
            case USER -> running.request().userId().equals(held.request().userId());
            case ACCOUNT -> Objects.equals(running.request().account(), held.request().account());
            case ALL -> true;
          };
      return together
          && QosOrder.of(state, running.partition(), running.qosId()).stream()
              .anyMatch(one -> one.id().equals(qos.id()));
    }
  }

  public boolean isAmong(List<ExceededLimit> others) {
    return others.stream().anyMatch(other -> other.tres == tres && other.rule.equals(rule));
  }

  public ExceededLimit with(Relief next) {
    return new ExceededLimit(reason, rule, tres, limit, used, needed, next);
  }
}

package baton.controller.report;

import baton.controller.apply.change.Reply;
import baton.controller.clock.TimeSource;
import baton.controller.command.Caller;
import baton.controller.command.Command;
import baton.controller.command.CreateNodes;
import baton.controller.command.DeleteNodes;
import baton.controller.command.DeletePartition;
import baton.controller.command.DeleteReservation;
import baton.controller.command.RequeueJob;
import baton.controller.command.SuspendJob;
import baton.controller.command.UpdateJob;
import baton.controller.command.UpdateNodes;
import baton.controller.command.UpdatePartition;
import baton.controller.command.UpdateReservation;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.protocol.type.HostList;
import baton.protocol.type.JobId;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes into the log who has changed what by {@code scontrol}: the state says what is so, and not
 * who wanted it. Thread-safe.
 */
public final class RequestLog {
  private static final Logger LOG = LoggerFactory.getLogger(RequestLog.class);
  private static final int MOST_LINES = 1_000;

  private final LineBudget budget;

  public RequestLog(TimeSource time) {
    this.budget = new LineBudget(MOST_LINES, time);
  }

  /** Tells of a request that was carried out. */
  public void write(Command command, Reply reply) {
    if (isRefusal(reply)) {
      return;
    }
    line(command)
        .filter(line ->
            budget.take(missing -> LOG.info("{} more lines about changes left out", missing)))
        .ifPresent(line -> LOG.info("{}", line));
  }

  /** What it says; empty for what the log of jobs tells, and what programs do by themselves. */
  static Optional<String> line(Command command) {
    return switch (command) {
      case RequeueJob job -> by(job.caller(), job(job.jobId(), job.arrayTasks()) + " queued again");
      case SuspendJob job ->
          by(
              job.caller(),
              job(job.jobId(), job.arrayTasks()) + (job.resume() ? " resumed" : " suspended"));
      case UpdateJob job -> by(job.caller(), job(job.jobId(), job.arrayTasks()) + " changed");
      case UpdateNodes nodes -> by(nodes.caller(), "nodes " + names(nodes.nodes()) + " changed");
      case CreateNodes nodes ->
          by(
              nodes.caller(),
              "creation of nodes "
                  + names(nodes.nodes().stream().map(NodeDefinition::name).toList())
                  + " requested");
      case DeleteNodes nodes -> by(nodes.caller(), "nodes " + names(nodes.nodes()) + " deleted");
      case UpdatePartition partition ->
          by(
              partition.caller(),
              "partition "
                  + partition.changes().name()
                  + (partition.create() ? " created" : " changed"));
      case DeletePartition partition ->
          by(partition.caller(), "partition " + partition.name() + " deleted");
      case UpdateReservation reservation ->
          by(
              reservation.caller(),
              "reservation "
                  + reservation.changes().name()
                  + (reservation.create() ? " created" : " changed"));
      case DeleteReservation reservation ->
          by(reservation.caller(), "reservation " + reservation.name() + " deleted");
      case null, default -> Optional.empty();
    };
  }

  private static Optional<String> by(Caller caller, String what) {
    return Optional.of(what + " by uid " + caller.uid());
  }

  private static HostList names(List<NodeName> nodes) {
    return HostList.of(nodes.stream().map(NodeName::value).toList());
  }

  static boolean isRefusal(Reply reply) {
    return reply instanceof Reply.Rejected
        || (reply instanceof Reply.ByTask tasks
            && tasks.outcomes().stream().allMatch(one -> one.error() != null));
  }

  /** The tasks are a client's text, and must not forge a line. */
  private static String job(JobId id, String tasks) {
    return "JobId=" + id + (tasks == null ? "" : "_" + tasks.replaceAll("[^\\p{Graph}]", "?"));
  }
}

package baton.controller.apply.accounting;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.Reply;
import baton.controller.command.JobCompDelivered;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterFacts;
import baton.controller.model.JobCompRecord;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import java.util.stream.Stream;

/**
 * The job completion records that wait for their delivery. They are bounded by memory, not by
 * number, because users choose how large a job's record is. Without room, new ones are dropped.
 */
public final class JobCompQueue {
  private static final long RECORD_BYTES = 2048;
  private static final long NODE_BYTES = 128;
  private static final long TEXT_BYTES = 48;
  private static final long LEAST_ROOM_BYTES = 128L << 20;

  private JobCompQueue() {}

  /** Takes over a document that slurmctld had not sent. */
  public static void imported(Change change, String document) {
    if (document != null) {
      add(change, JobCompRecord.builder().state(JobState.PENDING).document(document));
    }
  }

  /** Puts a record behind all others. */
  static void add(Change change, JobCompRecord.Builder next) {
    ClusterFacts facts = change.facts();
    JobCompRecord record = next.id(facts.lastJobCompRecord().next()).build();
    long bytes = facts.jobCompBytes() + bytes(record);
    if (bytes > room(change.config())) {
      change.put(facts.toBuilder().jobCompDropped(facts.jobCompDropped() + 1));
      return;
    }
    change.put(facts.toBuilder().lastJobCompRecord(record.id()).jobCompBytes(bytes));
    change.put(record);
  }

  /** Safe to repeat: a leader does so if it cannot learn whether this was committed. */
  public static Reply delivered(Change change, JobCompDelivered command) {
    long bytes = 0;
    long count = 0;
    for (JobCompRecord record : change.state().jobCompRecords().values()) {
      if (record.id().compareTo(command.last()) > 0) {
        break;
      }
      change.removeJobCompRecord(record.id());
      bytes += bytes(record);
      count++;
    }
    ClusterFacts facts = change.facts();
    change.put(
        facts.toBuilder()
            .jobCompBytes(facts.jobCompBytes() - bytes)
            .jobCompRefused(facts.jobCompRefused() + Math.min(count, command.refused())));
    return Reply.ACCEPTED;
  }

  /** All jobs of a full cluster may be cancelled at once. */
  private static long room(ClusterConfig config) {
    return Math.max(LEAST_ROOM_BYTES, 2 * RECORD_BYTES * config.maxJobCount());
  }

  /** An estimate, from the parts that can be large. */
  private static long bytes(JobCompRecord record) {
    if (record.job() == null) {
      return TEXT_BYTES + bytes(record.document());
    }
    JobRequest request = record.job().request();
    Stream<String> texts =
        Stream.of(
            record.nodes(),
            record.job().givenDependency(),
            request.name(),
            request.identity(),
            request.comment(),
            request.adminComment(),
            request.extra(),
            request.features(),
            request.dependency(),
            request.burstBuffer(),
            request.workDir(),
            request.standardInput(),
            request.standardOutput(),
            request.standardError(),
            request.submitLine(),
            request.cpuBind(),
            request.memoryBind(),
            request.requiredNodes(),
            request.excludedNodes());
    Stream<String> lists =
        Stream.concat(request.arguments().stream(), request.spankEnvironment().stream());
    return RECORD_BYTES
        + NODE_BYTES * record.totalNodes()
        + Stream.concat(texts, lists).mapToLong(JobCompQueue::bytes).sum();
  }

  private static long bytes(String text) {
    return text == null ? 0 : TEXT_BYTES + text.length();
  }
}

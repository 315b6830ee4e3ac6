package baton.shadow.compare;

import baton.protocol.message.JobInfo;
import baton.protocol.message.JobInfoResponse;
import baton.protocol.message.MessageType;
import baton.protocol.type.Release;
import java.time.Instant;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * What somebody asked slurmctld, and its answer.
 *
 * @param origin who asked
 * @param release what he speaks
 * @param type what he asked
 * @param question the record of that type's layout; null for an empty body
 * @param answerType what came back
 * @param answer the record of that type's layout; null for an empty body
 * @param asked when the question came
 * @param at when the answer did
 */
public record ObservedRpc(
    Origin origin,
    Release release,
    MessageType type,
    Object question,
    MessageType answerType,
    Object answer,
    Instant asked,
    Instant at) {
  private static final Set<MessageType> BY_ACCOUNTS =
      EnumSet.of(
          MessageType.REQUEST_LICENSE_INFO,
          MessageType.REQUEST_CREATE_PARTITION,
          MessageType.REQUEST_CREATE_RESERVATION,
          MessageType.REQUEST_HET_JOB_ALLOCATION,
          MessageType.REQUEST_JOB_WILL_RUN,
          MessageType.REQUEST_PRIORITY_FACTORS,
          MessageType.REQUEST_RESOURCE_ALLOCATION,
          MessageType.REQUEST_SHARE_INFO,
          MessageType.REQUEST_SUBMIT_BATCH_HET_JOB,
          MessageType.REQUEST_SUBMIT_BATCH_JOB,
          MessageType.REQUEST_UPDATE_CRONTAB,
          MessageType.REQUEST_UPDATE_JOB,
          MessageType.REQUEST_UPDATE_PARTITION,
          MessageType.REQUEST_UPDATE_RESERVATION);

  /** Whether the answer is slurm.conf itself, of which only the latest is known. */
  boolean isConfiguration() {
    return type == MessageType.REQUEST_BUILD_INFO || type == MessageType.REQUEST_CONFIG;
  }

  /** What must have been saved since, for a difference in the answer to count. */
  List<History.Part> sources() {
    return switch (answerType) {
      case RESPONSE_NODE_INFO -> List.of(History.Part.NODES, History.Part.JOBS);
      case RESPONSE_PARTITION_INFO -> List.of(History.Part.PARTITIONS);
      default -> isConfiguration() ? List.of() : List.of(History.Part.JOBS);
    };
  }

  /** When slurmctld took the newest job that the answer shows. */
  Optional<Instant> lastSubmission() {
    if (answer instanceof JobInfoResponse told) {
      return told.jobs().stream()
          .map(JobInfo::submitTime)
          .max(Long::compare)
          .filter(second -> second >= 0 && second <= at.getEpochSecond())
          .map(Instant::ofEpochSecond);
    }
    return answerType == MessageType.RESPONSE_SUBMIT_BATCH_JOB
        ? Optional.of(asked)
        : Optional.empty();
  }

  /** Whether the answer depends on accounts, limits or what was used. */
  boolean goesByAccounts() {
    return BY_ACCOUNTS.contains(type);
  }

  /** The same answer, if it was true at another moment too. */
  public ObservedRpc at(Instant moment) {
    return new ObservedRpc(origin, release, type, question, answerType, answer, moment, moment);
  }

  /** Who asked. */
  public enum Origin {
    /** The shadow itself, for all jobs, nodes and partitions: the comparison of the state. */
    SHADOW,
    /** A client, through the relay: the comparison of answers. */
    CLIENT
  }
}

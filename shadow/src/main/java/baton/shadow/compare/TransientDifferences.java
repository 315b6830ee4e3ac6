package baton.shadow.compare;

import baton.protocol.error.SlurmError;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/**
 * Differences that are gone some seconds later. slurmctld tells of a job or a node while its
 * scheduler tries something with it, or before it has heard of a change itself; nothing of that is
 * saved. What is seen again in the same record lasts, and so does what is seen in one record after
 * the other. For one thread.
 */
final class TransientDifferences {
  private static final Duration LASTS = Duration.ofSeconds(5);

  /** Two moments' differences on one node in a week do not add up to one that lasts. */
  private static final Duration SAME_WITHIN = Duration.ofMinutes(20);

  private static final Duration RECORDS_WITHIN = Duration.ofHours(1);
  private static final int ENOUGH_RECORDS = 5;
  private static final int MOST = 1000;

  /** The numbers of errors by which a controller refuses what a request says. */
  private static final int FIRST_REFUSAL = 2000;

  private static final int LAST_REFUSAL = 2999;

  /** Refusals that depend on what jobs or daemons are doing at that moment. */
  private static final Set<SlurmError> OF_THE_MOMENT =
      EnumSet.of(
          SlurmError.ESLURM_ACCOUNTING_POLICY,
          SlurmError.ESLURM_ALREADY_DONE,
          SlurmError.ESLURM_CAN_NOT_START_IMMEDIATELY,
          SlurmError.ESLURM_DEPENDENCY,
          SlurmError.ESLURM_DISABLED,
          SlurmError.ESLURM_DUPLICATE_JOB_ID,
          SlurmError.ESLURM_INVALID_JOB_ID,
          SlurmError.ESLURM_IN_STANDBY_MODE,
          SlurmError.ESLURM_IN_STANDBY_USE_BACKUP,
          SlurmError.ESLURM_JOB_FINISHED,
          SlurmError.ESLURM_JOB_HELD,
          SlurmError.ESLURM_JOB_NOT_FINISHED,
          SlurmError.ESLURM_JOB_NOT_PENDING,
          SlurmError.ESLURM_JOB_NOT_PENDING_NOR_RUNNING,
          SlurmError.ESLURM_JOB_NOT_RUNNING,
          SlurmError.ESLURM_JOB_NOT_SUSPENDED,
          SlurmError.ESLURM_JOB_PENDING,
          SlurmError.ESLURM_JOB_SETTING_DB_INX,
          SlurmError.ESLURM_JOB_STARTED,
          SlurmError.ESLURM_JOB_SUSPENDED,
          SlurmError.ESLURM_LICENSES_UNAVAILABLE,
          SlurmError.ESLURM_MAX_JOB_COUNT,
          SlurmError.ESLURM_NODES_BUSY,
          SlurmError.ESLURM_NODE_NOT_AVAIL,
          SlurmError.ESLURM_NOT_TOP_PRIORITY,
          SlurmError.ESLURM_PARTITION_IN_USE,
          SlurmError.ESLURM_PORTS_BUSY,
          SlurmError.ESLURM_PROLOG_RUNNING,
          SlurmError.ESLURM_RESERVATION_BUSY,
          SlurmError.ESLURM_RESERVATION_NAME_DUP,
          SlurmError.ESLURM_RESERVATION_OVERLAP,
          SlurmError.ESLURM_RSV_ALREADY_STARTED,
          SlurmError.ESLURM_TRIGGER_DUP,
          SlurmError.ESLURM_TRANSITION_STATE_NO_UPDATE);

  private final Map<String, Kind> kinds = bounded();

  private static final class Kind {
    private final Map<String, Seen> records = bounded();

    /** When it came up in the last few records, the latest last. */
    private final Deque<Instant> news = new ArrayDeque<>();
  }

  private record Seen(Instant first, Instant last) {}

  private static <V> Map<String, V> bounded() {
    return new LinkedHashMap<>() {
      private static final long serialVersionUID = 1L;

      @Override
      protected boolean removeEldestEntry(Map.Entry<String, V> eldest) {
        return size() > MOST;
      }
    };
  }

  /** Takes a difference, and tells whether it is more than a moment's. */
  boolean lasts(Difference difference, Instant at) {
    if (isLastingRefusal(difference)) {
      return true;
    }
    Kind kind = kinds.computeIfAbsent(difference.path(), any -> new Kind());
    Seen before = kind.records.get(difference.key());
    boolean isNew = before == null || at.isAfter(before.last().plus(SAME_WITHIN));
    Instant first = isNew ? at : before.first();
    kind.records.put(difference.key(), new Seen(first, at));
    if (isNew && (kind.news.isEmpty() || !at.isBefore(kind.news.getLast().plus(LASTS)))) {
      kind.news.addLast(at);
    }
    while (kind.news.size() > ENOUGH_RECORDS
        || (!kind.news.isEmpty() && at.isAfter(kind.news.getFirst().plus(RECORDS_WITHIN)))) {
      kind.news.removeFirst();
    }
    return kind.news.size() == ENOUGH_RECORDS || !at.isBefore(first.plus(LASTS));
  }

  /**
   * Whether one side accepts a request that the other would refuse at any moment. That counts the
   * first time: a job that cron submits once a day does not come again soon.
   */
  static boolean isLastingRefusal(Difference difference) {
    return (difference.theirs().equals(Difference.SUCCESS) && isLasting(difference.ours()))
        || (difference.ours().equals(Difference.SUCCESS) && isLasting(difference.theirs()));
  }

  private static boolean isLasting(String answer) {
    long number = Difference.error(answer).orElse(0);
    return number >= FIRST_REFUSAL
        && number <= LAST_REFUSAL
        && OF_THE_MOMENT.stream().noneMatch(one -> one.wireNumber() == number);
  }
}

package baton.shadow.compare;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Differences that are gone some seconds later. slurmctld tells of a job or a node while its
 * scheduler tries something with it, or before it has heard of a change itself; nothing of that is
 * saved. What is seen again in the same record lasts, and so does what is seen in one record after
 * the other. For one thread.
 */
final class Passing {
  private static final Duration LASTS = Duration.ofSeconds(5);

  /** Two moments' differences on one node in a week do not add up to one that lasts. */
  private static final Duration SAME_WITHIN = Duration.ofMinutes(20);

  private static final Duration RECORDS_WITHIN = Duration.ofHours(1);
  private static final int ENOUGH_RECORDS = 5;
  private static final int MOST = 1000;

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
}

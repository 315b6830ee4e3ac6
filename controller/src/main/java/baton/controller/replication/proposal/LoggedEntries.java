package baton.controller.replication.proposal;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.apache.ratis.protocol.ClientId;

/**
 * The entries that this process has logged as a leader, so that it logs none twice (ADR 0023).
 * Ratis' retry cache does the same, but forgets by the clock, and a stalled process outlasts it.
 *
 * <p>A proposer numbers its entries in order, so a few ranges hold them all. Thread-safe.
 */
public final class LoggedEntries {
  /** Each start of a controller is a new proposer; those that were silent longest go first. */
  static final int MOST_PROPOSERS = 1024;

  /** A range ends where an entry was refused, or went to another leader. */
  static final int MOST_RANGES = 1024;

  /** For each proposer, the last number of each range by its first. */
  private final Map<ClientId, NavigableMap<Long, Long>> logged =
      new LinkedHashMap<>(16, 0.75f, true);

  /** Returns whether the entry has been logged. */
  public synchronized boolean contains(ClientId proposer, long number) {
    NavigableMap<Long, Long> ranges = logged.get(proposer);
    Map.Entry<Long, Long> range = ranges == null ? null : ranges.floorEntry(number);
    return range != null && range.getValue() >= number;
  }

  /** Records an entry that is about to be logged; returns false if it has been before. */
  public synchronized boolean add(ClientId proposer, long number) {
    if (contains(proposer, number)) {
      return false;
    }
    NavigableMap<Long, Long> ranges = logged.computeIfAbsent(proposer, first -> new TreeMap<>());
    Map.Entry<Long, Long> before = ranges.floorEntry(number);
    Long lastAfter = ranges.remove(number + 1);
    ranges.put(
        before != null && before.getValue() == number - 1 ? before.getKey() : number,
        lastAfter == null ? number : lastAfter);
    if (ranges.size() > MOST_RANGES) {
      // The oldest gap counts as logged: to drop a very late entry is safe, to repeat one is not.
      long first = ranges.pollFirstEntry().getKey();
      ranges.put(first, ranges.pollFirstEntry().getValue());
    }
    if (logged.size() > MOST_PROPOSERS) {
      logged.remove(logged.keySet().iterator().next());
    }
    return true;
  }
}

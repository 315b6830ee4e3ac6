package baton.shadow.follow;

import baton.controller.model.ClusterState;
import baton.shadow.compare.History;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The last states that slurmctld saved, and when each was seen. What it told at some moment can be
 * judged once it has certainly saved what it knew then, and once it is known that it went by the
 * same configuration and the same accounts. Thread-safe.
 */
public final class RecentStates implements History {
  /** slurmctld saves a change after five seconds at most, and then writes for a while. */
  static final Duration SAVED_WITHIN = Duration.ofSeconds(12);

  /** It saves everything every five minutes. */
  private static final Duration ALL_SAVED_WITHIN = Duration.ofSeconds(330);

  /** Who compares may be so late. */
  private static final Duration KEPT_FOR = Duration.ofMinutes(2);

  private static final int MOST = 240;

  /** What slurmctld does not save as it changes, and is asked for now and then. */
  public enum Asked {
    CONFIGURATION,
    ACCOUNTING
  }

  private final Deque<Sighting> kept = new ArrayDeque<>();
  private final Map<Asked, Instant> known = new EnumMap<>(Asked.class);
  private final NavigableSet<Instant> accountsAsked = new TreeSet<>();
  private Instant lookedAt = Instant.MIN;
  private Instant configuredAt = Instant.EPOCH;
  private Instant jobsReadAt = Instant.MIN;

  /** The first known submission that no saved state has; MAX for none. */
  private Instant unsavedSince = Instant.MAX;

  /**
   * A state that stays as it is.
   *
   * @param at when it was read
   * @param written what was saved since the state before
   */
  public record Seen(ClusterState state, Instant at, Set<Part> written) {}

  private static Instant orElse(Instant found, Instant otherwise) {
    return found == null ? otherwise : found;
  }

  private static final class Sighting {
    private final ClusterState state;
    private final Instant from;
    private final Set<Part> written;
    private boolean given;

    /** Whether slurmctld may have gone by other accounts than the state has. */
    private boolean staleAccounts;

    Sighting(ClusterState state, Instant from, Set<Part> written) {
      this.written = written;
      this.state = state;
      this.from = from;
    }
  }

  /**
   * @param asked what must be known of a moment beside what was saved
   */
  public RecentStates(Set<Asked> asked) {
    asked.forEach(one -> known.put(one, Instant.MIN));
  }

  /**
   * A state was read.
   *
   * @param from when reading began: it is no older than what was saved then
   * @param written what was saved since the state before
   */
  public synchronized void add(ClusterState state, Instant from, Set<Part> written) {
    kept.addLast(new Sighting(state, from, written));
    if (written.contains(Part.JOBS)) {
      jobsReadAt = from;
      unsavedSince = unsavedSince.isAfter(from) ? unsavedSince : Instant.MAX;
    }
    Instant oldest = knownUntil().equals(Instant.MIN) ? from : knownUntil();
    while (kept.size() > MOST || isPast(oldest.minus(KEPT_FOR))) {
      kept.removeFirst();
    }
  }

  /** Whether the second state, too, is older than that. */
  private boolean isPast(Instant moment) {
    Iterator<Sighting> all = kept.iterator();
    all.next();
    return all.hasNext() && all.next().from.isBefore(moment);
  }

  private Instant knownUntil() {
    return known.values().stream().min(Instant::compareTo).orElse(lookedAt);
  }

  @Override
  public synchronized void submittedAt(Instant moment) {
    if (moment.isAfter(jobsReadAt) && moment.isBefore(unsavedSince)) {
      unsavedSince = moment;
    }
  }

  /** Whether slurmctld has missed even its periodic save since it took a job. */
  public synchronized boolean isSaveOverdue(Instant now) {
    return unsavedSince.isBefore(now.minus(ALL_SAVED_WITHIN));
  }

  /** All that was saved until then is known. */
  public synchronized void seenUntil(Instant at) {
    lookedAt = at;
  }

  /** That was as in the states here until then. */
  public synchronized void unchangedUntil(Asked what, Instant at) {
    known.computeIfPresent(what, (any, before) -> before.isAfter(at) ? before : at);
    if (what == Asked.ACCOUNTING) {
      accountsAsked.add(at);
      accountsAsked.headSet(at.minus(KEPT_FOR.multipliedBy(2))).clear();
    }
  }

  /** Until when it is known to have been as in the states here; MIN if it never was. */
  public synchronized Instant knownUntil(Asked what) {
    return known.getOrDefault(what, Instant.MIN);
  }

  /** slurm.conf was read again: states that were seen since then went by an old one. */
  public synchronized void configuredSince(Instant moment) {
    configuredAt = moment;
    forgetSince(moment);
  }

  @Override
  public synchronized Instant configuredAt() {
    return configuredAt;
  }

  /** States that were seen since then went by what was no longer true. */
  private void forgetSince(Instant moment) {
    kept.removeIf(one -> !one.from.isBefore(moment));
    awaitAnotherLook();
  }

  /** States that were seen since then are good only for what does not depend on accounts. */
  public synchronized void doubtAccountsSince(Instant moment) {
    kept.forEach(one -> one.staleAccounts |= !one.from.isBefore(moment));
    awaitAnotherLook();
  }

  /** Else an answer would be compared with the state before it alone. */
  private void awaitAnotherLook() {
    lookedAt = Instant.MIN;
  }

  /** Gives each state once, when it is certain that it stays. */
  public synchronized List<Seen> takeSettled() {
    List<Seen> settled = new ArrayList<>();
    for (Sighting one : kept) {
      if (!one.given && !one.staleAccounts && !one.from.isAfter(knownUntil())) {
        one.given = true;
        settled.add(new Seen(one.state, one.from, one.written));
      }
    }
    return settled;
  }

  @Override
  public synchronized boolean isSettled(Instant moment, boolean accounts) {
    return !kept.isEmpty()
        && !lookedAt.isBefore(moment.plus(SAVED_WITHIN))
        && known.entrySet().stream()
            .filter(one -> accounts || one.getKey() != Asked.ACCOUNTING)
            .noneMatch(one -> moment.isAfter(one.getValue()));
  }

  @Override
  public synchronized List<ClusterState> around(Instant asked, Instant at, boolean accounts) {
    if (!at.isBefore(unsavedSince)) {
      return List.of();
    }
    // what was used is as old as the question for it
    Instant from = accounts ? orElse(accountsAsked.floor(asked), asked) : asked;
    Instant to = accounts ? orElse(accountsAsked.ceiling(at), at) : at;
    List<ClusterState> around = new ArrayList<>();
    Instant end = to.plus(SAVED_WITHIN);
    boolean isKnown = false;
    boolean later = false;
    for (Sighting sighting : kept) {
      if (accounts && sighting.staleAccounts) {
        continue;
      }
      if (!sighting.from.isAfter(from)) {
        around.clear();
        isKnown = true;
      }
      if (!later) {
        around.add(sighting.state);
        // reading may take long: the first after the end holds what was saved before it
        later = sighting.from.isAfter(end);
      }
    }
    return isKnown ? List.copyOf(around) : List.of();
  }

  @Override
  public synchronized Optional<ClusterState> savedAfter(Instant moment, Part part) {
    return kept.stream()
        .filter(one -> one.from.isAfter(moment) && one.written.contains(part))
        .findFirst()
        .or(() ->
            Optional.ofNullable(
                lookedAt.isAfter(moment.plus(ALL_SAVED_WITHIN)) && jobsReadAt.isAfter(moment)
                    ? kept.peekLast()
                    : null))
        .map(one -> one.state);
  }
}

package baton.controller.fault;

import java.time.Duration;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Confines a bug to one record. A job, node or effect that causes an exception is set aside and
 * logged once, with the stack trace. It is retried with backoff, or as soon as its record changes.
 * Other work continues.
 *
 * <p>What is set aside is not done, and nothing else: whoever uses this must find the work again in
 * the state. A controller has one quarantine for all that it does. Thread-safe.
 *
 * <p>{@link #each} and {@link #attempt} do all of it. Where a call for each record would be too
 * much, a loop asks {@link #holds} and tells {@link #failed} in a {@code catch} of {@code
 * RuntimeException | StackOverflowError}. Other errors, as of memory, are not about a record.
 */
public final class Quarantine {
  /** More are set aside as well, but nobody remembers them: each is tried every time. */
  static final int MOST_REMEMBERED = 1000;

  private static final long FIRST_PAUSE_NANOS = Duration.ofSeconds(1).toNanos();
  private static final long LONGEST_PAUSE_NANOS = Duration.ofMinutes(1).toNanos();
  private static final int LAST_DOUBLING = 6;

  /** Who has not failed for so long is well, or there is no such record any more. */
  private static final long REMEMBERED_NANOS = Duration.ofMinutes(10).toNanos();

  private record Key(String task, Object subject) {}

  private static final class Case {
    private Object record;
    private int failures;
    private long lastNanos;
    private long againNanos;
    private boolean isOver;
  }

  private final FaultHandler faults;
  private final LongSupplier nanoTime;
  // guarded by this
  private final Map<Key, Case> cases = new HashMap<>();
  private long lookedNanos;
  private long fullNanos;
  private boolean wasFull;
  private long thrown;
  private volatile boolean isEmpty = true;

  /**
   * @param faults who is told of each that is set aside
   * @param nanoTime a clock that never runs backwards
   */
  public Quarantine(FaultHandler faults, LongSupplier nanoTime) {
    this.faults = faults;
    this.nanoTime = nanoTime;
    this.lookedNanos = nanoTime.getAsLong();
  }

  /** Where faults go that are about no record. */
  public FaultHandler faults() {
    return faults;
  }

  /**
   * Does something for each record but those that are set aside.
   *
   * @param task what it is, as "planning job"; with the subject it names a failure
   * @param subject the id of a record
   * @return whether it was done for all of them
   */
  public <T> boolean each(
      String task, Iterable<T> records, Function<? super T, ?> subject, Consumer<? super T> work) {
    boolean knowsSome = knows(task);
    boolean all = true;
    for (T record : records) {
      if (knowsSome && holds(task, subject.apply(record), record)) {
        all = false;
        continue;
      }
      try {
        work.accept(record);
        if (knowsSome) {
          over(task, subject.apply(record));
        }
      } catch (RuntimeException | StackOverflowError cause) {
        failed(task, subject.apply(record), record, cause);
        all = false;
      }
    }
    return all;
  }

  /**
   * Does something for one subject unless it is set aside.
   *
   * @param record what it depends on; or null
   * @return whether it was done
   */
  public boolean attempt(String task, Object subject, Object record, Runnable work) {
    if (holds(task, subject, record)) {
      return false;
    }
    try {
      work.run();
      over(task, subject);
      return true;
    } catch (RuntimeException | StackOverflowError cause) {
      failed(task, subject, record, cause);
      return false;
    }
  }

  /** Whether any subject of a task was set aside of late: a long loop asks no more if not. */
  public boolean knows(String task) {
    if (isEmpty) {
      return false;
    }
    synchronized (this) {
      return cases.keySet().stream().anyMatch(key -> key.task().equals(task));
    }
  }

  /** Whether a subject was named of late, and need not be looked into again. */
  public boolean remembers(String task, Object subject) {
    if (isEmpty) {
      return false;
    }
    synchronized (this) {
      return cases.containsKey(new Key(task, subject));
    }
  }

  /** Whether a subject is set aside, and this is not the time to try it again. */
  @SuppressWarnings("ReferenceEquality") // records are immutable: another reference is a change
  public boolean holds(String task, Object subject, Object record) {
    if (isEmpty) {
      return false;
    }
    synchronized (this) {
      Case known = cases.get(new Key(task, subject));
      return known != null
          && !known.isOver
          && known.record == record
          && known.againNanos - nanoTime.getAsLong() > 0;
    }
  }

  /** Sets a subject aside, for longer each time. */
  public void failed(String task, Object subject, Object record, Throwable cause) {
    String report = note(new Key(task, subject), record);
    if (report != null) {
      faults.report(report, cause);
    }
  }

  /** As {@link #failed(String, Object, Object, Throwable)}, for what pure code has returned. */
  public void failed(Iterable<Failure> failures) {
    for (Failure one : failures) {
      failed(one.task(), one.subject(), one.record(), one.cause());
    }
  }

  /** What is to be reported; null if that was done before. */
  private synchronized String note(Key key, Object record) {
    thrown++;
    long now = nanoTime.getAsLong();
    forgetOld(now);
    Case known = cases.get(key);
    boolean isNew = known == null;
    if (isNew && cases.size() >= MOST_REMEMBERED) {
      return full(now);
    }
    if (isNew) {
      known = new Case();
      cases.put(key, known);
      isEmpty = false;
    }
    long pause = FIRST_PAUSE_NANOS << Math.min(known.failures, LAST_DOUBLING);
    known.failures++;
    known.record = record;
    known.lastNanos = now;
    known.againNanos = now + Math.min(pause, LONGEST_PAUSE_NANOS);
    known.isOver = false;
    return isNew
        ? key.task() + " " + key.subject() + " failed: it is set aside, and other work continues"
        : null;
  }

  private String full(long now) {
    if (wasFull && now - fullNanos < REMEMBERED_NANOS) {
      return null;
    }
    wasFull = true;
    fullNanos = now;
    return "more than " + MOST_REMEMBERED + " records are set aside; further ones are not logged";
  }

  private void forgetOld(long now) {
    if (now - lookedNanos < FIRST_PAUSE_NANOS) {
      return;
    }
    lookedNanos = now;
    for (Iterator<Case> each = cases.values().iterator(); each.hasNext(); ) {
      if (now - each.next().lastNanos > REMEMBERED_NANOS) {
        each.remove();
      }
    }
    isEmpty = cases.isEmpty();
  }

  /** What failed before was done, or is not to be done any more. */
  public void over(String task, Object subject) {
    if (isEmpty) {
      return;
    }
    synchronized (this) {
      Case known = cases.get(new Key(task, subject));
      if (known != null) {
        // remembered all the same: who fails every other time is not named each time
        known.isOver = true;
        known.record = null;
      }
    }
  }

  /** How many are set aside, by task; a task that ever had any stays while it is remembered. */
  public synchronized Map<String, Integer> counts() {
    forgetOld(nanoTime.getAsLong());
    Map<String, Integer> counts = new TreeMap<>();
    cases.forEach((key, one) -> counts.merge(key.task(), one.isOver ? 0 : 1, Integer::sum));
    return counts;
  }

  /** How often something was set aside since the start. */
  public synchronized long total() {
    return thrown;
  }
}

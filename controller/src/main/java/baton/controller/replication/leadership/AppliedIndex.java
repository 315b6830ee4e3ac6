package baton.controller.replication.leadership;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * How far the log has been applied here, for those who wait for it. Thread-safe.
 *
 * <p>Who applies only looks at a field as long as nobody waits.
 */
public final class AppliedIndex implements AutoCloseable {
  private volatile long applied = -1;
  private volatile boolean awaited;
  private final int mostWaiting;

  // guarded by this
  private final TreeMap<Long, Set<Waiter>> waiting = new TreeMap<>();
  private int count;
  private boolean closed;

  /** One who waits. */
  static final class Waiter {
    private final long index;
    private final CompletableFuture<Void> reached = new CompletableFuture<>();

    private Waiter(long index) {
      this.index = index;
    }

    /** Completes once all is applied; fails when it will not be, or when too many wait. */
    CompletableFuture<Void> reached() {
      return reached;
    }

    private Waiter refused(String why) {
      reached.completeExceptionally(new IllegalStateException(why));
      return this;
    }
  }

  /**
   * @param mostWaiting how many may wait at once
   */
  public AppliedIndex(int mostWaiting) {
    this.mostWaiting = mostWaiting;
  }

  /** All up to {@code index} has been applied, or has come with a snapshot. */
  public void reached(long index) {
    applied = index;
    if (awaited) {
      List<Waiter> due = new ArrayList<>();
      synchronized (this) {
        Iterator<Map.Entry<Long, Set<Waiter>>> lowest = waiting.entrySet().iterator();
        while (lowest.hasNext()) {
          Map.Entry<Long, Set<Waiter>> next = lowest.next();
          if (next.getKey() > index) {
            break;
          }
          due.addAll(next.getValue());
          lowest.remove();
        }
        count -= due.size();
        awaited = !waiting.isEmpty();
      }
      due.forEach(waiter -> waiter.reached.complete(null));
    }
  }

  /** Waits until {@code index} is applied. Who gives up says so with {@link #forget}. */
  Waiter await(long index) {
    Waiter waiter = new Waiter(index);
    synchronized (this) {
      if (closed) {
        return waiter.refused("stopped");
      }
      if (count >= mostWaiting && applied < index) {
        return waiter.refused("too many wait");
      }
      waiting.computeIfAbsent(index, none -> new HashSet<>()).add(waiter);
      count++;
      awaited = true;
    }
    // what was reached before the field was set has looked at it in vain
    if (applied >= index) {
      waiter.reached.complete(null);
      reached(applied);
    }
    return waiter;
  }

  /** While a replica lags, whoever has given up would stay for as long. */
  synchronized void forget(Waiter waiter) {
    Set<Waiter> same = waiting.get(waiter.index);
    if (same != null && same.remove(waiter)) {
      count--;
      if (same.isEmpty()) {
        waiting.remove(waiter.index);
      }
    }
  }

  /** How many wait. */
  synchronized int waiting() {
    return count;
  }

  @Override
  public void close() {
    List<Waiter> never = new ArrayList<>();
    synchronized (this) {
      closed = true;
      waiting.values().forEach(never::addAll);
      waiting.clear();
      count = 0;
    }
    never.forEach(waiter -> waiter.refused("stopped"));
  }
}

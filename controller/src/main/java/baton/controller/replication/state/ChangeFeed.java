package baton.controller.replication.state;

import baton.controller.fault.Quarantine;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;

/**
 * Hands what happens to the state to its followers, on one thread of its own. The thread that
 * applies only appends to a bounded list: deltas that do not fit are dropped, and the followers are
 * given the whole state instead.
 *
 * <p>So is a follower that has thrown, as it lacks a change: at once, and if it throws again after
 * a pause that grows. The others go on meanwhile.
 */
public final class ChangeFeed<S, D> implements AutoCloseable {

  /** How many deltas may wait. */
  private static final int MAX_WAITING = 65_536;

  private static final String TASK = "delivering state changes to";

  /** How often those that have thrown are looked at while nothing happens. */
  private static final long LOOK_NANOS = Duration.ofMillis(500).toNanos();

  private final Quarantine quarantine;
  private final Thread thread;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition appended = lock.newCondition();

  /** Used by the feed's thread alone. */
  private final List<Reader<S, D>> readers = new ArrayList<>();

  // guarded by lock
  private final Deque<Runnable> events = new ArrayDeque<>();
  private List<D> deltas = new ArrayList<>();
  private StateAt<S> latest;
  private boolean loadWaiting;
  private boolean closed;

  /** A follower, and what it lacks. For the feed's thread alone. */
  private static final class Reader<S, D> {
    private final StateFollower<S, D> follower;

    /** It has thrown, and is to be given the whole state. */
    private boolean isBehind;

    /** What it was told last of who leads, and has not taken; null if it knows. */
    private Consumer<StateFollower<S, D>> lead;

    Reader(StateFollower<S, D> follower) {
      this.follower = follower;
    }

    String name() {
      return follower.getClass().getSimpleName();
    }
  }

  /**
   * @param quarantine is told of followers that throw
   */
  public ChangeFeed(Quarantine quarantine) {
    this.quarantine = quarantine;
    this.thread = new Thread(this::run, "state-feed");
    this.thread.setDaemon(true);
    this.thread.start();
  }

  /** Adds a follower, which is given the whole state first when there is one. */
  public void add(StateFollower<S, D> follower) {
    inLock(() -> {
      sealDeltas();
      StateAt<S> current = latest;
      events.add(() -> {
        Reader<S, D> reader = new Reader<>(follower);
        readers.add(reader);
        if (current != null) {
          deliver(reader, f -> f.loaded(current));
        }
      });
    });
  }

  /** The state came about other than by a command. */
  public void loaded(StateAt<S> current) {
    inLock(() -> {
      deltas = new ArrayList<>();
      latest = current;
      if (!loadWaiting) {
        loadWaiting = true;
        events.add(this::deliverLoad);
      }
    });
  }

  /** Commands were applied. Never waits for a follower. */
  public void changed(StateAt<S> current, List<D> news) {
    inLock(() -> {
      latest = current;
      if (deltas.size() + news.size() > MAX_WAITING) {
        loaded(current);
      } else {
        deltas.addAll(news);
      }
    });
  }

  public void leading(long term) {
    tellOfLead(f -> f.leading(term));
  }

  public void notLeading() {
    tellOfLead(StateFollower::notLeading);
  }

  private void tellOfLead(Consumer<StateFollower<S, D>> lead) {
    inLock(() -> {
      sealDeltas();
      events.add(() -> {
        readers.forEach(reader -> reader.lead = lead);
        readers.forEach(this::tellOfLead);
      });
    });
  }

  private void tellOfLead(Reader<S, D> reader) {
    Consumer<StateFollower<S, D>> lead = reader.lead;
    if (lead != null && !reader.isBehind && deliver(reader, lead)) {
      reader.lead = null;
    }
  }

  /** Stops after what is being delivered; the rest is dropped. */
  @Override
  public void close() {
    inLock(() -> closed = true);
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Puts the deltas so far before whatever event comes next. */
  private void sealDeltas() {
    if (!deltas.isEmpty()) {
      List<D> sealed = List.copyOf(deltas);
      StateAt<S> current = latest;
      deltas = new ArrayList<>();
      events.add(() -> deliverToAll(f -> f.changed(current, sealed)));
    }
  }

  private void inLock(Runnable change) {
    lock.lock();
    try {
      change.run();
      appended.signal();
    } finally {
      lock.unlock();
    }
  }

  private void run() {
    for (Runnable event = next(); event != null; event = next()) {
      event.run();
      readers.forEach(this::catchUp);
    }
  }

  /**
   * Waits for the next event; null when the feed is closed. While a follower is behind it is not
   * waited for long.
   */
  private Runnable next() {
    long left = readers.stream().anyMatch(reader -> reader.isBehind) ? LOOK_NANOS : Long.MAX_VALUE;
    lock.lock();
    try {
      while (!closed && events.isEmpty() && deltas.isEmpty() && left > 0) {
        left = appended.awaitNanos(left);
      }
      if (closed) {
        return null;
      }
      if (events.isEmpty()) {
        sealDeltas();
      }
      return events.isEmpty() ? () -> {} : events.poll();
    } catch (InterruptedException nobodyMeansIt) {
      return () -> {};
    } finally {
      lock.unlock();
    }
  }

  /** Gives the whole state to a follower that has thrown, unless it did so a moment ago. */
  private void catchUp(Reader<S, D> reader) {
    if (!reader.isBehind || quarantine.holds(TASK, reader.name(), null)) {
      return;
    }
    StateAt<S> current;
    lock.lock();
    try {
      // what waits is in it, and may come again: followers bear that after a start as well
      current = latest;
    } finally {
      lock.unlock();
    }
    reader.isBehind = false;
    if (current == null || deliver(reader, f -> f.loaded(current))) {
      quarantine.over(TASK, reader.name());
      tellOfLead(reader);
    }
  }

  /** Delivers the latest state, and with it all deltas that wait. */
  private void deliverLoad() {
    StateAt<S> current;
    lock.lock();
    try {
      loadWaiting = false;
      deltas = new ArrayList<>();
      current = latest;
    } finally {
      lock.unlock();
    }
    deliverToAll(f -> f.loaded(current));
  }

  private void deliverToAll(Consumer<StateFollower<S, D>> event) {
    for (Reader<S, D> reader : readers) {
      if (!reader.isBehind) {
        deliver(reader, event);
      }
    }
  }

  /** True if the follower has taken it; if not, it is behind. */
  private boolean deliver(Reader<S, D> reader, Consumer<StateFollower<S, D>> event) {
    try {
      event.accept(reader.follower);
      return true;
    } catch (RuntimeException | StackOverflowError thrown) {
      reader.isBehind = true;
      quarantine.failed(TASK, reader.name(), null, thrown);
      return false;
    }
  }
}

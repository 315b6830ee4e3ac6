package baton.shadow.compare;

import baton.controller.model.ClusterState;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers that wait to be compared, until it is known what slurmctld's state was when it gave them.
 * Bounded: what finds no room is dropped and counted. Any thread may offer; one thread runs it.
 */
public final class ComparisonQueue implements Runnable {
  private static final Logger LOG = LoggerFactory.getLogger(ComparisonQueue.class);
  private static final int MOST = 4000;
  private static final long MOST_BYTES = 64L << 20;

  /** Of each kind of answer: more would show the same. */
  private static final int MOST_DOUBTED = 4;

  private static final long LOOK_MILLIS = 250;

  private final AnswerVerifier verifier;
  private final History history;
  private final Deque<Waiting> waiting = new ArrayDeque<>();

  /** Those that go by accounts, which are known later. */
  private final Deque<Waiting> waitingLonger = new ArrayDeque<>();

  private final AtomicLong dropped = new AtomicLong();
  private long bytes;

  /**
   * Those that differed, perhaps because slurmctld had not saved a change. For the running thread.
   */
  private final List<Doubted> doubted = new ArrayList<>();

  private record Doubted(ObservedRpc exchange, List<ClusterState> states) {
    boolean isLike(Doubted other) {
      return exchange.type() == other.exchange.type()
          && exchange.origin() == other.exchange.origin();
    }
  }

  private record Waiting(ObservedRpc exchange, long bytes) {}

  public ComparisonQueue(AnswerVerifier verifier, History history) {
    this.verifier = verifier;
    this.history = history;
  }

  /**
   * Takes an exchange. Never blocks.
   *
   * @param size how many bytes it had on the wire; the bytes that wait are bounded but for one
   *     exchange
   */
  public void offer(ObservedRpc exchange, long size) {
    exchange.lastSubmission().ifPresent(history::submittedAt);
    synchronized (waiting) {
      if (waiting.size() + waitingLonger.size() >= MOST
          || (bytes > 0 && bytes + size > MOST_BYTES)) {
        dropped.incrementAndGet();
        return;
      }
      bytes += size;
      (exchange.goesByAccounts() ? waitingLonger : waiting).addLast(new Waiting(exchange, size));
    }
  }

  /** Compares what is due, until the thread is interrupted. */
  @Override
  public void run() {
    try {
      while (true) {
        if (!judgeDue()) {
          Thread.sleep(LOOK_MILLIS);
        }
      }
    } catch (InterruptedException end) {
      Thread.currentThread().interrupt();
    }
  }

  /** Returns false if no new answer was due. */
  boolean judgeDue() throws InterruptedException {
    for (Iterator<Doubted> all = doubted.iterator(); all.hasNext(); ) {
      Doubted one = all.next();
      if (savedAfter(one.exchange()).size() == one.exchange().sources().size()
          && judge(one.exchange(), one.states())) {
        all.remove();
      }
    }
    Waiting next = next();
    if (next != null) {
      judge(next.exchange());
    }
    return next != null;
  }

  /** A state for each source of an answer that has been saved since. */
  private List<ClusterState> savedAfter(ObservedRpc exchange) {
    return exchange.sources().stream()
        .flatMap(part -> history.savedAfter(exchange.at(), part).stream())
        .toList();
  }

  private Waiting next() {
    synchronized (waiting) {
      for (Deque<Waiting> queue : List.of(waiting, waitingLonger)) {
        Waiting first = queue.peekFirst();
        if (first != null
            && history.isSettled(first.exchange().at(), first.exchange().goesByAccounts())) {
          bytes -= first.bytes();
          return queue.removeFirst();
        }
      }
      return null;
    }
  }

  private void judge(ObservedRpc exchange) throws InterruptedException {
    // slurmctld tells its time in seconds
    if (exchange.isConfiguration()
        && !exchange.asked().isAfter(history.configuredAt().plusSeconds(1))) {
      return; // it was another one, or may have been
    }
    List<ClusterState> states =
        history.around(exchange.asked(), exchange.at(), exchange.goesByAccounts());
    if (states.isEmpty()) {
      dropped.incrementAndGet();
    } else if (!judge(exchange, states)) {
      doubt(new Doubted(exchange, states));
    }
  }

  /** The first ones stay, and the last, so that a difference can be seen to last. */
  private void doubt(Doubted next) {
    List<Integer> alike =
        IntStream.range(0, doubted.size())
            .filter(i -> doubted.get(i).isLike(next))
            .boxed()
            .toList();
    if (alike.size() < MOST_DOUBTED) {
      doubted.add(next);
    } else {
      doubted.set(alike.get(MOST_DOUBTED - 1), next);
      dropped.incrementAndGet();
    }
  }

  /** Returns false if it is to be compared again when slurmctld has saved. */
  @SuppressWarnings("ReferenceEquality") // immutable, and costly to compare
  private boolean judge(ObservedRpc exchange, List<ClusterState> around)
      throws InterruptedException {
    List<ClusterState> saved = savedAfter(exchange);
    List<ClusterState> states = new ArrayList<>(around);
    for (ClusterState later : saved) {
      if (states.stream().noneMatch(one -> one == later)) {
        states.add(later);
      }
    }
    try {
      return verifier.judge(exchange, states, saved.size() == exchange.sources().size());
    } catch (RuntimeException fault) {
      // what is wrong with one answer must not end the comparison of others
      dropped.incrementAndGet();
      LOG.warn("{} could not be compared", exchange.type(), fault);
      return true;
    }
  }

  /** Exchanges that were not compared: there was no room, or no state to compare with. */
  public long dropped() {
    return dropped.get();
  }
}

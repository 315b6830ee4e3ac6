package baton.controller.dispatch.names;

import baton.controller.clock.TimeSource;
import baton.controller.clock.Waits;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;

/**
 * What the name service says of hosts and users. It may hang or fail for hours, while nodes must go
 * on being reached, and jobs be ended: an answer counts until there is another, and who asks is
 * held up for a moment at most. Thread-safe.
 */
public final class LookupCache<K, V> {
  private static final Duration KEPT_FOR = Duration.ofMinutes(5);
  private static final Duration ASKED_AGAIN_AFTER = Duration.ofSeconds(5);
  private static final long ANSWERS_WITHIN_MILLIS = 200;
  private static final long FIRST_ANSWER_WITHIN_MILLIS = 1000;

  /** More than the nodes, login hosts or users of any cluster. */
  private static final int MOST = 200_000;

  /** Half of the threads: the others stay free for those who wait. */
  private static final int MOST_PREFETCHES = 8;

  /** Asks the name service, which may take for ever. */
  @FunctionalInterface
  public interface Question<K, V> {
    /**
     * Returns what the name service says.
     *
     * @throws IOException if there is no answer, or nobody by that name
     */
    V ask(K key) throws IOException;
  }

  /**
   * What is known.
   *
   * @param answer the last one; null for none
   * @param askAgainNanos from when on it is asked for anew
   */
  private record Known<V>(V answer, long askAgainNanos) {}

  private final Question<K, V> question;
  private final Predicate<V> isFound;
  private final TimeSource time;
  private final Executor executor;
  private final Map<K, Known<V>> known = new ConcurrentHashMap<>();
  private final Map<K, CompletableFuture<Void>> underWay = new ConcurrentHashMap<>();

  /** Whether the last look-up that somebody waited for gave no answer in time. */
  private volatile boolean hangs;

  /**
   * @param executor where the name service is asked, which may take long; it may refuse
   */
  public LookupCache(Question<K, V> question, TimeSource time, Executor executor) {
    this(question, any -> true, time, executor);
  }

  /**
   * @param isFound false for an answer that only stands in for one: it is asked for again soon
   */
  public LookupCache(
      Question<K, V> question, Predicate<V> isFound, TimeSource time, Executor executor) {
    this.question = question;
    this.isFound = isFound;
    this.time = time;
    this.executor = executor;
  }

  /** Returns what is known; nothing if that is nothing, or not yet. */
  public Optional<V> of(K key) {
    if (isDue(key)) {
      CompletableFuture<Void> lookUp = begin(key);
      await(lookUp);
    }
    return last(key);
  }

  /**
   * As {@link #of}, for threads that must not wait. Complete at once if there is an answer, even an
   * old one; otherwise when the name service has given one, or has had its time.
   */
  public CompletableFuture<Optional<V>> soon(K key) {
    if (isDue(key)) {
      CompletableFuture<Void> lookUp = begin(key);
      if (!lookUp.isDone() && last(key).isEmpty()) {
        return after(lookUp, FIRST_ANSWER_WITHIN_MILLIS, key);
      }
    }
    return CompletableFuture.completedFuture(last(key));
  }

  /**
   * As {@link #of}, for who has something better than an old answer: nothing if no new one comes.
   */
  public Optional<V> fresh(K key) {
    return of(key).filter(answer -> !isDue(key));
  }

  /** As {@link #fresh}, for threads that must not wait. */
  public CompletableFuture<Optional<V>> freshSoon(K key) {
    return isDue(key)
        ? after(begin(key), ANSWERS_WITHIN_MILLIS, key)
            .thenApply(last -> last.filter(answer -> !isDue(key)))
        : CompletableFuture.completedFuture(last(key));
  }

  /**
   * As {@link #soon}, with a time of its own for the first answer; an old one waits a moment for a
   * new one.
   */
  public CompletableFuture<Optional<V>> within(K key, Duration firstAnswer) {
    if (!isDue(key)) {
      return CompletableFuture.completedFuture(last(key));
    }
    long millis = last(key).isEmpty() ? firstAnswer.toMillis() : ANSWERS_WITHIN_MILLIS;
    return after(begin(key), millis, key);
  }

  /**
   * Begins a look-up that nobody waits for, if one is due.
   *
   * @return false if it was left for later, because many are under way
   */
  public boolean prefetch(K key) {
    if (underWay.size() >= MOST_PREFETCHES) {
      return false;
    }
    if (isDue(key)) {
      var _ = begin(key);
    }
    return true;
  }

  /** Every answer is old from now on. */
  public void askAgain() {
    long now = time.monotonicNanos();
    known.replaceAll((key, one) -> new Known<>(one.answer(), now));
  }

  private CompletableFuture<Optional<V>> after(CompletableFuture<Void> lookUp, long millis, K key) {
    return Waits.on(lookUp)
        .completeOnTimeout(null, millis, TimeUnit.MILLISECONDS)
        // what follows must not keep the thread that all time-outs share
        .thenApplyAsync(ended -> last(key));
  }

  private boolean isDue(K key) {
    Known<V> before = known.get(key);
    return before == null || before.askAgainNanos() - time.monotonicNanos() <= 0;
  }

  private Optional<V> last(K key) {
    Known<V> now = known.get(key);
    return Optional.ofNullable(now == null ? null : now.answer());
  }

  private CompletableFuture<Void> begin(K key) {
    CompletableFuture<Void> mine = new CompletableFuture<>();
    CompletableFuture<Void> others = underWay.putIfAbsent(key, mine);
    if (others != null) {
      return others;
    }
    try {
      executor.execute(() -> lookUp(key, mine));
    } catch (RejectedExecutionException full) {
      end(key, mine);
    }
    return mine;
  }

  private void lookUp(K key, CompletableFuture<Void> end) {
    try {
      V found = question.ask(key);
      hangs = false;
      keep(key, found, isFound.test(found) ? KEPT_FOR : ASKED_AGAIN_AFTER);
    } catch (IOException | RuntimeException unknown) {
      // also when the name service does not answer: what it said before still counts
      Known<V> last = known.get(key);
      keep(key, last == null ? null : last.answer(), ASKED_AGAIN_AFTER);
    } finally {
      end(key, end);
    }
  }

  private void end(K key, CompletableFuture<Void> lookUp) {
    underWay.remove(key, lookUp);
    lookUp.complete(null);
  }

  private void keep(K key, V answer, Duration keptFor) {
    long now = time.monotonicNanos();
    if (known.size() > MOST) {
      known.values().removeIf(one -> now - one.askAgainNanos() > 0);
    }
    known.put(key, new Known<>(answer, now + keptFor.toNanos()));
  }

  /** Who asks for many waits for one of them only while the name service hangs. */
  private void await(CompletableFuture<Void> lookUp) {
    try {
      lookUp.get(hangs ? 0 : ANSWERS_WITHIN_MILLIS, TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      hangs = true;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException e) {
      throw new IllegalStateException("a look-up never fails", e);
    }
  }
}

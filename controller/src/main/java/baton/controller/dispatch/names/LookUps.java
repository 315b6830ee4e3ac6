package baton.controller.dispatch.names;

import baton.controller.clock.Background;
import baton.controller.clock.TimeSource;
import baton.controller.clock.Waits;
import baton.controller.conf.NameServiceFailure;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * Questions to the name service from threads that must not block, such as those of the network.
 * Answers are kept for a minute, so that a storm of submissions waits for nobody: what is kept is
 * answered on the caller's thread. All who ask the same wait for one look-up. Thread-safe.
 *
 * <p>A name service that hangs holds up nobody for long. The former answer counts then; without one
 * the question fails with {@link NameServiceFailure}.
 */
public final class LookUps<K, V> {
  private static final long KEPT_NANOS = Duration.ofMinutes(1).toNanos();
  private static final int MAX_KEPT = 4096;
  private static final int MOST_THREADS = 16;

  /** What follows a late answer must not keep the thread that all time-outs share. */
  private static final Executor AFTER_TIMEOUT =
      Background.threads("late-names", 1, Integer.MAX_VALUE);

  private final Question<K, V> question;
  private final TimeSource time;
  private final Supplier<Duration> patience;
  private final Executor executor;
  private final Map<K, Kept<V>> kept = new ConcurrentHashMap<>();
  private final Map<K, LookUp<V>> underWay = new ConcurrentHashMap<>();

  /** Asks the name service, which may take for ever. */
  @FunctionalInterface
  public interface Question<K, V> {
    /**
     * Returns what the name service says.
     *
     * @param before what it said last; null for nothing. It may count for more than a name service
     *     that is down and knows nobody.
     */
    V ask(K key, V before);
  }

  private record Kept<V>(V answer, long nanos) {}

  private record LookUp<V>(CompletableFuture<V> end, long began) {}

  /**
   * @param patience how long one who asks can wait
   * @param executor where the name service is asked; it may refuse
   */
  public LookUps(
      Question<K, V> question, TimeSource time, Supplier<Duration> patience, Executor executor) {
    this.question = question;
    this.time = time;
    this.patience = patience;
    this.executor = executor;
  }

  /** Threads for look-ups: some may hang while others are answered. */
  public static ExecutorService threads() {
    return Background.threads("names", MOST_THREADS, MAX_KEPT);
  }

  /** Returns what is kept, or asks. */
  public CompletableFuture<V> of(K key) {
    long now = time.monotonicNanos();
    Kept<V> known = kept.get(key);
    if (known != null && now - known.nanos() < KEPT_NANOS) {
      return CompletableFuture.completedFuture(known.answer());
    }
    LookUp<V> lookUp = shared(key, now);
    CompletableFuture<V> answer = within(lookUp.end(), now - lookUp.began());
    return known == null ? answer : answer.exceptionally(silent -> known.answer());
  }

  /** Returns the last answer, however old, without a look-up. */
  public Optional<V> last(K key) {
    return Optional.ofNullable(kept.get(key)).map(Kept::answer);
  }

  /** Asks something else, whose answer is not kept. */
  public <T> CompletableFuture<T> ask(Supplier<T> other) {
    return within(start(other), 0);
  }

  private LookUp<V> shared(K key, long now) {
    LookUp<V> mine = new LookUp<>(new CompletableFuture<>(), now);
    LookUp<V> others = underWay.putIfAbsent(key, mine);
    if (others != null) {
      return others;
    }
    Waits.relay(
        begin(key, now).whenComplete((found, fault) -> underWay.remove(key, mine)), mine.end());
    return mine;
  }

  private CompletableFuture<V> begin(K key, long now) {
    return start(() -> {
      Kept<V> before = kept.get(key);
      V answer = question.ask(key, before == null ? null : before.answer());
      if (kept.size() >= MAX_KEPT) {
        kept.clear();
      }
      kept.put(key, new Kept<>(answer, now));
      return answer;
    });
  }

  private <T> CompletableFuture<T> start(Supplier<T> asked) {
    try {
      return CompletableFuture.supplyAsync(asked, executor);
    } catch (RejectedExecutionException full) {
      return CompletableFuture.failedFuture(
          new NameServiceFailure("too many look-ups wait for the name service", full));
    }
  }

  /** The same, which fails when the caller has waited long enough; the look-up goes on. */
  private <T> CompletableFuture<T> within(CompletableFuture<T> lookUp, long waitedNanos) {
    Duration most = patience.get();
    return Waits.on(lookUp)
        .orTimeout(Math.max(0, most.toNanos() - waitedNanos), TimeUnit.NANOSECONDS)
        .exceptionallyComposeAsync(
            fault ->
                CompletableFuture.failedFuture(
                    fault instanceof TimeoutException ? silence(most, fault) : fault),
            AFTER_TIMEOUT);
  }

  private static NameServiceFailure silence(Duration waited, Throwable cause) {
    return new NameServiceFailure(
        "the name service gave no answer within " + waited.toMillis() + " ms", cause);
  }
}

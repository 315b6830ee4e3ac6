package baton.controller.rpc.handler;

import baton.controller.model.ClusterState;
import baton.controller.query.JobAnswers;
import baton.controller.query.Requester;
import baton.protocol.net.frame.EncodedBody;
import baton.protocol.type.Gid;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import java.lang.ref.WeakReference;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Whole answers about the latest state, as they go over the wire. Those who ask the same of one
 * state get the same bytes with the same digest. Bounded. Any thread.
 */
public final class ResponseCache {
  private final long maxBytes;

  // guarded by this
  private final Map<Audience, Kept> answers = new HashMap<>();
  private WeakReference<ClusterState> answered = new WeakReference<>(null);
  private long bytes;

  /** At most one for each thread that asks. */
  private final Map<Question, CompletableFuture<EncodedBody>> underWay = new ConcurrentHashMap<>();

  /** What one answer serves. States are immutable, so they are compared by reference. */
  private record Question(ClusterState state, Audience audience, Instant now) {
    @Override
    @SuppressWarnings("ReferenceEquality")
    public boolean equals(Object other) {
      return other instanceof Question that
          && state == that.state
          && audience.equals(that.audience)
          && now.equals(that.now);
    }

    @Override
    public int hashCode() {
      return Objects.hash(System.identityHashCode(state), audience, now);
    }
  }

  /**
   * Who gets the same answer.
   *
   * @param user set where it depends on the user what is shown
   */
  private record Audience(Release release, int showFlags, boolean operator, Optional<User> user) {
    static Audience of(ClusterState state, Requester requester) {
      return new Audience(
          requester.release(),
          requester.showFlags(),
          requester.operator(),
          JobAnswers.arePersonal(state, requester)
              ? Optional.of(new User(requester.uid(), requester.gid(), requester.groups()))
              : Optional.empty());
    }
  }

  /** A user's groups can change while the state does not. */
  private record User(Uid uid, Gid gid, Set<String> groups) {}

  /**
   * @param only the one second that it is good for; empty if it is good until something changes
   */
  private record Kept(EncodedBody body, Optional<Instant> only) {}

  public ResponseCache(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  @SuppressWarnings("ReferenceEquality") // immutable: another reference is another state
  public synchronized Optional<EncodedBody> find(ClusterState state, Requester requester) {
    return Optional.ofNullable(
            answered.get() == state ? answers.get(Audience.of(state, requester)) : null)
        .filter(kept -> kept.only().isEmpty() || kept.only().get().equals(requester.now()))
        .map(Kept::body);
  }

  /**
   * A kept answer, or else a new one. A thread waits for another only if that is making the very
   * same answer, and then gets it even if it is too large to keep.
   *
   * @param make may {@link #keep} what it makes
   */
  public EncodedBody findOrMake(
      ClusterState state, Requester requester, Supplier<EncodedBody> make) {
    Question question = new Question(state, Audience.of(state, requester), requester.now());
    CompletableFuture<EncodedBody> own = new CompletableFuture<>();
    CompletableFuture<EncodedBody> others = underWay.putIfAbsent(question, own);
    if (others != null) {
      return others.join();
    }
    try {
      EncodedBody body = find(state, requester).orElseGet(make);
      own.complete(body);
      return body;
    } catch (RuntimeException | Error cause) {
      own.completeExceptionally(cause);
      throw cause;
    } finally {
      underWay.remove(question, own);
    }
  }

  /**
   * Keeps an answer if there is room.
   *
   * @param lasts false if the same state is told otherwise a second later
   */
  @SuppressWarnings("ReferenceEquality") // immutable: another reference is another state
  public synchronized void keep(
      ClusterState state, Requester requester, EncodedBody body, boolean lasts) {
    if (answered.get() != state) {
      answers.clear();
      bytes = 0;
      // an old state must not stay for want of another question
      answered = new WeakReference<>(state);
    }
    Audience audience = Audience.of(state, requester);
    Kept replaced = answers.remove(audience);
    bytes -= replaced == null ? 0 : replaced.body().bytes();
    if (bytes + body.bytes() <= maxBytes) {
      answers.put(
          audience, new Kept(body, lasts ? Optional.empty() : Optional.of(requester.now())));
      bytes += body.bytes();
    }
  }
}

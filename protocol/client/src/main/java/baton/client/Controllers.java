package baton.client;

import baton.protocol.error.SlurmError;
import baton.protocol.message.BuildInfoRequest;
import baton.protocol.message.ClusterConfiguration;
import baton.protocol.message.MessageType;
import baton.protocol.net.client.Replied;
import baton.protocol.net.client.SendFailure;
import baton.protocol.net.client.SendOutcome;
import baton.protocol.net.frame.Message;
import baton.protocol.type.Release;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Tries the controllers in order, from the one that answered last, until one does. Thread-safe. */
final class Controllers implements AutoCloseable {
  private static final Duration BETWEEN_ROUNDS = Duration.ofMillis(500);

  /**
   * A controller that says one of these has done nothing, and will serve later, or another will.
   */
  private static final List<SlurmError> NOT_SERVING =
      List.of(
          SlurmError.ESLURM_IN_STANDBY_MODE,
          SlurmError.ESLURM_IN_STANDBY_USE_BACKUP,
          SlurmError.SLURMCTLD_COMMUNICATIONS_BACKOFF,
          SlurmError.SLURM_PROTOCOL_VERSION_ERROR);

  /** Every release knows one of these. A wrong guess leaves an error in slurmctld's log. */
  private static final List<Release> GUESSES =
      Stream.concat(
              Release.COMMON.stream().sorted(Comparator.reverseOrder()), Stream.of(Release.NEWEST))
          .toList();

  private static final Pattern VERSION = Pattern.compile("\\d\\d\\.\\d\\d");

  private final List<ControllerAddress> addresses;
  private final Transport transport;
  private final Duration retryTime;

  /**
   * An entry goes at a failure, since the controller may come back upgraded. It stays at a rate
   * limit, or asking for the release again would use up the few requests that are allowed.
   */
  private final Map<ControllerAddress, ControllerFacts> known = new ConcurrentHashMap<>();

  private volatile int preferred;
  private volatile boolean wasAccepted;
  private volatile Release lastRelease = Release.NEWEST;

  /** Why one controller gave no answer. The request may be sent again. */
  private static final class Miss extends Exception {
    private static final long serialVersionUID = 1;

    final boolean isRateLimit;

    Miss(String why) {
      this(why, false);
    }

    Miss(String why, boolean isRateLimit) {
      super(why, null, false, false);
      this.isRateLimit = isRateLimit;
    }
  }

  Controllers(List<ControllerAddress> addresses, Transport transport, Duration retryTime) {
    this.addresses = List.copyOf(addresses);
    this.transport = transport;
    this.retryTime = retryTime;
  }

  Release lastRelease() {
    return lastRelease;
  }

  /** For a request that does no harm if it arrives twice. */
  Replied ask(Message request) throws SlurmException, InterruptedException {
    return ask(facts -> request, true, retryTime);
  }

  /** The same with one round of the controllers, for a caller that has its own deadline. */
  Replied poll(Message request) throws SlurmException, InterruptedException {
    return ask(facts -> request, true, Duration.ZERO);
  }

  /** For a request that must take effect at most once. */
  Replied askOnce(Function<ControllerFacts, Message> request)
      throws SlurmException, InterruptedException {
    return ask(request, false, retryTime);
  }

  private Replied ask(
      Function<ControllerFacts, Message> request, boolean repeatable, Duration patience)
      throws SlurmException, InterruptedException {
    Deadline deadline = Deadline.after(patience);
    List<String> misses = new ArrayList<>();
    do {
      misses.clear();
      int first = preferred;
      for (int i = 0; i < addresses.size(); i++) {
        int index = (first + i) % addresses.size();
        try {
          Replied reply = attempt(addresses.get(index), request, repeatable);
          preferred = index;
          return reply;
        } catch (Miss miss) {
          if (!miss.isRateLimit) {
            known.remove(addresses.get(index));
          }
          misses.add(addresses.get(index) + " (" + miss.getMessage() + ")");
        }
      }
    } while (deadline.pause(BETWEEN_ROUNDS));
    throw new UnavailableException(
        "Unable to contact slurm controller: " + String.join(", ", misses));
  }

  private Replied attempt(
      ControllerAddress address, Function<ControllerFacts, Message> request, boolean repeatable)
      throws Miss, SlurmException, InterruptedException {
    ControllerFacts facts = known.get(address);
    if (facts == null) {
      facts = findFacts(address);
      known.put(address, facts);
    }
    lastRelease = facts.release();
    SendOutcome outcome = transport.send(address, facts.release(), request.apply(facts));
    if (!repeatable && outcome instanceof SendFailure lost && lost.reason().mayHaveArrived()) {
      known.remove(address);
      throw new OutcomeUnknownException(lost.detail());
    }
    return served(outcome);
  }

  private Replied served(SendOutcome outcome) throws Miss, SlurmException {
    if (outcome instanceof Replied reply) {
      Optional<RefusedException> refusal = Replies.refusal(reply);
      if (refusal.isPresent() && NOT_SERVING.stream().anyMatch(refusal.get()::is)) {
        throw new Miss(
            refusal.get().getMessage(),
            refusal.get().is(SlurmError.SLURMCTLD_COMMUNICATIONS_BACKOFF));
      }
      if (refusal.filter(one -> one.is(SlurmError.SLURM_PROTOCOL_AUTHENTICATION_ERROR)).isEmpty()) {
        wasAccepted = true;
      } else if (wasAccepted && transport.usesMunge()) {
        // The key was right before, so this passes, as when the controller's munged restarts.
        throw new Miss(refusal.get().getMessage() + "; its munged may be down");
      }
      return reply;
    }
    SendFailure failure = (SendFailure) outcome;
    switch (failure.reason()) {
      case NOT_ENCODABLE -> throw new SlurmException("The request cannot be sent: " + failure);
      case NO_CREDENTIAL -> throw new UnavailableException("There is no credential: " + failure);
      case NOT_AUTHENTIC -> throw new Miss("its reply cannot be verified: " + failure);
      case NO_MEMORY -> throw new SlurmException("Java needs more memory (-Xmx): " + failure);
      default -> throw new Miss(failure.detail());
    }
  }

  private ControllerFacts findFacts(ControllerAddress address)
      throws Miss, SlurmException, InterruptedException {
    Message question = new Message(MessageType.REQUEST_BUILD_INFO, BuildInfoRequest.DEFAULT);
    for (Release guess : GUESSES) {
      SendOutcome outcome = transport.send(address, guess, question);
      if (!isNotUnderstood(outcome)) {
        ClusterConfiguration conf = Replies.body(served(outcome), ClusterConfiguration.class);
        Matcher label = VERSION.matcher(Objects.requireNonNullElse(conf.version(), ""));
        // A controller that is newer than this library understood the guess.
        Release release = label.find() ? Release.ofLabel(label.group()).orElse(guess) : guess;
        return new ControllerFacts(
            release, conf.selectTypeParameters(), Objects.requireNonNullElse(conf.mpiParams(), ""));
      }
    }
    // Before 24.11 that is all the answer to a bad credential, and waiting would not end.
    if (transport.hasExpiredToken()) {
      throw Replies.refusal(
          SlurmError.SLURM_PROTOCOL_AUTHENTICATION_ERROR, "the token has expired");
    }
    throw new Miss(
        "closes each connection: it rejects the credential, or is no controller of Slurm %s to %s"
            .formatted(Release.OLDEST, Release.NEWEST));
  }

  private static boolean isNotUnderstood(SendOutcome outcome) {
    if (outcome instanceof SendFailure failure) {
      return failure.reason() == SendFailure.Reason.CLOSED
          || failure.reason() == SendFailure.Reason.MALFORMED;
    }
    return Replies.refusal((Replied) outcome)
        .filter(one -> one.is(SlurmError.SLURM_PROTOCOL_VERSION_ERROR))
        .isPresent();
  }

  @Override
  public void close() {
    transport.close();
  }
}

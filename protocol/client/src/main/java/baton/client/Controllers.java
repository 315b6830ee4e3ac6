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
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Tries the controllers in order, from the one that answered last, until one does. Thread-safe. */
final class Controllers implements AutoCloseable {
  private static final Duration BETWEEN_ROUNDS = Duration.ofMillis(500);
  private static final int LONGEST_PAUSE_SECONDS = 15;

  /** As long as scancel waits. By that pace Baton tells a person from an old slurmd. */
  private static final int FIRST_CANCEL_PAUSE_SECONDS = 5;

  /**
   * A controller that says one of these has done nothing, and will serve later, or another will.
   */
  private static final List<SlurmError> NOT_SERVING =
      List.of(
          SlurmError.ESLURM_IN_STANDBY_MODE,
          SlurmError.ESLURM_IN_STANDBY_USE_BACKUP,
          SlurmError.SLURMCTLD_COMMUNICATIONS_BACKOFF,
          SlurmError.SLURM_PROTOCOL_VERSION_ERROR);

  /** The refusals after which sbatch submits again. The controller has queued no job. */
  private static final List<SlurmError> NO_ROOM_YET =
      List.of(
          SlurmError.EAGAIN,
          SlurmError.ESLURM_ERROR_ON_DESC_TO_RECORD_COPY,
          SlurmError.ESLURM_MAX_JOB_COUNT,
          SlurmError.ESLURM_NODES_BUSY,
          SlurmError.ESLURM_PORTS_BUSY);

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
   * An entry goes at a failure, since the controller may come back upgraded. It stays while that is
   * busy, or asking for the release again would use up the requests of a rate limit.
   */
  private final Map<ControllerAddress, ControllerFacts> known = new ConcurrentHashMap<>();

  private volatile int preferred;
  private volatile boolean wasAccepted;
  private volatile ControllerFacts lastFacts = ControllerFacts.ASSUMED;

  /** Why one controller gave no answer. The request may be sent again. */
  private static final class Miss extends Exception {
    private static final long serialVersionUID = 1;

    enum Kind {
      ABSENT,
      BUSY,
      REJECTS_CREDENTIAL
    }

    final Kind kind;

    Miss(Kind kind, String why) {
      super(why, null, false, false);
      this.kind = kind;
    }
  }

  Controllers(List<ControllerAddress> addresses, Transport transport, Duration retryTime) {
    this.addresses = List.copyOf(addresses);
    this.transport = transport;
    this.retryTime = retryTime;
  }

  ControllerFacts lastFacts() {
    return lastFacts;
  }

  /** For a request that does no harm if it arrives twice. */
  Replied ask(Message request) throws SlurmException, InterruptedException {
    return ask(facts -> request, true, Deadline.after(retryTime), addresses.size());
  }

  /** The same with one round of the controllers, for a caller that has its own deadline. */
  Replied poll(Message request) throws SlurmException, InterruptedException {
    return ask(facts -> request, true, Deadline.after(Duration.ZERO), addresses.size());
  }

  /** For a request that must take effect at most once. */
  Replied askOnce(Function<ControllerFacts, Message> request)
      throws SlurmException, InterruptedException {
    return ask(request, false, Deadline.after(retryTime), addresses.size());
  }

  /** As {@link #askOnce}, but waits for room in the queue. */
  Replied submit(Function<ControllerFacts, Message> job)
      throws SlurmException, InterruptedException {
    return insist(job, false, NO_ROOM_YET, 1);
  }

  /** As {@link #ask(Message)}, but waits while the job is between two states. */
  Replied cancel(Message kill) throws SlurmException, InterruptedException {
    return insist(
        facts -> kill,
        true,
        List.of(SlurmError.ESLURM_TRANSITION_STATE_NO_UPDATE),
        FIRST_CANCEL_PAUSE_SECONDS);
  }

  /** Asks again after the passing refusals, and waits a second longer each time. */
  private Replied insist(
      Function<ControllerFacts, Message> request,
      boolean repeatable,
      List<SlurmError> passing,
      int firstPauseSeconds)
      throws SlurmException, InterruptedException {
    Deadline deadline = Deadline.after(retryTime);
    Replied reply = ask(request, repeatable, deadline, addresses.size());
    int seconds = firstPauseSeconds;
    while (isOneOf(passing, reply) && deadline.pause(Duration.ofSeconds(seconds))) {
      seconds = Math.min(seconds + 1, LONGEST_PAUSE_SECONDS);
      reply = ask(request, repeatable, deadline, 1);
    }
    return reply;
  }

  private static boolean isOneOf(List<SlurmError> errors, Replied reply) {
    return Replies.refusal(reply).filter(one -> errors.stream().anyMatch(one::is)).isPresent();
  }

  /**
   * @param leastAttempts these are made even after the deadline, so that a controller that hangs
   *     cannot hide the others
   */
  private Replied ask(
      Function<ControllerFacts, Message> request,
      boolean repeatable,
      Deadline deadline,
      int leastAttempts)
      throws SlurmException, InterruptedException {
    Map<ControllerAddress, Miss> misses = new LinkedHashMap<>();
    int first = preferred;
    for (int made = 0; made < leastAttempts || !deadline.hasPassed(); made++) {
      int index = (first + made) % addresses.size();
      ControllerAddress address = addresses.get(index);
      try {
        Replied reply = attempt(address, request, repeatable);
        preferred = index;
        return reply;
      } catch (Miss miss) {
        if (miss.kind != Miss.Kind.BUSY) {
          known.remove(address);
        }
        misses.put(address, miss);
      }
      if ((made + 1) % addresses.size() == 0) {
        deadline.pause(BETWEEN_ROUNDS);
      }
    }
    throw new UnavailableException(
        misses.entrySet().stream()
            .map(miss -> miss.getKey() + " (" + miss.getValue().getMessage() + ")")
            .collect(Collectors.joining(", ", "Unable to contact slurm controller: ", "")),
        misses.values().stream().anyMatch(miss -> miss.kind == Miss.Kind.REJECTS_CREDENTIAL));
  }

  private Replied attempt(
      ControllerAddress address, Function<ControllerFacts, Message> request, boolean repeatable)
      throws Miss, SlurmException, InterruptedException {
    ControllerFacts facts = known.get(address);
    if (facts == null) {
      facts = findFacts(address);
      known.put(address, facts);
    }
    lastFacts = facts;
    SendOutcome outcome = transport.send(address, facts.release(), request.apply(facts));
    if (!repeatable && outcome instanceof SendFailure lost && lost.reason().mayHaveArrived()) {
      known.remove(address);
      throw new OutcomeUnknownException(lost.detail());
    }
    Replied reply = served(outcome);
    Optional<RefusedException> busy =
        Replies.refusal(reply).filter(one -> one.is(SlurmError.EAGAIN));
    if (repeatable && busy.isPresent()) {
      throw new Miss(Miss.Kind.BUSY, busy.get().getMessage());
    }
    return reply;
  }

  private Replied served(SendOutcome outcome) throws Miss, SlurmException {
    if (outcome instanceof Replied reply) {
      Optional<RefusedException> refusal = Replies.refusal(reply);
      if (refusal.isPresent() && NOT_SERVING.stream().anyMatch(refusal.get()::is)) {
        boolean isRateLimit = refusal.get().is(SlurmError.SLURMCTLD_COMMUNICATIONS_BACKOFF);
        throw new Miss(isRateLimit ? Miss.Kind.BUSY : Miss.Kind.ABSENT, refusal.get().getMessage());
      }
      if (refusal.filter(one -> one.is(SlurmError.SLURM_PROTOCOL_AUTHENTICATION_ERROR)).isEmpty()) {
        wasAccepted = true;
      } else if (wasAccepted && transport.usesMunge()) {
        // The key was right before, so this may pass, as when the controller's munged restarts.
        throw new Miss(
            Miss.Kind.REJECTS_CREDENTIAL,
            refusal.get().getMessage() + "; its munged may be down, or have another key");
      }
      return reply;
    }
    SendFailure failure = (SendFailure) outcome;
    switch (failure.reason()) {
      case NOT_ENCODABLE -> throw new SlurmException("The request cannot be sent: " + failure);
      case NO_CREDENTIAL -> throw new UnavailableException("There is no credential: " + failure);
      case NOT_AUTHENTIC ->
          throw new Miss(Miss.Kind.REJECTS_CREDENTIAL, "its reply cannot be verified: " + failure);
      case NO_MEMORY -> throw new SlurmException("Java needs more memory (-Xmx): " + failure);
      default -> throw new Miss(Miss.Kind.ABSENT, failure.detail());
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
            release,
            conf.selectTypeParameters(),
            Objects.requireNonNullElse(conf.mpiParams(), ""),
            Duration.ofSeconds(conf.minJobAge()));
      }
    }
    // Before 24.11 that is all the answer to a bad credential, and waiting would not end.
    if (transport.hasExpiredToken()) {
      throw Replies.refusal(
          SlurmError.SLURM_PROTOCOL_AUTHENTICATION_ERROR, "the token has expired");
    }
    if (wasAccepted) {
      // Baton without a quorum may close connections too, but answers pings.
      SendOutcome ping =
          transport.send(address, lastFacts.release(), Message.empty(MessageType.REQUEST_PING));
      if (!isNotUnderstood(ping)) {
        Replies.requireSuccess(served(ping));
        throw new Miss(Miss.Kind.ABSENT, "answers only pings");
      }
    }
    throw new Miss(
        Miss.Kind.REJECTS_CREDENTIAL,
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

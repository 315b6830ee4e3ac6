package baton.controller.web.events;

import baton.controller.http.HttpAnswer;
import baton.controller.web.ApiCall;
import baton.controller.web.ApiError;
import baton.protocol.type.Uid;
import java.util.Optional;

/** A request for a stream, checked. It keeps no old state in memory. */
final class Subscription {
  static final long RETRY_MILLIS = 10;
  private static final int MOST_TRIES = 300;

  final EventFilter filter;
  final Sight sight;
  final Uid user;

  /** Operators run services for many users, and all visitors without a credential are one user. */
  final boolean sharesLimit;

  /** Where the client has stopped; empty if it needs a snapshot. */
  final Optional<Position> resumes;

  private final Position asked;

  /**
   * @throws ApiError if the request is wrong
   */
  Subscription(ApiCall call) {
    filter = new EventFilter(call);
    sight = new Sight(call);
    user = call.viewer().uid();
    sharesLimit = call.requester().operator() || !call.viewer().authenticated();
    asked = Position.of(call.state());
    // The header wins: a browser that reconnects repeats the URL.
    resumes =
        call.request()
            .header("Last-Event-ID")
            .or(() -> call.request().parameter("after"))
            .filter(text -> !text.isEmpty() && !filter.notifies())
            .map(Subscription::position);
  }

  private static Position position(String text) {
    return Position.parse(text)
        .orElseThrow(() ->
            new ApiError(
                HttpAnswer.BAD_REQUEST,
                "'%s' is not a position. Send the id of the last event.".formatted(text)));
  }

  /**
   * Whether the log still lacks commands that were applied when the request arrived.
   *
   * @throws ApiError if that has lasted too long
   */
  boolean isAheadOf(EventLog log, int tries) {
    if (tries >= MOST_TRIES) {
      throw new ApiError(HttpAnswer.UNAVAILABLE, "The controller is busy. Try again.");
    }
    return log.head().history() != asked.history() || log.head().commands() < asked.commands();
  }
}

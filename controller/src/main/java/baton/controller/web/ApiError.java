package baton.controller.web;

import baton.controller.http.HttpAnswer;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;

/** Ends an API request with an HTTP status and a sentence that says what to do. */
public final class ApiError extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final int status;

  public ApiError(int status, String message) {
    super(message, null, false, false);
    this.status = status;
  }

  /**
   * What to tell the client of a request that failed.
   *
   * @param faults gets the cause if it is a fault of the controller
   */
  public static ApiError of(Throwable failure, Consumer<Throwable> faults) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    if (cause instanceof ApiError error) {
      return error;
    }
    if (cause instanceof RejectedExecutionException) {
      return new ApiError(HttpAnswer.UNAVAILABLE, "The controller is busy. Try again.");
    }
    faults.accept(cause);
    return new ApiError(HttpAnswer.FAULT, "Internal error. The controller's log has the cause.");
  }

  public int status() {
    return status;
  }

  public HttpAnswer answer() {
    HttpAnswer answer = ApiJson.answer(status, Map.of("error", getMessage()));
    return status == HttpAnswer.UNAUTHORIZED
        ? answer.withHeader("WWW-Authenticate", "Bearer")
        : answer;
  }

  public static ApiError malformedJobId() {
    return new ApiError(HttpAnswer.BAD_REQUEST, "A job id looks like 7, 7_3 or 7+1.");
  }
}

package baton.controller.web;

import baton.controller.http.HttpAnswer;
import java.util.Map;

/** Ends an API request with an HTTP status and a sentence that says what to do. */
public final class ApiError extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final int status;

  public ApiError(int status, String message) {
    super(message, null, false, false);
    this.status = status;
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
}

package baton.controller.web;

import baton.controller.http.HttpRequest;
import java.util.concurrent.CompletionStage;

/** Finds out who makes a request. Never blocks. */
@FunctionalInterface
public interface Login {
  /** The stage fails with an {@link ApiError} if the request may not be served. */
  CompletionStage<Viewer> identify(HttpRequest request);
}

package baton.controller.http;

import java.io.IOException;
import java.util.concurrent.CompletionStage;

/** Answers requests. It runs on one of a few threads, so long work belongs on others. */
@FunctionalInterface
public interface HttpHandler {
  CompletionStage<HttpAnswer> handle(HttpRequest request) throws IOException;
}

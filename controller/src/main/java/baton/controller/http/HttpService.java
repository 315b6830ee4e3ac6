package baton.controller.http;

import baton.controller.clock.Background;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.DefaultHttpHeadersFactory;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.stream.ChunkedWriteHandler;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Speaks HTTP on the connections that it is given, within limits (ADR 0052). At the connection
 * limit it drops the client that has waited longest without a request, so that stalled clients
 * cannot keep others out. Thread-safe.
 */
// what fails on a channel closes it
@SuppressWarnings("FutureReturnValueIgnored")
public final class HttpService implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(HttpService.class);
  private static final int THREADS = 8;
  private static final int MAX_LINE_BYTES = 16 * 1024;
  private static final int MAX_HEADER_BYTES = 32 * 1024;
  private static final int MAX_BODY_BYTES = 32 * 1024;

  /** A piece of a body keeps the whole buffer that it came in, until the pieces are joined. */
  private static final int MAX_BODY_PIECES = 4;

  private final HttpHandler handler;
  private final int maxConnections;
  private final HttpRequest.Port port;
  private final ExecutorService threads;
  private final UnsentAnswers unsent = new UnsentAnswers(Runtime.getRuntime().maxMemory());

  // guarded by this
  private final Set<Channel> open = new LinkedHashSet<>();
  private final Set<Channel> idle = new LinkedHashSet<>();

  public HttpService(HttpHandler handler) {
    this(handler, ConnectionLimit.ofThisProcess());
  }

  HttpService(HttpHandler handler, int maxConnections) {
    this(handler, maxConnections, HttpRequest.Port.HTTP);
  }

  HttpService(HttpHandler handler, HttpRequest.Port port) {
    this(handler, ConnectionLimit.ofThisProcess(), port);
  }

  private HttpService(HttpHandler handler, int maxConnections, HttpRequest.Port port) {
    this.port = port;
    this.handler = handler;
    this.maxConnections = maxConnections;
    this.threads = Background.threads("http", THREADS, maxConnections);
  }

  HttpRequest.Port port() {
    return port;
  }

  /** Serves a connection from now on, or closes it if there is no room. Call on its event loop. */
  public void adopt(Channel channel) {
    if (!admit(channel)) {
      channel.close();
      return;
    }
    channel.closeFuture().addListener(closed -> forget(channel));
    PipelineLimit limit = new PipelineLimit();
    channel
        .pipeline()
        .addLast(
            codec(),
            limit,
            aggregator(),
            new ChunkedWriteHandler(),
            new HttpConnection(this, limit));
  }

  private static HttpServerCodec codec() {
    return new HttpServerCodec(
        new HttpDecoderConfig()
            .setMaxInitialLineLength(MAX_LINE_BYTES)
            .setMaxHeaderSize(MAX_HEADER_BYTES)
            .setMaxChunkSize(MAX_BODY_BYTES)
            .setHeadersFactory(new CountedHeaders(DefaultHttpHeadersFactory.headersFactory()))
            .setTrailersFactory(new CountedHeaders(DefaultHttpHeadersFactory.trailersFactory())));
  }

  private static HttpObjectAggregator aggregator() {
    HttpObjectAggregator aggregator = new HttpObjectAggregator(MAX_BODY_BYTES, true);
    aggregator.setMaxCumulationBufferComponents(MAX_BODY_PIECES);
    return aggregator;
  }

  private synchronized boolean admit(Channel channel) {
    if (open.size() >= maxConnections) {
      if (idle.isEmpty()) {
        return false;
      }
      Channel longest = idle.iterator().next();
      forget(longest);
      longest.close();
    }
    return open.add(channel);
  }

  private synchronized void forget(Channel channel) {
    open.remove(channel);
    idle.remove(channel);
  }

  /** Notes whether a connection waits for a request. */
  synchronized void setIdle(Channel channel, boolean isIdle) {
    idle.remove(channel);
    if (isIdle && open.contains(channel)) {
      idle.add(channel);
    }
  }

  UnsentAnswers unsent() {
    return unsent;
  }

  /** The stage never fails: a bug costs its request. */
  CompletionStage<HttpAnswer> answer(HttpRequest request) {
    try {
      return CompletableFuture.supplyAsync(() -> handle(request), threads)
          .thenCompose(Function.identity())
          .exceptionally(fault -> failed(request, fault));
    } catch (RejectedExecutionException full) {
      return CompletableFuture.completedStage(busy());
    }
  }

  private CompletionStage<HttpAnswer> handle(HttpRequest request) {
    try {
      return handler.handle(request);
    } catch (IOException failure) {
      return CompletableFuture.failedStage(failure);
    }
  }

  private static HttpAnswer failed(HttpRequest request, Throwable fault) {
    if (fault.getCause() instanceof RejectedExecutionException) {
      return busy();
    }
    // A client can repeat the request at will, so it must not be able to fill the log.
    LOG.debug("an HTTP {} request failed", request.method(), fault);
    Throwable cause = fault.getCause() == null ? fault : fault.getCause();
    return HttpAnswer.text(
        HttpAnswer.FAULT, "internal error: " + cause.getClass().getName() + "\n");
  }

  static HttpAnswer busy() {
    return HttpAnswer.unavailable("too many requests are waiting; try again\n")
        .withHeader("Retry-After", "1");
  }

  @Override
  public void close() {
    Set<Channel> left;
    synchronized (this) {
      left = Set.copyOf(open);
    }
    left.forEach(Channel::close);
    threads.shutdownNow();
  }
}

package baton.controller.http;

import baton.protocol.type.Bytes;
import io.netty.buffer.ByteBufInputStream;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpChunkedInput;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.stream.ChunkedStream;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** One client's requests, answered one at a time. Confined to the channel's event loop. */
// what fails on a channel closes it
@SuppressWarnings("FutureReturnValueIgnored")
final class HttpConnection extends SimpleChannelInboundHandler<FullHttpRequest> {
  /** For sending a request, and for reading an answer. */
  static final Duration CLIENT_TIMEOUT = Duration.ofSeconds(75);

  private static final int CHUNK_BYTES = 32 * 1024;

  /** Of different names. A short one takes fifty times its text while its request waits. */
  private static final int MOST_PARAMETERS = 64;

  /** Of all names together. The decoder drops the rest, and with them a filter. */
  private static final int MOST_VALUES = 1024;

  private final HttpService service;
  private final PipelineLimit limit;
  private Future<?> deadline = CompletableFuture.completedFuture(null);
  private boolean busy;
  private boolean keepAlive;
  private boolean headOnly;
  private HttpVersion version = HttpVersion.HTTP_1_1;

  HttpConnection(HttpService service, PipelineLimit limit) {
    this.service = service;
    this.limit = limit;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    awaitRequest(context);
  }

  private void awaitRequest(ChannelHandlerContext context) {
    busy = false;
    limit.answered();
    service.setIdle(context.channel(), true);
    restartDeadline(context);
  }

  private void restartDeadline(ChannelHandlerContext context) {
    deadline.cancel(false);
    if (context.channel().isOpen()) {
      deadline =
          context
              .executor()
              .schedule(() -> context.close(), CLIENT_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, FullHttpRequest message) {
    if (busy) {
      // A client that pipelines must repeat what was not answered when the connection closes.
      keepAlive = false;
      return;
    }
    busy = true;
    service.setIdle(context.channel(), false);
    restartDeadline(context);
    Optional<HttpRequest> request = decode(context, message);
    keepAlive = request.isPresent() && HttpUtil.isKeepAlive(message);
    headOnly = message.method().equals(HttpMethod.HEAD);
    version = message.protocolVersion();
    if (request.isEmpty()) {
      send(
          context,
          HttpAnswer.text(HttpAnswer.BAD_REQUEST, "the request is malformed or too long\n"));
      return;
    }
    service
        .answer(request.get())
        .thenAcceptAsync(answer -> send(context, answer), context.executor());
  }

  private Optional<HttpRequest> decode(ChannelHandlerContext context, FullHttpRequest message) {
    if (message.decoderResult().isFailure()) {
      return Optional.empty();
    }
    Map<String, String> headers = new HashMap<>();
    for (Map.Entry<String, String> header : message.headers()) {
      headers.putIfAbsent(header.getKey().toLowerCase(Locale.ROOT), header.getValue());
    }
    HttpRequest.Origin origin =
        new HttpRequest.Origin(
            (InetSocketAddress) context.channel().remoteAddress(),
            (InetSocketAddress) context.channel().localAddress(),
            context.pipeline().get(SslHandler.class) != null,
            service.port());
    try {
      QueryStringDecoder target =
          QueryStringDecoder.builder()
              .semicolonIsNormalChar(true)
              .maxParams(MOST_VALUES + 1)
              .build(message.uri());
      int values = target.parameters().values().stream().mapToInt(List::size).sum();
      if (target.parameters().size() > MOST_PARAMETERS || values > MOST_VALUES) {
        return Optional.empty();
      }
      return Optional.of(
          new HttpRequest(
              message.method().equals(HttpMethod.HEAD) ? "GET" : message.method().name(),
              message.uri(),
              target.path(),
              target.parameters(),
              headers,
              Bytes.owning(ByteBufUtil.getBytes(message.content())),
              origin,
              Map.of()));
    } catch (IllegalArgumentException badEscape) {
      return Optional.empty();
    }
  }

  private void send(ChannelHandlerContext context, HttpAnswer answer) {
    if (answer.stream().isPresent()) {
      stream(context, answer, answer.stream().get());
      return;
    }
    int length = answer.body().length();
    HttpResponse head = head(answer);
    if (!service.unsent().reserve(length)) {
      send(context, HttpService.busy());
      return;
    }
    HttpUtil.setContentLength(head, length);
    HttpUtil.setKeepAlive(head.headers(), version, keepAlive);
    context.write(head);
    // In chunks, so that a body which many clients share is not copied whole for each.
    ChunkedStream body =
        new ChunkedStream(
            new ByteBufInputStream(Unpooled.wrappedBuffer(answer.body().asByteBuffer())),
            CHUNK_BYTES);
    context
        .writeAndFlush(new HttpChunkedInput(body))
        .addListener(written -> {
          service.unsent().release(length);
          if (written.isSuccess() && keepAlive) {
            awaitRequest(context);
          } else {
            context.close();
          }
        });
  }

  private void stream(
      ChannelHandlerContext context, HttpAnswer answer, Consumer<HttpStream> writer) {
    HttpResponse head = head(answer);
    HttpUtil.setTransferEncodingChunked(head, !version.equals(HttpVersion.HTTP_1_0));
    HttpUtil.setKeepAlive(head, false);
    context.writeAndFlush(head);
    deadline.cancel(false);
    ChannelStream stream = new ChannelStream(context.channel());
    if (headOnly) {
      stream.close();
    }
    writer.accept(stream);
  }

  private HttpResponse head(HttpAnswer answer) {
    HttpResponse head =
        new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(answer.status()));
    head.headers().set(HttpHeaderNames.CONTENT_TYPE, answer.type());
    head.headers().set("X-Content-Type-Options", "nosniff");
    if (service.port() == HttpRequest.Port.SLURM) {
      head.headers().set(HttpHeaderNames.SERVER, SharedPort.SERVER);
    }
    answer.headers().forEach(header -> head.headers().add(header.getKey(), header.getValue()));
    return head;
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    deadline.cancel(false);
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    context.close();
  }
}

package baton.controller.http;

import baton.controller.clock.Background;
import baton.protocol.net.EventLoops;
import baton.protocol.net.server.ListenFailure;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.ssl.SslContext;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.function.Supplier;

/**
 * A port that serves only HTTP. It has a network thread of its own, so its clients cannot delay
 * Slurm's.
 */
public final class HttpEndpoint implements AutoCloseable {
  private static final int BACKLOG = 1024;

  private final EventLoops loops;
  private final HttpService service;
  private final ExecutorService handshakes;
  private final Channel listener;

  private HttpEndpoint(
      EventLoops loops, HttpService service, ExecutorService handshakes, Channel listener) {
    this.handshakes = handshakes;
    this.loops = loops;
    this.service = service;
    this.listener = listener;
  }

  /**
   * Binds the address and answers from then on.
   *
   * @throws ListenFailure when the address cannot be bound
   */
  public static HttpEndpoint start(InetSocketAddress address, HttpHandler handler)
      throws ListenFailure {
    return start(address, new HttpService(handler));
  }

  /**
   * The same with TLS. Plain HTTP stays on the port, so that health checks need no certificate.
   *
   * @param tls asked for each connection; empty while there is no certificate
   */
  public static HttpEndpoint start(
      InetSocketAddress address, HttpHandler handler, Supplier<Optional<SslContext>> tls)
      throws ListenFailure {
    return start(address, new HttpService(handler), tls);
  }

  static HttpEndpoint start(InetSocketAddress address, HttpService service) throws ListenFailure {
    return start(address, service, Optional::empty);
  }

  private static HttpEndpoint start(
      InetSocketAddress address, HttpService service, Supplier<Optional<SslContext>> tls)
      throws ListenFailure {
    EventLoops loops = new EventLoops(1);
    ExecutorService handshakes =
        Background.threads("handshakes", 1, ConnectionLimit.ofThisProcess());
    ChannelFuture bound =
        new ServerBootstrap()
            .group(loops.group())
            .channel(NioServerSocketChannel.class)
            .option(ChannelOption.SO_BACKLOG, BACKLOG)
            .option(ChannelOption.SO_REUSEADDR, true)
            .childOption(ChannelOption.TCP_NODELAY, true)
            .childHandler(
                new ChannelInitializer<SocketChannel>() {
                  @Override
                  protected void initChannel(SocketChannel channel) {
                    tls.get().ifPresent(context -> QueuedTls.offer(channel, context, handshakes));
                    service.adopt(channel);
                  }
                })
            .bind(address)
            .awaitUninterruptibly();
    if (!bound.isSuccess()) {
      service.close();
      loops.close();
      throw new ListenFailure(address, bound.cause());
    }
    return new HttpEndpoint(loops, service, handshakes, bound.channel());
  }

  /** Where it answers: with the port that the system chose, if it was to choose one. */
  public InetSocketAddress address() {
    return (InetSocketAddress) listener.localAddress();
  }

  @Override
  public void close() {
    listener.close().awaitUninterruptibly();
    service.close();
    handshakes.shutdownNow();
    loops.close();
  }
}

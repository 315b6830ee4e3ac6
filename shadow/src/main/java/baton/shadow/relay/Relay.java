package baton.shadow.relay;

import baton.protocol.net.server.ListenFailure;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Stands where clients look for slurmctld, and connects each with it. Bytes go through unchanged,
 * and so do half-closed connections. While slurmctld restarts, clients are held, as they would try
 * again for a while by themselves. Allocation requests of other hosts go to the {@link Redirector}.
 * Has threads of its own, which do nothing else.
 */
// what fails on a channel closes it, and its pipe sees that
@SuppressWarnings("FutureReturnValueIgnored")
public final class Relay implements AutoCloseable {
  private static final long MOST_RECORDED_BYTES = 64L << 20;
  private static final int WAITING_CONNECTIONS = 4096;
  private static final int CONNECT_MILLIS = 5000;
  private static final int AGAIN_MILLIS = 250;

  private final EventLoopGroup loops =
      new MultiThreadIoEventLoopGroup(
          1, new DefaultThreadFactory("relay", true), NioIoHandler.newFactory());
  private final Supplier<List<InetSocketAddress>> controllers;
  private final InetSocketAddress redirector;
  private final Supplier<Duration> patience;
  private final Consumer<CapturedTraffic> heard;
  private final AtomicLong budget = new AtomicLong(MOST_RECORDED_BYTES);
  private final AtomicLong connections = new AtomicLong();
  private final AtomicLong notRecorded = new AtomicLong();
  private Channel server;

  private Relay(
      Supplier<List<InetSocketAddress>> controllers,
      InetSocketAddress redirector,
      Supplier<Duration> patience,
      Consumer<CapturedTraffic> heard) {
    this.controllers = controllers;
    this.redirector = redirector;
    this.patience = patience;
    this.heard = heard;
  }

  /**
   * Binds the address and passes on from then on.
   *
   * @param controllers slurmctld and its backups, the first first, resolved; asked for each client
   * @param redirector where the {@link Redirector} listens
   * @param patience how long a client is held while none of them can be reached
   * @param heard told what was said once a connection has ended, on the relay's thread, which it
   *     must not hold up
   * @throws IOException when the address cannot be bound
   */
  public static Relay start(
      InetSocketAddress address,
      Supplier<List<InetSocketAddress>> controllers,
      InetSocketAddress redirector,
      Supplier<Duration> patience,
      Consumer<CapturedTraffic> heard)
      throws IOException {
    Relay relay = new Relay(controllers, redirector, patience, heard);
    ChannelFuture bound =
        new ServerBootstrap()
            .group(relay.loops)
            .channel(NioServerSocketChannel.class)
            .option(ChannelOption.SO_BACKLOG, WAITING_CONNECTIONS)
            .option(ChannelOption.SO_REUSEADDR, true)
            .childOption(ChannelOption.TCP_NODELAY, true)
            .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
            .childOption(ChannelOption.AUTO_READ, false)
            .childHandler(
                new ChannelInitializer<SocketChannel>() {
                  @Override
                  protected void initChannel(SocketChannel client) {
                    relay.accept(client);
                  }
                })
            .bind(address)
            .awaitUninterruptibly();
    if (!bound.isSuccess()) {
      relay.close();
      throw new ListenFailure(address, bound.cause());
    }
    relay.server = bound.channel();
    return relay;
  }

  /**
   * A client that has no upstream connection yet.
   *
   * @param first what was read from it already
   * @param heldUntil by System.nanoTime
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared, and the bytes go on uncopied
  private record Waiting(Channel client, byte[] first, boolean isRedirected, long heldUntil) {}

  private void accept(SocketChannel client) {
    connections.incrementAndGet();
    Duration held = patience.get();
    long until = System.nanoTime() + held.toNanos();
    if (client.remoteAddress().getAddress().equals(client.localAddress().getAddress())) {
      connect(new Waiting(client, new byte[0], false, until), 0);
    } else {
      Consumer<byte[]> route =
          first -> connect(new Waiting(client, first, Preamble.isAllocation(first), until), 0);
      client.pipeline().addLast(new Preamble(held, route));
    }
  }

  private void connect(Waiting waiting, int attempt) {
    Channel client = waiting.client();
    List<InetSocketAddress> addresses =
        waiting.isRedirected() ? List.of(redirector) : controllers.get();
    if (attempt >= addresses.size()) {
      if (!client.isActive() || System.nanoTime() - waiting.heldUntil() >= 0) {
        client.close();
      } else {
        client.eventLoop().schedule(() -> connect(waiting, 0), AGAIN_MILLIS, TimeUnit.MILLISECONDS);
      }
      return;
    }
    new Bootstrap()
        .group(client.eventLoop())
        .channel(NioSocketChannel.class)
        .option(ChannelOption.TCP_NODELAY, true)
        .option(ChannelOption.ALLOW_HALF_CLOSURE, true)
        .option(ChannelOption.AUTO_READ, false)
        .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS)
        .handler(new ChannelInboundHandlerAdapter())
        .connect(addresses.get(attempt))
        .addListener((ChannelFuture connected) -> {
          if (connected.isSuccess()) {
            join(waiting, connected.channel());
          } else {
            connect(waiting, attempt + 1);
          }
        });
  }

  private void join(Waiting waiting, Channel controller) {
    Channel client = waiting.client();
    if (!client.isActive()) {
      controller.close();
      return;
    }
    Recording recording = new Recording(budget, notRecorded::incrementAndGet);
    Runnable closed =
        () -> {
          if (!client.isActive() && !controller.isActive()) {
            recording
                .end()
                .ifPresent(waiting.isRedirected() ? one -> one.forgotten().run() : heard);
          }
        };
    client.pipeline().addLast(new Pipe(controller, bytes -> recording.add(bytes, true), closed));
    controller.pipeline().addLast(new Pipe(client, bytes -> recording.add(bytes, false), closed));
    if (waiting.first().length == 0) {
      client.read();
    } else {
      client.pipeline().fireChannelRead(Unpooled.wrappedBuffer(waiting.first()));
    }
    controller.read();
  }

  /** Where it listens. */
  public InetSocketAddress address() {
    return (InetSocketAddress) server.localAddress();
  }

  /** Connections that were accepted. */
  public long connections() {
    return connections.get();
  }

  /** Connections of which no copy was kept, for lack of room. */
  public long notRecorded() {
    return notRecorded.get();
  }

  @Override
  public void close() {
    loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
  }
}

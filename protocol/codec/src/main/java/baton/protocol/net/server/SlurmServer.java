package baton.protocol.net.server;

import baton.protocol.auth.Authenticator;
import baton.protocol.net.EventLoops;
import baton.protocol.net.server.ServerCounters.Event;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * Listens where slurmctld would and hands verified requests to a {@link MessageHandler}.
 *
 * <p>Bounded by {@link ServerLimits}: when too many connections are open none is accepted until one
 * ends, so that clients wait in the kernel's backlog as they do for slurmctld. Any thread may call.
 */
// what fails on a channel closes it, and the close is seen by channelInactive
@SuppressWarnings("FutureReturnValueIgnored")
public final class SlurmServer implements AutoCloseable {
  private static final int BACKLOG = 4096;

  private final ServerContext context;
  private final Set<Channel> connections = ConcurrentHashMap.newKeySet();
  private final BoundedCounter<InetAddress> addresses;
  private final CompletableFuture<Void> drained = new CompletableFuture<>();
  private final EventLoops loops;
  private final Optional<OtherProtocol> other;

  /** The other protocol's connections. */
  private final Set<Channel> handedOver = ConcurrentHashMap.newKeySet();

  /** Accepted, and still on their way to another event loop. */
  private final AtomicInteger arriving = new AtomicInteger();

  private volatile ServerSocketChannel socket;
  private volatile Channel listener;
  private volatile boolean draining;
  private volatile boolean closed;

  private SlurmServer(EventLoops loops, ServerContext context, Optional<OtherProtocol> other) {
    this.loops = loops;
    this.other = other;
    this.context = context;
    this.addresses = new BoundedCounter<>(context.limits().maxConnectionsPerAddress());
  }

  /**
   * Starts to listen; fails when the address is taken.
   *
   * @param loops the network threads
   * @param address where to listen; port 0 takes a free one
   * @param authenticator verifies requests, and seals replies to 22.05
   */
  public static SlurmServer bind(
      EventLoops loops,
      InetSocketAddress address,
      Authenticator authenticator,
      ServerLimits limits,
      MessageHandler handler)
      throws IOException {
    return bind(loops, address, authenticator, limits, handler, Optional.empty());
  }

  /** The same for a port that another protocol may share. */
  public static SlurmServer bind(
      EventLoops loops,
      InetSocketAddress address,
      Authenticator authenticator,
      ServerLimits limits,
      MessageHandler handler,
      Optional<OtherProtocol> other)
      throws IOException {
    SlurmServer server =
        new SlurmServer(loops, new ServerContext(authenticator, handler, limits), other);
    server.listen(address);
    return server;
  }

  private void listen(InetSocketAddress address) throws IOException {
    socket = ServerSocketChannel.open();
    ChannelFactory<NioServerSocketChannel> own = () -> new NioServerSocketChannel(socket);
    ChannelFuture bound =
        new ServerBootstrap()
            .group(loops.group())
            .channelFactory(own)
            .handler(
                new ChannelInboundHandlerAdapter() {
                  @Override
                  public void channelRead(ChannelHandlerContext ctx, Object connection) {
                    arriving.incrementAndGet();
                    ctx.fireChannelRead(connection);
                  }
                })
            .option(ChannelOption.SO_BACKLOG, BACKLOG)
            .option(ChannelOption.SO_REUSEADDR, true)
            .childOption(ChannelOption.TCP_NODELAY, true)
            .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
            .childHandler(
                new ChannelInitializer<SocketChannel>() {
                  @Override
                  protected void initChannel(SocketChannel channel) {
                    try {
                      accepted(channel);
                    } finally {
                      arriving.decrementAndGet();
                      noteIfDrained();
                    }
                  }
                })
            .bind(address)
            .awaitUninterruptibly();
    if (!bound.isSuccess()) {
      throw new ListenFailure(address, bound.cause());
    }
    listener = bound.channel();
  }

  private void accepted(SocketChannel channel) {
    context.counters().count(Event.ACCEPTED);
    InetAddress peer = channel.remoteAddress().getAddress();
    if (closed) {
      context.counters().count(Event.DRAINING);
      channel.close();
      return;
    }
    if (!addresses.tryTake(peer)) {
      context.counters().count(Event.TOO_MANY_FROM_ADDRESS);
      channel.close();
      return;
    }
    connections.add(channel);
    channel.closeFuture().addListener(closed -> ended(channel, peer));
    throttle();
    if (other.isPresent()) {
      channel.pipeline().addLast(new ProtocolSwitch(other.get(), () -> handOver(channel, peer)));
    }
    channel.pipeline().addLast(new ServerConnection(context));
  }

  private void handOver(Channel channel, InetAddress peer) {
    handedOver.add(channel);
    release(channel, peer);
  }

  private void ended(Channel channel, InetAddress peer) {
    if (!handedOver.remove(channel)) {
      release(channel, peer);
    }
  }

  private void release(Channel channel, InetAddress peer) {
    connections.remove(channel);
    addresses.giveBack(peer);
    throttle();
    noteIfDrained();
  }

  private void noteIfDrained() {
    if (draining && arriving.get() == 0 && connections.isEmpty()) {
      drained.complete(null);
    }
  }

  private void throttle() {
    if (listener != null) {
      boolean room = connections.size() < context.limits().maxConnections();
      if (listener.config().isAutoRead() != room) {
        listener.config().setAutoRead(room);
      }
    }
  }

  /** Where it listens. */
  public InetSocketAddress address() {
    return (InetSocketAddress) listener.localAddress();
  }

  public ServerCounters counters() {
    return context.counters();
  }

  /** Connections open now. */
  public int openConnections() {
    return connections.size();
  }

  /** Bytes of requests held now. */
  public long bytesInFlight() {
    return context.budget().used();
  }

  /**
   * Stops to accept and lets the requests that arrived be answered, also of those who had connected
   * and were not looked at yet.
   *
   * @param patience how long; what is left then is cut off
   * @return done when no connection is left
   */
  public CompletionStage<Void> drain(Duration patience) {
    leaveSelector();
    listener.eventLoop().submit(this::emptyBacklogAndClose).awaitUninterruptibly();
    draining = true;
    noteIfDrained();
    loops.group().schedule(this::cutOff, patience.toMillis(), TimeUnit.MILLISECONDS);
    return drained;
  }

  /**
   * The JDK keeps a closed socket open until its selector next runs, and the kernel would take
   * connections for it meanwhile.
   */
  private void leaveSelector() {
    listener.deregister();
    while (socket.isRegistered()) {
      wakeSelector();
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
    }
  }

  /** The task has no delay, because a loop that ends may never complete a scheduled one. */
  private void wakeSelector() {
    try {
      listener.eventLoop().submit(() -> {}).awaitUninterruptibly();
    } catch (RejectedExecutionException ending) {
      // the loop is about to close its selector, which releases the socket too
    }
  }

  /**
   * The kernel resets what waits in the backlog at the close, and a client does not try that again.
   * So nothing happens between the last accept and the close.
   */
  private void emptyBacklogAndClose() {
    List<java.nio.channels.SocketChannel> waiting = new ArrayList<>();
    try (ServerSocketChannel closing = socket) {
      while (waiting.size() < BACKLOG) {
        var connection = closing.accept();
        if (connection == null) {
          break;
        }
        waiting.add(connection);
      }
    } catch (IOException noMore) {
      // closed already, or out of descriptors: the rest is reset
    }
    waiting.forEach(
        one -> listener.pipeline().fireChannelRead(new NioSocketChannel(listener, one)));
    listener.close();
  }

  private void cutOff() {
    connections.forEach(Channel::close);
  }

  /**
   * Stops at once, and frees the port. Answers that are not written yet are lost. If the listener's
   * own network thread calls this, the port is free only after that thread's current task.
   */
  @Override
  public void close() {
    draining = true;
    closed = true;
    if (!listener.eventLoop().inEventLoop()) {
      leaveSelector();
    }
    listener.close().awaitUninterruptibly();
    closeSocket();
    cutOff();
    handedOver.forEach(Channel::close);
  }

  /** A loop that has ended closes no listener that has left its selector. */
  private void closeSocket() {
    try {
      socket.close();
    } catch (IOException ignored) {
      // the descriptor is released all the same
    }
  }
}
